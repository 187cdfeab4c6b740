/**
 * Consecutive entries of one leader epoch, column by column, as they are stored and replicated.
 * Never empty.
 */
export interface RowBatch {
  readonly baseOffset: number;
  /** The epoch in which the entries were appended. The sender's own epoch may be higher. */
  readonly leaderEpoch: number;
  /** Id of the queue or topic of each message, 0 for other entries. */
  readonly streams: readonly number[];
  readonly entries: readonly Uint8Array[];
  readonly crcs: readonly number[];
}

/** The offset after the last entry. */
export function batchEndOf({ baseOffset, entries }: RowBatch): number {
  return baseOffset + entries.length;
}

export function batchBytesOf({ entries }: RowBatch): number {
  let bytes = 0;
  for (const { length } of entries) {
    bytes += length;
  }
  return bytes;
}

/** The part of a batch from offset `from` on, or undefined if that part is empty. */
export function rowsFrom(batch: RowBatch, from: number): RowBatch | undefined {
  if (from <= batch.baseOffset) {
    return batch;
  }
  return slice(batch, from - batch.baseOffset, batch.entries.length);
}

/** The part of a batch before offset `end`, or undefined if that part is empty. */
export function rowsBefore(batch: RowBatch, end: number): RowBatch | undefined {
  return end >= batchEndOf(batch) ? batch : slice(batch, 0, end - batch.baseOffset);
}

function slice(batch: RowBatch, start: number, end: number): RowBatch | undefined {
  if (start >= end) {
    return undefined;
  }
  return {
    baseOffset: batch.baseOffset + start,
    leaderEpoch: batch.leaderEpoch,
    streams: batch.streams.slice(start, end),
    entries: batch.entries.slice(start, end),
    crcs: batch.crcs.slice(start, end),
  };
}

interface StoredRow {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly stream: number;
  readonly crc: number;
  readonly bytes: Uint8Array;
}

/**
 * Groups stored log entries into one batch per leader epoch. Starts at offset `from` and stops at
 * the first gap.
 */
export function toBatches(rows: readonly StoredRow[], from: number): RowBatch[] {
  const consecutive = rows.filter(({ offset }, index) => offset === from + index);
  return [...Map.groupBy(consecutive, (row) => row.leaderEpoch)].map(([leaderEpoch, group]) => ({
    baseOffset: group[0]!.offset,
    leaderEpoch,
    streams: group.map((row) => row.stream),
    entries: group.map((row) => row.bytes),
    crcs: group.map((row) => row.crc),
  }));
}
