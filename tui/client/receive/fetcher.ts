import type { Delivery, ReceiveRequest } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { GroupMessages } from '../resources/receive-settle-browse-calls.ts';
import { RetryBudget, type RetryBudgetOptions } from '../transport/retry-budget.ts';

export interface ReceiveOptions {
  /** Stops receiving. The loop ends without an error. */
  readonly signal?: AbortSignal | undefined;
  /** The lease time (visibility timeout), in ms. Default: that of the queue or subscription. */
  readonly leaseMs?: number | undefined;
  /** The long polling timeout, in ms; default 10 s. The first three wait at most 1 s. */
  readonly waitMs?: number | undefined;
  /** The name shown in the list of consumers. Default: the user name. */
  readonly consumer?: string | undefined;
  /**
   * How long to retry during an outage, in ms. Default: no limit, once a node has responded to this
   * client.
   */
  readonly retryForMs?: number | undefined;
}

export interface FetcherOptions extends Omit<ReceiveOptions, 'signal'>, RetryBudgetOptions {
  /**
   * Whether the consumer stores results. The fetcher then checks that it can, before it fetches a
   * message.
   */
  readonly results?: boolean | undefined;
  /** Whether the consumer reads payloads that are raw bytes, as `ReceivedMessage` does. */
  readonly takesRaw?: boolean;
}

/**
 * A consumer's first polls are short. They go over REST until the client has found the leader and
 * opened its socket, and a poll over REST holds two connections of its own.
 */
const firstPolls = { count: 3, waitMs: 1_000 };

/** Fetches messages from one queue or subscription, and retries during outages. */
export class Fetcher {
  /**
   * Whether the response to a poll was lost. Its messages, if it had any, stay leased until their
   * leases expire.
   */
  hasLostResponse = false;
  readonly #group: string;
  readonly #messages: GroupMessages;
  readonly #options: FetcherOptions;
  readonly #retries: RetryBudget;
  #completedPolls = 0;

  constructor(group: string, messages: GroupMessages, options: FetcherOptions) {
    this.#group = group;
    this.#messages = messages;
    this.#options = options;
    this.#retries = new RetryBudget(options);
  }

  /**
   * Makes one long-poll for up to `max` messages. Returns undefined if it is aborted or fails
   * temporarily.
   * @param until the latest end of the wait, and of a backoff after a failure, by
   * `performance.now()`.
   * @param signal ends this poll. It must also abort when the fetcher's own signal does.
   * @throws ChasquiError
   */
  async poll(
    max: number,
    until = Number.POSITIVE_INFINITY,
    signal: AbortSignal = this.#options.signal,
  ): Promise<Delivery[] | undefined> {
    const { leaseMs, consumer, waitMs = limits.waitMsDefault } = this.#options;
    try {
      if (this.#options.results) {
        this.#messages.requireResults();
      }

      const isFirstPoll = this.#completedPolls < firstPolls.count;
      const longestMs = isFirstPoll ? firstPolls.waitMs : Number.POSITIVE_INFINITY;
      const untilEndMs = Math.max(0, Math.round(until - performance.now()));
      const leftMs = Math.min(longestMs, untilEndMs);
      const request = {
        max,
        waitMs: leftMs < waitMs ? leftMs : waitMs,
        leaseMs,
        consumer,
      } as ReceiveRequest;

      const receive = this.#options.takesRaw ? GroupMessages.receiveRaw : GroupMessages.receiveJson;
      const { messages, repeated } = await receive(this.#messages, this.#group, request, {
        signal,
      });

      this.hasLostResponse ||= repeated;
      this.#retries.recordResponse();
      this.#completedPolls += 1;
      return messages;
    } catch (error) {
      this.hasLostResponse ||= error instanceof ChasquiError && error.code === 'outcome_unknown';
      if (!signal.aborted) {
        await this.#retries.backOffAfter(error, until);
      }
      return undefined;
    }
  }
}
