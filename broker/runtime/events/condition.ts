/** Debounces a true-or-false state, so that short changes are not reported. */
export class Condition {
  readonly #steadyMs: number;
  #isReported = false;
  #beganAt = 0;
  /** Since when the observed state has differed from the reported one. */
  #otherSince: number | undefined;

  /** `steadyMs`: a change is reported when it has lasted that long. */
  constructor(steadyMs: number) {
    this.#steadyMs = steadyMs;
  }

  /** Takes an observation. Returns `began` or `ended` once for each change that has lasted. */
  look(isSo: boolean, now: number): 'began' | 'ended' | undefined {
    if (isSo === this.#isReported) {
      this.#otherSince = undefined;
      return undefined;
    }
    this.#otherSince ??= now;
    if (now - this.#otherSince < this.#steadyMs) return undefined;
    if (isSo) this.#beganAt = this.#otherSince;
    this.#isReported = isSo;
    this.#otherSince = undefined;
    return isSo ? 'began' : 'ended';
  }

  /** Whether the condition was reported, and its end was not yet. */
  get isReported(): boolean {
    return this.#isReported;
  }

  /** Whole seconds since the condition last began. */
  seconds(now: number): number {
    return Math.round((now - this.#beganAt) / 1_000);
  }
}
