import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import { Entry, type IEntry, ReplicaState } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { assert, fail } from '../assert.ts';
import { batchEndOf, type RowBatch } from './columnar-entry-batch.ts';
import { EpochStarts, type LeaderEpochStart } from './epoch-starts.ts';
import { HistoryTrimPoints } from './history-trim-points.ts';
import type { StateMachine } from './state-machine.ts';

/** A leader's new entries, encoded. The runtime adds the checksums. */
export type AppendedEntries = Omit<RowBatch, 'crcs'>;

/** The positions of a log as the store holds it, at a start or after a snapshot. */
export interface StoredLog {
  readonly floor: number;
  readonly end: number;
  /** Entries below this offset are known to be committed. Later ones may be committed too. */
  readonly highWatermark: number;
  readonly leaderEpoch?: number;
  readonly starts: readonly LeaderEpochStart[];
}

/** A change to the log on disk: storing a higher leader epoch, appending entries, or truncating. */
export type LogWrite =
  | { readonly type: 'raise'; readonly leaderEpoch: number }
  | { readonly type: 'append'; readonly leaderEpoch: number; readonly batches: readonly RowBatch[] }
  | { readonly type: 'truncate'; readonly end: number };

/** The log's end offset and leader epochs on disk after one write. */
interface DiskState {
  readonly end: number;
  readonly leaderEpoch: number;
  readonly starts: readonly LeaderEpochStart[];
  readonly isTruncation?: boolean;
}

/** The suffix keeps the empty slots of applied entries until it has this many, or nothing else. */
const appliedSlotsMax = 1024;

export const emptyLog: StoredLog = { floor: 0, end: 0, highWatermark: 0, starts: [] };

/**
 * One partition's log on this node: its positions, its state machine, and the entries that are not
 * applied yet (the suffix). Each position is the offset after its last entry. A new entry passes
 * them from right to left:
 *
 *     floor ≤ highWatermark ≤ committed ≤ durableEnd ≤ writeEnd ≤ logEnd
 *
 * The log decides nothing. The leader's machine appends entries, and `ReplicaMachine` writes,
 * truncates and commits them.
 */
export class PartitionLog<F extends StateMachine = StateMachine> {
  readonly state: F;
  readonly span = new HistoryTrimPoints();
  /** The date of the newest applied entry, apart from the starts of epochs. 0 if it is unknown. */
  writtenAt = 0;
  /** The log has no gaps from here on. Below, only entries that are still needed remain. */
  floor: number;
  /**
   * The offset after the last entry that is committed and applied. Clients see only entries below
   * it.
   */
  highWatermark = 0;
  /** The offset after the last committed entry. The entries below it may not all be applied yet. */
  committed: number;
  /**
   * The commit position that an earlier process stored. It only protects entries: they are applied
   * as usual.
   */
  committedBefore = 0;
  /**
   * The offset at which the log on disk will end once all pending appends and truncations are done.
   */
  writeEnd: number;
  /**
   * The offset that the next appended entry gets. Counts entries that are not handed to the disk
   * yet.
   */
  logEnd: number;
  /**
   * Unapplied entries below this offset are on disk only. They are replayed once committed, which
   * saves memory at a restart.
   */
  storedEnd: number;
  /**
   * The highest leader epoch that this replica has accepted. It may rise before a deposed leader
   * steps down.
   */
  leaderEpoch: number;
  /** Gives the leader epoch of each log entry that is on disk or being written. */
  epochs: EpochStarts;
  /** History below this offset may be deleted. Set by trim entries. */
  trimmed = 0;
  /** On a leader: the number of disks that hold every committed entry. */
  durableReplicas = 1;
  /** The encoded size of the log entries that wait in memory to be committed and applied. */
  unconfirmedBytes = 0;
  #disk: DiskState;
  #pendingWrites: DiskState[] = [];
  /**
   * Log entries not applied yet, from index `#suffixHead` on. A follower keeps them encoded until
   * they commit.
   */
  readonly #suffix: (IEntry | Uint8Array | undefined)[] = [];
  /** The encoded size of each log entry that waits in memory to be applied. */
  readonly #suffixBytes: number[] = [];
  #suffixHead = 0;
  /**
   * The leader's newly appended log entries that are not yet encoded for the disk and the
   * followers.
   */
  #batch: { baseOffset: number; entries: IEntry[]; streams: number[] } | undefined;

  constructor(
    state: F,
    { floor, end, highWatermark, leaderEpoch = 0, starts }: StoredLog = emptyLog,
  ) {
    this.state = state;
    this.floor = floor;
    this.committed = highWatermark;
    this.writeEnd = end;
    this.logEnd = end;
    this.storedEnd = end;
    this.leaderEpoch = leaderEpoch;
    this.epochs = new EpochStarts(starts);
    this.#disk = { end, leaderEpoch, starts };
  }

  // Appending, on the leader.

  /** Appends the first entry of a leader epoch. Called again if that entry could not be stored. */
  beginLeaderEpoch(leaderEpoch: number, now: number): void {
    assert(
      leaderEpoch >= this.leaderEpoch,
      `leader epoch ${leaderEpoch} after ${this.leaderEpoch}`,
    );
    this.leaderEpoch = leaderEpoch;
    this.append({ timestamp: now, epochStart: {} }, 0);
  }

  /**
   * Appends an entry to the in-memory log and returns its offset. `stream` is a message's queue or
   * topic id, else 0.
   */
  append(entry: IEntry, stream: number): number {
    this.#batch ??= { baseOffset: this.logEnd, entries: [], streams: [] };
    this.#batch.entries.push(entry);
    this.#batch.streams.push(stream);
    this.#suffix.push(entry);
    return this.logEnd++;
  }

  /**
   * Encodes the entries appended since the last call. The disk and the followers get these same
   * bytes.
   */
  takeBatch(): AppendedEntries | undefined {
    const batch = this.#batch;
    if (batch === undefined) {
      return undefined;
    }
    this.#batch = undefined;

    const entries = encodeEntries(batch.entries);
    for (const bytes of entries) {
      this.#countBytes(bytes.length);
    }

    return {
      baseOffset: batch.baseOffset,
      leaderEpoch: this.leaderEpoch,
      entries,
      streams: batch.streams,
    };
  }

  /**
   * The log entries not applied yet. Complete only on a serving leader, which has them all in
   * memory.
   */
  suffix(): { offset: number; entry: IEntry }[] {
    const first = Math.max(this.highWatermark, this.storedEnd);
    return this.#suffix
      .slice(this.#suffixHead)
      .map((entry, i) => ({ offset: first + i, entry: decoded(entry!) }));
  }

  // Writing. Each returned `LogWrite` is pending until `written` or `notWritten`.

  /** The end of the entries that are synced to disk. */
  get durableEnd(): number {
    return this.#disk.end;
  }

  /** The highest commit position that this replica has learned, also before a restart. */
  get knownCommitted(): number {
    return Math.max(this.committed, this.committedBefore);
  }

  /** An estimate of the bytes of the entries that a snapshot contains. */
  get retainedBytes(): number {
    return this.state.retainedBytes ?? 0;
  }

  /** An upper estimate of the same bytes. It shows whether the backlog has shrunk. */
  get retainedBytesMax(): number {
    return this.state.retainedBytesMax ?? this.retainedBytes;
  }

  /** An estimate of the bytes of the stored entries: the backlog and the history, which overlap. */
  get storedBytes(): number {
    return Math.max(this.retainedBytes, this.span.bytesFrom(this.floor));
  }

  get isEpochDurable(): boolean {
    return this.#disk.leaderEpoch === this.leaderEpoch;
  }

  /**
   * Whether a truncation is pending. Until it is done, the disk holds entries that do not match the
   * leader's log.
   */
  get isTruncating(): boolean {
    return this.#pendingWrites.some(({ isTruncation }) => isTruncation);
  }

  /** The end of the log and the epoch of its last entry. Elections compare logs by these. */
  get tail(): { lastEpoch: number; end: number } {
    return { lastEpoch: this.epochs.at(this.writeEnd - 1), end: this.writeEnd };
  }

  raiseEpoch(leaderEpoch: number): LogWrite {
    assert(leaderEpoch > this.leaderEpoch, `leader epoch ${leaderEpoch} after ${this.leaderEpoch}`);
    this.leaderEpoch = leaderEpoch;
    return this.#pending({ type: 'raise', leaderEpoch });
  }

  /**
   * Repeats a failed write of the leader epoch. Returns undefined if the epoch is stored or writes
   * are pending.
   */
  retryEpoch(): LogWrite | undefined {
    if (this.isEpochDurable || this.#pendingWrites.length > 0) {
      return undefined;
    }
    return this.#pending({ type: 'raise', leaderEpoch: this.leaderEpoch });
  }

  /**
   * Adds batches of entries to the log, and returns the disk write that the caller must perform.
   */
  write(batches: readonly RowBatch[]): LogWrite {
    for (const batch of batches) {
      assert(
        batch.baseOffset === this.writeEnd,
        `appended at ${batch.baseOffset}, expected ${this.writeEnd}`,
      );

      // A leader's own entries are in the suffix already.
      if (batch.baseOffset >= this.logEnd) {
        this.#receive(batch);
      }
      this.epochs.append(batch.leaderEpoch, batch.baseOffset);
      this.writeEnd = batchEndOf(batch);
    }

    return this.#pending({ type: 'append', leaderEpoch: this.leaderEpoch, batches });
  }

  /** Truncates the log at offset `end` in memory, and returns the disk write that does the same. */
  writeTruncation(end: number): LogWrite {
    assert(
      end <= this.writeEnd && end >= this.floor,
      `truncated to ${end} of [${this.floor}, ${this.writeEnd})`,
    );

    this.truncate(end);
    this.epochs.truncate(end);
    this.writeEnd = end;
    return this.#pending({ type: 'truncate', end });
  }

  /** Marks the oldest pending write as synced. */
  written(): void {
    const disk = this.#pendingWrites.shift();
    assert(disk !== undefined, 'a write completed, but none was pending');
    this.#disk = disk;
  }

  /**
   * Forgets all pending disk writes after they failed. The caller must then drop their entries from
   * memory.
   */
  notWritten(): void {
    // The leader epoch stays: a process must never begin an epoch twice, even one that was not
    // stored.
    this.#pendingWrites = [];
    this.epochs = new EpochStarts(this.#disk.starts);
    this.writeEnd = this.#disk.end;
  }

  /** Drops the in-memory log entries from offset `end` on. None of them may be applied yet. */
  truncate(end: number): void {
    assert(
      end >= this.highWatermark,
      `truncated to ${end}, below the high watermark ${this.highWatermark}`,
    );
    if (end >= this.logEnd) {
      return;
    }

    this.#batch = undefined;
    this.storedEnd = Math.min(this.storedEnd, end);

    const firstInMemory = Math.max(this.highWatermark, this.storedEnd);
    this.#suffix.length = this.#suffixHead + (end - firstInMemory);
    this.#suffixBytes.length = Math.min(this.#suffixBytes.length, this.#suffix.length);
    this.unconfirmedBytes = sumOf(this.#suffixBytes.slice(this.#suffixHead));
    this.logEnd = end;
  }

  /**
   * Drops unapplied entries from memory, to replay them from disk. Needed when a failed truncation
   * left others there.
   */
  forgetSuffix(): void {
    this.truncate(this.highWatermark);
    this.storedEnd = this.writeEnd;
    this.logEnd = this.writeEnd;
  }

  /**
   * Copies the leader epoch and its pending writes from the old log, when an installed snapshot
   * replaces that log.
   */
  keepEpochOf(replaced: PartitionLog): void {
    const withEpoch = ({ leaderEpoch }: DiskState) => ({ ...this.#disk, leaderEpoch });
    this.leaderEpoch = replaced.leaderEpoch;
    this.#disk = withEpoch(replaced.#disk);
    this.#pendingWrites = replaced.#pendingWrites.map(withEpoch);
  }

  // Applying. Only committed entries are applied (docs/internals/replication.md, rule 15).

  /**
   * Applies the in-memory log entries below offset `end` to the state, and calls `visit` after
   * each.
   */
  advance(end: number, visit?: (offset: number, entry: IEntry) => void): void {
    assert(
      end <= this.highWatermark || this.highWatermark >= this.storedEnd,
      'stored entries must be replayed first',
    );

    while (this.highWatermark < end) {
      const offset = this.highWatermark;
      const entry = decoded(this.#suffix[this.#suffixHead]!);
      const bytes = this.#suffixBytes[this.#suffixHead]!;

      // Released at once: on a follower the entry keeps its connection's whole receive buffer
      // alive.
      this.#suffix[this.#suffixHead] = undefined;
      this.#suffixHead += 1;
      this.unconfirmedBytes -= bytes;

      this.#apply(offset, entry, bytes);
      visit?.(offset, entry);
    }

    const isAllApplied = this.#suffixHead >= this.#suffix.length;
    if (isAllApplied || this.#suffixHead >= appliedSlotsMax) {
      this.#suffix.splice(0, this.#suffixHead);
      this.#suffixBytes.splice(0, this.#suffixHead);
      this.#suffixHead = 0;
    }
  }

  /** Applies the next log entry, read from the store, to the partition's state. */
  replay(offset: number, bytes: Uint8Array): void {
    if (offset !== this.highWatermark) {
      fail(`replay at ${offset}, expected ${this.highWatermark}`);
    }
    if (this.#suffix.length > 0 && offset >= this.storedEnd) {
      fail(`replay at ${offset} of an entry in memory`);
    }

    this.#apply(offset, Entry.decode(bytes), bytes.length);
    this.logEnd = Math.max(this.logEnd, offset + 1);
  }

  /**
   * Encodes the partition-wide state for a checkpoint at the high watermark. Queues and the like
   * are stored apart.
   */
  checkpointHeader(): Uint8Array {
    const points = this.span.pointsAt(this.highWatermark);
    return ReplicaState.encode({
      fold: this.state.header(),
      spanOffsets: points.map((point) => point.offset),
      spanBytes: points.map((point) => point.bytes),
      spanTimes: points.map((point) => point.at),
      trimmed: this.trimmed,
    }).finish();
  }

  /** Loads a checkpoint into a log that has applied no entries yet. */
  restoreCheckpoint(
    offset: number,
    header: Uint8Array,
    parts: Iterable<{ group: number; state: Uint8Array }>,
  ): void {
    const { fold, trimmed, spanOffsets, spanBytes, spanTimes } = ReplicaState.decode(header);
    this.state.restore(fold, parts);

    this.trimmed = trimmed;
    const points = spanOffsets.map((offset, i) => ({
      offset,
      bytes: spanBytes[i]!,
      at: spanTimes[i]!,
    }));
    this.span.restore(points, trimmed, offset);

    this.highWatermark = offset;
    this.committed = Math.max(this.committed, offset);
    this.logEnd = Math.max(this.logEnd, offset);
  }

  #pending(write: LogWrite): LogWrite {
    const isTruncation = write.type === 'truncate';
    const before = this.#pendingWrites.at(-1) ?? this.#disk;
    // The store keeps its leader epoch when it truncates.
    const { leaderEpoch } = isTruncation ? before : write;

    this.#pendingWrites.push({
      end: this.writeEnd,
      leaderEpoch,
      starts: this.epochs.starts,
      isTruncation,
    });
    return write;
  }

  #receive({ baseOffset, entries }: RowBatch): void {
    assert(baseOffset === this.logEnd, `received at ${baseOffset}, expected ${this.logEnd}`);
    for (const bytes of entries) {
      this.#suffix.push(bytes);
      this.#countBytes(bytes.length);
    }
    this.logEnd += entries.length;
  }

  #countBytes(bytes: number): void {
    this.#suffixBytes.push(bytes);
    this.unconfirmedBytes += bytes;
  }

  #apply(offset: number, entry: IEntry, bytes: number): void {
    this.state.apply(offset, entry);

    // Trim entries do not count as history. Otherwise an idle node would trim its own trims for
    // ever.
    if (entry.trimmed) {
      this.#trim(entry.trimmed.below ?? 0);
    } else if (entry.epochStart) {
      // A leader begins its epoch before it has seen another clock, so this date may be wrong.
      this.writtenAt ||= this.span.newestAt;
      this.span.add(offset, bytes, Math.max(entry.timestamp ?? 0, this.span.newestAt));
    } else {
      this.writtenAt = entry.timestamp || this.writtenAt;
      this.span.add(offset, bytes, entry.timestamp);
    }

    this.highWatermark = offset + 1;
  }

  #trim(below: number): void {
    assert(below >= this.trimmed, `history trimmed below ${below} after ${this.trimmed}`);
    this.trimmed = below;
    this.span.trim(below);
  }
}

function decoded(entry: IEntry | Uint8Array): IEntry {
  return entry instanceof Uint8Array ? Entry.decode(entry) : entry;
}
