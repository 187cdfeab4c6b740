import type { IEntry } from '../../../proto/log-messages.ts';

export interface FoldPart {
  /** The key of the part. For a delivery group, this is its id. */
  readonly group: number;
  /** The serialised part, or undefined if it no longer exists. */
  readonly state: Uint8Array | undefined;
}

/**
 * The state of a partition: a pure function of its committed entries, applied in order. It is serialised in parts, so a
 * checkpoint writes only the changes. Equal logs give equal hashes on every replica, also after a restore.
 * Anything that the fold cannot derive must be in the entry: the leader decides, and the entry states the outcome.
 */
export interface Fold {
  apply(offset: number, entry: IEntry): void;
  /**
   * Serialises the parts that changed since the last call. `stored` maps each group to the offset at which its stored
   * matches will end.
   */
  takeDirtyParts(stored?: ReadonlyMap<number, number>): FoldPart[];
  /** Marks parts as changed again, after their checkpoint failed. */
  markDirty(parts: Iterable<number>): void;
  /** Serialises the state that belongs to no part. */
  header(): Uint8Array;
  restore(header: Uint8Array, parts: Iterable<{ readonly group: number; readonly state: Uint8Array }>): void;
  /** Hashes the whole state in key order, to compare replicas, restarts and simulations. */
  hash(): number;
}
