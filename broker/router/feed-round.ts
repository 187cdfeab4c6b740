import type { After } from '../runtime/time/within-time.ts';

/** So much later than the first another node may answer. What it says after that it says again when it is asked next. */
const latenessMs = 500;

/** Several nodes are asked what came in. Once one of them has something, or the time is over, none waits any more. */
export class FeedRound implements Disposable {
  readonly #after: After;
  readonly #caller: AbortSignal;
  readonly #ended = new AbortController();
  readonly #late = Promise.withResolvers<undefined>();
  #stopTimer: () => void;

  constructor(after: After, longestMs: number, caller: AbortSignal) {
    this.#after = after;
    this.#caller = caller;
    this.#stopTimer = after(longestMs, this.end);
    caller.addEventListener('abort', this.end, { once: true });
    if (caller.aborted) this.end();
  }

  /** Fires when nobody is to wait any more. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Resolves with undefined when the answer comes too late. */
  unlessLate<T>(answer: Promise<T>): Promise<T | undefined> {
    return Promise.race([answer, this.#late.promise]);
  }

  readonly end = (): void => {
    if (this.#ended.signal.aborted) return;
    this.#stopTimer();
    this.#stopTimer = this.#after(latenessMs, () => this.#late.resolve(undefined));
    this.#ended.abort();
  };

  [Symbol.dispose](): void {
    this.end();
    this.#stopTimer();
    this.#caller.removeEventListener('abort', this.end);
  }
}
