import { openStorage } from '../../storage-adapters/open-storage.ts';
import type { StorageAdapter, StorageIdentity } from '../../storage-adapters/storage-adapter.ts';

/**
 * Opens the existing store of a stopped node while `body` runs. Weak durability is accepted: only a node refuses that.
 * Rejects with `StorageError`, for example `in_use` while a node runs.
 */
export async function withExistingStore<T>(
  url: string,
  body: (storage: StorageAdapter, identity: StorageIdentity) => Promise<T>,
): Promise<T> {
  const storage = openStorage(url, { mustExist: true, acceptWeakDurability: true });
  const identity = await storage.open();
  try {
    return await body(storage, identity);
  } finally {
    await storage.close();
  }
}
