import { crc32 } from 'node:zlib';
import type { LogRow, SnapshotManifest } from './storage-adapter.ts';

/**
 * Adds one log entry to the checksum over the pruned part of a snapshot's log. Start with 0 and add
 * in offset order. It is a crc32 over offset (u64) and crc (u32), little-endian. Sender and
 * receiver both compute it.
 */
export function retainedChecksum(checksum: number, offset: number, crc: number): number {
  scratch.setBigUint64(0, BigInt(offset), true);
  scratch.setUint32(8, crc, true);
  return crc32(scratchBytes, checksum);
}

const scratch = new DataView(new ArrayBuffer(12));
const scratchBytes = new Uint8Array(scratch.buffer);

/**
 * The count, size and checksum of log entries, used to verify that two stores hold the same ones.
 */
export type RowSummary = SnapshotManifest['retained'];

export const emptyRowSummary: RowSummary = { rows: 0, bytes: 0, checksum: 0 };

export function addRows(sum: RowSummary, rows: readonly LogRow[]): RowSummary {
  let { bytes, checksum } = sum;
  for (const row of rows) {
    bytes += row.bytes.length;
    checksum = retainedChecksum(checksum, row.offset, row.crc);
  }
  return { rows: sum.rows + rows.length, bytes, checksum };
}
