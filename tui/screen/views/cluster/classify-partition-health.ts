import type { Cluster } from '../../../../proto/http/cluster.ts';
import { partitionProblemOf } from '../../../../proto/shared/diagnosis/cluster/replica-causes.ts';
import type { ReportedNode } from '../../../operations/cluster/cluster-report.ts';
import { replicaSyncState } from '../../../operations/cluster/replica-placement-text.ts';

export type ClusterNode = ReportedNode;
export type ClusterPartition = Cluster['partitions'][number];

export const isStandalone = ({ coordinator }: Cluster): boolean => coordinator === 'standalone';

export const isNodeLive = ({ nodes }: Cluster, name: string): boolean =>
  nodes.some((node) => node.name === name && (node.live || node.intermittent));

/** The problems that a partition can have, worst first. With the first two it refuses messages. */
const partitionTroubles = [
  'without a leader',
  'below min in sync',
  'missing a replica',
  'moving',
] as const;
export type PartitionTrouble = (typeof partitionTroubles)[number];

/**
 * Counts the replicas that are in sync. A replica on a node that is down is missing before its
 * leader has noticed.
 */
export const inSyncReplicas = (cluster: Cluster, { replicas }: ClusterPartition): number =>
  replicas.filter(({ inSync, node }) => inSync && isNodeLive(cluster, node)).length;

/** A partition's worst problem. */
export function troubleOf(
  cluster: Cluster,
  partition: ClusterPartition,
): PartitionTrouble | undefined {
  const lack = partitionProblemOf(partition, inSyncReplicas(cluster, partition), cluster.copies);
  return lack ?? (partition.target && 'moving');
}

/** Groups the partitions by their worst problem, worst first. Healthy partitions are left out. */
export function partitionsByTrouble(cluster: Cluster): [PartitionTrouble, ClusterPartition[]][] {
  const groups = Map.groupBy(cluster.partitions, (partition) => troubleOf(cluster, partition));
  return partitionTroubles
    .filter((trouble) => groups.has(trouble))
    .map((trouble) => [trouble, groups.get(trouble)!]);
}

/** The nodes that could take over as the leader of a partition. */
export function possibleLeaders({ nodes }: Cluster, partition: ClusterPartition): string[] {
  return nodes
    .filter((node) => !node.draining && replicaSyncState(partition, node) === 'in sync')
    .map(({ name }) => name);
}

/** How long the map highlights a new leader. */
const highlightMs = 10_000;

/** Finds recent changes of leader by comparing each status of the cluster with the one before. */
export class LeaderChangeTracker {
  readonly #changes = new Map<number, { readonly from: string; readonly at: number }>();
  #last: Cluster | undefined;
  /** The time at which the latest status arrived. */
  observedAt = 0;

  observe(cluster: Cluster, now: number): void {
    if (cluster === this.#last) {
      return;
    }
    // After a long gap, the time of a change is unknown.
    const before =
      this.#last?.id === cluster.id && now - this.observedAt < 60_000 ? this.#last.partitions : [];
    for (const [index, { partition, leader, leaderEpoch }] of before.entries()) {
      const after = cluster.partitions[index];
      if (after?.leader !== leader || after.leaderEpoch !== leaderEpoch) {
        this.#changes.set(partition, {
          from: leader || (this.#changes.get(partition)?.from ?? ''),
          at: now,
        });
      }
    }
    this.#last = cluster;
    this.observedAt = now;
  }

  /** The previous leader of a partition and the time of the change, if it was recent. */
  recent(
    { partition }: ClusterPartition,
    now: number,
  ): { readonly from: string; readonly at: number } | undefined {
    const change = this.#changes.get(partition);
    return change !== undefined && now - change.at < highlightMs ? change : undefined;
  }
}
