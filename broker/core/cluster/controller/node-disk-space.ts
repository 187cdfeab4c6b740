import { isLowOnSpace, lacksDiskSpace } from '../../../../proto/limits.ts';
import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { emergencyFloorBytes } from '../replica/partition-disk-space.ts';
import type { ControllerView } from './controller-view.ts';
import { isPaused, liveMembersOf } from './move-limiter.ts';
import type { NodeCapacity } from './place-replicas.ts';

/** For each purpose of a new replica: whether its node would keep enough free bytes. */
const leavesEnough = {
  balance: (freeBytes: number) => !isLowOnSpace(freeBytes),
  repair: (freeBytes: number) => !lacksDiskSpace(freeBytes),
  /** A partition that cannot commit may use half of a follower's minimum (rule 65). */
  urgentRepair: (freeBytes: number) => freeBytes >= emergencyFloorBytes,
};

type Purpose = keyof typeof leavesEnough;

/**
 * Tracks the space that each node has for new replicas, after the open and the planned moves to it
 * (docs/internals/replication.md, rule 68). Unknown space is unlimited, and an unknown size is
 * zero.
 */
export class NodeDiskSpace {
  readonly #freeBytes: Map<string, number>;
  readonly #view: ControllerView;

  constructor(view: ControllerView) {
    this.#freeBytes = new Map(view.freeBytes);
    this.#view = view;

    for (const [partition, { record }] of view.records) {
      for (const node of record.target ?? []) {
        if (!liveMembersOf(view, record).includes(node)) {
          this.#reserve(partition, node);
        }
      }
    }
  }

  capacityFor(purpose: Purpose): NodeCapacity {
    return {
      has: (partition, node) => this.#hasSpace(partition, node, purpose),
      reserve: (partition, node) => this.#reserve(partition, node),
    };
  }

  /** Whether a node has space for twice a replica. The replica grows while it is copied. */
  #hasSpace(partition: number, node: string, purpose: Purpose): boolean {
    if (isPaused(this.#view, partition, node)) {
      return false;
    }
    const freeBytes = this.#freeBytes.get(node);
    return (
      freeBytes === undefined || leavesEnough[purpose](freeBytes - 2 * this.#sizeOf(partition))
    );
  }

  #reserve(partition: number, node: string): void {
    const freeBytes = this.#freeBytes.get(node);
    if (freeBytes !== undefined) {
      this.#freeBytes.set(node, freeBytes - this.#sizeOf(partition));
    }
  }

  #sizeOf(partition: number): number {
    // Every node already follows the catalog.
    return partition === catalogPartition ? 0 : (this.#view.replicaBytes.get(partition) ?? 0);
  }
}
