import type { StorageStats } from '../../storage-adapters/storage-adapter.ts';
import { storedCluster } from '../runtime/membership/stored-cluster.ts';
import { withExistingStore } from './with-existing-store.ts';

export interface StoreDescription extends StorageStats {
  readonly storageId: string;
  /** The id of the store's cluster. A single node has one too. Undefined if no node has served from the store. */
  readonly cluster: string | undefined;
  /** The cluster's number of partitions. `copies` counts the replicas in this store. */
  readonly partitions: number;
  readonly copies: number;
  /** The number of entries from floor to end, summed over all partitions. */
  readonly entries: number;
}

/** Describes the store of a stopped node. Rejects with `StorageError`. */
export function describeStore(url: string): Promise<StoreDescription> {
  return withExistingStore(url, async (storage, identity) => {
    const cluster = await storedCluster(storage, identity);
    return {
      storageId: identity.storageId,
      cluster: cluster?.id,
      partitions: cluster?.partitions ?? 0,
      copies: identity.partitions.length,
      entries: identity.partitions.reduce((sum, { floor, end }) => sum + end - floor, 0),
      ...(await storage.stats()),
    };
  });
}
