import type { PartitionRecord, VersionedRecord } from '../../replica/partition-record.ts';
import { member, record } from '../../replica/test/replica-rig.ts';
import { type ClusterRecord, firstTimeline, type Timeline } from '../cluster-timeline.ts';
import type { OperatorFacts } from '../combine-store-reports.ts';
import { emptyMetadata, type MemberMetadata } from '../member-metadata.ts';
import type { CoordinatorView } from '../store-admission.ts';
import type { ReplicaContent, ReplicaReport, StoreReport } from '../store-report-types.ts';

export const cluster: ClusterRecord = { id: 'c1', partitions: 2, copies: 3, minInSync: 2 };
export const noFacts: OperatorFacts = { nodes: [], copies: 3, minInSync: 2 };

export const timelineOf = (id: string, changes: Partial<Timeline> = {}): Timeline => ({
  ...firstTimeline,
  id,
  recoveries: 1,
  ...changes,
});

/** A record of epoch 1 whose replicas are all in sync. The first one leads. */
export function recordOn(
  nodes: string[],
  changes: Partial<PartitionRecord> = {},
  version = 1,
): VersionedRecord {
  return {
    version,
    record: record({ leader: nodes[0], replicas: nodes, inSync: nodes.map(member), ...changes }),
  };
}

/**
 * Gives the catalog and both data partitions the same record, in the form that the member metadata
 * stores.
 */
export const everywhere = (versioned: VersionedRecord) => ({
  0: versioned,
  1: versioned,
  2: versioned,
});

export const recordMap = (records: MemberMetadata['records']) =>
  new Map(Object.entries(records).map(([partition, versioned]) => [Number(partition), versioned]));

/** The view of a coordinator that has no data, apart from `changes`. */
export const viewOf = (changes: Partial<CoordinatorView> = {}): CoordinatorView => ({
  cluster: undefined,
  history: firstTimeline,
  records: new Map(),
  nodes: new Map(),
  stores: new Map(),
  stamps: new Map(),
  request: undefined,
  announcements: [],
  ...changes,
});

export const contentOf = (changes: Partial<ReplicaContent> = {}): ReplicaContent => ({
  definitions: [],
  catalogApplied: 0,
  catalogSeen: 0,
  ...changes,
});

/** An intact replica. `starts` maps each leader epoch to its first offset. */
export function replicaOf(
  partition: number,
  end: number,
  starts: Readonly<Record<number, number>> = { 1: 0 },
  changes: Partial<ReplicaReport> = {},
): ReplicaReport {
  const epochs = Object.entries(starts).map(([epoch, startOffset]) => ({
    leaderEpoch: Number(epoch),
    startOffset,
  }));
  const lastEpoch = epochs.at(-1)?.leaderEpoch ?? 0;
  return {
    partition,
    end,
    epochs,
    lastEpoch,
    currentEpoch: lastEpoch,
    committed: 0,
    content: contentOf(),
    ...changes,
  };
}

/** The metadata of a member of a cluster of the nodes a, b and c. */
export const metadataOf = (
  node: string,
  changes: Partial<MemberMetadata> = {},
): MemberMetadata => ({
  ...emptyMetadata,
  place: 'zookeeper://zk/chasqui',
  cluster,
  node,
  storageId: `${node}-store`,
  bootSequence: 1,
  records: everywhere(recordOn(['a', 'b', 'c'])),
  token: `${node}-token`,
  ...changes,
});

/** The report of a member. Each partition that `copies` does not name has 10 entries of epoch 1. */
export function reportOf(
  node: string,
  replicas: ReplicaReport[] = [],
  metadata: Partial<MemberMetadata> = {},
): StoreReport {
  const all = [0, 1, 2].map(
    (partition) =>
      replicas.find((replica) => replica.partition === partition) ?? replicaOf(partition, 10),
  );
  return {
    node,
    storageId: `${node}-store`,
    note: metadataOf(node, metadata),
    cluster,
    copies: all,
  };
}

export function emptyReportOf(node: string): StoreReport {
  return { node, storageId: `${node}-new`, note: emptyMetadata, cluster: undefined, copies: [] };
}

/** The report of a store of an older release, which wrote no metadata. */
export function olderReleaseReportOf(node: string): StoreReport {
  return { ...reportOf(node), note: { ...emptyMetadata, place: '', token: `${node}-token` } };
}
