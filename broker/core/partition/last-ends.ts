import type { LeaseClaim } from '../dispatch/lease-token.ts';

/** Why a delivery failed. `lost`: the lease ran out. `postponed`: the consumer sent a temporary nack. */
type End = 'lost' | 'postponed';
type Message = Pick<LeaseClaim, 'group' | 'offset'>;

/** The most messages for which repeated lease expiries or temporary nacks are counted. The oldest is evicted first. */
const rememberedMax = 10_000;

/**
 * Counts how often in a row a message's lease ran out or its consumer postponed it. The counts are in the leader's
 * memory only, so a new leader starts at 0.
 */
export class LastEnds {
  readonly #ends = new Map<string, { readonly end: End; readonly times: number }>();

  /** Counts a lease expiry or temporary nack of a message, and returns how many of that kind came in a row. */
  add(message: Message, end: End): number {
    const times = this.#times(message, end) + 1;
    this.forget(message);
    this.#ends.set(keyOf(message), { end, times });
    if (this.#ends.size > rememberedMax) this.#ends.delete(this.#ends.keys().next().value!);
    return times;
  }

  /** Resets a message's count of consecutive lease expiries or temporary nacks, after any other outcome. */
  forget(message: Message): void {
    if (this.#ends.size > 0) this.#ends.delete(keyOf(message));
  }

  /** The number of consecutive times that the message's lease ran out. */
  lost(message: Message): number {
    return this.#ends.size === 0 ? 0 : this.#times(message, 'lost');
  }

  /** Whether the message's last delivery ended with a temporary nack. */
  isPostponed(message: Message): boolean {
    return this.#ends.size > 0 && this.#times(message, 'postponed') > 0;
  }

  #times(message: Message, end: End): number {
    const last = this.#ends.get(keyOf(message));
    return last?.end === end ? last.times : 0;
  }
}

const keyOf = ({ group, offset }: Message): string => `${group}/${offset}`;
