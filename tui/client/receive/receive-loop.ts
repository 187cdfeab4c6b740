import { limits } from '../../../proto/limits.ts';
import { callAfter, eitherSignal, unlessAborted } from '../transport/timers.ts';
import type { LeaseHeartbeat } from './lease-heartbeat.ts';
import { type Prefetcher, releaseAll } from './prefetcher.ts';
import type { ReceivedMessage } from './received-message.ts';

export interface ReceiveLoopParts {
  readonly prefetcher: Prefetcher;
  readonly heartbeat: LeaseHeartbeat;
  readonly leaseMs: number;
  /** How many messages are fetched at a time, at most. */
  readonly max: number;
}

/**
 * How long a consumer's next fetch waits for a redelivered message to be settled, so that it is
 * handled alone.
 */
const aloneMs = 1_000;
const end = { done: true, value: undefined } as const;

/**
 * An async iterator over received messages. It prefetches for fast programs and releases unsettled
 * messages when the loop is left. It is not a generator, because the extra promises of a generator
 * would double the cost of receiving.
 */
export class ReceiveLoop<Payload = unknown>
  implements AsyncIterableIterator<ReceivedMessage<Payload>, void, undefined>, AsyncDisposable
{
  readonly #signal: AbortSignal;
  readonly #open: () => Promise<ReceiveLoopParts | undefined>;
  readonly #onEnd: () => void;
  /**
   * Prefetched messages that the application has not got yet. Their leases are extended meanwhile.
   */
  readonly #waiting: ReceivedMessage[] = [];
  /** Messages given to the program that may still be unsettled. */
  #handed: ReceivedMessage[] = [];
  #parts: ReceiveLoopParts | undefined;
  #fetching: Promise<void> | undefined;
  #ended = false;
  /** Resolves when the program has settled the last redelivered message. */
  #settledAlone: Promise<void> | undefined;
  /**
   * Whether the application seems to collect messages before it settles any. Fetches then never
   * wait for an ack.
   */
  #isCollecting = false;

  /**
   * Creates an iterator over received messages that runs until `signal` aborts.
   * @param open called once, by the first `next`. Returning `undefined` ends the loop.
   * @param onEnd called once when the loop ends.
   */
  constructor(
    signal: AbortSignal,
    open: () => Promise<ReceiveLoopParts | undefined>,
    onEnd: () => void,
  ) {
    this.#signal = signal;
    this.#open = open;
    this.#onEnd = onEnd;
  }

  /** Returns the loop itself, so that `for await` can use it. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Resolves with the next message. Waits until one arrives, or the loop ends. */
  next(): Promise<IteratorResult<ReceivedMessage<Payload>, void>> {
    const message = this.#take();
    return message === undefined ? this.#wait() : Promise.resolve({ done: false, value: message });
  }

  /** Ends the loop, as `leave` does. A `for await` calls it when it is left early. */
  async return(): Promise<IteratorResult<ReceivedMessage<Payload>, void>> {
    await this.leave();
    return end;
  }

  /** Ends the loop, as `leave` does, at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.leave();
  }

  /** Ends the receive loop and releases all unsettled messages. */
  async leave(): Promise<void> {
    if (!this.#ended) {
      this.#ended = true;
      this.#onEnd();
    }

    for (const message of this.#waiting) {
      this.#parts?.heartbeat.drop(message);
    }
    await releaseAll([...this.#handed.splice(0), ...this.#waiting.splice(0)]);
  }

  /** Leaves the loop, and waits for its last poll. Call it after the signal has aborted. */
  static async drain(loop: ReceiveLoop): Promise<void> {
    await Promise.allSettled([loop.leave(), loop.#fetching]);
  }

  #take(): ReceivedMessage<Payload> | undefined {
    while (!this.#ended && !this.#signal.aborted) {
      const message = this.#waiting.shift();
      if (message === undefined) {
        return undefined;
      }
      // A message whose lease was lost may be with another consumer by now.
      if (!this.#parts!.heartbeat.drop(message)) {
        continue;
      }

      this.#handed.push(message);
      if (message.attempt > 1) {
        this.#settledAlone = this.#parts!.prefetcher.settlementOf(message);
      }
      return message as ReceivedMessage<Payload>;
    }
    return undefined;
  }

  async #wait(): Promise<IteratorResult<ReceivedMessage<Payload>, void>> {
    while (!this.#ended && !this.#signal.aborted) {
      // Concurrent calls of `next` share one fetch.
      this.#fetching ??= this.#fetch().finally(() => {
        this.#fetching = undefined;
      });
      await this.#fetching;

      const message = this.#take();
      if (message !== undefined) {
        return { done: false, value: message };
      }
    }
    return this.return();
  }

  async #fetch(): Promise<void> {
    try {
      this.#parts ??= await this.#open();
      if (this.#parts === undefined) {
        return await this.leave();
      }

      await this.#leaveAlone();
      this.#forgetOld();

      const { prefetcher, heartbeat, leaseMs, max } = this.#parts;
      prefetcher.releaseWhenHeld(this.#waiting);
      const size = prefetcher.sizeOf(1, max);
      const messages = await prefetcher.fetch(1, size);
      for (const message of messages) {
        heartbeat.hold(message, leaseMs);
        this.#waiting.push(message);
      }

      // Release messages that arrived after the loop was left.
      if (this.#ended) {
        await this.leave();
      }
    } catch (error) {
      await this.leave();
      throw error;
    }
  }

  /**
   * Waits briefly for a redelivered message to be settled before the next fetch, so that a crash
   * costs only this message a delivery attempt.
   */
  async #leaveAlone(): Promise<void> {
    // A program that collects messages before settling them would always time out, so it waits only
    // once.
    if (this.#settledAlone === undefined || this.#isCollecting) {
      return;
    }

    const late = new AbortController();
    const cancel = callAfter(aloneMs, () => late.abort());
    const lateOrStopped = eitherSignal(late.signal, this.#signal);
    await unlessAborted(this.#settledAlone, lateOrStopped).catch(() => {});
    cancel();

    this.#settledAlone = undefined;
    this.#isCollecting = late.signal.aborted;
  }

  /**
   * Stops tracking delivered messages that are settled, and the oldest ones beyond a node's limit
   * of leases. This bounds memory if a program never settles.
   */
  #forgetOld(): void {
    this.#handed = this.#handed.filter((one) => !one.settled).slice(-limits.leasedMax);
  }
}
