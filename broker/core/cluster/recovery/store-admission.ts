import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { compareLogs, type LogReport } from '../controller/elect-leader.ts';
import type { RegisteredStore } from '../replica/check-store-identity.ts';
import type { VersionedRecord } from '../replica/partition-record.ts';
import type { ClusterRecord, PartitionRevival, Timeline } from './cluster-timeline.ts';
import { isRestored, type MemberMetadata } from './member-metadata.ts';

/**
 * The reason why a node may not use the coordinator's records.
 * - `missing`: there is no cluster, and the store was a member of one.
 * - `older`: the store has seen newer records.
 * - `foreign`: the records belong to another cluster.
 * - `leftOut`: the store belongs to another timeline of this cluster, or was restored from before a
 *   revival.
 * - `othersWait`: there is no cluster, and members of one wait for it.
 * - `recovering`: an operator has asked all nodes to stop and report.
 */
export type WaitReason = 'missing' | 'older' | 'foreign' | 'leftOut' | 'othersWait' | 'recovering';

/** An operator's request that the nodes report their stores. */
export interface RecoveryRequest {
  readonly id: string;
  /**
   * The partitions to revive. Undefined for a recovery of the whole cluster, which stops every
   * node.
   */
  readonly partitions?: readonly number[] | undefined;
}

/** A node's sign of life to `cluster recover`. */
export interface NodeAnnouncement {
  readonly node: string;
  /** Undefined if the node has joined the cluster. */
  readonly reason?: WaitReason | undefined;
  /**
   * The id of the request that the node's report responds to. Undefined while it has not reported.
   */
  readonly answered?: string | undefined;
}

/** The coordinator's state, no older than the call that read it. */
export interface CoordinatorView {
  readonly cluster: ClusterRecord | undefined;
  readonly history: Timeline;
  readonly records: ReadonlyMap<number, VersionedRecord>;
  /** The registered processes, by node name. */
  readonly nodes: ReadonlyMap<string, { readonly storageId: string; readonly address: string }>;
  /** The store that each node last registered with. */
  readonly stores: ReadonlyMap<string, RegisteredStore | undefined>;
  readonly stamps: ReadonlyMap<string, number>;
  readonly request: RecoveryRequest | undefined;
  readonly announcements: readonly NodeAnnouncement[];
}

export interface StoredLogEnd extends LogReport {
  readonly partition: number;
  /** The highest epoch that the replica has accepted. */
  readonly currentEpoch: number;
}

/** The facts about a store that decide whether it may join. */
export interface JudgedStore {
  readonly storageId: string;
  readonly note: MemberMetadata;
  /** Undefined if the store is empty, or its catalog cannot be read. */
  readonly clusterId: string | undefined;
  readonly logs: readonly StoredLogEnd[];
}

/**
 * The next step of a node with its store.
 * - `adopt`: the store took part in the last recovery, and must apply its changes first.
 * - `keepAside`: the store must first give up its old replicas of revived partitions.
 */
export type StoreVerdict = 'join' | 'adopt' | 'keepAside' | WaitReason;

/**
 * Decides whether a store may use the coordinator's records (docs/internals/replication.md, rules
 * 31 to 33, 37 and 39).
 */
export function judgeStore(store: JudgedStore, view: CoordinatorView): StoreVerdict {
  const verdict =
    view.cluster === undefined ? judgeWithoutCluster(store, view) : judgeRecords(store, view);
  const isStopped = view.request !== undefined && view.request.partitions === undefined;
  return isStopped && isAccepted(verdict) ? 'recovering' : verdict;
}

/** Whether the coordinator's records fit the store, so that its node joins without a recovery. */
export const isAccepted = (verdict: StoreVerdict): boolean =>
  verdict === 'join' || verdict === 'keepAside';

function judgeWithoutCluster(
  { note }: JudgedStore,
  { announcements }: CoordinatorView,
): 'join' | WaitReason {
  if (note.place !== undefined) {
    return 'missing';
  }
  return announcements.some(({ reason }) => reason === 'missing') ? 'othersWait' : 'join';
}

function judgeRecords(store: JudgedStore, view: CoordinatorView): StoreVerdict {
  const { note, logs, clusterId } = store;
  const { cluster, history: timeline } = view;
  if (clusterId !== undefined && clusterId !== cluster?.id) {
    return 'foreign';
  }
  if (note.history.id !== timeline.id) {
    if (logs.length === 0) {
      return 'join';
    }
    if (timeline.stores.some(({ token }) => token === note.token)) {
      return 'adopt';
    }
    return note.history.recoveries > timeline.recoveries ? 'older' : 'leftOut';
  }
  if (hasSeenNewerRecords(store, view)) {
    return 'older';
  }
  if (staleReplicasOf(store, timeline.revivals).length === 0) {
    return 'join';
  }
  // If the whole cluster was restored, its recovery may need these replicas.
  return isRestored({ ...store, copies: logs }) && isLost(catalogPartition, view)
    ? 'leftOut'
    : 'keepAside';
}

/** Whether a partition has no registered in-sync replica, and so cannot get a leader. */
export function isLost(partition: number, { records, nodes }: CoordinatorView): boolean {
  const { inSync } = records.get(partition)?.record ?? {};
  return inSync?.every(({ node, storageId }) => nodes.get(node)?.storageId !== storageId) ?? false;
}

function hasSeenNewerRecords(
  { note, logs }: JudgedStore,
  { records, stamps }: CoordinatorView,
): boolean {
  const versionOf = (partition: number) => records.get(partition)?.version ?? 0;
  const epochOf = (partition: number) => records.get(partition)?.record.leaderEpoch ?? 0;
  return (
    note.stamp > (stamps.get(note.node) ?? 0) ||
    Object.entries(note.records).some(
      ([partition, { version }]) => version > versionOf(Number(partition)),
    ) ||
    logs.some(({ partition, currentEpoch }) => currentEpoch > epochOf(partition))
  );
}

/**
 * The partitions of which a store holds an old replica: they were revived without it, from a
 * shorter or older log (docs/internals/replication.md, rule 39).
 */
export function staleReplicasOf(
  store: Pick<JudgedStore, 'storageId' | 'logs'>,
  revivals: readonly PartitionRevival[],
): number[] {
  const missed = revivals.filter(({ stores }) => !stores.includes(store.storageId));
  const isOld = (own: StoredLogEnd) =>
    missed.some(
      ({ leaderEpoch, logs }) =>
        own.lastEpoch < leaderEpoch &&
        logs.some((winner) => winner.partition === own.partition && compareLogs(own, winner) > 0),
    );
  return store.logs.filter(isOld).map(({ partition }) => partition);
}
