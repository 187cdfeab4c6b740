import { limits } from '../../../proto/limits.ts';
import { intervalMsOf, type PostponeRule } from '../groups/postpone-rule.ts';

/** The deliveries of other messages for which one match is due, after the time of its rule. */
const othersPerMatch = 9;
/**
 * The time for which an unused turn of the rate is kept. Timers and reads take a few ms, and would
 * otherwise lower a high rate.
 */
const turnKeptMs = 20;

/** The conditions of a rule of postponement in one partition, and what its leader has delivered. */
export class RuleConditions {
  /** When the rate allows the next match. */
  nextTurnAt: number;
  readonly #rule: PostponeRule;
  readonly #intervalMs: number;
  /** The deliveries of other messages that no match has made up for. */
  #overtakes = 0;

  constructor(rule: PostponeRule, now: number) {
    this.#rule = rule;
    this.#intervalMs = intervalMsOf(rule);
    this.nextTurnAt = now;
  }

  /** The number of matches that may be leased now, if no other message can be delivered. */
  allowance(running: number, now: number): number {
    const { maxLeased = Number.POSITIVE_INFINITY, partitions } = this.#rule;
    return Math.max(0, Math.min(maxLeased / partitions - running, this.#turns(now)));
  }

  /** The number of matches that need not wait for the other messages. */
  ahead(now: number): number {
    if (!this.#rule.whenIdle) {
      return Number.POSITIVE_INFINITY;
    }
    return now < this.#rule.until ? 0 : Math.floor(this.#overtakes / othersPerMatch);
  }

  delivered(matches: number, others: number, now: number): void {
    if (matches > 0) {
      this.nextTurnAt = this.#firstTurnAt(now) + matches * this.#intervalMs;
    }

    if (now >= this.#rule.until) {
      const overtakes = this.#overtakes + others - matches * othersPerMatch;
      this.#overtakes = Math.min(Math.max(0, overtakes), limits.receiveMax);
    }
  }

  #turns(now: number): number {
    if (this.#intervalMs === 0) {
      return Number.POSITIVE_INFINITY;
    }
    return Math.floor((now - this.#firstTurnAt(now)) / this.#intervalMs) + 1;
  }

  #firstTurnAt(now: number): number {
    return Math.max(this.nextTurnAt, now - turnKeptMs);
  }
}
