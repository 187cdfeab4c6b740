import { type StorageAdapter, StorageError, type StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import type { ClusterRecord, Coordinator } from '../../cluster/coordinator.ts';
import type { PeerNetwork } from '../../cluster/peer-network.ts';
import type { ControllerSettings } from '../../core/controller/controller-view.ts';
import type { PartitionRecord } from '../../core/replica/partition-record.ts';
import { adoptedRecords, storedCluster } from './stored-cluster.ts';

/** A node that is one of several. */
export interface ClusterOptions {
  readonly network: PeerNetwork;
  /** Where the others reach this node. */
  readonly address: string;
  /** A new cluster is born when so many nodes live. */
  readonly expectNodes: number;
  /** What a new cluster is. */
  readonly birth: () => ClusterRecord;
  /** Settings for when this node is the controller; only tests change them. */
  readonly controller?: ControllerSettings | undefined;
}

export interface Entry {
  readonly name: string;
  readonly storage: StorageAdapter;
  readonly identity: StorageIdentity;
  /** What the store holds is not relied on any more. */
  readonly isDoubtful: boolean;
  readonly coordinator: Coordinator;
  /** How many nodes are registered now. */
  readonly liveNodes: () => number;
  /** Resolves with the next news of the coordinator. */
  readonly news: () => Promise<void>;
}

/**
 * Resolves with the cluster that there is, and waits for one. A store that holds a cluster of its own brings it along where
 * there is none yet; it never mixes with another one: rejects with `StorageError` (`in_use`).
 */
export async function enterCluster(entry: Entry, { expectNodes, birth }: ClusterOptions): Promise<ClusterRecord> {
  const { name, identity, coordinator, liveNodes, news } = entry;
  const stored = await ownCluster(entry);
  const create = (cluster: ClusterRecord, records: ReadonlyMap<number, PartitionRecord>) =>
    new Promise((resolve) => coordinator.createCluster(cluster, records, resolve));
  for (;;) {
    const cluster = await new Promise<ClusterRecord | undefined>((resolve) => coordinator.readCluster(resolve));
    if (cluster !== undefined) {
      if (stored === undefined || stored.id === cluster.id) return cluster;
      throw new StorageError('in_use', `The store belongs to cluster ${stored.id}, and this is ${cluster.id}.`);
    }
    if (stored !== undefined) {
      const adopted = { ...birth(), id: stored.id, partitions: stored.partitions };
      await create(adopted, adoptedRecords(adopted, name, identity));
    } else if (liveNodes() >= expectNodes) await create(birth(), new Map());
    else await news();
  }
}

/** Undefined also where that cannot be read any more, in a store that nobody relies on: its copies are fetched anew. */
async function ownCluster({ storage, identity, isDoubtful }: Entry): ReturnType<typeof storedCluster> {
  try {
    return await storedCluster(storage, identity);
  } catch (error) {
    const isDamaged = error instanceof StorageError && error.code === 'corrupt';
    if (!isDamaged || !isDoubtful) throw error;
    return undefined;
  }
}
