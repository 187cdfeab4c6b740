import {
  type AppendBatch,
  type StorageAdapter,
  StorageError,
} from '../../../storage-adapters/storage-adapter.ts';
import {
  batchBytesOf,
  batchEndOf,
  type RowBatch,
  rowsBefore,
  rowsFrom,
  toBatches,
} from '../../core/log/columnar-entry-batch.ts';
import type { LogWrite, PartitionLog } from '../../core/log/partition-log.ts';
import type { Journal, JournalOwner } from '../store/group-commit-journal.ts';
import type { RowCache } from '../store/row-cache.ts';
import type { FollowerReadThrottle } from './follower-read-throttle.ts';

export interface LogStoreDependencies {
  readonly storage: StorageAdapter;
  readonly journal: Journal;
  readonly cache: RowCache;
  readonly followerReadThrottle: FollowerReadThrottle;
}

const replayReadLimit = { rows: 2_000, bytes: 4 * 1024 * 1024 };
const followerReadLimit = { rows: 2_000, bytes: 256 * 1024 };
const recentBytesMax = 256 * 1024;

/** The disk I/O of one partition's log: writes, reads for followers, and replay. */
export class LogStore {
  readonly #partition: number;
  readonly #owner: JournalOwner;
  readonly #tools: LogStoreDependencies;
  /**
   * The newest batches, for followers that are slightly behind. Includes every batch that is not on
   * disk yet.
   */
  #recent: RowBatch[] = [];
  #recentBytes = 0;
  #writesInJournal = 0;
  #onDrained: (() => void) | undefined;
  /** Log writes that are held back while a snapshot is installed. Undefined at other times. */
  #held: LogWrite[] | undefined;

  /**
   * Sets up the disk I/O of a partition's log. `owner` is the partition. It is notified of the
   * outcome of each write, and must pass that on to this object.
   */
  constructor(owner: JournalOwner, tools: LogStoreDependencies) {
    this.#partition = owner.partition;
    this.#owner = owner;
    this.#tools = tools;
  }

  write(write: LogWrite, log: PartitionLog): void {
    if (this.#held !== undefined) {
      this.#held.push(write);
      return;
    }

    this.#writesInJournal += 1;
    if (write.type === 'truncate') {
      this.evictFrom(write.end);
      this.#tools.journal.write(this.#owner, write);
      return;
    }

    const partition = this.#partition;
    const batches: AppendBatch[] = [];
    if (write.type === 'append') {
      for (const batch of write.batches) {
        this.#remember(batch);
        batches.push({ ...batch, partition });
      }
    }

    const { leaderEpoch } = write;
    if (!log.isEpochDurable && batches.at(-1)?.leaderEpoch !== leaderEpoch) {
      // No entry carries the new epoch, so a batch without entries stores it. Storing it twice is
      // harmless.
      const baseOffset = batches[0]?.baseOffset ?? log.writeEnd;
      batches.unshift({ partition, baseOffset, leaderEpoch, streams: [], entries: [], crcs: [] });
    }

    this.#tools.journal.write(this.#owner, { type: 'append', batches });
  }

  written(): void {
    this.#writesInJournal -= 1;
    if (this.#writesInJournal === 0) {
      this.#onDrained?.();
    }
  }

  notWritten(): void {
    this.#writesInJournal = 0;
    this.#onDrained?.();
  }

  /** Whether no write is pending, and no snapshot is being installed. */
  get isIdle(): boolean {
    return this.#writesInJournal === 0 && !this.isPaused;
  }

  get isPaused(): boolean {
    return this.#held !== undefined;
  }

  /**
   * Holds back new writes while a snapshot is installed. Resolves when the earlier writes are done.
   */
  async pause(): Promise<void> {
    this.#held = [];
    if (this.#writesInJournal === 0) {
      return;
    }

    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
    });
  }

  /**
   * Resumes writing after a snapshot install, and performs the held-back writes. `log` is the newly
   * installed log.
   */
  resume(log: PartitionLog): void {
    // These writes only raise the leader epoch.
    const held = this.#held!;
    this.#held = undefined;
    this.#onDrained = undefined;

    for (const write of held) {
      this.write(write, log);
    }
  }

  /**
   * Frees in-memory log batches that are on disk (below `durableEnd`). The newest stay if followers
   * may need them.
   */
  trimRecent(durableEnd: number, hasFollowers: boolean): void {
    const bytesMax = hasFollowers ? recentBytesMax : 0;
    while (this.#recentBytes > bytesMax && batchEndOf(this.#recent[0]!) <= durableEnd) {
      this.#recentBytes -= batchBytesOf(this.#recent.shift()!);
    }
  }

  /** Removes the log entries from `offset` on from the in-memory caches. */
  evictFrom(offset: number): void {
    const kept = this.#recent.flatMap((batch) => rowsBefore(batch, offset) ?? []);
    this.clearRecent();
    for (const batch of kept) {
      this.#remember(batch);
    }

    this.#tools.cache.removeFrom(this.#partition, offset);
  }

  clearRecent(): void {
    this.#recent = [];
    this.#recentBytes = 0;
  }

  /**
   * Reads the first entries of [from, until) for a follower. Calls back at once if they are in
   * memory.
   */
  async read(from: number, until: number, onRead: (batches: RowBatch[]) => void): Promise<void> {
    const recent = this.#recentFrom(from);
    if (recent.length > 0) {
      onRead(recent);
      return;
    }

    const { followerReadThrottle, storage } = this.#tools;
    const isUrgent = until - from <= followerReadLimit.rows;
    const rows = await followerReadThrottle.run(isUrgent, () =>
      storage.read(this.#partition, from, until, followerReadLimit),
    );
    onRead(toBatches(rows, from));
  }

  /**
   * Reads the committed log entries that are only in the store, and applies them to the partition's
   * state.
   */
  async replay(log: PartitionLog, isCancelled: () => boolean): Promise<void> {
    const until = () => Math.min(log.committed, log.storedEnd);
    while (!isCancelled() && log.highWatermark < until()) {
      const rows = await this.#tools.storage.read(
        this.#partition,
        log.highWatermark,
        until(),
        replayReadLimit,
      );
      if (isCancelled()) {
        return;
      }
      if (rows.length === 0) {
        throw new StorageError(
          'corrupt',
          `Partition ${this.#partition} has no entry at offset ${log.highWatermark}.`,
        );
      }

      for (const row of rows) {
        log.replay(row.offset, row.bytes);
      }
    }
  }

  #remember(batch: RowBatch): void {
    this.#recent.push(batch);
    this.#recentBytes += batchBytesOf(batch);
  }

  #recentFrom(from: number): RowBatch[] {
    if (this.#recent.length === 0 || this.#recent[0]!.baseOffset > from) {
      return [];
    }

    const found: RowBatch[] = [];
    let bytes = 0;
    for (const batch of this.#recent) {
      const rows = rowsFrom(batch, from);
      if (rows === undefined) {
        continue;
      }
      found.push(rows);
      bytes += batchBytesOf(rows);
      if (bytes >= followerReadLimit.bytes) {
        break;
      }
    }
    return found;
  }
}
