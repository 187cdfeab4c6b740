import { workerName } from '../../../proto/diagnosis/worker-name.ts';
import type { HoldResult, HoldScope } from '../../../proto/holds.ts';
import { limits } from '../../../proto/limits.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { Lease } from './lease.ts';

/** Stands for a whole group in place of the hash of a key. */
export const wholeGroup = -1;

const never = Number.POSITIVE_INFINITY;

/** A stop of delivery that a worker has asked for. Times are ms since 1970. */
export interface Hold {
  /** The hash of the held key, or `wholeGroup`. */
  readonly key: number;
  /** The offsets of the messages whose nacks have asked for the hold. */
  readonly nacked: Set<number>;
  /** The worker that has asked for the latest end. */
  worker: string;
  /** The option `maxHoldMs`, as it was last seen. */
  maxMs: number;
  since: number;
  askedUntil: number;
  /** The earliest known half life of a held message. */
  halfLifeAt: number;
  /** When the held messages are next searched for an earlier half life. */
  searchAt: number;
  /** The publish times that the last search has read, by offset. */
  publishedAt?: ReadonlyMap<number, number>;
}

export const endOf = (hold: Hold): number => Math.min(hold.askedUntil, hold.halfLifeAt);

/** When a message has used up half of its time to live. Infinity if it never expires. */
export function halfLifeOf(group: DeliveryGroup, offset: number, publishedAt: number): number {
  const start = group.expiries.restartOf(offset) ?? publishedAt;
  return Math.floor((start + group.deadlineOf(offset, publishedAt)) / 2);
}

/** The holds of a partition's groups, in its leader's memory. `partition/holding.ts` ends them. */
export class Holds {
  /** Group id → key → hold. */
  readonly byGroup = new Map<number, Map<number, Hold>>();
  /** No hold ends or needs a search before this time. */
  next = never;

  has(group: number, key: number, now: number): boolean {
    const hold = this.byGroup.get(group)?.get(key);
    return hold !== undefined && now < endOf(hold);
  }

  /** Whether a message's nack has asked for a present hold. The diagnosis calls that no failure. */
  isAskedBy(group: DeliveryGroup, offset: number): boolean {
    const holds = this.byGroup.get(group.id);
    const keys = holds ? [wholeGroup, group.index?.get(offset)?.key ?? 0] : [];
    return keys.some((key) => holds!.get(key)?.nacked.has(offset));
  }

  /** Begins or prolongs a hold for the nack of a valid lease. */
  add(
    group: DeliveryGroup,
    lease: Lease,
    scope: HoldScope,
    delayMs: number,
    now: number,
  ): HoldResult {
    const maxMs = group.definition.maxHoldMs;
    if (maxMs === undefined) {
      return { notHeld: 'no_option' };
    }
    if (delayMs === 0) {
      return { notHeld: 'no_delay' };
    }

    const key = scope === 'key' ? group.index?.get(lease.offset)?.key : wholeGroup;
    if (!key) {
      return { notHeld: 'no_key' };
    }

    const holds = this.byGroup.get(group.id) ?? new Map<number, Hold>();
    const known = holds.get(key);
    if (!known && key !== wholeGroup && holds.size >= limits.heldKeysMax) {
      return { notHeld: 'too_many_keys' };
    }

    const ownHalfLife = halfLifeOf(group, lease.offset, lease.publishedAt ?? now);
    const halfLifeAt = Math.min(ownHalfLife, known?.halfLifeAt ?? never);
    if (halfLifeAt <= now) {
      return { notHeld: 'half_life' };
    }

    const asked = { worker: workerName(lease), askedUntil: now + Math.min(delayMs, maxMs) };
    const hold = known ?? {
      ...asked,
      key,
      nacked: new Set<number>(),
      maxMs,
      since: now,
      halfLifeAt,
      searchAt: now,
    };
    if (asked.askedUntil > hold.askedUntil) {
      Object.assign(hold, asked);
    }
    hold.halfLifeAt = halfLifeAt;
    hold.nacked.add(lease.offset);

    holds.set(key, hold);
    this.byGroup.set(group.id, holds);
    this.next = Math.min(this.next, hold.searchAt, endOf(hold));
    return { heldMs: Math.max(1, Math.round(endOf(hold) - now)) };
  }

  /** Makes a hold end no later than the half life of one of its messages. */
  endBy(group: number, key: number, halfLifeAt: number): void {
    const hold = this.byGroup.get(group)?.get(key);
    if (hold !== undefined && halfLifeAt < hold.halfLifeAt) {
      hold.halfLifeAt = halfLifeAt;
      this.next = Math.min(this.next, halfLifeAt);
    }
  }

  /** Shifts the holds after a clock jump, so that they keep their length. A half life is a date. */
  clockSet(byMs: number, now: number): void {
    for (const holds of this.byGroup.values()) {
      for (const hold of holds.values()) {
        hold.since += byMs;
        hold.askedUntil += byMs;
        hold.searchAt += byMs;
      }
      this.next = now;
    }
  }
}
