import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type {
  IEarlyTrim,
  IEntry,
  IMessage,
  IMovedLetter,
} from '../../../proto/log/protobuf-types.ts';
import type { HoldResult, HoldScope } from '../../../proto/nack-hold-types.ts';
import type { DefinitionChanges } from '../catalog/partition-definition-updates.ts';
import type { ReadRow } from '../dispatch/decode-picked-messages.ts';
import type { LeaseGrant, LeaseHolder, WaitingConsumer } from '../dispatch/leases/lease.ts';
import type { LeaseClaim } from '../dispatch/leases/lease-token.ts';
import type { IncidentChange } from '../groups/incident-records.ts';
import type { OffsetRun } from '../groups/offset-index.ts';
import type { AppendedEntries } from '../log/partition-log.ts';
import type { SentMessage } from '../mqtt/inbox.ts';
import type { RuleMatchRequest, RuleMatchResult } from '../postpone/rule-match-request.ts';
import type { RunPlan } from '../schedules/plan-run.ts';
import type { SkippableMessages } from '../topics/skip-to-time-hint.ts';

/**
 * The users and automatic topics whose quota of bytes is full, each with the refusal for a new
 * message.
 */
export type OverQuota = ReadonlyMap<string | number, RefusedOutcome>;

export interface ProducerIdentity {
  readonly id: string;
  /**
   * Whether the producer id is a single request's Idempotency-Key, scoped to its user, instead of a
   * lasting producer.
   */
  readonly oneShot: boolean;
  /**
   * The request's crc32, which tells a retry from a reused Idempotency-Key. 0 for ordinary
   * producers.
   */
  readonly fingerprint: number;
  /**
   * The producer has final responses for all lower sequence numbers in this partition. Absent: it
   * has one open request.
   */
  readonly decidedBelow?: number;
}

/**
 * A message to publish to a queue or topic, with its producer's sequence number, if any, to detect
 * retries.
 */
export interface PublishMessage {
  readonly message: IMessage;
  readonly sequence: number;
  /** The time to live, counted from the append. */
  readonly ttlMs?: number | undefined;
  /**
   * The message replaces the waiting one with its dedup id: only one of the same user, or that of
   * any user.
   */
  readonly replace?: 'own' | 'any';
  /**
   * The first offset that `replace: 'own'` may match. Earlier messages are older than the user's
   * account.
   */
  readonly ownFrom?: number;
  /** The sender may read all results of the queue. Set only if the queue has `keepAckedIds`. */
  readonly readsQueue?: boolean;
  /** The longest time for which sends with `replace` may put the job off. */
  readonly maxDelayMs?: number;
  /** Set by the leader: the date at which the `maxDelayMs` of this message's series ends. */
  readonly dueBy?: number;
  /** The message is stored even at a full quota. */
  readonly passesQuota?: boolean;
  /** The message is not due before an earlier, delayed one with its key. */
  readonly keepsKeyOrder?: boolean | undefined;
  /** Set by the leader: the message waits for an earlier one with its dedup id or its key. */
  readonly isBehind?: boolean;
}

/** A consumer's response to a message, stored with its ack. */
export interface MessageResult {
  readonly contentType: string;
  readonly payload: Uint8Array;
}

export type SettleAction =
  | { readonly kind: 'ack'; readonly result?: MessageResult }
  /**
   * Requeues a message. A `temporary` nack counts no delivery attempt, and its retry delay grows
   * each time.
   */
  | {
      readonly kind: 'nack';
      readonly delayMs: number;
      readonly error: string;
      readonly temporary?: true;
      readonly hold?: HoldScope;
    }
  | { readonly kind: 'reject'; readonly reason: string }
  /** Extends a lease, unless `leaseMs` is 0. `progress` is JSON. */
  | { readonly kind: 'extend'; readonly leaseMs: number; readonly progress?: string }
  | { readonly kind: 'release' };

export interface SettleItem {
  /** The verified contents of the lease token. Undefined if this cluster did not issue it. */
  readonly claim: LeaseClaim | undefined;
  readonly action: SettleAction;
}

export interface RefusedOutcome {
  readonly refused: ErrorCode;
  readonly detail?: string;
}

export interface AcceptedOutcome {
  readonly offset: number;
  readonly duplicate: boolean;
  /** The duplicate is this very message, which an earlier try of the request stored. */
  readonly repeated?: true;
  /** The message is a job that has returned to its queue, where its dedup id is not free. */
  readonly withoutId?: true;
  readonly mark?: number;
}

export type PublishOutcome = AcceptedOutcome | RefusedOutcome;
export type SettleOutcome =
  | { readonly outcome: 'acked' | 'dead' | 'released' }
  /** The message was requeued. `delayMs` is the retry delay that the node chose. */
  | ({ readonly outcome: 'returned'; readonly delayMs?: number } & HoldResult)
  | { readonly outcome: 'extended'; readonly leaseUntil: number }
  /** `cancelled` and `acked` say whether a lease is stale because of a deletion, or of an ack. */
  | (RefusedOutcome & { readonly cancelled?: boolean; readonly acked?: true });

/**
 * One MQTT connection's progress in QoS 1 and 2 handshakes, for a partition to log. log.proto
 * explains the fields.
 */
export interface InboxChange extends Record<'acked' | 'completed' | 'released', number[]> {
  readonly session: number;
  readonly epoch: number;
  readonly sequence: number;
  readonly sent: SentMessage[];
  readonly leaves: boolean;
}

/**
 * The reply after an MQTT connection's acks and packet ids were logged. The first also lists
 * in-flight packet ids.
 */
export interface ChangedInbox {
  /** Whether a newer connection has taken over the MQTT session. */
  readonly isFenced: boolean;
  readonly sent?: readonly SentMessage[];
  readonly releasing?: readonly number[];
}

/** A dead letter whose copy is stored in another queue. */
export interface CopiedLetter {
  readonly offset: number;
  readonly size: number;
  /** The offset of the death that was copied. */
  readonly at: number;
  /** The record of the copy, for the log. */
  readonly moved: IMovedLetter;
}

/**
 * A state in which a search can select messages for a change. `retrying` and `postponed` are parts
 * of `scheduled`.
 */
export type UnleasedState = 'ready' | 'scheduled' | 'retrying' | 'postponed' | 'dead';

/**
 * A message with the facts that its deletion needs. `from` is the offset after the group's previous
 * message.
 */
export type MessageLocation = Readonly<Record<'offset' | 'from' | 'size', number>>;

/** The component that requested a read, and gets its result. */
export type ReadRequester =
  'dispatcher' | 'overflow' | 'seek' | 'tokens' | 'postpone' | 'holds' | 'leader';

/** Turns `{ a: Fields }` into the union of `{ type: 'a' } & Fields & Common`. */
type Variants<ByType, Common = unknown> = {
  [T in keyof ByType]: Readonly<{ type: T } & ByType[T] & Common>;
}[keyof ByType];

/**
 * Inputs of a partition's leader that get a reply. The caller adds an `id`, which the reply
 * repeats.
 */
interface Requests {
  /**
   * `follows` marks a later part of a large request. It is the last sequence number of the part
   * before.
   */
  publish: {
    messages: readonly PublishMessage[];
    producer: ProducerIdentity | undefined;
    follows?: number;
  };
  /** Another node sends `bytesMax` instead of a `room`. */
  receive: Omit<WaitingConsumer, 'id' | 'deadline'> & { waitMs: number; bytesMax?: number };
  /** Cancels a consumer's long poll on this group. Sent with the id of that receive request. */
  cancelReceive: { group: number };
  /**
   * Ends or extends leases. With `late`, an ack or extend also counts after its lease ran out
   * (resume-expired-leases.ts).
   */
  settle: {
    group: number;
    items: readonly SettleItem[];
    by: string;
    late?: boolean;
    /** The items are acks that the client does not wait for. They may share a commit. */
    mayWait?: boolean;
    /** Set by the leader's own node while nothing can be committed. */
    isStoreAway?: boolean;
  } & Pick<LeaseHolder, 'ignoresMaxAttempts'>;
  /**
   * Applies the next changes of the catalog, in catalog order. Only one such request may be open.
   */
  applyDefinitions: DefinitionChanges;
  /**
   * Sends a schedule's message to the queue with id `stream`, or skips the run. Only the leader's
   * node asks for it.
   */
  runSchedule: { plan: RunPlan; stream: number };
  /** Drops a topic's messages. Waits while a subscription's backfill or seek reads the log. */
  purgeTopic: { topic: number; by: string };
  /**
   * Closes an empty queue to new messages until it is deleted, or changed after its version
   * `definedAt`.
   */
  seal: { group: number; definedAt: number };
  /**
   * Starts a planned leader change or a node's `stop`: grants and extends no more leases, and logs
   * up to `max`.
   */
  handOver: {
    stop?: 'single' | 'member' | undefined;
    max?: number;
    change?: PlannedLeaderChange | undefined;
  };
  /** Logs the steps of MQTT sessions. They may wait `waitMs` to share a commit. */
  changeInboxes: { changes: InboxChange[]; waitMs?: number };
  /**
   * Waits briefly until messages at or after offset `from` have reached MQTT sessions, and names
   * these sessions.
   */
  pollInboxes: { from: number };
  purge: { group: number; scope: 'waiting' | 'dead' | 'all'; by: string };
  redrive: {
    group: number;
    offsets: readonly number[] | undefined;
    by: string;
    keepsAttempts?: true;
  };
  retry: { group: number; offsets: readonly number[] | undefined; delayed: boolean; by: string };
  /** Sets a group's rule of postponement. `PostponeRule` describes the fields. */
  postpone: {
    group: number;
    search: string;
    or?: readonly string[];
    whenIdle?: true;
    maxLeased?: number;
    rate: string;
    partitions: number;
    forMs: number;
    by: string;
  };
  /** Ends a group's rule of postponement, and makes one batch of its postponed messages ready. */
  retryPostponed: { group: number; by: string };
  /** Ends the holds that a group's workers have asked for. */
  endHolds: { group: number };
  /** Deletes those of the messages that are in the state. */
  deleteMessages: {
    group: number;
    state: UnleasedState;
    messages: readonly MessageLocation[];
    by: string;
  };
  /**
   * Moves a subscription to the first message that is at or after both the offset `from` and the
   * date `time`.
   */
  seek: { group: number; from: number; time: number; by: string };
  /**
   * Deletes one message. `from` is the offset after the group's previous one, read from the index.
   * With `ackedAttempt` it acks the message for a lease that has ended. `revivedAt` is from that
   * lease's grant.
   */
  deleteMessage: Record<'group' | 'offset' | 'from' | 'size', number> & {
    by: string;
    ackedAttempt?: number;
    revivedAt?: number;
  };
  /**
   * Ends the lease of a message as a failed attempt. With `attempt`, only the lease of that
   * attempt.
   */
  takeBack: { group: number; offset: number; attempt: number | undefined; by: string };
  /**
   * Drops the unfinished jobs with a unique id. With `ownFrom`, only jobs that `by` sent from
   * that offset on. They must be waiting, unless the queue has `sendersCancel`.
   */
  cancel: { group: number; dedupId: string; by: string; ownFrom: number | undefined };
  /** Drops the jobs with these ids below an offset, also running ones. */
  cancelMany: {
    group: number;
    dedupIds: readonly string[];
    below: number;
    by: string;
    ownFrom: number | undefined;
  };
  /** Deletes dead letters whose copies are in another queue. */
  dropMoved: { group: number; letters: readonly CopiedLetter[] };
  /**
   * Records that the moved letters of the history were sent again, after a restore or a recovery.
   */
  movedAgain: unknown;
  /** Changes the records of incidents. Only the leader's node asks for it. */
  recordIncidents: { changes: readonly IncidentChange[] };
}

/** Events that a partition's leader handles without a reply, such as commits and finished reads. */
interface Notices {
  /**
   * Several publish requests in one step, so that they share a batch of the log. Each gets its own
   * reply.
   */
  publishAll: {
    requests: readonly (Requests['publish'] & { readonly type: 'publish'; readonly id: number })[];
  };
  /**
   * Ends the leases of a holder who lost the permission to settle them. No attempt is counted. A
   * token's lease from before a restart or leader change expires instead.
   */
  endLeases: LeaseHolder & { hasOtherToken?: boolean };
  /** Gives up these planned leader changes. Deliveries continue unless another one is open. */
  cancelHandOver: { changes: readonly PlannedLeaderChange[] };
  /** The requested message offsets of a group, read from its stored index. */
  scanned: { group: number; run: OffsetRun | undefined; reader: ReadRequester };
  /** The log entries that were requested by offset, read from the store. */
  rowsRead: {
    group: number;
    rows: readonly ReadRow[];
    reader: ReadRequester;
    tested?: RuleMatchResult;
  };
  /**
   * The log entries read for a backfill or seek: all stored ones from the requested offset up to
   * `next`.
   */
  logRead: { group: number; rows: readonly ReadRow[]; next: number };
  /** All entries below `end` are committed. */
  committed: { end: number };
  /** Entries from `from` on were rolled back. No replica has stored them. */
  notStored: { from: number; code: ErrorCode };
  /** Whether enough replicas are in sync to commit new entries soon. */
  replicas: { areEnough: boolean };
  /** `early` is set if the trim removes entries before their age limit. */
  trim: { below: number; early?: IEarlyTrim | undefined };
  /**
   * Drops the kept results that are due. `lowDiskBytes` is set while a replica is low on space: the
   * partition may keep that many bytes of results even then.
   */
  expireResults: { historyMs: number; lowDiskBytes?: number | undefined };
  /**
   * Starts or stops reporting newly committed messages of one queue or subscription, or of all
   * topics.
   */
  watch: { what: number | 'addresses'; on: boolean };
  /** Begins the grace period again, if this leader has had one (lease-grace-period.ts). */
  restartGrace: unknown;
  /** Reports the free disk space. */
  room: { freeBytes: number };
  /** Reports whose quota of bytes is full. */
  overQuota: { overQuota: OverQuota };
  tick: unknown;
}

export type PartitionInput = Variants<Requests, { id: number }> | Variants<Notices> | ClockSet;

/**
 * The clock jumped by `byMs`. Dates in the log stay as they are, and running timers keep their
 * length.
 */
export interface ClockSet {
  readonly type: 'clockSet';
  readonly byMs: number;
}

/** A planned leader change: the node that proposes it, and the id of its proposal. */
export interface PlannedLeaderChange {
  readonly node: string;
  readonly id: string;
}

export type InputOf<T extends PartitionInput['type']> = Extract<PartitionInput, { type: T }>;

/** The result of a seek: how many messages it skipped, and how many it delivers again. */
interface SeekCounts {
  readonly dropped: number;
  readonly again: number;
  /** The seek is not finished. It continues as consumers settle messages. */
  readonly seeking: boolean;
}

/** The lease that a take-back has ended, and the state of its message afterwards. */
export interface TakeBackOutcome {
  readonly consumer: string;
  readonly attempt: number;
  readonly state: 'ready' | 'scheduled' | 'dead' | 'expired' | 'dropped';
  readonly dueAt?: number;
}

export type ReplyValue =
  | {
      readonly type: 'published';
      readonly outcomes: readonly PublishOutcome[];
      readonly copies: number;
    }
  /**
   * The leased messages. If `neededBytes` is set there are none, because the consumer must reserve
   * that memory first.
   */
  | {
      readonly type: 'received';
      readonly grants: readonly LeaseGrant[];
      readonly neededBytes?: number;
      /**
       * The due messages that are left without a lease. Only for a watched group of another node.
       */
      readonly backlog?: number;
    }
  | { readonly type: 'settled'; readonly outcomes: readonly SettleOutcome[] }
  | { readonly type: 'inboxesChanged'; readonly inboxes: readonly ChangedInbox[] }
  | { readonly type: 'arrivals'; readonly sessions: readonly number[]; readonly end: number }
  /** After a redrive, `withoutId` counts the unique jobs whose id another job holds. */
  | { readonly type: 'done'; readonly count: number; readonly withoutId?: number }
  | ({ readonly type: 'takenBack' } & TakeBackOutcome)
  | {
      readonly type: 'cancelled';
      readonly jobs: readonly { readonly offset: number; readonly wasLeased: boolean }[];
      /** Whether `cancelUniqueJobs` has skipped jobs, and must be repeated. */
      readonly more?: true;
    }
  | ({ readonly type: 'sought' } & SeekCounts)
  | ({ readonly type: 'refused' } & RefusedOutcome);

/**
 * An action, such as a write, read or reply, that a partition's leader asks the runtime to perform
 * in order.
 */
export type PartitionEffect = Variants<{
  /** Stores and replicates entries. They may wait `waitMs` to share a commit with later ones. */
  append: { batch: AppendedEntries; waitMs?: number };
  /** Reports that the backlog of a group with `BacklogWatchers` may have changed. */
  backlogChanged: { group: number };
  /** Reads up to `limit` message offsets of a group from its stored index. */
  scan: { group: number; from: number; limit: number; reader: ReadRequester };
  /**
   * Reads rows of the log. With `deferInOrder`, the following rows will be needed next and can be
   * read ahead.
   */
  rows: {
    group: number;
    offsets: readonly number[];
    inOrder: boolean;
    reader: ReadRequester;
    test?: RuleMatchRequest;
  };
  /** Reads the first log entries in [from, until), for a subscription's backfill or seek. */
  readLog: { group: number; from: number; until: number; skip?: SkippableMessages | undefined };
  reply: { id: number; value: ReplyValue };
  /**
   * A request whose log entries were uncommitted when the leader stepped down. It carries a reply
   * for each outcome: committed, lost or unknown.
   */
  undecided: {
    id: number;
    leaderEpoch: number;
    first: number;
    last: number;
    committed: ReplyValue;
    lost: ReplyValue;
    unknown: ReplyValue;
  };
  /**
   * Notifies live feeds of a committed message. `groups` are the watched queues and subscriptions
   * that it reached.
   */
  accepted: { offset: number; entry: IEntry; groups: readonly number[] };
  /** Notifies live feeds that a group which they watch was deleted. */
  watchEnded: { group: number };
  /** Notifies the live feeds of these groups and addresses that they may miss messages. */
  feedGap: { groups: readonly number[]; addresses: readonly string[] };
}>;

export type EffectOf<T extends PartitionEffect['type']> = Extract<PartitionEffect, { type: T }>;
