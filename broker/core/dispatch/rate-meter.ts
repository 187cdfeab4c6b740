/** The time over which a rate meter averages. */
export const rateWindowMs = 5_000;

/** Measures events per second as a decaying average over about five seconds. It needs no timer. */
export class RateMeter {
  /** The number of events that this rate meter has counted since its creation. */
  total = 0;
  /** When this rate meter last counted an event, in ms since 1970, or 0 if never. */
  lastAt = 0;
  #perSecond = 0;

  add(count: number, now: number): void {
    this.total += count;
    this.#perSecond = this.rate(now) + (count * 1000) / rateWindowMs;
    this.lastAt = now;
  }

  rate(now: number): number {
    // The absolute value lets the rate decay also after the clock was set back.
    const elapsed = Math.abs(now - this.lastAt);
    return elapsed === 0 ? this.#perSecond : this.#perSecond * Math.exp(-elapsed / rateWindowMs);
  }
}
