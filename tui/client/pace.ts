/** The time window over which settlements are counted. */
const momentMs = 50;

/** Measures how fast a program settles messages. The result limits prefetching. */
export class Pace {
  #settledAt: number[] = [];

  settled(): void {
    this.#settledAt.push(performance.now());
  }

  /** Number of messages settled within the window. */
  get recent(): number {
    const since = performance.now() - momentMs;
    this.#settledAt = this.#settledAt.filter((at) => at >= since);
    return this.#settledAt.length;
  }
}
