import { isLowOnSpace, lacksDiskSpace } from '../../../proto/limits.ts';
import type { StorageAdapter, StorageStats } from '../../../storage-adapters/storage-adapter.ts';
import type { Journal } from './group-commit-journal.ts';

/** The interval between checks of free disk space. Another program may fill the disk or free it. */
const checkMs = 1_000;
/**
 * The interval while nothing is appended and this much space is free. A check wakes three threads.
 * A database server never rests, because the check also finds its outages.
 */
const resting = { checkMs: 5_000, freeBytes: 1024 ** 3 };
/**
 * Free disk space is rechecked early once appends used this fraction of it. A check costs more than
 * a message.
 */
export const remeasureFraction = 1 / 64;

/**
 * A store that takes longer than this to respond counts as unavailable. An overloaded node reads
 * each response late, and a transaction in a database server needs several.
 */
const unavailableMs = { usual: 2_000, overloaded: 5_000 };

/** The sentence that tells clients and probes why the node waits for its database. */
export const outageText = (reason: string): string => `The node waits for its database: ${reason}`;

/** Whether a store is in a database server. */
export const isOnServer = ({ supports }: StorageAdapter): boolean =>
  supports.onServer ?? !supports.freeBytes;

/** Polls the store's size and free space. The less space is left, the more often it asks. */
export class DiskSpaceMonitor {
  readonly #storage: StorageAdapter;
  readonly #journal: Journal;
  #isMeasuring = false;
  #measuredAt = Number.NEGATIVE_INFINITY;
  /** The total bytes submitted for writing when free disk space was last measured. */
  #measuredBytes = 0;
  /** The total bytes that were written without the journal. */
  #writtenBytes = 0;
  /** The free space before each snapshot that is being copied onto a low disk. */
  readonly #freeBeforeSnapshots: number[] = [];
  /**
   * Whether the disk is too full for sends. It clears only when twice the required space is free,
   * because each change moves partition leaders.
   */
  isFull = false;
  /** The last stats that the store reported. */
  stats: StorageStats = { bytes: 0, freeBytes: undefined, durability: {} };

  /**
   * The free space at the last measurement, without what was freed for a running snapshot.
   * Undefined if the store cannot report it or has not responded yet.
   */
  get freeBytes(): number | undefined {
    const { freeBytes } = this.stats;
    return freeBytes && Math.min(freeBytes, ...this.#freeBeforeSnapshots);
  }

  /** Whether a deletion frees space for new rows. A binary log gets a copy of each of them. */
  get deletionFreesSpace(): boolean {
    return this.stats.disk?.hasBinaryLog !== true;
  }

  /**
   * Runs the copy of a snapshot. On a low disk, the space that its deletion frees is reserved for
   * it, and attracts neither leaders nor other replicas.
   */
  async reservingFreedSpace<T>(copy: () => Promise<T>): Promise<T> {
    const { freeBytes } = this;
    if (!isLowOnSpace(freeBytes)) {
      return copy();
    }

    this.#freeBeforeSnapshots.push(freeBytes!);
    try {
      return await copy();
    } finally {
      this.#freeBeforeSnapshots.splice(this.#freeBeforeSnapshots.indexOf(freeBytes!), 1);
    }
  }

  /**
   * The time for which the store has not responded. For a local store only writes count, because
   * its readers may be busy.
   */
  waitedMs(now: number): number {
    return Math.max(
      this.#journal.writingMs,
      isOnServer(this.#storage) && this.#isMeasuring ? now - this.#measuredAt : 0,
    );
  }

  isUnavailable(now: number, isOverloaded = false): boolean {
    return this.waitedMs(now) > (isOverloaded ? unavailableMs.overloaded : unavailableMs.usual);
  }

  constructor(storage: StorageAdapter, journal: Journal) {
    this.#storage = storage;
    this.#journal = journal;
  }

  /** Counts bytes that bypass the journal, such as a snapshot, towards the next measurement. */
  recordWritten(bytes: number): void {
    this.#writtenBytes += bytes;
  }

  /**
   * Measures the free space, or returns undefined if that is not due. Infinity if the store cannot
   * report it.
   */
  async measure(now: number): Promise<number | undefined> {
    const writtenBytes = this.#journal.handedInBytes + this.#writtenBytes;
    const appended = writtenBytes - this.#measuredBytes;
    const isResting =
      appended === 0 && (this.freeBytes ?? 0) >= resting.freeBytes && !isOnServer(this.#storage);
    const intervalMs = isResting ? resting.checkMs : checkMs;
    // Writes may take new space although the store's files have some.
    const certainSpace = Math.min(this.#space, this.stats.disk?.freeBytes ?? this.#space);
    const isDue =
      appended > certainSpace * remeasureFraction || now - this.#measuredAt >= intervalMs;
    if (!isDue || this.#isMeasuring) {
      return undefined;
    }
    this.#isMeasuring = true;
    this.#measuredAt = now;
    this.#measuredBytes = writtenBytes;
    try {
      this.stats = await this.#storage.stats();
      this.isFull = lacksDiskSpace(this.isFull ? this.#space / 2 : this.#space);
      return this.#space;
    } finally {
      this.#isMeasuring = false;
    }
  }

  get #space(): number {
    return this.freeBytes ?? Number.POSITIVE_INFINITY;
  }
}
