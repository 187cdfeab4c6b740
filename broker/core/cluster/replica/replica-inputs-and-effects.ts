import type { RowBatch } from '../../log/columnar-entry-batch.ts';
import type { LogWrite, PartitionLog } from '../../log/partition-log.ts';
import type { LivenessCondition, PartitionRecord, VersionedRecord } from './partition-record.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaSettings } from './replica-settings.ts';

/**
 * A compare-and-set of a partition's leader or replicas. It succeeds only if the coordinator still
 * has `version` and the `alive` processes live.
 */
export interface Proposal {
  readonly version: number;
  readonly record: PartitionRecord;
  readonly alive: readonly LivenessCondition[];
}

/**
 * The result of a proposal. `unknown` means that no response came: the change may have happened, or
 * may still happen.
 */
export type ProposalOutcome = 'done' | 'refused' | 'unknown';

/** The state of a snapshot that this node sends to a follower. */
export interface SnapshotProgress {
  readonly stage: 'sending' | 'sent' | 'failed';
  readonly beganAt: number;
  /** The offset from which the follower needs the log after the snapshot. */
  readonly end: number;
  /** The stored bytes that the sender expects to read. */
  readonly estimatedBytes: number;
  readonly readBytes: number;
}

export type ReplicaInput =
  /**
   * The partition's leader and replicas were read from the coordinator. Without `isCurrent` they
   * may be stale.
   */
  | { readonly type: 'record'; readonly versioned: VersionedRecord; readonly isCurrent: boolean }
  | { readonly type: 'proposed'; readonly nonce: string; readonly outcome: ProposalOutcome }
  /**
   * The coordinator's reply to whether the partition's assignment still has the version that the
   * leader knows.
   */
  | { readonly type: 'versionChecked'; readonly check: number; readonly isCurrent: boolean }
  | { readonly type: 'coordinator'; readonly isReachable: boolean }
  /**
   * This process has a new coordinator session and identity. Its old leadership ends with the next
   * election.
   */
  | { readonly type: 'registered'; readonly incarnation: string }
  /** This node has begun to shut down, and must not become the leader. */
  | { readonly type: 'stopping' }
  | { readonly type: 'peer'; readonly from: string; readonly message: PeerMessage }
  | { readonly type: 'connected'; readonly node: string }
  /** The connection broke. Messages to and from this node may be lost. */
  | { readonly type: 'disconnected'; readonly node: string }
  /**
   * A long message is slowly passing over the connection to this node. Other messages wait behind
   * it.
   */
  | { readonly type: 'busy'; readonly node: string }
  /**
   * Whether a leader may remove failed replicas from the in-sync set
   * (docs/internals/replication.md, rule 42).
   */
  | { readonly type: 'mayShrink'; readonly mayShrink: boolean }
  /**
   * The slow nodes, and the slowest among them (docs/internals/replication.md, rules 48 and 49).
   */
  | {
      readonly type: 'slowNodes';
      readonly nodes: ReadonlySet<string>;
      readonly slowest: ReadonlySet<string>;
    }
  /** The free space of this node's store, if known. The catalog never gets it. */
  | {
      readonly type: 'space';
      readonly freeBytes: number | undefined;
      /** False if deleting a replica frees no space for a snapshot, as with a binary log. */
      readonly deletionFreesSpace?: boolean;
    }
  /** New timeouts (docs/internals/replication.md, rule 62). */
  | { readonly type: 'settings'; readonly settings: ReplicaSettings }
  /** New log entries to store and replicate. Ignored if this replica no longer leads. */
  | { readonly type: 'append'; readonly batch: RowBatch }
  /** The oldest pending write is synced. */
  | { readonly type: 'written' }
  /** All pending writes failed, and are known to be rolled back. */
  | { readonly type: 'notWritten' }
  | {
      readonly type: 'rowsRead';
      readonly to: string;
      readonly from: number;
      readonly batches: readonly RowBatch[];
    }
  /**
   * The result of installing a snapshot: the log that replaces the old one, or undefined if the old
   * one is untouched.
   */
  | {
      readonly type: 'installed';
      readonly log: PartitionLog | undefined;
      /** The free space before the copy, if the snapshot was cancelled because it did not fit. */
      readonly cancelledFreeBytes?: number | undefined;
    }
  /**
   * Asks whether this replica still leads and may deliver messages. The result is `confirmed`.
   * `logEnd` is the log's end when a waiting request arrived, in this leader's term.
   */
  | { readonly type: 'confirm'; readonly id: number; readonly logEnd?: number | undefined }
  | { readonly type: 'snapshot'; readonly to: string; readonly progress: SnapshotProgress }
  | { readonly type: 'tick' };

/**
 * The actions that the runtime must perform, in order. Each write results in `written` or
 * `notWritten`.
 */
export type ReplicaEffect =
  | { readonly type: 'write'; readonly write: LogWrite }
  | { readonly type: 'send'; readonly to: string; readonly message: PeerMessage }
  /** Read entries for a follower. The result is `rowsRead`. */
  | { readonly type: 'read'; readonly to: string; readonly from: number; readonly until: number }
  | { readonly type: 'propose'; readonly proposal: Proposal }
  | { readonly type: 'readRecord' }
  | { readonly type: 'checkVersion'; readonly check: number; readonly version: number }
  /** Fetch and install a snapshot. The result is `installed`. */
  | { readonly type: 'install'; readonly from: string }
  /**
   * Start leading: append the first log entry of this leader epoch. Repeated if that entry could
   * not be written.
   */
  | { readonly type: 'lead'; readonly leaderEpoch: number }
  | { readonly type: 'stepDown' }
  /**
   * The entries from this offset on were not written. If the replica still leads, no follower has
   * them either.
   */
  | { readonly type: 'dropped'; readonly from: number }
  /** Apply the log entries below this offset to the partition's state: they are committed. */
  | { readonly type: 'commit'; readonly highWatermark: number }
  | { readonly type: 'confirmed'; readonly id: number; readonly isLeader: boolean }
  /**
   * Give this node's store a new identity, because it lost acknowledged entries
   * (docs/internals/replication.md, rules 23 and 69).
   */
  | { readonly type: 'rotateStorage'; readonly reason: string }
  /**
   * Warn the operator that this replica keeps committed entries which its leader lacks
   * (docs/internals/replication.md, rules 12 and 70).
   */
  | {
      readonly type: 'diverged';
      readonly leader: string;
      /** The offset of the first of these entries. */
      readonly from: number;
      readonly entries: number;
    }
  /** Stop this node and keep its log for the operator (docs/internals/replication.md, rule 4). */
  | { readonly type: 'quarantine'; readonly reason: string };

export type EffectOf<T extends ReplicaEffect['type']> = Extract<ReplicaEffect, { type: T }>;
