import { sumOf } from '../../../../proto/shared/sum.ts';
import { parseRate } from '../../../../proto/shared/text/parse-rate.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { DeadlineBuckets } from '../deadline-buckets.ts';
import { Holds, wholeGroup } from './worker-requested-holds.ts';

/**
 * A rate limit's sliding window has this many time slots. That bounds memory, and costs at most 1 %
 * of the rate.
 */
const slotsPerPeriod = 100;

/**
 * One time slot of a rate limit's window: its number of deliveries, and the time of the last one in
 * ms since 1970.
 */
interface Slot {
  at: number;
  count: number;
}

export type Rate = NonNullable<ReturnType<typeof parseRate>>;

/** A sliding window of deliveries: no period has more of them than a rate allows. */
export class RateWindow {
  /** The delivery counts within the window, oldest first. */
  readonly slots: Slot[] = [];

  /** The number of deliveries that the rate allows now. */
  allowance({ count, periodMs }: Rate, now: number): number {
    const { slots } = this;
    while (slots.length > 0 && slots[0]!.at + periodMs <= now) {
      slots.shift();
    }
    return Math.max(0, count - sumOf(slots, (slot) => slot.count));
  }

  /** When the oldest deliveries leave the window. It must not be empty. */
  opensAt({ periodMs }: Rate): number {
    return this.slots[0]!.at + periodMs;
  }

  add({ periodMs }: Rate, count: number, now: number): void {
    const { slots } = this;
    const slotMs = periodMs / slotsPerPeriod;
    const isSameSlot =
      slots.length > 0 && Math.floor(slots.at(-1)!.at / slotMs) === Math.floor(now / slotMs);
    slots.push({ at: now, count: count + (isSameSlot ? slots.pop()!.count : 0) });
  }

  /** The deliveries for the next leader: flat pairs of time and count. */
  encode(): number[] {
    return this.slots.flatMap(({ at, count }) => [Math.ceil(at), count]);
  }

  /** Adds the deliveries that an earlier leader has encoded. Its clock may have been ahead. */
  restore(pairs: readonly number[], now: number): void {
    for (let i = 0; i < pairs.length; i += 2) {
      this.slots.push({ at: Math.min(pairs[i]!, now), count: pairs[i + 1]! });
    }
  }

  /** Shifts the deliveries after a clock jump, so that they keep their age. */
  clockSet(byMs: number): void {
    for (const slot of this.slots) {
      slot.at += byMs;
    }
  }
}

/** Enforces the `rate` option of a partition's groups, and the holds of their workers. */
export class RateLimits {
  readonly holds = new Holds();
  /**
   * Ids of the groups that have hit their rate limit or keep messages back, by the time when
   * delivery may resume.
   */
  readonly waiting = new DeadlineBuckets<number>(4);
  /** The windows by group id. */
  readonly #windows = new Map<number, RateWindow>();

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
    this.holds.byGroup.delete(group);
  }

  clockSet(byMs: number, now: number): void {
    this.holds.clockSet(byMs, now);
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
