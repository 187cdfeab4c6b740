import type { PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView } from './controller-view.ts';
import { liveMembersOf } from './move-slots.ts';

/**
 * The nodes that have been down or draining for so long that a partition must replace them
 * (docs/internals/replication.md, rule 27).
 */
export function lostNodesOf(view: ControllerView, record: PartitionRecord, now: number): string[] {
  const { nodes, lastSeen, drainingSince, settings } = view;
  const placed = record.target ?? record.replicas;
  const isDownFor = (node: string, ms: number) =>
    !nodes.has(node) && now - (lastSeen.get(node) ?? now) >= ms;
  const isDrained = (node: string) =>
    drainingSince.has(node) && now - drainingSince.get(node)! >= settings.drainReplicasAfterMs;

  // An urgent repair replaces all nodes that are down: a single new replica would leave no margin
  // for another failure.
  const isUrgent =
    liveMembersOf(view, record).length < record.minInSync &&
    placed.some((node) => isDownFor(node, settings.urgentAfterMs));

  return placed.filter(
    (node) => isDrained(node) || isDownFor(node, isUrgent ? 0 : waitMs(view, record, node)),
  );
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
