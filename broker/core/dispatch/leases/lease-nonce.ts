// A store that goes back in time gives out its offsets again, and perhaps its epochs and group ids
// too. So a lease's nonce also has a stamp of the things that do not repeat: when the message was
// published, and its group created.
//
//   nonce = 2^52 + stamp × 2^20 + the leader's count of leases, modulo 2^20
//
// Releases before 0.3.0 only counted, from 1. They accept any nonce, so their tokens and ours have
// the same form.
import type { GroupDefinition } from '../../groups/group-definition.ts';
import type { LeaseClaim } from './lease-token.ts';

const firstStamped = 2 ** 52;
const counts = 2 ** 20;

type Group = Pick<GroupDefinition, 'createdAt'>;

/**
 * A 32-bit number that differs for messages of one group that were published within 49 days of each
 * other.
 */
function stampOf({ createdAt }: Group, publishedAt: number): number {
  return (publishedAt + Math.imul(createdAt, 0x9e3779b1)) >>> 0;
}

/** Builds the nonce of a leader's lease number `count`. */
export function leaseNonce(group: Group, publishedAt: number, count: number): number {
  return firstStamped + stampOf(group, publishedAt) * counts + (count % counts);
}

/**
 * Whether a nonce was made for this message. Undefined if it is from an older release, and has no
 * stamp.
 */
export function isNonceOf(nonce: number, group: Group, publishedAt: number): boolean | undefined {
  if (nonce < firstStamped) {
    return undefined;
  }
  return Math.floor((nonce - firstStamped) / counts) === stampOf(group, publishedAt);
}

/** Whether two leases of one offset are the same delivery. */
export function isSameLease(one: LeaseClaim, other: LeaseClaim): boolean {
  return (
    one.nonce === other.nonce &&
    one.leaderEpoch === other.leaderEpoch &&
    one.attempt === other.attempt
  );
}

/** Numbers the leases of one leader. */
export class LeaseCounter {
  #count: number | undefined;

  next(now: number): number {
    // The count starts from the time, because a store that went back unnoticed repeats this epoch.
    this.#count = (this.#count ?? Math.floor(now)) + 1;
    return this.#count;
  }
}
