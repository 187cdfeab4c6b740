import { limits } from '../../../proto/limits.ts';
import type { IRuleWindow } from '../../../proto/log/protobuf-types.ts';
import { parseRate } from '../../../proto/shared/text/parse-rate.ts';
import type { LeaseTable } from '../dispatch/leases/lease-table.ts';
import { type Rate, RateWindow } from '../dispatch/limits/rate-window.ts';
import type { PostponeRule } from './stored-postpone-rule.ts';

/** The deliveries of other messages for which one match is due, after the time of its rule. */
const othersPerMatch = 9;

/** The conditions of a rule of postponement in one partition, and what its leader has delivered. */
export class RuleDeliveryLimiter {
  readonly rule: PostponeRule;
  readonly window = new RateWindow();
  /** The deliveries of matches after which further ones are staged. */
  stageAfter = 0;
  /** The offsets of the matches that a consumer would have got if they were staged. */
  lacking: readonly number[] = [];
  readonly #rate: Rate | undefined;
  /** The deliveries of other messages that no match has made up for. */
  #overtakes = 0;
  /** The time before which the rule's deliveries are unknown. Undefined if all are known. */
  #unknownBefore: number | undefined;

  constructor(rule: PostponeRule) {
    this.rule = rule;
    this.#rate = shareOfRate(rule);
  }

  /**
   * Continues the rule of an earlier leader. Below feature level 11, no leader logs a window. The
   * rate then counts as evenly used until now, or the upgrade and each restart would allow a burst.
   */
  resume(window: IRuleWindow | undefined, now: number): void {
    this.window.restore(window?.recentDeliveries ?? [], now);

    if (window?.unknownBefore) {
      this.#unknownBefore = Math.min(window.unknownBefore, now);
    } else if (window === undefined && !this.rule.handsOverWindow) {
      this.#unknownBefore = now;
    }
  }

  /** The window for the next leader. Undefined if the rule has no rate. */
  encodeWindow(): IRuleWindow | undefined {
    return (
      this.#rate && {
        ruleOffset: this.rule.offset,
        recentDeliveries: this.window.encode(),
        unknownBefore: Math.ceil(this.#unknownBefore ?? 0),
      }
    );
  }

  clockSet(byMs: number): void {
    this.window.clockSet(byMs);
    if (this.#unknownBefore !== undefined) {
      this.#unknownBefore += byMs;
    }
  }

  /** The number of matches that may be leased now, if no other message can be delivered. */
  allowance(leases: LeaseTable | undefined, now: number): number {
    const { id, maxLeased = Number.POSITIVE_INFINITY, partitions } = this.rule;
    const byLeases = maxLeased / partitions - (leases?.runningUnder(id) ?? 0);
    return Math.max(0, Math.min(byLeases, this.#byRate(now)));
  }

  /** When the rate allows the next match. Undefined if it does now. */
  nextSlotAt(now: number): number | undefined {
    if (this.#byRate(now) > 0) {
      return undefined;
    }

    const { count, periodMs } = this.#rate!;
    const assumed = this.#assumedDeliveries(now);
    if (assumed === 0) {
      return this.window.opensAt(this.#rate!);
    }
    // The next whole ms is after the slot, however the division rounds.
    return Math.floor(this.#unknownBefore! + ((count - assumed) * periodMs) / count) + 1;
  }

  /** The number of matches that need not wait for the other messages. */
  ahead(now: number): number {
    if (!this.rule.whenIdle) {
      return Number.POSITIVE_INFINITY;
    }
    return now < this.rule.until ? 0 : Math.floor(this.#overtakes / othersPerMatch);
  }

  delivered(matches: number, others: number, now: number): void {
    this.stageAfter -= matches;
    if (this.#rate !== undefined && matches > 0) {
      this.window.add(this.#rate, matches, now);
    }

    if (now >= this.rule.until) {
      const overtakes = this.#overtakes + others - matches * othersPerMatch;
      this.#overtakes = Math.min(Math.max(0, overtakes), limits.receiveMax);
    }
  }

  #byRate(now: number): number {
    if (this.#rate === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    return Math.max(0, this.window.allowance(this.#rate, now) - this.#assumedDeliveries(now));
  }

  /** The unknown deliveries that are assumed to be in the window. The first leaves it at once. */
  #assumedDeliveries(now: number): number {
    if (this.#unknownBefore === undefined) {
      return 0;
    }

    const { count, periodMs } = this.#rate!;
    const gone = 1 + Math.floor(((now - this.#unknownBefore) * count) / periodMs);
    return Math.max(0, count - gone);
  }
}

/** One partition's share of a rule's rate. The period is adapted, so that the count is whole. */
function shareOfRate({ rate, partitions }: PostponeRule): Rate | undefined {
  const whole = parseRate(rate);
  if (whole === undefined) {
    return undefined;
  }

  const count = Math.ceil(whole.count / partitions);
  return { count, periodMs: (whole.periodMs * count * partitions) / whole.count };
}
