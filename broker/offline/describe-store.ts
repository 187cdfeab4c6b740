import type { StorageStats } from '../../storage-adapters/storage-adapter.ts';
import { storedCluster } from '../runtime/membership/stored-cluster.ts';
import { withExistingStore } from './with-existing-store.ts';

export interface StoreDescription extends StorageStats {
  readonly storageId: string;
  /** Of the cluster that it belongs to, if of one node; undefined: no node has ever served with it. */
  readonly cluster: string | undefined;
  /** Those that the cluster has, and those of which there is a copy here. */
  readonly partitions: number;
  readonly copies: number;
  /** In all logs, from the first that is complete. */
  readonly entries: number;
}

/** What the store of a stopped node is and holds. Rejects with `StorageError`. */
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
