import type { Cluster } from '../../../proto/http/cluster.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';

/** The partition that a call concerns, given directly or by a queue's name. */
export type PartitionRef = { readonly queue: string } | { readonly partition: number };

/**
 * The last known leader of each partition. Calling the leader saves a hop. A wrong guess is
 * harmless, because any node forwards.
 */
export class KnownLeaders {
  #partitionCount = 0;
  #names: ReadonlyMap<number, string> = new Map();

  learn({ partitionCount, partitions = [] }: Cluster): void {
    this.#partitionCount = partitionCount;
    this.#names = new Map(partitions.map(({ partition, leader }) => [partition, leader]));
  }

  nameOf(target: PartitionRef | undefined): string | undefined {
    if (target === undefined || this.#names.size === 0) {
      return undefined;
    }
    return this.#names.get(
      'queue' in target ? partitionOfQueue(target.queue, this.#partitionCount) : target.partition,
    );
  }
}
