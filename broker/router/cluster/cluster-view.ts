import { lacksDiskSpace } from '../../../proto/limits.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type {
  CredentialExpiry,
  NodeProblem,
} from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import type { ReplicaCatchUp } from '../../../proto/shared/replica-catch-up.ts';
import type { DiskFacts, StorageStats } from '../../../storage-adapters/storage-adapter.ts';
import { missingNodes } from '../../core/cluster/controller/expected-nodes.ts';
import { writableBytes } from '../../core/cluster/replica/partition-disk-space.ts';
import type {
  ClusterDescription,
  LedPartition,
  NodeDescription,
} from '../../runtime/membership/node-description.ts';

export interface ClusterView {
  readonly id: string;
  /** The node whose view this is. */
  readonly node?: string;
  /** The kind of cluster coordinator, as the scheme of its URL: for example `zookeeper`. */
  readonly coordinator: string;
  /**
   * Whether this node can reach the coordinator. Without it, leaders keep working but cannot be
   * replaced.
   */
  readonly coordinatorReachable: boolean;
  /** The coordinator's servers, if it has several. Only admins get their addresses. */
  readonly coordinatorServers?: readonly {
    readonly address: string | undefined;
    readonly up: boolean;
  }[];
  /** The node that assigns leaders. Undefined if there is none at the moment, or none is needed. */
  readonly controller: string | undefined;
  /**
   * The replication factor: the configured number of replicas per partition, or fewer if the
   * cluster has too few nodes.
   */
  readonly copies: number;
  /**
   * The version number that decides which features and stored formats the cluster's nodes may use.
   */
  readonly featureLevel?: number;
  readonly nodes: readonly {
    readonly name: string;
    /** The node's last known URL for clients. Empty if it never reported one. */
    readonly address: string;
    /** The node's last known `--advertise`. */
    readonly advertised?: string;
    readonly version: string;
    /** The node's zone, or its last one while it is down. */
    readonly zone?: string;
    readonly startedAt: number | undefined;
    /** The highest feature level that the node understands. */
    readonly featureLevel?: number;
    readonly live: boolean;
    /** The node announced its stop. */
    readonly stopped?: boolean;
    /** The reason why the node has not joined, although it runs. */
    readonly waiting?: string;
    /** The node's own report: whether it is cut off, and which peers it cannot reach. */
    readonly cutOff?: boolean | undefined;
    readonly unreachable?: readonly string[] | undefined;
    readonly draining: boolean;
    /** The number of partitions that the node leads. */
    readonly leads: number;
    readonly replicas: number;
    /** The number of replicas that have moved away and are not deleted yet, if known. */
    readonly movedReplicas?: number;
    /** Free space in the node's store, if known. */
    readonly freeBytes: number | undefined;
    readonly spaceUnknown?: string;
    readonly disk?: Omit<DiskFacts, 'walBytesMax'>;
    /** The node's memory budgets that refuse calls, if there are any. */
    readonly usedUpBudgets?: readonly string[];
    readonly overloaded?: boolean;
    readonly lacksCoordinator?: boolean;
    /** The node's certificates that end soon, and such tokens as the caller may see. */
    readonly expiries?: readonly CredentialExpiry[];
    readonly problems?: readonly NodeProblem[];
    /** The node is not live, but repeated pauses or a link that comes and goes explain that. */
    readonly intermittent?: boolean;
  }[];
  /** The nodes that this node cannot reach, although its peers can. */
  readonly bridged?: readonly string[];
  readonly partitions: readonly PartitionView[];
  /** The store of the node that responded. */
  readonly storage: Omit<StorageStats, 'disk'> & {
    readonly kind: string;
    /**
     * The store is nearly full. Sends are refused, because the remaining space is reserved for acks
     * and the like.
     */
    readonly full: boolean;
  };
}

export interface PartitionView extends Omit<LedPartition, 'behind' | 'lacksReplicas'> {
  /** The name of the node that leads the partition. Empty while it has no leader. */
  readonly leader: string;
  /**
   * For each replica, the number of entries missing on its disk. Undefined if the leader has had no
   * response from it.
   */
  readonly lag: readonly (number | undefined)[];
  /** The progress of the replicas outside the in-sync set. */
  readonly catchUps?: readonly ReplicaCatchUp[] | undefined;
  /** The partition has no leader, too few live replicas or too little disk space. */
  readonly refusesSends: boolean;
  /** The partition has a leader, but too few of its replicas respond to confirm a message. */
  readonly tooFewCopies?: boolean;
}

type Topology = Omit<ClusterView, 'id' | 'storage'>;
type Placement = Omit<PartitionView, 'refusesSends'> & Pick<LedPartition, 'lacksReplicas'>;

/**
 * Builds the cluster's status from the nodes' own reports. A leaderless partition shows its last
 * known replicas. A caller who is no admin sees only the tokens of `tokenOwner`.
 */
export function buildClusterView(
  described: ClusterDescription,
  partitionCount: number,
  now: number,
  isAdmin = false,
  tokenOwner?: string,
): Topology {
  const led = new Map<number, Placement>();
  for (const { name, description } of described.nodes) {
    for (const one of description?.led ?? []) {
      const known = led.get(one.partition);
      if (known === undefined || known.leaderEpoch < one.leaderEpoch) {
        const catchUps = description?.catchUps
          ?.get(one.partition)
          ?.flatMap((catchUp) => whileRunning(catchUp, described, now));
        led.set(one.partition, { ...partitionView(name, one), catchUps });
      }
    }
  }
  const partitions = Array.from(
    { length: partitionCount + 1 },
    (_, partition) => led.get(partition) ?? leaderless(described, partition),
  );
  const { coordinator, isReachable, controller, copies, featureLevel } = described;
  const maySee = ({ kind, user }: CredentialExpiry) =>
    isAdmin || kind === 'certificate' || (user !== undefined && user === tokenOwner);
  const nodes = nodesOf(described, partitions, maySee);
  const servers = described.coordinatorServers?.map(({ address, isUp }) => ({
    address: isAdmin ? address : undefined,
    up: isUp,
  }));
  return {
    coordinator,
    coordinatorReachable: isReachable,
    ...(servers && { coordinatorServers: servers }),
    controller,
    copies,
    featureLevel,
    nodes,
    partitions: partitions.map((one) => withRefusal(one, nodes, described)),
  };
}

/**
 * Limits a replica's progress to the current run of its node. A node that is down has no progress,
 * and its downtime does not count as a stall when it returns.
 */
function whileRunning(
  catchUp: ReplicaCatchUp,
  { nodes }: ClusterDescription,
  now: number,
): ReplicaCatchUp[] {
  const startedAt = nodes.find(({ name }) => name === catchUp.node)?.description?.startedAt;
  if (startedAt === undefined) {
    return [];
  }

  const upMs = Math.max(0, now - startedAt);
  return [{ ...catchUp, stalledMs: Math.floor(Math.min(catchUp.stalledMs, upMs)) }];
}

function partitionView(leader: string, { behind, inSync, ...led }: LedPartition): Placement {
  const lag = led.replicas.map((node) => (node === leader ? 0 : behind.get(node)));
  return { ...led, leader, inSync, lag };
}

function leaderless({ remembered }: ClusterDescription, partition: number): Placement {
  const record = remembered(partition);
  const replicas = record?.replicas ?? [];
  return {
    partition,
    leader: '',
    leaderEpoch: record?.leaderEpoch ?? 0,
    replicas,
    target: record?.target,
    inSync: record?.inSync.map(({ node }) => node) ?? [],
    minInSync: record?.minInSync ?? 0,
    highWatermark: 0,
    logEnd: 0,
    lacksReplicas: false,
    lag: replicas.map(() => undefined),
  };
}

/**
 * Adds whether a partition refuses publishes for lack of a leader, in-sync replicas or disk space.
 */
function withRefusal(
  { lacksReplicas, ...placement }: Placement,
  nodes: ClusterView['nodes'],
  { bridged }: ClusterDescription,
): PartitionView {
  const { partition, leader, inSync, minInSync } = placement;
  const live = new Map(nodes.flatMap((node) => (node.live ? [[node.name, node]] : [])));
  // A replica that only this node cannot reach may still respond to its leader.
  const responsive = inSync.filter((node) => live.has(node) || bridged.includes(node));
  const tooFewCopies = live.has(leader) && (lacksReplicas || responsive.length < minInSync);
  const freeOf = (node: string) => live.get(node)?.freeBytes ?? Number.POSITIVE_INFINITY;
  // A leader without the coordinator cannot remove a full member either (rule 26).
  const needed = live.get(leader)?.lacksCoordinator ? responsive.length : minInSync;
  const isFull = lacksDiskSpace(
    writableBytes(freeOf(leader), leader, { inSync: responsive, minInSync: needed }, freeOf),
  );
  // The catalog takes no messages.
  const refusesSends =
    partition !== catalogPartition && (!live.has(leader) || tooFewCopies || isFull);
  return { ...placement, refusesSends, ...(tooFewCopies && { tooFewCopies }) };
}

/**
 * Lists the registered nodes and the absent ones that hold replicas, sorted by name. A missing
 * node is also listed while it waits, or while a partition has too few replicas.
 */
function nodesOf(
  described: ClusterDescription,
  partitions: readonly Placement[],
  maySee: (expiry: CredentialExpiry) => boolean,
): ClusterView['nodes'] {
  const registered = new Set(described.nodes.map(({ name }) => name));
  const named = partitions.flatMap(({ replicas }) => replicas);
  const lacksReplicas = partitions.some(
    ({ replicas }) => replicas.length > 0 && replicas.length < described.copies,
  );
  named.push(
    ...missingNodes(described.absent).filter(
      (name) => lacksReplicas || described.waiting.has(name),
    ),
  );
  const missing = [...new Set(named)].filter((name) => !registered.has(name));
  const leads = Map.groupBy(partitions, ({ leader }) => leader);
  const gone = missing.map((name) => ({
    name,
    isDraining: false,
    ...described.absent.get(name),
    description: undefined,
  }));
  const all: ClusterDescription['nodes'] = [...described.nodes, ...gone].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  return all.map(({ name, isDraining, zone, description }) => {
    const { address = '', advertised } =
      description ?? described.peerInfo.addresses.get(name) ?? {};
    const { version = '', startedAt, featureLevel, movedReplicas } = description ?? {};
    const expiries = description?.expiries?.filter(maySee);
    return {
      name,
      address,
      ...(advertised !== undefined && { advertised }),
      version,
      ...(zone !== undefined && { zone }),
      startedAt,
      ...(featureLevel !== undefined && { featureLevel }),
      live: description !== undefined,
      ...(description === undefined && absenceOf(name, described)),
      cutOff: description?.isCutOff,
      unreachable: description?.unreachable,
      draining: isDraining,
      leads: leads.get(name)?.length ?? 0,
      replicas: partitions.filter(({ replicas }) => replicas.includes(name)).length,
      ...(movedReplicas !== undefined && { movedReplicas }),
      ...spaceOf(description),
      ...(description?.usedUpBudgets?.length && { usedUpBudgets: description.usedUpBudgets }),
      ...(description?.isOverloaded && { overloaded: true }),
      ...(description?.lacksCoordinator && { lacksCoordinator: true }),
      ...(expiries?.length && { expiries }),
    };
  });
}

/** The known reason why a node does not respond. A node that waits has started since its stop. */
function absenceOf(name: string, { waiting, peerInfo }: ClusterDescription) {
  const reason = waiting.get(name);
  if (reason !== undefined) {
    return { waiting: reason };
  }
  return peerInfo.stopped.has(name) ? { stopped: true } : {};
}

/** The fields of a node's view about its free space. */
function spaceOf(description: NodeDescription | undefined) {
  const { freeBytes, spaceUnknown, disk } = description ?? {};
  return {
    freeBytes,
    ...(spaceUnknown !== undefined && { spaceUnknown }),
    ...(disk && { disk: shownDisk(disk) }),
  };
}

/** Picks the facts of a disk that the REST document names. A newer node may report more. */
function shownDisk(disk: DiskFacts) {
  const { totalBytes, freeBytes, reusableBytes, usedBytes } = disk;
  const { isBelowFloor, hasBinaryLog, binaryLogBytes } = disk;
  return {
    totalBytes,
    freeBytes,
    reusableBytes,
    usedBytes,
    ...(isBelowFloor && { isBelowFloor }),
    ...(hasBinaryLog && { hasBinaryLog, binaryLogBytes }),
  };
}
