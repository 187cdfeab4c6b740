import type { HistoryLimits } from './retention-sampler.ts';

/** An offset at which the history can be trimmed. */
export interface TrimPoint {
  readonly offset: number;
  /** The total size of all entries before the offset, including trimmed ones. */
  readonly bytes: number;
  /** No entry before the offset is newer than this date. */
  readonly at: number;
}

/** The history has about this many trim points within each of its two limits. */
const steps = 256;
/** A history within its limits has fewer trim points than this. */
const usualPointsMax = 3 * steps;
/** A trim waits until the size exceeds its limit by this part, so that trims are rare. */
const bytesSlack = 1 / 8;
/** A trim waits until the age exceeds its limit by this part, but no longer than `slackMsMax`. */
const ageSlack = 1 / 16;
const slackMsMax = 300_000;
/** The date of the newest entry, if a checkpoint from before release 0.4.0 did not store it. */
const unknownDate = Number.POSITIVE_INFINITY;

/**
 * Tracks the size and age of a log's history, to find the offset at which to trim it. Replicas may
 * differ in it.
 */
export class HistoryTrimPoints {
  /** The limits that the history should keep. They set the distance between new trim points. */
  limits: HistoryLimits = { bytes: Number.POSITIVE_INFINITY, ms: Number.POSITIVE_INFINITY };
  /**
   * The trim points, oldest first. The first one is the start of the history. Empty before the
   * first entry.
   */
  #points: TrimPoint[] = [];
  /** The trim point after the newest entry. */
  #end = { offset: 0, bytes: 0, at: 0 };
  /** The date of the first entry after the last trim point. */
  #stepBeganAt = 0;

  /** Counts a log entry. An entry without a date is as old as the one before it. */
  add(offset: number, bytes: number, date: number | null | undefined): void {
    const end = this.#end;
    const at = date || end.at;
    const last = this.#points.at(-1);
    if (last === undefined) {
      this.#points.push({ offset, bytes: end.bytes, at });
    }
    if (last === undefined || last.offset >= end.offset) {
      this.#stepBeganAt = at;
    } else if (this.#isStepOver(last, at)) {
      this.#points.push({ offset, bytes: end.bytes, at: end.at === unknownDate ? at : end.at });
      this.#stepBeganAt = at;
    }
    end.offset = offset + 1;
    end.bytes += bytes;
    end.at = at;
  }

  #isStepOver(last: TrimPoint, at: number): boolean {
    const { bytes, ms } = this.limits;
    // A history that is kept beyond its limits takes ever longer steps, so checkpoints stay small.
    const excess = this.#points.length - usualPointsMax;
    const share = (excess > 0 ? 2 ** (excess / steps) : 1) / steps;
    return (
      this.#end.bytes - last.bytes >= bytes * share ||
      Math.abs(at - this.#stepBeganAt) >= ms * share
    );
  }

  /**
   * The point at which to trim now, if any. Only `bytesMax` can trim an entry that is younger than
   * the age limit.
   */
  dueTrim(now: number, bytesMax = this.limits.bytes): TrimPoint | undefined {
    const end = this.#end;
    if (end.at === unknownDate) {
      end.at = now;
    }
    const start = this.#points[0];
    if (start === undefined || start.offset >= end.offset) {
      return undefined;
    }
    const { ms } = this.limits;
    const isTooLarge = end.bytes - start.bytes > bytesMax * (1 + bytesSlack);
    const oldest = this.#points[1] ?? end;
    const isTooOld = now - oldest.at > ms + Math.min(ms * ageSlack, slackMsMax);
    // A date in the future, from before the clock was set back, must not hold back the entries
    // after it.
    if (!isTooLarge && !isTooOld && oldest.at <= now) {
      return undefined;
    }
    if (now - end.at > ms) {
      return { ...end };
    }
    const byAge = this.#points.findLastIndex(({ at }) => now - at > ms);
    // The entries after the last point stay, even if they alone exceed the size.
    const bySize = isTooLarge
      ? this.#points.findLastIndex(({ bytes }) => end.bytes - bytes > bytesMax) + 1
      : 0;
    const index = Math.min(Math.max(byAge, bySize), this.#points.length - 1);
    return index > 0 ? this.#points[index] : undefined;
  }

  /** The last point at which a trim removes entries, but none from `offset` on. */
  lastPointUpTo(offset: number): TrimPoint | undefined {
    return this.#points.findLast((point, index) => index > 0 && point.offset <= offset);
  }

  /** Estimates the bytes of the entries from `offset` on, from the trim points around it. */
  bytesFrom(offset: number): number {
    const end = this.#end;
    if (offset >= end.offset) {
      return 0;
    }

    const index = this.#points.findLastIndex((point) => point.offset <= offset);
    const before = this.#points[index] ?? { offset: 0, bytes: 0 };
    const after = this.#points[index + 1] ?? end;

    const share = (offset - before.offset) / (after.offset - before.offset);
    return Math.round(end.bytes - before.bytes - share * (after.bytes - before.bytes));
  }

  /** Whether a trim at this point removes entries that are younger than the age limit. */
  isEarly({ at }: TrimPoint, now: number): boolean {
    return now - at <= this.limits.ms;
  }

  /**
   * The time that the history of a trimmed log covers, in ms, if that is less than the age limit.
   */
  shortenedTo(now: number): number | undefined {
    const start = this.#points[0];
    return start !== undefined && this.isEarly(start, now)
      ? Math.max(0, now - start.at)
      : undefined;
  }

  /**
   * Forgets the entries below an offset. The leader chose it, so it may lie between two of this
   * replica's points.
   */
  trim(below: number): void {
    const all = [...this.#points, this.#end];
    const index = all.findLastIndex(({ offset }) => offset <= below);
    if (index < 0 || this.#points.length === 0) {
      return;
    }
    const { bytes, at } = all[index]!;
    this.#points = [
      { offset: below, bytes, at: at === unknownDate ? 0 : at },
      ...this.#points.slice(index + 1),
    ];
  }

  /** The date of the newest entry, or 0 if it is unknown. */
  get newestAt(): number {
    return this.#end.at === unknownDate ? 0 : this.#end.at;
  }

  /** Bytes of all entries since the log began. */
  get totalBytes(): number {
    return this.#end.bytes;
  }

  /**
   * The trim points for a checkpoint at `offset`. The last one lies at that offset, and has the
   * newest entry's date.
   */
  pointsAt(offset: number): readonly TrimPoint[] {
    const end = this.#end;
    if (this.#points.length === 0 || end.at === unknownDate) {
      return this.#points;
    }
    return [...this.#points.filter((point) => point.offset < end.offset), { ...end, offset }];
  }

  /** Loads the trim points of a checkpoint at `offset`, whose history starts at `trimmed`. */
  restore(points: readonly TrimPoint[], trimmed: number, offset: number): void {
    this.#points = points.length > 0 ? [...points] : [{ offset: trimmed, bytes: 0, at: 0 }];
    const last = this.#points.at(-1)!;
    this.#end = { offset, bytes: last.bytes, at: last.offset === offset ? last.at : unknownDate };
    this.#stepBeganAt = 0;
  }
}
