import { isMember, type PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView, MoveReason } from './controller-view.ts';
import { cannotCommit, hasLostSource, lostNodesOf } from './lost-nodes.ts';
import {
  isPaused,
  lacksMembers,
  liveMembersOf,
  receiversOf,
  usableSourcesOf,
  weakestFirst,
} from './move-limiter.ts';
import { NodeDiskSpace } from './node-disk-space.ts';
import { NodeLoads } from './node-loads.ts';
import { bestSpareNode, placeReplicas } from './place-replicas.ts';
import { balancePreferredLeaders } from './preferred-leaders.ts';
import { awaitsFirstReports, mustNotLead } from './suspected-nodes.ts';

/** The most moves of one plan. It limits the time of a round, and a later round continues. */
const stepsMax = 100;

export interface WantedReplicas {
  readonly replicas: readonly string[];
  readonly reason: MoveReason;
  /** A node that gets a replica only until the move ends, in place of a lost source. */
  readonly standIn?: string;
}

/** The nodes that will hold a partition's replicas once any running reassignment is done. */
export const targetNodesOf = ({ target, replicas }: PartitionRecord): readonly string[] =>
  target ?? replicas;

/** Partition → its nodes once all running moves are done. */
export function placementOf({ records }: ControllerView): Map<number, readonly string[]> {
  return new Map([...records].map(([id, { record }]) => [id, targetNodesOf(record)]));
}

/**
 * Returns the new replica list of each partition that should change. Repairs come first: missing
 * replicas, paused ones, and those on failed or draining nodes. Zones and load are balanced only in
 * a healthy cluster. A lost replica without a spare node stays in the list, so that it can return.
 */
export function wantedReplicas(view: ControllerView, now: number): Map<number, WantedReplicas> {
  const repaired = repairs(view, now);
  if (repaired.size > 0 || !isWhole(view) || awaitsFirstReports(view, now)) {
    return repaired;
  }
  return balancing(view, now);
}

/** Balances the replicas first, and then the preferred leaders, which each move may change. */
function balancing(view: ControllerView, now: number): Map<number, WantedReplicas> {
  const { zones, chosenAt } = view;
  const { copies } = view.cluster;
  const nodes = usableNodes(view);
  const partitions = placementOf(view);
  const changesTo = (
    placed: ReadonlyMap<number, readonly string[]>,
  ): Map<number, WantedReplicas> => {
    const changed = [...placed].filter(([id, list]) => !isSameList(list, partitions.get(id)!));
    return new Map(changed.map(([id, replicas]) => [id, { replicas, reason: 'balance' }]));
  };

  const placed = placeReplicas({
    nodes,
    replicationFactor: copies,
    partitions,
    zones,
    stepsMax,
    capacity: new NodeDiskSpace(view).capacityFor('balance'),
    paused: view.pausedSince,
  });
  const moves = changesTo(placed);
  if (moves.size > 0) {
    return moves;
  }

  const maySpread = haveMovesJustEnded(view, now);
  return changesTo(balancePreferredLeaders({ nodes, partitions: placed, chosenAt, maySpread }));
}

function haveMovesJustEnded({ records, movedAt, settings }: ControllerView, now: number): boolean {
  const isMoving = [...records.values()].some(({ record }) => record.target !== undefined);
  return !isMoving && now - movedAt < settings.spreadLeadersMs;
}

export function hasSameNodes(a: readonly string[], b: readonly string[]): boolean {
  return isSameList(a.toSorted(), b.toSorted());
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((node, index) => node === b[index]);
}

/** Live nodes that may be given replicas. */
export function usableNodes({ nodes }: ControllerView): string[] {
  return [...nodes.keys()].filter((node) => !nodes.get(node)!.isDraining).sort();
}

function repairs(view: ControllerView, now: number): Map<number, WantedReplicas> {
  const loads = new NodeLoads(usableNodes(view), placementOf(view));
  const space = new NodeDiskSpace(view);
  const delaying = delayingNodes(view, now);
  const wanted = new Map<number, WantedReplicas>();

  for (const [partition, { record }] of weakestFirst(view)) {
    const capacity = space.capacityFor(cannotCommit(view, record) ? 'urgentRepair' : 'repair');
    const plan = { loads, zones: view.zones, capacity };

    // Keeping a source cancels the move. But a missing replica must not depend on a running copy,
    // which may be stuck.
    const sources = usableSourcesOf(view, partition, record);
    const needsOwnReplica =
      receiversOf(view, partition, record).length > 0 && lacksMembers(view, record);
    const takeSpare: TakeSpare = (staying) => {
      const source = needsOwnReplica ? undefined : sources.find((node) => !staying.includes(node));
      const avoided = [...delaying, ...sources];
      const node = source ?? bestSpareNode(partition, staying, plan, avoided);
      if (node !== undefined) {
        loads.add(partition, node);
        capacity.reserve(partition, node);
      }
      return node;
    };

    const replicas = repaired(view, partition, lostNodesOf(view, partition, now), takeSpare);
    const reason = record.target === undefined ? 'repair' : 'redirect';
    if (!isSameList(replicas, targetNodesOf(record))) {
      wanted.set(partition, { replicas, reason });
    } else if (needsOwnReplica && sources.length === 0 && hasLostSource(view, partition, now)) {
      const standIn = takeSpare(replicas);
      if (standIn !== undefined) {
        wanted.set(partition, { replicas, reason, standIn });
      }
    }
  }
  return wanted;
}

/**
 * The nodes that could delay a repair: they are unhealthy, or busy with a move that only balances.
 */
function delayingNodes(view: ControllerView, now: number): string[] {
  const unhealthy = usableNodes(view).filter((node) => mustNotLead(view, node, now));
  const busy = [...view.records]
    .filter(([partition, { record }]) => usableSourcesOf(view, partition, record).length > 0)
    .flatMap(([partition, { record }]) => receiversOf(view, partition, record));
  return [...unhealthy, ...busy];
}

/** Picks the node for one more replica beside the `staying` ones. Undefined if there is none. */
type TakeSpare = (staying: readonly string[]) => string | undefined;

/** Returns a partition's replica list with `lost` and missing replicas placed on spare nodes. */
function repaired(
  view: ControllerView,
  partition: number,
  lost: readonly string[],
  takeSpare: TakeSpare,
): readonly string[] {
  const { copies } = view.cluster;
  const { record } = view.records.get(partition)!;
  const replicas = [...targetNodesOf(record)];
  const mustGo = (node: string) => lost.includes(node);
  const takeAnother = () => takeSpare(replicas.filter((node) => !mustGo(node)));

  for (const node of lost) {
    replicas[replicas.indexOf(node)] = takeAnother() ?? node;
  }
  for (const node of replicas.filter(mustGo).slice(0, Math.max(0, replicas.length - copies))) {
    replicas.splice(replicas.indexOf(node), 1);
  }
  while (replicas.length < copies) {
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
  // gaps, even on a draining node. Paused replicas fill the rest: once retired, they would keep
  // their disks full and could not resume.
  const paused = record.replicas.filter((node) => isPaused(view, partition, node));
  const canFollow = (node: string) => view.nodes.has(node) && !paused.includes(node);
  const kept = replicas.filter((node) => canFollow(node) || !mustGo(node));
  const spare = [...liveMembersOf(view, record), ...paused].filter((node) => !kept.includes(node));
  kept.push(...spare.slice(0, Math.max(0, copies - kept.length)));
  return kept.length >= record.minInSync ? kept : replicas;
}

/**
 * Whether the cluster may rebalance: every replica is on a usable node, and is in sync, paused or
 * being moved.
 */
function isWhole(view: ControllerView): boolean {
  const usable = new Set(usableNodes(view));
  return [...view.records].every(([partition, { record }]) =>
    targetNodesOf(record).every(
      (node) =>
        usable.has(node) &&
        (record.target !== undefined ||
          isPaused(view, partition, node) ||
          isMember(record.inSync, { node, storageId: view.nodes.get(node)!.storageId })),
    ),
  );
}
