import { withExistingStore } from './with-existing-store.ts';

export interface RenewedStore {
  readonly storageId: string;
  /** The previous storage id. */
  readonly before: string;
  /** The number of partition replicas in the store. */
  readonly copies: number;
}

/**
 * Gives a restored store a new id, so that other nodes no longer rely on writes that it may lack. The node must be
 * stopped. Rejects with `StorageError`.
 */
export function renewStore(url: string): Promise<RenewedStore> {
  return withExistingStore(url, async (storage, { storageId: before, partitions }) => ({
    storageId: await storage.renewStorageId(),
    before,
    copies: partitions.length,
  }));
}
