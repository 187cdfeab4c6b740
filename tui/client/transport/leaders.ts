import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { parseNodeAddress } from './node-address.ts';

/** The partition that a call concerns, given directly or by a queue's name. */
export type Place = { readonly queue: string } | { readonly partition: number };

/** Partition leaders as reported by a node. */
export interface ReportedLeaders {
  readonly partitionCount: number;
  /** Partition → the address of the node that leads it. */
  readonly addresses: ReadonlyMap<number, string>;
}

/**
 * The last known leader of each partition. Calling the leader saves a hop. A wrong guess is
 * harmless, because any node forwards.
 */
export class Leaders {
  #partitionCount = 0;
  #urls: ReadonlyMap<number, string> = new Map();

  learn({ partitionCount, addresses }: ReportedLeaders): void {
    const known = [...addresses].map(
      ([partition, address]) => [partition, parseNodeAddress(address)?.url] as const,
    );
    this.#partitionCount = partitionCount;
    this.#urls = new Map(known.filter((one): one is [number, string] => one[1] !== undefined));
  }

  urlOf(place: Place | undefined): string | undefined {
    if (place === undefined || this.#urls.size === 0) {
      return undefined;
    }
    return this.#urls.get(
      'queue' in place ? partitionOfQueue(place.queue, this.#partitionCount) : place.partition,
    );
  }
}
