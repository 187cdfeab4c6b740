import { scheduleMessageOptions, skipText } from '../../proto/schedule-options.ts';
import type { Schedule } from '../client/client.ts';
import { optionSummary } from './format-option-values.ts';
import { durationText, type TimeText } from './number-text.ts';
import { payloadText } from './payload-text.ts';
import { safeText } from './safe-text.ts';

/** Formats when a schedule is due: `0 3 * * * America/Lima`, or `every 10m`. */
export const timingText = ({ cron, timezone, everyMs }: Schedule): string =>
  everyMs === undefined ? `${cron} ${timezone}` : `every ${durationText(everyMs)}`;

export function nextRunText(
  { paused, stopped, nextAt, pending }: Schedule,
  timeText: TimeText,
): string {
  if (paused || stopped) {
    return paused ? 'paused' : 'stopped';
  }
  return nextAt === undefined ? (pending ? 'unknown' : 'never') : timeText(nextAt);
}

/** Formats a schedule's last run for a table: its time, and the reason code if it was skipped. */
export function lastRunText({ lastRun }: Schedule, timeText: TimeText): string {
  return lastRun === undefined
    ? ''
    : timeText(lastRun.at) + (lastRun.skipped ? ` skipped: ${lastRun.skipped}` : '');
}

/** Formats a schedule's details as label → lines, for both `schedule info` and the terminal UI. */
export function scheduleFacts(schedule: Schedule, timeText: TimeText): Record<string, string[]> {
  const { lastRun: last, message, sent, skipped, stopped } = schedule;
  const { headers = {}, contentType, ...options } = message;
  const outcome = last?.skipped ? `skipped: ${skipText(last.skipped)}` : `sent ${last?.messageId}`;
  const facts = {
    queue: schedule.queue,
    when: timingText(schedule),
    warning: schedule.warning,
    next: nextRunText(schedule, timeText),
    stopped:
      stopped &&
      `${skipText(stopped)}${stopped === 'forbidden' ? '' : '; its owner or an admin can resume it'}`,
    'last run': last && `${timeText(last.at)}${last.dueAt ? '' : ' by hand'}, ${outcome}`,
    runs: `${sent} sent, ${skipped} skipped`,
    pending:
      schedule.pending && 'yes, its partition does not respond or lacks the newest definition',
    payload: payloadText(message),
    type: contentType !== 'application/json' && contentType,
    options: optionSummary(scheduleMessageOptions, options),
    headers: Object.entries(headers).map(([name, value]) => `${name}=${value}`),
    missed: schedule.missed === 'skip' ? 'skip' : 'send once',
    overlap: schedule.overlap,
    owner: schedule.owner,
    created: timeText(schedule.createdAt),
  };
  return Object.fromEntries(
    Object.entries(facts).map(([label, lines]) => [label, [lines || []].flat().map(safeText)]),
  );
}
