// Disks that stay full (docs/internals/replication.md, rules 64 to 68).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { keptBytes, withPausedFollower } from './small-disks.ts';

test('a spare follower keeps its minimum, follows the catalog, restarts, and catches up after a purge', async () => {
  const { cluster, full } = await withPausedFollower(3);
  const catalogOf = ({ runtime }: SimulatedNode) => runtime!.catalog.log.highWatermark;
  await cluster.createQueue('later');
  await cluster.until(() => catalogOf(full) === catalogOf(cluster.leader));

  await cluster.wait(full.stop());
  assert.ok(await cluster.wait(full.start()));
  await cluster.pass(10_000);
  assert.not.ok(cluster.isMember(full));

  await cluster.purge();
  await cluster.heal();
  assert.ok(full.disk.leastSpace > keptBytes, `only ${full.disk.leastSpace} bytes were left`);
  await cluster.audit();
});

test('a paused replica moves to a spare node, and its disk is freed', async () => {
  const controller = { reReplicateAfterMs: 10_000 };
  const { cluster, full } = await withPausedFollower(4, { controller });

  await cluster.until(() => cluster.simulation.isServing() && !cluster.holds(full.name));
  assert.ok(full.disk.space > limits.freeBytesReserve);
  await cluster.purge();
  await cluster.audit();
});

test.run();
