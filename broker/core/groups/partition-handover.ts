import type { ILeases } from '../../../proto/log/protobuf-types.ts';
import type { DeliveryGroup } from './delivery-group.ts';

/** The state of a partition's hand-over from one leader to the next (lease-handover.ts). */
export class PartitionHandover {
  /** The groups that may have logged leases. */
  readonly groups = new Set<DeliveryGroup>();
  /** Whether the current leader has logged all its leases, and grants no more. */
  isComplete = false;
  /**
   * Whether the previous leader's hand-over was complete. Only a leader that has just applied its
   * first entry reads this, so no checkpoint stores it.
   */
  wasComplete = false;
  readonly #dirty: Set<number>;

  constructor(dirty: Set<number>) {
    this.#dirty = dirty;
  }

  /** Applies a `Leases` entry. One without a group only completes or withdraws the hand-over. */
  record(leases: ILeases, group: DeliveryGroup | undefined): void {
    this.isComplete = leases.isComplete === true;
    if (group !== undefined) {
      group.leaseHandover.record(leases);
      this.groups.add(group);
    }
  }

  /** Applies the first entry of a new leader. */
  takeOver(): void {
    this.wasComplete = this.isComplete;
    this.isComplete = false;

    for (const group of this.groups) {
      this.#dirty.add(group.id);
      group.leaseHandover.adopt();
      if (!group.leaseHandover.isPending) {
        this.groups.delete(group);
      }
    }
  }
}
