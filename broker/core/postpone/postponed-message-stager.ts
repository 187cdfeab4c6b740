import { sumOf } from '../../../proto/shared/sum.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { StateRow } from '../groups/message-state-table.ts';
import type { DueMessages } from '../partition/due-messages.ts';
import type { LeaderContext } from '../partition/leader-context.ts';
import { LeaderPart } from '../partition/leader-part.ts';
import { canAwaitSlot, halfwayToExpiry } from './due-times.ts';
import { overdueMessages } from './overdue-messages.ts';
import { postponedAt, ruleById, waitingUnder } from './postponed-state-lookups.ts';
import type { RuleDeliveryLimiter } from './rule-delivery-limiter.ts';
import { AdmissionGate, stagedAhead } from './staged-delivery-gate.ts';
import { followsTtl } from './stored-postpone-rule.ts';

/** The staged messages of a group beyond which only those are added that a consumer waits for. */
const stagedMax = 100_000;
/** The time between two searches for overdue matches. */
const reviewMs = 1_000;

/** An earlier due time for a message. It is void if another rule takes the message over. */
type Hurry = Pick<StateRow, 'at' | 'ruleId'>;

/** A group whose rule was set at feature level 9 or later. */
interface Watched {
  readonly group: DeliveryGroup;
  readonly gate: AdmissionGate;
  /** The postponed messages that would block their key too long, by offset. */
  readonly hurried: Map<number, Hurry>;
  /** Whether an entry that stages messages is uncommitted. */
  isStaging: boolean;
}

/** The postponed messages that lack only a worker. */
export interface RunnablePostponed {
  readonly count: number;
  /** The offset of the oldest one. It costs a search. */
  readonly oldest: number | undefined;
}

const noneRunnable: RunnablePostponed = { count: 0, oldest: undefined };

/**
 * Brings postponed messages back. It keeps the next ones staged, and makes those ready that can
 * wait no longer. `postponer.ts` explains the whole.
 */
export class Stager extends LeaderPart {
  override readonly isBackground = true;
  readonly #due: DueMessages;
  readonly #watched = new Map<number, Watched>();

  constructor(leader: LeaderContext, due: DueMessages) {
    super(leader);
    this.#due = due;
  }

  override get next(): number {
    for (const { gate } of this.#watched.values()) {
      if (gate.lacksStaged) {
        return this.leader.now;
      }
    }
    return this.tickAt;
  }

  override clockSet(byMs: number): void {
    super.clockSet(byMs);
    for (const { rules, throughput } of this.leader.gates.values()) {
      throughput.clockSet();
      for (const conditions of rules) {
        conditions.clockSet(byMs);
      }
    }
  }

  /** Continues the rate windows of the rules that `Postponer` has restored. */
  override restore(): void {
    for (const { group, gate } of this.#watched.values()) {
      for (const conditions of gate.rules) {
        const { offset } = conditions.rule;
        const window = group.leaseHandover.ruleWindows.find(
          ({ ruleOffset }) => ruleOffset === offset,
        );
        conditions.resume(window, this.leader.now);
      }
    }
  }

  /** Follows a group's rules, or forgets a group that has none. */
  ruleChanged(id: number): void {
    const { state, gates, now } = this.leader;
    const group = state.groups.get(id);
    if (!group || !followsTtl(group.postponeRule)) {
      this.#watched.delete(id);
      gates.delete(id);
      return;
    }

    if (!this.#watched.has(id)) {
      const gate = new AdmissionGate(group);
      this.#watched.set(id, { group, gate, hurried: new Map(), isStaging: false });
      gates.set(id, gate);
    }
    gates.get(id)!.rulesChanged();
    this.tickAt = Math.min(this.tickAt, now + reviewMs);
  }

  /** Records that messages of a group were postponed. A rule that has few staged ones gets more. */
  postponed({ id, returned }: DeliveryGroup): void {
    for (const conditions of this.leader.gates.get(id)?.rules ?? []) {
      if (returned.countOfRule(conditions.rule.id) < stagedAhead / 2) {
        conditions.stageAfter = 0;
      }
    }
  }

  /**
   * Frees a postponed message in time for one that it blocks, which expires at `deadline`. A timed
   * rule lasts until halfway to that time. Any other rule gives way at once.
   */
  hurry(group: DeliveryGroup, message: StateRow, deadline: number): void {
    const { now } = this.leader;
    const rule = ruleById(group, message.ruleId);
    if (!followsTtl(rule)) {
      if (!canAwaitSlot(message.at, deadline, now)) {
        this.#due.bringForward(group.id, message);
      }
      return;
    }

    const { hurried } = this.#watched.get(group.id)!;
    const latest = halfwayToExpiry(deadline, now);
    const known = hurried.get(message.offset);
    if (latest < (known?.ruleId === rule.id ? known.at : message.at)) {
      hurried.set(message.offset, { at: rule.kind === 'timed' ? latest : 0, ruleId: rule.id });
      this.tickAt = Math.min(this.tickAt, now);
    }
  }

  /** The postponed messages that the conditions of their rules would give to idle workers now. */
  runnable(group: DeliveryGroup, now: number): RunnablePostponed {
    const gate = this.leader.gates.get(group.id);
    if (gate === undefined) {
      return noneRunnable;
    }

    const leases = this.leader.dispatchers.get(group.id)?.leases;
    const countOf = (conditions: RuleDeliveryLimiter) =>
      Math.min(conditions.allowance(leases, now), waitingUnder(group, leases, conditions.rule.id));
    const oldestOf = ({ rule }: RuleDeliveryLimiter) =>
      [group.returned, group.scheduled].flatMap((set) =>
        set.oldestOfRule(rule.id, 1, (offset) => !leases?.has(offset)),
      );

    return {
      count: sumOf(gate.rules, countOf),
      get oldest() {
        const offsets = gate.rules.filter(countOf).flatMap(oldestOf);
        return offsets.length > 0 ? Math.min(...offsets) : undefined;
      },
    };
  }

  /** Whether an entry is on its way after which a waiting consumer may get a postponed message. */
  isUnderWay(id: number): boolean {
    const { dispatchers, gates, now } = this.leader;
    const dispatcher = dispatchers.get(id);
    const gate = gates.get(id);
    if (!dispatcher || !gate?.rules.some((one) => one.allowance(dispatcher.leases, now) > 0)) {
      return false;
    }
    return this.#watched.get(id)!.isStaging || gate.lacksStaged || dispatcher.ending.size > 0;
  }

  override tick(): void {
    const { now, locks } = this.leader;
    const isReview = this.tickAt <= now;
    if (isReview) {
      this.tickAt = this.#watched.size > 0 ? now + reviewMs : Number.POSITIVE_INFINITY;
    }

    for (const watched of this.#watched.values()) {
      const isFrozen = locks.isFrozen(watched.group.id);
      if (isReview && !isFrozen) {
        this.#review(watched);
      }
      for (const conditions of watched.gate.rules) {
        if (!isFrozen && !watched.isStaging) {
          this.#stage(watched, conditions);
        }
        conditions.lacking = [];
      }
    }
  }

  /** Stages the next matches of a rule, if a consumer waits for one or half of them have left. */
  #stage(watched: Watched, conditions: RuleDeliveryLimiter): void {
    const { group, gate } = watched;
    const { rule, lacking, stageAfter } = conditions;
    if ((lacking.length === 0 && stageAfter > 0) || group.scheduled.countOfRule(rule.id) === 0) {
      return;
    }
    conditions.stageAfter = stagedAhead / 2;

    const dispatcher = this.leader.dispatchers.get(group.id);
    const isTaken = (offset: number) => dispatcher?.isTaken(offset) ?? false;
    const upcoming = group.returned.postponed < stagedMax ? gate.upcoming(rule.id, isTaken) : [];
    const isUnstaged = (offset: number) =>
      group.scheduled.has(offset) && group.ruleIdAt(offset) === rule.id;
    const offsets = this.#batchOf(group, [...lacking, ...upcoming].filter(isUnstaged));
    if (offsets.length === 0) {
      return;
    }

    const entry = this.#due.appendDue({ group: group.id, offsets, isStaged: true });
    watched.isStaging = true;
    this.leader.pending.add(entry, () => {
      watched.isStaging = false;
    });
  }

  /** Makes the overdue messages ready, and gives the hurried ones their earlier due times. */
  #review({ group, gate, hurried }: Watched): void {
    const { leader } = this;
    for (const conditions of gate.rules) {
      conditions.stageAfter = 0;
    }
    for (const [offset, { at, ruleId }] of hurried) {
      if (group.ruleIdAt(offset) !== ruleId || postponedAt(group, offset)!.at <= at) {
        hurried.delete(offset);
      }
    }

    const { due = [], later = [] } = Object.groupBy(hurried.keys(), (offset) =>
      hurried.get(offset)!.at <= leader.now ? 'due' : 'later',
    );
    const isFree = (offset: number) => this.#due.isFree(group, offset);
    const overdue = this.#batchOf(group, [...due, ...overdueMessages(leader, group, isFree)]);
    if (overdue.length > 0) {
      this.#due.appendDue({ group: group.id, offsets: overdue });
    }

    const redated = leader.locks.maySweep(group) ? this.#batchOf(group, later) : [];
    if (redated.length > 0) {
      this.#redate(group, redated, hurried);
    }

    if (Math.max(overdue.length, redated.length) === leader.sliceMax) {
      // More may be left, so the next review follows the commit.
      const reviewNow = () => {
        this.tickAt = leader.now;
      };
      leader.pending.add(leader.log.logEnd - 1, reviewNow, () => {});
    }
  }

  #redate(group: DeliveryGroup, offsets: readonly number[], hurried: Watched['hurried']) {
    const messages = offsets.map((offset) => {
      const { attempts, size, ruleId = 0 } = postponedAt(group, offset)!;
      const dueAt = hurried.get(offset)!.at;
      return { offset, from: offset, isReturned: true, attempts, size, ruleId, dueAt };
    });
    this.leader.postpone(this.leader.dispatcherOf(group), messages);
  }

  /** The first of these offsets that are free and fit into one entry, in ascending order. */
  #batchOf(group: DeliveryGroup, offsets: readonly number[]): number[] {
    const free = [...new Set(offsets)].filter((offset) => this.#due.isFree(group, offset));
    return free.slice(0, this.leader.sliceMax).sort((a, b) => a - b);
  }
}
