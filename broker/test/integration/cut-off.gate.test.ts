import { once } from 'node:events';
import { connectAsync } from 'mqtt';
import { queuePaths } from '../../../proto/http/paths.ts';
import { request } from '../faults/cluster/cluster-client.ts';
import { cuts } from '../faults/cluster/cuts.ts';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingNetworkNamespaces } from '../rig/network/network-namespaces.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { chooseTarget, closeCluster, expectStatus } from './cut-cluster.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingNetworkNamespaces());
test.after(closeCluster);

test('a cut-off node ends its connections and waiting calls, and the status blames that node', async () => {
  const target = await chooseTarget();
  const { cluster, resources, node } = target;
  const { token } = resources;
  const login = {
    username: 'storm',
    password: token,
    reconnectPeriod: 0,
    protocolVersion: 5,
  } as const;
  const device = await connectAsync(`mqtt://${node.host}:${node.ports.mqtt}`, login);
  const closed = once(device as never, 'close');
  const { body: idle } = await cluster.client.insist({
    method: 'POST',
    path: queuePaths.all,
    body: { name: 'idle' },
    timeoutMs: patienceMs,
  });
  const poll = {
    method: 'POST',
    path: queuePaths.receive(idle.name),
    body: { waitMs: 20_000 },
  } as const;
  const mend = cuts['from peers only'](target);
  try {
    await waitUntil('the node refuses a waiting receive', async () => {
      const { body } = await request(node.url, { ...poll, timeoutMs: patienceMs }, token);
      return body.code === 'shutting_down';
    });
    await closed;
    await expectStatus(node, `${node.name} is cut off.`);
  } finally {
    device.end(true);
    await mend();
  }
});

test.run();
