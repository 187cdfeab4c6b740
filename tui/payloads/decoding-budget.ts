/** The time that the slow payloads of one list may take together. */
const listMs = 2_000;
/** The time that each row adds, so that a long list of ordinary payloads never runs out. */
const rowMs = 5;

/** Limits the time for decoding the rows of one list. A small payload may expand to megabytes. */
export class DecodingBudget {
  readonly #now: () => number;
  #leftMs = listMs;

  constructor(now = () => performance.now()) {
    this.#now = now;
  }

  /** Runs the work of one row. Returns undefined instead if the time is used up. */
  spend<T>(work: () => T): T | undefined {
    this.#leftMs = Math.min(listMs, this.#leftMs + rowMs);
    if (this.#leftMs <= 0) {
      return undefined;
    }
    const start = this.#now();
    const result = work();
    this.#leftMs -= this.#now() - start;
    return result;
  }
}
