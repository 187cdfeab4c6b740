// The causes that lie in nodes, links, disks, memory and ZooKeeper. The worst comes first.
// cause-row.ts explains a row.

import { plannedReplicas } from '../catch-up.ts';
import { lacksDiskSpace } from '../limits.ts';
import { listText } from '../text/list-words.ts';
import { type Advice, type ClusterHealth, type Facts, type NodeRow, nodeRow } from './cause-row.ts';
import { byCommonNode, sickNodesOf, unsteadyNodes } from './node-problems.ts';
import { checkNodes, sicknessRows } from './sick-nodes.ts';
import { partitionsWords, stalledReplicaRow } from './stalled-replicas.ts';
import { wayOutOf } from './ways-out.ts';
import { countWords } from './words.ts';

type ClusterNode = ClusterHealth['nodes'][number];
type Partition = ClusterHealth['partitions'][number];

export const makeRoomOnDisk: Advice = {
  ...checkNodes(
    'Enlarge the disk, or consume or purge a backlog. The events name the largest one.',
  ),
  alsoLook: ['cluster', 'events'],
};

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
  const unsteady = unsteadyNodes(nodes);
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
  return byCommonNode(links);
}

export const nodeRows: readonly NodeRow[] = [
  nodeRow({
    cause: 'node_down',
    severity: 'failure',
    meaning: 'A node does not answer.',
    // Only a client can add `waiting`, the node's own words for why it has not joined.
    find: (cluster): { node: string; waiting?: string }[] =>
      absentNodes(cluster, ({ cutOff, stopped }) => !cutOff && !stopped),
    facts: { node: 'public', waiting: 'public' },
    identity: (facts) => absenceOf(facts),
    title: ({ node, waiting }) =>
      waiting ? `${node} runs, but has not joined the cluster` : `${node} does not answer`,
    advise: ({ waiting }) =>
      checkNodes(waiting ?? 'Start the node. If it runs, repair the network of its machine.'),
    breaks: 'node',
  }),
  nodeRow({
    cause: 'node_cut_off',
    severity: 'failure',
    meaning: 'A node runs, but cannot reach the others.',
    find: (cluster) => absentNodes(cluster, ({ cutOff }) => cutOff),
    facts: { node: 'public' },
    identity: absenceOf,
    title: ({ node }) => `${node} is cut off`,
    advise: () => checkNodes('Repair the network of its machine. Do not restart the other nodes.'),
    breaks: 'node',
  }),
  nodeRow({
    cause: 'node_stopped',
    severity: 'warning',
    meaning: 'A node was shut down on purpose.',
    find: (cluster) => absentNodes(cluster, ({ cutOff, stopped }) => stopped && !cutOff),
    facts: { node: 'public' },
    identity: absenceOf,
    title: ({ node }) => `${node} is stopped`,
    advise: () => checkNodes('Start the node, or drain it if it will not return.'),
    breaks: 'node',
  }),
  nodeRow({
    cause: 'disk_full',
    severity: 'failure',
    meaning: "A node's disk has no room for new messages.",
    find: ({ nodes }) =>
      nodes
        .filter(({ freeBytes }) => freeBytes !== undefined && lacksDiskSpace(freeBytes))
        .map(({ name }) => ({ node: name })),
    facts: { node: 'public' },
    title: ({ node }) => `The disk of ${node} is full`,
    advise: () => makeRoomOnDisk,
    breaks: 'disk',
  }),
  nodeRow({
    cause: 'link_broken',
    severity: 'failure',
    meaning: 'Two nodes run, but one cannot reach the other.',
    find: brokenLinks,
    facts: { node: 'public', peer: 'public', peers: 'public' },
    title: ({ node, peer, peers }) =>
      peers
        ? `The links from ${node} to ${peers} are broken`
        : `The link between ${node} and ${peer} is broken`,
    advise({ peers }) {
      const broken = peers ? 'the network of its machine' : 'the route between the two nodes';
      return checkNodes(`Repair ${broken}, and check that no firewall closes the peer port.`);
    },
    breaks: 'network',
  }),
  ...sicknessRows,
  nodeRow({
    cause: 'coordinator',
    severity: 'warning',
    meaning: 'The asked node cannot reach ZooKeeper, or some of its servers are down.',
    find({
      node = '',
      nodes,
      coordinatorReachable,
      coordinatorServers = [],
    }): { node?: string; down?: number; servers?: number }[] {
      if (unsteadyNodes(nodes).includes(node)) {
        return [];
      }
      if (!coordinatorReachable) {
        return [{ node }];
      }
      const down = coordinatorServers.filter(({ up }) => !up).length;
      return down === 0 ? [] : [{ down, servers: coordinatorServers.length }];
    },
    facts: { node: 'public', down: 'public', servers: 'public' },
    title({ node, down, servers }) {
      if (down === undefined) {
        return `${node} cannot reach ZooKeeper`;
      }
      return `${down} of ${servers} ZooKeeper servers ${down === 1 ? 'is' : 'are'} down`;
    },
    advise: () =>
      checkNodes('Start the ZooKeeper servers that are down, and check the network to them.'),
    breaks: 'network',
  }),
  nodeRow({
    cause: 'memory_used_up',
    severity: 'warning',
    meaning:
      "A node refuses some calls of a user, because the user's share of a memory budget is used up.",
    find: ({ nodes }) =>
      nodes.flatMap(({ name, usedUpBudgets = [] }) =>
        usedUpBudgets.map((budget) => ({ node: name, budget })),
      ),
    facts: { node: 'public', budget: 'public' },
    identity: ({ node, budget }) => `memory ${node} ${budget}`,
    title: ({ node, budget }) =>
      `A user's share of the memory budget "${budget}" of ${node} is used up`,
    advise: ({ budget }) => checkNodes(wayOutOf(budget)),
  }),
  stalledReplicaRow,
];

export const nodeRowOf = (cause: string): NodeRow | undefined =>
  nodeRows.find((row) => row.cause === cause);

/** A cause of the broker at one place. */
export interface FoundCause {
  readonly row: NodeRow;
  readonly facts: Facts;
  /** The nodes in which the cause lies. */
  readonly nodes: readonly string[];
  /** The number of partitions that are missing a copy because of it. */
  readonly missingCopies: number;
  /** The partitions whose move cannot finish because of it. */
  readonly blockedMoves: readonly number[];
}

type Located = Pick<FoundCause, 'row' | 'facts' | 'nodes'>;

/**
 * Finds all causes in a view of a cluster. Each missing copy and each blocked move is put under the
 * worst cause that explains it. A stalled replica is a cause of its own only if none explains it.
 */
export function findNodeCauses(cluster: ClusterHealth): FoundCause[] {
  const causes = nodeRows
    .filter((row) => row !== stalledReplicaRow)
    .flatMap((row) => locate(row, cluster));
  const causeOf = (node: string, { leader }: Partition) =>
    causes.find((cause) => keepsOut(cause, node, leader));

  const partitions = cluster.partitions.map((partition) => ({
    ...partition,
    catchUps: partition.catchUps?.filter(({ node }) => !causeOf(node, partition)),
  }));
  // Without ZooKeeper, no replica can join an in-sync set.
  const stalls = cluster.coordinatorReachable
    ? locate(stalledReplicaRow, { ...cluster, partitions })
    : [];

  const serving = servingNodes(cluster).map(({ name }) => name);
  const effects = partitions.map((partition) => {
    const { missing, awaited } = incompleteReplicas(partition, serving);
    const blame = (node: string) => causeOf(node, partition);
    return { id: partition.partition, lacksBy: missing.map(blame), blockedBy: awaited.map(blame) };
  });

  return [...causes, ...stalls].map((cause) => ({
    ...cause,
    missingCopies: effects.filter(({ lacksBy }) => lacksBy.includes(cause)).length,
    blockedMoves: effects.filter(({ blockedBy }) => blockedBy.includes(cause)).map(({ id }) => id),
  }));
}

const locate = (row: NodeRow, cluster: ClusterHealth): Located[] =>
  row.find(cluster).map((facts) => ({ row, facts, nodes: nodesIn(facts) }));

/** The nodes whose replica a partition is missing, and the nodes that its move waits for. */
function incompleteReplicas(partition: Partition, serving: readonly string[]) {
  const { replicas, inSync, target = [] } = partition;
  const isIncomplete = (node: string) => !inSync.includes(node) || !serving.includes(node);
  const incomplete = replicas.filter(isIncomplete);
  const hasEnough = replicas.length - incomplete.length >= plannedReplicas(partition);
  return { missing: hasEnough ? [] : incomplete, awaited: target.filter(isIncomplete) };
}

const nodesIn = (facts: Facts): string[] =>
  facts.node === undefined ? [] : sickNodesOf(facts as { node: string });

/**
 * Whether a cause keeps the copy on `node` from following its leader. A single link must lie
 * between the two.
 */
function keepsOut({ row, nodes }: Located, node: string, leader: string): boolean {
  if (row.breaks === undefined || row.cause === 'coordinator' || !nodes.includes(node)) {
    return false;
  }
  return nodes.length === 1 || nodes.includes(leader);
}

/** The sentences below the title of a cause, from the facts that the caller may see. */
export function detailsOf(found: FoundCause): string[] {
  const { row, facts } = found;
  return [...(row.details?.(facts) ?? []), ...missingCopyWords(found), ...blockedMoveWords(found)];
}

function missingCopyWords({ missingCopies }: FoundCause): string[] {
  if (missingCopies === 0) {
    return [];
  }
  const partitions =
    missingCopies === 1 ? '1 partition is' : `${countWords(missingCopies)} partitions are`;
  return [`${partitions} missing a copy because of this.`];
}

function blockedMoveWords({ row, nodes: [node], blockedMoves }: FoundCause): string[] {
  if (blockedMoves.length === 0) {
    return [];
  }
  const blocked = `This holds up the move of ${partitionsWords(listText(blockedMoves))}.`;
  return row.cause === 'node_down'
    ? [blocked, `If ${node} will not return, drain it. That cancels the moves to it.`]
    : [blocked];
}
