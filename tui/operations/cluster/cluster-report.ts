import { flappingNodes } from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import type { CallOptions, Chasqui, Cluster } from '../../client/client.ts';
import { type ClusterFinding, causesIn, findingOf } from './cluster-findings.ts';

export type ReportedNode = Cluster['nodes'][number];
type WaitingNode = { readonly url: string; readonly reason: string };

/**
 * The status of a cluster from the node that sees most of it, with the nodes that respond only to
 * this client, and with the causes in it.
 */
export interface ClusterReport extends Cluster {
  readonly findings?: readonly ClusterFinding[];
}

/**
 * The time that the other nodes get for their views. A node itself waits a second for each peer
 * that is silent.
 */
const otherViewsMs = 2_500;

/**
 * Reads the status of the cluster. If it shows any trouble between nodes, asks all other nodes for
 * theirs too.
 */
export async function fetchClusterReport(
  client: Chasqui,
  call: CallOptions = {},
): Promise<ClusterReport> {
  const first = await client.cluster(call);
  if (isWhole(first)) {
    return mergeClusterViews(first, []);
  }
  const briefly = { ...call, timeoutMs: otherViewsMs };
  const [others, waiting] = await Promise.all([
    client.clusterViews(briefly),
    client.waitingNodes(briefly),
  ]);
  return mergeClusterViews(first, others, waiting);
}

/** Whether a view leaves nothing to ask. */
function isWhole({ coordinator, coordinatorReachable, nodes }: Cluster): boolean {
  const areLinked = nodes.every(
    ({ live, cutOff, unreachable }) => live && !cutOff && unreachable?.length === 0,
  );
  return coordinator === 'standalone' || nodes.length === 0 || (coordinatorReachable && areLinked);
}

/**
 * Builds the report from the first response and from the `later` ones. A node's later view replaces
 * its first one.
 */
export function mergeClusterViews(
  first: Cluster,
  later: readonly Cluster[],
  waiting: readonly WaitingNode[] = [],
): ClusterReport {
  const named = [first, ...later].filter(({ id, node }) => id === first.id && node !== undefined);
  const views = [...new Map(named.map((view) => [view.node, view])).values()];
  const [best = first] = views.toSorted(widestFirst);
  const unsteady = flappingNodes(best.nodes);
  const nodes = best.nodes.map((node) => {
    if (node.intermittent || unsteady.includes(node.name)) {
      return node;
    }
    const reports = views.flatMap((view) => view.nodes.filter(({ name }) => name === node.name));
    if (node.live || reports.some(({ live }) => live)) {
      const isReached = node.live || best.bridged?.includes(node.name);
      const isCutOff = !isReached || reports.some(({ cutOff }) => cutOff);
      const ownView = views.find((view) => view.node === node.name && view !== best);
      return isCutOff ? { ...node, stopped: false, cutOff: true } : withReach(node, ownView);
    }
    const reason = waitReasonOf(node, waiting);
    if (reason !== undefined) {
      return { ...node, stopped: false, waiting: reason };
    }
    return reports.some(({ stopped }) => stopped) ? { ...node, stopped: true } : node;
  });
  const shown = { ...best, nodes };
  return { ...shown, findings: causesIn(shown).map(findingOf) };
}

/** A node's own words come first, because its peers learn only some reasons from ZooKeeper. */
function waitReasonOf(node: ReportedNode, waiting: readonly WaitingNode[]): string | undefined {
  const own = waiting.find(({ url }) => url === node.address || url === node.advertised);
  return own?.reason ?? node.waiting;
}

/** Adds whom a node cannot reach in its own view. The widest view may lack its report. */
function withReach(node: ReportedNode, view: Cluster | undefined): ReportedNode {
  if (view === undefined) {
    return node;
  }
  const unreachable = view.nodes
    .filter(({ live, intermittent }) => !live && !intermittent)
    .map(({ name }) => name);
  return { unreachable, ...node, ...(!view.coordinatorReachable && { lacksCoordinator: true }) };
}

/** Orders views by how much of the cluster they see. */
function widestFirst(a: Cluster, b: Cluster): number {
  const measures = [
    ({ node = '', nodes }: Cluster) => Number(!flappingNodes(nodes).includes(node)),
    ({ node, nodes }: Cluster) =>
      Number(!nodes.some(({ name, cutOff }) => name === node && cutOff)),
    ({ nodes }: Cluster) => nodes.filter(({ live }) => live).length,
    ({ coordinatorReachable }: Cluster) => Number(coordinatorReachable),
  ];
  return (
    measures.map((measure) => measure(b) - measure(a)).find((difference) => difference !== 0) ?? 0
  );
}
