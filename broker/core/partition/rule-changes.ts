import { conditionsFeatureLevel } from '../../../proto/log/feature-level.ts';
import type { IPostponeRule } from '../../../proto/log/log-messages.ts';
import { BrokerError } from '../broker-error.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { hasConditions } from '../groups/postpone-rule.ts';
import { postponedCount } from '../groups/postponed-messages.ts';
import { parseSearchInSteps } from '../search/parse-search.ts';
import type { DueMessages } from './due-messages.ts';
import type { LeaderState } from './leader-state.ts';
import type { InputOf } from './partition-input.ts';

/** Appends the entries that set, undo and end rules of postponement. */
export class RuleChanges {
  readonly #leader: LeaderState;
  readonly #due: DueMessages;

  constructor(leader: LeaderState, due: DueMessages) {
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
    const fault = [search, ...or].map(faultOf).find((text) => text !== undefined);
    if (fault !== undefined) {
      leader.refuse(id, 'invalid_search', fault);
      return;
    }

    // The node that was called, or an earlier leader, may have learnt the level before this one.
    const provesLevel = or.length > 0 || whenIdle || maxLeased || group.postponeRule?.isCorrected;
    const hasLevel = provesLevel || leader.featureLevel() >= conditionsFeatureLevel;

    const last = this.#appendRule(group, {
      search,
      or: [...or],
      ...(hasLevel && { isCorrected: true }),
      ...(whenIdle && { whenIdle }),
      ...(maxLeased && { maxLeased }),
      rate,
      partitions,
      by,
      until: Math.ceil(leader.now + forMs),
    });
    leader.answerWhenCommitted(id, last, () => 0);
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
      goOnAfter({ search, or, isCorrected: true, whenIdle: true, partitions: 1, until });
    } else if (postponedCount(group, leader.dispatchers.get(group.id)?.leases) > 0) {
      this.#due.retryPostponed(input, group);
    } else {
      leader.locks.defer(input);
    }
  }

  /** Whether no message needs a group's rule. A turn from below feature level 9 needs none. */
  #mayEnd(group: DeliveryGroup): boolean {
    if (!group.postponeRule!.isCorrected) {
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
