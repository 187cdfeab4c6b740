import type { FeedMessage as FeedMessageJson, FeedPage } from '../../../proto/http/feeds.ts';
import { feedPaths, isMissingName } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError, missingNameError } from '../chasqui-error.ts';
import { printRejection } from '../safe-callbacks.ts';
import { type AuthorizedCalls, renewable } from '../transport/authorized-calls.ts';
import { RetryBudget, type RetryBudgetOptions } from '../transport/retry-budget.ts';
import { sleep } from '../transport/timers.ts';
import { fetchingTokenSource, type TokenSource } from '../transport/token-source.ts';
import type { MethodUsage } from '../unknown-option-checks.ts';
import { withoutBigints } from './payload-bytes.ts';
import { PublishedMessage } from './published-message.ts';

export interface FeedOptions {
  /** Stops the feed. The loop ends without an error. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Fetches a ticket for this feed from your server, for a client without a token. It is called
   * again when the ticket has ended.
   */
  readonly ticket?: (() => string | Promise<string>) | undefined;
  /** The long polling timeout, in ms; default 10 s. */
  readonly waitMs?: number | undefined;
  /**
   * How long to retry during an outage, in ms. Default: no limit, once a node has responded to this
   * client.
   */
  readonly retryForMs?: number | undefined;
  /** Interval between polls, in ms. A longer interval gives fewer, larger responses. Default 0. */
  readonly pauseMs?: number | undefined;
  /**
   * Called when the live feed has opened. The feed yields the messages that the broker accepts from
   * then on.
   */
  readonly onOpen?: (() => void) | undefined;
  /**
   * Called when the feed skipped messages. `count` is `undefined` if the number is unknown, for
   * example after a node restart.
   */
  readonly onDropped?: ((count: number | undefined) => void) | undefined;
}

export const feedUsage: MethodUsage<FeedOptions> = {
  call: 'feed(…)',
  takes: {
    signal: true,
    ticket: true,
    waitMs: true,
    retryForMs: true,
    pauseMs: true,
    onOpen: true,
    onDropped: true,
  },
};

/** A message seen in a live feed, as it was accepted. It may have been consumed since. */
export class FeedMessage<Payload = unknown> extends PublishedMessage<Payload> {
  readonly #json: FeedMessageJson;

  constructor(json: FeedMessageJson) {
    super(json);
    this.#json = json;
  }

  /** The queue that the message was sent to. Undefined for a topic message. */
  get queue(): string | undefined {
    return this.#json.queue;
  }

  /** The delivery time of a delayed message. */
  get dueAt(): Date | undefined {
    return this.#json.dueAt === undefined ? undefined : new Date(this.#json.dueAt);
  }

  /** The message in the REST API's format. */
  toJSON(): FeedMessageJson {
    return withoutBigints(this.#json);
  }
}

/**
 * The source of a live feed of new messages: a queue, a subscription, a topic or an address filter.
 */
export type FeedOf =
  | { readonly queue: string }
  | { readonly subscription: string }
  | { readonly topic: string }
  | { readonly filter: string };

/** Opens a feed: a live stream of new messages that does not consume them. */
export type OpenFeed = <Payload>(
  of: FeedOf,
  options: FeedOptions,
) => AsyncGenerator<FeedMessage<Payload>, void, undefined>;

/** Yields new messages until the signal aborts. Retries during outages and reports gaps. */
export async function* followFeed<Payload>(
  calls: AuthorizedCalls,
  of: FeedOf,
  options: FeedOptions & RetryBudgetOptions,
): AsyncGenerator<FeedMessage<Payload>, void, undefined> {
  if (!('filter' in of) && Object.values(of).some(isMissingName)) {
    throw missingNameError();
  }

  const { signal, onDropped } = options;
  for await (const { messages, dropped, gap } of pagesOf(calls, of, options)) {
    if (gap === true || dropped > 0) {
      printRejection('onDropped', onDropped?.(gap === true ? undefined : dropped));
    }
    for (const message of messages) {
      if (signal.aborted) {
        return;
      }
      yield new FeedMessage(message);
    }
  }
}

async function* pagesOf(
  calls: AuthorizedCalls,
  of: FeedOf,
  {
    waitMs = limits.waitMsDefault,
    pauseMs = 0,
    onOpen,
    ticket,
    ...options
  }: FeedOptions & RetryBudgetOptions,
): AsyncGenerator<FeedPage, void, undefined> {
  const { signal } = options;
  const retries = new RetryBudget(options);
  const tickets = ticket && fetchingTokenSource(ticket, 'ticket');
  let cursor: string | undefined;
  while (!signal.aborted) {
    const query = { ...of, cursor, waitMs: cursor === undefined ? 0 : waitMs };
    try {
      const page = await nextPage(calls, query, tickets, signal);
      retries.recordResponse();
      if (cursor === undefined) {
        printRejection('onOpen', onOpen?.());
      }
      cursor = page.cursor;
      yield page;
      if (pauseMs > 0) {
        await sleep(pauseMs, signal).catch(() => {});
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      throwIfRefused(query, error);
      await retries.backOffAfter(error);
    }
  }
}

type PollQuery = FeedOf & {
  readonly cursor: string | undefined;
  readonly waitMs: number;
  readonly ticket?: string | undefined;
};

/** Throws the refusal of a new feed. With retries, it would look like a feed without messages. */
function throwIfRefused({ cursor }: PollQuery, error: unknown): void {
  if (cursor === undefined && error instanceof ChasquiError && error.code === 'limit_reached') {
    throw error;
  }
}

/** Polls once. If the feed's ticket has ended, polls from the same cursor with a new one. */
async function nextPage(
  calls: AuthorizedCalls,
  query: PollQuery,
  tickets: TokenSource | undefined,
  signal: AbortSignal,
): Promise<FeedPage> {
  if (tickets === undefined) {
    return pollFeed(calls, query, signal);
  }

  const ticket = await tickets.current();
  try {
    return await pollFeed(calls, { ...query, ticket }, signal);
  } catch (error) {
    if (!(error instanceof ChasquiError && renewable.has(error.code))) {
      throw error;
    }
  }

  // This poll does not wait, so that the new ticket cannot end during it.
  const renewed = await tickets.renew(ticket!);
  return pollFeed(calls, { ...query, ticket: renewed, waitMs: 0 }, signal);
}

function pollFeed(
  calls: AuthorizedCalls,
  query: PollQuery,
  signal: AbortSignal,
): Promise<FeedPage> {
  // A retry is safe: the same cursor gives the same messages.
  const call = {
    method: 'GET',
    path: feedPaths.feed,
    repeatable: true,
    resultField: 'cursor',
    signal,
  } as const;
  const isEmpty = ({ messages, dropped, gap }: FeedPage) =>
    messages.length === 0 && dropped === 0 && gap === undefined;
  return calls.poll(query.waitMs, (waitMs) => ({ ...call, query: { ...query, waitMs } }), isEmpty);
}
