// How the jobs of live workers survive a crash of their leader.
//
// A crash loses the leases, so to the next leader a running job looks like a waiting one. Its
// worker can reclaim the lease with the next heartbeat (`lease-adoption.ts`), but only until the
// message is delivered again. An idle worker's poll would often win that race. So a new leader
// first gives the workers a grace period: it leases nothing from the groups that had unfinished
// messages. All other work goes on, and a receive waits for the end of the period.
//
// The period is skipped if the log proves that the previous leader has handed over all its leases
// (`lease-handover.ts`).
import { backlogOf, type GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import { runDispatcher } from '../dispatch-runner.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';

/** The time after a crash in which workers reclaim their leases, and no others are granted. */
export class LeaseGracePeriod extends LeaderPart {
  readonly #graceMs: number;
  /** The ids of the groups whose leases an earlier leader may have lost. */
  #groups: readonly number[] = [];

  constructor(leader: LeaderContext, graceMs: number) {
    super(leader);
    this.#graceMs = graceMs;
  }

  get isRunning(): boolean {
    return Number.isFinite(this.tickAt);
  }

  /** The time until which the period keeps a group's backlog from its consumers, if it does. */
  endFor({ group, leases }: GroupDispatcher): number | undefined {
    const isKeptBack = this.leader.locks.isInGrace(group.id) && backlogOf(group, leases) > 0;
    return isKeptBack ? this.tickAt : undefined;
  }

  override restore(): void {
    const { groups, handover } = this.leader.state;
    if (handover.wasComplete) {
      return;
    }

    const unfinished = groups.values().filter(({ live }) => live > 0);
    this.#groups = unfinished.map(({ id }) => id).toArray();
    this.begin();
  }

  /**
   * Begins the period. A node that has led since its start begins it again when its listeners open,
   * because workers could not reach it before.
   */
  begin(): void {
    if (this.#groups.length > 0 && this.#graceMs > 0) {
      this.leader.locks.beginGrace(this.#groups);
      this.tickAt = this.leader.now + this.#graceMs;
    }
  }

  override tick(): void {
    const { leader } = this;
    if (leader.now < this.tickAt) {
      return;
    }

    this.tickAt = Number.POSITIVE_INFINITY;
    leader.locks.endGrace();
    for (const dispatcher of leader.dispatchers.values()) {
      runDispatcher(leader, dispatcher);
    }
  }
}
