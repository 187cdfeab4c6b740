/**
 * The free disk space of a partition in bytes: the least among the leader and the `minInSync - 1` in-sync followers
 * with the most space.
 */
export function roomForEntries(
  own: number,
  leader: string,
  { inSync, minInSync }: { readonly inSync: readonly string[]; readonly minInSync: number },
  freeOf: (node: string) => number,
): number {
  // Another member may fill up and leave the in-sync set. A needed one cannot leave, and its full disk would block the
  // acks that free space (docs/replication.md, rule 26). `freeOf` returns infinity if a node's space is unknown.
  const others = inSync.filter((node) => node !== leader).map(freeOf);
  return Math.min(own, others.sort((a, b) => b - a)[minInSync - 2] ?? Number.POSITIVE_INFINITY);
}
