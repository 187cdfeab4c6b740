import { countBefore } from '../../../proto/shared/binary-search.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { LargeRowCache, largeRowBytes } from './large-row-cache.ts';

// The positions of a batch's fields in the ring. `ends` has a number for each entry, which says
// where the entry ends. The entries follow these numbers.
const fields = { baseOffset: 0, count: 8, ends: 12 };
const endBytes = 4;

/** The space that a batch takes in the cache. */
export const cachedBytes = (entryBytes: number, entries: number): number =>
  fields.ends + endBytes * entries + entryBytes;

/**
 * Caches the newest entries of all partitions up to a byte limit, so consumers that keep up never
 * read from disk.
 *
 * The batches are copied into one ring of bytes, where the newest overwrite the oldest, and readers
 * get copies. An entry stays for seconds. In an object of its own it would reach V8's old
 * generation, and only a full collection would free it.
 *
 * A position counts all bytes since the start, so it also tells whether a batch was overwritten.
 */
export class RowCache {
  readonly large = new LargeRowCache();
  readonly #ring: Buffer;
  /** Reads and writes the numbers in the ring. */
  readonly #numbers: DataView;
  /** The positions of each partition's batches, oldest first. The first may be overwritten. */
  readonly #positions = new Map<number, number[]>();
  /** The position after the newest batch. */
  #end = 0;

  constructor(bytesMax: number) {
    this.#ring = Buffer.allocUnsafeSlow(bytesMax);
    this.#numbers = new DataView(this.#ring.buffer);
  }

  add(partition: number, baseOffset: number, entries: readonly Uint8Array[]): void {
    const entryBytes = sumOf(entries, ({ length }) => length);
    if (entryBytes >= largeRowBytes) {
      this.#shareLarge(partition, baseOffset, entries);
    }

    const bytes = cachedBytes(entryBytes, entries.length);
    // No batch may displace most others. A third of the default size fits the largest message.
    if (bytes > this.#ring.length / 3) {
      return;
    }

    const position = this.#allocate(bytes);
    this.#write(position % this.#ring.length, baseOffset, entries);

    const positions = this.#positions.get(partition) ?? [];
    positions.push(position);
    this.#positions.set(partition, positions);
  }

  /** Returns a copy of an entry. The readers of a large entry share it, and must not change it. */
  get(partition: number, offset: number): Uint8Array | undefined {
    const inRing = this.#find(partition, offset);
    if (inRing !== undefined && inRing.length < largeRowBytes) {
      return Buffer.from(inRing);
    }

    const shared = this.large.get(partition, offset);
    if (shared !== undefined || inRing === undefined) {
      return shared;
    }

    const bytes = Buffer.from(inRing);
    this.large.add(partition, [{ offset, bytes }]);
    return bytes;
  }

  /**
   * Removes every cached batch that has an entry at or after `from`, after a truncation or a failed
   * write.
   */
  removeFrom(partition: number, from: number): void {
    this.large.removeFrom(partition, from);

    // A truncation can cut a batch in two, because the next leader may have received only its first
    // entries.
    const positions = this.#positions.get(partition) ?? [];
    positions.length = this.#countBefore(positions, from);
  }

  /** Lets readers use the large entries themselves, except those that would pin other entries. */
  #shareLarge(partition: number, baseOffset: number, entries: readonly Uint8Array[]): void {
    for (const [index, bytes] of entries.entries()) {
      if (bytes.length >= largeRowBytes && 2 * bytes.length > bytes.buffer.byteLength) {
        this.large.add(partition, [{ offset: baseOffset + index, bytes }]);
      }
    }
  }

  /** Takes the space for a batch, in one piece, and returns its position. */
  #allocate(bytes: number): number {
    const size = this.#ring.length;
    const nextLap = Math.ceil(this.#end / size) * size;
    if (this.#end + bytes > nextLap) {
      this.#end = nextLap;
      this.#forgetOverwritten();
    }

    const position = this.#end;
    this.#end += bytes;
    return position;
  }

  #write(start: number, baseOffset: number, entries: readonly Uint8Array[]): void {
    this.#numbers.setFloat64(start + fields.baseOffset, baseOffset);
    this.#numbers.setUint32(start + fields.count, entries.length);

    let endAt = start + fields.ends;
    let at = endAt + endBytes * entries.length;
    for (const entry of entries) {
      this.#ring.set(entry, at);
      at += entry.length;
      this.#numbers.setUint32(endAt, at);
      endAt += endBytes;
    }
  }

  /** Finds an entry's bytes in the ring. The next `add` may overwrite them. */
  #find(partition: number, offset: number): Uint8Array | undefined {
    const positions = this.#positions.get(partition) ?? [];
    const position = positions[this.#countBefore(positions, offset)];
    if (position === undefined) {
      return undefined;
    }

    const numbers = this.#numbers;
    const start = position % this.#ring.length;
    const index = offset - numbers.getFloat64(start + fields.baseOffset);
    if (index < 0) {
      return undefined;
    }

    const endsAt = start + fields.ends;
    const entriesAt = endsAt + endBytes * numbers.getUint32(start + fields.count);
    const from = index === 0 ? entriesAt : numbers.getUint32(endsAt + endBytes * (index - 1));
    const to = numbers.getUint32(endsAt + endBytes * index);
    return new Uint8Array(numbers.buffer, from, to - from);
  }

  /** Counts the leading batches that are overwritten, or that have only entries before `offset`. */
  #countBefore(positions: readonly number[], offset: number): number {
    return countBefore(positions.length, (index) => this.#endsBefore(positions[index]!, offset));
  }

  #endsBefore(position: number, offset: number): boolean {
    const isOverwritten = position < this.#end - this.#ring.length;
    if (isOverwritten) {
      return true;
    }

    const start = position % this.#ring.length;
    const baseOffset = this.#numbers.getFloat64(start + fields.baseOffset);
    return baseOffset + this.#numbers.getUint32(start + fields.count) <= offset;
  }

  #forgetOverwritten(): void {
    for (const positions of this.#positions.values()) {
      positions.splice(0, this.#countBefore(positions, 0));
    }
  }
}
