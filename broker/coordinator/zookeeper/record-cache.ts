import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';

type Reading = Promise<VersionedRecord | undefined>;

/** Reads a partition's record from ZooKeeper, with a watch that calls `changed`. */
type WatchingRead = (partition: number, changed: () => void) => Reading;

/**
 * The partition records that have not changed since they were read
 * (docs/internals/replication.md, rule 55). A watch evicts a record when it changes. ZooKeeper
 * sends that notification before any later response, so the cache is as new as the last response.
 */
export class RecordCache {
  readonly #read: WatchingRead;
  readonly #readings = new Map<number, Reading>();
  /** One callback for each partition, so that repeated reads add no duplicate watches. */
  readonly #evictions = new Map<number, () => void>();

  constructor(read: WatchingRead) {
    this.#read = read;
  }

  /** Returns a partition's record, and reads it unless it is cached. */
  get(partition: number): Reading {
    return this.#readings.get(partition) ?? this.#load(partition);
  }

  /** Evicts all records. Call it whenever a notification may have been lost. */
  clear(): void {
    this.#readings.clear();
  }

  #load(partition: number): Reading {
    const evict = this.#evictions.getOrInsert(partition, () => this.#readings.delete(partition));
    const reading = this.#read(partition, evict);
    this.#readings.set(partition, reading);

    // A read that fails, or finds no znode, leaves no watch.
    reading.then((versioned) => versioned ?? evict(), evict);
    return reading;
  }
}
