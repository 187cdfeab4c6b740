import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { controllerSettings } from '../../../core/cluster/controller/controller-view.ts';
import { keptBytes, SmallDisks, withPausedFollower } from './small-disks.ts';

const minute = 60_000;

test('a spare node gets a paused replica after 15 minutes, despite a restart and a new leader', async () => {
  const cluster = new SmallDisks(4);
  await cluster.start();
  const { simulation } = cluster;
  const controller = simulation.coordinator.now.seat!.node;
  const full = cluster.followers.find(({ name }) => name !== controller)!;
  await cluster.shrink(full);
  await cluster.flood();
  const dueAt = simulation.time.now + controllerSettings.reReplicateAfterMs;

  await cluster.pass(5 * minute);
  await cluster.wait(full.stop());
  await cluster.wait(full.start());

  await cluster.pass(5 * minute);
  const next = cluster.followers.find((node) => node !== full)!;
  const { actor } = simulation.world;
  await cluster.wait(next.call((router) => router.moveLeader(actor, 1, next.name)));

  await cluster.pass(dueAt - simulation.time.now - minute / 2);
  assert.equal([cluster.record.target, cluster.record.inSync.length], [undefined, 2]);

  await cluster.until(() => simulation.isServing(), minute);
  assert.not.ok(cluster.record.replicas.includes(full.name));
  await cluster.purge();
  await cluster.audit();
});

test('a spare node takes over within seconds when a second node fails beside a paused replica', async () => {
  const { cluster, sound, full } = await withPausedFollower(4);
  await cluster.flood();
  await cluster.flood();
  sound.crash(true);

  const isRepaired = () => !cluster.isMember(sound) && cluster.record.inSync.length === 2;
  await cluster.until(isRepaired, 20_000);
  assert.ok(full.disk.leastSpace > limits.freeBytesReserve / 2);

  sound.start();
  await cluster.purge();
  await cluster.audit();
});

test('a paused follower catches up when the leader fails, so that a purge can commit', async () => {
  const { cluster, full } = await withPausedFollower(3);
  const failed = cluster.leader;
  failed.crash(true);

  await cluster.until(() => cluster.isMember(full));
  await cluster.pass(3_000);
  await cluster.purge();
  assert.ok(full.disk.leastSpace > limits.freeBytesReserve / 2);

  failed.start();
  await cluster.heal();
  await cluster.audit();
});

test('a cluster whose disks all fill refuses sends, and heals after a purge, twice in a row', async () => {
  const cluster = new SmallDisks(3);
  await cluster.start();
  const nodes = [...cluster.simulation.nodes.values()];
  await cluster.shrink(...nodes);

  for (let round = 0; round < 2; round++) {
    assert.is(await cluster.flood(), 'storage_full');
    await cluster.pass(5_000);
    await cluster.purge();
    await cluster.heal();
  }
  assert.ok(nodes.every(({ disk }) => disk.leastSpace > keptBytes));
  await cluster.audit();
});

test.run();
