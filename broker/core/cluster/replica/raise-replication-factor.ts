import { minInSyncAfterRaise } from '../../../../proto/shared/replication-factor-rules.ts';

/**
 * The cluster's settings for the replicas of its partitions. Both numbers can rise, and neither
 * ever falls.
 */
export interface ReplicationSettings {
  /** Replicas of each partition, if there are enough nodes. */
  readonly copies: number;
  /** Replicas that must have an entry before it is committed. */
  readonly minInSync: number;
}

/**
 * Returns the settings after an admin has asked for this many replicas
 * (docs/internals/replication.md, rule 46). They stay the same unless that is more than they have.
 */
export function withReplicationFactor<T extends ReplicationSettings>(
  settings: T,
  copies: number,
): T {
  if (copies <= settings.copies) {
    return settings;
  }
  return { ...settings, copies, minInSync: minInSyncAfterRaise(settings.minInSync, copies) };
}

/**
 * The newest of several versions of a cluster's settings, which is the one with the highest
 * replication factor.
 */
export function newestSettings<T extends ReplicationSettings>(
  versions: readonly (T | undefined)[],
): T | undefined {
  return versions.filter((version) => version !== undefined).sort((a, b) => b.copies - a.copies)[0];
}
