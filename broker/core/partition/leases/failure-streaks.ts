import type { Lease } from '../../dispatch/leases/lease.ts';
import { isSameLease } from '../../dispatch/leases/lease-nonce.ts';
import type { LeaseClaim } from '../../dispatch/leases/lease-token.ts';

/**
 * Why a delivery failed. `lost`: the lease ran out. `temporaryNack`: the consumer asked for a retry
 * that counts no attempt.
 */
type End = 'lost' | 'temporaryNack';
type Message = Pick<LeaseClaim, 'group' | 'offset'>;
/** A lease that ran out, and the end of the log at that time. */
type Expired = { readonly lease: Lease; readonly at: number };

/**
 * The most messages for which repeated lease expiries or temporary nacks are counted. The oldest is
 * evicted first.
 */
const rememberedMax = 10_000;

/**
 * Counts a message's lease expiries or temporary nacks in a row, and keeps the expired lease for a
 * late ack. Both are in the leader's memory only, so a new leader starts with nothing.
 */
export class FailureStreaks {
  readonly #ends = new Map<
    string,
    { readonly end: End; readonly times: number; expired: Expired | undefined }
  >();

  /**
   * Counts a lease expiry or temporary nack of a message, and returns how many of that kind came in
   * a row.
   */
  add(message: Message, end: End, expired?: Expired): number {
    const times = this.#times(message, end) + 1;
    this.forget(message);
    this.#ends.set(keyOf(message), { end, times, expired });
    if (this.#ends.size > rememberedMax) {
      this.#ends.delete(this.#ends.keys().next().value!);
    }
    return times;
  }

  /**
   * Resets a message's count of consecutive lease expiries or temporary nacks, after any other
   * outcome.
   */
  forget(message: Message): void {
    if (this.#ends.size > 0) {
      this.#ends.delete(keyOf(message));
    }
  }

  /**
   * Records a message's redelivery, which rules out a late ack. Returns how often in a row its
   * lease ran out.
   */
  redelivered(message: Message): number {
    const last = this.#ends.size === 0 ? undefined : this.#ends.get(keyOf(message));
    if (last?.end !== 'lost') {
      return 0;
    }
    last.expired = undefined;
    return last.times;
  }

  /** The expired lease of this token, unless its message was delivered again. */
  expired(claim: LeaseClaim): Expired | undefined {
    const expired = this.#ends.get(keyOf(claim))?.expired;
    return expired && isSameLease(expired.lease, claim) ? expired : undefined;
  }

  /** Whether the message's last delivery ended with a temporary nack. */
  wasTemporaryNack(message: Message): boolean {
    return this.#ends.size > 0 && this.#times(message, 'temporaryNack') > 0;
  }

  #times(message: Message, end: End): number {
    const last = this.#ends.get(keyOf(message));
    return last?.end === end ? last.times : 0;
  }
}

const keyOf = ({ group, offset }: Message): string => `${group}/${offset}`;
