import { sumOf } from '../../../../proto/shared/sum.ts';
import type { parseRate } from '../../../../proto/shared/text/parse-rate.ts';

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
  readonly #slotsPerPeriod: number;

  /** The number of time slots bounds the memory. With 100, they cost at most 1 % of the rate. */
  constructor(slotsPerPeriod = 100) {
    this.#slotsPerPeriod = slotsPerPeriod;
  }

  /** The number of deliveries that the rate allows now. */
  allowance({ count, periodMs }: Rate, now: number): number {
    const { slots } = this;
    while (slots.length > 0 && slots[0]!.at + periodMs <= now) {
      slots.shift();
    }
    return Math.max(0, count - sumOf(slots, (slot) => slot.count));
  }

  /** When the rate allows the next delivery. It must allow none now. */
  opensAt({ count, periodMs }: Rate): number {
    // After a rate was lowered, more than the oldest slot must leave the window.
    let newer = 0;
    const last = this.slots.findLast((slot) => {
      newer += slot.count;
      return newer >= count;
    });
    return last!.at + periodMs;
  }

  add({ periodMs }: Rate, count: number, now: number): void {
    const { slots } = this;
    const slotMs = periodMs / this.#slotsPerPeriod;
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
