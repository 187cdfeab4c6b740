import type { StoredHeads, StoredSegment } from '../log-segment.ts';
import { inList, inListLength, padInList, type Query, select, selectFirst } from './query.ts';
import { segmentColumns } from './read-log.ts';

/** About how many bytes are read ahead, estimated from the largest segment of the last fetch. */
const bytesAhead = 512 * 1024;

type Wanted = { readonly offsets: readonly number[] } | { readonly until: number };

/**
 * Prefetches the segments that a read will need, because a round trip costs more than an index lookup. `offsets` must
 * ascend. If they are close together, the whole range is read.
 */
export class SegmentsAhead<Row extends StoredHeads = StoredSegment> {
  readonly #partition: number;
  readonly #columns: string;
  readonly #offsets: readonly number[] | undefined;
  readonly #until: number;
  #fetched: Row[] = [];
  #atOnce = 4;
  /** The average number of offsets per segment in the last fetch. */
  #span = 1;

  constructor(partition: number, wanted: Wanted, columns = segmentColumns) {
    this.#partition = partition;
    this.#columns = columns;
    if ('until' in wanted) {
      this.#until = wanted.until;
      return;
    }
    const [first = 0, last = 0] = [wanted.offsets[0], wanted.offsets.at(-1)];
    this.#until = last + 1;
    if (last - first > 2 * wanted.offsets.length) this.#offsets = wanted.offsets;
  }

  /** Returns the segment that contains `offset`, or the next one. Call it with wanted offsets, in ascending order. */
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
    if (segments.length === 0) return segments;
    const largest = Math.max(...segments.map(bytesOf));
    this.#atOnce = Math.max(1, Math.min(inListLength, Math.floor(bytesAhead / largest)));
    this.#span = (segments.at(-1)!.lastOffset + 1 - segments[0]!.firstOffset) / segments.length;
    return segments;
  }

  /** Fetches the next segments. A condition on `first_offset` has no index and would scan the rest of the log. */
  #fetchRange(offset: number): Query<Row[]> {
    return select<Row>(
      `select ${this.#columns} from log_segments where partition_id = ? and last_offset >= ? order by last_offset limit ?`,
      this.#partition,
      offset,
      Math.min(this.#atOnce, Math.ceil((this.#until - offset) / this.#span)),
    );
  }

  /** Fetches the segments of the next offsets in two steps: first their keys, then the rows. */
  *#fetchScattered(offsets: readonly number[], offset: number): Query<Row[]> {
    const wanted = offsets.slice(offsets.indexOf(offset)).slice(0, this.#atOnce);
    const ends = yield* selectFirst<Record<string, number | null>>(
      `select ${findEnds}`,
      ...padInList(wanted).flatMap((each) => [this.#partition, each]),
    );
    const found = [...new Set(Object.values(ends ?? {}))].filter((end) => end !== null);
    if (found.length === 0) return [];
    const segments = yield* select<Row>(
      `select ${this.#columns} from log_segments where partition_id = ? and last_offset in (${inList})`,
      this.#partition,
      ...padInList(found),
    );
    return segments.sort((a, b) => a.lastOffset - b.lastOffset); // Sorting here is cheaper than `order by`.
  }
}

const bytesOf = ({ heads, bodies }: StoredHeads & Partial<StoredSegment>): number =>
  heads.length + (bodies?.length ?? 0);

// SQL that finds the segment key for each offset. It avoids `min()`: PostgreSQL would plan that as a full scan while
// the table is small, and keep the plan.
const findEnds = Array.from(
  { length: inListLength },
  (_, i) =>
    `(select last_offset from log_segments where partition_id = ? and last_offset >= ? order by last_offset limit 1) as "end${i}"`,
).join(', ');
