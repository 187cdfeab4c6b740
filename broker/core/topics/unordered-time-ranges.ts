import type { TopicState } from '../../../proto/log/protobuf-types.ts';

type Stored = ReturnType<typeof TopicState.decode>['timeOrder'];

/** The offsets [from, until) of a topic. None of their messages is later than `latestAt`. */
interface Range {
  readonly from: number;
  readonly until: number;
  readonly latestAt: number;
}

/** The most ranges of a topic. Beyond it, neighbours are merged. */
const rangesMax = 64;
/** The `latestAt` of messages that a checkpoint below feature level 10 has covered. */
const unknown = Number.MAX_SAFE_INTEGER;

/**
 * The ranges in which a topic's publish times may not ascend, such as after a clock was set back.
 * Outside them, no message is later than the next one, so a binary search finds a time.
 *
 * The ranges are no part of the replicated state: one replica may know more than another.
 */
export class UnorderedTimeRanges {
  #ranges: Range[] = [];

  /** Records that the message at this offset is later than the next one. */
  recordPeak(offset: number, at: number): void {
    if (offset >= (this.#ranges.at(-1)?.until ?? 0)) {
      this.#ranges.push({ from: offset, until: offset + 1, latestAt: at });
      this.#limit();
    }
  }

  /** The offset at which a binary search for a time must end. Undefined if it has no limit. */
  searchLimit(from: number, time: number): number | undefined {
    return this.#ranges.find(({ until, latestAt }) => until > from && latestAt >= time)?.from;
  }

  /** Learns from a read of all messages in [from, until), if it covers the first unknown ones. */
  learn(from: number, until: number, latestAt: () => number): void {
    const index = this.#ranges.findIndex((range) => range.latestAt === unknown);
    const range = this.#ranges[index];
    if (range === undefined || range.from < from || range.from >= until) {
      return;
    }

    const known = { from: range.from, until: Math.min(until, range.until), latestAt: latestAt() };
    const rest = until < range.until ? [{ ...range, from: until }] : [];
    this.#ranges.splice(index, 1, known, ...rest);
    this.#limit();
  }

  trim(below: number): void {
    this.#ranges = this.#ranges
      .filter(({ until }) => until > below)
      .map((range) => ({ ...range, from: Math.max(range.from, below) }));
  }

  encode(): NonNullable<Stored> {
    return { ranges: this.#ranges };
  }

  /** Loads the stored ranges. Without them, the order of all offsets below `end` is unknown. */
  restore(stored: Stored, end: number): void {
    const ranges = stored?.ranges ?? [{ from: 0, until: end, latestAt: unknown }];
    this.#ranges = ranges.map(({ from, until, latestAt }) => ({
      from: from ?? 0,
      until: until ?? 0,
      latestAt: latestAt ?? 0,
    }));
  }

  /** Merges the two neighbours that give the shortest known range, if there are too many. */
  #limit(): void {
    const ranges = this.#ranges;
    if (ranges.length <= rangesMax) {
      return;
    }

    const merged = ranges.slice(1).map(({ until, latestAt }, index) => ({
      from: ranges[index]!.from,
      until,
      latestAt: Math.max(latestAt, ranges[index]!.latestAt),
    }));
    const lengths = merged.map(({ from, until, latestAt }) =>
      latestAt === unknown ? Number.POSITIVE_INFINITY : until - from,
    );
    const shortest = lengths.indexOf(Math.min(...lengths));
    ranges.splice(shortest, 2, merged[shortest]!);
  }
}
