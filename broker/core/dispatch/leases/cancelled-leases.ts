import type { TableRow } from '../../packed/sorted-table.ts';
import type { Lease } from './lease.ts';
import type { LeaseClaim } from './lease-token.ts';

/** A lease, with the limits that it counts towards. */
export interface LeaseSlot {
  readonly lease: Lease;
  /** The hash of the message's key, or 0. */
  readonly key: number;
  /** The rule of postponement that the message has matched. */
  readonly ruleId: number | undefined;
  /** The hash of the job's unique id. No job with that id starts while the slot is kept. */
  readonly idHash: TableRow | undefined;
}

/**
 * The leases of a group's deleted messages whose jobs may still run. They count towards the limits
 * of the group, but not as leased messages.
 */
export class CancelledLeases {
  readonly #slots = new Map<string, LeaseSlot>();
  readonly #byKey = new Map<number, number>();
  readonly #byRule = new Map<number | undefined, number>();
  readonly #byIdHash = new Map<string | undefined, number>();

  get size(): number {
    return this.#slots.size;
  }

  slots(): Iterable<LeaseSlot> {
    return this.#slots.values();
  }

  countOfKey(key: number): number {
    return this.#byKey.get(key) ?? 0;
  }

  countOfRule(ruleId: number): number {
    return this.#byRule.get(ruleId) ?? 0;
  }

  hasIdHash(idHash: TableRow): boolean {
    return this.#byIdHash.has(idHash.join());
  }

  has(claim: LeaseClaim): boolean {
    return this.#slots.has(idOf(claim));
  }

  add(slot: LeaseSlot): void {
    this.#slots.set(idOf(slot.lease), slot);
    this.#count(slot, 1);
  }

  /** Frees the slot of a lease. Returns the slot if the lease had one. */
  remove(claim: LeaseClaim): LeaseSlot | undefined {
    const slot = this.#slots.get(idOf(claim));
    if (slot !== undefined) {
      this.#slots.delete(idOf(claim));
      this.#count(slot, -1);
    }
    return slot;
  }

  #count({ key, ruleId, idHash }: LeaseSlot, change: number): void {
    addTo(this.#byKey, key, change);
    addTo(this.#byRule, ruleId, change);
    addTo(this.#byIdHash, idHash?.join(), change);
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
