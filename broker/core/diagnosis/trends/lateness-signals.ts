// Turns a leader's timings into the signs by which lateness is judged.
import type {
  BacklogWait,
  ConsumerContact,
} from '../../../../proto/shared/diagnosis/groups/lateness.ts';
import { periodBefore } from './comparison-periods.ts';
import { GroupTimings } from './group-timings.ts';
import { mergeSeries, workBetween } from './workload-readings.ts';
import type { GroupWorkState } from './workload-tracker.ts';

/** The timings of a group that has had no lease from this leader. */
const unknown = new GroupTimings();
/** Arrivals have ended after this gap, or after three times their longest gap in this backlog. */
const arrivalsEndMs = 5_000;
/** The drain rate of a younger backlog is not known. */
const drainRateMsMin = 5_000;

/** A group as its leader sees it. Times are ms since 1970. */
export interface ObservedGroup {
  readonly state: GroupWorkState;
  readonly timings: GroupTimings | undefined;
  readonly leaderSince: number;
  readonly now: number;
}

/**
 * `since` is when the oldest ready message became ready, and `sentAt` the time of the last send.
 */
export function waitSignalsOf(
  observed: ObservedGroup,
  since: number,
  sentAt: number,
  isFirstInFirstOut: boolean,
): BacklogWait {
  const { state, timings = unknown, leaderSince, now } = observed;
  const drainRate = isFirstInFirstOut ? drainRateOf(observed) : undefined;
  const quietMs = now - Math.max(sentAt, timings.arrivedAt);
  return {
    since,
    newWaitMs: drainRate === undefined ? undefined : Math.round(state.ready / drainRate),
    isArriving: quietMs < Math.max(arrivalsEndMs, 3 * timings.arrivalGapMs),
    isDraining: now - Math.max(leaderSince, timings.workedAt) < timings.silentMs,
  };
}

/**
 * The jobs per ms that the workers finish, judged in their favour. Only the time with a backlog
 * counts, because idle or absent workers do not show what they can do.
 */
function drainRateOf({ state, timings, now }: ObservedGroup): number | undefined {
  if (timings?.log === undefined || timings.meanRunMs === undefined) {
    return undefined;
  }
  const readings = mergeSeries([timings.log.readings(state, now)]);
  const lastIdle = readings.findLastIndex(
    ({ ready, workerMs }, index) => ready === 0 || workerMs === readings[index - 1]?.workerMs,
  );
  const withBacklog = readings.slice(Math.max(0, lastIdle));
  const { from, to } = periodBefore(withBacklog, readings.at(-1)!);
  const { at: ms, finished } = workBetween(from, to);
  if (ms < drainRateMsMin) {
    return undefined;
  }
  const counted = (finished + 2 * Math.sqrt(finished + 1)) / ms;
  // Many long jobs that began together also end together. Until then, only their number shows the
  // drain rate.
  let ageMs = 0;
  for (const { grantedAt = now } of state.leases.values()) {
    ageMs += now - grantedAt;
  }
  const running = state.leases.size;
  const expected = running === 0 ? 0 : running / Math.max(1, timings.meanRunMs, ageMs / running);
  return finished < running ? Math.max(counted, expected) : counted;
}

export function workerContactOf({
  state,
  timings = unknown,
  leaderSince,
  now,
}: ObservedGroup): ConsumerContact {
  const { lastSeenAt, silentMs, longestRunMs } = timings;
  const since = Math.max(leaderSince, lastSeenAt);
  return {
    since: now - since >= silentMs && isConnected(state) ? now : since,
    silentMs,
    longestRunMs,
  };
}

/** Whether a consumer waits, or holds a lease that would have ended with its connection. */
function isConnected({ waiters, leases }: GroupWorkState): boolean {
  if (waiters.size > 0) {
    return true;
  }
  for (const { outlivesNode } of leases.values()) {
    if (!outlivesNode) {
      return true;
    }
  }
  return false;
}
