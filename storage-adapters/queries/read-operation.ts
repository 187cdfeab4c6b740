import { sql } from '../generated/sql.ts';
import { OpenHeads, OpenSegment, type StoredHeads, type StoredSegment } from '../log-segment.ts';
import { type RowSum, retainedChecksum } from '../retained-checksum.ts';
import type { LogRow, ReadLimit } from '../storage-adapter.ts';
import { loadCheckpoint, readBlocks } from './checkpoint-rows.ts';
import { readMarks, readState } from './partition-rows.ts';
import { inListLength, padInList, type Query, select, selectFirst } from './query.ts';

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
 * The statements of one read transaction on a database server. Log segments are prefetched to save
 * round trips.
 */
export function performReadAhead(operation: ReadOperation): Query<ReadResult> {
  const { kind, partition } = operation;
  if (kind === 'streams' || kind === 'summary') {
    const heads = new SegmentsAhead<StoredHeads>(partition, operation, sql.readHeads);
    const findHeads = (offset: number) => heads.reaching(offset);
    return kind === 'streams'
      ? readStreams(partition, operation, findHeads)
      : summarizeRows(partition, operation, findHeads);
  }

  if (kind !== 'range' && kind !== 'offsets') {
    return performRead(operation);
  }
  const ahead = new SegmentsAhead(partition, operation);
  const find = (offset: number) => ahead.reaching(offset);
  return kind === 'range'
    ? readRange(partition, operation, find)
    : readOffsets(partition, operation, find);
}

type Range = { readonly from: number; readonly until: number };

/** Selects the segment that contains `offset`, or else the next segment. */
export function selectSegment(partition: number, offset: number): Query<StoredSegment | undefined> {
  return selectFirst<StoredSegment>(sql.readSegments.first({ partition, offset }));
}

/**
 * Collects rows up to a limit. Takes at least one row, and includes the row that reaches the byte
 * limit.
 */
class BoundedRows {
  readonly rows: LogRow[] = [];
  #bytes = 0;
  readonly #limit: ReadLimit;

  constructor(limit: ReadLimit) {
    this.#limit = limit;
  }

  get isFull(): boolean {
    return (
      this.rows.length > 0 &&
      (this.rows.length >= this.#limit.rows || this.#bytes >= this.#limit.bytes)
    );
  }

  add(row: LogRow): void {
    this.rows.push(row);
    this.#bytes += row.bytes.length;
  }
}

/**
 * Finds the segment that contains an offset, or else the next segment. Offsets ascend from call to
 * call.
 */
type FindSegment = (offset: number) => Query<StoredSegment | undefined>;

function* readRange(
  partition: number,
  { from, until, limit }: Range & { readonly limit: ReadLimit },
  find: FindSegment = (offset) => selectSegment(partition, offset),
): Query<LogRow[]> {
  const result = new BoundedRows(limit);
  if ((yield* readMarks(partition)) === undefined) {
    return [];
  }
  for (let next = from; next < until && !result.isFull; ) {
    const segment = yield* find(next);
    if (segment === undefined) {
      break;
    }
    const open = new OpenSegment(segment);
    const end = open.indexOf(until);
    for (let i = open.indexOf(next); i < end && !result.isFull; i++) {
      result.add(open.verifiedRow(i));
    }
    next = segment.lastOffset + 1;
  }
  return result.rows;
}

function* readRetained(
  partition: number,
  { from, limit }: { from: number; limit: ReadLimit },
): Query<LogRow[]> {
  const marks = yield* readMarks(partition);
  return marks === undefined
    ? []
    : yield* readRange(partition, { from, until: marks.floor, limit });
}

function* readOffsets(
  partition: number,
  { offsets, limit }: { readonly offsets: readonly number[]; readonly limit: ReadLimit },
  find: FindSegment = (offset) => selectSegment(partition, offset),
): Query<LogRow[]> {
  const result = new BoundedRows(limit);
  if ((yield* readMarks(partition)) === undefined) {
    return [];
  }
  for (let at = 0; at < offsets.length && !result.isFull; ) {
    const segment = yield* find(offsets[at]!);
    if (segment === undefined) {
      break;
    }
    const open = new OpenSegment(segment);
    for (; at < offsets.length && offsets[at]! <= segment.lastOffset && !result.isFull; at++) {
      const i = open.indexOf(offsets[at]!);
      if (open.offsetAt(i) === offsets[at]) {
        result.add(open.verifiedRow(i));
      }
    }
  }
  return result.rows;
}

/** Like `FindSegment`, but without the bodies of the entries. */
type FindHeads = (offset: number) => Query<StoredHeads | undefined>;

const headsOneByOne =
  (partition: number): FindHeads =>
  (offset) =>
    selectFirst<StoredHeads>(sql.readHeads.first({ partition, offset }));

/**
 * Calls `visit` for the header of each log entry in [from, until), until it returns false. No body
 * is read.
 */
function* scanHeads(
  find: FindHeads,
  from: number,
  until: number,
  visit: (heads: OpenHeads, i: number) => boolean,
) {
  for (let next = from; next < until; ) {
    const segment = yield* find(next);
    if (segment === undefined) {
      return;
    }
    const heads = new OpenHeads(segment);
    const end = heads.indexOf(until);
    for (let i = heads.indexOf(next); i < end; i++) {
      if (!visit(heads, i)) {
        return;
      }
    }
    next = segment.lastOffset + 1;
  }
}

function* readStreams(
  partition: number,
  { from, until, rows }: Range & { readonly rows: number },
  find = headsOneByOne(partition),
) {
  const result: { offset: number; stream: number }[] = [];
  if ((yield* readMarks(partition)) === undefined) {
    return result;
  }
  yield* scanHeads(find, from, until, (heads, i) => {
    result.push({ offset: heads.offsetAt(i), stream: heads.streamAt(i) });
    return result.length < rows;
  });
  return result;
}

/**
 * Counts and checksums the log entries in [from, until) to verify a snapshot. Bodies were verified
 * on arrival.
 */
function* summarizeRows(
  partition: number,
  { from, until }: Range,
  find = headsOneByOne(partition),
): Query<RowSum> {
  const summary = { rows: 0, bytes: 0, checksum: 0 };
  yield* scanHeads(find, from, until, (open, i) => {
    summary.rows += 1;
    summary.bytes += open.lengthAt(i);
    summary.checksum = retainedChecksum(summary.checksum, open.offsetAt(i), open.crcAt(i));
    return true;
  });
  return summary;
}

/**
 * The target size of one prefetch of log segments, estimated from the largest segment of the last
 * fetch.
 */
const bytesAhead = 512 * 1024;

type Wanted = { readonly offsets: readonly number[] } | { readonly until: number };

/**
 * Prefetches the log segments that a read will need, to save database round trips. The wanted
 * offsets must ascend.
 */
export class SegmentsAhead<Row extends StoredHeads = StoredSegment> {
  readonly #partition: number;
  readonly #read: typeof sql.readSegments;
  readonly #offsets: readonly number[] | undefined;
  readonly #until: number;
  #fetched: Row[] = [];
  #atOnce = 4;
  /**
   * The average number of log offsets that one table row covered in the last query. It sizes the
   * next query.
   */
  #span = 1;

  constructor(partition: number, wanted: Wanted, read = sql.readSegments) {
    this.#partition = partition;
    this.#read = read;
    if ('until' in wanted) {
      this.#until = wanted.until;
      return;
    }
    const first = wanted.offsets[0] ?? 0;
    const last = wanted.offsets.at(-1) ?? 0;
    this.#until = last + 1;
    if (last - first > 2 * wanted.offsets.length) {
      this.#offsets = wanted.offsets;
    }
  }

  /**
   * Returns the segment that contains `offset`, or the next one. Call it with wanted offsets, in
   * ascending order.
   */
  *reaching(offset: number): Query<Row | undefined> {
    const next = this.#fetched.findIndex(({ lastOffset }) => lastOffset >= offset);
    this.#fetched = next < 0 ? yield* this.#fetch(offset) : this.#fetched.slice(next);
    return this.#fetched[0];
  }

  *#fetch(offset: number): Query<Row[]> {
    const segments =
      this.#offsets === undefined
        ? yield* this.#fetchRange(offset)
        : yield* this.#fetchScattered(this.#offsets, offset);
    if (segments.length === 0) {
      return segments;
    }
    const largest = Math.max(...segments.map(bytesOf));
    this.#atOnce = Math.max(1, Math.min(inListLength, Math.floor(bytesAhead / largest)));
    this.#span = (segments.at(-1)!.lastOffset + 1 - segments[0]!.firstOffset) / segments.length;
    return segments;
  }

  /** Fetches a batch of consecutive log segments from `offset` on. */
  #fetchRange(offset: number): Query<Row[]> {
    const limit = Math.min(this.#atOnce, Math.ceil((this.#until - offset) / this.#span));
    return select<Row>(this.#read.some({ partition: this.#partition, offset, limit }));
  }

  /**
   * Fetches a batch of the log segments that hold the far-apart `offsets`, beginning at `offset`.
   */
  *#fetchScattered(offsets: readonly number[], offset: number): Query<Row[]> {
    const wanted = offsets.slice(offsets.indexOf(offset)).slice(0, this.#atOnce);
    const ends = yield* selectFirst<Record<string, number | null>>(
      sql.readSegmentEnds({ partition: this.#partition, offsets: padInList(wanted) }),
    );
    const found = [...new Set(Object.values(ends ?? {}))].filter((end) => end !== null);
    if (found.length === 0) {
      return [];
    }
    const segments = yield* select<Row>(
      this.#read.endingAt({ partition: this.#partition, ends: padInList(found) }),
    );
    // Sorting here is cheaper than `order by`.
    return segments.sort((a, b) => a.lastOffset - b.lastOffset);
  }
}

const bytesOf = ({ heads, bodies }: StoredHeads & Partial<StoredSegment>): number =>
  heads.length + (bodies?.length ?? 0);
