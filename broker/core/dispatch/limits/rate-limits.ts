import { parseRate } from '../../../../proto/shared/text/parse-rate.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { DeadlineBuckets } from '../deadline-buckets.ts';
import { KeyRateLimits } from './key-rate-limits.ts';
import { RateWindow } from './rate-window.ts';
import { Holds, wholeGroup } from './worker-requested-holds.ts';

/** Enforces the rates of a partition's groups and of their keys, and the holds of their workers. */
export class RateLimits {
  readonly holds = new Holds();
  /**
   * Ids of the groups that have hit their rate limit or keep messages back, by the time when
   * delivery may resume.
   */
  readonly waiting = new DeadlineBuckets<number>(4);
  /** The windows by group id. */
  readonly #windows = new Map<number, RateWindow>();
  readonly keys: KeyRateLimits;

  constructor(ratedKeysMax?: number) {
    this.keys = new KeyRateLimits(this.waiting, ratedKeysMax);
  }

  /** How many messages a group's hold and rate limit allow now. */
  allowance(group: DeliveryGroup, now: number): number {
    return this.holds.has(group.id, wholeGroup, now) ? 0 : this.leftOfRate(group, now);
  }

  /** How many messages a group's rate limit allows now. At 0, it schedules the next try. */
  leftOfRate(group: DeliveryGroup, now: number): number {
    if (group.definition.rate === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    const rate = parseRate(group.definition.rate)!;
    const window = this.#windowOf(group, now);
    const left = window.allowance(rate, now);
    if (left === 0) {
      this.waiting.add(group.id, window.opensAt(rate));
    }
    return left;
  }

  delivered(group: DeliveryGroup, count: number, now: number): void {
    if (group.definition.rate === undefined || count === 0) {
      return;
    }
    this.#windowOf(group, now).add(parseRate(group.definition.rate)!, count, now);
  }

  /**
   * Exports the rate limit windows for the next leader: group id → flat pairs of time and count.
   */
  recent(): Map<number, number[]> {
    return new Map(Array.from(this.#windows, ([id, window]) => [id, window.encode()]));
  }

  remove(group: number): void {
    this.#windows.delete(group);
    this.keys.remove(group);
    this.holds.byGroup.delete(group);
  }

  clockSet(byMs: number, now: number): void {
    this.holds.clockSet(byMs, now);
    this.keys.clockSet(byMs);
    for (const window of this.#windows.values()) {
      window.clockSet(byMs);
    }
    for (const group of this.waiting.takeAll()) {
      this.waiting.add(group, now);
    }
  }

  #windowOf({ id, leaseHandover: { recentDeliveries } }: DeliveryGroup, now: number): RateWindow {
    let window = this.#windows.get(id);
    if (window === undefined) {
      window = new RateWindow();
      window.restore(recentDeliveries, now);
      this.#windows.set(id, window);
    }
    return window;
  }
}
