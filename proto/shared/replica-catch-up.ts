// The rules about moves and lagging replicas that nodes, commands and the screen share.

import { sumOf } from './sum.ts';

/** The progress of a replica outside the in-sync set, as its leader measures it. */
export interface CatchUpProgress {
  /** An estimate of the bytes that the replica must still copy. Undefined if unknown. */
  readonly remainingBytes?: number | undefined;
  /** The remaining bytes and the copied ones together. Undefined if unknown. */
  readonly totalBytes?: number | undefined;
  /** The time since the remaining bytes last fell to a new low. */
  readonly stalledMs: number;
  /** The reason why the leader sends the replica nothing, if there is one. */
  readonly stopped?: StopReason | undefined;
  /**
   * The offset from which a diverged replica and its leader both have committed entries of their
   * own. Undefined while the leader has none.
   */
  readonly divergedFrom?: number | undefined;
}

/** The part of a replica's progress that says why it copies nothing. */
export type CatchUpStop = Pick<CatchUpProgress, 'stopped' | 'divergedFrom'>;

/** The progress of the replica on one node. */
export interface ReplicaCatchUp extends CatchUpProgress {
  readonly node: string;
}

/**
 * The reason why a replica copies nothing: its disk lacks the space, or it has committed entries
 * that its leader lacks (docs/internals/replication.md, rules 65 and 70).
 */
export type StopReason = 'paused' | 'diverged';

/** The controller replaces a replica that has been down or paused for this time. */
export const replacedAfterMs = 900_000;

/** A replica is reported as stalled when it has not gained on its leader for this time. */
export const stalledAfterMs = 60_000;

/** Whether a replica does not gain on its leader, although the leader sends it entries. */
export const isStalled = (progress: CatchUpProgress | undefined): boolean =>
  progress !== undefined && progress.stopped === undefined && progress.stalledMs >= stalledAfterMs;

/** The partitions in which a node's replica is stopped for this reason. */
export function partitionsStoppedOn<
  Led extends { readonly catchUps?: readonly ReplicaCatchUp[] | undefined },
>(name: string, reason: StopReason, partitions: readonly Led[]): Led[] {
  return partitions.filter(({ catchUps }) =>
    catchUps?.some(({ node, stopped }) => node === name && stopped === reason),
  );
}

/** The sum of the remaining bytes of several replicas. Undefined if any part is unknown. */
export function remainingBytesOf(
  replicas: readonly (CatchUpProgress | undefined)[],
): number | undefined {
  const known = replicas.flatMap((progress) => progress?.remainingBytes ?? []);
  return known.length < replicas.length ? undefined : sumOf(known, (bytes) => bytes);
}

interface Placed {
  readonly replicas: readonly unknown[];
  readonly target?: readonly string[] | undefined;
}

/**
 * The number of in-sync replicas of a healthy partition. A move adds replicas before it removes
 * any, so it does not raise this number.
 */
export const plannedReplicas = ({ replicas, target }: Placed, replicationFactor = 0): number =>
  Math.max((target ?? replicas).length, replicationFactor);

/** Counts the open moves. Undefined while a partition has no leader that could report its move. */
export function countOpenMoves(
  partitions: readonly (Placed & { readonly leader: string })[],
): number | undefined {
  if (partitions.some(({ leader }) => leader === '')) {
    return undefined;
  }
  return partitions.filter(({ target }) => target !== undefined).length;
}
