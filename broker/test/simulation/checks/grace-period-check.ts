import { limits } from '../../../../proto/limits.ts';

/** The start of a term: a leader epoch of a partition, or a boot of a standalone node. */
interface TermStart {
  /** Undefined for a boot, which begins a term in every partition. */
  readonly partition?: number;
  readonly term: number;
  readonly at: number;
}

/**
 * Checks that a consumer has the grace period to reclaim its lease. The period cannot begin before
 * the first term after the lease's own, and a hand-over passes either the lease or the period on.
 */
export class GracePeriodCheck {
  readonly #starts: TermStart[] = [];

  termBegan(start: TermStart): void {
    this.#starts.push(start);
  }

  /** Whether a lease of the earlier `term` is certain to be protected at the time `now`. */
  isProtected(partition: number, term: number, now: number): boolean {
    const next = this.#starts.find(
      (start) => (start.partition ?? partition) === partition && start.term > term,
    );
    return next !== undefined && now < next.at + limits.leaseGraceMs;
  }
}
