import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { NodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

async function adminOf({ address, data }: NodeProcess) {
  const token = await waitUntil('admin.token works', () => adminToken(address, data));
  return connect({ nodes: address, token, learnNodes: false });
}

test('settings that two nodes change at once both hold, and every node says who deleted', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()];
    await using first = await adminOf(nodes[0]!);
    await using second = await adminOf(nodes[1]!);
    await using third = await adminOf(nodes[2]!);
    for (const value of [true, false, true]) {
      await Promise.all([
        first.updateClusterSettings({ closed: value }),
        second.updateClusterSettings({ dropsAbsentQos0: value }),
      ]);
      assert.is((await third.queues.create({ name: 'q' })).options.private, value);
      const { closed, dropsAbsentQos0 } = await third.clusterSettings();
      assert.equal([closed, dropsAbsentQos0], [value, value]);
      await second.queues.remove('q');
    }
    for (const client of [first, second, third]) {
      const { events } = await client.clusterEvents();
      assert.is(events.filter(({ text }) => text === 'admin deleted the queue q.').length, 3);
    }
  }));

test.run();
