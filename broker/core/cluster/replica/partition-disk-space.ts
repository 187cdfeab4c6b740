import { limits } from '../../../../proto/limits.ts';

/** The free space that a follower keeps even if its partition cannot commit without it. */
export const emergencyFloorBytes = limits.freeBytesReserve / 2;
/** The bytes that such a follower may copy on any disk. They are enough for acks and a purge. */
export const emergencyBytes = 256 * 1024;

/**
 * The free disk space of a partition, in bytes. A commit needs `minInSync` replicas: the leader's,
 * and `minInSync - 1` on in-sync followers. The followers with the most space can supply these.
 * With their free space sorted f1 ≥ f2 ≥ …: space = min(own, f(minInSync - 1)) Example: the leader
 * has 9 GB and its followers 5 GB and 1 GB. The space is 5 GB with `minInSync` 2, and 1 GB with 3.
 */
export function writableBytes(
  own: number,
  leader: string,
  { inSync, minInSync }: { readonly inSync: readonly string[]; readonly minInSync: number },
  freeOf: (node: string) => number,
): number {
  // A spare follower leaves the in-sync set when it is short. A needed one cannot leave, and its
  // full disk would block the acks that free space (docs/internals/replication.md, rule 26).
  // `freeOf` returns infinity if a node's space is unknown.
  const others = inSync.filter((node) => node !== leader).map(freeOf);
  return Math.min(own, others.sort((a, b) => b - a)[minInSync - 2] ?? Number.POSITIVE_INFINITY);
}
