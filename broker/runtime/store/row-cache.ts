import { LargeRows } from './large-rows.ts';

interface Chunk {
  readonly partition: number;
  readonly baseOffset: number;
  /**
   * The batch's entries, one after the other. An object for each entry would slow down the garbage
   * collector.
   */
  joined: Uint8Array;
  /**
   * The position in `joined` after each entry. Emptied when the batch is removed before its
   * eviction.
   */
  ends: readonly number[];
}

/**
 * The memory that a cached batch takes: its entries, the objects around them, and each entry's
 * place in `ends`.
 */
export const cachedBytes = (entryBytes: number, entries: number): number =>
  entryBytes + 360 + 12 * entries;

const nothing = new Uint8Array(0);

/**
 * A double-ended queue of cached log batches. Unlike `Array.shift`, taking the first one does not
 * move the others.
 */
class ChunkQueue {
  readonly #chunks: (Chunk | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#chunks.length - this.#head;
  }

  push(chunk: Chunk): void {
    this.#chunks.push(chunk);
  }

  at(place: number): Chunk | undefined {
    return this.#chunks[this.#head + place];
  }

  takeFirst(): Chunk | undefined {
    if (this.size === 0) {
      return undefined;
    }
    const first = this.#chunks[this.#head];
    this.#chunks[this.#head++] = undefined;
    // Compact the array only occasionally, because that moves all elements.
    if (this.#head < 1024 || this.#head < this.size) {
      return first;
    }
    this.#chunks.splice(0, this.#head);
    this.#head = 0;
    return first;
  }

  takeLast(): Chunk | undefined {
    return this.size === 0 ? undefined : this.#chunks.pop();
  }
}

/**
 * Caches the newest entries of all partitions up to a byte limit, so consumers that keep up never
 * read from disk.
 */
export class RowCache {
  readonly #bytesMax: number;
  /** The cached batches of log entries of all partitions, in eviction order: oldest first. */
  readonly #order = new ChunkQueue();
  readonly #chunks = new Map<number, ChunkQueue>();
  readonly large = new LargeRows();
  bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(partition: number, baseOffset: number, entries: readonly Uint8Array[]): void {
    let bytes = 0;
    const ends: number[] = [];
    for (const { length } of entries) {
      bytes += length;
      ends.push(bytes);
    }
    // A third of the default size fits the largest message, so its readers share one copy.
    if (bytes > this.#bytesMax / 3) {
      return;
    }
    const chunk = { partition, baseOffset, joined: join(entries, bytes), ends };
    const chunks = this.#chunks.get(partition) ?? new ChunkQueue();
    this.#chunks.set(partition, chunks);
    chunks.push(chunk);
    this.#order.push(chunk);
    this.bytes += cachedBytes(bytes, ends.length);
    while (this.bytes > this.#bytesMax) {
      this.#evictOldest();
    }
  }

  get(partition: number, offset: number): Uint8Array | undefined {
    return this.#newest(partition, offset) ?? this.large.get(partition, offset);
  }

  #newest(partition: number, offset: number): Uint8Array | undefined {
    const chunks = this.#chunks.get(partition);
    if (chunks === undefined) {
      return undefined;
    }
    let low = 0;
    let high = chunks.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (chunks.at(middle)!.baseOffset <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low === 0) {
      return undefined;
    }
    const { baseOffset, joined, ends } = chunks.at(low - 1)!;
    const place = offset - baseOffset;
    return place < ends.length
      ? joined.subarray(place === 0 ? 0 : ends[place - 1], ends[place])
      : undefined;
  }

  /**
   * Removes every cached batch that has an entry at or after `from`, after a truncation or a failed
   * write.
   */
  removeFrom(partition: number, from: number): void {
    this.large.removeFrom(partition, from);
    const chunks = this.#chunks.get(partition);
    while (chunks !== undefined && chunks.size > 0) {
      // A truncation can cut a batch in two, because the next leader may have received only its
      // first entries.
      const { baseOffset, ends } = chunks.at(chunks.size - 1)!;
      if (baseOffset + ends.length <= from) {
        return;
      }
      this.#forget(chunks.takeLast()!);
    }
  }

  #evictOldest(): void {
    const oldest = this.#order.takeFirst()!;
    const chunks = this.#chunks.get(oldest.partition);
    if (chunks?.at(0) === oldest) {
      chunks.takeFirst();
    }
    this.#forget(oldest);
  }

  /**
   * Frees a cached batch of log entries. Idempotent, because a removed batch is evicted again
   * later.
   */
  #forget(chunk: Chunk): void {
    if (chunk.joined === nothing) {
      return;
    }
    this.bytes -= cachedBytes(chunk.joined.length, chunk.ends.length);
    chunk.joined = nothing;
    chunk.ends = [];
  }
}

/**
 * Joins entries of `bytes` in total. A leader encodes a batch into one buffer, so its entries need
 * no copy.
 */
function join(entries: readonly Uint8Array[], bytes: number): Uint8Array {
  const [first = nothing] = entries;
  const last = entries.at(-1) ?? first;
  const areAdjacent =
    first.buffer === last.buffer && last.byteOffset + last.length === first.byteOffset + bytes;
  return areAdjacent ? Buffer.from(first.buffer, first.byteOffset, bytes) : Buffer.concat(entries);
}
