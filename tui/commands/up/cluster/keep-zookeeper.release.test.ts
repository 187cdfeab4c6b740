import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { withLocalCluster } from './test/with-local-cluster.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('ZooKeeper is started again where the nodes look for it, and others take over from a node that is killed after that', () =>
  withLocalCluster(async (rig) => {
    const { up, row } = await rig.up('--nodes', '3');
    await using n2 = await rig.client(row.nodes[1]!.address);
    await n2.queues.create({ name: 'orders' });
    process.kill(row.zookeeper!.pid, 'SIGKILL');
    await waitUntil('it is reported', () =>
      up
        .err()
        .includes('ZooKeeper is down and will restart; the nodes continue: SIGKILL ended it (see '),
    );
    await waitUntil('it serves', () =>
      up.err().includes(`ZooKeeper serves again at ${row.zookeeper!.address}`),
    );
    await waitUntil(
      'the nodes have found it',
      async () => (await n2.cluster()).coordinatorReachable,
    );
    process.kill(row.nodes[0]!.pid, 'SIGKILL');
    await waitUntil('all is led again', async () => {
      const { nodes, partitions } = await n2.cluster();
      return (
        nodes.some(({ live }) => !live) &&
        partitions.every(({ leader }) => leader !== '' && leader !== 'n1')
      );
    });
    up.child.kill('SIGINT');
    assert.is(await up.ended, 0, up.err());
    assert.equal(rig.left(), []);
  }));

test.run();
