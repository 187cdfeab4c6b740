import { limits } from '../../../proto/limits.ts';
import { alreadyRun, type ScheduleState } from './schedule-table.ts';

/**
 * Returns the first time of a cron expression after `after`, in ms since 1970, or 0 if there is
 * none.
 */
export type NextCronTime = (cron: string, timezone: string, after: number) => number;

/** The decision about a due schedule: send or skip, and its next time. */
export interface RunPlan {
  readonly schedule: number;
  /** The catalog offset of the definition that was used for the plan. */
  readonly definedAt: number;
  readonly dueAt: number;
  readonly nextAt: number;
  /** Why the run is skipped. Empty if it sends the message. */
  readonly reason: string;
}

/** Decides whether a due schedule sends or skips its run, and when the next one is due. */
export function planRun(state: ScheduleState, now: number, nextCronTime: NextCronTime): RunPlan {
  const { definition, nextAt: dueAt, lastDueAt } = state;
  const { id, catalogOffset, cron, timezone, everyMs, skipMissed } = definition;
  // Intervals count from the due time, so that late runs cause no drift.
  const after = (time: number) =>
    everyMs > 0
      ? dueAt + (Math.floor((time - dueAt) / everyMs) + 1) * everyMs
      : nextCronTime(cron, timezone, time);
  const plan = (nextAt: number, reason = '') => ({
    schedule: id,
    definedAt: catalogOffset,
    dueAt,
    nextAt,
    reason,
  });
  // The previous definition may have run this time before the change arrived. A last run in the
  // future is ignored, because it comes from a wrong clock.
  if (dueAt <= lastDueAt && lastDueAt <= now) {
    return plan(after(lastDueAt), alreadyRun);
  }
  const missedUntil = now - limits.scheduleLateMsMax;
  if (dueAt >= missedUntil) {
    return plan(after(dueAt));
  }
  if (!skipMissed) {
    return plan(after(now));
  }
  // Only the newest run that is not missed is sent. Otherwise a short interval would cause a burst.
  let nextAt = after(missedUntil);
  for (let time = nextAt; time > 0 && time <= now; time = after(time)) {
    nextAt = time;
  }
  return plan(nextAt, 'missed');
}
