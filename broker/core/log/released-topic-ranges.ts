export type OffsetRange = readonly [from: number, to: number];

/**
 * Offsets are recorded in blocks of this size, so that scattered releases take little memory and
 * few reads.
 */
const blockOffsets = 64;
/**
 * A longer list is merged. If more than half of this number remains, the closest ranges are joined.
 */
const rangesMax = 2_048;

/**
 * The parts of a log in which topic messages were released. They may overlap, and may cover more
 * than was added.
 */
export class ReleasedTopicRanges {
  #ranges: OffsetRange[] = [];

  add(from: number, to: number): void {
    const start = from - (from % blockOffsets);
    const end = Math.ceil(to / blockOffsets) * blockOffsets;
    const last = this.#ranges.at(-1);
    if (last !== undefined && last[0] <= start && end <= last[1]) {
      return;
    }
    if (this.#ranges.push([start, end]) <= rangesMax) {
      return;
    }
    for (let gap = 0; this.#ranges.length > rangesMax / 2; gap = gap * 4 + blockOffsets) {
      this.#ranges = merged(this.#ranges, gap);
    }
  }

  has(offset: number): boolean {
    return this.#ranges.some(([from, to]) => from <= offset && offset < to);
  }

  /** Returns the ranges, ascending and disjoint, and forgets them. */
  take(): OffsetRange[] {
    return merged(this.#ranges.splice(0), 0);
  }
}

/** Sorts ranges, and joins those that are at most `gap` offsets apart. */
function merged(ranges: readonly OffsetRange[], gap: number): OffsetRange[] {
  const result: [number, number][] = [];
  for (const [from, to] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const last = result.at(-1);
    if (last !== undefined && from <= last[1] + gap) {
      last[1] = Math.max(last[1], to);
    } else {
      result.push([from, to]);
    }
  }
  return result;
}
