import type { LeaseTable } from '../dispatch/leases/lease-table.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { ChoiceContext, ChosenMessage } from '../groups/order/delivery-lane.ts';
import { takeFirst } from '../take-first.ts';
import { isStaged } from './postponed-state-lookups.ts';
import { RuleDeliveryLimiter } from './rule-delivery-limiter.ts';
import { hasConditions } from './stored-postpone-rule.ts';
import { WorkerThroughput } from './worker-throughput.ts';

/** The number of matches that are staged ahead of their delivery. */
export const stagedAhead = 500;

/** A match that may be delivered, with its turn in the lane of its rule. */
interface Admission extends ChosenMessage {
  readonly conditions: RuleDeliveryLimiter;
}

/** One pick of messages for the waiting consumers. */
export interface GateRequest extends Pick<ChoiceContext, 'isTaken' | 'passesOver' | 'capacityOf'> {
  readonly wanted: number;
  /** Whether no other message can be delivered. */
  readonly isIdle: boolean;
  readonly leases: LeaseTable;
  readonly now: number;
}

/**
 * Lets a group's staged messages through when the conditions of their rules hold. Before each pick,
 * every rule admits its next matches in the order of its own lane. For that one pick, they stand
 * among the ready messages, so keys, priorities and limits decide between the two as usual.
 */
export class AdmissionGate {
  /** The conditions of the present rule and of the earlier ones. */
  rules: readonly RuleDeliveryLimiter[] = [];
  readonly throughput = new WorkerThroughput();
  readonly #group: DeliveryGroup;
  /** The admissions for the last pick, by offset. */
  #admitted = new Map<number, Admission>();

  constructor(group: DeliveryGroup) {
    this.#group = group;
  }

  /** Follows the group's rules. One that stays keeps what it has counted. */
  rulesChanged(): void {
    this.rules = this.#group.rules.filter(hasConditions).map((rule) => {
      const known = this.rules.find((conditions) => conditions.rule.offset === rule.offset);
      return known ?? new RuleDeliveryLimiter(rule);
    });
  }

  /** Whether a consumer waits for a match that is not staged. */
  get lacksStaged(): boolean {
    return this.rules.some(({ lacking }) => lacking.length > 0);
  }

  /** Whether the last pick has admitted a message, by the rule that postpones it now. */
  admits(offset: number): boolean {
    const conditions = this.#admitted.get(offset)?.conditions;
    if (conditions === undefined || !this.rules.includes(conditions)) {
      return false;
    }
    return conditions.rule.id === this.#group.ruleIdAt(offset);
  }

  /** Admits matches for one pick, and returns their offsets. Call `endPick` after it. */
  admit(request: GateRequest): Iterable<number> {
    const { wanted, isIdle, leases, now } = request;
    this.#admitted = new Map();

    for (const conditions of this.rules) {
      const ahead = isIdle ? wanted : conditions.ahead(now);
      const count = Math.min(wanted, ahead, conditions.allowance(leases, now));
      if (count > 0 && this.#group.countOfRule(conditions.rule.id) > 0) {
        this.#admitOf(conditions, count, request);
      }
    }
    return this.#admitted.keys();
  }

  /** Sends the admitted matches that were not picked back to their lanes. */
  endPick(): void {
    for (const offset of this.#admitted.keys()) {
      this.#group.index?.order.restoreLane(offset);
    }
  }

  /** Counts the messages of the last pick that consumers have got. */
  delivered(choices: readonly ChosenMessage[], now: number): void {
    const { index, definition } = this.#group;
    const offsets = new Set(choices.map(({ offset }) => offset));
    const matches = [...this.#admitted.values()].filter(({ offset }) => offsets.has(offset));
    for (const match of matches) {
      index?.order.laneOfRule(match.conditions.rule.id).delivered(match);
    }

    for (const conditions of this.rules) {
      const own = matches.filter((match) => match.conditions === conditions).length;
      conditions.delivered(own, choices.length - own, now);
    }

    const overtakes = ({ offset, turn }: ChosenMessage) =>
      Boolean(definition.fairBy === 'key' || turn?.priority) &&
      this.#group.isWaitingInOrder(offset);
    this.throughput.overtaking.add(choices.filter(overtakes).length, now);
  }

  /** The offsets of the matches that a rule will deliver next, whether they are staged or not. */
  upcoming(ruleId: number, isTaken: ChoiceContext['isTaken']): number[] {
    const { index } = this.#group;
    const firsts = this.#choose(ruleId, stagedAhead, [], {
      isTaken,
      capacityOf: () => stagedAhead,
    });
    for (const { offset } of firsts) {
      index!.order.putBack(offset);
    }

    // In an ordered queue, the next messages of a key need no further entry.
    const depth = Math.floor(stagedAhead / firsts.length);
    const ordered = firsts.flatMap(({ offset, turn }) => {
      const line = takeFirst(index!.order.lineOf(turn!.key), depth);
      return [offset, ...line.filter((other) => this.#group.ruleIdAt(other) === ruleId)];
    });

    const staged = this.#plainStaged(ruleId, stagedAhead, isTaken);
    return [...ordered, ...this.#plainUnstaged(ruleId, stagedAhead - staged.length)];
  }

  #admitOf(conditions: RuleDeliveryLimiter, count: number, request: GateRequest): void {
    const { isTaken, passesOver, capacityOf } = request;
    const { id } = conditions.rule;
    const order = this.#group.index?.order;

    const skips = (offset: number) => isTaken(offset) || Boolean(passesOver?.(offset));
    const plain = this.#plainStaged(id, count, skips);
    const choices = this.#choose(id, count, plain, { isTaken, passesOver, capacityOf });

    // A match that is not staged keeps its turn, so the ones after it wait too.
    const lacking: number[] = [];
    for (const choice of choices) {
      const { offset } = choice;
      if (!isStaged(this.#group, offset)) {
        lacking.push(offset);
      }
      if (lacking.length > 0 || skips(offset)) {
        order?.putBack(offset);
      } else {
        order?.admit(offset);
        this.#admitted.set(offset, { ...choice, conditions });
      }
    }
    conditions.lacking = choices.length > 0 ? lacking : this.#plainUnstaged(id, stagedAhead);
  }

  /** Chooses up to `count` matches from the lane of a rule, and from its `plain` matches. */
  #choose(
    ruleId: number,
    count: number,
    plain: readonly number[],
    chooser: Pick<ChoiceContext, 'isTaken' | 'passesOver' | 'capacityOf'>,
  ): ChosenMessage[] {
    const { index, seek } = this.#group;
    const candidates = plain.map((offset) => ({ offset, from: offset }));
    if (!index?.order.live) {
      return candidates;
    }

    return index.order.laneOfRule(ruleId).choose(count, {
      ...chooser,
      below: seek?.next ?? Number.POSITIVE_INFINITY,
      hasPlain: () => candidates.length > 0,
      takePlain: () => candidates.shift()!,
    });
  }

  /** The oldest staged matches that are *plain*: in no lane, as no key or priority orders them. */
  #plainStaged(ruleId: number, limit: number, skips: (offset: number) => boolean): number[] {
    const { live, returned, index } = this.#group;
    const isWanted = (offset: number) => !skips(offset) && !index?.orders(offset);
    return live === index?.order.live ? [] : returned.oldestOfRule(ruleId, limit, isWanted);
  }

  /** The plain ones among the oldest `limit` matches that are not staged. */
  #plainUnstaged(ruleId: number, limit: number): number[] {
    const { live, scheduled, index } = this.#group;
    const oldest = live === index?.order.live ? [] : scheduled.oldestOfRule(ruleId, limit);
    return oldest.filter((offset) => !index?.orders(offset));
  }
}
