import { rmSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { type ClusterRig, withCluster, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import {
  withZooKeeper,
  type ZooKeeperEnsemble,
  zookeeperPackages,
} from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const queue = '/v1/queues/orders';
const passing = [
  'partition_unavailable',
  'outcome_unknown',
  'not_enough_replicas',
  'catalog_unavailable',
];

/** Retries a send with the same key until it is confirmed, so the message is stored once. */
async function send(rig: ClusterRig, node: string, text: string): Promise<{ copies: number }> {
  const { address } = rig.nodes.get(node)!;
  return waitUntil(`${text} is confirmed`, async () => {
    const response = await fetch(`${address}${queue}/messages`, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${rig.token}`,
        'content-type': 'application/json',
        'idempotency-key': text,
      },
      body: JSON.stringify({ messages: [{ payload: text }] }),
    });
    const body = (await response.json()) as {
      results?: { copies: number; error?: { code: string } }[];
      code?: string;
    };
    const code = body.results?.[0]?.error?.code ?? body.code;
    if (code === undefined) {
      return body.results![0]!;
    }
    assert.ok(passing.includes(code), `${text}: ${code}`);
    return undefined;
  });
}

/** Receives and acks until the queue is empty. Returns all payloads, including duplicates. */
async function drain(rig: ClusterRig, node: string): Promise<string[]> {
  const got: string[] = [];
  for (;;) {
    const { status, body } = await rig.call(node, 'POST', `${queue}/receive`, {
      max: 100,
      waitMs: 2_000,
    });
    if (status !== 200) {
      continue;
    }
    if (body.messages.length === 0) {
      return got;
    }
    const ack = body.messages.map(({ lease }: { lease: string }) => lease);
    await rig.call(node, 'POST', `${queue}/settle`, { ack });
    got.push(...body.messages.map(({ payload }: { payload: string }) => payload));
  }
}

const numbered = (count: number, word: string) =>
  Array.from({ length: count }, (_, index) => `${word}-${index}`);

test('every node serves a queue as soon as one node has created it', () =>
  withCluster(async (rig) => {
    assert.is((await rig.call('n1', 'POST', '/v1/queues', { name: 'orders' })).status, 201);
    assert.is((await send(rig, 'n2', 'hello')).copies, 3);
    await send(rig, 'n2', 'other');
    for (const node of ['n1', 'n2', 'n3']) {
      const { body } = await rig.call(node, 'GET', `${queue}/messages?search=HELL`);
      assert.equal(
        [body.messages.map(({ payload }: { payload: string }) => payload), body.looked],
        [['hello'], 2],
      );
    }
    assert.equal(await drain(rig, 'n3'), ['hello', 'other']);
    const status = await Promise.all(
      ['n1', 'n2', 'n3'].map((name) => rig.call(name, 'GET', queue)),
    );
    assert.equal(
      status.map(({ body }) => body.counts),
      Array.from({ length: 3 }, () => status[0]!.body.counts),
    );
    assert.is(status[0]!.body.counts.acked, 2);
  }));

test('a killed leader loses no message, and its replicas catch up after the restart', () =>
  withCluster(async (rig) => {
    const created = await rig.call('n1', 'POST', '/v1/queues', { name: 'orders' });
    const { leader } = (await rig.map('n1')).partitions[created.body.partition]!;
    const other = ['n1', 'n2', 'n3'].find((name) => name !== leader)!;
    const before = numbered(20, 'before');
    for (const text of before) {
      await send(rig, other, text);
    }
    await rig.nodes.get(leader)!.kill('SIGKILL');
    const after = numbered(20, 'after');
    for (const text of after) {
      await send(rig, other, text);
    }
    assert.equal((await drain(rig, other)).sort(), [...before, ...after].sort());
    await rig.start(leader);
    const map = await rig.settled(leader);
    assert.ok(map.nodes.every(({ live }) => live));
  }));

test('a node that was alone brings its messages along, and they survive its disk once others have joined', () =>
  withEmptyCluster(async (rig) => {
    const alone = await rig.start('n1', 'alone');
    rig.token = await registerUser(alone.address);
    await rig.call('n1', 'POST', '/v1/queues', { name: 'orders' });
    const texts = numbered(1_000, 'old');
    for (let i = 0; i < texts.length; i += 100) {
      const messages = texts.slice(i, i + 100).map((payload) => ({ payload }));
      assert.is((await rig.call('n1', 'POST', `${queue}/messages`, { messages })).status, 201);
    }
    await alone.kill('SIGTERM');
    await rig.start('n1');
    await Promise.all([rig.start('n2'), rig.start('n3')]);
    await waitUntil('every partition has three replicas in sync', async () => {
      const { partitions } = await rig.map('n1');
      return partitions.every(
        ({ replicas }) => replicas.filter(({ inSync }) => inSync).length === 3,
      );
    });
    await rig.nodes.get('n1')!.kill('SIGKILL');
    rmSync(rig.nodes.get('n1')!.data, { recursive: true });
    assert.equal((await drain(rig, 'n2')).sort(), [...texts].sort());
  }));

test('without ZooKeeper messages go on, and the node says what is wrong', () =>
  withZooKeeper({ tickMs: 500 }, (ensemble) =>
    withCluster((rig) => sendWithout(ensemble, rig), {}, ensemble.url('/chasqui')),
  ));

async function sendWithout(ensemble: ZooKeeperEnsemble, rig: ClusterRig): Promise<void> {
  await rig.call('n1', 'POST', '/v1/queues', { name: 'orders' });
  await ensemble.kill();
  const { address } = rig.nodes.get('n2')!;
  const warning = await waitUntil('it is noticed', async () => {
    const response = await fetch(`${address}/readyz`);
    assert.is(response.status, 200);
    return ((await response.json()) as { warning?: string }).warning;
  });
  assert.match(warning, /^ZooKeeper is unreachable/);
  assert.not((await rig.map('n2')).coordinatorReachable);
  for (const text of numbered(5, 'without')) {
    await send(rig, 'n3', text);
  }
  assert.equal((await drain(rig, 'n1')).sort(), numbered(5, 'without').sort());
}

test.run();
