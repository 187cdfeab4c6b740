import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import {
  type IDedupRule,
  type IEntry,
  type ISenderRule,
  type ISettled,
  Outcome,
} from '../../../proto/log/protobuf-types.ts';
import { type WorkerIdentity, workerKey } from '../../../proto/shared/diagnosis/worker-name.ts';
import type { CatalogReplica } from '../catalog/partition-definition-updates.ts';
import { AttemptHistory } from '../diagnosis/attempts/attempt-history.ts';
import { JobsOnHold } from '../diagnosis/attempts/jobs-on-hold.ts';
import { PartitionTimings } from '../diagnosis/trends/group-timings.ts';
import { DeadlineBuckets } from '../dispatch/deadline-buckets.ts';
import type { DispatchContext } from '../dispatch/dispatch-context.ts';
import { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { LeaseSlot } from '../dispatch/leases/cancelled-leases.ts';
import type {
  EndingMessage,
  Lease,
  LeaseGrant,
  WaitingConsumer,
} from '../dispatch/leases/lease.ts';
import { LeaseCounter } from '../dispatch/leases/lease-nonce.ts';
import { BottleneckTracker } from '../dispatch/limits/bottleneck-tracker.ts';
import { dropsDeadLetters } from '../dispatch/limits/dead-letter-limit.ts';
import { RateLimits } from '../dispatch/limits/rate-limits.ts';
import type { DataPartitionState } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { RuleMatchRequest } from '../postpone/rule-match-request.ts';
import type { AdmissionGate } from '../postpone/staged-delivery-gate.ts';
import { CommitWaiters } from './commit-waiters.ts';
import { EntryReadQueue } from './entry-read-queue.ts';
import { GroupLocks } from './group-locks.ts';
import type { PartitionEffect, ReadRequester, ReplyValue } from './input-and-effect-types.ts';
import { FailureStreaks } from './leases/failure-streaks.ts';
import { BacklogLimits } from './overflow/backlog-limits.ts';
import { DebounceDeadlines } from './publish/debounce-deadlines.ts';
import {
  expiredEntry,
  type PostponedMessage,
  postponedEntry,
  settledEntry,
} from './settle-entries.ts';

/** The receives that wait at their own nodes until a partition has a backlog (backlog-watch.ts). */
export interface BacklogWatchers {
  /** The ids of the watched groups. */
  groups(): Iterable<number>;
  has(group: number): boolean;
  /** The worker of each such receive. Some of them may wait in the partition too. */
  workersOf(group: number): readonly WorkerIdentity[];
}

/** A lease ends up to this long after its deadline. */
const leaseBucketMs = 256;

const noWatchers: BacklogWatchers = { groups: () => [], has: () => false, workersOf: () => [] };

/**
 * A partition's limits on dead letters and on the batch size of background work. Tests lower them.
 */
export interface PartitionLimits {
  /** The limit on the dead letters of each group (dead-letter-limit.ts). */
  readonly deadMax: number;
  /** The number of scheduled messages of a group from which no more are postponed. */
  readonly postponedMax?: number;
  /** The length of the grace period after a crash (lease-grace-period.ts). */
  readonly leaseGraceMs?: number;
  /** The most keys whose deliveries count towards `ratePerKey`. */
  readonly ratedKeysMax?: number;
  /**
   * The most messages in one batch of bulk work, such as expiry. It keeps a batch at about a
   * millisecond.
   */
  readonly sliceMax: number;
  /**
   * Returns the entry that switches to packed dedup ids, if a partition with this many should
   * switch now.
   */
  readonly dedupRule?: (ids: number) => IDedupRule | undefined;
  /** Returns the limits in bytes for the tables of senders. */
  readonly senderRule?: () => ISenderRule | undefined;
  /** Returns a new random term nonce for messages. By default, messages get none. */
  readonly drawTermNonce?: () => number;
  /** Returns this node's replica of the catalog. Only it knows which topics are private. */
  readonly catalog?: () => CatalogReplica;
  readonly watchers?: BacklogWatchers | undefined;
}

/**
 * The state that all parts of a partition's leader share: the log, open requests, dispatchers and
 * the current step's effects.
 */
export class LeaderContext implements DispatchContext {
  readonly log: PartitionLog<DataPartitionState>;
  /**
   * The epoch in which this leader was elected. Copied from the log, whose epoch may rise before
   * the step-down.
   */
  readonly leaderEpoch: number;
  readonly dispatchers = new Map<number, GroupDispatcher>();
  readonly pending = new CommitWaiters((id, value) => this.reply(id, value));
  readonly locks = new GroupLocks(this.pending, (dispatcher) => this.wake(dispatcher));
  readonly deadMax: number;
  readonly sliceMax: number;
  /**
   * How many more messages background work, such as expiry, may process before it must wait for a
   * commit. This lets client requests be served in between.
   */
  sliceBudget: number;
  readonly dedupRule: NonNullable<PartitionLimits['dedupRule']>;
  readonly senderRule: PartitionLimits['senderRule'];
  readonly drawTermNonce: () => number;
  readonly catalog: PartitionLimits['catalog'];
  readonly watchers: BacklogWatchers;
  readonly limited: BacklogLimits;
  readonly entryReadQueue = new EntryReadQueue((group, offsets) =>
    this.rows(group, offsets, false, 'leader'),
  );
  readonly failureStreaks = new FailureStreaks();
  readonly debounceDeadlines = new DebounceDeadlines();
  readonly attempts = new AttemptHistory();
  readonly heldJobs = new JobsOnHold();
  readonly timings = new PartitionTimings();
  readonly rateLimits: RateLimits;
  readonly bottleneckTracker = new BottleneckTracker();
  readonly leaseCounter = new LeaseCounter();
  readonly gates = new Map<number, AdmissionGate>();
  readonly leaseDeadlines = new DeadlineBuckets<Lease>(leaseBucketMs);
  readonly waiterDeadlines = new DeadlineBuckets<WaitingConsumer>(64);
  /** Queues being closed to new messages before deletion, while that log entry is uncommitted. */
  readonly sealing = new Map<number, { readonly definedAt: number; readonly offset: number }>();
  /**
   * Subscriptions whose seek is reading the log or waiting for a batch of its changes to commit.
   */
  readonly seeking = new Set<number>();
  /** The dispatchers of groups that should try to deliver after the next commit or rollback. */
  #awake = new Set<GroupDispatcher>();
  /** For each group id, when its oldest message must be checked for expiry. */
  readonly headChecks = new Map<number, number>();
  /** The earliest date at which any message may expire, in ms. */
  sweepAt = Number.POSITIVE_INFINITY;
  /** The offsets of replaced jobs that could not be dropped at once, by group id. */
  readonly #deferredDrops = new Map<number, Set<number>>();
  /**
   * The time of the input being handled, in ms since 1970. It goes back only when the clock is set.
   */
  now = 0;
  /**
   * How far `now` may be ahead of the true time, in ms. It is 0 unless the node's clock is
   * unconfirmed.
   */
  doubtMs = 0;
  #effects: PartitionEffect[] = [];
  /** The newest entry of this step that may wait to share a commit. */
  #mayWait: { readonly offset: number; readonly waitMs: number } | undefined;

  constructor(log: PartitionLog<DataPartitionState>, sizes: PartitionLimits) {
    const {
      deadMax,
      sliceMax,
      dedupRule = () => undefined,
      senderRule,
      drawTermNonce = () => 0,
    } = sizes;
    this.watchers = sizes.watchers ?? noWatchers;
    this.log = log;
    this.leaderEpoch = log.leaderEpoch;
    this.limited = new BacklogLimits(log);
    this.dedupRule = dedupRule;
    this.senderRule = senderRule;
    this.drawTermNonce = drawTermNonce;
    this.catalog = sizes.catalog;
    this.rateLimits = new RateLimits(sizes.ratedKeysMax);
    this.deadMax = deadMax;
    this.sliceMax = sliceMax;
    this.sliceBudget = sliceMax;
  }

  get state(): DataPartitionState {
    return this.log.state;
  }

  /**
   * The latest date that has certainly passed. Messages expire and come due by it, while `now`
   * dates them.
   */
  get earliest(): number {
    return Math.max(0, this.now - this.doubtMs);
  }

  /**
   * The date from which a delay that begins now is counted in the log. A later one would make the
   * next leader wait.
   */
  get delayStart(): number {
    return this.earliest || this.now;
  }

  /**
   * The time to add to the end of a lease or a retry delay that an earlier leader has logged. An
   * unconfirmed clock cannot tell how much of it is left, so it continues from the last date that
   * has certainly passed, or that the log shows.
   */
  get inheritedShiftMs(): number {
    return this.now - Math.max(this.earliest, this.log.writtenAt || this.now);
  }

  scan(group: number, from: number, limit: number, reader: ReadRequester = 'dispatcher'): void {
    this.#effects.push({ type: 'scan', group, from, limit, reader });
  }

  rows(
    group: number,
    offsets: readonly number[],
    inOrder: boolean,
    reader: ReadRequester = 'dispatcher',
    test?: RuleMatchRequest,
  ): void {
    const read = { type: 'rows', group, offsets, inOrder, reader } as const;
    this.#effects.push(test === undefined ? read : { ...read, test });
  }

  endReceive(
    waiter: WaitingConsumer,
    response: { grants: readonly LeaseGrant[]; neededBytes?: number },
  ): void {
    this.waiterDeadlines.remove(waiter, waiter.deadline);
    this.reply(waiter.id, { type: 'received', ...response });
  }

  backlogChanged(group: number): void {
    if (this.watchers.has(group)) {
      this.emit({ type: 'backlogChanged', group });
    }
  }

  /** The worker of each receive that waits for a group, in this partition or at its node. */
  waitingFor(group: number): readonly WorkerIdentity[] {
    const here = [...(this.dispatchers.get(group)?.waiters.values() ?? [])];
    const atNodes = this.watchers.workersOf(group);
    if (here.length === 0 || atNodes.length === 0) {
      return [...here, ...atNodes];
    }

    // A receive that is in both lists counts once.
    const unmatched = Map.groupBy(here, workerKey);
    const absent = atNodes.filter((worker) => !unmatched.get(workerKey(worker))?.pop());
    return [...here, ...absent];
  }

  pumpAt(group: number, at: number): void {
    this.rateLimits.waiting.add(group, at);
  }

  /** Appends the entry that expires the messages, and returns its offset. */
  expire(dispatcher: GroupDispatcher, messages: readonly EndingMessage[]): number {
    const { group } = dispatcher;
    if (group.definition.deadOnExpiry) {
      this.evictDeadLetters(group, messages.length, '');
    }
    return this.endUnleased(dispatcher, messages, expiredEntry(group, messages));
  }

  /** Appends the entry that postpones the messages, and returns its offset. They must ascend. */
  postpone(dispatcher: GroupDispatcher, messages: readonly PostponedMessage[]): number {
    const { group } = dispatcher;
    const entryOffset = this.endUnleased(dispatcher, messages, postponedEntry(group.id, messages));

    // A job may have been replaced while this entry kept it from being dropped.
    const dropReplaced = () => {
      for (const { offset } of messages) {
        this.dropIfReplaced(dispatcher, offset);
      }
    };
    if (group.uniqueJobIds) {
      this.pending.add(entryOffset, dropReplaced, () => {});
    }
    return entryOffset;
  }

  /**
   * Appends an entry that expires, drops or postpones unleased messages. After a rollback they are
   * deliverable again.
   */
  endUnleased(
    dispatcher: GroupDispatcher,
    messages: readonly EndingMessage[],
    entry: IEntry,
  ): number {
    for (const { offset } of messages) {
      dispatcher.ending.add(offset);
    }
    const offset = this.append(entry);

    const committed = () => {
      for (const message of messages) {
        dispatcher.ending.delete(message.offset);
      }
      this.wake(dispatcher);
    };
    const rolledBack = () => {
      for (const message of messages) {
        dispatcher.undoEnding(message);
      }
      this.wake(dispatcher);
      this.checkHeadAt(dispatcher.group, this.now);
    };
    this.pending.add(offset, committed, rolledBack);
    return offset;
  }

  /**
   * Drops an unleased message whose unique id has a later holder, so that a stale job does not
   * delay its replacement. A replacement with a `maxDelayMs` leaves the message its first attempt.
   */
  dropIfReplaced(dispatcher: GroupDispatcher, offset: number): void {
    const { group } = dispatcher;
    const successor = group.uniqueJobIds?.successorOf(offset);
    // An uncommitted entry may be ending the successor. Then no job would be left.
    if (successor === undefined || dispatcher.isTaken(successor) || dispatcher.isTaken(offset)) {
      return;
    }
    if (this.debounceDeadlines.has(successor) && !this.hasFailed(group, offset)) {
      return;
    }

    if (this.locks.isFrozen(group.id)) {
      this.deferDrop(group.id, offset);
      return;
    }

    const holder = group.uniqueJobIds!.get(offset)!;
    const messages = [{ ...holder, isReturned: !group.isWaitingInOrder(offset) }];
    const entry = settledEntry(group.id, Outcome.DROPPED_CANCELLED, messages, '');
    this.endUnleased(dispatcher, messages, entry);
  }

  /** Records a replaced job for the next call of `runDeferredDrops`. */
  deferDrop(group: number, offset: number): void {
    this.#deferredDrops.getOrInsertComputed(group, () => new Set()).add(offset);
  }

  /** Drops the recorded jobs of all groups that are no longer blocked. */
  runDeferredDrops(): void {
    for (const [id, offsets] of this.#deferredDrops) {
      if (this.locks.isFrozen(id)) {
        continue;
      }
      this.#deferredDrops.delete(id);

      const group = this.state.groups.get(id);
      if (group === undefined) {
        continue;
      }
      const dispatcher = this.dispatcherOf(group);
      for (const offset of offsets) {
        this.dropIfReplaced(dispatcher, offset);
      }
      this.dropIfIdle(dispatcher);
    }
  }

  /** Whether a committed message has had a failed attempt, or a temporary nack. */
  hasFailed(group: DeliveryGroup, offset: number): boolean {
    return (
      Boolean(group.attemptsOfLive(offset)) ||
      this.failureStreaks.wasTemporaryNack({ group: group.id, offset })
    );
  }

  /** Schedules an expiry check of the oldest messages of a group, if it has a time to live. */
  checkHeadAt({ id, definition }: DeliveryGroup, at: number): void {
    if (definition.ttlMs === 0) {
      return;
    }
    this.headChecks.set(id, Math.min(at, this.headChecks.get(id) ?? at));
    this.sweepBy(at);
  }

  sweepBy(at: number): void {
    this.sweepAt = Math.min(this.sweepAt, at);
  }

  /** Makes space for `count` dead letters with a log entry, if the group drops its oldest ones. */
  evictDeadLetters(group: DeliveryGroup, count: number, by: string): void {
    const excess = Math.min(group.dead.count, group.dead.count + count - this.deadMax);
    if (excess <= 0 || !dropsDeadLetters(group.definition) || this.locks.isLocked(group.id)) {
      return;
    }

    const oldest = Array.from({ length: excess }, (_, index) => ({
      ...group.dead.at(index),
      from: 0,
      isReturned: true,
    }));
    const offset = this.append(settledEntry(group.id, Outcome.DROPPED_OVERFLOW, oldest, by));
    this.locks.lockUntil(offset, this.dispatcherOf(group));
  }

  /**
   * Timestamps an entry, appends it to the log and returns its offset. `stream` is a message's
   * queue or topic id.
   */
  append(entry: IEntry, stream = 0): number {
    entry.timestamp = this.now;
    if (entry.settled && this.#keepsOwners(entry.settled)) {
      entry.settled.keepsOwners = true;
    }

    const offset = this.log.append(entry, stream);
    if (!this.limited.isEmpty) {
      this.limited.appended(offset, entry);
    }
    return offset;
  }

  /** Whether an entry is an ack whose kept ids can remember their users (acked-ids.ts). */
  #keepsOwners({ group, outcome }: ISettled): boolean {
    const keepsIds = this.state.groups.get(group ?? 0)?.definition.keepAckedIds === true;
    return keepsIds && outcome === Outcome.ACKED;
  }

  /**
   * Appends an entry whose timestamp tells the state machine to drop everything that has expired by
   * then. Under an unconfirmed clock the entry gets no timestamp, so the state machine drops
   * nothing.
   */
  appendSweep(entry: IEntry): number {
    return this.doubtMs === 0 ? this.append(entry) : this.log.append(entry, 0);
  }

  /** Lets the entry at `offset` wait to share a commit, if this step appends no other. */
  allowWait(offset: number, waitMs: number = limits.ackWaitMs): void {
    if (waitMs > 0 && !this.locks.isHandingOver) {
      this.#mayWait = { offset, waitMs: Math.min(waitMs, limits.ackWaitMs) };
    }
  }

  liveGroup(id: number): DeliveryGroup | undefined {
    return this.locks.isRemoving(id) ? undefined : this.state.groups.get(id);
  }

  /**
   * Whether the queue is closed to new messages before its deletion, even if that is not committed
   * yet.
   */
  isSealed(id: number): boolean {
    return this.sealing.has(id) || this.state.groups.get(id)?.seal !== undefined;
  }

  dispatcherOf(group: DeliveryGroup): GroupDispatcher {
    let dispatcher = this.dispatchers.get(group.id);
    if (dispatcher === undefined) {
      dispatcher = new GroupDispatcher(group, this.state);
      this.dispatchers.set(group.id, dispatcher);
    }
    return dispatcher;
  }

  /** Makes a group try to deliver after the next commit or rollback. */
  wake(dispatcher: GroupDispatcher): void {
    this.#awake.add(dispatcher);
  }

  /** Returns the dispatchers that `wake` has named since the last call. */
  takeAwake(): ReadonlySet<GroupDispatcher> {
    const awake = this.#awake;
    // `clear` would make garbage in the old generation. high-churn-map.ts says why.
    if (awake.size > 0) {
      this.#awake = new Set();
    }
    return awake;
  }

  dropIfIdle(dispatcher: GroupDispatcher): void {
    if (dispatcher.isIdle) {
      this.dropUnlessLocked(dispatcher);
    }
  }

  dropUnlessLocked(dispatcher: GroupDispatcher): void {
    const { id } = dispatcher.group;
    if (this.dispatchers.get(id) === dispatcher && !this.locks.isLocked(id)) {
      this.dispatchers.delete(id);
    }
  }

  respondWhenCommitted(id: number, offset: number, count: () => number): void {
    this.afterCommit(id, offset, () => this.done(id, count()));
  }

  /**
   * Runs `next` once the log entry at `offset` is committed. Refuses request `id` if the wait is
   * aborted.
   */
  afterCommit(id: number, offset: number, next: () => void): void {
    this.pending.add(offset, next, (code) => this.refuse(id, code));
  }

  refuse(id: number, refused: ErrorCode, detail?: string): void {
    this.reply(
      id,
      detail === undefined ? { type: 'refused', refused } : { type: 'refused', refused, detail },
    );
  }

  reply(id: number, value: ReplyValue): void {
    this.#effects.push({ type: 'reply', id, value });
  }

  /** Responds to a request whose result is a count. */
  done(id: number, count: number): void {
    this.reply(id, { type: 'done', count });
  }

  emit(effect: PartitionEffect): void {
    this.#effects.push(effect);
  }

  /**
   * Charges `count` messages to the budget of background work until the entry at `offset` commits
   * or rolls back.
   */
  spendBudget(count: number, offset: number): void {
    this.sliceBudget -= count;
    this.pending.add(offset, () => {
      this.sliceBudget += count;
    });
  }

  /**
   * The first retained offset of each topic, counting uncommitted trims. Earlier rows may be
   * deleted at any time.
   */
  retentionStarts(): ReadonlyMap<number, number> {
    const starts = new Map<number, number>();
    for (const { id, trimmed } of this.state.topics.values()) {
      if (!this.locks.isRemoving(id)) {
        starts.set(id, trimmed);
      }
    }

    for (const { entry } of this.log.suffix()) {
      const { topic, below } = entry.topicTrimmed ?? {};
      if (topic && starts.has(topic)) {
        starts.set(topic, below ?? 0);
      }
    }
    return starts;
  }

  /**
   * Revokes the leases when the log entry of `action`, such as a purge, commits. A rollback keeps
   * them. If the entry deletes a lease's message, its job keeps its slot under the limits.
   */
  endLeasesWith(leases: Iterable<Lease>, action: string, entryOffset: number): void {
    const ended = [...leases].filter((lease) => lease.settling === undefined);
    for (const lease of ended) {
      this.leaseDeadlines.remove(lease, lease.deadline);
      lease.settling = { action, entryOffset, isStillRunning: true };
    }

    const slots = ended.map((lease) => this.dispatchers.get(lease.group)!.leases.slotOf(lease));
    this.pending.add(
      entryOffset,
      () => this.#keepSlots(slots),
      () => {},
    );
    this.removeLeasesOnCommit(ended, entryOffset);
  }

  /**
   * Keeps the slots of cancelled jobs, until they are settled, or their lease or grace time is
   * over. A cancelled lease cannot be extended, so neither can its slot.
   */
  #keepSlots(slots: readonly LeaseSlot[]): void {
    const graceEnd = this.now + limits.cancelGraceMs - leaseBucketMs;
    for (const slot of slots) {
      const { lease } = slot;
      const dispatcher = this.dispatchers.get(lease.group);
      if (lease.settling?.isStillRunning && dispatcher?.group.stateOf(lease.offset) === 'dropped') {
        lease.progress &&= undefined;
        lease.deadline = Math.min(lease.deadline, graceEnd);
        this.leaseDeadlines.add(lease, lease.deadline);
        dispatcher.leases.keepSlot(slot);
      }
    }
  }

  /** Forgets the leases when the entry commits. If the entry is dropped, they stay valid. */
  removeLeasesOnCommit(leases: readonly Lease[], entryOffset: number): void {
    this.pending.add(
      entryOffset,
      () => this.#removeLeases(leases),
      () => this.#resumeLeases(leases),
    );
  }

  #removeLeases(leases: readonly Lease[]): void {
    for (const lease of leases) {
      const dispatcher = this.dispatchers.get(lease.group);
      if (dispatcher?.leases.get(lease.offset) !== lease) {
        continue;
      }
      dispatcher.leases.delete(lease.offset);
      this.dropIfReplaced(dispatcher, lease.offset);
      this.wake(dispatcher);
    }
  }

  #resumeLeases(leases: readonly Lease[]): void {
    for (const lease of leases) {
      lease.settling = undefined;
      this.leaseDeadlines.add(lease, lease.deadline);
    }
  }

  takeEffects(): PartitionEffect[] {
    const effects = this.#effects;
    this.#effects = [];

    const batch = this.log.takeBatch();
    if (batch?.entries.length === 1 && batch.baseOffset === this.#mayWait?.offset) {
      effects.unshift({ type: 'append', batch, waitMs: this.#mayWait.waitMs });
    } else if (batch !== undefined) {
      effects.unshift({ type: 'append', batch });
    }
    this.#mayWait = undefined;
    return effects;
  }
}
