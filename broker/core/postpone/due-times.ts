// The due time of a match is the latest time at which it becomes ready.
import { undatedAt } from '../../../proto/shared/merge-postpone-rules.ts';
import { parseRatePerSecond } from '../../../proto/shared/text/parse-rate.ts';
import { hasConditions, type PostponeRule } from './stored-postpone-rule.ts';

/** The share of its remaining life that a message may spend postponed. */
export const postponedShare = 0.5;
/** The share of its remaining life that a message may wait for a slot. */
const slotShare = 0.9;

/**
 * The middle between now and a message's expiry. Unlike the half life
 * (`limits/worker-requested-holds.ts`), it counts from now, so an old message can still wait.
 */
export const halfwayToExpiry = (deadline: number, now: number): number =>
  Math.floor(now + (deadline - now) * postponedShare);

/** Whether a message that expires at `deadline` can wait for a slot. */
export const canAwaitSlot = (slotAt: number, deadline: number, now: number): boolean =>
  slotAt - now <= (deadline - now) * slotShare;

/** The due time of a match that expires at `deadline`. Undefined if it has expired. */
export function dueTimeUnder(
  rule: PostponeRule,
  deadline: number,
  now: number,
): number | undefined {
  const end = hasConditions(rule) ? undatedAt : rule.until;
  return deadline > now ? Math.min(halfwayToExpiry(deadline, now), end) : undefined;
}

/** Hands out the due times of a rule of the kind `turns`. */
export class SlotAllocator {
  /** The time between two matches in one partition. 0 without a rate. */
  readonly #intervalMs: number;
  #nextSlotAt: number;

  constructor({ rate, partitions, until, lastDueAt }: PostponeRule) {
    const perSecond = parseRatePerSecond(rate);
    this.#intervalMs = perSecond === undefined ? 0 : (1000 * partitions) / perSecond;
    this.#nextSlotAt = perSecond === undefined ? until : lastDueAt + this.#intervalMs;
  }

  /** The due time of a match that expires at `deadline`. Undefined if it cannot wait. */
  next(deadline: number, now: number): number | undefined {
    const slotAt = Math.max(now, this.#nextSlotAt);
    if (!canAwaitSlot(slotAt, deadline, now)) {
      return undefined;
    }

    this.#nextSlotAt = slotAt + this.#intervalMs;
    return Math.min(Math.ceil(slotAt), undatedAt);
  }
}
