import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { keepRealFailureTimers } from '../../../../broker/test/rig/cluster/failure-timers.ts';
import {
  withCoordinator,
  withZooKeeper,
  zookeeperPackages,
} from '../../../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { slowly, waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { ContextStore } from '../../../client/contexts/context-store.ts';
import { spawnShell } from '../../test/spawn-chasqui.ts';
import { closedUrl } from '../../test/with-commands.ts';
import type { ClusterRow } from './local-cluster-text.ts';
import { type UpRig, withLocalCluster } from './test/with-local-cluster.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages));

test('three nodes survive SIGHUP and the loss of one, stop at SIGINT and keep their messages', () =>
  withLocalCluster(async (rig) => {
    const { up, row } = await rig.up('--nodes', '3');
    assert.equal(
      row.nodes.map(({ name }) => name),
      ['n1', 'n2', 'n3'],
    );
    assert.is(row.context, 'local');
    assert.match(up.err(), /waiting for ZooKeeper\n[\s\S]*n1 serves at http:[\s\S]*stop +Ctrl-C/);
    assert.is(statSync(join(rig.data, 'cluster.secret')).mode & 0o777, 0o600);
    up.child.kill('SIGHUP');
    await createSendReceive(rig, row);
    await killFirstNode(rig, row, () => up.err());
    await sayThatItRuns(rig, row);

    up.child.kill('SIGINT');
    assert.is(await up.ended, 0, up.err());
    assert.equal(rig.left(), []);
    assert.match(up.err(), `3 nodes and ZooKeeper stopped, data kept in ${rig.data}`);
    assert.not.ok(existsSync(join(rig.data, 'cluster.json')));

    const again = await rig.up('--nodes', '3');
    await using n1 = await rig.client(again.row.nodes[0]!.address);
    const kept = await n1.queue('orders').receiveBatch({ waitMs: 20_000 });
    assert.equal(
      kept.map((message) => message.json()),
      ['kept'],
    );
    again.up.child.kill('SIGTERM');
    assert.is(await again.up.ended, 0, again.up.err());
    assert.equal(rig.left(), []);
  }));

async function createSendReceive(rig: UpRig, { nodes }: ClusterRow): Promise<void> {
  await using n1 = await rig.client(nodes[0]!.address);
  await using n2 = await rig.client(nodes[1]!.address);
  await using n3 = await rig.client(nodes[2]!.address);
  await n1.queues.create({ name: 'orders' });
  const { copies } = await n2.queue('orders').send({ payload: 'first' });
  assert.is(copies, 3);
  const [message] = await n3.queue('orders').receiveBatch({ waitMs: 10_000 });
  assert.is(message?.json(), 'first');
  await message?.ack();
}

async function killFirstNode(rig: UpRig, { nodes }: ClusterRow, said: () => string): Promise<void> {
  process.kill(nodes[0]!.pid, 'SIGKILL');
  await waitUntil('it is reported', () => said().includes('n1 is down, the others continue'));
  const again = /to start it again: chasqui serve --data=\S+ .*--node=n1 .*--cluster-secret-file=/;
  await waitUntil('it says how to start it again', () => again.test(said()));
  await using n2 = await rig.client(nodes[1]!.address);
  await using n3 = await rig.client(nodes[2]!.address);
  await n2.queue('orders').send({ payload: 'second' });
  const [message] = await n3.queue('orders').receiveBatch({ waitMs: 20_000 });
  assert.is(message?.json(), 'second');
  await message?.ack();
  await n3.queue('orders').send({ payload: 'kept' });
}

/** Asserts that a second `up` reports the running cluster, whatever its options. */
async function sayThatItRuns(rig: UpRig, { pid, nodes }: ClusterRow): Promise<void> {
  for (const options of [['--nodes', '3'], []]) {
    const { up, row } = await rig.up(...options);
    assert.is(await up.ended, 0);
    assert.equal([row.attached, row.pid, row.nodes], [true, pid, nodes]);
    assert.match(
      up.err(),
      `A cluster already runs on this data directory, started by process ${pid}.`,
    );
  }
  const { up } = await rig.up('--nodes', '2');
  assert.match(up.err(), 'It has 3 nodes, not 2');
}

test('the printed command restarts a node at its old address', () =>
  withLocalCluster(async (rig) => {
    const { up, row } = await rig.up('--nodes', '2');
    const second = row.nodes[1]!;
    await using n1 = await rig.client(row.nodes[0]!.address);
    await n1.queues.create({ name: 'orders' });
    process.kill(second.pid, 'SIGKILL');
    const line = await waitUntil(
      'it says how',
      () => /to start it again: (.*)\n/.exec(up.err())?.[1],
    );
    const started = spawnShell(line, { env: rig.env });
    try {
      const clusterFile = await waitUntil(
        'it serves',
        () => {
          const found = JSON.parse(readFileSync(join(second.data, 'node.json'), 'utf8'));
          return found.pid !== second.pid && found;
        },
        slowly,
      );
      assert.is(clusterFile.address, second.address);
      await using n2 = await rig.client(second.address);
      await waitUntil(
        'both have every message',
        async () => (await n2.cluster()).underReplicated === 0,
      );
      assert.is((await n2.queue('orders').send({ payload: 1 })).copies, 2);
      process.kill(clusterFile.pid, 'SIGTERM');
      assert.is(await started.ended, 0, started.err());
    } finally {
      started.child.kill('SIGKILL');
    }
  }));

test('kill -9 of up leaves no process behind, and the next up waits for them and finds the messages', () =>
  withLocalCluster(async (rig) => {
    const first = await rig.up('--nodes', '2');
    await using client = await rig.client(first.row.nodes[0]!.address);
    await client.queues.create({ name: 'orders' });
    await client.queue('orders').send({ payload: 'kept' });
    // A frozen node is still there when the next `up` checks, however slowly that starts.
    const frozen = first.row.nodes[0]!.pid;
    process.kill(frozen, 'SIGSTOP');
    first.up.child.kill('SIGKILL');
    const second = rig.launch('--nodes', '2');
    await waitUntil('it waits', () =>
      second.err().includes('waiting for processes of an earlier start to exit: '),
    );
    process.kill(frozen, 'SIGCONT');
    const { nodes } = await rig.rowOf(second);
    const earlier = [first.row.zookeeper!, ...first.row.nodes].map(({ pid }) => pid);
    assert.equal(
      rig.left().filter((pid) => earlier.includes(pid)),
      [],
    );
    await using after = await rig.client(nodes[1]!.address);
    const [message] = await after.queue('orders').receiveBatch({ waitMs: 20_000 });
    assert.is(message?.json(), 'kept');
    second.child.kill('SIGKILL');
    await rig.allGone();
  }));

test('a cluster leaves the context of another broker alone, and keeps its own name', () =>
  withCoordinator((url) =>
    withLocalCluster(async (rig) => {
      const store = new ContextStore(rig.env.CHASQUI_CONFIG_DIR);
      const local = { nodes: [await closedUrl()], cluster: 'other' };
      await store.save('local', local);
      const options = ['--nodes', '1', '--coordinator', url];
      assert.is((await rig.up(...options)).row.context, 'local-2');
      assert.is((await rig.up(...options)).row.context, 'local-2');
      assert.equal(await store.get(), { name: 'local', context: local });
    }),
  ));

test('up uses an external ZooKeeper, and fails when no node is left', () =>
  withZooKeeper({ tickMs: 500 }, (ensemble) =>
    withLocalCluster(async (rig) => {
      const url = ensemble.url('/one');
      const { up, row } = await rig.up('--nodes', '2', '--coordinator', url);
      assert.equal([row.coordinator, row.zookeeper], [url, undefined]);
      for (const { pid } of row.nodes) {
        process.kill(pid, 'SIGKILL');
      }
      assert.is(await up.ended, 1);
      assert.match(up.err(), /No node is left; the last was n[12]: [\s\S]*\(node_failed\)\n$/);
      assert.is(await ensemble.servers[0]!.mode(), 'standalone');
    }),
  ));

test.run();
