// Real nodes that return from the image of a running machine, without `storage renew`.
import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { connect } from '../../../tui/client/client.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { patienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import { type Operator, Served, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const keepBriefly = ['--keep-moved-replicas', '1s'];

/** Copies the data of a running node, and returns a function that puts the copy back. */
function takeImage(operator: Operator, name: string): () => void {
  const data = operator.data(name);
  const image = `${data}.image`;
  operator.node(name).frozen(() => cpSync(data, image, { recursive: true }));

  return () => {
    rmSync(data, { recursive: true });
    renameSync(image, data);
  };
}

/** Sends in two rounds. The second notifies the followers that the first is committed. */
async function sendWithProof(operator: Operator): Promise<void> {
  await operator.send(4);
  await operator.send(1);
}

/** Stops a node last, so that it is a member of every in-sync set when it returns. */
async function stopAll(operator: Operator, last: string): Promise<void> {
  const others = operator.names.filter((name) => name !== last);
  await operator.stop(others);
  await operator.stop([last]);
}

/** A lone node is elected 5 s after its start. It then serves cut off, or waits for its catalog. */
const isElected = ({ output }: Served) => /"serving"|(waiting for the catalog.*){3}/s.test(output);

/** Runs `cluster recover`, and accepts the loss that its plan names. Returns its notes. */
async function recoverWithLoss(operator: Operator): Promise<string> {
  const [plan] = (await operator.recover('--dry-run', '--wait', '5s')).rows;
  const recovered = await operator.recover('--accept-loss', plan.code, '--wait', '5s');
  assert.is(recovered.exitCode, 0, recovered.errors);
  return recovered.errors;
}

async function failuresAt(operator: Operator, name: string) {
  await using client = await connect({ nodes: operator.node(name).address, token: operator.token });
  const { causes } = await client.why();
  return causes.filter(({ severity }) => severity === 'failure');
}

async function clusterAt(operator: Operator, name: string) {
  await using client = await connect({ nodes: operator.node(name).address, token: operator.token });
  return await client.cluster();
}

/**
 * Waits until `why` at a node reports exactly these failures. A node that has caught up takes over
 * some partitions, and on a busy machine these have no leader for a moment.
 */
async function untilFailures(operator: Operator, name: string, titles: readonly string[]) {
  await waitUntil(`${name} reports only [${titles}]`, async () => {
    const reported = (await failuresAt(operator, name)).map(({ title }) => title);
    assert.equal(reported, titles);
    return true;
  });
}

/** Gives up a diverged node's replicas as the manual says, and returns the file that keeps them. */
async function saveAndRenew(operator: Operator, name: string, ...more: string[]): Promise<string> {
  const directory = join(operator.directory, 'saved');
  const data = ['--data', operator.data(name)];
  mkdirSync(directory);
  await operator.stop([name]);

  const saved = await operator.chasqui('storage', 'backup', ...data, join(directory, 'chasqui.db'));
  assert.is(saved.exitCode, 0, saved.errors);
  const renewed = await operator.chasqui('storage', 'renew', ...data);
  assert.is(renewed.exitCode, 0, renewed.errors);

  await operator.start([name], ...more);
  return directory;
}

/** Starts a single node on a saved store, and returns the payloads of a queue. */
async function savedPayloads(operator: Operator, directory: string, queue: string) {
  const address = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  await operator.chasqui('storage', 'renew', '--data', directory);
  const node = new Served(['--data', directory], address, operator.directory);
  try {
    await node.ready();
    await using client = await connect({ nodes: address, token: operator.token });
    const { messages } = await client.queue(queue).browse();
    return messages.map(({ payload }) => payload).sort();
  } finally {
    await node.ended('SIGKILL');
  }
}

test('a member takes over from a restored node that was elected first, and no sound node exits', () =>
  withOperator(async (operator) => {
    await operator.found(3);
    await operator.send(2);
    const restore = takeImage(operator, 'n1');
    await sendWithProof(operator);
    await stopAll(operator, 'n1');

    restore();
    const restored = await operator.launch('n1');
    await waitUntil('n1 is elected', () => isElected(restored), slowly);
    await Promise.all([operator.launch('n2'), operator.launch('n3')]);

    await restored.ended();
    // A partition may get another leader first. The node then learns of its loss as a follower.
    assert.match(restored.output, /this store has (gone back|lost entries that it acknowledged)/);
    await operator.start(['n1']);
    await operator.ready();
    await operator.inSync();
    await operator.send(1);
    await operator.expectAll();
  }));

/**
 * Restores n3, and starts it before n2, which has left the in-sync sets.
 * Resolves when n3 has given way and runs again, while n1 is still down.
 */
async function giveWayToFollower(operator: Operator): Promise<void> {
  await operator.found(3);
  await operator.send(2);
  const restore = takeImage(operator, 'n3');
  await sendWithProof(operator);
  {
    await using client = await operator.client();
    await client.queues.create({ name: 'late' });
  }
  await operator.stop(['n2']);
  await waitUntil('n2 has left the in-sync sets', async () => {
    const { partitions } = await clusterAt(operator, 'n1');
    const replicas = partitions.flatMap((partition) => partition.replicas);
    return !replicas.some(({ node, inSync }) => node === 'n2' && inSync);
  });
  await stopAll(operator, 'n3');

  restore();
  const restored = await operator.launch('n3');
  await waitUntil('n3 is elected', () => isElected(restored), slowly);
  await operator.launch('n2');
  await restored.ended();
  assert.match(restored.output, 'this store has gone back: it lacks committed entries that n2');

  const waiting = await operator.launch('n3');
  await waiting.waits(/Start n1, whose replica of it is in sync.* chasqui cluster recover/);
}

test('a restored leader gives way to a follower outside the in-sync set, and names the node to start', () =>
  withOperator(async (operator) => {
    await giveWayToFollower(operator);

    await operator.start(['n1']);
    await operator.ready();
    await operator.inSync();
    await operator.expectAll();
    await untilFailures(operator, 'n1', []);
  }));

test("a recovery continues with that follower's log if the member is gone for good", () =>
  withOperator(async (operator) => {
    await giveWayToFollower(operator);

    await recoverWithLoss(operator);
    await operator.ready(['n2', 'n3']);
    await operator.expectAll();
    await operator.send(1, ['q0']);
  }));

/**
 * Lets the restored n1 confirm a message before n2 returns. Resolves with the payloads of q0 that
 * were confirmed before the restore.
 */
async function diverge(operator: Operator): Promise<string[]> {
  await operator.found(2, '--copies', '2', '--min-in-sync', '1');
  await operator.send(2);
  const restore = takeImage(operator, 'n1');
  const inImage = [...operator.confirmed.get('q0')!];
  await sendWithProof(operator);
  {
    await using client = await operator.client();
    await client.queues.create({ name: 'late' });
  }
  const beforeRestore = [...operator.confirmed.get('q0')!];
  await stopAll(operator, 'n1');

  restore();
  await operator.start(['n1']);
  operator.confirmed.set('q0', inImage);
  await operator.send(1, ['q0']);

  const sound = await operator.launch('n2');
  await sound.waits(/catalog has confirmed changes that the catalog's leader lacks/);
  await untilFailures(operator, 'n1', ['n2 has confirmed messages that are missing on n1']);
  assert.match(sound.output, 'replica_diverged');
  return beforeRestore;
}

test('the advice of why to keep the sound log ends in a healthy cluster with that log', () =>
  withOperator(async (operator) => {
    const beforeRestore = await diverge(operator);
    const { advice } = (await failuresAt(operator, 'n1'))[0]!;
    assert.match(advice, /loses the confirmed messages of partitions [\d, and]+, and the users,/);
    assert.match(advice, 'To keep the log of n2, stop n1, start n2, run chasqui cluster recover');
    assert.match(advice, /Then start n1.* stop it, run chasqui storage set-aside on it, and start/);

    await operator.stop(['n2']);
    await operator.stop(['n1']);
    await operator.launch('n2');
    assert.match(await recoverWithLoss(operator), /n1 cannot join .* chasqui storage set-aside/);
    await operator.ready(['n2']);

    await (await operator.launch('n1')).waits(/went on without this store/);
    await untilFailures(operator, 'n2', ['n1 runs, but has not joined the cluster']);
    assert.match((await failuresAt(operator, 'n2'))[0]!.advice, 'run chasqui storage set-aside');

    await operator.stop(['n1']);
    await operator.follow('troubleshooting', 'A store was left out', 'n1');
    await operator.start(['n1']);
    await operator.inSync();
    await untilFailures(operator, 'n2', []);

    operator.confirmed.set('q0', beforeRestore);
    await operator.send(1, ['q0']);
    await operator.expectAll(['q0']);
    assert.equal(await operator.waiting('late'), []);
  }));

test('a leader that has committed since keeps its log, and the sound node keeps the other', () =>
  withOperator(async (operator) => {
    const beforeRestore = await diverge(operator);
    await operator.node('n1').ready();
    await operator.send(1, ['q0']);

    const saved = await saveAndRenew(operator, 'n2');
    await operator.inSync();
    await operator.expectAll(['q0']);
    await untilFailures(operator, 'n1', []);
    assert.equal(await savedPayloads(operator, saved, 'q0'), beforeRestore.sort());
  }));

test('a node keeps a moved replica whose new node has gone back, until it is renewed', () =>
  withOperator(async (operator) => {
    await operator.found(2, '--copies', '1', '--local-admin');
    const restore = takeImage(operator, 'n2');
    await operator.send(2);

    const { address } = operator.node('n1');
    const token = await adminToken(address, operator.data('n1'));
    await using admin = await connect({ nodes: address, token, timeoutMs: patienceMs });
    const { partitions } = await admin.cluster();
    const moved = partitions.filter(({ partition, leader }) => partition > 0 && leader === 'n1');
    const queue = [...operator.confirmed.keys()].find((name) =>
      moved.some(({ partition }) => partition === partitionOfQueue(name, 4)),
    )!;
    const keptBy = async (name: string) => {
      const { nodes } = await clusterAt(operator, 'n2');
      return nodes.find((node) => node.name === name)?.movedReplicas;
    };
    await admin.drainNode('n1');
    await waitUntil('the replicas have moved', async () => (await keptBy('n1')) === 2, slowly);
    await stopAll(operator, 'n2');

    restore();
    await operator.start(['n2']);
    await operator.launch('n1', ...keepBriefly);
    const isReported = async () => {
      const { partitions } = await clusterAt(operator, 'n2');
      return partitions.some(
        ({ partition, divergedAfterMove }) =>
          partition === partitionOfQueue(queue, 4) && divergedAfterMove?.includes('n1'),
      );
    };
    await waitUntil('the moved replica is reported', isReported, slowly);
    await untilFailures(operator, 'n2', ['n1 has confirmed messages that are missing on n2']);

    const saved = await saveAndRenew(operator, 'n1', ...keepBriefly);
    await waitUntil('the replicas are deleted', async () => (await keptBy('n1')) === 0, slowly);
    await untilFailures(operator, 'n2', []);
    assert.equal(
      await savedPayloads(operator, saved, queue),
      operator.confirmed.get(queue)!.sort(),
    );
  }));

test.run();
