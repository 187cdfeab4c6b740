import {
  type SeenLoss,
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import type {
  ClusterRecord,
  Coordinator,
  RegistrationOutcome,
} from '../../coordinator/coordinator.ts';
import type { ControllerSettings } from '../../core/cluster/controller/controller-view.ts';
import type { Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { StoreIdentity } from '../../core/cluster/replica/check-store-identity.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { ReplicaSettings } from '../../core/cluster/replica/replica-settings.ts';
import type { EventLog } from '../events/event-log.ts';
import {
  type AdmissionSettings,
  type ClusterAdmission,
  RecordsDistrusted,
  storeOfAnotherNode,
} from '../recovery/cluster-admission.ts';
import type { MemberStore } from '../recovery/store-with-member-metadata.ts';
import { type After, type Clock, sleepOn } from '../time/clock.ts';
import type { NodeClock } from '../time/node-clock.ts';
import { ClusterFull } from './node-limit.ts';
import { adoptedRecords } from './stored-cluster.ts';

/** Options of a node that belongs to a cluster. */
export interface ClusterOptions extends AdmissionSettings {
  /** The node's clock, which the clocks of its peers confirm or correct. */
  readonly clock: NodeClock;
  /** A new cluster is created when this many nodes have registered. */
  readonly expectNodes: number;
  /** How long the node keeps a replica that has moved to other nodes. */
  readonly keepMovedReplicasMs: number;
  /** Returns the settings for a new cluster. */
  readonly newCluster: () => ClusterRecord;
  /** The settings for a new cluster that the operator gave, without defaults. */
  readonly given?: Readonly<Record<'copies' | 'minInSync', number | undefined>> | undefined;
  /** Settings for when this node is the controller; only tests change them. */
  readonly controller?: ControllerSettings | undefined;
  /** Settings for this node's replicas; only tests change them. */
  readonly replica?: ReplicaSettings | undefined;
  /**
   * Set if the last process stopped because its store failed. Called once the store has a new id.
   */
  readonly forgetFailure?: (() => Promise<void>) | undefined;
}

/**
 * Delay between attempts to register a node name that is taken. The holder may be dead, with a
 * session yet to expire.
 */
const takenAgainMs = 500;
const takenMs = 30_000;

/** The options that a node needs to join a cluster. */
export interface BaseNodeOptions {
  readonly name: string;
  readonly storage: StorageAdapter;
  /**
   * Creates the client of the cluster coordinator. `partitions` returns the number of data
   * partitions.
   */
  readonly coordinator: (
    name: string,
    identity: StorageIdentity,
    partitions: () => number,
  ) => Coordinator;
  /** The settings and network for joining a cluster. Undefined for a standalone node. */
  readonly cluster?: ClusterOptions;
  readonly clock: Clock;
  /**
   * Throws unless the operator has given `code`, to start a member of a cluster as a single node.
   */
  readonly acceptAlone?: ((reason: string, code: string) => void) | undefined;
  /** Throws unless the operator has accepted the loss that a single node's store records. */
  readonly acceptLoss?: ((loss: SeenLoss) => void) | undefined;
  /**
   * Whether the operator has accepted a single node's failed store, which may have lost entries.
   */
  readonly isStoreAccepted?: boolean | undefined;
}

/**
 * Registers the node and its store with the coordinator. Rejects with `in_use` if either belongs to
 * another node, or with `ClusterFull`. `renew` gives the store a new id, because it may have lost
 * data.
 */
export async function registerNode(
  opened: StoreIdentity,
  coordinator: Coordinator,
  { name, cluster, clock, after }: BaseNodeOptions & { readonly after: After },
  renew: () => Promise<string>,
) {
  let store = opened;
  const address = cluster?.address ?? '';
  let deadline: number | undefined;
  for (;;) {
    const outcome = await new Promise<RegistrationOutcome>((resolve) =>
      coordinator.register(store, address, resolve),
    );
    switch (outcome.type) {
      case 'registered':
        return { incarnation: outcome.incarnation, storageId: store.storageId };
      case 'newStorageId':
        store = { ...store, storageId: await renew(), isNew: true };
        break;
      case 'foreignStore':
        throw storeOfAnotherNode(outcome.node);
      case 'full':
        throw new ClusterFull(name);
      case 'taken':
        deadline ??= clock.steady() + takenMs;
        if (clock.steady() >= deadline) {
          throw new StorageError(
            'in_use',
            `A node at ${outcome.by.address} is called ${name}, too.`,
          );
        }
        await sleepOn(after, takenAgainMs);
    }
  }
}

export interface JoiningNode {
  readonly name: string;
  readonly store: MemberStore;
  readonly admission: ClusterAdmission;
  readonly coordinator: Coordinator;
  readonly events: Pick<EventLog, 'record'>;
  /** How many nodes are registered now. */
  readonly liveNodes: () => number;
  /** Resolves at the next event of the coordinator. */
  readonly news: () => Promise<void>;
}

/**
 * Joins the existing cluster, or creates one when enough nodes have registered. The store of a
 * single node creates the cluster from its data at once. A member's store never does
 * (docs/internals/replication.md, rule 31).
 */
export async function joinCluster(
  entry: JoiningNode,
  { expectNodes, newCluster, given }: ClusterOptions,
): Promise<ClusterRecord> {
  const { name, store, admission, coordinator, events, liveNodes, news } = entry;
  const create = async (
    cluster: ClusterRecord,
    records: Map<number, PartitionRecord>,
    history?: Timeline,
  ) => {
    const outcome = await new Promise((resolve) =>
      coordinator.createCluster(cluster, records, resolve, history),
    );
    if (outcome === 'done') {
      events.record('cluster_founded', { source: history ? 'its own store' : 'empty stores' });
    }
  };
  const warnIgnored = (option: string, wanted: number | undefined, used: number) => {
    if (wanted !== undefined && wanted !== used) {
      events.record('option_ignored', { option, wanted, used });
    }
  };
  for (;;) {
    const cluster = await new Promise<ClusterRecord | undefined>((resolve) =>
      coordinator.readCluster(resolve),
    );
    if (cluster !== undefined) {
      warnIgnored('--copies', given?.copies, cluster.copies);
      warnIgnored('--min-in-sync', given?.minInSync, cluster.minInSync);
      return cluster;
    }
    if (store.metadata.place !== undefined) {
      throw new RecordsDistrusted();
    }
    if (store.replicas.length > 0 && store.cluster !== undefined) {
      const adopted = {
        ...newCluster(),
        id: store.cluster.id,
        partitions: store.cluster.partitions,
      };
      const identity = { storageId: store.storageId, partitions: store.replicas };
      await create(
        adopted,
        adoptedRecords(adopted, name, identity),
        await admission.beginTimeline(),
      );
    } else if (liveNodes() >= expectNodes) {
      await create(newCluster(), new Map());
    } else {
      await news();
    }
  }
}
