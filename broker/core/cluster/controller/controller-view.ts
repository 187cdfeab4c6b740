import { replacedAfterMs } from '../../../../proto/shared/replica-catch-up.ts';
import type { PartitionRecord, VersionedRecord } from '../replica/partition-record.ts';
import type { Proposal } from '../replica/replica-inputs-and-effects.ts';
import type { LiveNode, LogReport } from './elect-leader.ts';
import type { Zones } from './zones.ts';

export const controllerSettings = {
  /** A replica that is down or paused for this long is recreated on another node. */
  reReplicateAfterMs: replacedAfterMs,
  /**
   * The shorter wait before a down node's replicas are recreated, when fewer than `minInSync`
   * replicas are live. It is not zero, because the whole cluster may be starting.
   */
  urgentAfterMs: 10_000,
  /**
   * The wait of a move for a paused replica. Also its wait for a down node, while the partition has
   * too few replicas on live nodes.
   */
  redirectAfterMs: 60_000,
  /** A pause has ended when its replica has been copying for this long. */
  resumedAfterMs: 60_000,
  /** Delay before the replicas of a draining node move. It is longer than a restart. */
  drainReplicasAfterMs: 60_000,
  /** A move waits while this many moves of its own or a higher priority copy data. */
  movesMax: 4,
  /** For this long after the last move, preferred leaders may change only to spread the topics. */
  spreadLeadersMs: 60_000,
  /**
   * Leadership returns to the preferred replica this long after the last leader change. Each change
   * in a row doubles the wait.
   */
  preferAfterMs: 3_000,
  /** Limit of partitions that return to their preferred leader at the same time. */
  preferredMax: 8,
  /**
   * Minimum time between two elections of a partition that replace an unreachable or stuck leader.
   * Each such election in a row doubles it.
   */
  suspicionBackoffMs: 500,
  /** A node's report of trouble is ignored when it is older than this. */
  reportMaxAgeMs: 2_000,
  /**
   * A report that a node must not lead counts for this long. A slow node would otherwise lead
   * between its reports.
   */
  mustNotLeadMs: 10_000,
  /**
   * After a node or the controller starts, elections wait this long for replicas to report their
   * log end offsets.
   */
  logsWithinMs: 5_000,
};

export type ControllerSettings = Readonly<typeof controllerSettings>;

/** The periodic report of a node to the controller. */
export interface NodeReport {
  readonly at: number;
  /**
   * The incarnation of the reporting node, if a peer relays the report. Otherwise the report is the
   * caller's own.
   */
  readonly origin?: string;
  /** The peers that the reporting node has no connection to. */
  readonly unreachable: ReadonlySet<string>;
  /** The node's disk is full, so other replicas should lead. */
  readonly isFull?: boolean;
  /**
   * The nodes that should not lead because of a broken link, a cut or a slow store. The reporting
   * node may be one of them.
   */
  readonly mustNotLead?: ReadonlySet<string>;
  /** The free space of the node's store. Undefined if unknown. */
  readonly freeBytes?: number | undefined;
  /** Partition that the node leads → the estimated size of a new replica. */
  readonly replicaBytes?: ReadonlyMap<number, number>;
  /** Partition that the node leads → the nodes whose replicas it has paused for lack of space. */
  readonly paused?: ReadonlyMap<number, readonly string[]>;
  /** Partition → end of the node's log. */
  readonly logs: ReadonlyMap<number, LogReport>;
  /**
   * Partitions that the node leads but cannot commit in: followers do not respond, and the in-sync
   * set is at its minimum.
   */
  readonly cannotCommit: ReadonlySet<number>;
}

/**
 * When a partition's leader last changed, and how many changes came in quick succession. They
 * delay the return to the preferred leader, but never the replacement of a failed one.
 */
export interface LeaderChanges {
  readonly at: number;
  readonly inARow: number;
}

/** A decision to replace a leader that was unreachable or stuck, but still registered. */
export interface Suspicion {
  readonly at: number;
  /** The record that names the suspected leader. */
  readonly record: PartitionRecord;
}

/**
 * The whole input of the controller's decisions. Times are from the controller's monotonic clock.
 */
export interface ControllerView {
  /** Number of data partitions, replicas of each, and replicas that must acknowledge an entry. */
  readonly cluster: {
    readonly partitions: number;
    readonly copies: number;
    readonly minInSync: number;
  };
  readonly settings: ControllerSettings;
  readonly records: ReadonlyMap<number, VersionedRecord>;
  readonly nodes: ReadonlyMap<string, Omit<LiveNode, 'isSuspected'>>;
  /** The zones of the live nodes, and the last zones of the nodes that are down. */
  readonly zones: Zones;
  /** Node that is down → when this controller first missed it. */
  readonly lastSeen: ReadonlyMap<string, number>;
  /** Live node → when this controller first saw its process. */
  readonly liveSince: ReadonlyMap<string, number>;
  /** Draining node, live or down → when this controller first saw the drain. */
  readonly drainingSince: ReadonlyMap<string, number>;
  readonly reports: ReadonlyMap<string, NodeReport>;
  /** Node → its last reported free space. It outlives a restart. Absent if unknown. */
  readonly freeBytes: ReadonlyMap<string, number>;
  /** Partition → the last reported size of a new replica. It outlives a leader change. */
  readonly replicaBytes: ReadonlyMap<number, number>;
  /** Partition → live node whose replica is paused now → when this controller first saw that. */
  readonly pausedSince: ReadonlyMap<number, ReadonlyMap<string, number>>;
  readonly leadership: ReadonlyMap<number, LeaderChanges>;
  /** Partition → this controller's latest suspicions in a row, the oldest first. */
  readonly suspicions: ReadonlyMap<number, readonly Suspicion[]>;
  /** Partition → when this controller first saw its latest move. */
  readonly movingSince: ReadonlyMap<number, number>;
  /** When this controller last saw a move end. Negative infinity if it has seen none. */
  readonly movedAt: number;
  /** Partition → when an operator last chose its leader. */
  readonly chosenAt: ReadonlyMap<number, number>;
  /**
   * A unique id for this round of the controller's decisions. The ids of its proposals begin with
   * it.
   */
  readonly nonce: string;
}

export type DecisionReason =
  | 'creation'
  | 'election'
  | 'suspicion'
  | 'drain'
  | 'preferred'
  | 'order'
  | 'minInSync'
  | MoveReason;
export type MoveReason = 'repair' | 'balance' | 'moved' | 'redirect';

export interface ControllerDecision {
  readonly partition: number;
  readonly reason: DecisionReason;
  readonly proposal: Proposal;
  /**
   * The live leader that is being replaced. It first gets a short time to log its consumers'
   * leases.
   */
  readonly handsOver: string | undefined;
}
