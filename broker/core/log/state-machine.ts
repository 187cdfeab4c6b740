import type { IEntry } from '../../../proto/log/protobuf-types.ts';

export interface StatePart {
  /**
   * The id of the object, such as a queue or user, whose state this piece of a checkpoint holds.
   */
  readonly group: number;
  /**
   * The serialised state of one checkpointed object, such as a queue. Undefined if it was deleted.
   */
  readonly state: Uint8Array | undefined;
}

/**
 * The state of a partition: a pure function of its committed entries, applied in order. It is
 * serialised in parts, so a checkpoint writes only the changes. Equal logs give equal hashes on
 * every replica, also after a restore. Anything that the state machine cannot derive must be in the
 * entry: the leader decides, and the entry states the outcome.
 */
export interface StateMachine {
  /**
   * An estimate of the bytes of the entries that a snapshot must contain. Absent if it has none.
   */
  readonly retainedBytes?: number;
  /** An upper estimate of the same bytes. */
  readonly retainedBytesMax?: number;
  apply(offset: number, entry: IEntry): void;
  /**
   * Serialises the objects, such as queues, that changed since the last call, for a checkpoint.
   * `stored` maps each id to the offset at which its stored message index will end.
   */
  takeDirtyParts(stored?: ReadonlyMap<number, number>): StatePart[];
  /**
   * Marks pieces of the state as unsaved again after a failed checkpoint, so that the next one
   * writes them.
   */
  markDirty(parts: Iterable<number>): void;
  /**
   * Serialises the partition-wide state for a checkpoint, without separately stored objects such as
   * queues.
   */
  header(): Uint8Array;
  restore(
    header: Uint8Array,
    parts: Iterable<{ readonly group: number; readonly state: Uint8Array }>,
  ): void;
  /** Hashes the whole state in key order, to compare replicas, restarts and simulations. */
  hash(): number;
}
