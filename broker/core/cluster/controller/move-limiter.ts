import type { PartitionRecord, VersionedRecord } from '../replica/partition-record.ts';
import type { ControllerView } from './controller-view.ts';

/** The priorities of moves (docs/internals/replication.md, rule 53). */
const priorities = { balance: 0, drain: 1, repair: 2 };

/**
 * Limits the moves that copy data at the same time. A move never waits for one of a lower priority,
 * or for one that cannot copy because a node is down or a replica is paused.
 */
export class MoveLimiter {
  readonly #view: ControllerView;
  /** Partition → the priority of its move, while that move copies data. */
  readonly #taken = new Map<number, number>();

  constructor(view: ControllerView) {
    this.#view = view;
    for (const [partition, { record }] of view.records) {
      if (record.leader !== undefined && receiversOf(view, partition, record).length > 0) {
        this.#taken.set(partition, priorityOf(view, partition, record));
      }
    }
  }

  /** Takes a slot for the move in a proposed record, if it needs one. False if it must wait. */
  take(partition: number, proposed: PartitionRecord): boolean {
    if (this.#taken.has(partition) || receiversOf(this.#view, partition, proposed).length === 0) {
      return true;
    }

    const priority = priorityOf(this.#view, partition, proposed);
    const ahead = [...this.#taken.values()].filter((other) => other >= priority);
    if (proposed.leader === undefined || ahead.length >= this.#view.settings.movesMax) {
      return false;
    }

    this.#taken.set(partition, priority);
    return true;
  }
}

function priorityOf(view: ControllerView, partition: number, record: PartitionRecord): number {
  if (usableSourcesOf(view, partition, record).length > 0) {
    return priorities.balance;
  }
  return lacksMembers(view, record) ? priorities.repair : priorities.drain;
}

/** The members of a partition's in-sync set that are live, and still have their store. */
export function liveMembersOf(
  { nodes }: Pick<ControllerView, 'nodes'>,
  { inSync }: PartitionRecord,
): string[] {
  return inSync
    .filter(({ node, storageId }) => nodes.get(node)?.storageId === storageId)
    .map(({ node }) => node);
}

export function lacksMembers(view: ControllerView, record: PartitionRecord): boolean {
  return liveMembersOf(view, record).length < view.cluster.copies;
}

/** The records in the order in which they get slots and space: the fewest live members first. */
export function weakestFirst(view: ControllerView): [number, VersionedRecord][] {
  const members = ({ record }: VersionedRecord) => liveMembersOf(view, record).length;
  return [...view.records].sort(([a, one], [b, other]) => members(one) - members(other) || a - b);
}

export function isPaused(view: ControllerView, partition: number, node: string): boolean {
  return view.pausedSince.get(partition)?.has(node) ?? false;
}

/** The nodes that are catching up, so that a partition's move can end. */
export function receiversOf(
  view: ControllerView,
  partition: number,
  record: PartitionRecord,
): string[] {
  const { target = [] } = record;
  return target
    .filter((node) => view.nodes.has(node) && !isPaused(view, partition, node))
    .filter((node) => !liveMembersOf(view, record).includes(node));
}

/**
 * The nodes that a move leaves, although they could keep their replica. Such a move only balances.
 */
export function usableSourcesOf(
  view: ControllerView,
  partition: number,
  record: PartitionRecord,
): string[] {
  const { replicas, target = replicas } = record;
  return replicas
    .filter((node) => !target.includes(node) && !isPaused(view, partition, node))
    .filter((node) => view.nodes.get(node)?.isDraining === false);
}
