import type { CredentialExpiry } from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import type { ReplicaCatchUp } from '../../../proto/shared/replica-catch-up.ts';
import type { StorageStats } from '../../../storage-adapters/storage-adapter.ts';
import type { AbsentNodes, Coordinator } from '../../coordinator/coordinator.ts';
import type { NodeReport } from '../../core/cluster/controller/controller-view.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { EventPage } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** The URLs by which clients reach a node. */
export interface ClientAddresses {
  /** The URL on which the node listens; empty until it does. */
  readonly address: string;
  /** The node's `--advertise`. */
  readonly advertised?: string | undefined;
}

/** Facts about a node for operators and clients. */
export interface NodeInfo extends ClientAddresses {
  readonly version: string;
  /** When the node started, in ms since 1970. */
  readonly startedAt: number;
}

/** A partition as its leader sees it. */
export interface LedPartition {
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly string[];
  /**
   * The nodes that will hold the partition's replicas after the running reassignment, if there is
   * one.
   */
  readonly target: readonly string[] | undefined;
  readonly inSync: readonly string[];
  readonly minInSync: number;
  readonly highWatermark: number;
  readonly logEnd: number;
  /** Follower → entries that it lags behind. A follower that has not responded yet is absent. */
  readonly behind: ReadonlyMap<string, number>;
  /** The leader refuses sends, because too few replicas respond to it. */
  readonly lacksReplicas: boolean;
}

/** A node's report about itself and the partitions that it leads, for the cluster's status. */
export interface NodeDescription extends NodeInfo {
  /** Free space in the node's store; undefined if unknown. */
  readonly freeBytes: number | undefined;
  /** The facts behind `freeBytes`, or the reason why it is unknown. */
  readonly disk?: StorageStats['disk'];
  readonly spaceUnknown?: StorageStats['spaceUnknown'];
  /** The highest feature level that the node offers. A peer that is too old may leave it out. */
  readonly featureLevel?: number;
  readonly led: readonly LedPartition[];
  /** Led partition → its replicas outside the in-sync set. */
  readonly catchUps: ReadonlyMap<number, readonly ReplicaCatchUp[]>;
  /**
   * The number of replicas that have moved away and are not deleted yet. Undefined during a start.
   */
  readonly movedReplicas?: number | undefined;
  /** Whether the node reaches too little of the cluster to serve. */
  readonly isCutOff?: boolean;
  /** The registered peers that the node cannot receive heartbeats from, or cannot call. */
  readonly unreachable?: readonly string[];
  /** The memory budgets that refuse calls. */
  readonly usedUpBudgets?: readonly string[];
  readonly isOverloaded?: boolean;
  readonly lacksCoordinator?: boolean;
  readonly expiries?: readonly CredentialExpiry[];
  /** The node's recent operator events, such as a lost peer, if the caller asked for them. */
  readonly events?: EventPage;
}

/** The cluster's controller, and the live status that each node reports, for `cluster status`. */
export interface ClusterDescription {
  /** `standalone` or `zookeeper`. */
  readonly coordinator: string;
  readonly isReachable: boolean;
  readonly coordinatorServers?: Coordinator['servers'];
  /** The last known URLs of each peer, and the peers that announced their stop. */
  readonly peerInfo: {
    readonly addresses: ReadonlyMap<string, ClientAddresses>;
    readonly stopped: ReadonlySet<string>;
  };
  /** Name of the controller node. */
  readonly controller: string | undefined;
  /**
   * Replicas that a healthy partition has: the configured number, limited by the nodes that are not
   * drained.
   */
  readonly copies: number;
  readonly absent: AbsentNodes;
  /** The reason why each unregistered node waits, if it runs. */
  readonly waiting: ReadonlyMap<string, string>;
  readonly featureLevel: number;
  /** Registered nodes. A node that does not respond has no description. */
  readonly nodes: readonly {
    readonly name: string;
    readonly isDraining: boolean;
    readonly zone?: string | undefined;
    readonly description: NodeDescription | undefined;
  }[];
  /** The nodes that this node cannot reach, although its peers can. */
  readonly bridged: readonly string[];
  /** Returns a partition's last known record, without the members whose stores were given up. */
  remembered(partition: number): PartitionRecord | undefined;
}

export function describeNode(
  hosted: HostedPartitions,
  about: Omit<NodeDescription, 'led' | 'catchUps'>,
): NodeDescription {
  const led = hosted.all.flatMap(({ partition, log, leading, lacksReplicas }): LedPartition[] => {
    if (leading === undefined) {
      return [];
    }
    const { view, behind } = leading;
    const { leaderEpoch, replicas, target, inSync, minInSync } = view.record;
    const { highWatermark, logEnd } = log;
    const placement = { replicas, target, inSync: inSync.map(({ node }) => node), minInSync };
    return [{ partition, leaderEpoch, ...placement, highWatermark, logEnd, behind, lacksReplicas }];
  });

  const catchUps = led
    .map(({ partition }) => [partition, hosted.catchUps(partition)] as const)
    .filter(([, replicas]) => replicas.length > 0);
  return { ...about, led, catchUps: new Map(catchUps) };
}

/**
 * Builds the report for the controller: the end of each log, and the state of the partitions that
 * this node leads.
 */
export function nodeReport(
  { all }: HostedPartitions,
  seen: Pick<NodeReport, 'at' | 'unreachable' | 'isFull' | 'freeBytes' | 'mustNotLead'>,
): NodeReport {
  const logs = all
    .filter(({ isRecovered }) => isRecovered)
    .map(({ partition, log }) => [partition, log.tail] as const);
  const stuck = all
    .filter(({ leading }) => leading?.asksToBeReplaced)
    .map(({ partition }) => partition);

  const replicaBytes = new Map<number, number>();
  const paused = new Map<number, string[]>();
  for (const { partition, log, leading, isServing } of all) {
    if (isServing) {
      replicaBytes.set(partition, log.retainedBytes);
    }
    const { nodes = [] } = leading?.pausedFollowers ?? {};
    if (nodes.length > 0) {
      paused.set(partition, nodes);
    }
  }

  return { ...seen, logs: new Map(logs), cannotCommit: new Set(stuck), replicaBytes, paused };
}
