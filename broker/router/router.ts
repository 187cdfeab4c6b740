import type { ErrorCode } from '../../proto/error-catalogue.ts';
import type { ExplainQuery, RouteExplanation } from '../../proto/http/explain.ts';
import type { AckWithResult } from '../../proto/http/messages.ts';
import type { Traffic } from '../../proto/http/shared.ts';
import type { Rights, RightsQuery } from '../../proto/http/users.ts';
import type { ListSort } from '../../proto/list-search.ts';
import type { DeliveryOptions, GroupOptions, TopicOptions } from '../../proto/options.ts';
import type { Reason } from '../../proto/verdict.ts';
import type { Actor } from '../core/catalog/may.ts';
import type { NodeEvent } from '../runtime/events/event-log.ts';
import type {
  BrowseState,
  ConsumerPart,
  GroupCounts,
  KeyOrder,
  StatusInGroup,
} from '../runtime/queries/partition-query.ts';
import type { ClientCalls } from './client-types.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Ends, EndsQuery } from './result-types.ts';
import type { ScheduleCalls } from './schedules/schedule-types.ts';

export type { Actor } from '../core/catalog/may.ts';
export type { BrowseState, GroupCounts, MessageState } from '../runtime/queries/partition-query.ts';
export type { ClusterView, GroupOptions, TopicOptions };

export interface GroupView {
  readonly name: string;
  readonly id: number;
  readonly owner: string;
  readonly createdAt: number;
  readonly options: GroupOptions;
  readonly counts: GroupCounts;
  /** Bytes of the messages that are not settled. */
  readonly bytes: number;
  readonly rates: { readonly inPerSecond: number; readonly outPerSecond: number };
  readonly consumers: number;
  /** Delivery is paused. Sending and settling still work. */
  readonly paused: boolean;
  /** `true` while the newest settings of the queue or subscription have not reached all of its partitions. */
  readonly pending: boolean;
  /** When the oldest unsettled message was published. Lists of queues or subscriptions include it only on request. */
  readonly oldestAt?: number | undefined;
}

export interface QueueView extends GroupView {
  readonly partition: number;
}

/**
 * Where a subscription starts: at new messages, at the oldest retained one, at a time (ms) or at an offset per
 * partition.
 */
export type SubscriptionStart =
  | 'latest'
  | 'earliest'
  | { readonly time: number }
  | { readonly offsets: Readonly<Record<string, number>> };

export interface SubscriptionView extends GroupView {
  readonly filter: string;
  readonly start: SubscriptionStart;
  /** The subscription is still collecting messages that were published before it was created. */
  readonly filling: boolean;
  /** The subscription is still moving to the position that a seek asked for. */
  readonly seeking: boolean;
  /** The partitions that can hold messages that match the subscription's filter. */
  readonly partitions: readonly number[];
}

export interface TopicView {
  readonly name: string;
  readonly id: number;
  readonly owner: string;
  readonly createdAt: number;
  readonly partitions: readonly number[];
  readonly options: TopicOptions;
  /** The number of messages ever published to the topic. */
  readonly accepted: number;
  /** The number of messages within the retention. */
  readonly kept: number;
  readonly retained?: number;
  readonly automatic?: true;
  readonly bytes: number;
  readonly inPerSecond: number;
  readonly pending: boolean;
}

export interface CreateTopic extends Partial<TopicOptions> {
  readonly partitions?: number;
}

export interface ReadTopic {
  /** Where reading starts: a publish time in ms, or an offset if the topic has one partition. */
  readonly from: { readonly time: number } | { readonly offset: number };
  /** `newest` returns the latest messages, newest first, in a single page. */
  readonly order: 'oldest' | 'newest';
  readonly filter: string | undefined;
  readonly search?: string | undefined;
  readonly limit: number;
  readonly cursor?: string;
}

export type ReadRetained = Pick<ReadTopic, 'limit' | 'cursor'> & { readonly filter: string };

export interface TopicMessage extends StoredMessage {
  readonly offset: number;
}

export interface Page<T> {
  readonly items: readonly T[];
  readonly cursor: string | undefined;
}

/** Selects a page without a cursor: the first, the last, or the one centred on a name, which need not exist. */
export type ListPart = 'first' | 'last' | { readonly around: string };

/** The position of a page in its list: the index of its first item, and the length of the list. */
export interface ListPlace {
  readonly start: number;
  readonly total: number;
}

export interface ListPage<T> extends Page<T> {
  /** The page's start index and the list's length. Set if the query asked for a first, last or centred page. */
  readonly place?: ListPlace | undefined;
}

/** A page of messages. A short or empty page may still have a cursor. */
export interface SearchedPage<T> extends Page<T> {
  /** The number of messages that a search scanned for this page. Undefined without a search. */
  readonly looked: number | undefined;
}

export interface ListNames {
  readonly owner?: string;
  readonly prefix?: string;
  /** Lists only the names that match this pattern: a regular expression limited to text, `.`, `.*`, `^`, `$`, `|`. */
  readonly match?: string;
  readonly limit: number;
  readonly cursor?: string;
  readonly part?: ListPart;
}

/** Selects a page of queues, subscriptions or topics. */
export interface ListRequest extends ListNames {
  readonly search?: string;
  /** The default is `name`. */
  readonly sort?: ListSort;
  /** The default is `asc` for names, and `desc` for other values. */
  readonly order?: 'asc' | 'desc';
  /** Adds `oldestAt`. This costs a read for each queue or subscription whose oldest message has changed. */
  readonly oldest?: boolean;
  /** Adds verdicts and `oldestAt`. */
  readonly why?: boolean;
  /** Adds per-second message counts for this many past seconds. */
  readonly seconds?: number;
}

export type ConsumerView = ConsumerPart;

/** A message to send. The payload is stored byte for byte; under a JSON content type it must be valid JSON. */
export interface OutgoingMessage extends DeliveryOptions {
  /** The destination queue. Empty for a message to a topic. */
  readonly queue: string;
  /** The destination topic, and the path below it that subscription filters match. The path may be empty. */
  readonly topic?: { readonly name: string; readonly path: string } | undefined;
  /** The topic partition for which the producer chose the message's sequence number. */
  readonly partition?: number | undefined;
  readonly payload: Uint8Array;
  readonly contentType: string;
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  readonly key: string;
  /** The earliest delivery time in ms since 1970, or 0 for "now". */
  readonly dueAt: number;
  /** Time to live. A shorter time to live of the queue wins. */
  readonly ttlMs?: number | undefined;
  /** Within the queue's deduplication window, a second message with this id gets the receipt of the first. */
  readonly dedupId?: string | undefined;
  /** The sequence number, counted from 0 per producer and partition. Only with `producerId`. */
  readonly sequence: number | undefined;
  /** Keeps a topic's message as the latest value of its address. An empty payload clears the address. */
  readonly retain?: boolean | undefined;
}

export interface SendIdentity {
  readonly producerId?: string;
  readonly idempotencyKey?: string;
  /** By partition: the producer has final answers for all lower sequence numbers. Allows several open requests. */
  readonly decidedBelow?: Readonly<Record<number, number>>;
}

export interface Receipt {
  readonly id: string;
  readonly partition: number;
  readonly offset: number;
  /** The number of replicas that have the message on disk. */
  readonly copies: number;
  /** This send was a retry: the message had been accepted before. */
  readonly duplicate: boolean;
}

export interface Refusal {
  readonly error: {
    readonly code: ErrorCode;
    readonly detail: string | undefined;
    readonly retryAfterMs: number | undefined;
  };
}

export type SendResult = Receipt | Refusal;

export interface StoredMessage {
  readonly id: string;
  readonly publishedAt: number;
  readonly publishedBy: string;
  readonly contentType: string;
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  readonly key: string;
  /** The `topic/path` to which the message was published. Undefined for a message of a queue. */
  readonly address?: string | undefined;
  readonly payload: Uint8Array;
  /** The priority and retry options that the message was sent with, if any. */
  readonly options?: DeliveryOptions | undefined;
  /** The message was published as the retained message of its address. */
  readonly retain?: true | undefined;
  /** The QoS level with which an MQTT client published the message. */
  readonly qos?: 0 | 1 | 2 | undefined;
  readonly client?: string | undefined;
  readonly expiresAt?: number | undefined;
}

export interface Delivery extends StoredMessage {
  readonly lease: string;
  readonly attempt: number;
  readonly leaseUntil: number;
  /** The message's leases ran out repeatedly, so it may crash consumers. Handle no other message at the same time. */
  readonly isAlone?: true | undefined;
  /** The pause that retry options put after this delivery if it fails. Undefined if no retry delay is set. */
  readonly retryPauseMs?: number | undefined;
}

export interface ReceiveRequest {
  readonly max: number;
  readonly waitMs: number;
  readonly leaseMs: number | undefined;
  readonly consumer: string;
}

export interface SettleRequest {
  readonly ack: readonly string[];
  readonly nack: readonly {
    readonly lease: string;
    readonly delayMs: number;
    readonly error: string;
    readonly temporary?: true;
  }[];
  readonly reject: readonly { readonly lease: string; readonly reason: string }[];
  readonly extend: readonly { readonly lease: string; readonly leaseMs: number }[];
  /** Leases of messages that were not handled, for example when a consumer stops. No attempt is counted. */
  readonly release: readonly string[];
  /** Acks that store a result, for queues only. Their outcomes follow those of `release`. */
  readonly ackWithResult?: readonly AckWithResult[];
}

export type SettleResult =
  | { readonly outcome: 'acked' | 'dead' | 'released' }
  | { readonly outcome: 'returned'; readonly delayMs?: number }
  | { readonly outcome: 'extended'; readonly leaseUntil: number }
  | Refusal;

export type PurgeScope = 'waiting' | 'dead' | 'all';

export interface BrowseMessages {
  /** `blocking` selects the messages that hold back later messages of their key. */
  readonly state: BrowseState | 'blocking';
  /** Returns only the messages that match this search expression, for example `declined key:order-42`. */
  readonly search?: string | undefined;
  readonly limit: number;
  readonly cursor?: string;
}

export interface BrowsedMessage extends StoredMessage, KeyOrder {
  readonly state: BrowseState;
  /** The number of failed deliveries so far. */
  readonly attempts: number;
  readonly dueAt: number | undefined;
  readonly leaseUntil: number | undefined;
  readonly consumer: string | undefined;
  readonly reason: string | undefined;
  readonly error: string | undefined;
}

export interface MessageStatus extends StoredMessage {
  readonly groups: readonly StatusInGroup[];
}

/**
 * The source whose new messages a live feed shows. Set exactly one field. A topic must exist, and means `<topic>/#`.
 */
export interface FeedOf {
  readonly queue?: string | undefined;
  readonly subscription?: string | undefined;
  readonly topic?: string | undefined;
  readonly filter?: string | undefined;
}

export interface FeedQuery extends FeedOf {
  readonly cursor: string | undefined;
  readonly waitMs: number;
}

/** A newly published message, as a live feed shows it. It may have been consumed since. */
export interface FeedMessage extends StoredMessage {
  readonly queue: string | undefined;
  readonly dueAt: number | undefined;
}

export interface FeedView {
  readonly messages: readonly FeedMessage[];
  readonly cursor: string;
  /** The number of messages that the reader missed, because the live feed's buffer no longer holds them. */
  readonly dropped: number;
  /** The node had forgotten the reader's cursor. The live feed restarts, and misses an unknown number of messages. */
  readonly gap: boolean;
}

export interface StatsQuery {
  /** Adds per-second message counts for this many past seconds, and further totals, to the statistics. */
  readonly seconds?: number | undefined;
  readonly scope: 'top' | 'names';
  readonly names: readonly string[];
  readonly limit: number;
  /** The cursor from the previous statistics response. With it, the request long-polls until something changes. */
  readonly cursor: string | undefined;
  readonly waitMs: number;
}

export interface StatsView {
  readonly cursor: string;
  readonly at: number;
  readonly node: {
    /** The number of queues that the caller may see. */
    readonly queues: number;
    readonly messages: number;
    /** Dead letters of all queues and subscriptions. */
    readonly dead: number;
    readonly inPerSecond: number;
    readonly outPerSecond: number;
    /** Deliveries of messages that had been delivered before. */
    readonly redeliveredPerSecond: number;
    readonly rssBytes: number;
    readonly topics?: number;
    readonly subscriptions?: number;
    readonly missingPartitions?: number;
    readonly traffic?: Traffic | undefined;
  };
  readonly queues: readonly QueueView[];
}

/** Cluster events, oldest first. */
export interface EventsView {
  readonly events: readonly NodeEvent[];
  readonly cursor: string;
}

/** The calls that queues and subscriptions have in common. */
export interface GroupCalls {
  /**
   * Leases messages of a queue or subscription, waiting up to `request.waitMs` for one. Returns none if `signal`
   * aborts. Release messages that you cannot pass on, so that no delivery attempt is counted.
   */
  receive(actor: Actor, name: string, request: ReceiveRequest, signal: AbortSignal): Promise<readonly Delivery[]>;
  /** Settles leased messages. Returns one result per lease, in the order ack, nack, reject, extend, release. */
  settle(actor: Actor, name: string, request: SettleRequest): Promise<readonly SettleResult[]>;
  browse(actor: Actor, name: string, query: BrowseMessages): Promise<SearchedPage<BrowsedMessage>>;
  deleteMessage(actor: Actor, name: string, id: string): Promise<void>;
  /** Makes dead letters ready again: all of them if `ids` is undefined. */
  redrive(actor: Actor, name: string, ids: readonly string[] | undefined): Promise<{ redriven: number }>;
  purge(actor: Actor, name: string, scope: PurgeScope): Promise<{ dropped: number }>;
  consumers(actor: Actor, name: string): Promise<readonly ConsumerView[]>;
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
   * Creates a subscription. If one exists with the same filter and start, changes its options and sets `isNew` to
   * false.
   */
  put(
    actor: Actor,
    name: string,
    reading: { readonly filter: string; readonly start?: SubscriptionStart },
    options: Partial<GroupOptions>,
  ): Promise<{ readonly isNew: boolean; readonly view: SubscriptionView }>;
  get(actor: Actor, name: string): Promise<SubscriptionView>;
  list(actor: Actor, query: ListRequest): Promise<ListPage<SubscriptionView>>;
  update(actor: Actor, name: string, options: Partial<GroupOptions>): Promise<SubscriptionView>;
  /**
   * Moves a subscription. Waiting messages before `to` are dropped. Settled messages after it are delivered again if
   * the topic retains them. `seeking` in the result means that the seek continues as consumers catch up.
   */
  seek(actor: Actor, name: string, to: SubscriptionStart): Promise<SeekResult>;
  /** Deletes a subscription and drops its messages. */
  delete(actor: Actor, name: string): Promise<void>;
}

type Charted = { readonly why?: readonly Reason[]; readonly traffic?: Traffic };
export type ViewsByKind = {
  queue: QueueView & Charted;
  subscription: SubscriptionView & Charted;
  topic: TopicView & Charted;
};

/**
 * Calls for user interfaces: diagnose a stuck queue, search lists and look up rights. Diagnoses and lists also work
 * while partitions have no leader.
 */
export interface OverviewCalls {
  why(actor: Actor, kind: 'queue' | 'subscription', name: string): Promise<readonly Reason[]>;
  list<K extends keyof ViewsByKind>(actor: Actor, kind: K, query: ListRequest): Promise<ListPage<ViewsByKind[K]>>;
  rights(actor: Actor, query: RightsQuery): Promise<Rights>;
}

export interface TopicCalls {
  create(actor: Actor, name: string, options: CreateTopic): Promise<TopicView>;
  get(actor: Actor, name: string): Promise<TopicView>;
  list(actor: Actor, query: ListRequest): Promise<ListPage<TopicView>>;
  update(actor: Actor, name: string, options: Partial<Omit<TopicOptions, 'private'>>): Promise<TopicView>;
  delete(actor: Actor, name: string): Promise<void>;
  /** Drops all messages of a topic, once no subscription is replaying them. Subscriptions keep their backlogs. */
  purge(actor: Actor, name: string): Promise<{ dropped: number }>;
  /** Reads a topic's messages, in order within each partition. */
  read(actor: Actor, name: string, query: ReadTopic): Promise<SearchedPage<TopicMessage>>;
  /** Reads the retained message of each address that matches the filter. An empty page may still have a cursor. */
  latest(actor: Actor, query: ReadRetained): Promise<Page<TopicMessage>>;
}

/**
 * The broker's interface for listeners. Methods check their input and reject with `BrokerError`. For valid input,
 * `send` and `settle` return one result per item.
 */
export interface Router {
  readonly queues: GroupCalls;
  readonly subscriptions: SubscriptionCalls;
  readonly topics: TopicCalls;
  readonly schedules: ScheduleCalls;
  readonly clients: ClientCalls;
  readonly overview: OverviewCalls;

  createQueue(actor: Actor, name: string, options: Partial<GroupOptions>): Promise<QueueView>;
  getQueue(actor: Actor, name: string): Promise<QueueView>;
  listQueues(actor: Actor, query: ListRequest): Promise<ListPage<QueueView>>;
  updateQueue(actor: Actor, name: string, options: Partial<GroupOptions>): Promise<QueueView>;
  deleteQueue(actor: Actor, name: string, options: { readonly ifEmpty: boolean }): Promise<void>;

  /** Publishes messages and returns one result for each, in order. One malformed message rejects the whole call. */
  send(actor: Actor, messages: readonly OutgoingMessage[], identity: SendIdentity): Promise<readonly SendResult[]>;
  /**
   * Returns a message and its state in each queue or subscription. `history` adds its past, as far as the log has it.
   */
  messageStatus(actor: Actor, id: string, options?: { readonly history?: boolean }): Promise<MessageStatus>;
  /** Tells how messages of queues have ended. If none has, waits for one until `signal` aborts. */
  messageEnds(actor: Actor, query: EndsQuery, signal: AbortSignal): Promise<Ends>;
  explainRoute(actor: Actor, query: ExplainQuery): Promise<RouteExplanation>;
  stats(actor: Actor, query: StatsQuery, signal: AbortSignal): Promise<StatsView>;
  /** Watches new messages without consuming them. Ends with no messages when `signal` aborts. */
  feed(actor: Actor, query: FeedQuery, signal: AbortSignal): Promise<FeedView>;
  cluster(actor: Actor): Promise<ClusterView>;
  /** Returns the merged event logs of all nodes that answer, starting after the cursor. For admins. */
  events(actor: Actor, cursor: string | undefined): Promise<EventsView>;
  /** Starts or cancels draining a node: its leaderships move away first, its replicas later. For admins. */
  setDraining(actor: Actor, node: string, isDraining: boolean): Promise<void>;
  /** Makes `node` the leader of a partition. To keep the balance, another partition may move the other way. For admins. */
  moveLeader(actor: Actor, partition: number, node: string): Promise<void>;
  /** The reason why the node is not ready, or undefined if it is. */
  notReadyReason(): string | undefined;
  /** Describes problems that do not stop the node from serving. */
  warning(): string | undefined;
}
