import { sumOf } from '../../proto/shared/sum.ts';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import { invalid } from '../../storage-adapters/partition-rules.ts';
import type { StorageAdapter, StorageIdentity } from '../../storage-adapters/storage-adapter.ts';
import { readStoredCluster } from '../runtime/membership/stored-cluster.ts';
import { findMove } from '../runtime/store/store-identity-guard.ts';
import { heldReplicasOf, markAsRolledBack } from '../runtime/store/store-metadata.ts';

type StoreUse<T> = (storage: StorageAdapter, identity: StorageIdentity) => Promise<T>;

/**
 * Opens the existing store of a stopped node while `body` runs. Weak durability is accepted: only a
 * node refuses that. Rejects with `StorageError`, for example `in_use` while a node runs.
 */
export async function withExistingStore<T>(
  url: string,
  body: StoreUse<T>,
  { readOnly = false } = {},
): Promise<T> {
  const storage = openStorage(url, { mustExist: true, acceptWeakDurability: true, readOnly });
  const identity = await storage.open();
  try {
    return await body(storage, identity);
  } finally {
    await storage.close();
  }
}

/**
 * Like `withExistingStore`, but the store stays unchanged. It may be a backup in a read-only
 * directory.
 */
export function readStoppedStore<T>(url: string, body: StoreUse<T>): Promise<T> {
  return withExistingStore(url, body, { readOnly: true });
}

/** The id of a stopped node's store, or undefined if the store cannot be read. */
export function readStorageId(url: string): Promise<string | undefined> {
  return readStoppedStore(url, async (_, { storageId }) => storageId).catch(() => undefined);
}

/** Rejects with `invalid` if the node of a data directory has newer data than this store. */
export async function refuseOutdatedStore(store: string, data: string): Promise<void> {
  const moved = await findMove(store, data, readStorageId);
  if (moved === undefined) {
    return;
  }
  throw invalid(
    `${moved.reason}. Name the current store with --store URL or --config FILE. To use the older one, start the node once with its --store and --accept-storage ${moved.code}.`,
  );
}

export type StoreDescription = Awaited<ReturnType<typeof describeStore>>;

/** Describes the store of a stopped node. Rejects with `StorageError`. */
export function describeStore(url: string) {
  return readStoppedStore(url, async (storage, identity) => {
    const cluster = await readStoredCluster(storage, identity);
    return {
      storageId: identity.storageId,
      /** A single node has a cluster id too. Undefined if no node has served from the store. */
      cluster: cluster?.id,
      /** The cluster's number of partitions. `copies` counts the replicas in this store. */
      partitions: cluster?.partitions ?? 0,
      copies: heldReplicasOf(identity).length,
      entries: sumOf(heldReplicasOf(identity), ({ floor, end }) => end - floor),
      ...(await storage.stats()),
    };
  });
}

export interface RenewedStore {
  readonly storageId: string;
  /** The previous storage id. */
  readonly before: string;
  /** The number of partition replicas in the store. */
  readonly copies: number;
}

/**
 * Gives a restored store a new id, so that other nodes no longer rely on writes that it may lack. A
 * single node begins a new timeline on it. The node must be stopped. Rejects with `StorageError`.
 */
export function renewStore(url: string): Promise<RenewedStore> {
  return withExistingStore(url, async (storage, identity) => {
    await markAsRolledBack(storage, identity);
    const storageId = await storage.renewStorageId();
    return { storageId, before: identity.storageId, copies: heldReplicasOf(identity).length };
  });
}
