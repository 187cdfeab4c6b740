// How each key of a group gets a rate of its own (`ratePerKey`).
//
// A partition may have a million keys, and most of them may be exhausted. So a key's window is a
// packed row (`key-windows.ts`), which is forgotten after its period, or as the least recently used
// at the limit of keys. And a pick does not step over exhausted keys: the delivery that exhausts a
// key *suspends* it, which takes it out of the rotation of every lane (`key-rotation.ts`), and the
// first pick after its window has opened resumes it. Only the window decides whether a message may
// go. So a key may be resumed too early, as all are when the rate changes: the pick that meets it
// suspends it again.

import { limits } from '../../../../proto/limits.ts';
import { parseRate } from '../../../../proto/shared/text/parse-rate.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { type ChosenMessage, keysPerStepMax } from '../../groups/order/delivery-lane.ts';
import type { DeadlineBuckets } from '../deadline-buckets.ts';
import { decodeKeyWindows, encodeKeyWindows } from './key-window-codec.ts';
import { KeyWindows } from './key-windows.ts';

/**
 * A key that has opened still explains a wait for this long, because its consumer may not have
 * polled yet. So its window is forgotten this long after its period.
 */
const reopenedMs = 10_000;

/** The least time between two searches for windows that have ended. */
const sweepMs = 1_000;

const never = Number.POSITIVE_INFINITY;

/** A group that has the option. */
interface RatedGroup {
  readonly group: DeliveryGroup;
  readonly windows: KeyWindows;
  /** The option's text, as it was last seen. */
  option: string;
  /** When the limit of keys last made the leader forget a key within its period. */
  forgotAt?: number;
}

/** Enforces the `ratePerKey` option of a partition's groups. */
export class KeyRateLimits {
  /** The most keys of all groups together. */
  readonly keysMax: number;
  readonly #groups = new Map<number, RatedGroup>();
  readonly #waiting: DeadlineBuckets<number>;
  #keyCount = 0;
  /** The sum of the clock's jumps. All times in here are without them, so a jump moves no row. */
  #shiftMs = 0;
  #sweepAt = never;

  /** `waiting` gets the id of a group with the time at which it should try to deliver again. */
  constructor(waiting: DeadlineBuckets<number>, keysMax: number = limits.ratedKeysMax) {
    this.#waiting = waiting;
    this.keysMax = keysMax;
  }

  get keyCount(): number {
    return this.#keyCount;
  }

  /** When `sweep` should be called next. */
  get sweepAt(): number {
    return this.#sweepAt + this.#shiftMs;
  }

  /** The number of messages that a key may get now. Messages without a key have the hash 0. */
  allowance(group: DeliveryGroup, key: number, now: number): number {
    if (group.definition.ratePerKey === undefined || key === 0) {
      return never;
    }

    const { windows } = this.#ratedGroupOf(group);
    const window = windows.windowOf(key);
    const left = window.allowance(windows.rate, this.#steady(now));
    if (left === 0 && group.index?.order.isSuspended(key) === false) {
      windows.set(key, window, this.#steady(now));
      group.index.order.suspend(key);
      // The running pick may end early, and has not planned for this key's opening.
      this.#waiting.add(group.id, now);
    }
    return left;
  }

  /** Counts messages that consumers have got. */
  delivered(group: DeliveryGroup, messages: readonly ChosenMessage[], now: number): void {
    const { windows } = this.#ratedGroupOf(group);
    const at = Math.ceil(this.#steady(now));

    for (const [key, { length }] of Map.groupBy(messages, ({ turn }) => turn!.key)) {
      if (key === 0) {
        continue;
      }
      const window = windows.windowOf(key);
      window.add(windows.rate, length, at);
      this.#keyCount -= windows.count;
      if (windows.set(key, window, this.#steady(now))) {
        group.index!.order.suspend(key);
      }
      this.#keyCount += windows.count;
    }

    this.#sweepAt = Math.min(this.#sweepAt, endOfOldest(windows));
    while (this.#keyCount > this.keysMax) {
      this.#forgetLeastRecentlyUsed(now);
    }
  }

  /** Lets a group's keys take turns again whose windows have opened, and plans for the next. */
  resumeOpened(group: DeliveryGroup, now: number): void {
    const windows = this.#groups.get(group.id)?.windows;
    if (windows === undefined) {
      return;
    }

    for (let count = 0; count < keysPerStepMax; count++) {
      const key = windows.takeOpened(this.#steady(now));
      if (key === undefined) {
        break;
      }
      group.index?.order.resume(key);
    }

    if (windows.nextOpening < never) {
      this.#waiting.add(group.id, windows.nextOpening + this.#shiftMs);
    }
  }

  /** Forgets up to `max` windows that have ended. */
  sweep(now: number, max: number): void {
    const steadyNow = this.#steady(now);
    let left = max;
    let next = never;
    for (const rated of this.#groups.values()) {
      for (; left > 0 && endOfOldest(rated.windows) <= steadyNow; left--) {
        this.#forgetOldest(rated);
      }
      next = Math.min(next, endOfOldest(rated.windows));
    }
    this.#sweepAt = Math.max(next, steadyNow + (left > 0 ? sweepMs : 1));
  }

  /**
   * Whether a key is exhausted, or was so a moment ago. A key that has waited for its own job since
   * `busySince` would not have gained from an earlier opening.
   */
  isLimiting(group: DeliveryGroup, key: number, now: number, busySince = never): boolean {
    const openedAt = this.#groups.get(group.id)?.windows.opensAt(key) ?? 0;
    const openMs = this.#steady(now) - openedAt;
    const hasJustOpened = openedAt > 0 && openMs >= 0 && openMs < reopenedMs;
    const hasWaited = hasJustOpened && this.#steady(busySince) >= openedAt;
    return hasWaited || this.allowance(group, key, now) === 0;
  }

  /** The time until an exhausted key may get its next message. Undefined for an open key. */
  opensInMs(group: DeliveryGroup, key: number, now: number): number | undefined {
    if (this.allowance(group, key, now) > 0) {
      return undefined;
    }
    return Math.ceil(this.#ratedGroupOf(group).windows.opensAt(key) - this.#steady(now));
  }

  /** The longest time that the rate may take to allow a key `count` further messages. */
  timeFor(group: DeliveryGroup, key: number, count: number, now: number): number {
    const beyondRate = count - this.allowance(group, key, now);
    if (beyondRate <= 0) {
      return 0;
    }
    const { rate } = this.#ratedGroupOf(group).windows;
    return Math.ceil(beyondRate / rate.count) * rate.periodMs;
  }

  /** When the limit of keys last made the leader forget one of a group's keys within its period. */
  forgotAt(group: DeliveryGroup): number | undefined {
    const at = this.#groups.get(group.id)?.forgotAt;
    return at === undefined ? undefined : at + this.#shiftMs;
  }

  /** Yields the windows of the `max` most recently used keys for the next leader, in slices. */
  *encode(max: number, sliceMax: number): Generator<{ group: number; keyWindows: Uint8Array }> {
    for (const [{ group, windows }, used] of Map.groupBy(this.#newest(max), ({ rated }) => rated)) {
      // The next leader inserts ascending keys fastest.
      const keys = Float64Array.from(used, ({ key }) => key).sort();
      for (let start = 0; start < keys.length; start += sliceMax) {
        const slice = Array.from(keys.subarray(start, start + sliceMax), (key) => {
          const window = windows.windowOf(key);
          window.clockSet(this.#shiftMs);
          return { key, pairs: window.encode() };
        });
        yield { group: group.id, keyWindows: encodeKeyWindows(slice) };
      }
    }
  }

  /** Takes over the windows that the previous leader has logged for a group. */
  restore(group: DeliveryGroup, now: number): void {
    if (group.definition.ratePerKey === undefined) {
      return;
    }

    const { windows } = this.#ratedGroupOf(group);
    for (const { key, pairs } of decodeKeyWindows(group.leaseHandover.keyWindows)) {
      const window = windows.windowOf(key);
      window.restore(pairs, Math.ceil(now));
      const isUsed = window.allowance(windows.rate, now) < windows.rate.count;
      if (isUsed && windows.set(key, window, now)) {
        group.index?.order.suspend(key);
      }
    }
    this.#keyCount += windows.count;
    this.#sweepAt = Math.min(this.#sweepAt, endOfOldest(windows));
  }

  /** Follows a change of a group's options. */
  optionsChanged(group: DeliveryGroup): void {
    const rated = this.#groups.get(group.id);
    const option = group.definition.ratePerKey;
    if (option === undefined) {
      this.remove(group.id);
    } else if (rated !== undefined && rated.option !== option) {
      rated.option = option;
      rated.windows.changeRate(parseRate(option)!);
      group.index?.order.resumeAll();
      this.#sweepAt = Math.min(this.#sweepAt, endOfOldest(rated.windows));
    }
  }

  remove(group: number): void {
    const rated = this.#groups.get(group);
    if (rated !== undefined) {
      rated.group.index?.order.resumeAll();
      this.#keyCount -= rated.windows.count;
      this.#groups.delete(group);
    }
  }

  /** Resumes all keys, because the groups outlive their leader. */
  removeAll(): void {
    for (const group of this.#groups.keys()) {
      this.remove(group);
    }
  }

  clockSet(byMs: number): void {
    this.#shiftMs += byMs;
  }

  #steady(now: number): number {
    return now - this.#shiftMs;
  }

  #ratedGroupOf(group: DeliveryGroup): RatedGroup {
    const option = group.definition.ratePerKey!;
    return this.#groups.getOrInsertComputed(group.id, () => ({
      group,
      option,
      windows: new KeyWindows(parseRate(option)!),
    }));
  }

  #forgetLeastRecentlyUsed(now: number): void {
    const all = [...this.#groups.values()];
    const hasEnded = ({ windows }: RatedGroup) =>
      windows.oldestUseAt + windows.rate.periodMs <= this.#steady(now);
    const ended = all.find(hasEnded);
    if (ended !== undefined) {
      this.#forgetOldest(ended);
      return;
    }

    const oldest = all.reduce((a, b) => (b.windows.oldestUseAt < a.windows.oldestUseAt ? b : a));
    this.#forgetOldest(oldest);
    oldest.forgotAt = this.#steady(now);
    this.#waiting.add(oldest.group.id, now);
  }

  #forgetOldest({ group, windows }: RatedGroup): void {
    const key = windows.forgetOldest();
    group.index?.order.resume(key);
    this.#keyCount -= 1;
  }

  /** The `max` most recently used keys of all groups. */
  #newest(max: number): { rated: RatedGroup; usedAt: number; key: number }[] {
    const times = new Float64Array(this.#keyCount);
    let filled = 0;
    for (const { windows } of this.#groups.values()) {
      times.set(windows.byUse.column(0), filled);
      filled += windows.count;
    }

    const from = times.sort().at(-max) ?? 0;
    const recent = [...this.#groups.values()].flatMap((rated) =>
      Array.from(rated.windows.byUse.from([from]), (row) => ({
        rated,
        usedAt: row[0]!,
        key: row[1]!,
      })),
    );
    return recent.sort((a, b) => a.usedAt - b.usedAt).slice(-max);
  }
}

/** When the window of a group's least recently used key may be forgotten. */
const endOfOldest = ({ oldestUseAt, rate }: KeyWindows): number =>
  oldestUseAt + rate.periodMs + reopenedMs;
