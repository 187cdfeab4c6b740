import type { Clock } from './clock.ts';

interface SharedTimer {
  readonly callbacks: Set<() => void>;
  stop(): void;
}

/** One timer for each interval, however many callbacks use it. Each wake-up costs CPU time. */
export class SharedTimers {
  readonly #clock: Pick<Clock, 'every'>;
  readonly #byInterval = new Map<number, SharedTimer>();

  constructor(clock: Pick<Clock, 'every'>) {
    this.#clock = clock;
  }

  /** Calls back every `intervalMs` until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void {
    const timer = this.#byInterval.getOrInsertComputed(intervalMs, () => this.#start(intervalMs));
    timer.callbacks.add(callback);

    return () => {
      if (timer.callbacks.delete(callback) && timer.callbacks.size === 0) {
        timer.stop();
        this.#byInterval.delete(intervalMs);
      }
    };
  }

  #start(intervalMs: number): SharedTimer {
    const callbacks = new Set<() => void>();
    const stop = this.#clock.every(intervalMs, () => {
      for (const callback of callbacks) {
        callback();
      }
    });
    return { callbacks, stop };
  }
}
