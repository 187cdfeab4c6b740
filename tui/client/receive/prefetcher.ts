import type { Settled } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import type { GroupMessages } from '../resources/receive-settle-browse-calls.ts';
import { Fetcher, type FetcherOptions } from './fetcher.ts';
import { PendingHolds } from './pending-nack-holds.ts';
import { ReceivedMessage } from './received-message.ts';
import type { RecreatedGroupGuard } from './recreated-group-guard.ts';
import type { Settlement } from './settlement-types.ts';
import type { Settler } from './settler.ts';

export interface PrefetcherOptions extends FetcherOptions {
  readonly guard: RecreatedGroupGuard;
  /** Returns the messages that the program may see, and settles the others. */
  readonly admit?: ((messages: ReceivedMessage[]) => Promise<ReceivedMessage[]>) | undefined;
}

/**
 * Fetches the messages of one consumer, ahead of time if the program is fast.
 *
 * A crash costs an attempt of every leased message, including buffered ones. So the prefetcher
 * prefetches only while the program settles quickly, and never together with a message that failed
 * before.
 */
export class Prefetcher {
  readonly #group: string;
  readonly #fetcher: Fetcher;
  readonly #settler: Settler;
  readonly #options: PrefetcherOptions;
  readonly #settleRate = new SettleRate();
  readonly #holds = new PendingHolds();
  /**
   * Whether the last response contained redelivered messages. More may follow, so prefetching is
   * off.
   */
  #sawRedelivery = false;
  #watched: { readonly lease: string; readonly onResponse: () => void } | undefined;

  constructor(
    group: string,
    messages: GroupMessages,
    settler: Settler,
    options: PrefetcherOptions,
  ) {
    this.#group = group;
    this.#fetcher = new Fetcher(group, messages, { ...options, takesRaw: true });
    this.#settler = settler;
    this.#options = options;
  }

  /** Releases the consumer's `waiting` messages whenever one of its own nacks holds them. */
  releaseWhenHeld(waiting: ReceivedMessage[]): void {
    this.#holds.onHold = () => {
      const held = this.#holds.takeHeld(waiting);
      for (const message of held) {
        this.#settler.heartbeat.drop(message);
      }
      void releaseAll(held);
    };
  }

  /**
   * How many messages to fetch. The consumer can start `now` messages immediately, and has capacity
   * for `max` including prefetched ones. `soon` is how many it can probably start soon. The default
   * is the number that it has settled in the last `windowMs`.
   */
  sizeOf(now: number, max: number, soon?: number): number {
    if (this.#sawRedelivery || max === now) {
      return Math.min(now, limits.receiveMax);
    }
    const wanted = Math.max(now, soon ?? this.#settleRate.recent);
    return Math.min(wanted, max, limits.receiveMax);
  }

  /**
   * Fetches up to `size` messages, a result of `sizeOf`. The consumer can start `now` of them
   * immediately. Returns none if the long-poll times out, is aborted or fails temporarily.
   * @param until the latest end of the long-poll, by `performance.now()`.
   * @throws ChasquiError
   */
  async fetch(
    now: number,
    size: number,
    signal?: AbortSignal,
    until?: number,
  ): Promise<ReceivedMessage[]> {
    const nacksConfirmed = this.#holds.beginFetch(signal ?? this.#options.signal);
    if (nacksConfirmed) {
      await nacksConfirmed;
    }

    const deliveries = await this.#fetcher.poll(size, until, signal);
    if (!deliveries?.length) {
      return [];
    }

    const messages = deliveries.map(
      (delivery) =>
        new ReceivedMessage(this.#group, delivery, this.#settle, this.#settler.heartbeat),
    );
    const isKnownGroup = this.#options.guard.knows(messages[0]!.lease);
    if (!isKnownGroup && !(await this.#acceptsNewGroup(messages))) {
      return [];
    }

    this.#sawRedelivery = messages.some(({ attempt }) => attempt > 1);
    if (this.#sawRedelivery && messages.length > now) {
      await releaseAll(messages.splice(now));
    }

    const admitted = this.#options.admit ? await this.#options.admit(messages) : messages;
    const held = this.#holds.takeHeld(admitted);
    if (held.length > 0) {
      void releaseAll(held);
    }
    return admitted;
  }

  /**
   * Checks messages from a new queue or subscription of the same name. Releases them unless they
   * are accepted.
   */
  async #acceptsNewGroup(messages: readonly ReceivedMessage[]): Promise<boolean> {
    let isAccepted = false;
    try {
      isAccepted = await this.#options.guard.accept(messages[0]!.lease);
      return isAccepted;
    } finally {
      if (!isAccepted) {
        await releaseAll(messages);
      }
    }
  }

  /**
   * Resolves when the request that acks or otherwise settles this message has ended, even with an
   * error. Only the promise of the latest call resolves.
   */
  settlementOf({ lease }: ReceivedMessage): Promise<void> {
    return new Promise((onResponse) => {
      this.#watched = { lease, onResponse };
    });
  }

  readonly #settle = (settlement: Settlement, message?: ReceivedMessage): Promise<Settled> => {
    const response = this.#settler.settle(settlement);
    if (settlement.kind === 'extend') {
      return response;
    }

    if (settlement.kind === 'nack' && settlement.hold) {
      this.#holds.add(settlement.hold, message!, response);
    }
    if (settlement.kind !== 'release') {
      this.#settleRate.settled();
    }
    if (settlement.lease === this.#watched?.lease) {
      response.then(this.#watched.onResponse, this.#watched.onResponse);
    }
    return response;
  };
}

/** Releases the unsettled messages. Errors are ignored, because the leases expire anyway. */
export async function releaseAll(messages: Iterable<ReceivedMessage>): Promise<void> {
  const unsettled = [...messages].filter((message) => !message.settled);
  await Promise.allSettled(unsettled.map((message) => message.release()));
}

/**
 * The time window in which a consumer's settled messages are counted, to decide how many to
 * prefetch.
 */
export const windowMs = 50;

/** Measures how fast a program settles messages. The result limits prefetching. */
export class SettleRate {
  /** The number of settled messages in each of the latest milliseconds that had any. */
  readonly #counts: { readonly at: number; count: number }[] = [];
  #sum = 0;
  readonly #now: () => number;

  /** `now` is the clock, in ms. */
  constructor(now = () => performance.now()) {
    this.#now = now;
  }

  settled(): void {
    const at = Math.floor(this.#now());
    if (this.#counts.at(-1)?.at !== at) {
      this.#forget(at);
      this.#counts.push({ at, count: 0 });
    }
    this.#counts.at(-1)!.count += 1;
    this.#sum += 1;
  }

  #forget(now: number): void {
    while (this.#counts.length > 0 && this.#counts[0]!.at < now - windowMs) {
      this.#sum -= this.#counts.shift()!.count;
    }
  }

  /**
   * Number of messages that the consumer settled in the last `windowMs`: a measure of its speed.
   */
  get recent(): number {
    this.#forget(Math.floor(this.#now()));
    return this.#sum;
  }
}
