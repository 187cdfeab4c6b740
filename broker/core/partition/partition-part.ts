/** One job of a partition's leader. `QueuePartition` calls each member on every part that has it. */
export interface PartitionPart {
  /** When the part needs its next `tick`, in ms since 1970. Infinity if no timer is running. */
  readonly next?: number;
  /** Whether `tick` does one batch of background work, within `LeaderState.sliceBudget`. It also runs after commits. */
  readonly isBackground?: true;
  /** Rebuilds the part's state from the fold when this node becomes leader. */
  restore?(): void;
  /** Does the work that is due. May be called before `next`. */
  tick?(): void;
  /** Shifts the part's timers after a clock jump, so that they keep their length. */
  clockSet?(byMs: number): void;
  /** Answers the part's open requests when leadership is lost. */
  stepDown?(): void;
}
