/** The recent attempts are those of about five seconds, but at least about a hundred. */
const recent = { ms: 5_000, attempts: 100 };

/**
 * Counts the recent failed and acked attempts of a group, with weights that fade. Five seconds
 * alone would make one failure in a quiet queue a large share. A hundred attempts alone would do
 * that to one failed batch in a busy queue.
 */
export class FailureRatio {
  failed = 0;
  acked: number;
  /** The messages that expired or were dropped. Each counts like one attempt. */
  lost = 0;
  #lastAt: number;

  /**
   * The share is made at a group's first failure. `acks` and `acksPerSecond` describe the time
   * before it.
   */
  constructor(acks: number, acksPerSecond: number, now: number) {
    this.acked = Math.max(Math.min(acks, recent.attempts), (acksPerSecond * recent.ms) / 1_000);
    this.#lastAt = now;
  }

  add(failed: number, acked: number, now: number, lost = 0): void {
    const age = Math.min(
      Math.abs(now - this.#lastAt) / recent.ms,
      (failed + acked + lost) / recent.attempts,
    );
    const weight = Math.exp(-age);
    this.failed = weight * this.failed + failed;
    this.acked = weight * this.acked + acked;
    this.lost = weight * this.lost + lost;
    this.#lastAt = now;
  }
}
