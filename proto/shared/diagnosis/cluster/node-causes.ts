// The causes that lie in the nodes and the cluster. The worst comes first. Only this table judges
// a cluster: nodes, commands and the screen show what it finds. cause-definition.ts explains a row.

import { hashText } from '../../../log/partition-hash.ts';
import { isStalled, plannedReplicas } from '../../replica-catch-up.ts';
import { listText } from '../../text/join-words.ts';
import {
  type CauseFacts,
  type ClusterHealth,
  defineNodeCause,
  type NodeCauseRow,
  shownFacts,
} from '../cause-definition.ts';
import { formatCount } from '../format-text.ts';
import { budgetAdviceOf } from './budget-advice.ts';
import { diskFullRow, diskLowRow } from './disk-causes.ts';
import { divergedReplicaRow, hasDivergedCatalog } from './diverged-replicas.ts';
import { expiryRows } from './expiring-credentials.ts';
import { flappingNodes, mergeByCommonNode, unhealthyNodesOf } from './node-problems.ts';
import {
  noLeaderRow,
  partitionProblemOf,
  refusesWrites,
  replicasMissingRow,
  tooFewReplicasRow,
} from './replica-causes.ts';
import { partitionListText, stalledReplicaRow } from './stalled-replicas.ts';
import { checkNodesAdvice, healthProblemRows } from './unhealthy-node-causes.ts';
import { zoneRows } from './zone-risks.ts';

type ClusterNode = ClusterHealth['nodes'][number];
type Partition = ClusterHealth['partitions'][number];

/**
 * The nodes that run, and are not cut off. A node that drops out again and again counts, because it
 * has its own cause.
 */
function servingNodes({
  node,
  nodes,
  coordinatorReachable,
  bridged,
}: ClusterHealth): ClusterNode[] {
  const running = nodes.filter(
    ({ name, live, intermittent }) => live || intermittent || bridged.includes(name),
  );
  const unsteady = flappingNodes(nodes);
  // A node whose peers have all died is cut off too. Its network is not at fault while it reaches
  // ZooKeeper.
  const isSurvivor = running.length === 1 && running[0]!.name === node && coordinatorReachable;
  return isSurvivor
    ? running
    : running.filter(({ name, cutOff }) => !cutOff || unsteady.includes(name));
}

function absentNodes(cluster: ClusterHealth, isMeant: (node: ClusterNode) => boolean | undefined) {
  const serving = servingNodes(cluster);
  return cluster.nodes
    .filter((node) => !serving.includes(node) && isMeant(node))
    .map(({ name }) => ({ node: name }));
}

/**
 * Finds the nodes that do not respond. `viewer` is set if they are so many that they, and not the
 * nodes that respond, may be the working cluster.
 */
function downNodes(cluster: ClusterHealth) {
  const down = absentNodes(cluster, ({ cutOff, stopped }) => !cutOff && !stopped);
  const viewer = down.length < servingNodes(cluster).length ? undefined : cluster.node;
  return down.map(({ node }) => {
    const { waiting } = cluster.nodes.find(({ name }) => name === node)!;
    return { node, waiting, viewer };
  });
}

/** A node keeps its id when it turns out to be cut off or stopped. */
const absenceOf = ({ node }: { node: string }): string => `node ${node}`;

function brokenLinks(cluster: ClusterHealth) {
  const serving = servingNodes(cluster);
  const cannotReach = (from: ClusterNode, to: ClusterNode) =>
    from.unreachable?.includes(to.name) ||
    (from.name === cluster.node && !to.live && !to.intermittent);
  const links = serving.flatMap((one, index) =>
    serving
      .slice(index + 1)
      .filter((other) => cannotReach(one, other) || cannotReach(other, one))
      .map((other) => ({ node: one.name, peer: other.name })),
  );

  // A partition is stranded if each node that could lead it is out of some node's reach.
  const reached = serving.filter((to) => !serving.some((from) => cannotReach(from, to)));
  const stranded = cluster.partitions.filter(
    ({ inSync }) => !reached.some(({ name }) => inSync.includes(name)),
  );
  return mergeByCommonNode(links).map((link) => {
    const led = stranded.filter(({ leader }) => unhealthyNodesOf(link).includes(leader));
    return { ...link, stranded: listText(led.map(({ partition }) => partition)) || undefined };
  });
}

type CoordinatorFacts = {
  node?: string;
  nodes?: string;
  down?: number;
  servers?: number;
  addresses?: string | undefined;
};

/** Finds the nodes without ZooKeeper, and its lost servers. A node that drops out is no witness. */
function coordinatorTrouble(cluster: ClusterHealth): CoordinatorFacts[] {
  const { node = '', nodes, coordinatorReachable, coordinatorServers: servers = [] } = cluster;
  const unsteady = flappingNodes(nodes);
  const reporting = servingNodes(cluster).filter(({ lacksCoordinator }) => lacksCoordinator);
  const names = [...reporting.map(({ name }) => name), ...(coordinatorReachable ? [] : [node])];
  const lost = [...new Set(names)].filter((name) => !unsteady.includes(name)).sort();
  const found = lost.length === 0 ? [] : [{ node: lost[0]!, nodes: listText(lost) }];

  const down = servers.filter(({ up }) => !up);
  if (down.length === 0 || !coordinatorReachable || unsteady.includes(node)) {
    return found;
  }
  const addresses = listText(down.flatMap(({ address }) => address ?? [])) || undefined;
  return [...found, { down: down.length, servers: servers.length, addresses }];
}

export const nodeRows: readonly NodeCauseRow[] = [
  defineNodeCause({
    cause: 'node_down',
    severity: 'failure',
    meaning: 'A node does not respond.',
    find: downNodes,
    facts: { node: 'public', waiting: 'public', viewer: 'public' },
    identity: (facts) => absenceOf(facts),
    title: ({ node, waiting }) =>
      waiting ? `${node} runs, but has not joined the cluster` : `${node} does not respond`,
    short: ({ node, waiting }) => waiting && `${node} waiting`,
    state: 'down',
    advise({ waiting, viewer }) {
      const cure = viewer ? `${viewer} may be cut off` : 'repair the network of its machine';
      return checkNodesAdvice(waiting ?? `Start the node. If it runs, ${cure}.`);
    },
    breaks: 'node',
  }),
  defineNodeCause({
    cause: 'node_cut_off',
    severity: 'failure',
    meaning: 'A running node cannot reach the others.',
    find: (cluster) =>
      absentNodes(cluster, ({ name, cutOff }) => cutOff && !hasDivergedCatalog(name, cluster)),
    facts: { node: 'public' },
    identity: absenceOf,
    title: ({ node }) => `${node} is cut off`,
    state: 'cut off',
    advise: () =>
      checkNodesAdvice('Repair the network of its machine. Do not restart the other nodes.'),
    breaks: 'node',
  }),
  defineNodeCause({
    cause: 'node_stopped',
    severity: 'warning',
    meaning: 'A node was shut down on purpose.',
    find: (cluster) => absentNodes(cluster, ({ cutOff, stopped }) => stopped && !cutOff),
    facts: { node: 'public' },
    identity: absenceOf,
    title: ({ node }) => `${node} is stopped`,
    state: 'stopped',
    advise: () => checkNodesAdvice('Start the node, or drain it if it will not return.'),
    breaks: 'node',
  }),
  divergedReplicaRow,
  diskFullRow,
  defineNodeCause({
    cause: 'link_broken',
    severity: 'failure',
    meaning: 'One running node cannot reach another.',
    find: brokenLinks,
    facts: { node: 'public', peer: 'public', peers: 'public', stranded: 'public' },
    title: ({ node, peer, peers }) =>
      peers
        ? `The links from ${node} to ${peers} are broken`
        : `The link between ${node} and ${peer} is broken`,
    state: 'broken link',
    details: ({ stranded }) =>
      stranded
        ? [
            `Some nodes cannot serve ${partitionListText(stranded)}, and no other leader can take over.`,
          ]
        : [],
    advise({ peers }) {
      const broken = peers ? 'the network of its machine' : 'the route between the two nodes';
      return checkNodesAdvice(`Repair ${broken}, and check that no firewall closes the peer port.`);
    },
    breaks: 'network',
  }),
  noLeaderRow,
  tooFewReplicasRow,
  ...healthProblemRows,
  defineNodeCause({
    cause: 'node_overloaded',
    harm: 'lost',
    severity: 'warning',
    meaning:
      'A node [refuses sends](../troubleshooting.md#a-node-is-overloaded) that have waited 3 s for its CPU.',
    find: ({ nodes }) =>
      nodes.filter(({ overloaded }) => overloaded).map(({ name }) => ({ node: name })),
    facts: { node: 'public' },
    title: ({ node }) => `${node} is overloaded, and refuses some sends`,
    state: 'overloaded',
    advise: () =>
      checkNodesAdvice('Send less, send in batches, or give the node more CPU. Do not restart it.'),
  }),
  defineNodeCause({
    cause: 'coordinator',
    severity: 'warning',
    meaning: 'A node cannot reach ZooKeeper, or some of its servers are down.',
    find: coordinatorTrouble,
    facts: {
      node: 'public',
      nodes: 'public',
      down: 'public',
      servers: 'public',
      addresses: 'private',
    },
    title({ nodes, down, servers }) {
      if (down === undefined) {
        return `${nodes || 'The node'} cannot reach ZooKeeper`;
      }
      return `${down} of ${servers} ZooKeeper servers ${down === 1 ? 'is' : 'are'} down`;
    },
    details({ down, servers = 0, addresses }) {
      if (down === undefined) {
        return ['If a node fails now, the partitions with a replica on it may refuse sends.'];
      }
      const risk = 2 * (down + 1) >= servers ? ['ZooKeeper stops if one more fails.'] : [];
      return addresses ? [`No response from ${addresses}.`, ...risk] : risk;
    },
    advise: () =>
      checkNodesAdvice('Start the ZooKeeper servers that are down, and check the network to them.'),
    breaks: 'network',
  }),
  defineNodeCause({
    cause: 'memory_used_up',
    harm: 'lost',
    severity: 'warning',
    meaning: 'A node refuses some calls from a user whose share of a memory budget is used up.',
    find: ({ nodes }) =>
      nodes.flatMap(({ name, usedUpBudgets = [] }) =>
        usedUpBudgets.map((budget) => ({ node: name, budget })),
      ),
    facts: { node: 'public', budget: 'public' },
    identity: ({ node, budget }) => `memory ${node} ${budget}`,
    title: ({ node, budget }) =>
      `A user's share of the memory budget "${budget}" of ${node} is used up`,
    state: 'low memory',
    advise: ({ budget }) => checkNodesAdvice(budgetAdviceOf(budget)),
  }),
  diskLowRow,
  stalledReplicaRow,
  replicasMissingRow,
  ...expiryRows,
  ...zoneRows,
];

export const nodeRowOf = (cause: string): NodeCauseRow | undefined =>
  nodeRows.find((row) => row.cause === cause);

/** A cause of the broker at one location. */
export interface FoundCause {
  readonly id: string;
  readonly row: NodeCauseRow;
  readonly facts: CauseFacts;
  /** The nodes in which the cause lies. */
  readonly nodes: readonly string[];
  /** The number of partitions that are missing a replica because of it. */
  readonly missingReplicas: number;
  /** The number of partitions that have no leader or too few replicas because of it. */
  readonly refusing: number;
  /** The number of partitions that have no leader until its node or another member returns. */
  readonly leaderless: number;
  /** The partitions whose move cannot finish because of it. */
  readonly blockedMoves: readonly number[];
}

type Located = Pick<FoundCause, 'id' | 'row' | 'facts' | 'nodes'>;
type Effects = ReturnType<typeof effectsOn>;

/** The id of a cause that is not an error. */
export const causeIdOfName = (name: string): string => hashText(name).toString(16).padStart(8, '0');

/** The rows of effects, each with the partitions that it gets: those that no cause explains. */
const effectRows = new Map<NodeCauseRow, (effects: Effects) => boolean>([
  [noLeaderRow, ({ lack, refusedBy }) => lack === 'without a leader' && !refusedBy.length],
  [tooFewReplicasRow, ({ lack, refusedBy }) => lack === 'below min in sync' && !refusedBy.length],
  [stalledReplicaRow, ({ canCatchUp }) => canCatchUp],
  [replicasMissingRow, ({ refuses, canCatchUp, lags }) => lags && canCatchUp && !refuses],
]);

/**
 * Finds all causes in a view of a cluster, the worst first. Refused sends, missing replicas and
 * blocked moves are put under the causes that explain them.
 */
export function findNodeCauses(cluster: ClusterHealth): FoundCause[] {
  const causes = nodeRows.flatMap((row) => (effectRows.has(row) ? [] : locate(row, cluster)));
  const serving = servingNodes(cluster).map(({ name }) => name);
  const effects = cluster.partitions.map((one) => effectsOn(one, cluster, serving, causes));

  for (const [row, isUnexplained] of effectRows) {
    const partitions = effects.filter(isUnexplained).map(({ partition }) => partition);
    causes.push(...locate(row, { ...cluster, partitions }));
  }

  const rankOf = ({ row }: Located) =>
    nodeRows.indexOf(row) + (row.severity === 'failure' ? 0 : nodeRows.length);
  causes.sort((a, b) => rankOf(a) - rankOf(b));
  return causes.map((cause) => ({
    ...cause,
    missingReplicas: effects.filter(({ lacksBy }) => lacksBy.includes(cause)).length,
    refusing: effects.filter(({ refusedBy }) => refusedBy.includes(cause)).length,
    leaderless: effects.filter(({ awaits }) => awaits.includes(cause)).length,
    blockedMoves: effects
      .filter(({ blockedBy }) => blockedBy.includes(cause))
      .map(({ partition }) => partition.partition),
  }));
}

/** Runs a row's rule. A cause that several nodes report is returned once. */
function locate(row: NodeCauseRow, cluster: ClusterHealth): Located[] {
  const found = row.find(cluster).map((facts) => {
    const nodes = nodesIn(facts);
    return {
      id: causeIdOfName(row.identity?.(facts) ?? `${row.cause} ${nodes}`),
      row,
      facts,
      nodes,
    };
  });
  return Array.from(Map.groupBy(found, ({ id }) => id).values(), ([first]) => first!);
}

/** Finds what a partition lacks, and the causes that explain each lack. */
function effectsOn(
  partition: Partition,
  cluster: ClusterHealth,
  serving: readonly string[],
  causes: readonly Located[],
) {
  const { leader, replicas, inSync, target = [] } = partition;
  const isIncomplete = (node: string) => !inSync.includes(node) || !serving.includes(node);
  const causeOf = (node: string) => causes.find((cause) => keepsOut(cause, node, leader));
  const complete = replicas.filter((node) => !isIncomplete(node)).length;
  const planned = plannedReplicas(partition, cluster.copies);

  const wanted = neededNodes(partition, cluster);
  const missing = complete < planned ? wanted.filter(isIncomplete) : [];

  const catchUps = partition.catchUps?.filter(({ node }) => !causeOf(node));
  const isExplained = (node: string) =>
    causeOf(node) || isStalled(catchUps?.find((one) => one.node === node));
  // Repeated outages move the leader, and so leave a different replica behind each time.
  const isShaken = causes.some(
    ({ facts, nodes }) => facts.outages && nodes.every((node) => replicas.includes(node)),
  );
  const lack = partitionProblemOf(partition, complete, cluster.copies);
  const refuses = refusesWrites(lack);
  return {
    partition: { ...partition, catchUps },
    lack,
    refuses,
    refusedBy: refuses ? causesToBlame(causes, wanted, false, cluster) : [],
    lacksBy: missing.map(causeOf),
    awaits: awaitedMembers(partition, cluster, serving).map(causeOf),
    blockedBy: target.filter(isIncomplete).map(causeOf),
    lags: !isShaken && complete + new Set(missing.filter(isExplained)).size < planned,
    // Without ZooKeeper, no replica can join an in-sync set.
    canCatchUp: cluster.coordinatorReachable,
  };
}

/**
 * The nodes on which a partition counts. After a recovery, these include absent nodes that it does
 * not list among its replicas.
 */
export function neededNodes(partition: Partition, cluster: ClusterHealth): readonly string[] {
  const { replicas } = partition;
  if (replicas.length >= plannedReplicas(partition, cluster.copies)) {
    return replicas;
  }
  return [...replicas, ...absentNodes(cluster, () => true).map(({ node }) => node)];
}

/** The members of a partition that has no leader because all of them are absent (rule 5). */
function awaitedMembers(
  { leader, inSync }: Partition,
  { coordinatorReachable }: ClusterHealth,
  serving: readonly string[],
): readonly string[] {
  const areAllAbsent = inSync.every((node) => !serving.includes(node));
  return leader === '' && coordinatorReachable && areAllAbsent ? inSync : [];
}

/**
 * Chooses the causes that explain why a partition has no leader, too few replicas or no disk space.
 * They lie in the nodes of its replicas, or in the links from the viewing node to them.
 */
export function causesToBlame<Cause extends Pick<FoundCause, 'row' | 'nodes'>>(
  causes: readonly Cause[],
  replicas: readonly string[],
  lacksDisk: boolean,
  { node: viewer = '', bridged = [] }: Partial<Pick<ClusterHealth, 'node' | 'bridged'>> = {},
): Cause[] {
  const isOutOfReach = replicas.some((node) => bridged.includes(node));
  const isOnTheWay = ({ row, nodes }: Cause) =>
    isOutOfReach && row.cause === 'link_broken' && nodes.includes(viewer);
  const isAtReplica = ({ nodes }: Cause) => nodes.some((node) => replicas.includes(node));
  const near = causes.filter((cause) => isAtReplica(cause) || isOnTheWay(cause));

  const {
    node = [],
    disk = [],
    network = [],
  } = Object.groupBy(near, ({ row }) => row.breaks ?? 'nothing');
  if (lacksDisk) {
    return disk;
  }
  return node.length + disk.length > 0 ? [...node, ...disk] : network;
}

const nodesIn = (facts: CauseFacts): string[] =>
  facts.node === undefined ? [] : unhealthyNodesOf(facts as { node: string });

/**
 * Whether a cause keeps the replica on `node` from following its leader. A single link must lie
 * between the two.
 */
function keepsOut({ row, nodes }: Located, node: string, leader: string): boolean {
  if (row.breaks === undefined || row.cause === 'coordinator' || !nodes.includes(node)) {
    return false;
  }
  return nodes.length === 1 || nodes.includes(leader);
}

/** Puts a cause into words, from the facts that the caller may see. */
export function describeCause(found: FoundCause, maySeePrivate: boolean) {
  const { id, row } = found;
  const facts = shownFacts(row, found.facts, maySeePrivate);
  const details = [
    ...(row.details?.(facts) ?? []),
    ...lackWords(found),
    ...leaderlessWords(found),
    ...blockedMoveWords(found),
  ];
  return {
    id,
    kind: row.cause,
    title: row.title(facts),
    ...(details.length > 0 && { details }),
    advice: row.advise(facts).text,
    facts,
    severity: found.refusing > 0 ? 'failure' : row.severity,
  } as const;
}

function lackWords({ missingReplicas, refusing }: FoundCause): string[] {
  const are = (count: number) =>
    count === 1 ? '1 partition is' : `${formatCount(count)} partitions are`;
  const sentences = [
    missingReplicas > 0 && `${are(missingReplicas)} missing a replica because of this.`,
    refusing > 0 && `${are(refusing)} refusing writes.`,
  ].filter(Boolean);
  return sentences.length === 0 ? [] : [sentences.join(' ')];
}

function leaderlessWords({ row, nodes: [node], facts, leaderless }: FoundCause): string[] {
  const canBeStarted = ['node_down', 'node_stopped'].includes(row.cause) && !facts.waiting;
  if (leaderless === 0 || !canBeStarted) {
    return [];
  }

  const partitions = leaderless === 1 ? '1 partition' : `${formatCount(leaderless)} partitions`;
  return [
    `Start ${node} first: it has an in-sync replica of ${partitions} without a leader.`,
    'If no such replica can return, run chasqui cluster recover.',
  ];
}

function blockedMoveWords({ row, nodes: [node], blockedMoves }: FoundCause): string[] {
  if (blockedMoves.length === 0) {
    return [];
  }
  const blocked = `This holds up the move of ${partitionListText(listText(blockedMoves))}.`;
  return row.cause === 'node_down'
    ? [blocked, `If ${node} will not return, drain it. That cancels the moves to it.`]
    : [blocked];
}
