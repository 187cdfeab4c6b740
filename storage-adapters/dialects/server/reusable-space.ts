// How much space a database server can reuse in the table of the log.
//
// The problem. An ordinary user cannot ask for that. InnoDB reports only whole free extents of
// 1 MiB, so one message of another queue hides each of them. PostgreSQL reports nothing, and reuses
// the space of a deleted row only after a vacuum.
//
// The store subtracts the space that its rows can take at most from the table's size. The result
// is too low rather than too high. A result that was too high would let the files grow down to the
// floor of `server-disk.ts`, and they never shrink again.
//
// The rows are counted once, and only when the disk gets short. The count reads no message, and
// takes turns with the writes. Each write then corrects the sum for the rows that are counted
// already. A deleted row stays in the sum until the server has had the time to reclaim its space.
import { setTimeout as sleep } from 'node:timers/promises';
import { sql } from '../../generated/sql.ts';
import { type StoredHeads, segmentBytesOf } from '../../log-segment.ts';
import { type Query, type SegmentChange, select } from '../../queries/query.ts';
import type { DatabaseServer, StoreSize } from './database-server.ts';

/** The rows that one time slice counts. Writes wait for it. */
const rowsPerSlice = 256;
/** The shortest time between a deletion and the reuse of its space, and between two vacuums. */
const reclaimMs = 1_000;
/** Deleted rows are reclaimed from this share of the table on. A vacuum reads the whole index. */
const reclaimedShareMin = 0.01;

interface Tools {
  readonly server: Pick<DatabaseServer, 'footprintOf' | 'reclaim'>;
  /** Lists the partitions that have rows. */
  partitions(): Iterable<number>;
  /** Runs a query between two writes, and calls `onResult` before the next write. */
  readBetweenWrites<T>(createQuery: () => Query<T>, onResult: (result: T) => void): Promise<void>;
}

/** The space in the log's table that an open store can fill again. */
export class ReusableSpace {
  readonly #tools: Tools;
  readonly #closing = new AbortController();
  /** The key of the first row that is not counted. */
  #next = { partition: 0, offset: 0 };
  #rowBytes = 0;
  /** The space that the counted rows take at most. */
  #footprint = 0;
  /** The space of the deleted rows that the server may not have reclaimed. */
  #deletedFootprint = 0;
  /** Whether the rows that were deleted before the end of the count have been reclaimed. */
  #isComplete = false;
  #delayMs = 0;
  /** The running count or vacuum. It never rejects. */
  running: Promise<void> | undefined;

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** The size of the log's rows. Undefined until they are counted. */
  get storedBytes(): number | undefined {
    return this.#isCounted ? this.#rowBytes : undefined;
  }

  get #isCounted(): boolean {
    return this.#next.partition === Number.POSITIVE_INFINITY;
  }

  /** Returns the reusable bytes of a store of this size. */
  bytesIn({ logBytes, logFreeBytes }: StoreSize): number {
    const takenBytes = this.#isComplete ? this.#footprint + this.#deletedFootprint : logBytes;
    return Math.max(logFreeBytes, Math.floor(logBytes - takenBytes));
  }

  /** Records a committed write. */
  written(changes: readonly SegmentChange[]): void {
    const { partition, offset } = this.#next;
    const isCounted = (row: StoredHeads) =>
      row.partition < partition || (row.partition === partition && row.lastOffset < offset);

    for (const { inserted = [], deleted = [] } of changes) {
      this.#add(inserted.filter(isCounted), 1);
      this.#deletedFootprint += this.#add(deleted.filter(isCounted), -1);
    }
  }

  /** Counts the rows and reclaims deleted ones in the background, as far as that is due. */
  update({ logBytes }: StoreSize): void {
    if (this.#isComplete && this.#deletedFootprint <= logBytes * reclaimedShareMin) {
      return;
    }

    this.running ??= this.#count()
      .then(() => this.#reclaim())
      .catch(() => {}) // The next measurement tries again, and the writer reports an outage.
      .finally(() => {
        this.running = undefined;
      });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.running;
  }

  /** Adds rows to the sums, or subtracts them. Returns their footprint. */
  #add(rows: readonly StoredHeads[], sign: 1 | -1): number {
    let footprint = 0;
    for (const row of rows) {
      const bytes = segmentBytesOf(row);
      this.#rowBytes += sign * bytes;
      footprint += this.#tools.server.footprintOf(bytes);
    }

    this.#footprint += sign * footprint;
    return footprint;
  }

  async #count(): Promise<void> {
    while (!this.#isCounted) {
      this.#closing.signal.throwIfAborted();
      await this.#tools.readBetweenWrites(
        () => select<StoredHeads>(sql.readHeads.some({ ...this.#next, limit: rowsPerSlice })),
        (rows) => this.#counted(rows),
      );
    }
  }

  #counted(rows: readonly StoredHeads[]): void {
    this.#add(rows, 1);

    const { partition } = this.#next;
    if (rows.length === rowsPerSlice) {
      this.#next = { partition, offset: rows.at(-1)!.lastOffset + 1 };
      return;
    }
    // The minimum of no numbers is infinite, which ends the count.
    const later = [...this.#tools.partitions()].filter((other) => other > partition);
    this.#next = { partition: Math.min(...later), offset: 0 };
  }

  async #reclaim(): Promise<void> {
    const { signal } = this.#closing;
    const deletedFootprint = this.#deletedFootprint;
    await sleep(this.#delayMs, undefined, { signal });

    const since = performance.now();
    try {
      await this.#tools.server.reclaim?.(signal);
    } finally {
      this.#delayMs = Math.max(reclaimMs, performance.now() - since);
    }

    this.#deletedFootprint -= deletedFootprint;
    this.#isComplete = true;
  }
}
