import { streamOfEntry } from '../../../proto/log/encode-entries.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource, readAtOnce } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';

/** Reads the messages at some offsets that belong to a queue, and have not ended. */
export async function readUnfinished(
  source: QuerySource,
  { group, offsets }: QueryOf<'unfinished'>,
): Promise<QueryResults['unfinished']> {
  const queue = groupIn(source, group);
  const { highWatermark } = source.log;
  const retained = offsets.filter((offset) => offset < highWatermark && queue.isRetained(offset));

  const rows: ReadRow[] = [];
  let bytes = 0;
  for await (const row of new TimeSlicedReader(source).rows(retained)) {
    if (streamOfEntry(row.bytes) === group) {
      rows.push(row);
    }
    bytes += row.bytes.length;
    if (bytes >= readAtOnce.bytes) {
      return { rows, next: row.offset + 1 };
    }
  }
  return { rows, next: undefined };
}
