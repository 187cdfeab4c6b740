import type { Coordinator } from '../../cluster/coordinator.ts';
import type { VersionedRecord } from '../../core/replica/partition-record.ts';

/** So long a look at the coordinator is not repeated, ms: whoever asks meanwhile shares its answer. */
const refreshMs = 100;

/** Who leads which partition, as far as this node has heard. A guess: whoever is asked knows whether it is right. */
export class Leaders {
  readonly #coordinator: Pick<Coordinator, 'read'>;
  readonly #now: () => number;
  readonly #records = new Map<number, VersionedRecord>();
  readonly #askedAt = new Map<number, number>();
  /** Partition → who waits for news of it. */
  readonly #waiting = new Map<number, Set<() => void>>();

  constructor(coordinator: Pick<Coordinator, 'read'>, now: () => number) {
    this.#coordinator = coordinator;
    this.#now = now;
  }

  of(partition: number): string | undefined {
    return this.#records.get(partition)?.record.leader;
  }

  record(partition: number): VersionedRecord | undefined {
    return this.#records.get(partition);
  }

  heard(partition: number, versioned: VersionedRecord): void {
    const known = this.#records.get(partition);
    if (known === undefined || versioned.version >= known.version) this.#records.set(partition, versioned);
    for (const lookAgain of this.#waiting.get(partition) ?? []) lookAgain();
  }

  /** What is known was wrong, or nothing is known. */
  refresh(partition: number): void {
    if (this.#now() - (this.#askedAt.get(partition) ?? Number.NEGATIVE_INFINITY) < refreshMs) return;
    this.#askedAt.set(partition, this.#now());
    this.#coordinator.read(partition, false, (versioned) => {
      if (versioned !== undefined) this.heard(partition, versioned);
    });
  }

  /** This node may serve by now what it was elected for. Very many may wait, and something changes all the time. */
  stirred(isServing: (partition: number) => boolean): void {
    for (const [partition, waiting] of this.#waiting) {
      if (isServing(partition)) for (const lookAgain of waiting) lookAgain();
    }
  }

  /** Calls back with all news of this partition until it is called off, with the function that is returned. */
  onChange(partition: number, callback: () => void): () => void {
    const waiting = this.#waiting.get(partition) ?? new Set();
    this.#waiting.set(partition, waiting);
    waiting.add(callback);
    return () => {
      waiting.delete(callback);
      if (waiting.size === 0) this.#waiting.delete(partition);
    };
  }
}
