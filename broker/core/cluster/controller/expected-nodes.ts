import { limits } from '../../../../proto/limits.ts';

/** The registered or the absent nodes of a cluster, by name. */
type Nodes = ReadonlyMap<string, { readonly isDraining: boolean }>;

/** The absent nodes that nobody has drained. The cluster still expects them. */
export function missingNodes(absent: Nodes): string[] {
  return [...absent].flatMap(([name, { isDraining }]) => (isDraining ? [] : [name]));
}

/**
 * The number of replicas that a healthy partition has: the cluster's `replicationFactor`, or one
 * for each node if it has fewer. A missing node counts until it is drained, so that health is not
 * measured against the nodes that are left.
 */
export function wantedReplicaCount(replicationFactor: number, nodes: Nodes, absent: Nodes): number {
  const staying = [...nodes.values()].filter(({ isDraining }) => !isDraining);
  return Math.min(replicationFactor, staying.length + missingNodes(absent).length);
}

/** Whether the cluster lets `node` register (docs/internals/replication.md, rule 56). */
export function mayRegister(node: string, nodes: Nodes, absent: Nodes): boolean {
  const isKnown = nodes.has(node) || absent.has(node);
  return isKnown || nodes.size + missingNodes(absent).length < limits.nodesMax;
}
