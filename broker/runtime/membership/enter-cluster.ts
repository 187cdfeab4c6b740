import { catalogPartition } from '../../../proto/partition-hash.ts';
import { type StorageAdapter, StorageError, type StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import type { ClusterRecord, Coordinator, RegistrationOutcome } from '../../cluster/coordinator.ts';
import type { PeerNetwork } from '../../cluster/peer-network.ts';
import type { ControllerSettings } from '../../core/controller/controller-view.ts';
import type { PartitionRecord } from '../../core/replica/partition-record.ts';
import type { StoreIdentity } from '../../core/replica/store-identity.ts';
import type { Clock } from '../time/clock.ts';
import type { After } from '../time/within-time.ts';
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

/** A name that is taken by another store is tried again: the process that had it may be dead, and its session not over yet. */
const takenAgainMs = 500;
const takenMs = 30_000;

export interface RegistrationTools {
  readonly name: string;
  /** Where the others reach this node; '' when there are none. */
  readonly address: string;
  readonly storage: StorageAdapter;
  readonly coordinator: Coordinator;
  readonly clock: Clock;
  readonly after: After;
}

export interface Registered {
  readonly incarnation: string;
  readonly storageId: string;
  /** The store has another id now: what it holds may be damaged, or less than was acknowledged from it. */
  readonly isDoubtful: boolean;
}

/** Makes the node and its store known. Rejects with `StorageError` (`in_use`) where either is not this node's. */
export async function registerNode(
  { storageId, bootSequence, boots }: StorageIdentity,
  tools: RegistrationTools,
): Promise<Registered> {
  let store: StoreIdentity = { storageId, bootSequence, boots, isNew: false };
  for (;;) {
    const outcome = await registration(store, tools);
    switch (outcome.type) {
      case 'registered':
        return { incarnation: outcome.incarnation, storageId: store.storageId, isDoubtful: store.isNew ?? false };
      case 'newStorageId':
        store = { ...store, storageId: await tools.storage.renewStorageId(), isNew: true };
        break;
      case 'foreignStore':
        throw new StorageError(
          'in_use',
          `The store is that of node ${outcome.node}: start it with --node ${outcome.node}, or give another --data.`,
        );
      case 'taken':
        throw new StorageError('in_use', `A node at ${outcome.by.address} is called ${tools.name}, too.`);
    }
  }
}

async function registration(
  store: StoreIdentity,
  { address, coordinator, clock, after }: RegistrationTools,
): Promise<RegistrationOutcome> {
  const deadline = clock.steady() + takenMs;
  for (;;) {
    const outcome = await new Promise<RegistrationOutcome>((resolve) => coordinator.register(store, address, resolve));
    if (outcome.type !== 'taken' || clock.steady() >= deadline) return outcome;
    await new Promise<void>((resolve) => after(takenAgainMs, resolve));
  }
}

export interface JoiningNode {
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
export async function enterCluster(entry: JoiningNode, { expectNodes, birth }: ClusterOptions): Promise<ClusterRecord> {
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
async function ownCluster({ storage, identity, isDoubtful }: JoiningNode): ReturnType<typeof storedCluster> {
  try {
    return await storedCluster(storage, identity);
  } catch (error) {
    const isDamaged = error instanceof StorageError && error.code === 'corrupt';
    if (!isDamaged || !isDoubtful) throw error;
    return undefined;
  }
}

/** Who copies a store copies the catalog last. In a cluster the others have it. */
export function refuseUnfinishedCopy({ partitions }: StorageIdentity): void {
  const isThere = partitions.some(({ partition, end }) => partition === catalogPartition && end > 0);
  if (isThere || partitions.every(({ end }) => end === 0)) return;
  throw new StorageError('invalid', 'The store is a copy that was not finished: run chasqui storage copy again.');
}
