import { Entry, type IEntry } from './log-messages.ts';
import { encodeEach } from './reused-writer.ts';

const slabBytes = 64 * 1024;
let slab = Buffer.alloc(0);
let used = 0;

/** Encodes entries into one shared buffer. The results are safe to keep for a long time. */
export function encodeEntries(entries: readonly IEntry[]): Uint8Array[] {
  return encodeEach(entries, Entry.encode, allocate);
}

/**
 * Allocates from slabs that hold only entries, which are freed in order. With Node's shared pool, each kept entry would
 * pin unrelated data (measured: 2 KiB for an entry of 60 bytes).
 */
function allocate(size: number): Buffer {
  if (size > slabBytes / 4) return Buffer.allocUnsafeSlow(size);
  if (used + size > slab.length) {
    slab = Buffer.allocUnsafeSlow(slabBytes);
    used = 0;
  }
  used += size;
  return slab.subarray(used - size, used);
}
