import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { isStaged } from '../groups/postponed-messages.ts';
import { DueHeap } from './due-heap.ts';
import type { LeaseTable } from './lease-table.ts';

/**
 * Keeps a group's staged messages from its dispatcher's readers. A reader that meets one leaves it
 * here, and goes on. When the rule's conditions allow it, the oldest are admitted. The readers then
 * pick them like any requeued message, so keys, priorities and limits need no code here.
 */
export class StagedGate {
  readonly #group: DeliveryGroup;
  readonly #leases: LeaseTable;
  /** The offsets that readers have left here. */
  readonly #stopped = new Set<number>();
  /**
   * The same offsets, oldest first, and some that were forgotten since. A key with a limit of
   * leases has a line of its own, by its hash.
   */
  readonly #lines = new Map<number, DueHeap>();
  /** The offsets that may be delivered, and are not leased yet. */
  readonly #admitted = new Set<number>();

  constructor(group: DeliveryGroup, leases: LeaseTable) {
    this.#group = group;
    this.#leases = leases;
  }

  /** Whether the gate keeps a message whose key may get a lease. */
  get hasAdmissible(): boolean {
    return this.#oldestKey(new Map()) !== undefined;
  }

  /** Whether a reader must pass over this unleased message. If so, the gate keeps it. */
  stops(offset: number): boolean {
    if (this.#stopped.has(offset)) {
      return true;
    }
    if (this.#admitted.has(offset) || !isStaged(this.#group, offset)) {
      return false;
    }

    this.#stopped.add(offset);
    const key = this.#leases.limitedKeyAt(offset);
    const line = this.#lines.get(key) ?? new DueHeap();
    line.add(offset, offset);
    this.#lines.set(key, line);
    return true;
  }

  /**
   * Admits up to `wanted` messages, until `allowed` are admitted in all. Returns their offsets, to
   * which the readers must go back.
   */
  admit(allowed: number, wanted: number): number[] {
    if (allowed > 0 && this.#admitted.size >= allowed) {
      this.#dropStaleAdmissions();
    }

    const offsets: number[] = [];
    const admittedOfKey = new Map<number, number>();
    while (offsets.length < wanted && this.#admitted.size < allowed) {
      const key = this.#oldestKey(admittedOfKey);
      if (key === undefined) {
        break;
      }

      const offset = this.#takeFirst(key);
      if (this.#stopped.delete(offset) && this.#isWaiting(offset)) {
        this.#admitted.add(offset);
        admittedOfKey.set(key, (admittedOfKey.get(key) ?? 0) + 1);
        offsets.push(offset);
      }
    }
    return offsets;
  }

  /** Ends the admission of a leased or put back message. Returns whether it had one. */
  endAdmission(offset: number): boolean {
    return this.#admitted.delete(offset);
  }

  /** Forgets a message whose state has changed. Returns whether the gate had stopped it. */
  forget(offset: number): boolean {
    return this.#stopped.delete(offset);
  }

  /** The key with the oldest message, among those that have room beside the newly admitted. */
  #oldestKey(admittedOfKey: ReadonlyMap<number, number>): number | undefined {
    let oldestKey: number | undefined;
    let oldest = Number.POSITIVE_INFINITY;
    for (const [key, { next }] of this.#lines) {
      if (next < oldest && this.#leases.roomOf(key) > (admittedOfKey.get(key) ?? 0)) {
        oldestKey = key;
        oldest = next;
      }
    }
    return oldestKey;
  }

  #takeFirst(key: number): number {
    const line = this.#lines.get(key)!;
    const offset = line.take(line.next)!;
    if (line.size === 0) {
      this.#lines.delete(key);
    }
    return offset;
  }

  #dropStaleAdmissions(): void {
    for (const offset of this.#admitted) {
      if (!this.#isWaiting(offset)) {
        this.#admitted.delete(offset);
      }
    }
  }

  #isWaiting(offset: number): boolean {
    return isStaged(this.#group, offset) && !this.#leases.has(offset);
  }
}
