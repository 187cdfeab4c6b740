import { undatedAt } from '../../../proto/postponement.ts';
import { hasConditions, intervalMsOf, type PostponeRule } from '../groups/postpone-rule.ts';
import type { PostponedMessage } from './settle-entries.ts';

/** The share of its remaining life that a message may spend postponed. */
export const postponedShare = 0.5;
/** The share of its remaining life that a message may wait for a turn, below feature level 9. */
const turnShare = 0.9;

/** Whether a message that expires at `deadline` can wait until `dueAt`. */
export function canWait(
  rule: PostponeRule | undefined,
  dueAt: number,
  deadline: number,
  now: number,
): boolean {
  const share = rule?.isCorrected ? postponedShare : turnShare;
  return dueAt - now <= (deadline - now) * share;
}

/** Gives the matches of one rule their due times: the latest times at which they become ready. */
export class DueTimes {
  readonly #rule: PostponeRule;
  /** The next free turn of a rule from below feature level 9. */
  #nextTurnAt: number;

  constructor(rule: PostponeRule) {
    this.#rule = rule;
    this.#nextTurnAt = rule.rate === '' ? rule.until : rule.lastDueAt + intervalMsOf(rule);
  }

  /** The times of a match that expires at `deadline`. Undefined if it cannot wait. */
  next(deadline: number, now: number): Pick<PostponedMessage, 'dueAt' | 'expiresAt'> | undefined {
    if (!this.#rule.isCorrected) {
      return this.#nextTurn(deadline, now);
    }
    if (deadline <= now) {
      return undefined;
    }

    const latest = Math.floor(now + (deadline - now) * postponedShare);
    const end = hasConditions(this.#rule) ? undatedAt : this.#rule.until;
    if (latest < end) {
      return { dueAt: latest };
    }
    return Number.isFinite(deadline) ? { dueAt: end, expiresAt: deadline } : { dueAt: end };
  }

  #nextTurn(deadline: number, now: number): { readonly dueAt: number } | undefined {
    const turnAt = Math.max(now, this.#nextTurnAt);
    if (!canWait(this.#rule, turnAt, deadline, now)) {
      return undefined;
    }

    this.#nextTurnAt = turnAt + intervalMsOf(this.#rule);
    return { dueAt: Math.min(Math.ceil(turnAt), undatedAt) };
  }
}
