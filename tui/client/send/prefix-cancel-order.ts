import type { CallOptions } from '../transport/rest-call-types.ts';
import { waitForEarlierCalls } from './wait-for-earlier-calls.ts';

/** A cancel by prefix, for which the later sends to its queue wait. */
export interface PendingCancel {
  /** Starts each waiting send, in their order. Undefined once the cancel has ended. */
  waiting: Set<() => void> | undefined;
  readonly ended: Promise<void>;
}

/**
 * Keeps a client's cancels by prefix in order with its sends to the same queue. They travel in
 * different requests, so either could overtake the other.
 */
export class PrefixCancelOrder {
  readonly #timeoutMs: number;
  /** The unconfirmed sends that may have a dedup id, each with its queue. */
  readonly #sends = new Map<Promise<unknown>, string>();
  /** The newest open cancel of each queue. */
  readonly #cancels = new Map<string, PendingCancel>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  openCancel(queue: string): PendingCancel | undefined {
    return this.#cancels.get(queue);
  }

  /** Makes later cancels wait for a send, until `forget` is called. */
  track(queue: string, sent: Promise<unknown>): void {
    this.#sends.set(sent, queue);
  }

  forget(sent: Promise<unknown>): void {
    this.#sends.delete(sent);
  }

  /** Resolves when the open cancels have ended, and their waiting sends have started. */
  async idle(): Promise<void> {
    await Promise.all([...this.#cancels.values()].map(({ ended }) => ended));
  }

  /** Runs a cancel after the earlier sends to its queue, and before the later ones. */
  async run<T>(
    queue: string,
    options: CallOptions,
    cancel: (options: CallOptions) => Promise<T>,
  ): Promise<T> {
    const result = this.#afterSends(queue, options).then(cancel);

    const waiting = new Set<() => void>();
    const ended = Promise.allSettled([result, this.openCancel(queue)?.ended]).then(() => {
      open.waiting = undefined;
      if (this.openCancel(queue) === open) {
        this.#cancels.delete(queue);
      }
      for (const start of waiting) {
        start();
      }
    });
    const open: PendingCancel = { waiting, ended };
    this.#cancels.set(queue, open);
    return result;
  }

  /** Waits for the unconfirmed sends to a queue. Returns the options with the time that is left. */
  async #afterSends(queue: string, options: CallOptions): Promise<CallOptions> {
    const sends = [...this.#sends].flatMap(([sent, name]) => (name === queue ? [sent] : []));
    if (sends.length === 0) {
      return options;
    }

    const detail = 'Earlier sends to the queue are not confirmed yet. Nothing was cancelled.';
    return waitForEarlierCalls(
      { ended: Promise.allSettled(sends), detail },
      options,
      this.#timeoutMs,
    );
  }
}
