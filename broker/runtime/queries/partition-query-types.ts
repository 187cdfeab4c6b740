import type { CountRange } from '../../../proto/http/update-preview.ts';
import type { StoredKind } from '../../../proto/quotas.ts';
import type { Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { PartitionRule } from '../../../proto/shared/merge-postpone-rules.ts';
import type { GroupSort } from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { TopicIdCut } from '../../core/dedup/packed-dedup-ids.ts';
import type { WorkerReport } from '../../core/diagnosis/attempts/attempt-history.ts';
import type { FailureSample } from '../../core/diagnosis/failures/failure-sample-types.ts';
import type { EffectStart } from '../../core/diagnosis/incidents/symptom-starts.ts';
import type { PartitionWork } from '../../core/diagnosis/trends/detect-changes.ts';
import type {
  WaitQuestion,
  WaitSample,
} from '../../core/diagnosis/waits/waiting-and-running-sample.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { RetentionOptions } from '../../core/groups/detect-tighter-retention.ts';
import type { StoredIncident } from '../../core/groups/incident-records.ts';
import type { HistoryLimits } from '../../core/log/retention-sampler.ts';
import type { InboxCounts } from '../../core/mqtt/inbox.ts';
import type {
  MessageLocation,
  MessageResult,
  UnleasedState,
} from '../../core/partition/input-and-effect-types.ts';
import type { UnpostponedCounts } from '../../core/postpone/postponer.ts';
import type { EncodedRule, PostponeRule } from '../../core/postpone/stored-postpone-rule.ts';
import type { ChartPart, ChartRead } from '../charts/read-charts.ts';
import type { ErrorCounts } from '../diagnosis/error-count-types.ts';
import type { SchedulePart } from '../schedules/read-schedule-progress.ts';
import type { AddressQuery, AddressQueryResults } from '../topics/address-tree-query-types.ts';
import type { PrefixedJobs, PrefixedJobsQuery } from './prefixed-jobs-query-types.ts';

export type BrowseState = 'ready' | 'leased' | 'scheduled' | 'dead';
export type MessageState = BrowseState | 'acked' | 'expired' | 'dropped';

/**
 * A value to sort queues by. `depth` and `bytes` cover the ready, leased and scheduled messages,
 * and `held` adds the dead letters. `in` and `out` are messages per second, and `rate` is their
 * sum.
 */
export type QueueMeasure =
  | 'depth'
  | 'bytes'
  | 'ready'
  | 'leased'
  | 'scheduled'
  | 'dead'
  | 'held'
  | 'consumers'
  | 'rate'
  | 'in'
  | 'out';

/** A position in a sorted list of queues. No queue has to exist at it. */
export type RankPosition = 'first' | 'last' | { readonly value: number; readonly name: string };

/** Selects and sorts queues. Ties are sorted by name. */
export interface Ranking {
  readonly by: QueueMeasure;
  readonly order: 'asc' | 'desc' | 'reverseNames';
  /** The sort order and search text for a list of queues. It overrides the plain sort field. */
  readonly overview?: { readonly sort: GroupSort; readonly search: string };
  /** The caller. Queues that they may not see are left out. */
  readonly shownTo: Actor;
  readonly owner: string | undefined;
  readonly prefix: string;
  readonly match: string | undefined;
}

/** Selects messages of a topic. */
export interface TopicSelection {
  readonly topic: number;
  /** Selects only messages published at or after this time, in ms since 1970. */
  readonly since: number;
  /** A filter that the address must match. */
  readonly filter: string | undefined;
  /** A search expression that the listed messages must match. */
  readonly search?: string | undefined;
}

/** Asks for up to `max` unacknowledged messages of an MQTT session, from offset `from` on. */
export type InboxRead = Readonly<Record<'session' | 'epoch' | 'from' | 'max', number>>;

/** The time range [from, until) of a traffic chart, in seconds since 1970. */
export interface TrafficSpan {
  readonly from: number;
  readonly until: number;
}

/**
 * One partition's traffic chart data: messages accepted and acked per second. An empty list stands
 * for zeros.
 */
export interface TrafficPart {
  readonly known: TrafficSpan;
  readonly in: number[];
  readonly out: number[];
}

/**
 * A read-only query to one partition. Queries and results are plain data, because they travel
 * between nodes. During an upgrade, a node ignores the fields that it does not know.
 */
export type PartitionQuery =
  | AddressQuery
  /** Gets the message counts of groups. With `symptoms`, it gets their health too. */
  | {
      readonly type: 'groups';
      readonly ids: readonly number[];
      readonly symptoms?: true;
      /** Leaves out groups that have no messages, consumers, traffic or health problems. */
      readonly skipIdle?: true;
      /** Set only by `troubledGroupsQuery`, in piggybacked-queries.ts. */
      readonly errors?: true;
      /** Whether a query for `errors` also returns healthy groups. */
      readonly withCalm?: true;
      readonly span?: TrafficSpan | undefined;
    }
  | {
      readonly type: 'topics';
      readonly ids: readonly number[];
      readonly symptoms?: boolean;
      readonly span?: TrafficSpan | undefined;
    }
  /**
   * Gets a page of the sorted queue list around the cursor `from`. `before` and `after` count the
   * queues per side.
   */
  | (Ranking & {
      readonly type: 'ranking';
      readonly from: RankPosition;
      readonly before: number;
      readonly after: number;
    })
  /** Gets the sort value of one queue, or undefined if the queue is not here. */
  | { readonly type: 'measure'; readonly group: number; readonly by: QueueMeasure }
  /** Gets sums over the partition, without the `hidden` queues, subscriptions and topics. */
  | {
      readonly type: 'totals';
      readonly hidden?: readonly number[];
      readonly span?: TrafficSpan | undefined;
      /** Set only by `chartQuery`, in piggybacked-queries.ts. */
      readonly history?: ChartRead;
      /** Set only by `chartCopyQuery`. */
      readonly copy?: true;
    }
  /** A leader of 0.9.0 needs `inParts`. */
  | { readonly type: 'storedBytes'; readonly inParts: true }
  | { readonly type: 'inboxes'; readonly reads: readonly InboxRead[] }
  | { readonly type: 'inboxCounts'; readonly ids: readonly number[] }
  | { readonly type: 'schedules'; readonly ids: readonly number[] }
  | { readonly type: 'consumers'; readonly group: number }
  /** Gets the totals of a group's workers, and this `share` of their recent attempts. */
  | { readonly type: 'workers'; readonly group: number; readonly share?: number }
  /** Gets the publish time of the oldest unsettled message of each group. */
  | { readonly type: 'oldest'; readonly ids: readonly number[] }
  /** Lists a page of the messages of a group that are in one state, from offset `from` on. */
  | {
      readonly type: 'browse';
      readonly group: number;
      readonly state: BrowseState | 'blocking' | 'retrying' | 'postponed';
      readonly withErrors?: boolean | undefined;
      readonly from: number;
      readonly until: PageLimits;
      /** A search expression that the listed messages must match. */
      readonly search?: string | undefined;
    }
  /** Lists a page of the messages in one state that match a search, without their content. */
  | {
      readonly type: 'matches';
      readonly group: number;
      readonly state: UnleasedState;
      readonly search: string;
      readonly from: number;
      readonly until: PageLimits;
    }
  /** Finds those of the ascending `offsets` that are in a state and match a search. */
  | {
      readonly type: 'matchesAmong';
      readonly group: number;
      readonly state: UnleasedState;
      readonly search: string;
      readonly offsets: readonly number[];
    }
  /** Gets a group's rule of postponement with its search, and how far it has come. */
  | { readonly type: 'postponement'; readonly group: number }
  /** Lists a page of the finished messages of a group, from below the offset `from` backwards. */
  | (Pick<TopicSelection, 'search'> & {
      readonly type: 'finished';
      readonly group: number;
      readonly from: number;
      readonly until: PageLimits;
    })
  | { readonly type: 'historyStart' }
  /** Finds the groups that seem to be late or to fail. */
  | { readonly type: 'suspects'; readonly onlySubscriptions: boolean }
  /** Lists the topics that lose dedup ids early. Needs feature level 12. */
  | { readonly type: 'topicIdCuts' }
  /** Gets the stored incidents of a group, or of all groups. */
  | { readonly type: 'incidents'; readonly group?: number }
  /**
   * Counts the messages of a group that these options would delete. With `shortensResults`, it also
   * counts the queue's kept results.
   */
  | {
      readonly type: 'groupLoss';
      readonly group: number;
      readonly options: RetentionOptions;
      readonly shortensResults?: boolean;
    }
  /** Counts the messages of a topic that this retention would delete. */
  | { readonly type: 'topicLoss'; readonly topic: number; readonly retention: HistoryLimits }
  /**
   * Samples a group's failed messages and their neighbours, or else its messages of a `period`.
   * `share` is this partition's part of the sample, from 0 to 1.
   */
  | {
      readonly type: 'failureSample';
      readonly group: number;
      readonly share: number;
      readonly period?: { readonly from: number; readonly to: number };
      /** A leader of 0.9.0 needs it to add the traits that only exact search terms find. */
      readonly withExactTerms?: boolean;
    }
  /** Samples a group's waiting and running messages, and earlier ones. `share` is as above. */
  | {
      readonly type: 'waitSample';
      readonly group: number;
      readonly share: number;
      readonly question: WaitQuestion;
    }
  /**
   * Gets the delivery state of a message, and with `history` its past retries, acks and other
   * events.
   */
  | {
      readonly type: 'status';
      readonly offset: number;
      readonly history: boolean;
      /** Describes a pruned job too, if its queue keeps its result or its id. */
      readonly orPruned?: boolean;
    }
  /**
   * Tells how messages of queues have ended. If none has, it waits up to `waitMs` for one, or until
   * another query of the same `waiter` waits.
   */
  | {
      readonly type: 'ends';
      readonly offsets: readonly number[];
      readonly waitMs: number;
      readonly waiter?: string | undefined;
      /** Asks for `movedTo`. */
      readonly withMoves?: true;
    }
  /** Reads the unfinished messages of a queue among some offsets, up to a limit of bytes. */
  | { readonly type: 'unfinished'; readonly group: number; readonly offsets: readonly number[] }
  /** Gets the offset range and size that are needed to delete one message from a group. */
  | { readonly type: 'locate'; readonly group: number; readonly offset: number }
  /** Gets the offset after the last unique job that was published before a time, or 0. */
  | { readonly type: 'endOfOlderJobs'; readonly group: number; readonly before: number }
  /** Asks whether a subscription may hold messages from before it last lost a filter. */
  | { readonly type: 'holdsEarlierMessages'; readonly group: number; readonly definedAt: number }
  | PrefixedJobsQuery
  /** Finds the newest message of a queue with a dedup id. `below` and `at` continue a search. */
  | {
      readonly type: 'job';
      readonly group: number;
      readonly dedupId: string;
      readonly below?: number;
      readonly at?: number;
    }
  /** Lists a page of a topic's messages, from offset `from` on. */
  | (TopicSelection & {
      readonly type: 'topicPage';
      readonly from: number;
      readonly until: PageLimits;
    })
  /**
   * Lists a page of retained messages, topic by topic. In the first topic it starts at the address
   * `from`.
   */
  | {
      readonly type: 'retained';
      readonly topics: readonly number[];
      readonly filter: string;
      readonly from: string;
      readonly limit: number;
    }
  /**
   * Reads the messages of the named topics, or of all topics, from the log. Without `from` it
   * starts at the end.
   */
  | {
      readonly type: 'live';
      readonly topics: ReadonlySet<string> | undefined;
      readonly from: number | undefined;
      /**
       * The epoch of the leader that gave `from`. After a revival, the read starts where the new
       * series begins.
       */
      readonly leaderEpoch?: number | undefined;
      readonly waitMs: number;
    }
  /**
   * Lists the latest messages of the queue, subscription or topic with id `of`, or of all, newest
   * first.
   */
  | {
      readonly type: 'latest';
      readonly of: number | undefined;
      readonly shownTo: Actor;
      readonly since: number;
      readonly limit: number;
    }
  /** Lists the latest messages of a topic, newest first. */
  | (TopicSelection & { readonly type: 'newest'; readonly limit: number });

export type QueryOf<T extends PartitionQuery['type']> = Extract<PartitionQuery, { type: T }>;

/**
 * A page ends at the first limit reached: matching messages, examined messages (`looks`), or
 * examined bytes.
 */
export interface PageLimits {
  readonly rows: number;
  readonly looks: number;
  readonly bytes: number;
}

/**
 * The message counts of a queue or subscription. Always: accepted = ready + leased + scheduled +
 * acked + dead + expired + dropped.
 */
export interface GroupCounts {
  readonly accepted: number;
  readonly ready: number;
  readonly leased: number;
  readonly scheduled: number;
  readonly acked: number;
  readonly dead: number;
  readonly expired: number;
  readonly dropped: number;
}

/** The statistics of a queue or subscription within one partition. */
export interface GroupPart {
  readonly id: number;
  /** The version of the group's settings that the partition uses, as an offset in the catalog. */
  readonly catalogOffset: number;
  readonly counts: GroupCounts;
  /** The number of scheduled messages that wait for a retry. */
  readonly retrying: number;
  /** The number of scheduled messages that were postponed. Absent if there is none. */
  readonly postponed?: number;
  /** The part of `postponed` that lacks only a worker. */
  readonly runnable?: number | undefined;
  /** The part of `postponed` that waits under earlier rules. Absent if there is none. */
  readonly postponedEarlier?: number;
  readonly postponeRule?: PartitionRule & Pick<PostponeRule, 'by' | 'until' | 'whenIdle'>;
  /** The size of the unsettled messages. */
  readonly bytes: number;
  readonly inPerSecond: number;
  readonly outPerSecond: number;
  /** Only for a queue. */
  readonly duplicates?: DuplicatesPart | undefined;
  /**
   * The distinct consumers that wait or have leases, as `user/consumer`. Empty if they have been
   * silent for long.
   */
  readonly consumers: readonly string[];
  readonly filling: boolean;
  readonly seeking: boolean;
  /** The histogram of the times from send to ack. */
  readonly ackTimes?: readonly number[];
  /** The publish time of the oldest unsettled message. It comes with `symptoms`. */
  readonly oldestAt?: number | undefined;
  /** The mean run time of the latest jobs. */
  readonly meanRunMs?: number;
  readonly symptoms?: Symptoms;
  /**
   * The work over time. It comes with `symptoms`, if the group has messages and its leader keeps a
   * series.
   */
  readonly work?: PartitionWork | undefined;
  /** The incidents that still last. They come with `symptoms`, from the first partition. */
  readonly openIncidents?: readonly StoredIncident[] | undefined;
  readonly errors?: ErrorCounts;
  /** The latest record of failures, if it has ended. It comes with `errors`. */
  readonly endedFailure?: StoredIncident | undefined;
  /** The starts of the group's trouble. They come with `errors`, from the first partition. */
  readonly effectStarts?: readonly EffectStart[] | undefined;
  readonly traffic?: TrafficPart;
}

/** A message that a search has found. */
export interface FoundMessage {
  readonly offset: number;
  readonly size: number;
  readonly publishedAt: number;
  /** Whether a time to live applies to the message. */
  readonly mayExpire: boolean;
}

/** The postponed messages of a group in one partition, and its rule. */
export interface PostponementPart {
  readonly postponed: number;
  /** The part of `postponed` that waits under earlier rules. */
  readonly postponedEarlier: number;
  readonly ready: number;
  readonly rule?: EncodedRule & { readonly hasCaughtUp: boolean; readonly left: UnpostponedCounts };
}

export interface OldestMessage {
  /** The id of the message's group. */
  readonly id: number;
  readonly publishedAt: number;
  /** When the oldest ready message became ready. Absent if none is. */
  readonly readySince?: number;
}

/** The statistics of a topic within one partition. */
export interface TopicPart {
  readonly id: number;
  readonly catalogOffset: number;
  readonly accepted: number;
  readonly kept: number;
  /** The number of addresses with a retained message. Absent if there is none. */
  readonly retained?: number;
  readonly bytes: number;
  readonly inPerSecond: number;
  readonly duplicates?: DuplicatesPart | undefined;
  readonly symptoms?: Symptoms;
  readonly traffic?: TrafficPart;
}

/** The sends that a leader has ignored because of their dedup ids, and when it began to count. */
export interface DuplicatesPart {
  readonly count: number;
  readonly since: number;
}

export interface RankedQueue {
  readonly id: number;
  readonly name: string;
  readonly value: number;
}

export interface RankedPart {
  /** The queues that sort before the page cursor, nearest first. */
  readonly before: readonly RankedQueue[];
  readonly after: readonly RankedQueue[];
  /** The number of all queues that sort before the page cursor. */
  readonly preceding: number;
  readonly total: number;
  /** Set if the query has an `overview`. A node of 0.9.0 needs it in the response. */
  readonly isOverview?: true;
}

export interface ConsumerPart {
  readonly consumer: string;
  readonly user: string;
  /** The number of this consumer's waiting receive calls. */
  readonly waiting: number;
  readonly leased: number;
  /** When the first of this consumer's message leases expires, in ms. */
  readonly leaseUntil: number | undefined;
}

/** A stored message and its delivery state in one group, as listed by browsing. */
export interface BrowsedRow extends ReadRow, DeliveryProgress {
  /** The message's state. Set only in a list of blocking, retrying or postponed messages. */
  readonly state?: BrowseState;
  readonly keyOrder?: KeyOrder;
  readonly postponed?: true;
}

export interface DeliveryProgress {
  /** The number of failed deliveries. */
  readonly attempts: number;
  readonly dueAt: number | undefined;
  readonly leaseUntil: number | undefined;
  readonly consumer: string | undefined;
  readonly reason: string | undefined;
  readonly error: string | undefined;
}

/** A message's position among the messages of its key, in a group that is ordered by key. */
export interface KeyOrder {
  /** The number of messages with the same key that wait behind this one. */
  readonly blocks?: number | undefined;
  /** The id of the message that blocks this one: the first with the same key. */
  readonly blockedBy?: string | undefined;
  /** The id of the other job that has this message's unique id. */
  readonly idHeldBy?: string | undefined;
  /** The id of the acked job that keeps this message's unique id. */
  readonly idKeptBy?: string | undefined;
}

export interface StatusInGroup extends KeyOrder {
  readonly kind: 'queue' | 'subscription';
  readonly name: string;
  readonly state: MessageState;
  /** Why the message became a dead letter or was dropped. */
  readonly reason: string | undefined;
  readonly attempts: number;
  readonly dueAt?: number | undefined;
  /** Whether the message is scheduled because it was postponed. */
  readonly postponed?: true;
  /** The expiry time of a ready or scheduled message. */
  readonly expiresAt?: number | undefined;
  readonly leaseUntil?: number | undefined;
  readonly consumer?: string | undefined;
  /** Whether a failure of the running attempt makes the message a dead letter. */
  readonly lastAttempt?: true;
  /** The progress that the consumer reported last, as JSON. */
  readonly progress?: string | undefined;
  readonly events?: readonly MessageEvent[] | undefined;
  /** Whether the message's reported delivery history may be incomplete. */
  readonly eventsMissing?: boolean | undefined;
}

/** One step in the delivery history of a message in a group, such as a retry or an ack. */
export interface MessageEvent {
  readonly at: number;
  /**
   * The kind of event. `returned` is a failed delivery, and `again` a redelivery caused by a seek.
   */
  readonly type:
    | 'returned'
    | 'postponed'
    | 'due'
    | 'redriven'
    | 'again'
    | 'acked'
    | 'dead'
    | 'expired'
    | 'dropped';
  /** The user who caused the event. Undefined if the broker did. */
  readonly by?: string | undefined;
  readonly attempts?: number | undefined;
  readonly reason?: string | undefined;
  readonly error?: string | undefined;
  readonly dueAt?: number | undefined;
  readonly movedTo?: MovedTo | undefined;
}

/** The copy of a dead letter that has moved to another queue. */
export interface MovedTo {
  readonly queue: string;
  readonly id: string;
}

/** How a message of a queue has ended. */
export interface MessageEnd {
  readonly state: 'acked' | 'dead' | 'expired' | 'dropped';
  readonly reason?: string | undefined;
  readonly error?: string | undefined;
  readonly result?: MessageResult | undefined;
  readonly movedTo?: MovedTo | undefined;
}

export type FinishedRow = ReadRow & MessageEnd & { readonly endedAt?: number | undefined };

/**
 * A message's queue and sender, which decide who may learn its end. The sender is empty if the
 * message was pruned, and its ack has not listed it.
 */
export interface MessageOrigin {
  readonly queue: number;
  readonly sender: string;
  readonly tokenHash: number;
  /** The publish time. Absent if the sender is unknown. */
  readonly sentAt?: number;
  /** Distinguishes the message from another with its id. Absent if the sender is unknown. */
  readonly digest?: string;
}

/**
 * The report on one message's end. `pending` also stands for a result that did not fit into the
 * response.
 */
export interface EndReport {
  readonly offset: number;
  readonly origin: MessageOrigin | undefined;
  readonly end: MessageEnd | 'pending' | 'result_gone' | 'message_not_found';
  /**
   * The time that the history covers, in ms. Set with `result_gone`, if the history was trimmed
   * early.
   */
  readonly shortHistoryMs?: number;
  /** The progress of a leased message, as JSON. */
  readonly progress?: string;
}

export interface PageOf<Row> {
  readonly rows: readonly Row[];
  /** The number of messages examined to fill this page, matching or not. `bytes` is their size. */
  readonly looks: number;
  readonly bytes: number;
  /** The offset of the next page. Undefined at the end. */
  readonly next: number | undefined;
  /** The offset after the partition's newest entry. A listing that begins here stops before it. */
  readonly end?: number | undefined;
  /** The messages whose payload the search could not read. Only pages of `matches` count them. */
  readonly unexamined?: number;
}

/** The messages and dead letters that a change of options deletes. */
export interface DeletionCounts {
  readonly messages: CountRange;
  readonly deadLetters: CountRange;
  /** The kept results that would end earlier. */
  readonly results?: number;
}

export interface QueryResults extends AddressQueryResults {
  /** The statistics of the requested groups that exist in this partition. */
  readonly groups: readonly GroupPart[];
  readonly topics: readonly TopicPart[];
  /**
   * The response to a read for MQTT sessions: each one's next message offsets, the messages, and
   * the high watermark.
   */
  readonly inboxes: {
    readonly pages: readonly {
      readonly offsets: number[];
      readonly incoming: number[];
      readonly hasMore: boolean;
      readonly isFenced: boolean;
    }[];
    readonly rows: readonly ReadRow[];
    readonly end: number;
  };
  readonly inboxCounts: readonly { readonly id: number; readonly counts: InboxCounts }[];
  readonly schedules: readonly SchedulePart[];
  readonly ranking: RankedPart;
  readonly measure: number | undefined;
  /** Sums over all groups of the partition. `messages` counts the unsettled messages. */
  readonly totals: {
    readonly messages: number;
    readonly dead: number;
    readonly inPerSecond: number;
    readonly outPerSecond: number;
    /** Deliveries of messages that had been delivered before. */
    readonly redeliveredPerSecond: number;
    readonly traffic?: TrafficPart;
    readonly history?: ChartPart | undefined;
    readonly copy?: Uint8Array | undefined;
  };
  /** The bytes that count for quotas, by owner or by the id of an automatic topic. */
  readonly storedBytes: readonly StoredPart[];
  readonly consumers: readonly ConsumerPart[];
  readonly workers: WorkerReport;
  readonly oldest: readonly OldestMessage[];
  readonly browse: PageOf<BrowsedRow>;
  /** The query has examined the offsets below `next`, or all of them. */
  readonly unfinished: Pick<PageOf<ReadRow>, 'rows' | 'next'>;
  readonly matches: PageOf<FoundMessage>;
  readonly matchesAmong: readonly (FoundMessage & MessageLocation)[];
  readonly postponement: PostponementPart;
  readonly finished: PageOf<FinishedRow>;
  readonly historyStart: number;
  readonly suspects: readonly number[];
  readonly topicIdCuts: readonly TopicIdCut[];
  readonly incidents: readonly {
    readonly id: number;
    readonly incidents: readonly StoredIncident[];
  }[];
  readonly groupLoss: DeletionCounts;
  readonly topicLoss: DeletionCounts;
  readonly failureSample: FailureSample;
  readonly waitSample: WaitSample;
  readonly status: {
    readonly bytes: Uint8Array;
    readonly groups: readonly StatusInGroup[];
    /** The entry was rebuilt from the job's ack, and has no content. */
    readonly isPruned?: true;
  };
  readonly ends: readonly EndReport[];
  /**
   * The data needed to delete a message: its size, and the start of the offset range to mark as
   * settled. That range begins just after the previous message of the same group.
   */
  readonly locate: { readonly from: number; readonly size: number };
  readonly endOfOlderJobs: number;
  readonly holdsEarlierMessages: { readonly holdsAny: boolean };
  readonly prefixedJobs: PrefixedJobs;
  /**
   * The job's offset if there is one. An unfinished search gives the offset below which it goes on,
   * and `at` which it began.
   */
  readonly job: { readonly offset?: number; readonly below?: number; readonly at?: number };
  readonly topicPage: PageOf<ReadRow>;
  readonly newest: readonly ReadRow[];
  readonly latest: readonly ReadRow[];
  readonly retained: {
    readonly rows: readonly ReadRow[];
    /** Where the next page starts. Undefined at the end. */
    readonly next: { readonly topic: number; readonly address: string } | undefined;
  };
  readonly live: {
    readonly rows: readonly ReadRow[];
    /** The offset at which to continue. It equals `end` once all committed messages are read. */
    readonly next: number;
    readonly end: number;
    readonly leaderEpoch?: number;
    /**
     * The topics whose retention dropped messages before they were read, and an upper bound of
     * their number.
     */
    readonly missed?: { readonly topics: readonly string[]; readonly atMost: number };
  };
}

export type QueryResultOf<Q extends PartitionQuery> = QueryResults[Q['type']];

/** The bytes of one kind that count for one payer in a partition. */
export interface StoredPart {
  readonly payer: string | number;
  readonly stored: StoredKind;
  bytes: number;
  /** The queue, topic or subscription that has the most of them. */
  largest: { readonly id: number; readonly bytes: number };
}
