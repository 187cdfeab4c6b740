import { trafficSecondsMax } from '../../../proto/list-search.ts';

const windowMs = 5_000;
/** The margin is for a node that asks late, or whose clock is behind. */
const keptSeconds = trafficSecondsMax + 10;
const secondOf = (ms: number): number => Math.floor(ms / 1000);

/**
 * Measures events per second as a decaying average over about five seconds, and counts them in each recent second. It
 * needs no timer.
 */
export class RateMeter {
  /** The number of events that this rate meter has counted since its creation. */
  total = 0;
  /** The time of the last event, or 0. */
  lastAt = 0;
  #perSecond = 0;
  /** The value of `total` before the second of the last event. */
  #totalBefore = 0;
  /** Pairs of an earlier second and its count, oldest first. Seconds without events are left out. */
  #earlier: number[] | undefined;

  add(count: number, now: number): void {
    if (now !== this.lastAt && secondOf(now) !== secondOf(this.lastAt)) this.#endSecond(now);
    this.total += count;
    this.#perSecond = this.rate(now) + (count * 1000) / windowMs;
    this.lastAt = now;
  }

  /** The counts of the seconds from `from` to before `until`, in seconds since 1970. Empty if the meter was idle. */
  history(from: number, until: number): number[] {
    if (secondOf(this.lastAt) < from) return [];
    const counts = new Array<number>(until - from).fill(0);
    const pairs = [...(this.#earlier ?? []), secondOf(this.lastAt), this.total - this.#totalBefore];
    for (let i = 0; i < pairs.length; i += 2)
      if (pairs[i]! >= from && pairs[i]! < until) counts[pairs[i]! - from] = pairs[i + 1]!;
    return counts;
  }

  /** Forgets the counts that no chart can ask for any more. */
  trim(now: number): void {
    if (this.#earlier === undefined) return;
    while (this.#earlier[0]! < secondOf(now) - keptSeconds) this.#earlier.splice(0, 2);
    if (this.#earlier.length === 0) this.#earlier = undefined;
  }

  /** Forgets the counts of all seconds, because the clock was set. */
  clearHistory(): void {
    this.#earlier = undefined;
    this.#totalBefore = this.total;
  }

  #endSecond(now: number): void {
    if (this.total === this.#totalBefore) return;
    this.#earlier ??= [];
    this.#earlier.push(secondOf(this.lastAt), this.total - this.#totalBefore);
    this.#totalBefore = this.total;
    this.trim(now);
  }

  rate(now: number): number {
    // The absolute value lets the rate decay also after the clock was set back.
    const elapsed = Math.abs(now - this.lastAt);
    return elapsed === 0 ? this.#perSecond : this.#perSecond * Math.exp(-elapsed / windowMs);
  }
}
