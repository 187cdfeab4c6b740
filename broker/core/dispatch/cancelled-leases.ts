import type { Lease } from './lease.ts';
import type { LeaseClaim } from './lease-token.ts';

/** A lease, with the limits that it counts towards. */
export interface Place {
  readonly lease: Lease;
  /** The hash of the message's key, or 0. */
  readonly key: number;
  /** The rule of postponement that the message has matched. */
  readonly ruleId: number | undefined;
}

/**
 * The leases of a group's deleted messages whose jobs may still run. They count towards the limits
 * of the group, but not as leased messages.
 */
export class CancelledLeases {
  readonly #places = new Map<string, Place>();
  readonly #byKey = new Map<number, number>();
  readonly #byRule = new Map<number | undefined, number>();

  get size(): number {
    return this.#places.size;
  }

  places(): Iterable<Place> {
    return this.#places.values();
  }

  countOfKey(key: number): number {
    return this.#byKey.get(key) ?? 0;
  }

  countOfRule(ruleId: number): number {
    return this.#byRule.get(ruleId) ?? 0;
  }

  has(claim: LeaseClaim): boolean {
    return this.#places.has(idOf(claim));
  }

  add(place: Place): void {
    this.#places.set(idOf(place.lease), place);
    addTo(this.#byKey, place.key, 1);
    addTo(this.#byRule, place.ruleId, 1);
  }

  /** Frees the place of a lease. Returns the lease if it had one. */
  remove(claim: LeaseClaim): Lease | undefined {
    const place = this.#places.get(idOf(claim));
    if (place !== undefined) {
      this.#places.delete(idOf(claim));
      addTo(this.#byKey, place.key, -1);
      addTo(this.#byRule, place.ruleId, -1);
    }
    return place?.lease;
  }
}

const idOf = ({ offset, leaderEpoch, nonce }: LeaseClaim) => `${offset}/${leaderEpoch}/${nonce}`;

function addTo<Key>(counts: Map<Key, number>, key: Key, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) {
    counts.delete(key);
  } else {
    counts.set(key, count);
  }
}
