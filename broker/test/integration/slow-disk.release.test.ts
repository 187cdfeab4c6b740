import * as assert from 'uvu/assert';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingSlowDisks } from '../rig/disks/slow-disk.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingSlowDisks());
const names = ['n1', 'n2', 'n3'];

test('a controller with a slow disk gives up its roles and its replicas, and stands in when another node dies', () =>
  withEmptyCluster(async (rig) => {
    const disks = new Map(names.map((name) => [name, rig.slowDiskOf(name)]));
    await Promise.all(names.map((name) => rig.start(name)));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    const slow = (await rig.settled('n1')).controller!;
    const [fast, dying] = names.filter((name) => name !== slow) as [string, string];
    assert.is((await rig.call(fast, 'POST', '/v1/queues', { name: 'orders' })).status, 201);
    const send = async () => {
      const { status } = await rig.call(fast, 'POST', '/v1/queues/orders/messages', {
        messages: [{ payload: 'x' }],
      });
      return status === 201;
    };

    disks.get(slow)!.delay(800);
    const isOut = async () => {
      await send();
      const { controller, partitions } = await rig.map(fast);
      const members = partitions.map(({ replicas }) =>
        replicas.filter(({ inSync }) => inSync).map(({ node }) => node),
      );
      return (
        controller !== slow && members.every((nodes) => nodes.length === 2 && !nodes.includes(slow))
      );
    };
    await waitUntil('the slow node is out', isOut, { seen: () => rig.map(fast) });

    await rig.nodes.get(dying)!.kill('SIGKILL');
    await waitUntil('a send is confirmed with the slow replica', send, slowly);
  }));

test.run();
