import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { lacksDiskSpace, limits } from '../../../proto/limits.ts';
import type { AttemptHistory, WorkerReport } from '../diagnosis/attempts/attempt-history.ts';
import { backlogOf, type GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { LeaseHolder } from '../dispatch/leases/lease.ts';
import type { RateLimits } from '../dispatch/limits/rate-limits.ts';
import type { DataPartitionState } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { ByteTally } from '../memory/memory-budget.ts';
import { Stager } from '../postpone/postponed-message-stager.ts';
import { Postponer } from '../postpone/postponer.ts';
import { applyDefinitions, sealQueue, sealTopic } from './apply-definitions.ts';
import { CommitEvents } from './commit-events.ts';
import { type LimitReport, reportLimits } from './diagnosis/delivery-bottleneck-report.ts';
import { IncidentWriter } from './diagnosis/incident-writer.ts';
import { TimingRecorder } from './diagnosis/timing-recorder.ts';
import { TrafficCounter } from './diagnosis/traffic-counter.ts';
import type { TrafficStats } from './diagnosis/traffic-stats.ts';
import { DispatchRunner, handleReadResult, runWokenDispatchers } from './dispatch-runner.ts';
import { DueMessages } from './due-messages.ts';
import { DeadLetterExpiry } from './expiry/dead-letter-expiry.ts';
import { MessageExpiry } from './expiry/message-expiry.ts';
import { ResultExpiry } from './expiry/result-expiry.ts';
import { TopicRetention } from './expiry/topic-retention.ts';
import { FeedNotifier } from './feed-notifier.ts';
import type { LockQueueName } from './group-locks.ts';
import { HoldBypassHandler } from './holds/hold-bypass-handler.ts';
import { InboxOperations } from './inbox-operations.ts';
import type {
  InputOf,
  PartitionEffect,
  PartitionInput,
  PlannedLeaderChange,
} from './input-and-effect-types.ts';
import { KeyRateUpkeep } from './key-rate-upkeep.ts';
import { LeaderContext, type PartitionLimits } from './leader-context.ts';
import type { LeaderPart } from './leader-part.ts';
import { LeaseAdoption } from './leases/lease-adoption.ts';
import { LeaseGracePeriod } from './leases/lease-grace-period.ts';
import { LeaseHandover } from './leases/lease-handover.ts';
import {
  endLeases,
  LeaseExpiry,
  leaseHoldersOf,
  settleLeases,
  takeBackLease,
} from './leases/settle-leases.ts';
import { Backfill } from './operations/backfill.ts';
import { cancelUniqueJob, cancelUniqueJobs } from './operations/cancel-jobs.ts';
import { GroupOperations } from './operations/group-operations.ts';
import { SeekHandler } from './operations/seek-handler.ts';
import { OverflowHandler } from './overflow/overflow-handler.ts';
import { PublishHandler } from './publish/publish-handler.ts';
import { ReceiveHandler } from './receive-handler.ts';
import { ScheduleRunner } from './schedule-runner.ts';

/** Creates the parts of a partition's leader. They act in the order of the result. */
function createParts(
  leader: LeaderContext,
  { postponedMax, leaseGraceMs = limits.leaseGraceMs }: Partial<PartitionLimits>,
  resumeDelivery: () => void,
) {
  const overflow = new OverflowHandler(leader);
  const inboxes = new InboxOperations(leader);
  const seeking = new SeekHandler(leader);
  const dueMessages = new DueMessages(leader);
  const staging = new Stager(leader, dueMessages);
  const holding = new HoldBypassHandler(leader, dueMessages);
  const deadExpiry = new DeadLetterExpiry(leader);
  const counting = new TrafficCounter(leader, holding, deadExpiry);
  const publishing = new PublishHandler(leader, overflow, inboxes, counting);
  const grace = new LeaseGracePeriod(leader, leaseGraceMs);

  return {
    counting,
    feeds: new FeedNotifier(leader),
    leaseExpiry: new LeaseExpiry(leader),
    expiry: new MessageExpiry(leader),
    holding,
    dueMessages,
    deadExpiry,
    resultExpiry: new ResultExpiry(leader),
    publishing,
    runs: new ScheduleRunner(leader, overflow, publishing),
    keyRates: new KeyRateUpkeep(leader),
    // Before `receiving`: the receives that the period has held get their messages before they end.
    grace,
    receiving: new ReceiveHandler(leader, staging, grace),
    tokens: new LeaseAdoption(leader, (input) =>
      settleLeases(leader, input, publishing.isDiskFull),
    ),
    requestOrder: publishing.order,
    operations: new GroupOperations(leader, seeking, publishing.unique),
    inboxes,
    topics: new TopicRetention(leader),
    filling: new Backfill(leader),
    timekeeping: new TimingRecorder(leader),
    recording: new IncidentWriter(leader, publishing),
    seeking,
    handOver: new LeaseHandover(leader, grace, resumeDelivery),
    // After `handOver`: a new leader must adopt the leases first, because overflow does not drop
    // leased messages.
    overflow,
    postponing: new Postponer(leader, dueMessages, staging, postponedMax),
    staging,
    // After `receiving`, which gives a new group the consumers that already wait for it.
    delivering: new DispatchRunner(leader),
  };
}

/**
 * The leader of one data partition, as a state machine without I/O: each step takes an input and
 * the time, and returns actions to perform. It decides from the committed state plus its own
 * uncommitted entries, never an earlier leader's.
 */
export class PartitionLeader {
  readonly beginCopy: GroupOperations['beginCopy'] = (group, letter) =>
    this.#parts.operations.beginCopy(group, letter);
  readonly endCopies = (group: DeliveryGroup) => this.#parts.operations.endCopies(group);
  readonly postponeProgress: Postponer['progress'] = (group) =>
    this.#parts.postponing.progress(group);
  readonly runnablePostponed: Stager['runnable'] = (group, now) =>
    this.#parts.staging.runnable(group, now);
  readonly waitingFor: LeaderContext['waitingFor'] = (group) => this.#leader.waitingFor(group);
  readonly #leader: LeaderContext;
  readonly #parts: ReturnType<typeof createParts>;
  readonly #allParts: readonly LeaderPart[];
  readonly #backgroundParts: readonly LeaderPart[];
  readonly #events: CommitEvents;

  /**
   * Creates a partition's leader. `log` must already contain everything that earlier leaders
   * committed.
   */
  constructor(log: PartitionLog<DataPartitionState>, sizes: Partial<PartitionLimits> = {}) {
    this.#leader = new LeaderContext(log, {
      deadMax: limits.deadMax,
      sliceMax: limits.sliceMax,
      ...sizes,
    });
    this.#parts = createParts(this.#leader, sizes, () => this.#continue());
    this.#allParts = Object.values(this.#parts);
    this.#backgroundParts = this.#allParts.filter((part) => part.isBackground);
    this.#events = new CommitEvents(this.#leader, this.#allParts);
  }

  get totals(): TrafficCounter['totals'] {
    return this.#parts.counting.totals;
  }

  get activity(): TrafficStats {
    return this.#parts.counting.activity;
  }

  get log(): PartitionLog<DataPartitionState> {
    return this.#leader.log;
  }

  /** The waiting and run times that this leader has measured. */
  get timekeeping(): TimingRecorder {
    return this.#parts.timekeeping;
  }

  /** The number of leased messages. */
  get leased(): number {
    let count = 0;
    for (const { leases } of this.#leader.dispatchers.values()) {
      count += leases.size;
    }
    return count;
  }

  /** Adds the heap of each user's leases to a tally. */
  addLeaseBytesTo(tally: Pick<ByteTally, 'add'>): void {
    for (const { leases } of this.#leader.dispatchers.values()) {
      for (const { user, consumer, process = '', progress = '' } of leases.ofRunning()) {
        tally.add(user, 250 + consumer.length + process.length + 2 * progress.length);
      }
    }
  }

  get holders(): readonly LeaseHolder[] {
    return leaseHoldersOf(this.#leader);
  }

  /** When the partition's next timer is due, so that it needs a `tick` input, in ms since 1970. */
  get nextDeadline(): number {
    // Background work spends `sliceBudget`, and gets it back when its entries commit. Without
    // budget, a tick could do none of that work, and an overdue timer would fire again and again.
    // So those timers wait for the commit.
    const hasBudget = this.#leader.sliceBudget > 0;
    let next = Number.POSITIVE_INFINITY;
    for (const part of this.#allParts) {
      if (hasBudget || !part.isBackground) {
        next = Math.min(next, part.next);
      }
    }
    return next;
  }

  /** Starts serving. Call this once the first entry of the leader epoch is committed. */
  becomeLeader(now: number, doubtMs = 0): PartitionEffect[] {
    this.#leader.now = now;
    this.#leader.doubtMs = doubtMs;
    this.activity.since = this.#leader.now;

    for (const part of this.#allParts) {
      part.restore();
    }
    if (doubtMs > 0) {
      for (const part of this.#allParts) {
        part.doubtChanged();
      }
    }

    this.#leader.runDeferredDrops();
    return this.#leader.takeEffects();
  }

  /** Handles an input. `now` may be ahead of the true time by up to `doubtMs`. */
  step(input: PartitionInput, now: number, doubtMs = 0): PartitionEffect[] {
    this.#leader.now = now;
    if (doubtMs !== this.#leader.doubtMs) {
      this.#leader.doubtMs = doubtMs;
      for (const part of this.#allParts) {
        part.doubtChanged();
      }
    }

    this.#take(input);
    return this.#leader.takeEffects();
  }

  #take(input: PartitionInput): void {
    this.#handle(input);
    if (!this.#leader.limited.isEmpty) {
      this.#parts.overflow.enforce();
    }
  }

  /**
   * Responds to all open requests when leadership is lost. This state machine must not be used
   * afterwards. Requests that appended entries may still commit, and get `undecided` or
   * `outcome_unknown`. The others get `partition_unavailable`.
   */
  stepDown(): PartitionEffect[] {
    const undecided = this.#leader.pending.stepDown(this.#leader.leaderEpoch);
    for (const { id } of this.#leader.locks.takeAllWaiting()) {
      this.#leader.refuse(id, 'partition_unavailable');
    }

    for (const part of this.#allParts) {
      part.stepDown();
    }
    this.#leader.entryReadQueue.stepDown();

    // Reads are dropped, because nobody would take their results.
    const effects = this.#leader.takeEffects();
    return [...undecided, ...effects.filter(({ type }) => type === 'reply' || type === 'feedGap')];
  }

  dispatcher(group: number): GroupDispatcher | undefined {
    return this.#leader.dispatchers.get(group);
  }

  /** The backlog of a group. Undefined if this partition does not know the group. */
  backlogOf(id: number): number | undefined {
    const group = this.#leader.liveGroup(id);
    return group && backlogOf(group, this.dispatcher(id)?.leases);
  }

  /** Whether a group has waiting consumers, leases or other work in progress. */
  isInUse(group: number): boolean {
    const { dispatchers, watchers } = this.#leader;
    return dispatchers.has(group) || (watchers.has(group) && watchers.workersOf(group).length > 0);
  }

  isLocked(group: number): boolean {
    return this.#leader.locks.isLocked(group);
  }

  /** The planned leader changes of this node for which deliveries are paused. */
  changesOf(node: string): PlannedLeaderChange[] {
    return this.#parts.handOver.changesOf(node);
  }

  limitsOf(group: DeliveryGroup, now: number): LimitReport {
    return reportLimits(this.#leader, group, now);
  }

  get rateLimits(): RateLimits {
    return this.#leader.rateLimits;
  }

  get attempts(): AttemptHistory {
    return this.#leader.attempts;
  }

  /**
   * The totals of a group's workers, as far as this leader has counted them, and a share of their
   * recent attempts.
   */
  workers(group: number, now: number, share: number): WorkerReport {
    const leases = this.dispatcher(group)?.leases.values() ?? [];
    const connected = [...this.waitingFor(group), ...leases];
    return this.#leader.attempts.report(group, connected, now, share);
  }

  rates(group: number, now: number): { inPerSecond: number; outPerSecond: number } {
    const rates = this.activity.meters.get(group);
    return { inPerSecond: rates?.in.rate(now) ?? 0, outPerSecond: rates?.out.rate(now) ?? 0 };
  }

  readonly #handlers: { readonly [T in PartitionInput['type']]: (input: InputOf<T>) => void } = {
    publish: (input) => this.#parts.publishing.publish(input),
    publishAll: ({ requests }) => {
      for (const input of requests) {
        this.#take(input);
      }
    },
    receive: (input) => this.#parts.receiving.receive(input),
    cancelReceive: (input) => this.#parts.receiving.cancel(input),
    settle: (input) => {
      this.activity.timeAcks(this.dispatcher(input.group), input.items, this.#leader.now);
      this.#parts.tokens.adoptAndSettle(input);
    },
    endLeases: (input) => endLeases(this.#leader, input),
    cancel: (input) => cancelUniqueJob(this.#leader, input),
    cancelMany: (input) => cancelUniqueJobs(this.#leader, input),
    takeBack: (input) => takeBackLease(this.#leader, input),
    handOver: (input) => this.#parts.handOver.begin(input),
    cancelHandOver: (input) => this.#parts.handOver.giveUp(input),
    applyDefinitions: (input) => applyDefinitions(this.#leader, this.#parts.runs, input),
    runSchedule: (input) => this.#parts.runs.run(input),
    seal: (input) => {
      const seal = this.#leader.state.topics.has(input.group) ? sealTopic : sealQueue;
      seal(this.#leader, input);
    },
    purgeTopic: (input) => this.#parts.topics.purge(input),
    purge: (input) => this.#parts.operations.operate(input),
    redrive: (input) => this.#parts.operations.operate(input),
    retry: (input) => this.#parts.dueMessages.retry(input),
    deleteMessage: (input) => this.#parts.operations.operate(input),
    deleteMessages: (input) => this.#parts.operations.operate(input),
    postpone: (input) => this.#parts.postponing.changes.request(input),
    retryPostponed: (input) => this.#parts.postponing.changes.request(input),
    endHolds: (input) => this.#parts.holding.resume(input),
    dropMoved: (input) => this.#parts.operations.operate(input),
    movedAgain: ({ id }) => {
      const offset = this.#leader.append({ movedAgain: {} });
      this.#leader.respondWhenCommitted(id, offset, () => 0);
    },
    recordIncidents: (input) => this.#parts.recording.record(input),
    seek: (input) => this.#parts.operations.operate(input),
    changeInboxes: (input) => this.#parts.inboxes.change(input),
    pollInboxes: (input) => this.#parts.inboxes.poll(input),
    scanned: (input) =>
      input.reader === 'holds' ? this.#parts.holding.scanned(input) : this.#read(input),
    rowsRead: (input) => (input.reader === 'leader' ? this.#ownRowsRead(input) : this.#read(input)),
    logRead: (input) => {
      const isSeeking = this.#leader.seeking.has(input.group);
      const reader = isSeeking ? this.#parts.seeking : this.#parts.filling;
      reader.logRead(input);
    },
    committed: ({ end }) => this.#advance(end),
    notStored: ({ from, code }) => this.#notStored(from, code),
    trim: ({ below, early = null }) => {
      this.#leader.append({ trimmed: { below, early } });
    },
    expireResults: (input) => this.#parts.resultExpiry.expire(input),
    watch: (input) => this.#parts.feeds.watch(input),
    tick: () => {
      for (const part of this.#allParts) {
        part.tick();
      }
    },
    clockSet: ({ byMs }) => this.#clockSet(byMs),
    restartGrace: () => this.#parts.grace.begin(),
    room: ({ freeBytes }) => {
      this.#parts.publishing.isDiskFull = lacksDiskSpace(freeBytes);
      if (this.#parts.publishing.isDiskFull) {
        this.activity.diskFullSince ??= this.#leader.now;
      } else {
        this.activity.diskFullSince = undefined;
      }
    },
    overQuota: ({ overQuota }) => {
      this.#parts.publishing.overQuota = overQuota;
      this.#parts.overflow.applyQuotas(overQuota);
    },
    replicas: ({ areEnough }) => {
      this.#parts.publishing.lacksReplicas = !areEnough;
      if (areEnough) {
        this.activity.lacksReplicasSince = undefined;
      } else {
        this.activity.lacksReplicasSince ??= this.#leader.now;
      }
    },
  };

  #handle(input: PartitionInput): void {
    this.#handlers[input.type](input as never);
  }

  #retry(line: LockQueueName): void {
    for (const input of this.#leader.locks.takeWaiting(line)) {
      this.#handle(input);
    }
  }

  #ownRowsRead(input: InputOf<'rowsRead'>): void {
    this.#leader.entryReadQueue.rowsRead(input);
    this.#continue();
  }

  /** Passes the result of a read to the part that asked for it. */
  #read(input: InputOf<'scanned' | 'rowsRead'>): void {
    const isScan = input.type === 'scanned';
    if (input.reader === 'seek') {
      if (isScan) {
        this.#parts.seeking.scanned(input);
      }
      return;
    }

    if (input.reader === 'tokens') {
      if (isScan) {
        this.#parts.tokens.scanned(input);
      } else {
        this.#parts.tokens.rowsRead(input);
      }
      return;
    }

    if (input.reader === 'overflow') {
      if (isScan) {
        this.#parts.overflow.scanned(input);
      } else {
        this.#parts.overflow.rowsRead(input);
      }
      this.#retry('publishes');
      return;
    }

    if (input.reader === 'postpone') {
      this.#parts.postponing.sweepRead(input);
    } else {
      this.#readForDelivery(input);
    }
  }

  #readForDelivery(input: InputOf<'scanned' | 'rowsRead'>): void {
    if (input.type === 'rowsRead' && input.tested) {
      this.#parts.postponing.deliveryRead(input.group, input.tested);
    }
    handleReadResult(this.#leader, input);
  }

  #advance(end: number): void {
    this.#parts.publishing.storageWorks();
    this.#leader.log.advance(end, (offset, entry) => this.#events.committed(offset, entry));
    if (!this.#leader.limited.isEmpty) {
      this.#leader.limited.committed();
    }

    this.#leader.pending.commit(this.#leader.log.highWatermark);
    this.#parts.inboxes.tick(); // Responds to the long polls that this commit has news for.

    this.#continue();
    for (const part of this.#backgroundParts) {
      part.tick();
    }
  }

  #notStored(from: number, code: ErrorCode): void {
    this.#leader.log.truncate(from);
    this.#leader.limited.restore();
    this.#leader.pending.abort(from, code);
    this.#parts.publishing.storageRefused(code);
    this.#continue();
  }

  /** Retries the waiting requests after a commit or rollback, then serves waiting consumers. */
  #continue(): void {
    this.#leader.runDeferredDrops();
    this.#retry('definitions');
    this.#retry('operations');
    this.#retry('publishes');
    this.#parts.seeking.retryWaiting();
    this.#parts.topics.retryWaiting();
    runWokenDispatchers(this.#leader);
  }

  /**
   * Handles a jump of the wall clock. A partition has no monotonic clock: due times and expiry
   * times are dates, so all its timers are dates too. A timer that measures a duration, such as a
   * lease, must therefore move with the clock: deadline += byMs. A date that a sender chose stays.
   */
  #clockSet(byMs: number): void {
    this.activity.since = this.#leader.now;
    this.attempts.clear();
    for (const part of this.#allParts) {
      part.clockSet(byMs);
    }
  }
}
