import {
  closeSync,
  cpSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { connect } from '../../../tui/client/client.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { type Operator, Served, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const filesOf = (operator: Operator, node: string, pattern: RegExp) =>
  readdirSync(operator.data(node)).filter((name) => pattern.test(name));

async function eventCodes(operator: Operator): Promise<string[]> {
  const saved = operator.names.flatMap((node) => {
    const file = join(operator.data(node), 'events.json');
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  });
  return saved.map(({ code }) => code);
}

test('nodes wait at older records, go on when the newest are back, and refuse a store that a recovery left out', () =>
  withOperator(async (operator) => {
    await operator.found(3);
    await operator.send(5);
    const older = operator.copyZooKeeperData('older');
    await operator.stop(['n3']);
    await operator.send(5);
    await operator.stop(['n1', 'n2']);
    const newest = operator.copyZooKeeperData('newest');

    await operator.replaceZooKeeperData(older);
    for (const name of ['n1', 'n2']) {
      await (await operator.launch(name, '--local-admin')).waits(/are older than this store/);
    }
    await operator.replaceZooKeeperData(newest);
    await operator.ready(['n1', 'n2']);
    await operator.send(5);
    await using before = await operator.client();
    const [leased] = await before.messages.receive('q0', { leaseMs: 600_000 });

    await operator.replaceZooKeeperData(older);
    for (const name of ['n1', 'n2']) {
      await operator.node(name).waits(/are older than this store/);
    }
    const { rows, errors } = await operator.recover('--wait', '0s');
    assert.equal(
      [rows[0]?.missing, rows[0]?.safe, rows[1]],
      [[{ node: 'n3', why: 'did not answer' }], true, { recovered: true }],
      errors,
    );
    await operator.ready(['n1', 'n2']);
    await operator.expectAll();
    await expectMissing(operator, 'n3');
    const settled = await fetch(`${operator.node('n1').address}/v1/queues/q0/settle`, {
      method: 'POST',
      headers: { authorization: `Bearer ${operator.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ ack: [leased!.lease] }),
    });
    assert.match(await settled.text(), 'stale_lease');

    await (await operator.launch('n3')).waits(
      /went on without this store.*chasqui storage set-aside/,
    );
    await operator.stop(['n3']);
    await operator.follow('troubleshooting', 'A store was left out', 'n3');
    const [kept] = filesOf(operator, 'n3', /\.aside-\w+$/);
    assert.is(
      (await operator.chasqui('storage', 'verify', join(operator.data('n3'), kept!))).exitCode,
      0,
    );
    await operator.start(['n3']);
    await operator.inSync();
    await operator.stop(['n1']);
    await operator.expectAll();
    const codes = await eventCodes(operator);
    for (const code of ['cluster_founded', 'node_waits', 'cluster_recovered']) {
      assert.ok(codes.includes(code), code);
    }
  }));

/**
 * Fails unless the status lists this node as down, and every partition as lacking a replica, until
 * it is drained.
 */
async function expectMissing(operator: Operator, node: string): Promise<void> {
  const { address } = operator.node('n1');
  const token = await adminToken(address, operator.data('n1'));
  await using client = await connect({ nodes: [address], token, timeoutMs: patienceMs });
  const expect = (down: string, lacking: number) =>
    waitUntil(`${lacking} partitions are missing a replica`, async () => {
      const { nodes, underReplicated } = await client.cluster();
      return (
        nodes.flatMap(({ name, live }) => (live ? [] : [name])).join() === down &&
        underReplicated === lacking
      );
    });
  const { partitions } = await client.cluster();
  await expect(node, partitions.length);
  await client.drainNode(node);
  await expect('', 0);
  await client.undrainNode(node);
  await expect(node, partitions.length);
}

test('a partition that lost all its replicas is revived alone, and a node that returns keeps its old replica aside', () =>
  withOperator(async (operator) => {
    await operator.found(4, '--copies', '2');
    await operator.send(5);
    await using client = await operator.client();
    const partitions = (await client.cluster()).partitions.map(({ partition, replicas }) => {
      return { partition, replicas: replicas.map(({ node }) => node) };
    });
    const ofCatalog = partitions[0]!.replicas;
    const lostNodes = partitions.find(({ replicas }) =>
      ofCatalog.some((node) => !replicas.includes(node)),
    )!.replicas;
    const lost = partitions.filter(({ replicas }) =>
      replicas.every((node) => lostNodes.includes(node)),
    );
    const isLost = (queue: string) =>
      lost.some(({ partition }) => partition === partitionOfQueue(queue, partitions.length - 1));
    const queues = [...operator.confirmed.keys()];
    await operator.stop(lostNodes, 'SIGKILL');

    const refused = await waitUntil(
      'ZooKeeper has missed both nodes',
      async () => {
        const ran = await operator.recover();
        return ran.rows[0]?.partitions?.length === lost.length && ran;
      },
      { everyMs: 4_000 },
    );
    const [{ code, partitions: planned }] = refused.rows;
    assert.equal([refused.exitCode, refused.rows.length], [2, 1]);
    assert.match(refused.errors, `--accept-loss ${code}`);
    const named = planned.flatMap(({ holds }: { holds: { name: string }[] }) =>
      holds.map(({ name }) => name),
    );
    assert.equal(named.sort(), queues.filter(isLost).sort());
    assert.is((await operator.recover('--accept-loss', 'another')).exitCode, 2);
    await operator.follow('troubleshooting', 'A partition has no replica left', 'n1');

    const lostQueue = queues.find(isLost)!;
    const lostPayloads = operator.confirmed.get(lostQueue)!;
    for (const queue of queues.filter(isLost)) {
      operator.confirmed.set(queue, []);
    }
    await operator.inSync();
    await operator.send(2);
    await operator.expectAll();
    const survivors = operator.names.filter((name) => !lostNodes.includes(name));
    for (const name of survivors) {
      assert.not.match(operator.node(name).output, 'node_waits');
    }
    assert.ok((await eventCodes(operator)).includes('partitions_revived'));

    await operator.start([lostNodes[0]!]);
    await operator.inSync();
    await operator.expectAll();
    assert.equal(await readOldReplica(operator, lostNodes[0]!, lostQueue), lostPayloads.toSorted());
  }));

/** Follows the manual to the payloads of a queue in the file that a node's event names. */
async function readOldReplica(operator: Operator, node: string, queue: string): Promise<string[]> {
  const [, file] = /are kept as (\S+\.db)\./.exec(operator.node(node).output)!;
  assert.equal(
    [filesOf(operator, node, /^old-copies/), statSync(file!).mode & 0o777],
    [[basename(file!)], 0o600],
  );
  await operator.follow('troubleshooting', 'A node returns after a revival', node, (step) =>
    step.replace(/old-copies-\w+\.db/, basename(file!)).replace('browse orders', `browse ${queue}`),
  );
  const lines = readFileSync(join(operator.directory, 'orders.jsonl'), 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line).payload).sort();
}

test('a cluster survives a damaged file, a clone, a member without its coordinator, and a new secret', () =>
  withOperator(async (operator) => {
    await operator.found(3);
    await operator.send(5);
    await damageFile(operator);
    await cloneNode(operator);
    await replaceSecret(operator);
    await runAlone(operator);
    await operator.expectAll();
  }));

async function damageFile(operator: Operator): Promise<void> {
  const file = join(operator.data('n2'), 'chasqui.db');
  const zeroFirstPage = () => {
    const descriptor = openSync(file, 'r+');
    writeSync(descriptor, Buffer.alloc(4_096));
    closeSync(descriptor);
  };
  const cutInHalf = () => truncateSync(file, readFileSync(file).length / 2);
  for (const damage of [zeroFirstPage, cutInHalf]) {
    await operator.stop(['n2']);
    damage();
    const damaged = readFileSync(file);
    await operator.start(['n2']);
    await operator.inSync();
    const kept = filesOf(operator, 'n2', /\.damaged-[\w-]+(?<!-wal|-shm)$/).sort();
    assert.ok(readFileSync(join(operator.data('n2'), kept.at(-1)!)).equals(damaged), damage.name);
  }
}

async function cloneNode(operator: Operator): Promise<void> {
  await operator.stop(['n2']);
  cpSync(operator.data('n2'), operator.data('n4'), { recursive: true });
  await operator.start(['n2']);
  const clone = await operator.launch('n4', '--node', 'n2');
  assert.is(await clone.ended(), 6);
  assert.match(clone.output, 'This store is a clone of node n2, which runs at 127.0.0.1:');
  await operator.follow('troubleshooting', 'A cloned node', 'n4');
  await operator.start(['n4']);
  await operator.inSync();
  assert.ok(operator.node('n2').runs);
}

async function replaceSecret(operator: Operator): Promise<void> {
  const steps = readFileSync('docs/secrets.md', 'utf8').match(
    /^ {4}chasqui cluster replace-secret .*$/m,
  )![0];
  const args = steps
    .replaceAll('/etc/chasqui', join(operator.directory, 'etc'))
    .trim()
    .split(' ')
    .slice(1);
  writeFileSync(join(operator.directory, 'new.secret'), 'a new secret\n');
  assert.match((await operator.chasqui(...args)).errors, 'these nodes still run: n');
  await operator.stop(operator.names);
  for (const time of ['first', 'second']) {
    assert.is((await operator.chasqui(...args)).exitCode, 0, time);
  }
  const withOldSecret = await operator.launch('n1');
  await withOldSecret.ended();
  assert.match(withOldSecret.output, 'the secret is not that of the cluster');
  cpSync(join(operator.directory, 'new.secret'), join(operator.directory, 'etc/cluster.secret'));
  await operator.start(operator.names);
  await operator.inSync();
}

async function runAlone(operator: Operator): Promise<void> {
  const backup = join(operator.directory, 'backup.db');
  await operator.chasqui('storage', 'backup', '--data', operator.data('n3'), backup);
  await operator.stop(['n3']);
  const refused = await operator.launch('n3', '--coordinator', 'standalone:');
  assert.is(await refused.ended(), 6);
  assert.match(refused.output, `member of the cluster at ${operator.ensemble.url('/chasqui')}`);

  const address = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const alone = ['--data', operator.data('alone')];
  await operator.chasqui('storage', 'restore', backup, ...alone);
  const onBackup = new Served(alone, address, operator.directory);
  await onBackup.ready().finally(() => onBackup.ended('SIGTERM'));
  const restored = `sqlite:${join(operator.data('alone'), 'chasqui.db')}`;
  await (await operator.launch('n3', '--store', restored)).waits(/went on without this store/);
  await operator.stop(['n3']);

  const [, code] = /--accept-storage (\w+)/.exec(refused.output)!;
  await operator.start(['n3'], '--coordinator', 'standalone:', '--accept-storage', code!);
  await operator.stop(['n3']);
  await (await operator.launch('n3')).waits(/went on without this store/);
}

test.run();
