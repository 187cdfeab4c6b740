import { Entry } from '../../../../proto/log/protobuf-types.ts';
import type { LogRow } from '../../../../storage-adapters/storage-adapter.ts';
import { isRowRetained } from '../../../runtime/store/prune.ts';
import { reachesAt } from '../models/naive-filter.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import { isHeld } from '../models/naive-queue.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { AuditedCluster } from './audited.ts';

/** Checks that a pruned store keeps only data that the state machine needs. */
export async function auditStore(simulation: AuditedCluster, node: SimulatedNode): Promise<void> {
  if (simulation.ledger.anomalies.length > 0) {
    return;
  }
  await auditRows(simulation, node);
  for (const [partition, { queues, topics }] of simulation.models) {
    for (const queue of queues.values()) {
      await auditBlocks(simulation, node, partition, queue);
    }
    for (const topic of topics.values()) {
      await auditBlocks(simulation, node, partition, topic);
    }
  }
}

/** Checks that a queue, subscription or topic keeps no obsolete index blocks. */
async function auditBlocks(
  { ledger }: AuditedCluster,
  { runtime, disk }: SimulatedNode,
  partition: number,
  { id, name }: { readonly id: number; readonly name: string },
): Promise<void> {
  const first = runtime?.runner(partition)?.log.state.firstNeeded(id) ?? Number.POSITIVE_INFINITY;
  const blocks = await disk.store.readBlocks(partition, id, 0, 0, 1_000_000);
  const needless = blocks.filter(({ lastOffset }) => lastOffset < first);
  ledger.checks += 1;
  if (needless.length > 0) {
    ledger.report('leaked', `${needless.length} index blocks of ${name} are passed`);
  }
}

/** Checks that no unneeded row is kept below the floor. Topic rows are checked separately. */
async function auditRows(
  { ledger }: AuditedCluster,
  { runtime, disk }: SimulatedNode,
): Promise<void> {
  for (const { partition, log } of runtime?.queueRunners ?? []) {
    const rows = await disk.store.readRetained(partition, 0, {
      rows: 1_000_000,
      bytes: Number.MAX_SAFE_INTEGER,
    });
    const needless = rows.filter((row) => !isShared(row) && !isRowRetained(log.state, row));
    ledger.checks += 1;
    if (needless.length > 0) {
      const offsets = needless.map(({ offset }) => offset).join(' ');
      ledger.report(
        'leaked',
        `partition ${partition} keeps ${offsets} below its floor ${log.floor}`,
      );
    }
  }
}

function isShared({ stream, bytes }: LogRow): boolean {
  return stream !== 0 && Boolean(Entry.decode(bytes).message?.address);
}

/** Returns each partition's log and garbage counters, for `auditSharedRows` after a stop. */
export function sharedRowCounts({ runtime }: SimulatedNode) {
  return (runtime?.queueRunners ?? []).map(({ partition, log }) => ({
    partition,
    garbage: log.state.garbage,
    log,
  }));
}

/**
 * Checks the rows that topics and subscriptions share, after a clean stop. Unneeded rows must not
 * outnumber the messages that ended since the last sweep. No sweep may be overdue.
 */
export async function auditSharedRows(
  { ledger, models, profile }: AuditedCluster,
  { disk }: SimulatedNode,
  counted: ReturnType<typeof sharedRowCounts>,
): Promise<void> {
  for (const { partition, garbage, log } of counted) {
    const rows = await disk.store.readRetained(partition, 0, {
      rows: 1_000_000,
      bytes: Number.MAX_SAFE_INTEGER,
    });
    const below = rows.filter((row) => row.offset < log.floor && isShared(row));
    const needless = below.filter(({ offset }) => !isNeeded(models.get(partition)!, offset));
    ledger.checks += 1;
    const { sharedEnded, sharedRows } = garbage;
    if (needless.length > sharedEnded) {
      ledger.report(
        'leaked',
        `partition ${partition} keeps ${needless.length} shared rows, ${sharedEnded} noted`,
      );
    }
    const missed = needless.filter(
      ({ offset }) => Number.isFinite(sharedEnded) && !garbage.released.has(offset),
    );
    if (missed.length > 0) {
      ledger.report('leaked', `partition ${partition}: no sweep will read ${missed[0]!.offset}`);
    }
    // Without topics there are no shared rows, so no sweep is due.
    const due = profile.topics && Math.max(profile.topics.sweepOffsets, sharedRows);
    if (due !== undefined && sharedEnded >= due) {
      ledger.report('leaked', `partition ${partition}: ${sharedEnded} ended, ${due} are due`);
    }
  }
}

/**
 * Whether a topic or a subscription still needs the row. After a fill or a seek, a subscription
 * cannot tell skipped messages from its own. Their rows stay until its next message has ended.
 */
function isNeeded(model: NaivePartition, offset: number): boolean {
  const published = model.publishedAt(offset);
  if (published === undefined || model.inboxes.holds(offset)) {
    return true;
  }
  const { isRemoved, trimmed, retained } = published.topic;
  if (!isRemoved && (offset >= trimmed || retained.get(published.address) === published)) {
    return true;
  }
  return [...model.queues.values()].some((queue) => {
    const next = queue.messages.find((message) => message.offset >= offset);
    if (queue.isRemoved || next?.offset === offset) {
      return !queue.isRemoved && isHeld(next!);
    }
    if (!reachesAt(queue, offset, published)) {
      return false;
    }
    return (
      (queue.fill !== 'nothing' || queue.moves > 0) &&
      next?.state === 'waiting' &&
      !next.isException
    );
  });
}
