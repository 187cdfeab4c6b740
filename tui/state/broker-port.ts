import type { CreateServiceToken, Grant, NewServiceToken, ServiceToken } from '../../proto/http/access.ts';
import type { Cluster } from '../../proto/http/cluster.ts';
import type { BrowseState, MessageEvent, MessageStatus } from '../../proto/http/messages.ts';
import type { Consumer, CreateQueue, Queue, QueueOptionsPatch, Stats } from '../../proto/http/queues.ts';
import type { PutSubscription, SeekResult, Subscription, SubscriptionStart } from '../../proto/http/subscriptions.ts';
import type { CreateTopic, Topic, TopicOptionsPatch } from '../../proto/http/topics.ts';
import type { UserPatch } from '../../proto/http/users.ts';
import type { MessageOptions } from '../../proto/options.ts';
import type { NodesHere } from '../commands/up/cluster/cluster-members.ts';
import type { Listing, ListWish } from './list-state.ts';
import type { GroupName } from './subject.ts';
import type { UserAccount } from './user-account.ts';

/** A payload as it was sent: JSON text, or bytes that are anything else. */
export type Payload =
  | { readonly kind: 'json'; readonly text: string }
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array };

/** A message in one state of a group, or as a topic keeps it. Instants are milliseconds of the node's clock. */
export interface ListedMessage {
  readonly id: string;
  /** Undefined for one that a topic keeps: it has a state in each subscription that it reached. */
  readonly state: BrowseState | undefined;
  /** Where it was published, when that is a topic. */
  readonly address: string | undefined;
  readonly publishedAt: number;
  readonly publishedBy: string;
  readonly contentType: string;
  readonly key: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly payload: Payload;
  /** Deliveries so far; the one that runs, while the message is leased, counts too. */
  readonly attempts: number;
  readonly dueAt: number | undefined;
  readonly leaseUntil: number | undefined;
  readonly consumer: string | undefined;
  /** Of a dead letter: why it is one. */
  readonly reason: string | undefined;
  /** What the last consumer said when it gave the message back. */
  readonly error: string | undefined;
}

/** What came of settling one lease: its new end if it was extended, or why it was not settled. */
export interface SettledLease {
  readonly leaseUntil?: number | undefined;
  readonly error?: ShownError | undefined;
}

/** What became of a message in one of the queues and subscriptions that it reached. */
export interface MessagePlace {
  readonly group: GroupName;
  readonly state: MessageStatus['groups'][number]['state'];
  readonly reason: string | undefined;
  readonly attempts: number;
  readonly dueAt?: number | undefined;
  readonly expiresAt?: number | undefined;
  readonly leaseUntil?: number | undefined;
  readonly consumer?: string | undefined;
  /** What happened to it, in order; undefined: nobody asked. */
  readonly events?: readonly MessageEvent[] | undefined;
  /** More may have happened before. */
  readonly eventsMissing?: boolean | undefined;
}

export interface LeasedMessage extends ListedMessage {
  readonly lease: string;
  readonly leaseUntil: number;
}

/** The payload goes as the bytes that were typed: numbers keep their digits, objects their order and spaces. */
export interface OutgoingMessage extends MessageOptions {
  readonly bytes: Uint8Array;
  readonly contentType: string;
}

/** What came of sending a message. */
export interface SentMessage {
  readonly id: string;
  /** It was sent before, under the same dedup id. */
  readonly isDuplicate: boolean;
}

/** What may be done with a lease; `release` counts no attempt. */
export type Settlement =
  | { readonly how: 'ack' | 'release' }
  | { readonly how: 'nack'; readonly delayMs: number | undefined; readonly error: string | undefined }
  | { readonly how: 'reject'; readonly reason: string | undefined }
  | { readonly how: 'extend'; readonly leaseMs: number };

export interface StatsRequest {
  /** Of the queues, the deepest first; the totals of the node are told in any case. */
  readonly limit: number;
  readonly cursor: string | undefined;
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

/** Only queues are sorted by anything else than their names. */
export interface ListRequest extends ListWish {
  readonly limit: number;
  readonly signal: AbortSignal;
}

export interface MessagePage {
  readonly messages: readonly ListedMessage[];
  /** Of a search: how many were looked at for it. It may be empty and have a cursor. */
  readonly looked?: number | undefined;
  readonly cursor: string | undefined;
}

/**
 * All that the screen asks of a broker, and the seam where tests put one of their own. Every call rejects with an error
 * that carries a `code` of the catalogue, and usually a `detail`.
 */
export interface BrokerPort {
  /** The node that answers, as people write it: `127.0.0.1:7470`. */
  readonly address: () => string;
  /** The same port for one operation: all that it asks has this id in the logs of the nodes. */
  readonly underOneId: () => { readonly requestId: string; readonly port: BrokerPort };
  /** Waits up to `waitMs` for something to differ from what `cursor` stands for. */
  readonly stats: (request: StatsRequest) => Promise<Stats>;
  readonly cluster: (signal: AbortSignal) => Promise<Cluster>;
  /** Where its nodes were started with the screen. */
  readonly nodesHere?: NodesHere | undefined;
  /** For admins. */
  readonly users: (request: ListRequest) => Promise<Listing<UserAccount>>;
  readonly createUser: (name: string, password: string) => Promise<UserAccount>;
  readonly alterUser: (name: string, change: UserPatch) => Promise<UserAccount>;
  /** What is granted to somebody, or to whoever is logged in. */
  readonly grants: (username: string | undefined, signal: AbortSignal) => Promise<readonly Grant[]>;
  readonly addGrant: (username: string, pattern: string, rights: Grant['rights']) => Promise<Grant>;
  readonly removeGrant: (username: string, pattern: string) => Promise<void>;
  /** Those for programs of whoever is logged in. */
  readonly tokens: (signal: AbortSignal) => Promise<readonly ServiceToken[]>;
  readonly createToken: (wanted: CreateServiceToken) => Promise<NewServiceToken>;
  readonly removeToken: (id: string) => Promise<void>;
  /** A node gives up what it leads and keeps, until it is told to take its share again. */
  readonly drainNode: (name: string) => Promise<void>;
  readonly undrainNode: (name: string) => Promise<void>;
  readonly moveLeader: (partition: number, node: string) => Promise<void>;
  readonly queueList: (request: ListRequest) => Promise<Listing<Queue>>;
  readonly topics: (request: ListRequest) => Promise<Listing<Topic>>;
  readonly subscriptions: (request: ListRequest) => Promise<Listing<Subscription>>;
  /** When the oldest message that has not ended was published, by name, of those in this part of a list that have one. */
  readonly ages: (kind: GroupName['kind'], request: ListRequest) => Promise<ReadonlyMap<string, number>>;
  readonly consumers: (group: GroupName, signal: AbortSignal) => Promise<readonly Consumer[]>;
  readonly createQueue: (queue: CreateQueue) => Promise<Queue>;
  readonly createTopic: (topic: CreateTopic) => Promise<Topic>;
  readonly subscribe: (name: string, subscription: PutSubscription) => Promise<Subscription>;
  /** Changes the options that are named; gives all. */
  readonly alterGroup: (group: GroupName, change: QueueOptionsPatch) => Promise<Queue['options']>;
  readonly alterTopic: (name: string, change: TopicOptionsPatch) => Promise<Topic>;
  /** Moves a subscription, forwards or back. */
  readonly seek: (subscription: string, to: SubscriptionStart) => Promise<SeekResult>;
  readonly deleteTopic: (name: string) => Promise<void>;
  /** A queue with its messages; a subscription is cancelled. */
  readonly deleteGroup: (group: GroupName) => Promise<void>;
  readonly pause: (group: GroupName) => Promise<void>;
  readonly resume: (group: GroupName) => Promise<void>;
  /** `waiting`: ready, leased and scheduled ones. Gives the number of messages that were dropped. */
  readonly purge: (group: GroupName, scope: 'waiting' | 'dead') => Promise<number>;
  /** Drops what it keeps, and gives the number of messages; subscriptions keep theirs. */
  readonly purgeTopic: (name: string) => Promise<number>;
  readonly send: (queue: string, message: OutgoingMessage) => Promise<SentMessage>;
  /** Without `path` under the topic's own name. */
  readonly publish: (topic: string, path: string | undefined, message: OutgoingMessage) => Promise<SentMessage>;
  /** Leases up to `max` messages that are ready now; without `leaseMs` for as long as the group says. */
  readonly receive: (group: GroupName, max: number, leaseMs: number | undefined) => Promise<readonly LeasedMessage[]>;
  /** The same with all leases; a result for each, in their order. */
  readonly settle: (
    group: GroupName,
    leases: readonly string[],
    settlement: Settlement,
  ) => Promise<readonly SettledLease[]>;
  readonly browse: (request: {
    readonly group: GroupName;
    readonly state: BrowseState;
    /** What is looked for; empty: all. */
    readonly search: string;
    readonly limit: number;
    readonly cursor: string | undefined;
    readonly signal: AbortSignal;
  }) => Promise<MessagePage>;
  /** What a topic keeps: from an offset on, or the newest ones, the last first. A search begins with the first. */
  readonly collected: (request: {
    readonly topic: string;
    readonly from: number | 'newest';
    readonly search: string;
    readonly limit: number;
    readonly cursor: string | undefined;
    readonly signal: AbortSignal;
  }) => Promise<MessagePage>;
  /** What comes in from now on, until `signal` aborts; `onDropped` says before which message some are missing. */
  readonly feed: (request: {
    readonly of: FeedOf;
    readonly signal: AbortSignal;
    readonly onOpen: () => void;
    readonly onDropped: (count: number | undefined) => void;
  }) => AsyncIterable<ListedMessage>;
  /** Dead letters back to ready, all without `ids`; gives how many. */
  readonly redrive: (group: GroupName, ids: readonly string[] | undefined) => Promise<number>;
  /** Where a message is, wherever it was published; with its `history` also what happened to it. */
  readonly whereabouts: (
    id: string,
    options: { readonly history: boolean; readonly signal: AbortSignal },
  ) => Promise<readonly MessagePlace[]>;
  readonly deleteMessage: (group: GroupName, id: string) => Promise<void>;
  /**
   * Gentle traffic through queues and topics that are made for it, and removed once `signal` aborts. Gives whether any were
   * made: those that were there before stay.
   */
  readonly demo: (signal: AbortSignal, onBegun: () => void) => Promise<boolean>;
}

/** An error as it is shown: its code of the catalogue and a sentence. */
export interface ShownError {
  readonly code: string;
  readonly sentence: string;
}

/** What a feed looks at: what a queue accepts, or what is published under the addresses that match a filter. */
export type FeedOf = { readonly queue: string } | { readonly filter: string };
