import { sumOf } from '../../../proto/shared/sum.ts';
import type { ReadLimit, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { Clock } from '../time/clock.ts';
import { storedOffsets } from './stored-offsets.ts';

/** The range of messages per prefetch, once consumers have used an earlier prefetch. */
const rowsPerRead = { min: 64, max: 1_000 };
/** The most prefetches at a time. Each may end with one message that is larger than expected. */
const readsMax = 16;
/** A group loses its prefetched messages this long after its last prefetch began. */
const keptMs = 10_000;

type Store = Pick<StorageAdapter, 'readBlocks' | 'readOffsets'>;

interface ReadSize {
  readonly limit: ReadLimit;
  /** The bytes that the read counts for while it runs. */
  readonly reserved: number;
}

interface Prefetch extends ReadSize {
  readonly partition: number;
  readonly group: number;
  readonly from: number;
}

/** The result of one prefetch. Its messages may share a buffer, so it counts until all are gone. */
interface Batch {
  readonly lastOffset: number;
  readonly bytes: number;
}

/** The prefetched messages of one group. */
class Ahead {
  /** The messages that no consumer has taken yet, ascending by offset. */
  rows: readonly ReadRow[] = [];
  batches: Batch[] = [];
  reading: Promise<void> | undefined;
  /** The number of messages for the next prefetch. It is 0 until consumers use prefetched ones. */
  count = 0;
  /** The number of messages that the last prefetch has read, and the size of the largest. */
  last = { count: 0, largest: 0 };
  /** Whether the last prefetch gave nothing. The next then waits until all messages are taken. */
  isAtEnd = false;
  /** The start of the last prefetch, on the monotonic clock. */
  readAt = 0;

  get bytes(): number {
    return sumOf(this.batches, ({ bytes }) => bytes);
  }
}

/**
 * Prefetches the next messages of a group while its consumers work. Without it a consumer of a
 * backlog waits for the store most of the time. Each prefetch that consumers use doubles the next,
 * and the next begins while the last one is served. Only messages of the stored index are read.
 * They are committed, so no truncation or new leader can change them.
 *
 * All groups share one byte limit for their messages and running reads. A group reads a quarter of
 * the capacity that the others leave, so its two batches take half. Some capacity therefore remains
 * for the next group, and none evicts the messages of another. A slow group's messages expire.
 */
export class ReadAhead {
  readonly #storage: Store;
  readonly #clock: Pick<Clock, 'steady'>;
  readonly #bytesMax: number;
  /**
   * The groups by partition and id, in the order of their last prefetches. The same offsets can
   * occur in several partitions.
   */
  readonly #groups = new Map<string, Ahead>();
  #reads = 0;
  /** The size of all batches, and the capacity that is reserved for running reads. */
  bytes = 0;

  constructor(storage: Store, clock: Pick<Clock, 'steady'>, bytesMax: number) {
    this.#storage = storage;
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  /**
   * Takes the messages at `offsets` from the prefetch buffer of a group, up to the first missing
   * one. Undefined if that gives fewer than half of them.
   */
  async take(
    partition: number,
    group: number,
    offsets: readonly number[],
  ): Promise<ReadRow[] | undefined> {
    const ahead = this.#groups.get(keyOf(partition, group));
    if (ahead === undefined) {
      return undefined;
    }

    // The running read may bring the missing messages.
    if (pick(ahead.rows, offsets).found.length < offsets.length) {
      await ahead.reading;
    }

    const { found, next } = pick(ahead.rows, offsets);
    if (found.length * 2 < offsets.length) {
      this.#keepOnly(ahead, []);
      ahead.count = 0;
      return undefined;
    }

    this.#keepOnly(ahead, ahead.rows.slice(next));
    ahead.count = Math.min(rowsPerRead.max, Math.max(rowsPerRead.min, 2 * ahead.last.count));
    return found;
  }

  /**
   * Prefetches the next messages of a group, unless enough are left or there is no capacity.
   * `served` are the messages that its last request got.
   */
  async readOn(partition: number, group: number, served: readonly ReadRow[]): Promise<void> {
    this.#forgetExpired();

    const key = keyOf(partition, group);
    const ahead = this.#groups.get(key) ?? new Ahead();
    const last = ahead.rows.at(-1) ?? served.at(-1);
    const hasEnough = ahead.batches.length > (ahead.isAtEnd ? 0 : 1);
    if (last === undefined || hasEnough || ahead.reading !== undefined) {
      return;
    }

    const size = this.#sizeOfRead(ahead, served);
    if (size === undefined || this.#reads === readsMax) {
      return;
    }

    ahead.readAt = this.#clock.steady();
    this.#groups.delete(key);
    this.#groups.set(key, ahead);

    ahead.reading = this.#fill(ahead, { partition, group, from: last.offset + 1, ...size });
    try {
      await ahead.reading;
    } finally {
      ahead.reading = undefined;
    }
  }

  #forgetExpired(): void {
    const now = this.#clock.steady();
    for (const [key, ahead] of this.#groups) {
      if (now - ahead.readAt < keptMs) {
        return;
      }
      if (ahead.reading === undefined) {
        this.#keepOnly(ahead, []);
        this.#groups.delete(key);
      }
    }
  }

  /** The size of a group's next read. Undefined if there is no capacity for half a request. */
  #sizeOfRead(ahead: Ahead, served: readonly ReadRow[]): ReadSize | undefined {
    const rows = Math.max(ahead.count, served.length);
    const largest = Math.max(largestOf(served), ahead.count > 0 ? ahead.last.largest : 0);
    const free = this.#bytesMax - this.bytes;
    const bytes = Math.min(rows * largest, Math.floor((free + ahead.bytes) / 4));

    // A read includes the message that reaches its limit.
    const reserved = bytes + largest;
    const isWorthIt = reserved <= free && 2 * reserved >= bytesOf(served);
    return isWorthIt ? { limit: { rows, bytes }, reserved } : undefined;
  }

  async #fill(ahead: Ahead, { partition, group, from, limit, reserved }: Prefetch): Promise<void> {
    let rows: readonly ReadRow[];
    this.#reads += 1;
    this.bytes += reserved;
    try {
      const run = await storedOffsets(this.#storage, partition, group, from, limit.rows);
      rows = run ? await this.#storage.readOffsets(partition, run.offsets, limit) : [];
    } finally {
      this.#reads -= 1;
      this.bytes -= reserved;
    }

    this.#add(ahead, rows);
  }

  /**
   * Keeps the messages of a prefetch, unless a large one at its end leaves no capacity for them.
   */
  #add(ahead: Ahead, rows: readonly ReadRow[]): void {
    const bytes = bytesOf(rows);
    ahead.last = { count: rows.length, largest: largestOf(rows) };
    ahead.isAtEnd = rows.length === 0 || this.bytes + bytes > this.#bytesMax;
    if (ahead.isAtEnd) {
      return;
    }

    ahead.rows = ahead.rows.concat(rows);
    ahead.batches.push({ lastOffset: rows.at(-1)!.offset, bytes });
    this.bytes += bytes;
  }

  /**
   * Drops a group's messages before `rest`, and frees the capacity of the batches that are gone.
   */
  #keepOnly(ahead: Ahead, rest: readonly ReadRow[]): void {
    const firstOffset = rest[0]?.offset ?? Number.POSITIVE_INFINITY;
    this.bytes -= ahead.bytes;
    ahead.rows = rest;
    ahead.batches = ahead.batches.filter(({ lastOffset }) => lastOffset >= firstOffset);
    this.bytes += ahead.bytes;
  }
}

const bytesOf = (rows: readonly ReadRow[]): number => sumOf(rows, ({ bytes }) => bytes.length);

const largestOf = (rows: readonly ReadRow[]): number =>
  rows.reduce((largest, { bytes }) => Math.max(largest, bytes.length), 0);

function keyOf(partition: number, group: number): string {
  return `${partition}/${group}`;
}

/**
 * Finds the requested messages among prefetched ones, up to the first missing offset. `next` is the
 * index of the first later message.
 */
function pick(
  rows: readonly ReadRow[],
  offsets: readonly number[],
): { found: ReadRow[]; next: number } {
  const found: ReadRow[] = [];
  let index = 0;
  for (const offset of offsets) {
    while (index < rows.length && rows[index]!.offset < offset) {
      index += 1;
    }
    if (rows[index]?.offset !== offset) {
      break;
    }
    found.push(rows[index++]!);
  }
  return { found, next: index };
}
