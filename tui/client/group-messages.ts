import type {
  BrowsedMessage,
  BrowsePage,
  BrowseQuery,
  Deliveries,
  Delivery,
  MessageStatus,
  ReceiveRequest,
  RedriveResult,
  Settled,
  SettleRefused,
  SettleRequest,
  SettleResults,
} from '../../proto/http/messages.ts';
import { type GroupPaths, messagePaths, queuePaths } from '../../proto/http/paths.ts';
import type { AuthorizedCalls } from './authorized-calls.ts';
import { encodeJson } from './encode-json.ts';
import type { Place } from './leaders.ts';
import type { CallOptions } from './transport.ts';

export interface SearchOptions extends CallOptions {
  /** Default: ready. */
  readonly state?: BrowseQuery['state'];
  /** How many messages were looked at so far, each time it is known. */
  readonly onLooked?: ((count: number) => void) | undefined;
}

/** What queues and subscriptions do with their messages, one method a call. */
export class GroupMessages {
  readonly #calls: AuthorizedCalls;
  readonly #paths: GroupPaths;

  constructor(calls: AuthorizedCalls, paths: GroupPaths) {
    this.#calls = calls;
    this.#paths = paths;
  }

  /**
   * Leases up to `max` messages; waits up to `waitMs` for the first. After a lost answer one other node is asked, no more: each lost
   * answer may hold messages until their lease ends. `outcome_unknown` says that it may have.
   */
  async receive(group: string, request: ReceiveRequest = {}, options: CallOptions = {}): Promise<Delivery[]> {
    const call = { ...options, method: 'POST', path: this.#paths.receive(group), repeatable: 'once' } as const;
    const place = this.#placeOf(group);
    const { waitMs = 0 } = request;
    const callFor = (waits: number) => {
      return { ...call, place, body: encodeJson(waits === waitMs ? request : { ...request, waitMs: waits }) };
    };
    const isEmpty = ({ messages }: Deliveries) => messages.length === 0;
    return (await this.#calls.poll(waitMs, callFor, isEmpty)).messages;
  }

  /** One result per lease in the order ack, nack, reject, extend, release. `repeated`: an answer was lost before. */
  async settle(
    group: string,
    request: SettleRequest,
    options: CallOptions = {},
  ): Promise<{ results: (Settled | SettleRefused)[]; repeated: boolean }> {
    const call = { ...options, method: 'POST', path: this.#paths.settle(group), repeatable: true } as const;
    const answer = await this.#calls.call({ ...call, body: encodeJson(request), place: this.#placeOf(group) });
    return { results: (answer.body as SettleResults).results, repeated: answer.repeated };
  }

  /** Whether that is how the message ended there. */
  async isAcked(group: string, id: string): Promise<boolean> {
    const call = { method: 'GET', path: messagePaths.one(id), repeatable: true } as const;
    const { groups } = await this.#calls.ask<MessageStatus>(call);
    return groups.some(({ name, state }) => name === group && state === 'acked');
  }

  /** Looks without consuming, one page; ready messages unless `state` says otherwise. With `search` it may be empty and still have a cursor. */
  browse(group: string, query: BrowseQuery = {}, options: CallOptions = {}): Promise<BrowsePage> {
    const path = this.#paths.messages(group);
    return this.#calls.ask({ ...options, method: 'GET', path, query, repeatable: true });
  }

  /** All that `browse` finds, page after page: a page may be empty and others follow. An empty text finds all. */
  async *search(
    group: string,
    text: string,
    { state, onLooked, ...call }: SearchOptions = {},
  ): AsyncGenerator<BrowsedMessage, void, undefined> {
    const query = { ...(text === '' ? {} : { search: text }), ...(state === undefined ? {} : { state }) };
    let looked = 0;
    let cursor: string | undefined;
    do {
      const page = await this.browse(group, { ...query, ...(cursor === undefined ? {} : { cursor }) }, call);
      looked += page.looked ?? page.messages.length;
      onLooked?.(looked);
      yield* page.messages;
      cursor = page.cursor;
    } while (cursor !== undefined);
  }

  /** Drops one message. @throws ChasquiError `message_not_found`, `forbidden`. */
  async remove(group: string, id: string, options: CallOptions = {}): Promise<void> {
    const path = this.#paths.message(group, id);
    await this.#calls.call({ ...options, method: 'DELETE', path, repeatable: false });
  }

  /** Dead letters back to ready: those named, or all. @throws ChasquiError `not_dead`, `seek_in_progress`. */
  redrive(group: string, ids?: readonly string[], options: CallOptions = {}): Promise<RedriveResult> {
    const body = encodeJson(ids === undefined ? {} : { ids });
    const path = this.#paths.redrive(group);
    return this.#calls.ask({ ...options, method: 'POST', path, body, repeatable: false });
  }

  /** A queue is in one partition, which its name says; where a subscription is depends on its topic. */
  #placeOf(group: string): Place | undefined {
    return this.#paths === queuePaths ? { queue: group } : undefined;
  }
}
