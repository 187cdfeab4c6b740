import { BrokerError } from '../core/broker-error.ts';

interface Bounds {
  readonly atOnce: number;
  readonly waitingMax: number;
  /** The most jobs that one caller may have waiting, so that no caller fills the queue. */
  readonly waitingPerCallerMax: number;
}

interface Waiting {
  readonly by: string;
  readonly begin: () => void;
}

/**
 * Runs `atOnce` jobs at a time and queues `waitingMax` more. Refuses the rest with
 * `too_many_requests`.
 */
export class ConcurrencyLimiter {
  readonly #bounds: Bounds;
  readonly #waiting: Waiting[] = [];
  #running = 0;

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  async run<T>(by: string, work: () => Promise<T>): Promise<T> {
    if (this.#running < this.#bounds.atOnce) {
      this.#running++;
    } else {
      await this.#waitForSlot(by);
    }
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) {
        next.begin();
      } else {
        this.#running--;
      }
    }
  }

  /**
   * Queues a job of caller `by` until a slot is free, first come first served. Rejects if the queue
   * is full.
   */
  async #waitForSlot(by: string): Promise<void> {
    const { waitingMax, waitingPerCallerMax } = this.#bounds;
    const ofOne = this.#waiting.filter((waiting) => waiting.by === by).length;
    if (this.#waiting.length >= waitingMax || ofOne >= waitingPerCallerMax) {
      throw new BrokerError('too_many_requests', { retryAfterMs: 1000 });
    }
    await new Promise<void>((begin) => this.#waiting.push({ by, begin }));
  }
}
