import type {
  LogRow,
  PartitionState,
  StorageAdapter,
} from '../../../storage-adapters/storage-adapter.ts';

const limit = { rows: 2_000, bytes: 4 * 1024 * 1024 };

/**
 * Reads all stored log entries of a partition in order: first the ones that compaction kept, then
 * the complete tail.
 */
export async function* storedRows(
  storage: StorageAdapter,
  { partition, floor, end }: PartitionState,
): AsyncGenerator<LogRow[]> {
  yield* inPieces(0, (from) => storage.readRetained(partition, from, limit));
  yield* storedLog(storage, partition, floor, end);
}

/** Reads a partition's stored log entries at offsets [start, end), in batches of at most `size`. */
export function storedLog(
  storage: StorageAdapter,
  partition: number,
  start: number,
  end: number,
  size = limit,
) {
  return inPieces(start, async (from) =>
    from < end ? storage.read(partition, from, end, size) : [],
  );
}

async function* inPieces(
  start: number,
  read: (from: number) => Promise<LogRow[]>,
): AsyncGenerator<LogRow[]> {
  for (let rows = await read(start); rows.length > 0; rows = await read(rows.at(-1)!.offset + 1)) {
    yield rows;
  }
}
