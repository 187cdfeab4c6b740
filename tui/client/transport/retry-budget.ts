import { ChasquiError } from '../chasqui-error.ts';
import { printRejection } from '../safe-callbacks.ts';
import { type Backoff, backoffMs } from './backoff.ts';
import { suggestsWrongAddress } from './proxy-response.ts';
import { sleep } from './timers.ts';

export interface RetryBudgetOptions {
  readonly signal: AbortSignal;
  readonly backoff: Backoff;
  /** How long a consumer or live feed retries if it knows of no node yet, in ms. */
  readonly timeoutMs: number;
  /**
   * How long to retry during an outage, in ms. Default: no limit, once a node has responded to this
   * client.
   */
  readonly retryForMs?: number | undefined;
  /** Whether any call of the client has succeeded. */
  readonly wasServed?: (() => boolean) | undefined;
  /** Called before the first retry delay of an outage. */
  readonly onOutage?: ((error: ChasquiError) => void) | undefined;
}

const overloadCodes: readonly string[] = ['timed_out', 'too_many_requests'];

/** Decides how long a consumer or a feed retries after temporary failures. */
export class RetryBudget {
  readonly #options: RetryBudgetOptions;
  #failures = 0;
  #triedSince = performance.now();
  #askedSince = this.#triedSince;
  #hasHadResponse = false;
  #hasMetOverload = false;

  constructor(options: RetryBudgetOptions) {
    this.#options = options;
  }

  recordResponse(): void {
    this.#hasHadResponse = true;
    this.#askedSince = performance.now();
    this.#failures = 0;
  }

  /** Whether a node is known to work, or to be only overloaded, so that waiting can help. */
  knowsNode(error: unknown): boolean {
    this.#hasMetOverload ||= error instanceof ChasquiError && overloadCodes.includes(error.code);
    return this.#hasHadResponse || this.#hasMetOverload || this.#options.wasServed?.() === true;
  }

  /**
   * Waits until the next retry is due or the signal aborts.
   * @throws `error` if it is not retryable or the time is used up, or if the delay would last
   * beyond `until`.
   */
  async backOffAfter(error: unknown, until = Number.POSITIVE_INFINITY): Promise<void> {
    if (!(error instanceof ChasquiError) || !(error.retryable || suggestsWrongAddress(error))) {
      throw error;
    }
    const { backoff, signal, timeoutMs, onOutage } = this.#options;
    // A long-poll whose response was lost did reach a node, so its time does not count as outage.
    if (error.code === 'outcome_unknown') {
      this.#triedSince += performance.now() - this.#askedSince;
    }
    if (this.#failures++ === 0 && this.#hasHadResponse) {
      this.#triedSince = performance.now();
    }
    const delayMs = Math.max(backoffMs(backoff, this.#failures), error.retryAfterMs ?? 0);
    const defaultMs = this.knowsNode(error) ? Number.POSITIVE_INFINITY : timeoutMs;
    const { retryForMs = defaultMs } = this.#options;
    if (performance.now() + delayMs > Math.min(until, this.#triedSince + retryForMs)) {
      throw error;
    }
    if (this.#failures === 1) {
      printRejection('onOutage', onOutage?.(error));
    }
    await sleep(delayMs, signal).catch(() => {});
    this.#askedSince = performance.now();
  }
}
