// Selects of many log segments in few round trips, each with a limit in bytes.
//
// The problem. A round trip to a database server costs more than a thousand small rows, so a read
// should ask for many rows at once. But any row may hold a message of 4 MiB, and the SQL cannot
// leave it out cheaply: InnoDB reads a whole blob to find its length.
//
// The solution. A read first selects the heads of the segments, which give the length of each body.
// A segment has at most 4,000 bytes or a single entry, so its heads never exceed 4,000 bytes. A
// limit on their rows is therefore a limit on the bytes. The read then selects the whole segments
// by key, in batches of a known size.
import { countBefore } from '../../proto/shared/binary-search.ts';
import { sql } from '../generated/sql.ts';
import { type StoredHeads, type StoredSegment, segmentBytesOf } from '../log-segment.ts';
import { selectEach } from './batched-selects.ts';
import { inLists, type Query, type Statement } from './query.ts';

/** The most segments whose heads one round trip fetches. They have less than 4 MiB. */
const headsMax = 1_024;
/** The most bytes of segments that one round trip fetches, unless a single segment is larger. */
const batchBytesMax = 2 * 1024 * 1024;

/** Ascending offsets, or about `rows` consecutive entries below `until`. */
export type WantedEntries =
  { readonly offsets: readonly number[] } | { readonly until: number; readonly rows: number };

/** Fetches the heads of the log segments that hold the wanted entries, many in a round trip. */
export class HeadsPrefetcher {
  readonly #partition: number;
  readonly #read: typeof sql.readHeads;
  readonly #segmentsMax: number;
  /** The wanted offsets, if they lie too far apart to fetch all segments between them. */
  readonly #scattered: readonly number[] | undefined;
  readonly #until: number;
  /** The number of offsets that the next range covers. It grows, because a pruned log has gaps. */
  #span: number;
  #fetched: StoredHeads[] = [];
  #next = 0;

  constructor(
    partition: number,
    wanted: WantedEntries,
    { read = sql.readHeads, segmentsMax = headsMax } = {},
  ) {
    this.#partition = partition;
    this.#read = read;
    this.#segmentsMax = Math.min(segmentsMax, headsMax);
    if ('until' in wanted) {
      this.#until = wanted.until;
      this.#span = Math.max(1, wanted.rows);
      return;
    }

    const { offsets } = wanted;
    this.#until = (offsets.at(-1) ?? 0) + 1;
    this.#span = this.#until - (offsets[0] ?? 0);
    if (this.#span > 2 * offsets.length) {
      this.#scattered = offsets;
    }
  }

  /**
   * Returns the heads of the segment that contains `offset`, or of the next one. Call it with
   * wanted offsets, in ascending order.
   */
  *reaching(offset: number): Query<StoredHeads | undefined> {
    while (this.#next < this.#fetched.length && this.#fetched[this.#next]!.lastOffset < offset) {
      this.#next += 1;
    }

    if (this.#next === this.#fetched.length) {
      this.#next = 0;
      this.#fetched =
        this.#scattered === undefined
          ? yield* this.#fetchRange(offset)
          : yield* this.#fetchScattered(this.#scattered, offset);
    }
    return this.#fetched[this.#next];
  }

  /** Fetches the segments that end inside the next range, and the one that reaches its end. */
  *#fetchRange(offset: number): Query<StoredHeads[]> {
    const partition = this.#partition;
    const limit = this.#segmentsMax;
    const last = Math.min(this.#until, offset + this.#span) - 1;
    this.#span *= 4;

    const [inside = [], atEnd = []] = yield* selectEach<StoredHeads>([
      this.#read.endingBefore({ partition, offset, last, limit }),
      this.#read.first({ partition, offset: last }),
    ]);
    return inside.length === limit ? inside : [...inside, ...atEnd];
  }

  /** Looks up the key of the segment for each of the next offsets, and fetches those segments. */
  *#fetchScattered(offsets: readonly number[], offset: number): Query<StoredHeads[]> {
    const partition = this.#partition;
    const first = countBefore(offsets.length, (index) => offsets[index]! < offset);
    const lists = [...inLists(offsets.slice(first, first + this.#segmentsMax))];
    const found = yield* selectEach<Record<string, number | null>>(
      lists.map((list) => sql.readSegmentEnds({ partition, offsets: list })),
    );

    const ends = new Set(found.flat().flatMap((row) => Object.values(row)));
    const existing = [...ends].filter((end) => end !== null);
    return yield* selectEndingAt(this.#read.endingAt, partition, existing);
  }
}

/**
 * Selects the whole segments that have these ascending heads, and passes each to `visit`. Only one
 * batch of them is in memory at a time.
 */
export function* visitSegments(
  heads: readonly StoredHeads[],
  visit: (segment: StoredSegment) => void,
): Query<void> {
  for (const batch of batchesOf(heads)) {
    const { partition } = batch[0]!;
    const ends = batch.map(({ lastOffset }) => lastOffset);
    const segments = yield* selectEndingAt<StoredSegment>(
      sql.readSegments.endingAt,
      partition,
      ends,
    );
    segments.forEach(visit);
  }
}

function* batchesOf(segments: readonly StoredHeads[]): Generator<StoredHeads[]> {
  let batch: StoredHeads[] = [];
  let bytes = 0;
  for (const heads of segments) {
    const size = segmentBytesOf(heads);
    if (batch.length > 0 && bytes + size > batchBytesMax) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(heads);
    bytes += size;
  }

  if (batch.length > 0) {
    yield batch;
  }
}

/** Selects the segments with these last offsets in one round trip, and sorts them. */
function* selectEndingAt<Row extends StoredHeads>(
  statementOf: (key: { partition: number; ends: number[] }) => Statement,
  partition: number,
  lastOffsets: readonly number[],
): Query<Row[]> {
  const selects = [...inLists(lastOffsets)].map((ends) => statementOf({ partition, ends }));
  const segments = (yield* selectEach<Row>(selects)).flat();
  // Sorting here is cheaper than `order by`.
  return segments.sort((a, b) => a.lastOffset - b.lastOffset);
}
