// Snapshots for followers on full disks (docs/internals/replication.md, rule 66).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { distortEstimates, mebibyte } from '../failures/full-disks.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { Changes } from './moved-partition.ts';
import { SmallDisks } from './small-disks.ts';

const minute = 60_000;
const longHistory = { historyBytes: 2 ** 30, historyMs: 60 * minute };

async function withFollower(nodes: number, freeMiB: number, changes: Changes = {}) {
  const cluster = new SmallDisks(nodes, changes);
  await cluster.start();
  const [sound, full] = cluster.followers as [SimulatedNode, SimulatedNode];
  await full.disk.fill(freeMiB * mebibyte);
  return { cluster, sound, full };
}

/** Lets a follower with 74 MiB cancel a snapshot of 50 MiB, which was estimated at a tenth. */
async function afterCancelledSnapshot(nodes: number, changes: Changes = {}) {
  const { cluster, sound, full } = await withFollower(nodes, 74, changes);
  full.crash(true);
  await cluster.flood(50 * mebibyte);

  void distortEstimates(cluster.simulation, 0.1, () => false);
  await cluster.pass(5_000);
  await cluster.wait(full.start());
  await cluster.until(() => full.disk.deletions === 1 && cluster.isPaused(full));
  return { cluster, sound, full };
}

test('a cancelled snapshot is not repeated under a new leader, but on a larger disk', async () => {
  const { cluster, sound, full } = await afterCancelledSnapshot(3);
  const { actor } = cluster.simulation.world;
  await cluster.wait(sound.call((router) => router.moveLeader(actor, 1, sound.name)));

  await cluster.pass(2 * minute);
  assert.is(full.disk.deletions, 1);
  assert.ok(cluster.isPaused(full));
  assert.ok(full.disk.leastSpace > 30 * mebibyte);

  await full.disk.fill(full.disk.space + 65 * mebibyte);
  await cluster.until(() => cluster.isMember(full));
  await cluster.purge();
  await cluster.audit();
});

test('a cancelled snapshot is tried again when the backlog has halved', async () => {
  const { cluster, full } = await afterCancelledSnapshot(3);
  await cluster.consume(20 * mebibyte);
  await cluster.pass(minute);
  assert.is(full.disk.deletions, 1);

  await cluster.purge();
  await cluster.heal();
  await cluster.audit();
});

test('a cancelled snapshot is tried once more when the partition cannot commit', async () => {
  const { cluster, sound, full } = await afterCancelledSnapshot(3);
  sound.crash(true);

  await cluster.pass(2 * minute);
  assert.is(full.disk.deletions, 2);
  assert.ok(full.disk.leastSpace > 30 * mebibyte);
});

test('a spare node gets the replica whose snapshot was cancelled', async () => {
  const controller = { reReplicateAfterMs: minute };
  const { cluster, full } = await afterCancelledSnapshot(4, { controller });

  await cluster.until(() => !cluster.record.replicas.includes(full.name), 2 * minute);
  await cluster.purge();
  await cluster.audit();
});

for (const [store, hasBinaryLog, changes] of [
  ['whose deletions free nothing', true, {}],
  ['that lacks only recent history', false, longHistory],
] as const) {
  test(`a few acks do not make a store ${store} copy its replica again`, async () => {
    const { cluster, full } = await withFollower(3, 64 + 40, changes);
    full.disk.hasBinaryLog = hasBinaryLog;
    await cluster.flood(44 * mebibyte);
    await cluster.consume(8 * mebibyte);

    await cluster.pass(minute);
    assert.is(full.disk.deletions, 0);
    assert.ok(full.disk.leastSpace > limits.freeBytesReserve / 2);

    await cluster.purge();
    await cluster.until(() => full.disk.deletions === 1);
    await cluster.pass(5_000);
    full.disk.purgeBinaryLog();
    await cluster.heal();
    await cluster.audit();
  });
}

for (const failing of ['follower', 'leader'] as const) {
  test(`acks work beside a paused replica whose missing history does not fit, after the ${failing} fails`, async () => {
    const { cluster, sound, full } = await withFollower(3, 40, longHistory);
    await cluster.pass(5_000);
    await cluster.flood(12 * mebibyte);
    await cluster.consume(12 * mebibyte);
    assert.ok(cluster.isPaused(full));

    const failed = failing === 'leader' ? cluster.leader : sound;
    failed.crash(true);
    await cluster.until(() => cluster.isMember(full));
    await cluster.pass(3_000);
    await cluster.wait(cluster.client.take(5, 'orders', cluster.leader));
    assert.ok(full.disk.leastSpace > limits.freeBytesReserve / 2);

    failed.start();
    await full.disk.fill(Number.POSITIVE_INFINITY);
    await cluster.audit();
  });
}

test.run();
