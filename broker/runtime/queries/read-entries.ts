import { Entry, type IEntry } from '../../../proto/log-messages.ts';
import type { QuerySource } from './query-source.ts';

const readAtOnce = { rows: 500, bytes: 8 * 1024 * 1024 };

/** Reads the entries at these offsets in ascending order and skips missing ones. Slices limit the memory used. */
export async function* readEntries(
  { partition, storage }: Pick<QuerySource, 'partition' | 'storage'>,
  offsets: Iterable<number>,
): AsyncGenerator<{ readonly offset: number; readonly entry: IEntry }> {
  let left = [...new Set(offsets)].sort((a, b) => a - b);
  while (left.length > 0) {
    const rows = await storage.readOffsets(partition, left, readAtOnce);
    for (const { offset, bytes } of rows) yield { offset, entry: Entry.decode(bytes) };
    const last = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
    left = left.filter((offset) => offset > last);
  }
}
