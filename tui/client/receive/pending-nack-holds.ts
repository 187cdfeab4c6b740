import { limits } from '../../../proto/limits.ts';
import type { HoldScope } from '../../../proto/nack-hold-types.ts';
import { withTimeout } from '../transport/timers.ts';
import type { ReceivedMessage } from './received-message.ts';

/** Keeps a consumer from fetching or starting a message ahead of its own nack with a hold. */
export class PendingHolds {
  /**
   * Called at each such nack. The consumer then releases the held messages that it has buffered.
   */
  onHold: () => void = () => {};
  /** The responses that such nacks wait for. */
  readonly #open = new Set<Promise<unknown>>();
  /**
   * The holds since the last fetch began. The node may have responded to that fetch before them.
   */
  readonly #keys = new Set<string>();
  #isQueueHeld = false;

  add(scope: HoldScope, { key }: ReceivedMessage, response: Promise<unknown>): void {
    const forget = () => this.#open.delete(response);
    this.#open.add(response);
    response.then(forget, forget);

    if (scope === 'queue') {
      this.#isQueueHeld = true;
    } else if (key) {
      this.#keys.add(key);
    }
    this.onHold();
  }

  /** Records that a fetch begins. Returns a promise if it must first wait for responses. */
  beginFetch(signal: AbortSignal): Promise<unknown> | undefined {
    this.#isQueueHeld = false;
    if (this.#keys.size > 0) {
      this.#keys.clear();
    }

    const isOpen = this.#open.size > 0;
    return isOpen
      ? withTimeout(limits.leaseMsMax, Promise.allSettled(this.#open), signal)
      : undefined;
  }

  /** Removes the held messages from a list, and returns them. */
  takeHeld(messages: ReceivedMessage[]): ReceivedMessage[] {
    if (!this.#isQueueHeld && this.#keys.size === 0) {
      return [];
    }

    const held: ReceivedMessage[] = [];
    for (const message of messages.splice(0)) {
      const isHeld = this.#isQueueHeld || this.#keys.has(message.key ?? '');
      (isHeld ? held : messages).push(message);
    }
    return held;
  }
}
