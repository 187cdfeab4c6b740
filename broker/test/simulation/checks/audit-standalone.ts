import { crc32 } from 'node:zlib';
import { MemoryStorageAdapter } from '../../../../storage-adapters/memory-storage-adapter.ts';
import { isStaged } from '../../../core/postpone/postponed-state-lookups.ts';
import { hostingPartitionsOf } from '../../../core/routing/hosting-partitions.ts';
import type { QueueRunner } from '../../../runtime/partition/partition-runner.ts';
import { installSnapshot } from '../../../runtime/store/snapshot.ts';
import { isBlocked } from '../models/naive-queue.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { auditReplicas } from './audit-cluster.ts';
import { auditContents } from './audit-contents.ts';
import { auditSharedRows, auditStore, sharedRowCounts } from './audit-store.ts';
import type { Audited, AuditedCluster } from './audited.ts';
import { drain } from './drain.ts';

/**
 * Audits an idle standalone node, and again after restarts and after a move to a new store. Then
 * checks that the store keeps no garbage. Unlike the audit of a cluster, it retries no call.
 */
export async function auditStandalone(simulation: AuditedCluster, random: Random): Promise<void> {
  const { ledger } = simulation;
  const node = simulation.nodes.get('n1')!;
  const audit = [() => auditReplicas(simulation), () => auditContents(simulation)];
  const start = async () => {
    if (!(await simulation.wait('a start', node.start()))) {
      ledger.report('stuck', 'the node does not start');
    }
  };
  // A snapshot prunes its partition's garbage first. A stop would leave it to the next run.
  const prune = () => simulation.wait('pruning', beginSnapshots(node));
  const stop = [prune, () => stopAndAuditRows(simulation, node)];
  const move = () => {
    simulation.count('move');
    return simulation.wait('a move to a new store', moveToNewStore(node));
  };
  const steps = [
    audit,
    [...(random.chance(0.5) ? stop : [() => node.crash()]), start, ...audit],
    random.chance(0.5) ? [move, start, ...audit] : [],
    [() => drain(simulation), ...stop, start, ...audit],
    [prune, () => auditStore(simulation, node), () => ledger.checkLog()],
  ];
  for (const step of steps.flat()) {
    if (ledger.anomalies.length === 0) {
      await step();
    }
  }
}

async function beginSnapshots(node: SimulatedNode): Promise<void> {
  const runtime = node.runtime!;
  for (const { partition } of [runtime.catalog, ...runtime.queueRunners]) {
    const chunks = runtime.snapshot(partition);
    await chunks.next();
    await chunks.return(undefined);
  }
}

async function stopAndAuditRows(simulation: AuditedCluster, node: SimulatedNode): Promise<void> {
  const counted = sharedRowCounts(node);
  await simulation.wait('a stop', node.stop());
  await node.disk.store.open();
  await auditSharedRows(simulation, node, counted);
  await node.disk.store.close();
}

/**
 * Replaces the node's store with a snapshot of each partition and the entries after it. Leaves the
 * node down.
 */
async function moveToNewStore(node: SimulatedNode): Promise<void> {
  const { disk } = node;
  const runtime = node.runtime!;
  const store = new MemoryStorageAdapter();
  await store.open();
  for (const { partition } of [runtime.catalog, ...runtime.queueRunners]) {
    await installSnapshot(store, partition, runtime.snapshot(partition));
  }
  node.crash();
  // Reopening the store reports where the snapshots end.
  await store.close();
  const identity = await store.open();
  for (const { partition, floor, end } of identity.partitions) {
    disk.installedAt.set(partition, floor);
    const rows = disk.log(partition).slice(end);
    if (rows.length === 0) {
      continue;
    }
    await store.append([
      {
        partition,
        baseOffset: end,
        leaderEpoch: rows[0]!.leaderEpoch,
        entries: rows.map(({ bytes }) => bytes),
        streams: rows.map(({ stream }) => stream),
        crcs: rows.map(({ bytes }) => crc32(bytes)),
      },
    ]);
  }
  await store.close();
  disk.store = store;
}

/**
 * Returns the ids of the messages that a consumer must get now. Empty while a cap, pause, seek or
 * bulk operation may hold them back.
 */
export function readyNow(simulation: AuditedCluster, name: string): ReadonlySet<string> {
  const { runtime, isUp } = simulation.nodes.get('n1')!;
  if (runtime === undefined || !isUp || Object.keys(simulation.profile.caps).length > 0) {
    return new Set();
  }
  const { queues, subscriptions, topics } = runtime.catalog.log.state;
  const record = queues.get(name) ?? subscriptions.get(name);
  if (record === undefined) {
    return new Set();
  }
  const partitions = hostingPartitionsOf(
    record,
    (topic) => topics.get(topic),
    simulation.profile.partitions,
  );
  return new Set(
    partitions.flatMap((partition) => readyIn(simulation, runtime.runner(partition)!, record.id)),
  );
}

function readyIn(
  { models, time }: Audited,
  { partition, machine, log }: QueueRunner,
  id: number,
): string[] {
  const group = log.state.groups.get(id);
  const dispatcher = machine?.dispatcher(id);
  if (group === undefined || group.definition.paused || group.seek || machine?.isLocked(id)) {
    return [];
  }
  const queue = models.get(partition)?.queues.get(id);
  if (queue === undefined || queue.isThrottled) {
    return [];
  }
  const isFree = (offset: number) =>
    group.stateOf(offset) === 'waiting' && !isStaged(group, offset) && !dispatcher?.isTaken(offset);
  // On a full disk an expired message cannot be removed, but it must not be delivered.
  return queue.messages
    .filter(
      ({ offset, publishedAt }) =>
        isFree(offset) && group.deadlineOf(offset, publishedAt) > time.now,
    )
    .filter((message) => isBlocked(queue, message) === false)
    .map(({ offset }) => `${partition}-${offset}`);
}
