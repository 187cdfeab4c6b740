import { sql } from '../generated/sql.ts';
import {
  SegmentHeadsReader,
  SegmentReader,
  type StoredHeads,
  type StoredSegment,
} from '../log-segment.ts';
import { type RowSummary, retainedChecksum } from '../retained-checksum.ts';
import type { LogRow, ReadLimit } from '../storage-adapter.ts';
import { HeadsPrefetcher, visitSegments, type WantedEntries } from './batched-segment-reads.ts';
import { runQueriesTogether } from './batched-selects.ts';
import { loadCheckpoint, readBlocks } from './checkpoint-rows.ts';
import { readPartitionOffsets, readState } from './partition-rows.ts';
import { type Query, selectFirst } from './query.ts';

/** Maps each kind of store read to the function that generates its SQL statements. */
const reads = {
  state: readState,
  range: readRange,
  offsets: readOffsets,
  retained: readRetained,
  streams: readStreams,
  summary: summarizeRows,
  checkpoint: loadCheckpoint,
  blocks: readBlocks,
};

export type ReadKind = keyof typeof reads;
type Fields<Read> = Read extends (partition: number, fields: infer Taken) => unknown
  ? Taken
  : never;
type Operations = {
  [Kind in ReadKind]: { kind: Kind; partition: number } & Fields<(typeof reads)[Kind]>;
};
/**
 * A request to read. Requests and results are plain data, because they may go to another thread.
 */
export type ReadOperation = Operations[ReadKind];
export type ReadResult<Kind extends ReadKind = ReadKind> = ResultOf<
  ReturnType<(typeof reads)[Kind]>
>;
type ResultOf<Read> = Read extends Query<infer Result> ? Result : never;

/** The statements of one read transaction. */
export function performRead(operation: ReadOperation): Query<ReadResult> {
  return reads[operation.kind](operation.partition, operation as never);
}

/**
 * The statements of one read transaction on a database server. Log segments are fetched in batches
 * to save round trips.
 */
export function performReadAhead(operation: ReadOperation): Query<ReadResult> {
  const { partition } = operation;
  switch (operation.kind) {
    case 'range':
      return readRange(partition, operation, readInBatches);
    case 'offsets':
      return readOffsets(partition, operation, readInBatches);
    case 'retained':
      return readRetained(partition, operation, readInBatches);
    case 'streams':
      return readStreams(partition, operation, headsAhead(partition, operation));
    case 'summary': {
      const wanted = { until: operation.until, rows: operation.until - operation.from };
      return summarizeRows(partition, operation, headsAhead(partition, wanted));
    }
    default:
      return performRead(operation);
  }
}

type Range = { readonly from: number; readonly until: number };

/** Selects the segment that contains `offset`, or else the next segment. */
export function selectSegment(partition: number, offset: number): Query<StoredSegment | undefined> {
  return selectFirst<StoredSegment>(sql.readSegments.first({ partition, offset }));
}

/**
 * Counts entries up to a limit. Takes at least one entry, and includes the entry that reaches the
 * byte limit.
 */
class Tally {
  bytes = 0;
  #rows = 0;
  readonly #limit: ReadLimit;

  constructor(limit: ReadLimit) {
    this.#limit = limit;
  }

  /** Counts an entry of this size. Returns whether there is capacity for another one. */
  add(bytes: number): boolean {
    this.#rows += 1;
    this.bytes += bytes;
    return this.#rows < this.#limit.rows && this.bytes < this.#limit.bytes;
  }
}

/**
 * Opens the segment that contains an offset, or else the next segment. Offsets ascend from call to
 * call.
 */
type Find<Open extends SegmentHeadsReader> = (offset: number) => Query<Open | undefined>;

/** Takes entry `i` of a segment. Returns whether the scan goes on. */
type Visit<Open extends SegmentHeadsReader> = (open: Open, i: number) => boolean;

/** Opens the row that a query finds, if there is one. */
function* opened<Row, Open>(
  query: Query<Row | undefined>,
  Opened: new (row: Row) => Open,
): Query<Open | undefined> {
  const row = yield* query;
  return row === undefined ? undefined : new Opened(row);
}

function segmentsOneByOne(partition: number): Find<SegmentReader> {
  return (offset) => opened(selectSegment(partition, offset), SegmentReader);
}

function headsOneByOne(partition: number): Find<SegmentHeadsReader> {
  return (offset) =>
    opened(
      selectFirst<StoredHeads>(sql.readHeads.first({ partition, offset })),
      SegmentHeadsReader,
    );
}

/** Open heads that keep the row from which they were opened. */
class KeptHeads extends SegmentHeadsReader {
  readonly stored: StoredHeads;

  constructor(stored: StoredHeads) {
    super(stored);
    this.stored = stored;
  }
}

function headsAhead(partition: number, wanted: WantedEntries): Find<KeptHeads> {
  const ahead = new HeadsPrefetcher(partition, wanted);
  return (offset) => opened(ahead.reaching(offset), KeptHeads);
}

/** Visits each log entry in [from, until). */
function* scanRange<Open extends SegmentHeadsReader>(
  find: Find<Open>,
  { from, until }: Range,
  visit: Visit<Open>,
): Query<void> {
  for (let next = from; next < until;) {
    const open = yield* find(next);
    if (open === undefined) {
      return;
    }

    const end = open.indexOf(until);
    for (let i = open.indexOf(next); i < end; i++) {
      if (!visit(open, i)) {
        return;
      }
    }
    next = lastOffsetOf(open) + 1;
  }
}

/** Visits the log entries at these ascending offsets, and skips missing ones. */
function* scanOffsets<Open extends SegmentHeadsReader>(
  find: Find<Open>,
  offsets: readonly number[],
  visit: Visit<Open>,
): Query<void> {
  for (let at = 0; at < offsets.length;) {
    const open = yield* find(offsets[at]!);
    if (open === undefined) {
      return;
    }

    for (const last = lastOffsetOf(open); at < offsets.length && offsets[at]! <= last; at++) {
      const i = open.indexOf(offsets[at]!);
      if (open.offsetAt(i) === offsets[at] && !visit(open, i)) {
        return;
      }
    }
  }
}

const lastOffsetOf = (open: SegmentHeadsReader): number => open.offsetAt(open.count - 1);

/** A read of entries with their bodies. */
interface RowsRead {
  readonly partition: number;
  readonly wanted: WantedEntries;
  readonly limit: ReadLimit;
  /** Visits the wanted entries. */
  scan<Open extends SegmentHeadsReader>(find: Find<Open>, visit: Visit<Open>): Query<void>;
}

/** Reads entries with one select for each segment. */
function* readOneByOne({ partition, limit, scan }: RowsRead): Query<LogRow[]> {
  const rows: LogRow[] = [];
  if ((yield* readPartitionOffsets(partition)) === undefined) {
    return rows;
  }

  const tally = new Tally(limit);
  yield* scan(segmentsOneByOne(partition), (open, i) => {
    rows.push(open.verifiedRow(i));
    return tally.add(open.lengthAt(i));
  });
  return rows;
}

/**
 * Chooses the entries by their heads, and then selects only their segments. The entries are copied
 * into one buffer, because a view would keep its segment and the driver's packet alive.
 */
function* readInBatches(read: RowsRead): Query<LogRow[]> {
  const [partitionOffsets, chosen] = yield* runQueriesTogether([
    readPartitionOffsets(read.partition),
    chooseEntries(read),
  ]);
  if (partitionOffsets === undefined) {
    return [];
  }

  const rows: LogRow[] = [];
  const buffer = new Uint8Array(chosen.bytes);
  let end = 0;
  yield* visitSegments(chosen.segments, (segment) => {
    const open = new SegmentReader(segment);
    for (const i of chosen.indexes.get(segment.lastOffset)!) {
      const row = open.verifiedRow(i);
      const bytes = buffer.subarray(end, end + row.bytes.length);
      bytes.set(row.bytes);
      end += bytes.length;
      rows.push({ ...row, bytes });
    }
  });
  return rows;
}

interface ChosenEntries {
  readonly segments: readonly StoredHeads[];
  /** The indexes of the entries in each segment, by the segment's last offset. */
  readonly indexes: ReadonlyMap<number, readonly number[]>;
  readonly bytes: number;
}

/** Finds the entries that fit the limit of a read. No body is read. */
function* chooseEntries({ partition, wanted, limit, scan }: RowsRead): Query<ChosenEntries> {
  const segments: StoredHeads[] = [];
  const indexes = new Map<number, number[]>();
  const tally = new Tally(limit);

  yield* scan(headsAhead(partition, wanted), (open, i) => {
    const { lastOffset } = open.stored;
    if (!indexes.has(lastOffset)) {
      segments.push(open.stored);
      indexes.set(lastOffset, []);
    }
    indexes.get(lastOffset)!.push(i);
    return tally.add(open.lengthAt(i));
  });
  return { segments, indexes, bytes: tally.bytes };
}

function readRange(
  partition: number,
  range: Range & { readonly limit: ReadLimit },
  read = readOneByOne,
): Query<LogRow[]> {
  const { until, limit } = range;
  const wanted = { until, rows: limit.rows };
  return read({ partition, wanted, limit, scan: (find, visit) => scanRange(find, range, visit) });
}

function readOffsets(
  partition: number,
  { offsets, limit }: { readonly offsets: readonly number[]; readonly limit: ReadLimit },
  read = readOneByOne,
): Query<LogRow[]> {
  const wanted = { offsets };
  return read({
    partition,
    wanted,
    limit,
    scan: (find, visit) => scanOffsets(find, offsets, visit),
  });
}

function* readRetained(
  partition: number,
  { from, limit }: { from: number; limit: ReadLimit },
  read = readOneByOne,
): Query<LogRow[]> {
  const partitionOffsets = yield* readPartitionOffsets(partition);
  return partitionOffsets === undefined
    ? []
    : yield* readRange(partition, { from, until: partitionOffsets.floor, limit }, read);
}

function* readStreams(
  partition: number,
  range: Range & { readonly rows: number },
  find = headsOneByOne(partition),
) {
  const result: { offset: number; stream: number }[] = [];
  if ((yield* readPartitionOffsets(partition)) === undefined) {
    return result;
  }
  yield* scanRange(find, range, (heads, i) => {
    result.push({ offset: heads.offsetAt(i), stream: heads.streamAt(i) });
    return result.length < range.rows;
  });
  return result;
}

/**
 * Counts and checksums the log entries in [from, until) to verify a snapshot. Bodies were verified
 * on arrival.
 */
function* summarizeRows(
  partition: number,
  range: Range,
  find = headsOneByOne(partition),
): Query<RowSummary> {
  const summary = { rows: 0, bytes: 0, checksum: 0 };
  yield* scanRange(find, range, (open, i) => {
    summary.rows += 1;
    summary.bytes += open.lengthAt(i);
    summary.checksum = retainedChecksum(summary.checksum, open.offsetAt(i), open.crcAt(i));
    return true;
  });
  return summary;
}
