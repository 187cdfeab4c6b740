import type { FinishedPage, FinishedQuery } from '../../../proto/http/finished-messages.ts';
import type {
  BrowsedMessage,
  BrowsePage,
  BrowseQuery,
  Deliveries,
  Delivery,
  MessageStatus,
  ReceiveRequest,
  RedriveResult,
  RetryRequest,
  Settled,
  SettleRefused,
  SettleRequest,
  SettleResults,
  TakeBackResult,
} from '../../../proto/http/messages.ts';
import {
  type GroupPaths,
  isMissingName,
  messagePaths,
  queuePaths,
} from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { missingNameError } from '../chasqui-error.ts';
import { processName } from '../receive/process-name.ts';
import { printRejection } from '../safe-callbacks.ts';
import { encodeJson, invalidFieldError } from '../send/encode-json.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { MessageCall } from '../transport/message-call-types.ts';
import type { CallOptions, InternalCallOptions, RestCall } from '../transport/rest-call-types.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseAnyOptions,
  refuseMisplacedOptions,
  refuseOptionsInRequest,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import { recordAcks } from '../worker/self-settled-jobs.ts';
import {
  addUnexamined,
  GroupMatches,
  matchPages,
  type Unexamined,
} from './message-search-actions.ts';
import { warnOfRefusedHolds } from './nack-hold-warnings.ts';

export interface SearchOptions extends CallOptions {
  /** State of the messages to search. Default: ready. */
  readonly state?: BrowseQuery['state'];
  /** Called after each page with the number of messages searched so far. */
  readonly onLooked?: ((count: number) => void) | undefined;
}

export interface TakeBackOptions extends CallOptions {
  /** Takes the message back only if this attempt still runs. The first attempt is 1. */
  readonly attempt?: number | undefined;
}

export interface RetryResult extends Unexamined {
  readonly retried: number;
}

export interface RetryOptions extends RetryRequest, CallOptions {
  readonly search?: string | undefined;
  /** Undoes `postpone` instead: ends its rule, and makes only the postponed messages ready. */
  readonly postponed?: boolean | undefined;
  /** Called after each batch of a long run with the number of messages so far. */
  readonly onRetried?: ((count: number) => void) | undefined;
}

/**
 * Timeout for giving a message back unprocessed. It is short so that a program can exit during an
 * outage. The leases expire anyway.
 */
export const releaseTimeoutMs = 2_000;

const lastPartitionsMax = 10_000;

type SettleOptions = InternalCallOptions & Pick<RestCall, 'onSent'>;
type SettleBatchOptions = SettleOptions & Pick<MessageCall, 'mayWait'>;

const receiveUsage: MethodUsage<InternalCallOptions> = {
  call: 'receive(name, request, …)',
  takes: callOptions,
};
const settleUsage: MethodUsage<SettleBatchOptions> = {
  call: 'settle(request, …)',
  takes: { ...callOptions, onSent: true, mayWait: true },
};
const searchUsage: MethodUsage<SearchOptions> = {
  call: 'search(text, …)',
  takes: { state: true, onLooked: true, ...callOptions },
};
const takeBackUsage: MethodUsage<TakeBackOptions> = {
  call: 'takeBack(id, …)',
  takes: { attempt: true, ...callOptions },
};
const retryUsage: MethodUsage<RetryOptions> = {
  call: 'retry(…)',
  takes: {
    ids: true,
    search: true,
    delayed: true,
    postponed: true,
    onRetried: true,
    ...callOptions,
  },
};

/** REST calls on the messages of queues or subscriptions. */
export class GroupMessages {
  /** Calls that count, delete and postpone the matches of a search. */
  readonly matches: GroupMatches;
  readonly #calls: AuthorizedCalls;
  /**
   * The partition of each subscription's last message. A subscription may have many leaders, but
   * that one gets the ack, and most likely has the next message.
   */
  #lastPartitions = new Map<string, { readonly partition: number }>();
  readonly #paths: GroupPaths;
  #isOfWorker = false;

  constructor(calls: AuthorizedCalls, paths: GroupPaths) {
    this.#calls = calls;
    this.#paths = paths;
    this.matches = new GroupMatches(calls, paths);
  }

  /**
   * The same calls for a worker, whose receives and settlements the program's `onRetry` cannot give
   * up.
   */
  static ofWorker(messages: GroupMessages): GroupMessages {
    const own = new GroupMessages(messages.#calls, messages.#paths);
    own.#isOfWorker = true;
    own.#lastPartitions = messages.#lastPartitions;
    return own;
  }

  /**
   * Leases up to `max` messages, waiting up to `waitMs` for the first. A lost response is retried
   * at only one other node, because each lost response may lock messages until their leases expire.
   * `outcome_unknown` means that this may have happened. An abort ends the poll, and gives back the
   * messages that were on their way.
   */
  async receive(
    group: string,
    request: ReceiveRequest = {},
    options: InternalCallOptions = {},
  ): Promise<Delivery[]> {
    refuseOptionsInRequest(request, receiveUsage.call);

    return (
      await GroupMessages.receiveJson(this, group, request, knownOptions(options, receiveUsage))
    ).messages;
  }

  /** Works like `receive`, but also says whether the request was repeated after a lost response. */
  static receiveJson(
    from: GroupMessages,
    group: string,
    request: ReceiveRequest,
    options: InternalCallOptions,
  ) {
    return from.#receive('receiveJson', group, request, options);
  }

  /**
   * Works like `receiveJson`, but names this process. Each `payload` may be the stored bytes, which
   * saves parsing and base64.
   */
  static receiveRaw(
    from: GroupMessages,
    group: string,
    request: ReceiveRequest,
    options: InternalCallOptions,
  ) {
    const process = processName();
    return from.#receive('receive', group, process ? { process, ...request } : request, options);
  }

  async #receive(
    kind: MessageCall['kind'],
    group: string,
    request: ReceiveRequest,
    options: InternalCallOptions,
  ) {
    const { body, repeated } = await this.#carry(kind, group, request, options, request.waitMs);
    const { messages } = body as Deliveries;
    this.#recordPartition(group, messages[0]?.id);
    if (!options.signal?.aborted) {
      return { messages, repeated };
    }
    const release = messages.map(({ lease }) => lease);
    if (release.length > 0) {
      await this.settle(group, { release }, { timeoutMs: releaseTimeoutMs }).catch(() => {});
    }
    throw options.signal.reason;
  }

  /**
   * Settles leased messages in one request. Returns one result per lease, in the order ack, nack,
   * reject, extend, release, and whether the request was repeated after a lost response.
   */
  async settle(
    group: string,
    request: SettleRequest,
    options: SettleOptions = {},
  ): Promise<{ results: (Settled | SettleRefused)[]; repeated: boolean }> {
    refuseOptionsInRequest(request, settleUsage.call);

    const call = this.settleBatch(group, request, options);
    recordAcks(group, request, call);
    return call;
  }

  /** Settles like `settle`, for messages that know of their settlement. @internal */
  async settleBatch(
    group: string,
    request: SettleRequest,
    options: SettleBatchOptions,
  ): Promise<{ results: (Settled | SettleRefused)[]; repeated: boolean }> {
    const known = knownOptions(options, settleUsage);
    const { body, repeated } = await this.#carry('settle', group, request, known);
    const { results } = body as SettleResults;
    if (request.nack !== undefined) {
      warnOfRefusedHolds(group, results);
    }
    return { results, repeated };
  }

  /** Extends or checks leases. Tries each node at most once, and never backs off. @internal */
  async sendHeartbeat(
    group: string,
    request: SettleRequest,
    options: InternalCallOptions,
  ): Promise<SettleResults> {
    const { body } = await this.#carry('settle', group, request, { ...options, isPeriodic: true });
    return body as SettleResults;
  }

  /**
   * Checks that these messages can have results.
   * @throws ChasquiError `invalid_request` for a subscription.
   * @internal
   */
  requireResults(): void {
    if (this.#paths !== queuePaths) {
      throw invalidFieldError('/results', 'is for queues only');
    }
  }

  /** Whether the message was acked in this queue or subscription. @internal */
  async isAcked(group: string, id: string, options: InternalCallOptions = {}): Promise<boolean> {
    const call = {
      ...options,
      method: 'GET',
      path: messagePaths.one(id),
      repeatable: true,
    } as const;
    const { groups } = await this.#calls.ask<MessageStatus>({
      ...call,
      isOfWorker: this.#isOfWorker,
    });
    return groups.find(({ name }) => name === group)?.state === 'acked';
  }

  /**
   * Returns one page of messages, by default the ready ones, without consuming them. A search can
   * return an empty page before its end: continue while there is a cursor.
   */
  async browse(
    group: string,
    query: BrowseQuery = {},
    options: CallOptions = {},
  ): Promise<BrowsePage> {
    refuseMisplacedOptions(query, options, 'browse(group, query, …)');

    const path = this.#paths.messages(group);
    const isSlowRead = query.search !== undefined;
    return this.#calls.ask({
      ...options,
      method: 'GET',
      path,
      query,
      repeatable: true,
      isSlowRead,
    });
  }

  /**
   * Searches a queue or subscription page by page and yields the messages found. An empty text
   * finds all.
   */
  async *search(
    group: string,
    text: string,
    options: SearchOptions = {},
  ): AsyncGenerator<BrowsedMessage, void, undefined> {
    refuseAnyOptions([text], 'search()', 'search(text, { state })');
    const { state, onLooked, ...call } = knownOptions(options, searchUsage);
    const query = {
      ...(text === '' ? {} : { search: text }),
      ...(state === undefined ? {} : { state }),
    };
    let scanned = 0;
    let cursor: string | undefined;
    do {
      const page = await this.browse(
        group,
        { ...query, ...(cursor === undefined ? {} : { cursor }) },
        call,
      );
      scanned += page.looked ?? page.messages.length;
      printRejection('onLooked', onLooked?.(scanned));
      yield* page.messages;
      cursor = page.cursor;
    } while (cursor !== undefined);
  }

  /**
   * Returns one page of the acked, expired and dropped messages, newest first. Continue while there
   * is a cursor.
   */
  async finished(
    group: string,
    query: FinishedQuery = {},
    options: CallOptions = {},
  ): Promise<FinishedPage> {
    refuseMisplacedOptions(query, options, 'finished(group, query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: this.#paths.finished(group),
      query,
      repeatable: true,
      isSlowRead: query.search !== undefined,
    });
  }

  /**
   * Ends the lease of a message as a failed attempt. @throws ChasquiError `not_leased`,
   * `forbidden`.
   */
  async takeBack(group: string, id: string, given: TakeBackOptions = {}): Promise<TakeBackResult> {
    const { attempt, ...options } = knownOptions(given, takeBackUsage);
    const path = this.#paths.takeBack(group, id);
    return await this.#calls.ask({
      ...options,
      method: 'POST',
      path,
      body: encodeJson({ attempt }),
      repeatable: false,
    });
  }

  /** Deletes one message. @throws ChasquiError `message_not_found`, `forbidden`. */
  async remove(group: string, id: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'removeMessage(id, …)');

    const path = this.#paths.message(group, id);
    await this.#calls.call({ ...options, method: 'DELETE', path, repeatable: false });
  }

  /**
   * Makes messages in the dead-letter queue (DLQ) ready again: those in `ids`, or all.
   * @throws ChasquiError `not_dead`, `seek_in_progress`.
   */
  async redrive(
    group: string,
    ids?: readonly string[],
    options: CallOptions = {},
  ): Promise<RedriveResult> {
    refuseUnknownOptions(options, 'redrive(ids, …)');

    const body = encodeJson(ids === undefined ? {} : { ids });
    const path = this.#paths.redrive(group);
    return this.#calls.ask({ ...options, method: 'POST', path, body, repeatable: false });
  }

  /** Makes retrying messages ready now: those in `ids`, those that `search` finds, or all. */
  async retry(group: string, given: RetryOptions = {}): Promise<RetryResult> {
    const { ids, search, delayed, postponed, onRetried, ...options } = knownOptions(
      given,
      retryUsage,
    );
    if (ids && search !== undefined) {
      throw invalidFieldError('/search', 'cannot be combined with ids');
    }
    const isChosen = ids !== undefined || search !== undefined;
    if (postponed && (isChosen || delayed)) {
      throw invalidFieldError('/postponed', 'cannot be combined with other choices');
    }
    if (postponed) {
      return this.matches.retryPostponed(group, options, onRetried);
    }
    const call = {
      ...options,
      method: 'POST',
      path: this.#paths.retry(group),
      repeatable: false,
    } as const;
    const ask = (ids?: readonly string[]) =>
      this.#calls.ask<{ retried: number }>({ ...call, body: encodeJson({ ids, delayed }) });
    if (!isChosen) {
      return ask();
    }
    const read = this.matches.idReader(
      group,
      { state: delayed ? 'scheduled' : 'retrying', search },
      options,
    );
    let retried = 0;
    let unread: Unexamined = { unexamined: 0 };
    for await (const page of ids ? [{ ids }] : matchPages(read)) {
      unread = addUnexamined(unread, page as Unexamined);
      for (let start = 0; start < page.ids.length; start += limits.settleMax) {
        retried += (await ask(page.ids.slice(start, start + limits.settleMax))).retried;
        printRejection('onRetried', onRetried?.(retried));
      }
    }
    return { retried, ...unread };
  }

  #recordPartition(group: string, messageId: string | undefined): void {
    if (messageId === undefined || this.#paths === queuePaths) {
      return;
    }
    if (this.#lastPartitions.size >= lastPartitionsMax) {
      this.#lastPartitions.clear();
    }
    this.#lastPartitions.set(group, { partition: Number.parseInt(messageId, 10) });
  }

  #carry(
    kind: MessageCall['kind'],
    name: string,
    request: object,
    options: SettleBatchOptions & Pick<RestCall, 'isPeriodic'>,
    waitMs?: number,
  ) {
    if (isMissingName(name)) {
      throw missingNameError();
    }

    const { signal, timeoutMs, requestId, onSent, mayWait, isPeriodic } = options;
    const group =
      this.#paths === queuePaths ? { queue: String(name) } : { subscription: String(name) };
    const place = group.queue === undefined ? this.#lastPartitions.get(name) : group;
    const repeatable = kind === 'settle' ? true : 'once';
    const body = encodeJson(request);
    const isOfWorker = this.#isOfWorker;
    return this.#calls.carry({
      kind,
      group,
      body,
      repeatable,
      isPeriodic,
      place,
      waitMs,
      signal,
      timeoutMs,
      requestId,
      onSent,
      mayWait,
      isOfWorker,
    });
  }
}
