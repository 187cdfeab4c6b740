import type { Coordinator } from '../../coordinator/coordinator.ts';
import { isRecoveryBetween } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';

/**
 * Minimum time between two lookups of a partition's leader at the coordinator. Callers in between
 * share the response.
 */
const refreshMs = 100;

/**
 * This node's cache of partition leaders. It may be stale: a node that no longer leads refuses the
 * call.
 */
export class LeaderCache {
  readonly #coordinator: Pick<Coordinator, 'read'>;
  readonly #now: () => number;
  readonly #records = new Map<number, VersionedRecord>();
  readonly #askedAt = new Map<number, number>();
  readonly #revivals = new Map<number, number>();
  /** Partition → callbacks that wait for its leader. */
  readonly #waiting = new Map<number, Set<() => void>>();

  constructor(coordinator: Pick<Coordinator, 'read'>, now: () => number) {
    this.#coordinator = coordinator;
    this.#now = now;
  }

  get all(): ReadonlyMap<number, VersionedRecord> {
    return this.#records;
  }

  of(partition: number): string | undefined {
    return this.#records.get(partition)?.record.leader;
  }

  record(partition: number): VersionedRecord | undefined {
    return this.#records.get(partition);
  }

  /**
   * The number of a partition's revivals that this process has learned of. When it rises, the
   * offsets that the process remembers may name other entries. Every other way back restarts the
   * node.
   */
  revivals(partition: number): number {
    return this.#revivals.get(partition) ?? 0;
  }

  learn(partition: number, versioned: VersionedRecord): void {
    const known = this.#records.get(partition);
    if (
      known !== undefined &&
      isRecoveryBetween(known.record.leaderEpoch, versioned.record.leaderEpoch)
    ) {
      this.#revivals.set(partition, this.revivals(partition) + 1);
    }
    if (known === undefined || versioned.version >= known.version) {
      this.#records.set(partition, versioned);
    }
    for (const checkAgain of this.#waiting.get(partition) ?? []) {
      checkAgain();
    }
  }

  /**
   * Asks the coordinator again for a partition's leader, because the cached one is wrong or
   * missing.
   */
  refresh(partition: number): void {
    if (this.#now() - (this.#askedAt.get(partition) ?? Number.NEGATIVE_INFINITY) < refreshMs) {
      return;
    }
    this.#askedAt.set(partition, this.#now());
    this.#coordinator.read(partition, false, (versioned) => {
      if (versioned !== undefined) {
        this.learn(partition, versioned);
      }
    });
  }

  /**
   * Wakes the callers that wait for a partition's leader, if this node now serves that partition.
   */
  stirred(isServing: (partition: number) => boolean): void {
    // This runs at every change and very many may wait, so the others stay asleep.
    for (const [partition, waiting] of this.#waiting) {
      if (isServing(partition)) {
        for (const checkAgain of waiting) {
          checkAgain();
        }
      }
    }
  }

  /**
   * Calls back whenever the partition's leader may have changed. Returns a function that
   * unsubscribes.
   */
  onChange(partition: number, callback: () => void): () => void {
    const waiting = this.#waiting.getOrInsertComputed(partition, () => new Set());
    waiting.add(callback);
    return () => {
      waiting.delete(callback);
      if (waiting.size === 0) {
        this.#waiting.delete(partition);
      }
    };
  }
}
