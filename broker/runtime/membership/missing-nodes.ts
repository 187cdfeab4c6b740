import type { AbsentNodes, RegisteredNodes } from '../../cluster/coordinator.ts';

/** The absent nodes that nobody has drained. The cluster still expects them. */
export function missingNodes(absent: AbsentNodes): string[] {
  return [...absent].flatMap(([name, { isDraining }]) => (isDraining ? [] : [name]));
}

/**
 * The number of replicas that a healthy partition has: the cluster's `copies`, or one for each node
 * if it has fewer. A missing node counts until it is drained, so that health is not measured
 * against the nodes that are left.
 */
export function wantedCopies(copies: number, nodes: RegisteredNodes, absent: AbsentNodes): number {
  const staying = [...nodes.values()].filter(({ isDraining }) => !isDraining);
  return Math.min(copies, staying.length + missingNodes(absent).length);
}
