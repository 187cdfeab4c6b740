/** The most replicas that a partition can have. */
export const replicationFactorMax = 7;

/**
 * Says why a cluster with `usable` nodes, which run and are not draining, cannot have so many
 * replicas.
 */
export function tooFewNodesText(replicationFactor: number, usable: number): string | undefined {
  if (replicationFactor <= usable) {
    return undefined;
  }
  const running = usable === 1 ? '1 node runs and is' : `${usable} nodes run and are`;
  return `needs ${replicationFactor} nodes, but only ${running} not draining. Start more nodes first`;
}

/**
 * The `minInSync` of a cluster whose replication factor was raised to this value. From three
 * replicas on, it is at least 2.
 */
export function minInSyncAfterRaise(minInSync: number, replicationFactor: number): number {
  return replicationFactor >= 3 ? Math.max(minInSync, 2) : minInSync;
}
