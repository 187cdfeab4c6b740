import type { RowBatch } from '../../log/columnar-entry-batch.ts';
import type { LeaderEpochStart } from '../../log/epoch-starts.ts';

/**
 * The messages between the replicas of one partition (docs/internals/replication.md, rules 10 to
 * 13).
 */
export type PeerMessage =
  | Hello
  /**
   * The logs are equal up to `end`. The follower truncates there, and the leader sends from there.
   */
  | {
      readonly type: 'matched';
      readonly attempt: string;
      readonly leaderEpoch: number;
      readonly end: number;
    }
  /** The follower needs a snapshot: the entries that it lacks are pruned, or would not fit. */
  | {
      readonly type: 'tooFarBehind';
      readonly attempt: string;
      readonly leaderEpoch: number;
      /**
       * The first offset at which the follower has another entry than the leader, plus one. 0 if
       * there is none.
       */
      readonly differsFrom: number;
      /** The partition's size, for `CancelledSnapshot`. */
      readonly partitionBytes: number;
    }
  /** The follower lacks entries that it once acknowledged. */
  | {
      readonly type: 'lostData';
      readonly attempt: string;
      readonly leaderEpoch: number;
      readonly storageId: string;
    }
  | { readonly type: 'append'; readonly append: AppendRequest }
  /**
   * The entries below `end` are on the follower's disk and match the log of this epoch's leader.
   */
  | {
      readonly type: 'acked';
      readonly leaderEpoch: number;
      readonly storageId: string;
      readonly incarnation: string;
      readonly end: number;
      /** The free space of the follower's store, as in a hello. */
      readonly freeBytes?: number;
    }
  /** Tells a deposed leader that a higher epoch exists. */
  | { readonly type: 'fenced'; readonly leaderEpoch: number }
  /**
   * Asks an in-sync follower to confirm that it knows no higher leader epoch, so that the sender
   * still leads.
   */
  | { readonly type: 'confirm'; readonly leaderEpoch: number; readonly round: number }
  | {
      readonly type: 'confirmed';
      readonly leaderEpoch: number;
      readonly round: number;
      readonly storageId: string;
    };

/**
 * A follower's handshake with the leader: its log's end offset and leader epochs. The response
 * repeats its unique id, so that a late response is recognised.
 */
export interface Hello {
  readonly type: 'hello';
  readonly attempt: string;
  readonly leaderEpoch: number;
  readonly storageId: string;
  readonly incarnation: string;
  readonly end: number;
  readonly starts: readonly LeaderEpochStart[];
  /** The offset below which the follower knows its log to be committed. */
  readonly committed: number;
  /** The free space of the follower's store. Absent if it is unknown, and in the catalog. */
  readonly freeBytes?: number;
  /** The estimated size of the follower's replica. It comes with `freeBytes`. */
  readonly storedBytes?: number;
  /** The space that the deletion of that replica would free. */
  readonly freedBytes?: number;
  /** The follower's last snapshot, if that did not fit. */
  readonly cancelled?: CancelledSnapshot;
}

/**
 * The conditions under which a snapshot did not fit. The follower keeps them, so that they survive
 * a leader change (docs/internals/replication.md, rule 66).
 */
export interface CancelledSnapshot {
  /** The follower's free space before the copy. */
  readonly freeBytes: number;
  /** The leader's `retainedBytesMax` at that time. */
  readonly partitionBytes: number;
}

export interface AppendRequest {
  readonly leaderEpoch: number;
  /**
   * The offset of the first log entry that the leader sends. In a heartbeat, the offset that it
   * will send next.
   */
  readonly base: number;
  /**
   * The leader epoch of the entry just before the replicated ones, or 0. The follower checks its
   * own log against it.
   */
  readonly previousEpoch: number;
  /** The consecutive batches of log entries that the leader replicates. Empty in a heartbeat. */
  readonly batches: readonly RowBatch[];
  readonly highWatermark: number;
}
