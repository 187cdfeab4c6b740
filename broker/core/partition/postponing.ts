import { limits } from '../../../proto/limits.ts';
import { correctedSearchFeatureLevel } from '../../../proto/log/feature-level.ts';
import { Entry, type IPostponeRule } from '../../../proto/log/log-messages.ts';
import { rateOf } from '../../../proto/text/typed-rate.ts';
import { BrokerError } from '../broker-error.ts';
import { scanLimit } from '../dispatch/backlog-reader.ts';
import type { GroupDispatcher, ReadRow } from '../dispatch/group-dispatcher.ts';
import { hasWaited, type RuleMatch, type RuleResult, ruleTestOf } from '../dispatch/rule-test.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { PostponeRule } from '../groups/postpone-rule.ts';
import { parseSearchInSteps } from '../search/parse-search.ts';
import type { DueMessages } from './due-messages.ts';
import { canWait, holdingBackTooLong, KeyDeadlines, mayHaveJoinedLate } from './key-deadlines.ts';
import type { LeaderState } from './leader-state.ts';
import type { InputOf } from './partition-input.ts';
import { PartitionPart } from './partition-part.ts';
import { RuleSweep } from './rule-sweep.ts';
import { type PostponedMessage, postponedEntry } from './settle-entries.ts';

/** The pause before trying again to end a rule whose time is over. */
const againMs = 64;

/** The numbers of matches that a leader's sweep has left ready. */
export interface LeftAlone {
  /** They, or a message of their key, would have expired. */
  expiring: number;
  /** The group had too many scheduled messages. */
  overLimit: number;
}

/** A leader's state for one rule. */
class RunningRule {
  readonly group: DeliveryGroup;
  readonly rule: PostponeRule;
  readonly sweep: RuleSweep;
  readonly keys: KeyDeadlines;
  readonly left: LeftAlone = { expiring: 0, overLimit: 0 };
  /** The time between two matches. 0 without a rate. */
  readonly intervalMs: number;
  /** The earliest due time of the next match. */
  nextDueAt: number;

  constructor(group: DeliveryGroup, sweep: RuleSweep) {
    this.group = group;
    this.rule = group.postponeRule!;
    this.sweep = sweep;
    this.keys = new KeyDeadlines(group);
    const { rate, partitions, lastDueAt, until } = this.rule;
    const perSecond = rateOf(rate);
    this.intervalMs = perSecond === undefined ? 0 : (1000 * partitions) / perSecond;
    this.nextDueAt = perSecond === undefined ? until : lastDueAt + this.intervalMs;
  }
}

/**
 * Postpones the messages that match a group's rule, so that the others go first.
 *
 * A postponed message is a scheduled message with a mark. It gets its due time once: the next free
 * turn at the rule's rate, or else the rule's end. So it returns like any delayed message, whatever
 * becomes of the rule.
 *
 * The core cannot search a payload in short turns, so it asks the runtime to test the messages that
 * it reads. Two readers do so. Delivery tests each message that it is about to lease, and so no
 * match gets through. A sweep runs ahead in large batches, so that the counts are true and delivery
 * seldom meets a match. Neither stores its position: a new leader sweeps the ready messages again.
 */
export class Postponing extends PartitionPart {
  override readonly isBackground = true;
  readonly #due: DueMessages;
  readonly #scheduledMax: number;
  /** The rules by the id of their group. */
  readonly #rules = new Map<number, RunningRule>();
  /** The rules whose sweep may have work. */
  readonly #awake = new Set<RunningRule>();
  /**
   * The rule for which each group's sweep is reading. A new rule waits for the read of the one
   * before.
   */
  readonly #reading = new Map<number, RunningRule>();

  /** A tenth of the limit of scheduled messages stays free for retries and delayed messages. */
  constructor(leader: LeaderState, due: DueMessages, scheduledMax = 0.9 * limits.scheduledMax) {
    super(leader);
    this.#due = due;
    this.#scheduledMax = scheduledMax;
  }

  /**
   * Whether the sweep of a group has passed the messages that are older than its rule, and what it
   * has left.
   */
  progress(group: number): { readonly hasCaughtUp: boolean; readonly left: LeftAlone } | undefined {
    const running = this.#rules.get(group);
    return running && { hasCaughtUp: running.sweep.hasCaughtUp, left: { ...running.left } };
  }

  override restore(): void {
    for (const group of this.leader.fold.groups.values()) {
      if (group.postponeRule) {
        this.#begin(group, false);
      }
    }
    this.tick();
  }

  /** A rule ends at a date, which a jump of the clock does not move. */
  override clockSet(): void {}

  /** Sets or ends a rule for a user. */
  request(input: InputOf<'postpone' | 'retryPostponed'>): void {
    const { leader } = this;
    const { id, by } = input;
    const group = leader.liveGroup(input.group);
    if (group === undefined) {
      return void leader.refuse(id, 'queue_not_found');
    }
    if (leader.locks.isLocked(group.id)) {
      leader.locks.defer(input);
      return;
    }
    if (input.type === 'postpone') {
      const { search, rate, partitions, forMs } = input;
      const fault = faultOf(search);
      if (fault !== undefined) {
        return void leader.refuse(id, 'invalid_search', fault);
      }
      const isCorrected = leader.featureLevel() >= correctedSearchFeatureLevel;
      const last = this.#appendRule(group, {
        search,
        ...(isCorrected && { isCorrected }),
        rate,
        partitions,
        by,
        until: Math.ceil(leader.now + forMs),
      });
      leader.answerWhenCommitted(id, last, () => 0);
    } else if (group.postponeRule) {
      leader.afterCommit(id, this.#appendRule(group, { by }), () => this.request(input));
    } else {
      this.#due.retryPostponed(input, group);
    }
  }

  /**
   * Appends a rule. The group is locked meanwhile, so that no message is postponed by the rule
   * before it.
   */
  #appendRule(group: DeliveryGroup, rule: IPostponeRule): number {
    const offset = this.leader.append({ postponeRule: { ...rule, group: group.id } });
    this.leader.locks.lockUntil(offset, this.leader.dispatcherOf(group));
    return offset;
  }

  /** Follows a committed entry that has set or ended a group's rule, or removed the group. */
  ruleChanged(id: number): void {
    this.#rules.delete(id);
    const group = this.leader.fold.groups.get(id);
    if (group?.postponeRule) {
      this.#begin(group, true);
    }
  }

  #begin(group: DeliveryGroup, isNew: boolean): void {
    const takesPostponed = isNew && group.scheduled.postponed > 0;
    const running = new RunningRule(
      group,
      new RuleSweep(group, this.leader.fold.matches, takesPostponed),
    );
    this.#rules.set(group.id, running);
    this.#awake.add(running);
    this.tickAt = Math.min(this.tickAt, running.rule.until);
  }

  /** Notes a message that has become ready. */
  ready(group: DeliveryGroup, offset: number): void {
    if (group.postponeRule === undefined && group.scheduled.postponed === 0) {
      return;
    }
    this.#freeKeyFor(group, offset, group.storedDeadlineOf(offset));
    const running = this.#rules.get(group.id);
    if (running === undefined) {
      return;
    }
    running.keys.joined(offset);
    if (group.returned.has(offset) && !hasWaited(group, offset)) {
      running.sweep.addReady(offset);
    }
    this.#awake.add(running);
  }

  /**
   * Ends the postponement of a key if this message of it would expire meanwhile. Uncommitted
   * postponements count.
   */
  #freeKeyFor(group: DeliveryGroup, offset: number, deadline: number | undefined): void {
    if (group.definition.ordered !== 'key' || deadline === undefined) {
      return;
    }
    const { leader } = this;
    const free = () => {
      const holding = holdingBackTooLong(group, offset, deadline, leader.now);
      for (const message of holding) {
        this.#due.bringForward(group.id, message);
      }
    };
    if (leader.log.highWatermark === leader.log.logEnd) {
      free();
    } else {
      leader.pending.add(leader.log.logEnd - 1, free);
    }
  }

  /**
   * Keeps the messages that a sweep has read from expiring behind their key. Only their rows have
   * the publish time.
   */
  #guardKeys({ group, keys }: RunningRule, rows: readonly ReadRow[]): void {
    if (group.definition.ordered !== 'key') {
      return;
    }
    for (const { offset, bytes } of rows) {
      let deadline = group.storedDeadlineOf(offset);
      if (mayHaveJoinedLate(group, offset)) {
        deadline = group.deadlineOf(offset, Entry.decode(bytes).timestamp);
        keys.joinedLate(offset, deadline, this.leader.now);
      }
      this.#freeKeyFor(group, offset, deadline);
    }
  }

  override tick(): void {
    if (this.tickAt <= this.leader.now) {
      this.#endOverdueRules();
    }
    for (const running of this.#awake) {
      this.#sweep(running);
    }
  }

  #endOverdueRules(): void {
    const { now, earliest } = this.leader;
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const { group, rule } of this.#rules.values()) {
      if (rule.until <= earliest && !this.leader.locks.isFrozen(group.id)) {
        this.#appendRule(group, {});
      }
      this.tickAt = Math.min(this.tickAt, rule.until <= now ? now + againMs : rule.until);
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
      return void this.#awake.delete(running);
    }
    if (sweep.isBusy || this.#reading.has(group.id) || !leader.locks.maySweep(group)) {
      return;
    }
    const batch = sweep.batch(leader.sliceMax);
    if (batch.length === 0) {
      return void this.#awake.delete(running);
    }
    this.#reading.set(group.id, running);
    if (batch === 'stored') {
      return void leader.scan(group.id, sweep.backlog.beginScan(), scanLimit, 'postpone');
    }
    const offsets = batch.map(({ offset }) => offset);
    leader.rows(group.id, offsets, false, 'postpone', ruleTestOf(group, batch));
  }

  /** Takes the result of a sweep's read. */
  sweepRead(input: InputOf<'scanned' | 'rowsRead'>): void {
    const running = this.#reading.get(input.group)!;
    this.#reading.delete(input.group);
    const { sweep, group } = running;
    if (input.type === 'scanned') {
      sweep.backlog.scanned(input.run);
    } else if (this.#rules.get(group.id) === running && !this.leader.locks.isFrozen(group.id)) {
      this.#guardKeys(running, input.rows);
      const matches = input.tested!.matches.filter(
        ({ dueAt }) => dueAt === undefined || sweep.isAtPostponed,
      );
      const last = this.#postpone(running, matches, running.left);
      sweep.tested(input.rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY);
      sweep.isBusy = last !== undefined;
      if (last !== undefined) {
        this.leader.pending.add(last, () => (sweep.isBusy = false));
      }
    }
    this.tick();
  }

  /**
   * Postpones the matches among the messages that delivery has read. Call it before they are
   * leased.
   */
  deliveryRead(group: number, { rule, matches }: RuleResult): void {
    const running = this.#rules.get(group);
    if (running?.rule.offset !== rule || this.leader.locks.isFrozen(group)) {
      return;
    }
    this.#postpone(running, matches, { expiring: 0, overLimit: 0 });
  }

  /**
   * Appends the entry that postpones matches, and returns its offset. Counts those that must stay
   * ready in `left`.
   */
  #postpone(
    running: RunningRule,
    matches: readonly RuleMatch[],
    left: LeftAlone,
  ): number | undefined {
    const { leader } = this;
    const { now } = leader;
    const { group, keys } = running;
    if (matches.length === 0 || running.rule.until <= now) {
      return undefined;
    }
    const dispatcher = leader.dispatcherOf(group);
    let room = this.#scheduledMax - group.scheduled.count - dispatcher.ending.size;
    const messages: PostponedMessage[] = [];
    for (const match of matches.filter((one) => isAsTested(dispatcher, one))) {
      const { offset, from, size, publishedAt } = match;
      const dueAt = Math.max(now, running.nextDueAt);
      const deadline = Math.min(
        group.deadlineOf(offset, publishedAt),
        keys.earliestInKeyOf(offset, now),
      );
      const needsRoom = match.dueAt === undefined;
      if (!canWait(dueAt, deadline, now)) {
        left.expiring += 1;
      } else if (needsRoom && room < 1) {
        left.overLimit += 1;
      } else {
        room -= Number(needsRoom);
        running.nextDueAt = dueAt + running.intervalMs;
        const attempts = group.attemptsOfLive(offset)!;
        const isReturned = !group.isWaitingInOrder(offset);
        messages.push({
          offset,
          from,
          size,
          attempts,
          isReturned,
          dueAt: Math.min(Math.ceil(dueAt), latestDate),
        });
      }
    }
    if (messages.length === 0) {
      return void leader.dropIfIdle(dispatcher);
    }
    const last = leader.endUnleased(dispatcher, messages, postponedEntry(group.id, messages));
    // A job may have been replaced while this entry kept it from being dropped.
    const dropReplaced = () => {
      for (const { offset } of messages) {
        leader.dropIfReplaced(dispatcher, offset);
      }
    };
    if (group.uniqueIds) {
      leader.pending.add(last, dropReplaced, () => {});
    }
    return last;
  }
}

/** Why a text is no search. A stored rule that cannot be parsed would stop every leader. */
function faultOf(search: string): string | undefined {
  try {
    parseSearchInSteps(search, 0);
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) {
      return error.detail ?? error.code;
    }
    throw error;
  }
}

/** The latest date that has a year of four digits. A slow rate for many messages could pass it. */
const latestDate = 253_402_300_799_000;

/** Whether a message is still free, and still ready or postponed as it was when its test began. */
function isAsTested(dispatcher: GroupDispatcher, { offset, dueAt }: RuleMatch): boolean {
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
  const scheduled = group.scheduled.get(offset);
  return scheduled?.isPostponed === true && scheduled.at === dueAt;
}
