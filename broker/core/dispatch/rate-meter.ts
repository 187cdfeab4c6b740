import { trafficSecondsMax } from '../../../proto/list-search.ts';

const windowMs = 5_000;
/** How long per-second counts are kept for charts. The extra 10 are for a node that asks late or has a slow clock. */
const keptSeconds = trafficSecondsMax + 10;
const secondOf = (ms: number): number => Math.floor(ms / 1000);

/**
 * Measures events per second as a decaying average over about five seconds, and counts them in each recent second. It
 * needs no timer.
 */
export class RateMeter {
  /** The number of events that this rate meter has counted since its creation. */
  total = 0;
  /** When this rate meter last counted an event, in ms since 1970, or 0 if never. */
  lastAt = 0;
  #perSecond = 0;
  /** The total event count at the start of the latest second with events. It gives that second's own count. */
  #totalBefore = 0;
  /** Event counts of past seconds, as flat pairs of Unix second and count, oldest first. Idle seconds are omitted. */
  #earlier: number[] | undefined;

  add(count: number, now: number): void {
    if (now !== this.lastAt && secondOf(now) !== secondOf(this.lastAt)) this.#endSecond(now);
    this.total += count;
    this.#perSecond = this.rate(now) + (count * 1000) / windowMs;
    this.lastAt = now;
  }

  /** The number of events in each second of [from, until), in Unix seconds. Empty if none came since `from`. */
  history(from: number, until: number): number[] {
    if (secondOf(this.lastAt) < from) return [];
    const counts = new Array<number>(until - from).fill(0);
    const pairs = [...(this.#earlier ?? []), secondOf(this.lastAt), this.total - this.#totalBefore];
    for (let i = 0; i < pairs.length; i += 2)
      if (pairs[i]! >= from && pairs[i]! < until) counts[pairs[i]! - from] = pairs[i + 1]!;
    return counts;
  }

  /** Drops the per-second event counts that are too old for any traffic chart. */
  trim(now: number): void {
    if (this.#earlier === undefined) return;
    while (this.#earlier[0]! < secondOf(now) - keptSeconds) this.#earlier.splice(0, 2);
    if (this.#earlier.length === 0) this.#earlier = undefined;
  }

  /** Drops all per-second event counts. Needed after a clock jump, which makes their times wrong. */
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
