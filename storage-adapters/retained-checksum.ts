import { crc32 } from 'node:zlib';
import type { LogRow, SnapshotManifest } from './storage-adapter.ts';

/**
 * Adds one row to the checksum of a snapshot's retained rows. Start with 0 and add the rows in offset order. It is a
 * crc32 over offset (u64) and crc (u32), little-endian. Sender and receiver both compute it.
 */
export function retainedChecksum(checksum: number, offset: number, crc: number): number {
  scratch.setBigUint64(0, BigInt(offset), true);
  scratch.setUint32(8, crc, true);
  return crc32(scratchBytes, checksum);
}

const scratch = new DataView(new ArrayBuffer(12));
const scratchBytes = new Uint8Array(scratch.buffer);

/** A summary of rows. Two stores with equal summaries hold the same rows. */
export type RowSum = SnapshotManifest['retained'];

export const noRows: RowSum = { rows: 0, bytes: 0, checksum: 0 };

export function addRows(sum: RowSum, rows: readonly LogRow[]): RowSum {
  let { bytes, checksum } = sum;
  for (const row of rows) {
    bytes += row.bytes.length;
    checksum = retainedChecksum(checksum, row.offset, row.crc);
  }
  return { rows: sum.rows + rows.length, bytes, checksum };
}
