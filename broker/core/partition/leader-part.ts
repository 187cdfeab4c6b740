import { CommitListener } from './commit-events.ts';
import type { LeaderContext } from './leader-context.ts';

/**
 * One job of a partition's leader. `PartitionLeader` calls these members on every part. A part also
 * overrides the events of `CommitListener` that it needs.
 */
export abstract class LeaderPart extends CommitListener {
  /**
   * Whether `tick` does one batch of background work, within `leader.sliceBudget`. It then also
   * runs after commits.
   */
  readonly isBackground: boolean = false;
  protected readonly leader: LeaderContext;
  /** The timer of a part that needs only one. Other parts override `next` and `clockSet`. */
  protected tickAt = Number.POSITIVE_INFINITY;

  constructor(leader: LeaderContext) {
    super();
    this.leader = leader;
  }

  /** When the part needs its next `tick`, in ms since 1970. */
  get next(): number {
    return this.tickAt;
  }

  /** Rebuilds the part's state from the partition state when this node becomes leader. */
  restore(): void {}

  /** Does the work that is due. May be called before `next`. */
  tick(): void {}

  /** Shifts the part's timers after a clock jump, so that they keep their length. */
  clockSet(byMs: number): void {
    this.tickAt += byMs;
  }

  /** Reacts to a change of `leader.doubtMs`. */
  doubtChanged(): void {}

  /** Responds to the part's open requests when leadership is lost. */
  stepDown(): void {}
}
