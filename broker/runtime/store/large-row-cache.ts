import { ownBufferBytes } from '../../../proto/log/encode-entries.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';

export const largeRowBytes = ownBufferBytes;
/** The cache covers the messages that are usually on their way from a send to a consumer. */
const rowsMax = 64;

interface LargeRow {
  readonly partition: number;
  readonly offset: number;
  readonly buffer: WeakRef<ArrayBufferLike>;
  readonly start: number;
  readonly length: number;
}

/**
 * The latest large entries that were appended, or read from the store. Their readers share one copy
 * until the garbage collector takes it, so the cache keeps no memory in use.
 */
export class LargeRowCache {
  #rows: LargeRow[] = [];

  add(partition: number, rows: readonly ReadRow[]): void {
    for (const { offset, bytes } of rows) {
      const { buffer, byteOffset: start, length } = bytes;
      if (length < largeRowBytes || this.get(partition, offset) !== undefined) {
        continue;
      }
      this.#rows.push({ partition, offset, buffer: new WeakRef(buffer), start, length });
      if (this.#rows.length > rowsMax) {
        this.#rows.shift();
      }
    }
  }

  get(partition: number, offset: number): Uint8Array | undefined {
    const row = this.#rows.findLast((one) => one.offset === offset && one.partition === partition);
    const buffer = row?.buffer.deref();
    return buffer && Buffer.from(buffer, row!.start, row!.length);
  }

  removeFrom(partition: number, from: number): void {
    this.#rows = this.#rows.filter((row) => row.partition !== partition || row.offset < from);
  }
}
