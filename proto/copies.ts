/** The most copies that a partition can have. */
export const copiesMax = 7;

/**
 * Says why a cluster with `usable` nodes, which run and are not draining, cannot have so many
 * copies.
 */
export function lackOfNodes(copies: number, usable: number): string | undefined {
  if (copies <= usable) {
    return undefined;
  }
  const running = usable === 1 ? '1 node runs and is' : `${usable} nodes run and are`;
  return `needs ${copies} nodes, but only ${running} not draining. Start more nodes first`;
}

/**
 * The `minInSync` of a cluster whose copies were raised to `copies`. From three copies on, it is at
 * least 2.
 */
export function minInSyncAfterRaise(minInSync: number, copies: number): number {
  return copies >= 3 ? Math.max(minInSync, 2) : minInSync;
}
