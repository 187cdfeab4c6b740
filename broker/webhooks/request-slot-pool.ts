// Shares the node's limit on open webhook requests. docs/webhooks.md has the rules.
import { readFileSync } from 'node:fs';
import { limits } from '../../proto/limits.ts';

/** The most that the number of open requests grows between two ticks. */
const growthMax = 25;
/**
 * The interval between two searches for requests to cancel, and the most requests that one search
 * cancels.
 */
const reclaimEveryMs = 1_000;
const reclaimedMax = 25;
/**
 * The age from which a request may be cancelled for a user or webhook that has at least two slots
 * fewer.
 */
const protectedMs = 5_000;
/**
 * The age from which a request may be cancelled for a user or webhook without a slot, so that they
 * take turns.
 */
const timeSliceMs = 60_000;
/** A webhook is quick if its last request ended within this time. */
const quickMs = 1_000;

/**
 * The default limit: a quarter of the files that the process may open. Only Linux has this file.
 */
export function defaultSlots(readLimits = () => readFileSync('/proc/self/limits', 'utf8')): number {
  let files = 1_024;
  try {
    files = Number(/^Max open files +(\d+)/m.exec(readLimits())?.[1] ?? files);
  } catch {
    // The usual lowest limit is a safe guess.
  }
  return Math.min(Math.floor(files / 4), limits.webhookConnectionsDefaultMax);
}

/** A webhook as the pool sees it. */
export interface SlotHolder {
  readonly owner: string;
}

/** Allows its holder to have one request open. */
export interface RequestSlot {
  readonly share: Share;
  /**
   * The open request and its monotonic start time. Undefined while the holder still fetches a
   * message.
   */
  request?: { readonly startedAt: number; cancel(): void };
}

interface User {
  readonly name: string;
  held: number;
  /** The number of this user's webhooks that hold slots or wait for one. */
  shares: number;
}

/** The account of a webhook that holds slots or waits for one. */
interface Share {
  readonly holder: SlotHolder;
  readonly user: User;
  held: number;
}

interface Wish {
  readonly count: number;
  grant(slots: RequestSlot[]): void;
}

/** Orders webhooks by the slots of their user, and then by their own. */
const byHeld = (a: Share, b: Share): number => a.user.held - b.user.held || a.held - b.held;

/** Hands out slots: first to the user with the fewest, and there to the webhook with the fewest. */
export class RequestSlotPool {
  readonly max: number;
  /**
   * The slots that every webhook may use. The rest is a reserve for webhooks that have less than an
   * equal part.
   */
  readonly #common: number;
  readonly #now: () => number;
  /** The slots in use, oldest first. */
  readonly #slots = new Set<RequestSlot>();
  readonly #users = new Map<string, User>();
  readonly #shares = new Map<SlotHolder, Share>();
  /** The waiting webhooks, in order of arrival. */
  readonly #wishes = new Map<Share, Wish>();
  readonly #quick = new WeakSet<SlotHolder>();
  /** The most slots that may be in use until the next tick. */
  #ceiling = growthMax;
  #reclaimAt = 0;

  constructor(max: number, steadyNow: () => number) {
    this.max = max;
    this.#common = max - Math.floor(max / 8);
    this.#now = steadyNow;
  }

  get used(): number {
    return this.#slots.size;
  }

  /**
   * The number of webhooks that wait because of the limit. A wait for the next tick does not count.
   */
  get waiting(): number {
    return [...this.#wishes.keys()].filter((share) => !this.#mayTake(share)).length;
  }

  /** Whether a webhook waits because of the limit. */
  holdsBack(holder: SlotHolder): boolean {
    const share = this.#shares.get(holder);
    return share !== undefined && this.#wishes.has(share) && !this.#mayTake(share);
  }

  /**
   * Waits for at least one slot, and takes up to `count`. Returns none if `signal` aborts first.
   */
  take(holder: SlotHolder, count: number, signal: AbortSignal): Promise<RequestSlot[]> {
    if (signal.aborted) {
      return Promise.resolve([]);
    }
    const share = this.#shareOf(holder);
    return new Promise((resolve) => {
      const giveUp = () => grant([]);
      const grant = (slots: RequestSlot[]) => {
        signal.removeEventListener('abort', giveUp);
        this.#wishes.delete(share);
        this.#forgetIfIdle(share);
        resolve(slots);
      };
      signal.addEventListener('abort', giveUp);
      this.#wishes.set(share, { count, grant });
      this.#serve();
    });
  }

  /**
   * Takes up to `count` slots without waiting. Webhooks that wait have already been offered the
   * free ones.
   */
  takeFree(holder: SlotHolder, count: number): RequestSlot[] {
    const share = this.#shareOf(holder);
    const slots: RequestSlot[] = [];
    while (slots.length < count && this.used < this.#ceiling && this.#mayTake(share)) {
      slots.push(this.#add(share));
    }
    this.#forgetIfIdle(share);
    return slots;
  }

  /** Returns a slot. Does nothing if its request was cancelled for another webhook. */
  giveBack(slot: RequestSlot): void {
    if (!this.#slots.delete(slot)) {
      return;
    }
    const { share, request } = slot;
    if (request && this.#now() - request.startedAt < quickMs) {
      this.#quick.add(share.holder);
    } else if (request) {
      this.#quick.delete(share.holder);
    }
    share.held -= 1;
    share.user.held -= 1;
    this.#forgetIfIdle(share);
    this.#serve();
  }

  /**
   * Allows more requests, and cancels long ones that keep others from their part. Call it at a
   * fixed interval.
   */
  tick(): void {
    this.#ceiling = this.used + growthMax;
    this.#serve();
    if (this.#now() < this.#reclaimAt) {
      return;
    }
    this.#reclaimAt = this.#now() + reclaimEveryMs;
    this.#reclaim();
  }

  #mayTake({ holder, user, held }: Share): boolean {
    if (this.used < this.#common) {
      return true;
    }
    const equalPart = this.#common / this.#users.size / user.shares;
    return (
      this.used < this.max && (held + 1 <= equalPart || (held === 0 && this.#quick.has(holder)))
    );
  }

  /** Hands out the free slots one by one, each to the waiting webhook with the best claim. */
  #serve(): void {
    const granted = new Map<Share, RequestSlot[]>();
    while (this.used < Math.min(this.#ceiling, this.max)) {
      let next: Share | undefined;
      for (const [share, { count }] of this.#wishes) {
        const isBetter = next === undefined || byHeld(share, next) < 0;
        if (isBetter && this.#mayTake(share) && granted.get(share)?.length !== count) {
          next = share;
        }
      }
      if (next === undefined) {
        break;
      }
      granted.getOrInsert(next, []).push(this.#add(next));
    }
    for (const [share, slots] of granted) {
      this.#wishes.get(share)!.grant(slots);
    }
  }

  #reclaim(): void {
    let cancelled = 0;
    /**
     * Users whose webhook with the best claim found no request to cancel. Their other webhooks
     * would find none.
     */
    const refused = new Set<User>();
    for (const share of [...this.#wishes.keys()].sort(byHeld)) {
      while (cancelled < reclaimedMax && !refused.has(share.user) && this.holdsBack(share.holder)) {
        const slot = this.#slotToCancelFor(share);
        if (slot === undefined) {
          refused.add(share.user);
        } else {
          cancelled += 1;
          slot.request!.cancel();
          this.giveBack(slot);
        }
      }
    }
  }

  /**
   * Finds the oldest request of the user and webhook with the most slots, among those that must
   * yield to `waiter`.
   */
  #slotToCancelFor(waiter: Share): RequestSlot | undefined {
    const now = this.#now();
    let found: RequestSlot | undefined;
    for (const slot of this.#slots) {
      const { share, request } = slot;
      if (request === undefined || (found !== undefined && byHeld(share, found.share) <= 0)) {
        continue;
      }
      const [theirs, own] =
        share.user === waiter.user
          ? [share.held, waiter.held]
          : [share.user.held, waiter.user.held];
      const age = now - request.startedAt;
      if ((theirs >= own + 2 && age >= protectedMs) || (own === 0 && age >= timeSliceMs)) {
        found = slot;
      }
    }
    return found;
  }

  #add(share: Share): RequestSlot {
    const slot = { share };
    this.#slots.add(slot);
    share.held += 1;
    share.user.held += 1;
    return slot;
  }

  #shareOf(holder: SlotHolder): Share {
    const known = this.#shares.get(holder);
    if (known !== undefined) {
      return known;
    }
    const user = this.#users.getOrInsert(holder.owner, { name: holder.owner, held: 0, shares: 0 });
    const share = { holder, user, held: 0 };
    user.shares += 1;
    this.#shares.set(holder, share);
    return share;
  }

  #forgetIfIdle(share: Share): void {
    if (share.held > 0 || this.#wishes.has(share)) {
      return;
    }
    this.#shares.delete(share.holder);
    share.user.shares -= 1;
    if (share.user.shares === 0) {
      this.#users.delete(share.user.name);
    }
  }
}
