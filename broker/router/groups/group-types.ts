import type { RedriveResult, RetryRequest } from '../../../proto/http/messages.ts';
import type { GroupOptions } from '../../../proto/options.ts';
import type { FilterFields } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { TakeBackOutcome } from '../../core/partition/input-and-effect-types.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import type { ListPage, ListRequest, SearchedPage } from '../lists/list-types.ts';
import type {
  ConsumerView,
  SubscriptionStart,
  SubscriptionView,
  WorkerView,
} from '../lists/view-types.ts';
import type {
  BrowsedMessage,
  BrowseMessages,
  Delivery,
  ReceiveRequest,
  SettleRequest,
  SettleResult,
} from '../messages/message-types.ts';
import type { FinishedPage, FinishedQuery } from '../messages/read-finished.ts';
import type { SearchMatchService } from './search-match-service.ts';

export type PurgeScope = 'waiting' | 'dead' | 'all';

/** The calls that queues and subscriptions have in common. */
export interface GroupCalls {
  /**
   * Leases messages of a queue or subscription, waiting up to `request.waitMs` for one. Returns
   * none if `signal` aborts. Release messages that you cannot pass on, so that no delivery attempt
   * is counted. The messages count in `reservation` until you dispose it. Without one, they count
   * in the budget `answers` until the call returns.
   */
  receive(
    actor: Actor,
    name: string,
    request: ReceiveRequest,
    signal: AbortSignal,
    reservation?: Reservation,
  ): Promise<readonly Delivery[]>;
  /**
   * Settles leased messages. Returns one result per lease, in the order ack, nack, reject, extend,
   * release.
   */
  settle(actor: Actor, name: string, request: SettleRequest): Promise<readonly SettleResult[]>;
  browse(
    actor: Actor,
    name: string,
    query: BrowseMessages,
    signal?: AbortSignal,
  ): Promise<SearchedPage<BrowsedMessage>>;
  /** Lists the acked, expired and dropped messages that the history still has, newest first. */
  finished(
    actor: Actor,
    name: string,
    query: FinishedQuery,
    signal?: AbortSignal,
  ): Promise<FinishedPage>;
  /**
   * Ends the lease of a message as a failed attempt. With `attempt`, only the lease of that
   * attempt.
   */
  takeBack(
    actor: Actor,
    name: string,
    id: string,
    attempt: number | undefined,
  ): Promise<TakeBackOutcome>;
  deleteMessage(actor: Actor, name: string, id: string): Promise<void>;
  /** Makes dead letters ready again: all of them if `ids` is undefined. */
  redrive(actor: Actor, name: string, ids: readonly string[] | undefined): Promise<RedriveResult>;
  /**
   * Makes retrying messages ready now, and with `delayed` all scheduled ones. Ids of other messages
   * are skipped.
   */
  retry(actor: Actor, name: string, request: RetryRequest): Promise<{ retried: number }>;
  readonly matches: Pick<SearchMatchService, keyof SearchMatchService>;
  purge(actor: Actor, name: string, scope: PurgeScope): Promise<{ dropped: number }>;
  /** Lists the consumers. `skipLeaderless` leaves out the partitions that have no leader. */
  consumers(
    actor: Actor,
    name: string,
    options?: { readonly skipLeaderless: boolean },
  ): Promise<readonly ConsumerView[]>;
  /** Lists the attempts of each worker, also of those that have left. */
  workers(actor: Actor, name: string): Promise<readonly WorkerView[]>;
  /** Pauses or resumes delivery. */
  pause(actor: Actor, name: string, paused: boolean): Promise<void>;
}

export interface SeekResult {
  readonly dropped: number;
  readonly again: number;
  readonly seeking: boolean;
}

export interface SubscriptionCalls extends GroupCalls {
  /**
   * Creates a subscription. If one exists with the same filters and start, changes its options and
   * sets `isNew` to false.
   */
  put(
    actor: Actor,
    name: string,
    reading: FilterFields & { readonly start?: SubscriptionStart },
    options: Partial<GroupOptions>,
  ): Promise<{ readonly isNew: boolean; readonly view: SubscriptionView }>;
  get(actor: Actor, name: string): Promise<SubscriptionView>;
  list(actor: Actor, query: ListRequest): Promise<ListPage<SubscriptionView>>;
  /** Changes options or filters. New filters apply to every message published after the call. */
  update(
    actor: Actor,
    name: string,
    patch: FilterFields & Partial<GroupOptions>,
  ): Promise<SubscriptionView>;
  /**
   * Moves a subscription. Waiting messages before `to` are dropped. Settled messages after it are
   * delivered again if the topic retains them. `seeking` in the result means that the seek
   * continues as consumers catch up.
   */
  seek(actor: Actor, name: string, to: SubscriptionStart): Promise<SeekResult>;
  /** Deletes a subscription and drops its messages. */
  delete(actor: Actor, name: string): Promise<void>;
}
