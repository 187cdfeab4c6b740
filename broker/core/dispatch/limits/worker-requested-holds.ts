import { limits } from '../../../../proto/limits.ts';
import type { HoldResult, HoldScope } from '../../../../proto/nack-hold-types.ts';
import { workerName } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { ChosenMessage } from '../../groups/order/delivery-lane.ts';
import type { Lease } from '../leases/lease.ts';

/** Stands for a whole group in place of the hash of a key. */
export const wholeGroup = -1;

const never = Number.POSITIVE_INFINITY;

/** A message that passes a hold from the time `passesAt` on. */
export interface BypassMessage extends ChosenMessage {
  /** The hash of the message's key, or 0. */
  readonly key: number;
  readonly passesAt: number;
}

/** A nack that has begun or joined a hold. */
interface HoldingNack {
  readonly lease: Lease;
  readonly at: number;
  readonly delayMs: number;
}

/** A stop of delivery that a worker has asked for. Times are ms since 1970. */
export interface Hold {
  /** The hash of the held key, or `wholeGroup`. */
  readonly key: number;
  /** The offsets in `nacks`, after that of the message whose nack has begun the hold. */
  readonly nacked: Set<number>;
  /** The nacks for this hold, by offset. A later failure of the message removes its nack. */
  readonly nacks: Map<number, HoldingNack>;
  /** The worker that has asked for the latest end. */
  worker: string;
  /** The option `maxHoldMs`, as it was last seen. */
  maxMs: number;
  since: number;
  askedUntil: number;
  /** The most jobs that were running at one of the nacks. */
  slots: number;
  /** The earliest known half life of a held message. Each nack forgets one that has passed. */
  halfLifeAt: number;
  /** The messages that pass now or before the next search, in the order of delivery. */
  passing: readonly BypassMessage[];
  /** Whether `passing` cannot list all such messages. The hold then ends at `halfLifeAt`. */
  isOverrun: boolean;
  /** When the held messages are next searched for passing ones. */
  searchAt: number;
}

export const holdEndOf = ({ askedUntil, isOverrun, halfLifeAt }: Hold): number =>
  isOverrun ? Math.min(askedUntil, halfLifeAt) : askedUntil;

/**
 * When a message has used up half of its time to live. Infinity if it never expires. The time
 * counts from the send or redrive, so neither repeated holds nor a new leader can move it.
 */
export function halfLifeOf(group: DeliveryGroup, offset: number, publishedAt: number): number {
  const start = group.expiries.restartOf(offset) ?? publishedAt;
  return Math.floor((start + group.deadlineOf(offset, publishedAt)) / 2);
}

/**
 * The holds of a partition's groups, in its leader's memory. `holds/hold-bypass-handler.ts` ends
 * them.
 */
export class Holds {
  /** Group id → key → hold. */
  readonly byGroup = new Map<number, Map<number, Hold>>();
  /** No hold ends or needs a search before this time. */
  next = never;
  /** The holds that were overrun a moment ago, as `group/key` → when they may begin again. */
  readonly #barred = new Map<string, number>();

  has(group: number, key: number, now: number): boolean {
    const hold = this.byGroup.get(group)?.get(key);
    return hold !== undefined && now < holdEndOf(hold);
  }

  /** The holds that cover a message: that of its group, and that of its key. */
  over(group: DeliveryGroup, offset: number): Hold[] {
    const holds = this.byGroup.get(group.id);
    const keys = holds ? [wholeGroup, group.index?.get(offset)?.key ?? 0] : [];
    return keys.flatMap((key) => holds!.get(key) ?? []);
  }

  /** The present hold that a message's nack has asked for. The diagnosis calls that no failure. */
  askedBy(group: DeliveryGroup, offset: number): Hold | undefined {
    return this.over(group, offset).find(({ nacks }) => nacks.has(offset));
  }

  /** Whether a lease began before the delay of its message's holding nack was over. */
  isEarly(group: DeliveryGroup, { offset, grantedAt = never }: Lease): boolean {
    const nacks = this.over(group, offset).flatMap((hold) => hold.nacks.get(offset) ?? []);
    return nacks.some(({ at, delayMs }) => grantedAt < at + delayMs);
  }

  /** Begins or prolongs a hold for the nack of a valid lease. `running` counts all leases. */
  add(
    group: DeliveryGroup,
    lease: Lease,
    { scope, delayMs, running }: { scope: HoldScope; delayMs: number; running: number },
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

    const isBarred = now < (this.#barred.get(`${group.id}/${key}`) ?? 0);
    if (isBarred || (known?.isOverrun && known.halfLifeAt <= now)) {
      return { notHeld: 'half_life' };
    }

    const hold = known ?? newHold(key, maxMs, now);
    const askedUntil = now + Math.min(delayMs, maxMs);
    if (askedUntil > hold.askedUntil) {
      hold.askedUntil = askedUntil;
      hold.worker = workerName(lease);
    }

    const ownHalfLife = halfLifeOf(group, lease.offset, lease.publishedAt ?? now);
    hold.halfLifeAt = Math.min(ownHalfLife, hold.halfLifeAt > now ? hold.halfLifeAt : never);
    hold.slots = Math.max(hold.slots, running);
    hold.nacked.add(lease.offset);
    hold.nacks.set(lease.offset, { lease, at: now, delayMs });

    holds.set(key, hold);
    this.byGroup.set(group.id, holds);
    this.next = Math.min(this.next, hold.searchAt, holdEndOf(hold));
    return { heldMs: Math.max(1, Math.round(holdEndOf(hold) - now)) };
  }

  /** Forgets the nacks of a message's earlier leases, because this lease has failed. */
  forgetEarlierNacks(group: DeliveryGroup, lease: Lease): void {
    for (const { nacks } of this.over(group, lease.offset)) {
      if (nacks.get(lease.offset)?.lease !== lease) {
        nacks.delete(lease.offset);
      }
    }
  }

  /** Refuses new holds of a key or whole group for a while. */
  bar(group: number, key: number, forMs: number, now: number): void {
    for (const [name, until] of this.#barred) {
      if (until <= now) {
        this.#barred.delete(name);
      }
    }
    this.#barred.set(`${group}/${key}`, now + forMs);
  }

  /** Shifts the holds after a clock jump, so that they keep their length. A half life is a date. */
  clockSet(byMs: number, now: number): void {
    this.#barred.clear();
    for (const holds of this.byGroup.values()) {
      for (const hold of holds.values()) {
        hold.since += byMs;
        hold.askedUntil += byMs;
        hold.searchAt += byMs;
        for (const [offset, nack] of hold.nacks) {
          hold.nacks.set(offset, { ...nack, at: nack.at + byMs });
        }
      }
      this.next = now;
    }
  }
}

function newHold(key: number, maxMs: number, now: number): Hold {
  return {
    key,
    nacked: new Set(),
    nacks: new Map(),
    worker: '',
    maxMs,
    since: now,
    askedUntil: now,
    slots: 0,
    halfLifeAt: never,
    passing: [],
    isOverrun: false,
    searchAt: now,
  };
}
