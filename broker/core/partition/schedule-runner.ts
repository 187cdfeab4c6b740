import { messageOfRun } from '../schedules/schedule-record.ts';
import type { InputOf } from './input-and-effect-types.ts';
import type { LeaderContext } from './leader-context.ts';
import { LeaderPart } from './leader-part.ts';
import type { OverflowHandler } from './overflow/overflow-handler.ts';
import type { PublishHandler } from './publish/publish-handler.ts';

/**
 * Appends the runs of schedules at a partition's leader. A run is appended only for the schedule's
 * committed next time, and only while no other entry about the schedule is uncommitted. So no time
 * is run twice.
 */
export class ScheduleRunner extends LeaderPart {
  readonly #overflow: OverflowHandler;
  readonly #publishing: PublishHandler;
  /** The number of uncommitted runs and definitions, by schedule id. */
  readonly #uncommitted = new Map<number, number>();

  constructor(leader: LeaderContext, overflow: OverflowHandler, publishing: PublishHandler) {
    super(leader);
    this.#overflow = overflow;
    this.#publishing = publishing;
  }

  /**
   * Appends the message or the skip of a planned run. Refuses an outdated plan with
   * `partition_unavailable`.
   */
  run({ id, plan, stream }: InputOf<'runSchedule'>): void {
    const { leader } = this;
    const { schedule, definedAt, dueAt, nextAt, reason } = plan;
    const state = leader.state.schedules.byId.get(schedule);
    const offset = leader.log.logEnd;
    if (
      state?.nextAt !== dueAt ||
      state.definition.catalogOffset !== definedAt ||
      this.#uncommitted.has(schedule)
    ) {
      leader.refuse(id, 'partition_unavailable');
    } else if (reason) {
      leader.respondWhenCommitted(
        id,
        leader.append({ runSkipped: { schedule, dueAt, nextAt, reason } }),
        () => 0,
      );
    } else {
      const { definition } = state;
      const messages = [
        messageOfRun(definition, { stream, by: definition.owner, dueAt, nextAt }, leader.now),
      ];
      // A publish that waits for a read would be appended later, without the checks above.
      if (!this.#overflow.isReadyFor(messages)) {
        leader.refuse(id, 'partition_unavailable');
      } else {
        this.#publishing.publish({ type: 'publish', id, messages, producer: undefined });
      }
    }
    if (leader.log.logEnd > offset) {
      this.holdUntil(schedule, offset);
    }
  }

  /** Refuses runs of a schedule until the entry at `offset` is committed or rolled back. */
  holdUntil(schedule: number, offset: number): void {
    const counts = this.#uncommitted;
    counts.set(schedule, (counts.get(schedule) ?? 0) + 1);
    this.leader.pending.add(offset, () => {
      const left = counts.get(schedule)! - 1;
      if (left > 0) {
        counts.set(schedule, left);
      } else {
        counts.delete(schedule);
      }
    });
  }
}
