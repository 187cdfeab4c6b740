import { catalogPartition } from '../../../proto/partition-hash.ts';
import { type StorageAdapter, StorageError, type StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import type { ClusterRecord, Coordinator, RegistrationOutcome } from '../../cluster/coordinator.ts';
import type { PeerNetwork } from '../../cluster/peer-network.ts';
import type { ControllerSettings } from '../../core/controller/controller-view.ts';
import type { PartitionRecord } from '../../core/replica/partition-record.ts';
import type { StoreIdentity } from '../../core/replica/store-identity.ts';
import type { After, Clock } from '../time/clock.ts';
import { adoptedRecords, storedCluster } from './stored-cluster.ts';

/** Options of a node that belongs to a cluster. */
export interface ClusterOptions {
  readonly network: PeerNetwork;
  /** The address that other nodes use. */
  readonly address: string;
  /** A new cluster is created when this many nodes have registered. */
  readonly expectNodes: number;
  /** Returns the settings for a new cluster. */
  readonly birth: () => ClusterRecord;
  /** Settings for when this node is the controller; only tests change them. */
  readonly controller?: ControllerSettings | undefined;
}

/**
 * Pause between attempts to register a node name that is taken. The holder may be dead, with a session yet to expire.
 */
const takenAgainMs = 500;
const takenMs = 30_000;

/** The options that a node needs to take its place in a cluster. */
export interface NodeBasics {
  readonly name: string;
  readonly storage: StorageAdapter;
  /** Creates the client of the cluster coordinator. `partitions` returns the number of data partitions. */
  readonly coordinator: (name: string, identity: StorageIdentity, partitions: () => number) => Coordinator;
  /** The settings and network for joining a cluster. Undefined for a standalone node. */
  readonly cluster?: ClusterOptions;
  readonly clock: Clock;
}

/**
 * Registers the node and its store with the coordinator. Rejects with `in_use` if either belongs to another node. In
 * the result, `isDoubtful` means that the store got a new id because it may have lost data.
 */
export async function registerNode(
  { storageId, bootSequence, boots }: StorageIdentity,
  coordinator: Coordinator,
  { name, storage, cluster, clock, after }: NodeBasics & { readonly after: After },
) {
  let store: StoreIdentity = { storageId, bootSequence, boots, isNew: false };
  const address = cluster?.address ?? '';
  let deadline: number | undefined;
  for (;;) {
    const outcome = await new Promise<RegistrationOutcome>((resolve) => coordinator.register(store, address, resolve));
    switch (outcome.type) {
      case 'registered':
        return { incarnation: outcome.incarnation, storageId: store.storageId, isDoubtful: store.isNew ?? false };
      case 'newStorageId':
        store = { ...store, storageId: await storage.renewStorageId(), isNew: true };
        break;
      case 'foreignStore':
        throw new StorageError(
          'in_use',
          `The store is that of node ${outcome.node}: start it with --node ${outcome.node}, or give another --data.`,
        );
      case 'taken':
        deadline ??= clock.steady() + takenMs;
        if (clock.steady() >= deadline) {
          throw new StorageError('in_use', `A node at ${outcome.by.address} is called ${name}, too.`);
        }
        await new Promise<void>((resolve) => after(takenAgainMs, resolve));
    }
  }
}

export interface JoiningNode {
  readonly name: string;
  readonly storage: StorageAdapter;
  readonly identity: StorageIdentity;
  /** The store's data may be damaged or incomplete. */
  readonly isDoubtful: boolean;
  readonly coordinator: Coordinator;
  /** How many nodes are registered now. */
  readonly liveNodes: () => number;
  /** Resolves at the next event of the coordinator. */
  readonly news: () => Promise<void>;
}

/**
 * Joins the existing cluster, or creates one when enough nodes have registered. A store with data creates the cluster
 * from that data at once. Rejects with `StorageError` (`in_use`) if the store belongs to another cluster.
 */
export async function enterCluster(entry: JoiningNode, { expectNodes, birth }: ClusterOptions): Promise<ClusterRecord> {
  const { name, storage, identity, isDoubtful, coordinator, liveNodes, news } = entry;
  const stored = await storedCluster(storage, identity).catch((error) => {
    // A corrupt catalog in a doubtful store counts as empty, because its replicas are fetched again.
    if (isDoubtful && error instanceof StorageError && error.code === 'corrupt') return undefined;
    throw error;
  });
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

/**
 * Throws if the store has log entries but no metadata partition, which `storage copy` copies last. Only for a single
 * node, which has no peer to fetch the metadata from.
 */
export function refuseUnfinishedCopy({ partitions }: StorageIdentity): void {
  const isThere = partitions.some(({ partition, end }) => partition === catalogPartition && end > 0);
  if (isThere || partitions.every(({ end }) => end === 0)) return;
  throw new StorageError('invalid', 'The store is a copy that was not finished: run chasqui storage copy again.');
}
