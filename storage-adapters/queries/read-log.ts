import { OpenHeads, OpenSegment, type StoredHeads, type StoredSegment } from '../log-segment.ts';
import { retainedChecksum } from '../retained-checksum.ts';
import type { LogRow, ReadLimit, SnapshotManifest } from '../storage-adapter.ts';
import { readMarks } from './partition-rows.ts';
import { type Query, selectFirst } from './query.ts';

export const headColumns = `partition_id as "partition", first_offset as "firstOffset", last_offset as "lastOffset",
  leader_epoch as "leaderEpoch", heads, heads_crc as "headsCrc"`;
export const segmentColumns = `${headColumns}, bodies`;
const place = 'from log_segments where partition_id = ? and last_offset >= ? order by last_offset limit 1';

/** Selects the segment that contains `offset`, or else the next segment. */
export function selectSegment(partition: number, offset: number): Query<StoredSegment | undefined> {
  return selectFirst<StoredSegment>(`select ${segmentColumns} ${place}`, partition, offset);
}

/** Collects rows up to a limit. Takes at least one row, and includes the row that reaches the byte limit. */
class BoundedRows {
  readonly rows: LogRow[] = [];
  #bytes = 0;
  readonly #limit: ReadLimit;

  constructor(limit: ReadLimit) {
    this.#limit = limit;
  }

  get isFull(): boolean {
    return this.rows.length > 0 && (this.rows.length >= this.#limit.rows || this.#bytes >= this.#limit.bytes);
  }

  add(row: LogRow): void {
    this.rows.push(row);
    this.#bytes += row.bytes.length;
  }
}

/** Finds the segment that contains an offset, or else the next segment. Offsets ascend from call to call. */
type FindSegment = (offset: number) => Query<StoredSegment | undefined>;

export function* readRange(
  partition: number,
  { from, until, limit }: { readonly from: number; readonly until: number; readonly limit: ReadLimit },
  find: FindSegment = (offset) => selectSegment(partition, offset),
): Query<LogRow[]> {
  const result = new BoundedRows(limit);
  if ((yield* readMarks(partition)) === undefined) return [];
  for (let next = from; next < until && !result.isFull; ) {
    const segment = yield* find(next);
    if (segment === undefined) break;
    const open = new OpenSegment(segment);
    const end = open.indexOf(until);
    for (let i = open.indexOf(next); i < end && !result.isFull; i++) result.add(open.verifiedRow(i));
    next = segment.lastOffset + 1;
  }
  return result.rows;
}

export function* readRetained(partition: number, from: number, limit: ReadLimit): Query<LogRow[]> {
  const marks = yield* readMarks(partition);
  return marks === undefined ? [] : yield* readRange(partition, { from, until: marks.floor, limit });
}

export function* readOffsets(
  partition: number,
  { offsets, limit }: { readonly offsets: readonly number[]; readonly limit: ReadLimit },
  find: FindSegment = (offset) => selectSegment(partition, offset),
): Query<LogRow[]> {
  const result = new BoundedRows(limit);
  if ((yield* readMarks(partition)) === undefined) return [];
  for (let at = 0; at < offsets.length && !result.isFull; ) {
    const segment = yield* find(offsets[at]!);
    if (segment === undefined) break;
    const open = new OpenSegment(segment);
    for (; at < offsets.length && offsets[at]! <= segment.lastOffset && !result.isFull; at++) {
      const i = open.indexOf(offsets[at]!);
      if (open.offsetAt(i) === offsets[at]) result.add(open.verifiedRow(i));
    }
  }
  return result.rows;
}

/** Calls `visit` for the head of each entry in [from, until), until it returns false. No body is read. */
function* scanHeads(partition: number, from: number, until: number, visit: (heads: OpenHeads, i: number) => boolean) {
  for (let next = from; next < until; ) {
    const segment = yield* selectFirst<StoredHeads>(`select ${headColumns} ${place}`, partition, next);
    if (segment === undefined) return;
    const heads = new OpenHeads(segment);
    const end = heads.indexOf(until);
    for (let i = heads.indexOf(next); i < end; i++) if (!visit(heads, i)) return;
    next = segment.lastOffset + 1;
  }
}

export function* readStreams(partition: number, from: number, until: number, rows: number) {
  const result: { offset: number; stream: number }[] = [];
  if ((yield* readMarks(partition)) === undefined) return result;
  yield* scanHeads(partition, from, until, (heads, i) => {
    result.push({ offset: heads.offsetAt(i), stream: heads.streamAt(i) });
    return result.length < rows;
  });
  return result;
}

/** Summarises [from, until) for comparison with a snapshot's manifest. The bodies were verified on arrival. */
export function* summarizeRows(partition: number, from: number, until: number): Query<SnapshotManifest['retained']> {
  const summary = { rows: 0, bytes: 0, checksum: 0 };
  yield* scanHeads(partition, from, until, (open, i) => {
    summary.rows += 1;
    summary.bytes += open.lengthAt(i);
    summary.checksum = retainedChecksum(summary.checksum, open.offsetAt(i), open.crcAt(i));
    return true;
  });
  return summary;
}
