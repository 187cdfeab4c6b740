import type { LogReport } from '../controller/elect-leader.ts';
import type { ReplicationSettings } from '../replica/raise-replication-factor.ts';

/**
 * The settings that a cluster gets when it is created. Only its replication factor can change
 * later.
 */
export interface ClusterRecord extends ReplicationSettings {
  /**
   * The cluster's id, which each node's store remembers. A store of another cluster is refused,
   * because joining would discard its data.
   */
  readonly id: string;
  /** Number of data partitions, numbered from 1. The catalog is partition 0. */
  readonly partitions: number;
}

/**
 * The line of logs that a cluster continues. A recovery begins a new timeline. Two timelines may
 * use one epoch number for different entries, so their stores must never replicate with each other
 * (docs/internals/replication.md, rule 37). The fields that hold one are named `history`, as they
 * are in stores, in ZooKeeper and between nodes.
 */
export interface Timeline {
  /**
   * A random id. It is empty for a cluster that was founded from empty stores and never recovered.
   */
  readonly id: string;
  /** The number of recoveries that led to this timeline. */
  readonly recoveries: number;
  /** The stores that took part in the recovery that began this timeline. */
  readonly stores: readonly RecoveredStore[];
  /**
   * The revivals within this timeline, and earlier ones that a store of the recovery had missed.
   * Oldest first.
   */
  readonly revivals: readonly PartitionRevival[];
}

/** The changes that one store must make before it joins a recovered cluster. */
export interface RecoveredStore {
  /** The token of the store's report. */
  readonly token: string;
  /** Pairs of partition and offset. The log differs from the winner's from that offset on. */
  readonly cuts: readonly (readonly number[])[];
  /** Set if this store's catalog won, and is older than a partition. */
  readonly catalog?: CatalogExtension | undefined;
}

/**
 * The entries that bring an older catalog in line with the partitions
 * (docs/internals/replication.md, rule 38).
 */
export interface CatalogExtension {
  /** The catalog is padded up to this offset, so that no id is given twice. */
  readonly end: number;
  readonly leaderEpoch: number;
  /** The definitions that the partitions have deleted already. */
  readonly removals: readonly { readonly kind: string; readonly id: number }[];
}

/** A recovery of single partitions that had lost all their in-sync replicas. */
export interface PartitionRevival {
  readonly id: string;
  /** The epoch from which the partitions continue. */
  readonly leaderEpoch: number;
  /** The storage ids of the stores that took part. */
  readonly stores: readonly string[];
  /** The end of each winning log. */
  readonly logs: readonly (LogReport & { readonly partition: number })[];
}

export const firstTimeline: Timeline = { id: '', recoveries: 0, stores: [], revivals: [] };

/** The timeline of a member's store that has since run as a single node. No cluster has it. */
export const aloneTimeline: Timeline = { ...firstTimeline, id: 'alone' };

/**
 * A recovery continues at the next multiple of this epoch number. That is also above the epochs of
 * the missing stores, and it lets a leader recognise a lease from before the recovery.
 */
const epochsPerRecovery = 1_000_000;

/** The epoch at which a recovery continues, given the highest epoch that any store has seen. */
export function recoveryEpochAbove(leaderEpoch: number): number {
  return (Math.floor(leaderEpoch / epochsPerRecovery) + 1) * epochsPerRecovery;
}

/**
 * Whether a recovery lies between two epochs, so that one offset may mean two different entries.
 */
export function isRecoveryBetween(earlier: number, later: number): boolean {
  return later >= recoveryEpochAbove(earlier);
}
