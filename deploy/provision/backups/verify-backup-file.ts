import { createHash } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { readStoppedStore } from '../../../broker/admin/open-stopped-store.ts';
import { type VerifiedPartition, verifyStore } from '../../../broker/admin/verify-store.ts';
import { CatalogState } from '../../../broker/core/catalog/catalog-state.ts';
import {
  emptyMetadata,
  type MemberMetadata,
} from '../../../broker/core/cluster/recovery/member-metadata.ts';
import { PartitionLog } from '../../../broker/core/log/partition-log.ts';
import { storedLog } from '../../../broker/runtime/store/read-stored-log.ts';
import { heldReplicasOf, StoreMetadata } from '../../../broker/runtime/store/store-metadata.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';

/** The facts about one node's backup file that has no damage. */
export interface BackupFile {
  readonly node: string;
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
  /** A single node has a cluster id too. Undefined if no node has served from the store. */
  readonly cluster: { readonly id: string; readonly partitions: number } | undefined;
  readonly featureLevel: number;
  /** The store's knowledge of its cluster. It is blank for a single node. */
  readonly membership: MemberMetadata;
  /** The partitions of which the file has a replica. */
  readonly replicas: readonly number[];
}

export interface VerifyOptions {
  readonly signal: AbortSignal;
  /** Reports the number of verified partitions, and their total. */
  readonly onProgress: (done: number, of: number) => void;
}

/** Verifies a backup file as `chasqui storage verify` does. Rejects at the first damage. */
export async function verifyFile(
  node: string,
  path: string,
  { signal, onProgress }: VerifyOptions,
): Promise<BackupFile> {
  const store = `sqlite:${path}`;
  let done = 0;
  const onPartition = ({ damage }: VerifiedPartition, of: number) => {
    if (damage !== undefined) {
      throw new Error(damage);
    }
    done += 1;
    onProgress(done, of);
  };
  await verifyStore(store, onPartition, signal);

  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash, { signal });

  return readStoppedStore(store, async (storage, identity) => {
    const membership = (await StoreMetadata.ofMember(storage).read(identity)) ?? emptyMetadata;
    const catalog = await readCatalog(storage);
    return {
      node,
      path,
      bytes: statSync(path).size,
      sha256: hash.digest('hex'),
      cluster: membership.cluster ?? catalog.cluster,
      featureLevel: catalog.featureLevel,
      membership,
      replicas: heldReplicasOf(identity).map(({ partition }) => partition),
    };
  });
}

/** Applies the whole catalog log. A restore may also commit its uncommitted entries. */
async function readCatalog(storage: StorageAdapter): Promise<CatalogState> {
  const log = new PartitionLog(new CatalogState());
  const checkpoint = await storage.loadCheckpoint(catalogPartition, 'newest');
  if (checkpoint !== undefined) {
    log.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
  }

  const end = (await storage.readState(catalogPartition))?.end ?? 0;
  for await (const rows of storedLog(storage, catalogPartition, log.highWatermark, end)) {
    for (const { offset, bytes } of rows) {
      log.replay(offset, bytes);
    }
  }
  return log.state;
}
