import type { EventLog } from '../events/event-log.ts';
import { formatClockSpan } from './format-clock-gap.ts';
import type { NodeClock } from './node-clock.ts';

const checkIntervalMs = 1_000;

/**
 * Lets the node's date follow the machine's clock, and reports jumps as events. Returns a function
 * that stops it.
 */
export function followMachineClock(clock: NodeClock, events: Pick<EventLog, 'record'>): () => void {
  return clock.everyShared(checkIntervalMs, () => {
    const news = clock.follow();
    if (news?.type === 'jumped') {
      events.record('clock_set', { change: changeOf(news.byMs) });
    } else if (news?.type === 'followed') {
      events.record('clock_followed', { change: changeOf(news.byMs) });
    } else if (news?.type === 'returned') {
      events.record('clock_restored', {});
    }
  });
}

/** Formats a jump of the system clock, such as `60 min ahead`. */
function changeOf(byMs: number): string {
  return `${formatClockSpan(byMs)} ${byMs < 0 ? 'back' : 'ahead'}`;
}
