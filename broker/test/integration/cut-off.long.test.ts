import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { connectAsync } from 'mqtt';
import * as assert from 'uvu/assert';
import { queuePaths } from '../../../proto/http/paths.ts';
import { now, request } from '../faults/cluster/cluster-client.ts';
import { type CutName, cuts } from '../faults/cluster/cuts.ts';
import { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import { createResources, type Resources } from '../faults/programs/programs.ts';
import { RevokedToken, revokedWithinMs } from '../faults/programs/revoked-token.ts';
import { missingNetworkNamespaces } from '../rig/network-namespaces.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { longPatienceMs, patienceMs, waitUntil } from '../rig/wait-until.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingNetworkNamespaces());

const partitions = 3;
let cluster: FaultCluster;
let resources: Resources;
let started: Promise<void> | undefined;

/** Starts the cluster that all tests of this file share. */
async function start(): Promise<void> {
  const shape = {
    nodes: 3,
    more: 0,
    hasNetwork: true,
    hasSmallDisk: false,
    partitions,
    databases: false,
  };
  cluster = new FaultCluster(shape, console.log);
  await cluster.start();
  resources = await createResources(cluster.client, [1, 2, 3], partitions);
}

test.after(() => cluster?.close(false));

/** Chooses a node that does not lead the catalog. Its first peer does. */
async function chooseTarget() {
  started ??= start();
  await started;
  await cluster.healthy(longPatienceMs);
  const leader: string = (await cluster.client.cluster(cluster.nodes[0]!)).body.partitions[0]
    .leader;
  const [node, third] = cluster.nodes.filter(({ name }) => name !== leader);
  return { cluster, network: cluster.network!, node: node!, peers: [leader, third!.name] };
}

/** Waits until `cluster status`, given only this node's address, prints the text. */
function expectStatus({ url }: ServedNode, text: string): Promise<unknown> {
  const env = {
    ...process.env,
    HOME: cluster.folder,
    CHASQUI_URL: url,
    CHASQUI_TOKEN: resources.token,
  };
  const args = [resolve('dist/tui/main.js'), 'cluster', 'status'];
  let printed = '';
  const print = () =>
    new Promise<string>((done) =>
      execFile(process.execPath, args, { env }, (_, out, errors) => done(out + errors)),
    );
  const saysIt = async () => {
    printed = await print();
    return printed.includes(text);
  };
  return waitUntil(`the status says "${text}"`, saysIt, { seen: () => printed });
}

const revocationCuts: CutName[] = [
  'from peers and ZooKeeper',
  'from ZooKeeper only',
  'one link, leaving a bridge',
];

for (const name of revocationCuts) {
  test(`no node accepts a token ten seconds after its revocation, in the cut "${name}"`, async () => {
    const target = await chooseTarget();
    using token = new RevokedToken(cluster.client, resources.queues);
    await token.start();
    const mend = cuts[name](target);
    try {
      token.revoke();
      const revokedAt = await waitUntil('the revocation is confirmed', () => token.revokedAt);
      await waitUntil(
        'the token was tried long enough',
        () => now() > revokedAt + 1.5 * revokedWithinMs,
      );
      assert.ok(token.lastAccepted.at > 0, 'the token never worked');
      assert.ok(
        token.workedMs! <= revokedWithinMs,
        `${token.lastAccepted.node} took it for ${token.workedMs} ms`,
      );
    } finally {
      await mend();
    }
  });
}

test('a cut-off node ends its connections and waiting calls, and the status blames that node', async () => {
  const target = await chooseTarget();
  const { node, peers } = target;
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
    await expectStatus(
      node,
      `${node.name} cannot reach ${peers.toSorted().join(' and ')}; they serve all queues`,
    );
  } finally {
    device.end(true);
    await mend();
  }
});

test('the status names one broken link, and a lost ZooKeeper server', async () => {
  const target = await chooseTarget();
  const mend = cuts['one link, leaving a bridge'](target);
  try {
    await expectStatus(target.node, `; ${target.peers[1]} serves all queues`);
  } finally {
    await mend();
  }
  await cluster.zookeeper.servers[0]!.kill();
  await expectStatus(target.node, '1 of 3 ZooKeeper servers is down');
});

test.run();
