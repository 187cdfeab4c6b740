import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { StorageAdapter, StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import type { ClusterRecord as SharedCluster } from '../../coordinator/coordinator.ts';
import type { ClusterIdentity } from '../../core/catalog/catalog-contents.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import { PartitionLog } from '../../core/log/partition-log.ts';
import { storedLog } from '../store/read-stored-log.ts';

const readLimit = { rows: 1_000, bytes: 4 * 1024 * 1024 };

/** Reads from a store's catalog which cluster it belongs to; undefined for an empty store. */
export async function readStoredCluster(
  storage: StorageAdapter,
  { partitions }: StorageIdentity,
): Promise<ClusterIdentity | undefined> {
  const state = partitions.find(({ partition }) => partition === catalogPartition);
  if (state === undefined) {
    return undefined;
  }
  const checkpoint = await storage.loadCheckpoint(catalogPartition, 'newest');
  if (checkpoint !== undefined) {
    const replica = new PartitionLog(new CatalogState());
    replica.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
    if (replica.state.cluster !== undefined) {
      return replica.state.cluster;
    }
  }
  // The entry that defines the cluster is among the first ones.
  for await (const rows of storedLog(
    storage,
    catalogPartition,
    checkpoint?.offset ?? 0,
    state.end,
    readLimit,
  )) {
    for (const { offset, bytes } of rows) {
      const entry = Entry.decode(bytes);
      if (!entry.clusterDefined) {
        continue;
      }
      const state = new CatalogState();
      state.apply(offset, entry);
      return state.cluster;
    }
  }
  return undefined;
}

/**
 * Builds the partition assignments for a single node that becomes a cluster. It has the only
 * replica of everything, so `minInSync` starts at 1 and rises as other nodes catch up
 * (docs/internals/replication.md, rule 19).
 */
export function adoptedRecords(
  { partitions, minInSync }: SharedCluster,
  node: string,
  { storageId, partitions: stored }: Pick<StorageIdentity, 'storageId' | 'partitions'>,
): Map<number, PartitionRecord> {
  const records = new Map<number, PartitionRecord>();
  for (let partition = 0; partition <= partitions; partition++) {
    records.set(partition, {
      leader: undefined,
      leaderIncarnation: undefined,
      leaderEpoch: stored.find((state) => state.partition === partition)?.currentEpoch ?? 0,
      inSync: [{ node, storageId }],
      replicas: [node],
      target: undefined,
      minInSync: 1,
      minInSyncWanted: minInSync,
      nonce: `adopted by ${node}`,
    });
  }
  return records;
}
