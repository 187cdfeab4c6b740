import { limits } from '../../../proto/limits.ts';
import {
  type IDue,
  type IFilledMessage,
  type IMessage,
  type IRedriven,
  type IReplaced,
  type IReturned,
  type ISettled,
  Outcome,
} from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { assert } from '../assert.ts';
import type { KeptIdsCut } from '../dedup/acked-ids.ts';
import type { UniqueJobIds } from '../dedup/unique-job-ids.ts';
import type { MessageEndObserver } from '../log/prunable-entries.ts';
import { EndedIntervals, IntervalSet } from '../packed/interval-set.ts';
import { asEarlierRule, noRules, type PostponeRule } from '../postpone/stored-postpone-rule.ts';
import { noResultCuts } from '../results/result-cuts.ts';
import type { ExpiringMessage } from './expiry-set.ts';
import type { GroupDefinition } from './group-definition.ts';
import { GroupStateTables } from './group-state-tables.ts';
import { HandedOverLeases } from './handed-over-leases.ts';
import { noIncidents } from './incident-records.ts';
import { MessageLifetimes } from './message-lifetimes.ts';
import { MessageStateTable, type StateRow } from './message-state-table.ts';
import {
  endInOrderIndex,
  estimateLive,
  fitsCounts,
  fitsIntervals,
  hasLiveMessage,
  liveAmountOf,
  type MessageAmount,
  openParts,
} from './miscounted-group-rules.ts';
import type { OrderIndex } from './order/order-index.ts';
import type { StateSize } from './state-size-metrics.ts';
import { noneTakenBack, withTakeBack } from './taken-back-messages.ts';

/**
 * A subscription's running seek (group-seek.ts). It skips a message if offset < `from` or timestamp
 * < `time`, and delivers the later ones. It has processed the log below `next`, and ends at
 * `until`.
 */
export interface Seek {
  readonly from: number;
  readonly time: number;
  readonly next: number;
  readonly until: number;
  /** The offset at which the subscription last gained a filter before this seek, or 0. */
  readonly widenedAt: number;
}

/**
 * Marks a queue as closed to new messages before its deletion: which version of it was closed, and
 * when.
 */
export interface QueueSeal {
  readonly definedAt: number;
  readonly at: number;
}

export type CommittedMessageState =
  'waiting' | 'scheduled' | 'dead' | 'acked' | 'expired' | 'dropped';

/** The fields of a log entry that say when a message expires. */
type MessageTimes = Pick<IMessage, 'expiresAt' | 'followsTtl' | 'ttlFrom'>;

type Readable<S> = Omit<S, 'add' | 'remove' | 'trim'>;

const emptyStateTable = new MessageStateTable();
const noEnded = new EndedIntervals();
const noExpiries = new MessageLifetimes();

/** The reasons for dropping a message, in the order of the counters in `DeliveryGroup.dropped`. */
const droppedReasons: readonly number[] = [
  Outcome.DROPPED_OVERFLOW,
  Outcome.DROPPED_PURGED,
  Outcome.DROPPED_CANCELLED,
  Outcome.DROPPED_SEEK,
  Outcome.DROPPED_DELETED,
];

/**
 * The committed state of one group (a queue or subscription): which messages wait, and how the
 * others ended. Part of the partition state. Groups share a log, so a group's offsets have gaps
 * between them.
 *
 * A message is *live* until it ends or becomes a dead letter. A live message is either *in log
 * order* (at or above `cursor`, outside `settled`) or in a state table: `returned` (ready again)
 * or `scheduled` (not due yet). Entries name a message by its interval [previous offset + 1,
 * offset + 1), so intervals merge across the offsets of other groups.
 *
 * Invariants:
 * - Every message below `cursor` has ended or is in a state table.
 * - The interval of every message in a state table is settled.
 * - Every message in `expiries` is live, and live ≥ returned + scheduled.
 * - accepted = live + dead + acked + expired + dropped
 */
export class DeliveryGroup {
  definition: GroupDefinition;
  accepted = 0;
  acked = 0;
  expired = 0;
  readonly dropped = [0, 0, 0, 0, 0];
  live = 0;
  liveBytes = 0;
  cursor = 0;
  /** The offset after the newest message of this group. It has the name of its stored field. */
  nextMatchFrom = 0;
  /**
   * The first offset of a subscription. Earlier messages belong to it only if a seek brought them
   * back.
   */
  start = 0;
  /**
   * The next offset that a running backfill reads. While it is set, new messages come only through
   * the backfill.
   */
  fillFrom: number | undefined;
  seek: Seek | undefined;
  seal: QueueSeal | undefined;
  postponeRule: PostponeRule | undefined;
  /** The replaced rules that may still have postponed messages, oldest first. */
  earlierRules = noRules;
  /** The offset of the last seek. A lease token for an earlier message may predate that seek. */
  movedAt = 0;
  /**
   * The log offset of the last redrive of dead letters. Used to refuse lease tokens that may
   * predate it.
   */
  redrivenAt = 0;
  takeBackOutcome = noneTakenBack;
  /** The records of the group's incidents, oldest first. Only its first partition has them. */
  incidents = noIncidents;
  /**
   * The offset of the entry that contradicted this state (miscounted-group-rules.ts), or 0 if the
   * counts are exact.
   */
  miscountedAt = 0;
  readonly leaseHandover = new HandedOverLeases();
  /**
   * The keys, priorities and own retry options of the messages. Undefined until a message needs one
   * of them.
   */
  index: OrderIndex | undefined;
  /**
   * The dedup ids of the live messages, with `dedupUntil: 'end'`. Undefined until a message has
   * one.
   */
  uniqueJobIds: UniqueJobIds | undefined;
  /** The latest trim that ended kept ids of this queue early. */
  keptIdsCut: KeptIdsCut | undefined;
  /** The latest early removals of this queue's results, for each limit. */
  resultCuts = noResultCuts;
  /** The kept results of acks below this offset keep no id, because `keepAckedIds` was off. */
  keptIdsFrom = 0;
  readonly settled: IntervalSet;
  readonly #sets: GroupStateTables;
  readonly #observer: MessageEndObserver;

  /** Creates the delivery state of a group. Pass `settled` and `sets` to restore a checkpoint. */
  constructor(
    definition: GroupDefinition,
    observer: MessageEndObserver,
    settled: IntervalSet = new IntervalSet(),
    sets: GroupStateTables = new GroupStateTables(),
  ) {
    this.definition = definition;
    this.#observer = observer;
    this.settled = settled;
    this.#sets = sets;
    for (const { at } of this.dead) {
      observer.deadLetters(at, 1);
    }
  }

  get id(): number {
    return this.definition.id;
  }

  get isSubscription(): boolean {
    return this.definition.filter !== '';
  }

  /** Adds the memory use of this group to `size`. Must be cheap: there may be 100,000 of them. */
  addSize(size: StateSize): void {
    if (!this.settled.isEmpty) {
      size.intervals += this.settled.count;
      size.packedBytes += this.settled.memoryBytes;
    }
    this.#sets.addSize(size);
    size.packedBytes += (this.index?.memoryBytes ?? 0) + (this.uniqueJobIds?.memoryBytes ?? 0);
  }

  get returned(): Readable<MessageStateTable> {
    return this.#sets.returned ?? emptyStateTable;
  }

  get scheduled(): Readable<MessageStateTable> {
    return this.#sets.scheduled ?? emptyStateTable;
  }

  /**
   * The scheduled messages that failed. `at` is the entry with the error. No rule of the state
   * machine may read this set.
   */
  get retrying(): Readable<MessageStateTable> {
    return this.#sets.retrying ?? emptyStateTable;
  }

  get dead(): Readable<MessageStateTable> {
    return this.#sets.dead ?? emptyStateTable;
  }

  get ended(): Readable<EndedIntervals> {
    return this.#sets.ended ?? noEnded;
  }

  get expiries(): Readable<MessageLifetimes> {
    return this.#sets.expiries ?? noExpiries;
  }

  get droppedTotal(): number {
    return sumOf(this.dropped);
  }

  maxAttemptsOf(offset: number, ignoresGroupLimit = false): number {
    const groupLimit = ignoresGroupLimit ? limits.maxAttemptsMax : this.definition.maxAttempts;
    return this.index?.get(offset)?.retry?.maxAttempts || groupLimit;
  }

  /**
   * Whether the offset is in the unacked backlog. False for requeued, scheduled and dead messages.
   */
  isWaitingInOrder(offset: number): boolean {
    // The first message's range may reach back before `start`, into offsets that a seek reads.
    return (
      offset >= Math.max(this.cursor, this.start) &&
      offset < this.nextMatchFrom &&
      !this.settled.has(offset)
    );
  }

  /**
   * The log offset of the last redrive or seek that may have made this message ready again, or 0.
   */
  revivedAt(offset: number): number {
    const last = Math.max(this.redrivenAt, this.movedAt);
    return offset < last ? last : 0;
  }

  /**
   * The number of failed deliveries of a message, or undefined if it is acked, dead or otherwise
   * gone.
   */
  attemptsOfLive(offset: number): number | undefined {
    if (this.live === 0) {
      return undefined;
    }
    if (this.isWaitingInOrder(offset)) {
      return 0;
    }
    return this.returned.get(offset)?.attempts ?? this.scheduled.get(offset)?.attempts;
  }

  /** The delivery state of a message, which must belong to this group. */
  stateOf(offset: number): CommittedMessageState {
    if (this.scheduled.has(offset)) {
      return 'scheduled';
    }
    if (this.dead.has(offset)) {
      return 'dead';
    }
    if (this.returned.has(offset) || (this.live > 0 && this.isWaitingInOrder(offset))) {
      return 'waiting';
    }
    const outcome = this.ended.outcomeAt(offset);
    if (outcome === undefined) {
      return 'acked';
    }
    return outcome === Outcome.EXPIRED ? 'expired' : 'dropped';
  }

  /** When a message expires, in ms since 1970. */
  deadlineOf(offset: number, publishedAt: number): number {
    return this.expiries.deadlineOf(offset, publishedAt, this.definition.ttlMs);
  }

  /**
   * When a message expires, as far as the partition state knows without its publish time. Undefined
   * if only that time decides.
   */
  storedDeadlineOf(offset: number): number | undefined {
    const deadline = this.deadlineOf(offset, Number.POSITIVE_INFINITY);
    return Number.isFinite(deadline) ? deadline : undefined;
  }

  /**
   * Stores when a new message expires. Without `followsTtl`, the group's time to live of this
   * moment is final.
   */
  #setTimes(location: Omit<ExpiringMessage, 'at'>, times: MessageTimes, publishedAt: number): void {
    const { expiresAt, followsTtl, ttlFrom } = times;
    if (ttlFrom) {
      this.#sets.setTime('ttlStarts', { ...location, at: ttlFrom });
    }
    if (!expiresAt) {
      return;
    }

    const ofGroup = publishedAt + (this.definition.ttlMs || Number.POSITIVE_INFINITY);
    if (followsTtl) {
      this.#sets.setTime('ownExpiries', { ...location, at: expiresAt });
    } else {
      this.#sets.setTime('expiries', { ...location, at: Math.min(expiresAt, ofGroup) });
    }
  }

  /**
   * Whether the message is waiting, scheduled or dead-lettered, so that its log entry must be kept.
   */
  isRetained(offset: number): boolean {
    const state = this.stateOf(offset);
    return state === 'waiting' || state === 'scheduled' || state === 'dead';
  }

  /**
   * Closes the queue to new messages before its deletion, unless it was redefined or closed again
   * since.
   */
  sealWith(seal: QueueSeal): void {
    const isOlder = seal.definedAt <= (this.seal?.definedAt ?? -1);
    if (!isOlder && seal.definedAt >= this.definition.catalogOffset) {
      this.seal = seal;
    }
  }

  /** Replaces the settings. Newer settings reopen a queue that was closed for deletion. */
  define(definition: GroupDefinition): void {
    this.definition = definition;
    if (this.seal && definition.catalogOffset > this.seal.definedAt) {
      this.seal = undefined;
    }
  }

  /** Adds a message. `dueAt` is 0 if it is ready now. */
  accept(
    offset: number,
    size: number,
    dueAt: number,
    times: MessageTimes,
    publishedAt: number,
  ): void {
    const from = this.nextMatchFrom;
    this.accepted += 1;
    if (this.live === 0) {
      this.cursor = offset;
    }
    this.live += 1;
    this.liveBytes += size;
    this.nextMatchFrom = offset + 1;

    if (times.expiresAt || times.ttlFrom) {
      this.#setTimes({ offset, from, size }, times, publishedAt);
    }

    if (dueAt === 0) {
      return;
    }
    this.#sets.add('scheduled', offset, { attempts: 0, size, at: dueAt });
    this.#settleInterval(from, offset + 1);
  }

  /**
   * Applies a log entry that acks, expires, drops or dead-letters messages. Dead letters remember
   * `entryOffset`, where their reason can be read.
   */
  settle(entry: ISettled, entryOffset: number): void {
    const outcome = entry.outcome ?? Outcome.OUTCOME_UNSPECIFIED;
    if (this.uniqueJobIds) {
      this.uniqueJobIds.unblocked = [];
    }

    const live = liveAmountOf(this, entry);
    const intervals = this.#fitted(entry, fitsCounts(this, live), entryOffset);
    if (intervals === undefined) {
      return;
    }

    for (let i = 0; i < intervals.length; i += 2) {
      this.#endInterval(intervals[i]!, intervals[i + 1]!, outcome);
    }
    if (this.miscountedAt > 0) {
      endInOrderIndex(this, entry);
    }

    // An entry without a count removes an offset that is no message. Its row may belong to another
    // queue.
    if (!entry.count) {
      for (const offset of entry.exceptions ?? []) {
        this.#takeOut(offset, false);
      }
    } else if (entry.exceptions?.length) {
      this.#endStateRows(entry.exceptions, outcome);
    }

    this.#count(outcome, entry.count ?? 0);
    if (outcome === Outcome.DEAD) {
      this.#addDeadLetters(entry, entryOffset);
    }
    this.#removeLive(live, entryOffset);
  }

  /**
   * Drops the message that the one at `entryOffset` replaces. Unless it is corrected, it must hold
   * a unique id.
   */
  replace(replaced: IReplaced, entryOffset: number): void {
    const offset = replaced.offset ?? 0;
    const old =
      replaced.isCorrected && this.isRetained(offset) ? replaced : this.uniqueJobIds?.get(offset);
    if (old === undefined) {
      return;
    }

    const location = this.isWaitingInOrder(offset)
      ? { intervals: [old.from ?? 0, offset + 1] }
      : { exceptions: [offset] };
    const entry = {
      ...location,
      outcome: Outcome.DROPPED_CANCELLED,
      count: 1,
      bytes: old.size ?? 0,
    };
    this.settle(entry, entryOffset);
  }

  /**
   * The intervals of an entry, as far as they fit the state. Undefined if the entry must be ignored
   * (miscounted-group-rules.ts).
   */
  #fitted({ intervals }: ISettled | IReturned, areCountsCorrect: boolean, entryOffset: number) {
    if (this.miscountedAt > 0) {
      return openParts(this, intervals ?? []);
    }
    if (areCountsCorrect && fitsIntervals(this, intervals ?? [])) {
      return intervals ?? [];
    }
    this.miscountedAt = entryOffset;
    return undefined;
  }

  /** Applies a log entry that requeues leased messages, or schedules their retries. */
  giveBack(entry: IReturned, entryOffset: number): void {
    const intervals = this.#fitted(entry, true, entryOffset);
    if (intervals === undefined) {
      return;
    }

    this.#moveToStateTable(intervals);
    for (const message of entry.messages ?? []) {
      const offset = message.offset ?? 0;
      this.#takeOut(offset, message.reason === 'resumed');

      const at = message.dueAt ?? 0;
      const details = { attempts: message.attempts ?? 0, size: message.size ?? 0, at };
      this.#sets.add(at > 0 ? 'scheduled' : 'returned', offset, details, entryOffset);
      this.index?.setState([offset], at > 0 ? 'retrying' : 'ready');
    }

    this.takeBackOutcome = withTakeBack(this.takeBackOutcome, entry.messages, this);
  }

  /**
   * Schedules ready messages, or gives postponed ones a new due time. Each keeps its position in
   * its key.
   */
  postpone(entry: IReturned, entryOffset: number): void {
    const intervals = this.#fitted(entry, true, entryOffset);
    if (intervals === undefined) {
      return;
    }

    const rule = this.postponeRule;
    assert(rule !== undefined, `entry ${entryOffset} postpones messages without a rule`);
    const countBefore = this.countOfRule(rule.id);

    this.#moveToStateTable(intervals);
    const postponed = (entry.messages ?? []).map(({ offset, attempts, size, dueAt, ruleId }) => {
      return {
        offset: offset ?? 0,
        attempts: attempts ?? 0,
        size: size ?? 0,
        at: dueAt ?? 0,
        isPostponed: true,
        ruleId: ruleId ?? 0,
      };
    });

    const offsets = postponed.map(({ offset }) => offset);
    this.#sets.removeAll('returned', offsets);
    this.#sets.removeAll('scheduled', offsets);
    this.#sets.addAll('scheduled', postponed);
    this.index?.setState(offsets, 'retrying');

    // A rule without an id cannot tell a new match from one that only gets a new due time.
    const own = postponed.filter(({ ruleId }) => ruleId === rule.id);
    rule.count += rule.id === 0 ? own.length : this.countOfRule(rule.id) - countBefore;
    rule.lastDueAt = Math.max(rule.lastDueAt, ...own.map(({ at }) => at));
    if (entry.firstExpiry) {
      rule.firstExpiry = Math.min(entry.firstExpiry, rule.firstExpiry ?? entry.firstExpiry);
    }
  }

  #moveToStateTable(intervals: readonly number[]): void {
    for (let i = 0; i < intervals.length; i += 2) {
      this.#settleInterval(intervals[i]!, intervals[i + 1]!);
      this.#observer.movedToExceptions(intervals[i]!, intervals[i + 1]!);
    }
  }

  /** Forgets a message's earlier return. Only a resumed lease may end a retry delay. */
  #takeOut(offset: number, isResumed: boolean): void {
    if (this.returned.has(offset)) {
      this.#sets.remove('returned', offset);
    } else if (isResumed) {
      this.#sets.remove('scheduled', offset);
    }
  }

  /** Makes scheduled and staged messages ready, or stages postponed ones. */
  due({ offsets, isStaged }: IDue, entryOffset: number): void {
    const { staged = [], scheduled = [] } = Object.groupBy(offsets ?? [], (offset) =>
      this.returned.get(offset)?.isPostponed ? 'staged' : 'scheduled',
    );

    const dated = this.index ? scheduled.map((offset) => this.scheduled.get(offset)!) : [];
    if (isStaged) {
      this.#sets.stage(scheduled);
    } else {
      this.#sets.makeReady('scheduled', scheduled, entryOffset);
      this.#unstage(staged, entryOffset);
    }
    this.index?.makeDue(dated);
  }

  /** Makes staged messages ready. */
  #unstage(offsets: readonly number[], entryOffset: number): void {
    this.#sets.makeReady('returned', offsets, entryOffset);
    for (const offset of offsets) {
      this.index?.order.restoreLane(offset);
    }
  }

  /** Replaces the rule of postponement, or ends it. No message stays staged without a rule. */
  setPostponeRule(rule: PostponeRule | undefined, entryOffset: number): void {
    if (rule === undefined) {
      this.earlierRules = noRules;
      this.#unstage(this.returned.postponedFrom(0, this.returned.postponed), entryOffset);
    } else {
      const kept = this.rules.filter(({ id }) => id !== rule.id && this.countOfRule(id) > 0);
      this.earlierRules = kept.map(asEarlierRule);
    }
    this.postponeRule = rule;
  }

  /** The earlier rules of postponement and the present one, oldest first. */
  get rules(): readonly PostponeRule[] {
    return this.postponeRule ? [...this.earlierRules, this.postponeRule] : noRules;
  }

  /** The number of messages that a rule postpones, with the staged ones that are leased. */
  countOfRule(ruleId: number): number {
    return this.scheduled.countOfRule(ruleId) + this.returned.countOfRule(ruleId);
  }

  /** The id of the rule that postpones a message. Undefined if none does. */
  ruleIdAt(offset: number): number | undefined {
    return this.returned.ruleIdAt(offset) ?? this.scheduled.ruleIdAt(offset);
  }

  /**
   * Makes dead letters ready again. They have lost their own time to live, and the group's begins
   * anew.
   */
  redrive(
    { offsets, expiresAt, restartsTtl, keepsAttempts }: IRedriven,
    entryOffset: number,
    now: number,
  ): void {
    this.redrivenAt = entryOffset;
    // The attempts restart at 0, so an old handed-over lease would look valid again.
    this.leaseHandover.withdraw(new Set(offsets));

    for (const offset of offsets ?? []) {
      const { size, attempts } = this.#removeDead(offset);
      this.#revive(offset, size, 0, keepsAttempts ? attempts : 0);
      if (restartsTtl) {
        this.#sets.setTime('ttlStarts', { offset, from: offset, size, at: now });
      } else if (expiresAt) {
        this.#sets.setTime('expiries', { offset, from: offset, size, at: expiresAt });
      }
    }
    this.index?.setState(offsets ?? [], 'ready');
  }

  /** Drops all ready, leased and scheduled messages, and ends a running seek. Dead letters stay. */
  purgeWaiting(): void {
    this.dropWaiting(Outcome.DROPPED_PURGED);
    this.seek = undefined;
    this.leaseHandover.withdrawAll();
  }

  dropWaiting(outcome: number): void {
    this.#count(outcome, this.live);
    for (const { offset } of this.returned) {
      this.#endMessage(offset, outcome);
    }
    for (const { offset } of this.scheduled) {
      this.#endMessage(offset, outcome);
    }

    this.#sets.returned = undefined;
    this.#sets.scheduled = undefined;
    this.#sets.retrying = undefined;
    this.index?.clear(this.dead.offsets());
    this.uniqueJobIds?.clear();

    for (const [from, to] of this.#inLogOrder()) {
      this.#recordEnd(from, to, outcome);
    }
    this.#empty();
  }

  /** Accepts a message that a seek delivers again. It counts as a new message. */
  acceptAgain(message: IFilledMessage): void {
    const offset = message.offset ?? 0;
    const size = message.size ?? 0;
    const dueAt = message.dueAt ?? 0;

    this.accepted += 1;
    this.#sets.forgetEnd(offset);
    if (offset >= this.nextMatchFrom) {
      const from = this.nextMatchFrom;
      if (this.live === 0) {
        this.cursor = offset;
      }
      this.nextMatchFrom = offset + 1;
      this.#settleInterval(from, offset + 1);
    }

    this.#revive(offset, size, dueAt);
    this.#setTimes({ offset, from: offset, size }, message, message.publishedAt ?? 0);
  }

  /** Requeues a message, or schedules it if `dueAt` is set. */
  #revive(offset: number, size: number, dueAt: number, attempts = 0): void {
    this.live += 1;
    this.liveBytes += size;
    this.#sets.add(dueAt > 0 ? 'scheduled' : 'returned', offset, { attempts, size, at: dueAt });
  }

  purgeDead(): void {
    this.#count(Outcome.DROPPED_PURGED, this.dead.count);
    for (const { offset, at } of this.dead) {
      this.#endMessage(offset, Outcome.DROPPED_PURGED);
      this.index?.end(offset, offset + 1, false);
      this.#observer.deadLetters(at, -1);
    }
    this.#sets.dead = undefined;
  }

  /** Releases all log entries of a deleted group for garbage collection. */
  end(): void {
    this.index?.clear();
    this.uniqueJobIds?.clear();
    for (const set of [this.returned, this.scheduled, this.dead]) {
      for (const { offset } of set) {
        this.#observer.messageEnded(offset);
      }
    }
    for (const { at } of this.dead) {
      this.#observer.deadLetters(at, -1);
    }
    for (const [from, to] of this.#inLogOrder()) {
      this.#observer.intervalEnded(this.id, from, to);
    }
  }

  /** Forgets the outcomes of messages below the offset, because their history was trimmed. */
  trim(below: number): void {
    this.#sets.trimEnds(below);
  }

  #count(outcome: number, count: number): void {
    if (outcome === Outcome.ACKED) {
      this.acked += count;
    } else if (outcome === Outcome.EXPIRED) {
      this.expired += count;
    } else if (outcome !== Outcome.DEAD) {
      const reason = droppedReasons.indexOf(outcome);
      assert(reason >= 0, `a settling entry with the outcome ${outcome}`);
      this.dropped[reason]! += count;
    }
  }

  /**
   * Takes the offsets [from, to) out of the in-order backlog, and advances the cursor past them if
   * it can.
   */
  #settleInterval(from: number, to: number): void {
    const start = Math.max(from, this.cursor);
    if (start >= to) {
      return;
    }
    this.settled.add(start, to);
    this.cursor = this.settled.takeUntil(this.cursor);
  }

  #endInterval(from: number, to: number, outcome: number): void {
    const start = Math.max(from, this.cursor);
    this.#settleInterval(start, to);

    // The first message's interval may cover messages that a seek brought back from before `start`.
    // They stay live.
    const ownStart = Math.max(start, this.start);
    this.#sets.forgetDeadlines(ownStart, to);
    this.index?.end(ownStart, to, outcome === Outcome.DEAD);
    this.uniqueJobIds?.end(start, to);

    if (outcome === Outcome.DEAD) {
      this.#observer.movedToExceptions(start, to);
    } else {
      this.#recordEnd(start, to, outcome);
    }
  }

  #recordEnd(first: number, to: number, outcome: number): void {
    const from = Math.max(first, this.start);
    this.#observer.intervalEnded(this.id, from, to);
    if (outcome !== Outcome.ACKED) {
      this.#sets.recordEnd(from, to, outcome);
    }
  }

  #endMessage(offset: number, outcome: number): void {
    this.#observer.messageEnded(offset);
    if (outcome !== Outcome.ACKED) {
      this.#sets.recordEnd(offset, offset + 1, outcome);
    }
  }

  #endStateRows(offsets: readonly number[], outcome: number): void {
    const sorted = offsets.toSorted((a, b) => a - b);
    const letters = this.#sets.removeAll('dead', sorted);
    for (const { at } of letters) {
      this.#observer.deadLetters(at, -1);
    }

    const returned = this.#sets.removeAll('returned', sorted);
    const scheduled = this.#sets.removeAll('scheduled', sorted);
    const found = letters.length + returned.length + scheduled.length;
    assert(
      found === sorted.length,
      `one of the offsets from ${sorted[0]} on is not scheduled, requeued or dead`,
    );

    for (const offset of offsets) {
      this.#endStateRow(offset, outcome);
    }
  }

  #endStateRow(offset: number, outcome: number): void {
    this.#sets.forgetDeadlines(offset, offset + 1);
    this.index?.end(offset, offset + 1, outcome === Outcome.DEAD);
    this.uniqueJobIds?.end(offset, offset + 1);
    if (outcome !== Outcome.DEAD) {
      this.#endMessage(offset, outcome);
    }
  }

  #addDeadLetters(entry: ISettled, entryOffset: number): void {
    for (const { offset, attempts, size } of entry.dead ?? []) {
      this.#sets.add('dead', offset ?? 0, {
        attempts: attempts ?? 0,
        size: size ?? 0,
        at: entryOffset,
      });
      this.#observer.deadLetters(entryOffset, 1);
    }
    this.takeBackOutcome = withTakeBack(this.takeBackOutcome, entry.dead, this);
  }

  #removeLive({ count, bytes }: MessageAmount, entryOffset: number): void {
    const counted = this.live - count;
    if (counted === 0 && hasLiveMessage(this)) {
      this.miscountedAt ||= entryOffset;
    }
    this.live = this.miscountedAt > 0 ? estimateLive(this, counted) : counted;

    // An estimate corrects the other counts too, so that they still add up.
    if (this.live > counted) {
      this.accepted += this.live - counted;
    } else {
      this.acked += counted - this.live;
    }

    this.liveBytes = Math.max(0, this.liveBytes - bytes);
    if (this.live === 0) {
      this.#empty();
    }
  }

  #empty(): void {
    this.live = 0;
    this.liveBytes = 0;
    this.miscountedAt = 0;
    // Only wrong entries leave live messages in the order index (miscounted-group-rules.ts).
    if (this.index?.order.live) {
      this.index.clear(this.dead.offsets());
    }
    this.settled.clear();
    this.#sets.expiries = undefined;
    this.cursor = this.nextMatchFrom;
  }

  /** The offset ranges that hold the messages that wait in log order. */
  #inLogOrder(): Iterable<readonly [from: number, to: number]> {
    return this.live > 0 ? this.settled.gaps(this.cursor, this.nextMatchFrom) : [];
  }

  #removeDead(offset: number): StateRow {
    const removed = this.#sets.remove('dead', offset);
    this.#observer.deadLetters(removed.at, -1);
    return removed;
  }
}
