/**
 * One stored entry of a partition's log. The store's types use these words:
 *
 * - `offset`: a position in a partition's log.
 * - `end`: the offset after the last entry.
 * - `floor`: the log is complete from this offset on. Below it only *retained rows* remain:
 *   messages still needed.
 * - `stream`: the id of the queue or topic that a message belongs to, or 0 for entries that are not
 *   messages.
 */

export interface LogRow {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly stream: number;
  /** crc32 of `bytes`; checked by the adapter on every read. */
  readonly crc: number;
  readonly bytes: Uint8Array;
}

/**
 * Consecutive entries of one partition. `baseOffset` must be the partition's end. A batch without
 * entries only stores its leader epoch.
 */
export interface AppendBatch {
  readonly partition: number;
  readonly baseOffset: number;
  readonly leaderEpoch: number;
  readonly streams: readonly number[];
  readonly entries: readonly Uint8Array[];
  /** The crc32 of each entry, computed once when the entry was encoded. */
  readonly crcs: readonly number[];
}

export interface PartitionState {
  readonly partition: number;
  readonly floor: number;
  readonly end: number;
  /** Highest leader epoch this replica has acted in. */
  readonly currentEpoch: number;
  /** The first offset of each leader epoch, ascending. */
  readonly epochs: readonly { readonly leaderEpoch: number; readonly startOffset: number }[];
}

export interface ReadLimit {
  readonly rows: number;
  /** Reading stops after the row that reaches this many bytes; at least one row is returned. */
  readonly bytes: number;
}

/**
 * The checkpointed delivery state of a queue or subscription. An undefined `state` means that it
 * was deleted.
 */
export interface CheckpointPart {
  readonly group: number;
  readonly state: Uint8Array | undefined;
}

/**
 * One block of the index that lists a queue's or subscription's message offsets, ascending. Saved
 * with checkpoints.
 */
export interface IndexBlock {
  readonly group: number;
  readonly lane: number;
  /**
   * The start of the log range that this index block covers: one past the previous message of the
   * same queue or subscription, or 0 if there is none.
   */
  readonly from: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The indexed message offsets, encoded by the broker. The store does not interpret them. */
  readonly offsets: Uint8Array;
}

export interface Checkpoint {
  readonly offset: number;
  readonly header: Uint8Array;
  readonly parts: readonly { readonly group: number; readonly state: Uint8Array }[];
}

export interface StorageIdentity {
  /**
   * A random id, created with the store. A new id tells the cluster that acknowledged writes may be
   * gone.
   */
  readonly storageId: string;
  /**
   * Counts the calls of `open`. Every write checks it, so only the process that opened the store
   * last can write.
   */
  readonly bootSequence: number;
  /**
   * A random id for each process that opened the store since `forgetOlderBoots`, oldest first,
   * ending with this one. The cluster recognises a restored backup by them, which a start counter
   * alone cannot ensure. `open` adds the id with `withBoot`, in the transaction that raises
   * `bootSequence`. Stores from older versions start with none.
   */
  readonly boots: readonly string[];
  readonly partitions: readonly PartitionState[];
  /** A loss that an earlier process has seen, and that `forgetLoss` has not deleted yet. */
  readonly loss?: SeenLoss;
}

/** The record that a database server came back without writes that it had confirmed. */
export interface SeenLoss {
  /** The code with which the operator accepts this loss. */
  readonly code: string;
  /** The time at which the node saw the loss, in ms since 1970. */
  readonly seenAt: number;
  readonly reason: string;
}

export interface StorageStats {
  readonly bytes: number;
  /**
   * The space that the store may still fill: free space on the disk and inside the store's files,
   * without the reserve of a database server. Undefined if the store cannot tell.
   */
  readonly freeBytes: number | undefined;
  /** The facts behind `freeBytes`. A store that leaves them out is taken to have no binary log. */
  readonly disk?: DiskFacts | undefined;
  /** The reason why `freeBytes` is undefined, as a sentence without its full stop. */
  readonly spaceUnknown?: string | undefined;
  /**
   * The durability settings in force, such as `{ journal_mode: 'wal', synchronous: 'FULL' }`.
   * Reports show them.
   */
  readonly durability: Readonly<Record<string, string>>;
}

/** The disk that holds a store, and what fills it. */
export interface DiskFacts {
  readonly totalBytes: number;
  /** The free space that the file system reports. */
  readonly freeBytes: number;
  /** The free space inside the store's files, which only the store can use. */
  readonly reusableBytes: number;
  /** The space that the store's contents take. Deleting messages frees no more than this. */
  readonly usedBytes: number;
  /**
   * Whether a database server lacks the free space for its own logs. Deleting messages does not
   * free space then. With a binary log, the store also deletes nothing.
   */
  readonly isBelowFloor?: boolean;
  /** Whether MySQL or MariaDB writes a binary log to this disk. */
  readonly hasBinaryLog?: boolean;
  /** The size of the binary log. Undefined if the node may not list its files. */
  readonly binaryLogBytes?: number | undefined;
  /** The size up to which PostgreSQL lets its write-ahead log grow: `max_wal_size`. */
  readonly walBytesMax?: number;
}

export interface SnapshotManifest {
  readonly floor: number;
  readonly end: number;
  readonly currentEpoch: number;
  readonly epochs: PartitionState['epochs'];
  /**
   * A summary of the entries left in the pruned part of the log. The snapshot's receiver verifies
   * it.
   */
  readonly retained: { readonly rows: number; readonly bytes: number; readonly checksum: number };
}

/**
 * The contract between a node and its store. The memory adapter is the reference, and
 * `conformance/` has the tests.
 *
 * Every write is durable when it resolves. Only a store that cannot crash without its node may
 * leave checkpoints and pruning to the next other write. A power cut may then take them back, but
 * only whole and the newest first.
 */
export interface StorageAdapter {
  readonly supports: {
    readonly durable: boolean;
    /** Whether `stats` always reports free space. */
    readonly freeBytes: boolean;
    /**
     * Whether the store is in a database server, so that each call is a round trip. The default is
     * true for a store that does not always report free space.
     */
    readonly onServer?: boolean;
    /**
     * Whether `stats().bytes` changes with each write. MySQL updates its sizes only now and then.
     */
    readonly exactBytes: boolean;
  };

  /** The reason why calls wait for a database server. Undefined while the server responds. */
  readonly outage?: string | undefined;

  /**
   * Resolves when no other process has the store open. Changes nothing in the store. `onWaiting`
   * gets the reason for each wait. Without this method, a standby tries `open` instead.
   */
  waitForLock?(onWaiting: (reason: string) => void, signal: AbortSignal): Promise<void>;
  /**
   * Opens or creates the store, runs migrations, takes the exclusive lock. Fails with `in_use`,
   * `newer_schema`, `weak_durability`, `corrupt`.
   */
  open(): Promise<StorageIdentity>;
  /** Closes the store and keeps all completed writes. Idempotent. */
  close(): Promise<void>;
  /**
   * Durably gives the store a new random id and returns it. Everything else stays, also the boot
   * sequence. The cluster then no longer relies on writes that were acknowledged under the old id.
   */
  renewStorageId(): Promise<string>;
  /**
   * Durably forgets the ids of earlier processes that opened the store. Idempotent. Call it only
   * after this process has registered with the coordinator, which until then knows the store by an
   * earlier id.
   */
  forgetOlderBoots(): Promise<void>;
  /** Durably deletes the `loss` that `open` reported. A store that reports none may lack this. */
  forgetLoss?(): Promise<void>;
  /**
   * Reads a partition's state as `open` would report it now. Used when a node hosts the partition
   * again.
   */
  readState(partition: number): Promise<PartitionState | undefined>;

  /**
   * Appends all batches in one transaction, which is durable when it resolves. Overlapping calls
   * commit in call order. Rejects with `full` (nothing was written), or `failed` or `doubtful`
   * (outcome unknown: the node must stop). A batch raises the partition's current epoch to its own.
   * Entries with a higher epoch than the log's last one also add that epoch to the epoch history.
   */
  append(batches: readonly AppendBatch[]): Promise<void>;
  /**
   * Durably deletes all log entries from offset `end` on, and the epochs that start there, in one
   * transaction. Fails with `invalid` below a complete checkpoint or in the pruned range. During a
   * snapshot installation, `end` 0 cancels it and leaves the partition empty.
   */
  truncate(partition: number, end: number): Promise<void>;

  /** Reads the rows of [from, until) in order, up to the limit. */
  read(partition: number, from: number, until: number, limit: ReadLimit): Promise<LogRow[]>;
  /**
   * Reads the rows at these ascending offsets and skips missing ones. After the limit the caller
   * asks for the rest.
   */
  readOffsets(partition: number, offsets: readonly number[], limit: ReadLimit): Promise<LogRow[]>;
  /**
   * Reads the offset and the queue or topic id of at most `rows` log entries in [from, until),
   * without bodies.
   */
  readStreams(
    partition: number,
    from: number,
    until: number,
    rows: number,
  ): Promise<{ offset: number; stream: number }[]>;

  /**
   * Saves one batch of a checkpoint's data. `offset` must be above the newest complete checkpoint
   * and at most the log end. It has no effect until `completeCheckpoint`. An incomplete checkpoint
   * at another offset is dropped.
   */
  saveCheckpointSlice(
    partition: number,
    offset: number,
    parts: readonly CheckpointPart[],
    blocks: readonly IndexBlock[],
  ): Promise<void>;
  /**
   * Makes the checkpoint valid and deletes data that the last two checkpoints do not need, in one
   * transaction.
   */
  completeCheckpoint(partition: number, offset: number, header: Uint8Array): Promise<void>;
  /** The newest complete checkpoint, or the one before it. */
  loadCheckpoint(partition: number, which: 'newest' | 'previous'): Promise<Checkpoint | undefined>;
  /**
   * Reads up to `limit` blocks of the message offset index of a queue or subscription (`group`) and
   * priority (`lane`), with `lastOffset` ≥ `from`, ascending. Blocks of incomplete checkpoints are
   * left out.
   */
  readBlocks(
    partition: number,
    group: number,
    lane: number,
    from: number,
    limit: number,
  ): Promise<IndexBlock[]>;
  /**
   * Deletes log entries, deletes or rewrites index blocks, and raises the floor (the offset from
   * which the log has no gaps). Large entries take several transactions. The floor cannot pass the
   * newest complete checkpoint, and the entries must be below the floor. Missing entries and blocks
   * are skipped. Rewriting a missing block is `invalid`.
   */
  prune(partition: number, slice: PruneSlice): Promise<void>;

  /**
   * Reads the entries left in the pruned part of the log, ascending from `from`, to build a
   * snapshot.
   */
  readRetained(partition: number, from: number, limit: ReadLimit): Promise<LogRow[]>;
  /**
   * Empties a partition to install a snapshot. It counts as empty until `finishInstall`, even after
   * a restart.
   */
  beginInstall(partition: number): Promise<void>;
  /**
   * Stores the next log entries of an incoming snapshot. Offsets must ascend and crcs must match.
   */
  installRows(partition: number, rows: readonly LogRow[]): Promise<void>;
  /**
   * Completes a snapshot installation in one transaction: verifies the entries against the
   * manifest, and stores checkpoint and epochs. On a mismatch it fails with `invalid` and the
   * installation stays unfinished. Requires `manifest.floor` ≤ checkpoint offset ≤ `manifest.end`.
   */
  finishInstall(
    partition: number,
    manifest: SnapshotManifest,
    checkpoint: Checkpoint,
    blocks: readonly IndexBlock[],
  ): Promise<void>;

  /**
   * Deletes everything of a partition except its current epoch, in several transactions. The
   * partition counts as empty from the first one on, and a restart finishes the removal. Meanwhile
   * writes to it are `invalid`. Idempotent. Also cancels a snapshot installation.
   */
  removePartition(partition: number): Promise<void>;

  stats(): Promise<StorageStats>;
}

export interface PruneSlice {
  readonly rows: readonly number[];
  readonly blocksRemoved: readonly {
    readonly group: number;
    readonly lane: number;
    readonly firstOffset: number;
  }[];
  /**
   * Replacements for stored blocks of the message offset index, each with the key of the block that
   * it replaces.
   */
  readonly blocksRewritten: readonly {
    readonly group: number;
    readonly lane: number;
    readonly firstOffset: number;
    readonly block: IndexBlock;
  }[];
  readonly floor: number | undefined;
}

export type StorageErrorCode =
  | 'in_use'
  | 'newer_schema'
  | 'weak_durability'
  | 'corrupt'
  | 'full'
  | 'failed'
  | 'unavailable'
  | 'doubtful'
  | 'closed'
  | 'invalid';

/**
 * An error of a store. The message is one sentence for the operator. The code tells the node what
 * to do:
 * - `full`: the write was rolled back, and the node goes on. A deletion of several transactions
 *   keeps those that are committed, and can be repeated.
 * - `failed`: the node must stop. A cluster no longer trusts the store's contents.
 * - `unavailable`: the node must stop, but nothing was lost. The login was refused, for example.
 * - `doubtful`: the disk failed, usually an fsync. The node stops. With the only replica it
 *   restarts only when told to.
 * - `corrupt`: data does not match its checksum and is never returned. The message names partition
 *   and offset.
 */
export class StorageError extends Error {
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.name = 'StorageError';
    this.code = code;
  }
}

/** The error of a store that lacks writes that it had confirmed. */
export class LostWrites extends StorageError {
  readonly loss: SeenLoss;

  constructor(loss: SeenLoss) {
    super('doubtful', loss.reason);
    this.loss = loss;
  }
}
