import { limits } from '../../../proto/limits.ts';
import { Entry, type IFilledMessage, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { undatedAt } from '../../../proto/shared/merge-postpone-rules.ts';
import { scanLimit } from '../dispatch/backlog-reader.ts';
import type { ReadRow } from '../dispatch/decode-picked-messages.ts';
import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { DueMessages } from '../partition/due-messages.ts';
import type { InputOf } from '../partition/input-and-effect-types.ts';
import type { LeaderContext } from '../partition/leader-context.ts';
import { LeaderPart } from '../partition/leader-part.ts';
import type { PostponedMessage } from '../partition/settle-entries.ts';
import { dueTimeUnder, SlotAllocator } from './due-times.ts';
import { KeyExpiryTimes, mayHaveJoinedLate } from './key-expiry-times.ts';
import type { Stager } from './postponed-message-stager.ts';
import { postponedAt, ruleById } from './postponed-state-lookups.ts';
import { RuleChangeWriter } from './rule-change-writer.ts';
import {
  type CheckedMessage,
  hasWaited,
  matchRequestOf,
  type RuleMatchResult,
  readyMatchRequestOf,
} from './rule-match-request.ts';
import { RuleSweep, type SweepPurpose } from './rule-sweep.ts';
import { followsTtl, hasConditions, type PostponeRule } from './stored-postpone-rule.ts';

/** The delay before trying again to end a rule whose time is over. */
const againMs = 1_000;

/** The numbers of matches that a leader's sweep has left ready. */
export interface UnpostponedCounts {
  /** They, or a message of their key, would have expired before their slot. */
  expiring: number;
  /** The group had too many scheduled messages. */
  overLimit: number;
}

/** A leader's state for one rule. */
class RunningRule {
  readonly group: DeliveryGroup;
  readonly rule: PostponeRule;
  readonly sweep: RuleSweep;
  readonly left: UnpostponedCounts = { expiring: 0, overLimit: 0 };
  readonly slots: SlotAllocator | undefined;
  /** The group's time to live, from which the due times were computed. */
  readonly ttlMs: number;

  constructor(group: DeliveryGroup, sweep: RuleSweep) {
    this.group = group;
    this.rule = group.postponeRule!;
    this.sweep = sweep;
    this.slots = this.rule.kind === 'turns' ? new SlotAllocator(this.rule) : undefined;
    this.ttlMs = group.definition.ttlMs;
  }
}

/**
 * Postpones the messages that match a group's rule, so that the others go first.
 *
 * The problem. A flood must get out of the others' way, and still use every worker that they leave
 * idle. The simple solution gives each match a due time, at a rate. But a time that is handed out
 * beforehand knows nothing of what happens later: workers idle beside the flood, and after a pause
 * all missed slots come at once.
 *
 * So a rule has conditions, which are checked when a message is leased. A match passes three steps:
 *
 *     ready ──test──▶ postponed ──next in turn──▶ staged ──conditions met───▶ leased
 *                         └───────────┴──── overdue ────▶ ready
 *
 * 1. The test. The core cannot search a payload in short time slices, so it asks the runtime to
 *    test the messages that it reads. Delivery tests each message that it is about to lease, and so
 *    no match gets through. A sweep runs ahead in large batches, so that the counts are true and
 *    delivery seldom meets a match. Neither stores its position: a new leader sweeps again.
 * 2. Staging (`postponed-message-stager.ts`). A postponed message is a scheduled one with a flag,
 *    and only an entry can bring it back. No receive should wait for that, so the next few hundred
 *    are staged.
 * 3. The gate (`postpone/staged-delivery-gate.ts`) lets a staged message through if the conditions
 *    are met.
 *
 * A match also has a due time, so that it does not expire (`overdue-messages.ts`). A timed rule
 * needs only that time, and so does a rule from below feature level 9 (`due-times.ts`).
 *
 * Only a group's newest rule tests messages. Each postponed message carries the id of its rule, and
 * keeps that rule's conditions and time unless a newer rule matches it.
 */
export class Postponer extends LeaderPart {
  override readonly isBackground = true;
  readonly changes: RuleChangeWriter;
  readonly #staging: Stager;
  readonly #scheduledMax: number;
  /** The rules by the id of their group. */
  readonly #rules = new Map<number, RunningRule>();
  readonly #keys = new WeakMap<DeliveryGroup, KeyExpiryTimes>();
  /** The rules whose sweep may have work. */
  readonly #awake = new Set<RunningRule>();
  /**
   * The rule for which each group's sweep is reading. A new rule waits for the read of the one
   * before.
   */
  readonly #reading = new Map<number, RunningRule>();

  /** A tenth of the limit of scheduled messages stays free for retries and delayed messages. */
  constructor(
    leader: LeaderContext,
    due: DueMessages,
    staging: Stager,
    scheduledMax = 0.9 * limits.scheduledMax,
  ) {
    super(leader);
    this.changes = new RuleChangeWriter(leader, due);
    this.#staging = staging;
    this.#scheduledMax = scheduledMax;
  }

  /**
   * Whether the sweep of a group has passed the messages that are older than its rule, and what it
   * has left.
   */
  progress(
    group: number,
  ): { readonly hasCaughtUp: boolean; readonly left: UnpostponedCounts } | undefined {
    const running = this.#rules.get(group);
    return running && { hasCaughtUp: running.sweep.hasCaughtUp, left: { ...running.left } };
  }

  override restore(): void {
    for (const group of this.leader.state.groups.values()) {
      if (group.postponeRule) {
        this.#staging.ruleChanged(group.id);
        this.#begin(group, lacksDueTimes(group) ? 'redate' : 'resume');
      }
    }
    this.tick();
  }

  /** A rule ends at a date, which a jump of the clock does not move. */
  override clockSet(): void {}

  override onGroupRemoved(id: number): void {
    this.onRuleChanged(id);
  }

  override onRuleChanged(id: number): void {
    // A new rule finishes what a change of the time to live has begun.
    const sweep = this.#rules.get(id)?.sweep;
    const isRedating = sweep?.purpose === 'redate' && sweep.isAtPostponed;
    this.#rules.delete(id);
    this.#staging.ruleChanged(id);

    const group = this.leader.state.groups.get(id);
    if (group?.postponeRule) {
      this.#begin(group, isRedating ? 'redate' : 'begin');
    } else if (group) {
      this.#keys.delete(group);
      this.leader.dispatchers.get(id)?.leases.forgetMatches();
      this.leader.dispatchers.get(id)?.reset();
    }
  }

  /** Gives the postponed messages new due times if the time to live of their group has changed. */
  override onGroupDefined(group: DeliveryGroup): void {
    const running = this.#rules.get(group.id);
    if (followsTtl(running?.rule) && running.ttlMs !== group.definition.ttlMs) {
      this.#begin(group, 'redate');
    }
  }

  /** Begins the sweep of a group's rule. */
  #begin(group: DeliveryGroup, purpose: SweepPurpose): void {
    const sweep = new RuleSweep(group, this.leader.state.offsetIndex, purpose);
    const running = new RunningRule(group, sweep);

    this.#keys.delete(group);
    this.#rules.set(group.id, running);
    this.#awake.add(running);
    this.tickAt = Math.min(this.tickAt, running.rule.until);
  }

  override onArrived(group: DeliveryGroup, offset: number, { dueAt }: IMessage): void {
    if (!dueAt) {
      this.#ready(group, offset);
    }
  }

  override onFilled(group: DeliveryGroup, messages: readonly IFilledMessage[]): void {
    for (const { offset, dueAt } of messages) {
      if (!dueAt) {
        this.#ready(group, offset ?? 0);
      }
    }
  }

  override onRequeued(group: DeliveryGroup, offsets: readonly number[]): void {
    for (const offset of offsets) {
      this.#ready(group, offset);
    }
  }

  /** Records a message that has become ready. */
  #ready(group: DeliveryGroup, offset: number): void {
    if (group.postponeRule === undefined && group.scheduled.postponed === 0) {
      return;
    }

    this.#freeKeyFor(group, offset, group.storedDeadlineOf(offset));

    const running = this.#rules.get(group.id);
    if (running === undefined) {
      return;
    }
    if (group.returned.has(offset) && !hasWaited(group, offset)) {
      running.sweep.addReady(offset);
    }
    this.#awake.add(running);
  }

  #keysOf(group: DeliveryGroup): KeyExpiryTimes {
    return this.#keys.getOrInsertComputed(group, () => new KeyExpiryTimes(group));
  }

  /**
   * Shortens the postponement of a key if this message of it would expire meanwhile. Uncommitted
   * postponements count.
   */
  #freeKeyFor(group: DeliveryGroup, offset: number, deadline: number | undefined): void {
    if (group.definition.ordered !== 'key' || deadline === undefined) {
      return;
    }

    const { leader } = this;
    const free = () => {
      for (const blocker of this.#keysOf(group).record(offset, deadline, leader.now)) {
        this.#staging.hurry(group, blocker, deadline);
      }
    };
    free();
    if (leader.dispatchers.get(group.id)?.ending.size) {
      leader.pending.add(leader.log.logEnd - 1, free);
    }
  }

  /**
   * Keeps the messages that a sweep has read from expiring behind their key. Only their rows have
   * the publish time.
   */
  #guardKeys(group: DeliveryGroup, rows: readonly ReadRow[]): void {
    if (group.definition.ordered !== 'key') {
      return;
    }

    for (const { offset, bytes } of rows) {
      let deadline = group.storedDeadlineOf(offset);
      if (mayHaveJoinedLate(group, offset)) {
        deadline = group.deadlineOf(offset, Entry.decode(bytes).timestamp);
      }
      this.#freeKeyFor(group, offset, deadline);
    }
  }

  override tick(): void {
    this.#endRulesThatAreOver();
    for (const running of this.#awake) {
      this.#sweep(running);
    }
  }

  #endRulesThatAreOver(): void {
    const { now, earliest } = this.leader;
    this.tickAt = Number.POSITIVE_INFINITY;

    for (const { group, rule } of this.#rules.values()) {
      if (rule.until <= earliest) {
        this.changes.endIfUnused(group);
      }
      const checkAt = rule.until <= now ? now + againMs : rule.until;
      this.tickAt = Math.min(this.tickAt, checkAt);
    }
  }

  /**
   * Starts the next read of a sweep. A sweep that must wait stays awake, and is tried again after
   * the next commit.
   */
  #sweep(running: RunningRule): void {
    const { leader } = this;
    const { group, sweep } = running;
    if (this.#rules.get(group.id) !== running) {
      this.#awake.delete(running);
      return;
    }
    if (sweep.isBusy || this.#reading.has(group.id) || !leader.locks.maySweep(group)) {
      return;
    }

    const batch = sweep.batch(leader.sliceMax);
    if (batch.length === 0) {
      this.#awake.delete(running);
      return;
    }

    this.#reading.set(group.id, running);
    if (batch === 'stored') {
      leader.scan(group.id, sweep.backlog.beginScan(), scanLimit, 'postpone');
      return;
    }

    const offsets = batch.map(({ offset }) => offset);
    const test = sweep.isAtPostponed
      ? matchRequestOf(group, batch)
      : readyMatchRequestOf(group, batch, leader.now);
    leader.rows(group.id, offsets, false, 'postpone', test);
  }

  /** Takes the result of a sweep's read. */
  sweepRead(input: InputOf<'scanned' | 'rowsRead'>): void {
    const running = this.#reading.get(input.group)!;
    this.#reading.delete(input.group);

    const { sweep, group } = running;
    if (input.type === 'scanned') {
      sweep.backlog.scanned(input.run);
    } else if (this.#rules.get(group.id) === running && !this.leader.locks.isFrozen(group.id)) {
      this.#postponeTested(running, input);
    }

    this.tick();
  }

  /** Postpones the matches among a sweep's rows. The sweep waits until that entry is decided. */
  #postponeTested(running: RunningRule, { rows, tested }: InputOf<'rowsRead'>): void {
    const { sweep, group } = running;
    this.#guardKeys(group, rows);

    const messages = (tested?.messages ?? []).filter(
      ({ dueAt }) => dueAt === undefined || sweep.isAtPostponed,
    );
    this.#recordLeased(running, messages);
    const entryOffset = this.#postpone(running, messages, running.left);

    sweep.tested(rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY);
    sweep.isBusy = entryOffset !== undefined;
    if (entryOffset !== undefined) {
      this.leader.pending.add(entryOffset, () => {
        sweep.isBusy = false;
      });
    }
  }

  /** Lets the matches that were leased before the rule count towards its limit. */
  #recordLeased({ group, rule }: RunningRule, messages: readonly CheckedMessage[]): void {
    const leases = this.leader.dispatchers.get(group.id)?.leases;
    for (const { offset, isMatch } of messages) {
      if (isMatch && leases?.has(offset)) {
        leases.countAsMatch(offset, rule.id);
      }
    }
  }

  /**
   * Postpones the matches among the messages that delivery has read. Call it before they are
   * leased.
   */
  deliveryRead(group: number, { rule, messages }: RuleMatchResult): void {
    const running = this.#rules.get(group);
    if (running?.rule.offset !== rule || this.leader.locks.isFrozen(group)) {
      return;
    }
    const matches = messages.filter(({ isMatch }) => isMatch);
    this.#postpone(running, matches, { expiring: 0, overLimit: 0 });
  }

  /**
   * Appends the entry that postpones matches, and returns its offset. Counts the matches that must
   * stay ready in `left`.
   */
  #postpone(
    running: RunningRule,
    tested: readonly CheckedMessage[],
    left: UnpostponedCounts,
  ): number | undefined {
    const { leader } = this;
    const { now } = leader;
    const { group, slots } = running;
    const covered = tested.flatMap((message) => {
      const rule = ruleFor(running, message, now);
      return rule ? { message, rule } : [];
    });
    if (covered.length === 0) {
      return undefined;
    }

    const dispatcher = leader.dispatcherOf(group);
    let capacity = this.#scheduledMax - group.scheduled.count - dispatcher.ending.size;
    const messages: PostponedMessage[] = [];
    for (const { message, rule } of covered.filter((one) => isAsTested(dispatcher, one.message))) {
      const { offset, from, size, publishedAt } = message;
      const needsCapacity = message.dueAt === undefined;
      if (needsCapacity && capacity < 1) {
        left.overLimit += 1;
        continue;
      }

      const deadline = Math.min(
        group.deadlineOf(offset, publishedAt),
        this.#keysOf(group).earliestFrom(offset, now),
      );
      const dueAt = slots ? slots.next(deadline, now) : dueTimeUnder(rule, deadline, now);
      if (dueAt === undefined) {
        left.expiring += 1;
        continue;
      }

      if (needsCapacity) {
        capacity -= 1;
      }
      const attempts = group.attemptsOfLive(offset)!;
      const isReturned = !group.isWaitingInOrder(offset);
      messages.push({ offset, from, size, attempts, isReturned, dueAt, ruleId: rule.id });
    }

    if (messages.length === 0) {
      leader.dropIfIdle(dispatcher);
      return undefined;
    }
    const entryOffset = leader.postpone(dispatcher, messages);
    leader.pending.add(entryOffset, () => this.#staging.postponed(group));
    return entryOffset;
  }
}

/** The rule that gives a tested message a due time. Undefined if the message stays as it is. */
function ruleFor(
  { group, rule, sweep }: RunningRule,
  message: CheckedMessage,
  now: number,
): PostponeRule | undefined {
  const ownId = group.ruleIdAt(message.offset);
  const isTakenOver = sweep.purpose === 'resume' && ownId === rule.id;
  // Conditions outlast the time of their rule, so it can finish taking over after that.
  const isInTime = now < rule.until || (ownId !== undefined && rule.kind === 'conditions');
  if (message.isMatch && isInTime && !isTakenOver) {
    return rule;
  }

  const own = ownId === undefined ? undefined : ruleById(group, ownId);
  return sweep.purpose === 'redate' && followsTtl(own) ? own : undefined;
}

/** Whether a leader has ended before it gave all messages due times for a new time to live. */
function lacksDueTimes({ definition, rules, scheduled, returned }: DeliveryGroup): boolean {
  const isUndated = (_offset: number, dueAt: number) => dueAt === undatedAt;
  const hasUndated = ({ id }: PostponeRule) =>
    [returned, scheduled].some((set) => set.oldestOfRule(id, 1, isUndated).length > 0);
  return definition.ttlMs > 0 && rules.filter(hasConditions).some(hasUndated);
}

/** Whether a message is still free, and still ready or postponed as it was when its test began. */
function isAsTested(dispatcher: GroupDispatcher, { offset, dueAt }: CheckedMessage): boolean {
  const { group } = dispatcher;
  if (dispatcher.isTaken(offset)) {
    return false;
  }

  // A seek that began meanwhile would take the uncommitted postponement for the message's end, and
  // not skip it.
  if (group.seek !== undefined && offset >= group.seek.next) {
    return false;
  }

  if (dueAt === undefined) {
    return group.stateOf(offset) === 'waiting' && !hasWaited(group, offset);
  }
  return postponedAt(group, offset)?.at === dueAt;
}
