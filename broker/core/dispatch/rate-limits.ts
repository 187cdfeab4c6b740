import { parseRate } from '../../../proto/text/typed-rate.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { Deadlines } from './deadlines.ts';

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

/**
 * Enforces the `rate` option with a sliding window: no period has more deliveries than the rate
 * allows.
 */
export class RateLimits {
  /**
   * Ids of the groups that have hit their rate limit or keep messages back, by the time when
   * delivery may resume.
   */
  readonly waiting = new Deadlines<number>(4);
  /** The delivery counts within the rate limit's sliding window, oldest first, by group id. */
  readonly #slots = new Map<number, Slot[]>();

  /** How many messages a group's rate limit allows now. At 0, it schedules the next try. */
  allowance(group: DeliveryGroup, now: number): number {
    if (group.definition.rate === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    const { count, periodMs } = parseRate(group.definition.rate)!;
    const slots = this.#slotsOf(group, now);
    while (slots.length > 0 && slots[0]!.at + periodMs <= now) {
      slots.shift();
    }
    const left = slots.reduce((rest, slot) => rest - slot.count, count);
    if (left <= 0) {
      this.waiting.add(group.id, slots[0]!.at + periodMs);
    }
    return Math.max(0, left);
  }

  delivered(group: DeliveryGroup, count: number, now: number): void {
    if (group.definition.rate === undefined || count === 0) {
      return;
    }
    const slotMs = parseRate(group.definition.rate)!.periodMs / slotsPerPeriod;
    const slots = this.#slotsOf(group, now);
    const isSameSlot =
      slots.length > 0 && Math.floor(slots.at(-1)!.at / slotMs) === Math.floor(now / slotMs);
    slots.push({ at: now, count: count + (isSameSlot ? slots.pop()!.count : 0) });
  }

  /**
   * Exports the rate limit windows for the next leader: group id → flat pairs of time and count.
   */
  recent(): Map<number, number[]> {
    const pairs = (slots: readonly Slot[]) =>
      slots.flatMap(({ at, count }) => [Math.ceil(at), count]);
    return new Map(Array.from(this.#slots, ([id, slots]) => [id, pairs(slots)]));
  }

  remove(group: number): void {
    this.#slots.delete(group);
  }

  /** Shifts the recorded deliveries after a clock jump, so that they keep their age. */
  clockSet(byMs: number, now: number): void {
    for (const slots of this.#slots.values()) {
      for (const slot of slots) {
        slot.at += byMs;
      }
    }
    for (const group of this.waiting.takeAll()) {
      this.waiting.add(group, now);
    }
  }

  #slotsOf({ id, handOver: { recentDeliveries } }: DeliveryGroup, now: number): Slot[] {
    let slots = this.#slots.get(id);
    if (slots === undefined) {
      slots = [];
      for (let i = 0; i < recentDeliveries.length; i += 2) {
        slots.push({ at: Math.min(recentDeliveries[i]!, now), count: recentDeliveries[i + 1]! });
      }
      this.#slots.set(id, slots);
    }
    return slots;
  }
}
