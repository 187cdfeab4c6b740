import { isMember, type PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView, MoveReason } from './controller-view.ts';
import { placeReplicas, takeSpare } from './place-replicas.ts';

export interface WantedReplicas {
  readonly replicas: readonly string[];
  readonly reason: MoveReason;
}

/** The nodes that will hold a partition's replicas once any running reassignment is done. */
export const placedOf = ({ target, replicas }: PartitionRecord): readonly string[] =>
  target ?? replicas;

/**
 * Returns the new replica list of each partition that should change. Repairs come first: missing
 * replicas, and replicas on failed or draining nodes. Zones and load are balanced only in a healthy
 * cluster. A lost replica without a spare node stays in the list, so it returns with its node.
 */
export function wantedReplicas(view: ControllerView, now: number): Map<number, WantedReplicas> {
  const repaired = repairs(view, now);
  if (repaired.size > 0 || !isWhole(view)) {
    return repaired;
  }
  const partitions = new Map([...view.records].map(([id, { record }]) => [id, placedOf(record)]));
  const { leadership, zones, mayMoveForZones } = view;
  const { copies } = view.cluster;
  const placed = placeReplicas({
    nodes: usableNodes(view),
    copies,
    partitions,
    leadership,
    zones,
    mayMoveForZones,
  });
  const changed = [...placed].filter(
    ([id, replicas]) => !isSameList(replicas, partitions.get(id)!),
  );
  return new Map(changed.map(([id, replicas]) => [id, { replicas, reason: 'balance' }]));
}

export function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((node, index) => node === b[index]);
}

/** Live nodes that may be given replicas. */
export function usableNodes({ nodes }: ControllerView): string[] {
  return [...nodes.keys()].filter((node) => !nodes.get(node)!.isDraining).sort();
}

function repairs(view: ControllerView, now: number): Map<number, WantedReplicas> {
  const loads = new Map(usableNodes(view).map((node) => [node, 0]));
  for (const { record } of view.records.values()) {
    for (const node of placedOf(record)) {
      if (loads.has(node)) {
        loads.set(node, loads.get(node)! + 1);
      }
    }
  }
  const wanted = new Map<number, WantedReplicas>();
  for (const [partition, { record }] of [...view.records].sort(([a], [b]) => a - b)) {
    const replicas = repaired(view, record, loads, now);
    const reason = record.target === undefined ? 'repair' : 'redirect';
    if (!isSameList(replicas, placedOf(record))) {
      wanted.set(partition, { replicas, reason });
    }
  }
  return wanted;
}

/**
 * Returns a partition's replica list with lost and missing replicas placed on spare nodes. Updates
 * `loads`.
 */
function repaired(
  view: ControllerView,
  record: PartitionRecord,
  loads: Map<string, number>,
  now: number,
): readonly string[] {
  const replicas = [...placedOf(record)];
  const live = record.inSync.filter(
    ({ node, storageId }) => view.nodes.get(node)?.storageId === storageId,
  );
  const isUrgent =
    live.length < record.minInSync && replicas.some((node) => isMissed(view, node, now));
  const mustGo = (node: string) => isLost(view, node, isUrgent, now);
  const takeAnother = () => {
    const staying = replicas.filter((node) => !mustGo(node));
    return takeSpare(staying, loads, view.zones);
  };
  for (const [place, node] of replicas.entries()) {
    if (mustGo(node)) {
      replicas[place] = takeAnother() ?? node;
    }
  }
  const lost = replicas.filter(mustGo);
  for (const node of lost.slice(0, Math.max(0, replicas.length - view.cluster.copies))) {
    replicas.splice(replicas.indexOf(node), 1);
  }
  while (replicas.length < view.cluster.copies) {
    const other = takeAnother();
    if (other === undefined) {
      break;
    }
    replicas.push(other);
  }
  if (record.target === undefined) {
    return replicas;
  }
  // A reassignment can finish only if its target has no failed node. Live in-sync replicas fill the
  // gaps.
  const kept = replicas.filter((node) => view.nodes.has(node) || !mustGo(node));
  const spare = live.map(({ node }) => node).filter((node) => !kept.includes(node));
  kept.push(...spare.slice(0, Math.max(0, record.minInSync - kept.length)));
  return kept.length >= record.minInSync ? kept : replicas;
}

/**
 * Whether a node is down or draining for so long that its replicas must be replaced. With
 * `isUrgent` (too few live replicas) any downtime is enough: a single new replica would leave no
 * margin for another failure.
 */
function isLost(view: ControllerView, node: string, isUrgent: boolean, now: number): boolean {
  const live = view.nodes.get(node);
  if (live === undefined) {
    return isUrgent || goneFor(view, node, now) >= view.settings.reReplicateAfterMs;
  }
  return (
    live.isDraining &&
    now - (view.drainingSince.get(node) ?? now) >= view.settings.drainReplicasAfterMs
  );
}

/**
 * Whether a node has been down long enough to be replaced in a partition with too few live
 * replicas.
 */
function isMissed(view: ControllerView, node: string, now: number): boolean {
  return !view.nodes.has(node) && goneFor(view, node, now) >= view.settings.urgentAfterMs;
}

function goneFor({ lastSeen }: ControllerView, node: string, now: number): number {
  return now - (lastSeen.get(node) ?? now);
}

/**
 * Whether the cluster may rebalance: every replica is on a usable node, and is in sync or being
 * moved.
 */
function isWhole(view: ControllerView): boolean {
  const usable = new Set(usableNodes(view));
  return [...view.records.values()].every(({ record }) =>
    placedOf(record).every(
      (node) =>
        usable.has(node) &&
        (record.target !== undefined ||
          isMember(record.inSync, { node, storageId: view.nodes.get(node)!.storageId })),
    ),
  );
}
