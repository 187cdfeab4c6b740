import { after } from '../transport/timers.ts';
import type { OpenRequest } from './open-request.ts';

/**
 * Answers that take longer count as slow. Further requests then follow each other at this distance.
 */
const gapMs = 4;
/** A request has stalled when it takes this many times as long as the last one. */
const stallFactor = 3;
/** An answer that takes this much longer than the fastest one has waited for an overloaded node. */
const overloadMs = 50;

/**
 * Decides when a few messages get a request beside the open ones, instead of waiting for their
 * answers. That pays off while answers are regularly slow. Behind a stalled request it would do
 * harm: only waiting messages can move to another lane, or be cancelled for sure. An overloaded
 * node also needs few large requests, and not many small ones.
 */
export class SlowAnswerPace {
  readonly #onDue: () => void;
  /** The time that the last answer took. */
  #answerMs = 0;
  #fastestMs = Number.POSITIVE_INFINITY;
  #isPlanned = false;

  /** `onDue` is called when `isNextDue` may have become true. */
  constructor(onDue: () => void) {
    this.#onDue = onDue;
  }

  answered({ openedAt }: OpenRequest): void {
    this.#answerMs = performance.now() - openedAt;
    this.#fastestMs = Math.min(this.#fastestMs, this.#answerMs);
  }

  /**
   * Whether a further request may open now. `open` has at least one request, and the oldest comes
   * first.
   */
  isNextDue(open: readonly OpenRequest[]): boolean {
    const now = performance.now();
    const hasStalled = now - open[0]!.openedAt > stallFactor * this.#answerMs;
    const isOverloaded = this.#answerMs > this.#fastestMs + overloadMs;
    if (this.#answerMs <= gapMs || hasStalled || isOverloaded) {
      return false;
    }
    const leftMs = open.at(-1)!.openedAt + gapMs - now;
    if (leftMs <= 0) {
      return true;
    }
    if (!this.#isPlanned) {
      this.#plan(leftMs);
    }
    return false;
  }

  #plan(ms: number): void {
    this.#isPlanned = true;
    after(ms, () => {
      this.#isPlanned = false;
      this.#onDue();
    });
  }
}
