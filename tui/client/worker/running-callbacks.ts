// A stop waits for `onDone` and `onDead`. But such a callback may itself stop its worker or close
// its client, and await that. So these calls find out which callback has made them.

import { AsyncContextTracker } from './async-context-tracker.ts';

/** How long a worker without `stopGraceMs` waits for its callbacks after its last job. */
export const callbackGraceMs = 5_000;

interface CallbackRun {
  readonly owner: RunningCallbacks;
  /** Whether the callback has called `stop()`, and may be waiting for it. */
  hasStopped: boolean;
}

const caller = new AsyncContextTracker<CallbackRun>();

/** The calls of a worker's `onDone` and `onDead` that have not ended. */
export class RunningCallbacks {
  readonly #closing: AbortSignal;
  readonly #runs = new Set<CallbackRun>();
  readonly #waiters: (() => void)[] = [];
  #hasGivenUp = false;

  /** `closing` is the signal of the worker's client. */
  constructor(closing: AbortSignal) {
    this.#closing = closing;
  }

  /** Stops waiting for the caller, if it is a callback of the client with the signal `closing`. */
  static forgetCallerOf(closing: AbortSignal): void {
    const run = caller.current;
    if (run !== undefined && run.owner.#closing === closing) {
      run.owner.#forget(run);
    }
  }

  /** Records that the caller has called `stop()`. Returns false if it is no running callback. */
  static recordStop(): boolean {
    const run = caller.current;
    if (run === undefined || !run.owner.#runs.has(run)) {
      return false;
    }
    run.hasStopped = true;
    run.owner.#wake();
    return true;
  }

  /** Calls `callback` if `isDue` resolves with true. Neither may reject. */
  async call(isDue: Promise<boolean>, callback: () => unknown): Promise<void> {
    const run = { owner: this, hasStopped: false };
    this.#runs.add(run);
    try {
      if (await isDue) {
        await caller.callAs(run, callback);
      }
    } finally {
      this.#forget(run);
    }
  }

  /** Resolves when all callbacks have ended, or after `giveUp`. */
  allEnded(): Promise<void> {
    return this.#until(() => this.#runs.size === 0);
  }

  /** Like `allEnded`, but does not wait for the callbacks that have called `stop()`. */
  othersEnded(): Promise<void> {
    return this.#until(() => [...this.#runs].every(({ hasStopped }) => hasStopped));
  }

  giveUp(): void {
    this.#hasGivenUp = true;
    this.#wake();
  }

  async #until(isOver: () => boolean): Promise<void> {
    while (!this.#hasGivenUp && !isOver()) {
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
    }
  }

  #forget(run: CallbackRun): void {
    this.#runs.delete(run);
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiters.splice(0)) {
      wake();
    }
  }
}
