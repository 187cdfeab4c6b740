import type { PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView } from './controller-view.ts';
import { liveMembersOf } from './move-limiter.ts';

/**
 * The nodes that have been down, draining or paused for so long that a partition must replace them
 * (docs/internals/replication.md, rules 27 and 67). The paused ones come last, because they may
 * resume without a spare node.
 */
export function lostNodesOf(view: ControllerView, partition: number, now: number): string[] {
  const { nodes, lastSeen, drainingSince, settings } = view;
  const { record } = view.records.get(partition)!;
  const placed = record.target ?? record.replicas;
  const isDownFor = (node: string, ms: number) =>
    !nodes.has(node) && now - (lastSeen.get(node) ?? now) >= ms;
  const isPausedFor = (node: string, ms: number) =>
    now - (view.pausedSince.get(partition)?.get(node) ?? Number.POSITIVE_INFINITY) >= ms;
  const isDrained = (node: string) =>
    drainingSince.has(node) && now - drainingSince.get(node)! >= settings.drainReplicasAfterMs;

  // An urgent repair replaces all nodes that are down or paused: a single new replica would leave
  // no margin for another failure. An old pause does not shorten the wait for a restart.
  const isMissingFor = placed.every((node) => nodes.has(node)) ? isPausedFor : isDownFor;
  const isUrgent =
    cannotCommit(view, record) && placed.some((node) => isMissingFor(node, settings.urgentAfterMs));

  const gone = placed.filter(
    (node) => isDrained(node) || isDownFor(node, isUrgent ? 0 : waitMs(view, record, node)),
  );
  const paused = placed.filter((node) =>
    isPausedFor(node, isUrgent ? 0 : pausedLimitMs(view, record)),
  );
  return [...new Set([...gone, ...paused])];
}

export function cannotCommit(view: ControllerView, record: PartitionRecord): boolean {
  return liveMembersOf(view, record).length < record.minInSync;
}

/** How long a partition that can commit waits for a paused replica. */
function pausedLimitMs({ settings }: ControllerView, record: PartitionRecord): number {
  if (record.target !== undefined) {
    return Math.min(settings.redirectAfterMs, settings.reReplicateAfterMs);
  }
  return settings.reReplicateAfterMs;
}

/** How long a partition that can commit waits for a node that is down. */
function waitMs(view: ControllerView, record: PartitionRecord, node: string): number {
  const { reReplicateAfterMs, redirectAfterMs } = view.settings;
  if (record.target === undefined) {
    return reReplicateAfterMs;
  }
  if (view.drainingSince.has(node)) {
    return 0;
  }

  const live = record.replicas.filter((replica) => view.nodes.has(replica));
  const lacksReplicas = live.length < view.cluster.copies;
  return lacksReplicas ? Math.min(redirectAfterMs, reReplicateAfterMs) : reReplicateAfterMs;
}

/** Whether a node that a move is leaving failed after the move began, and is now given up. */
export function hasLostSource(view: ControllerView, partition: number, now: number): boolean {
  const { replicas, target = replicas } = view.records.get(partition)!.record;
  const begunAt = view.movingSince.get(partition) ?? now;

  return replicas
    .filter((node) => !target.includes(node))
    .flatMap((node) => view.lastSeen.get(node) ?? [])
    .some((failedAt) => failedAt >= begunAt && now - failedAt >= view.settings.reReplicateAfterMs);
}
