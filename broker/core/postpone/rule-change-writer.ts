import { limits } from '../../../proto/limits.ts';
import type { IPostponeRule } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../broker-error.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { DueMessages } from '../partition/due-messages.ts';
import type { InputOf } from '../partition/input-and-effect-types.ts';
import type { LeaderContext } from '../partition/leader-context.ts';
import { parseSearchInSteps } from '../search/parse-search.ts';
import { postponedCount } from './postponed-state-lookups.ts';
import { hasConditions } from './stored-postpone-rule.ts';

/** Appends the entries that set, undo and end rules of postponement. */
export class RuleChangeWriter {
  readonly #leader: LeaderContext;
  readonly #due: DueMessages;

  constructor(leader: LeaderContext, due: DueMessages) {
    this.#leader = leader;
    this.#due = due;
  }

  /** Sets or ends a rule for a user. */
  request(input: InputOf<'postpone' | 'retryPostponed'>): void {
    const leader = this.#leader;
    const group = leader.liveGroup(input.group);
    if (group === undefined) {
      leader.refuse(input.id, 'queue_not_found');
    } else if (leader.locks.isLocked(group.id)) {
      leader.locks.defer(input);
    } else if (input.type === 'postpone') {
      this.#setRule(input, group);
    } else {
      this.#undo(input, group);
    }
  }

  /** Ends a rule whose time is over, unless a message still needs it. */
  endIfUnused(group: DeliveryGroup): void {
    if (this.#mayEnd(group) && !this.#leader.locks.isFrozen(group.id)) {
      this.#appendRule(group, {});
    }
  }

  #setRule(input: InputOf<'postpone'>, group: DeliveryGroup): void {
    const leader = this.#leader;
    const { id, search, or = [], whenIdle, maxLeased, rate, partitions, forMs, by } = input;
    const problem = [search, ...or].map(searchErrorOf).find((text) => text !== undefined);
    if (problem !== undefined) {
      leader.refuse(id, 'invalid_search', problem);
      return;
    }

    const last = this.#appendRule(group, {
      search,
      or: [...or],
      isCorrected: true,
      id: this.#idFor(group, Boolean(whenIdle || maxLeased || rate)),
      ...(whenIdle && { whenIdle }),
      ...(maxLeased && { maxLeased }),
      rate,
      ...(rate !== '' && { handsOverWindow: true }),
      partitions,
      by,
      until: Math.ceil(leader.now + forMs),
    });
    leader.respondWhenCommitted(id, last, () => 0);
  }

  /**
   * The id for a new rule. At the limit, that is the id of the oldest rule of the same kind, whose
   * messages the new rule then inherits.
   */
  #idFor(group: DeliveryGroup, isConditional: boolean): number {
    const leases = this.#leader.dispatchers.get(group.id)?.leases;
    // The present rule may have messages in an uncommitted entry.
    const isUsed = (id: number) =>
      id === group.postponeRule?.id || group.countOfRule(id) > 0 || leases?.runningUnder(id);
    const used = group.rules.filter(({ id }) => id > 0 && isUsed(id));

    const ofKind = used.filter((rule) => hasConditions(rule) === isConditional);
    // An interrupted undo changes the kind of a rule, so the total needs its own check.
    if (ofKind.length >= limits.postponeRulesMax || used.length >= 2 * limits.postponeRulesMax) {
      return (ofKind[0] ?? used[0]!).id;
    }

    const ids = new Set(used.map(({ id }) => id));
    let free = 1;
    while (ids.has(free)) {
      free += 1;
    }
    return free;
  }

  /**
   * Takes the next step of undoing a rule. A message without a date needs a rule to come back. So
   * the rule first stops covering new messages, and ends only when the last has been made ready.
   */
  #undo(input: InputOf<'retryPostponed'>, group: DeliveryGroup): void {
    const leader = this.#leader;
    const rule = group.postponeRule;
    const goOnAfter = (next: IPostponeRule) => {
      const entry = this.#appendRule(group, { ...next, by: input.by });
      leader.afterCommit(input.id, entry, () => this.request(input));
    };

    if (rule === undefined) {
      this.#due.retryPostponed(input, group);
    } else if (this.#mayEnd(group)) {
      goOnAfter({});
    } else if (leader.now < rule.until || !hasConditions(rule)) {
      const { search, or = [] } = rule;
      const until = Math.floor(leader.now);
      const id = rule.id || null;
      goOnAfter({ id, search, or, isCorrected: true, whenIdle: true, partitions: 1, until });
    } else if (postponedCount(group, leader.dispatchers.get(group.id)?.leases) > 0) {
      this.#due.retryPostponed(input, group);
    } else {
      leader.locks.defer(input);
    }
  }

  /** Whether no message needs a group's rule. A slot from below feature level 9 needs none. */
  #mayEnd(group: DeliveryGroup): boolean {
    if (group.postponeRule!.kind === 'turns') {
      return true;
    }
    const dispatcher = this.#leader.dispatchers.get(group.id);
    return postponedCount(group, dispatcher?.leases) === 0 && !dispatcher?.ending.size;
  }

  /**
   * Appends a rule. The group is locked meanwhile, so that no message is postponed by the rule
   * before it.
   */
  #appendRule(group: DeliveryGroup, rule: IPostponeRule): number {
    const offset = this.#leader.append({ postponeRule: { ...rule, group: group.id } });
    this.#leader.locks.lockUntil(offset, this.#leader.dispatcherOf(group));
    return offset;
  }
}

/** Why a text is no search. A stored rule that cannot be parsed would stop every leader. */
function searchErrorOf(search: string): string | undefined {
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
