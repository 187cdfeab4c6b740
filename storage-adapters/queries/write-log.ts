import {
  headsChecksum,
  type LogSegment,
  OpenHeads,
  OpenSegment,
  packRows,
  type StoredSegment,
} from '../log-segment.ts';
import type { PackedBatch } from '../packed-batches.ts';
import type { LogRow } from '../storage-adapter.ts';
import { execute, insertAll, type Query, type SqlValue } from './query.ts';
import { selectSegment } from './read-log.ts';
import { SegmentsAhead } from './segments-ahead.ts';

export function insertBatches(batches: readonly PackedBatch[]): Query<void> {
  return insertSegments(batches.flatMap(({ partition, segments }) => segments.map((s) => segmentValues(partition, s))));
}

export function insertRows(partition: number, rows: readonly LogRow[]): Query<void> {
  return insertSegments(packRows(rows).map((segment) => segmentValues(partition, segment)));
}

export function* deleteFrom(partition: number, end: number): Query<void> {
  const straddling = yield* selectSegment(partition, end);
  if (straddling === undefined) return;
  yield* execute('delete from log_segments where partition_id = ? and last_offset >= ?', partition, end);
  yield* insertRows(
    partition,
    keptRows(straddling, (offset) => offset < end),
  );
}

/** The most bytes that one transaction deletes. All other writes wait for it. */
const deletedBytesMax = 2 * 1024 * 1024;

/**
 * Deletes the entries at these ascending offsets and skips missing ones. Adjacent segments that become empty are
 * deleted in one statement. Stops after `deletedBytesMax` and returns how many offsets are done.
 */
export function* deleteRows(partition: number, offsets: readonly number[]): Query<number> {
  const doomed = new Set(offsets);
  const ahead = SegmentsAhead.headsOnly(partition, { offsets });
  let whole: Neighbours | undefined;
  let at = 0;
  let bytes = 0;
  while (at < offsets.length && bytes < deletedBytesMax) {
    const heads = yield* ahead.reaching(offsets[at]!);
    if (heads === undefined) {
      at = offsets.length;
      break;
    }
    const { firstOffset, lastOffset } = heads;
    const open = new OpenHeads(heads);
    const found = countIn(open, doomed);
    bytes += bytesIn(open);
    while (at < offsets.length && offsets[at]! <= lastOffset) at += 1;
    if (found === open.count && whole?.last === firstOffset - 1) {
      whole = { first: whole.first, last: lastOffset };
    } else if (found === open.count) {
      yield* deleteSegments(partition, whole);
      whole = { first: lastOffset, last: lastOffset };
    } else if (found > 0) {
      yield* rewriteSegment(partition, lastOffset, (offset) => !doomed.has(offset));
    }
  }
  yield* deleteSegments(partition, whole);
  return at;
}

function bytesIn(open: OpenHeads): number {
  let bytes = 0;
  for (let i = 0; i < open.count; i++) bytes += open.lengthAt(i);
  return bytes;
}

function countIn(open: OpenHeads, offsets: ReadonlySet<number>): number {
  let count = 0;
  for (let i = 0; i < open.count; i++) if (offsets.has(open.offsetAt(i))) count += 1;
  return count;
}

/** A run of adjacent segments, given by the `last_offset` of its first and its last segment. */
interface Neighbours {
  readonly first: number;
  readonly last: number;
}

function* deleteSegments(partition: number, neighbours: Neighbours | undefined): Query<void> {
  if (neighbours === undefined) return;
  const { first, last } = neighbours;
  const sql = 'delete from log_segments where partition_id = ? and last_offset between ? and ?';
  yield* execute(sql, partition, first, last);
}

function* rewriteSegment(partition: number, last: number, isKept: (offset: number) => boolean): Query<void> {
  const segment = yield* selectSegment(partition, last);
  yield* deleteSegments(partition, { first: last, last });
  if (segment !== undefined) yield* insertRows(partition, keptRows(segment, isKept));
}

function keptRows(segment: StoredSegment, isKept: (offset: number) => boolean): LogRow[] {
  const open = new OpenSegment(segment);
  const rows: LogRow[] = [];
  for (let i = 0; i < open.count; i++) {
    if (isKept(open.offsetAt(i))) rows.push(open.row(i));
  }
  return rows;
}

function insertSegments(rows: readonly SqlValue[][]): Query<void> {
  return insertAll(
    'log_segments (partition_id, first_offset, last_offset, leader_epoch, heads, bodies, heads_crc)',
    rows,
  );
}

function segmentValues(partition: number, segment: LogSegment): SqlValue[] {
  const { firstOffset, lastOffset, leaderEpoch, heads, bodies } = segment;
  return [partition, firstOffset, lastOffset, leaderEpoch, heads, bodies, headsChecksum(partition, segment)];
}
