import { retainedChecksum } from '../../../storage-adapters/retained-checksum.ts';
import type { LogRow, PartitionState, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';

const limit = { rows: 2_000, bytes: 4 * 1024 * 1024 };

/** Reads all rows of a partition in order: the retained rows below the floor, then the log. */
export async function* storedRows(
  storage: StorageAdapter,
  { partition, floor, end }: PartitionState,
): AsyncGenerator<LogRow[]> {
  yield* inPieces(0, (from) => storage.readRetained(partition, from, limit));
  yield* storedLog(storage, partition, floor, end);
}

/** Reads the entries of [start, end), which must be at or above the floor. */
export function storedLog(
  storage: StorageAdapter,
  partition: number,
  start: number,
  end: number,
): AsyncGenerator<LogRow[]> {
  return inPieces(start, async (from) => (from < end ? storage.read(partition, from, end, limit) : []));
}

async function* inPieces(start: number, read: (from: number) => Promise<LogRow[]>): AsyncGenerator<LogRow[]> {
  for (let rows = await read(start); rows.length > 0; rows = await read(rows.at(-1)!.offset + 1)) yield rows;
}

/** A summary of rows. Two stores with equal summaries hold the same rows. */
export interface RowSum {
  readonly rows: number;
  readonly bytes: number;
  readonly checksum: number;
}

export const noRows: RowSum = { rows: 0, bytes: 0, checksum: 0 };

export function addRows(sum: RowSum, rows: readonly LogRow[]): RowSum {
  let { bytes, checksum } = sum;
  for (const row of rows) {
    bytes += row.bytes.length;
    checksum = retainedChecksum(checksum, row.offset, row.crc);
  }
  return { rows: sum.rows + rows.length, bytes, checksum };
}
