import { limits } from '../../../../../proto/limits.ts';
import type { History, ScheduleOutcome } from '../history.ts';
import type { Anomaly } from './anomaly.ts';

/**
 * The most by which a message's time may differ from the time at which the leader planned its run.
 */
const toleranceMs = 1_000;

/** Checks that a schedule sent each due time exactly once, and not early. */
export function* checkSchedules({ schedules }: History): Generator<Anomaly> {
  for (const schedule of schedules) {
    for (const text of violationsOf(schedule)) {
      yield { kind: 'misscheduled', text };
    }
  }
}

function* violationsOf({ everyMs, sent, runs }: ScheduleOutcome): Generator<string> {
  if (sent === 0 || sent !== runs.length) {
    yield `the schedule counts ${sent} messages, and its queue has ${runs.length}`;
  }
  for (const [index, { id, dueAt, publishedAt }] of runs.entries()) {
    const lateMs = publishedAt - dueAt;
    if (lateMs < -toleranceMs) {
      yield `${id} was sent ${-lateMs} ms early`;
    }
    const next = runs[index + 1];
    if (next === undefined) {
      break;
    }
    const gapMs = next.dueAt - dueAt;
    // After a long outage, one message stands for all missed times.
    const coversGap =
      lateMs > limits.scheduleLateMsMax - toleranceMs && gapMs > 0 && gapMs % everyMs === 0;
    if (gapMs !== everyMs && !coversGap) {
      yield `${next.id} was due ${gapMs} ms after ${id}`;
    }
  }
}
