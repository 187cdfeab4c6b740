// Decides when a worker has recovered from a cause, and when the failures of a cause are no evidence any more.

/** The failures of one worker with one cause, in one partition. */
export interface WorkerCause {
  readonly id: string;
  error: string;
  /** 0 if the counts began again, and the worker has not failed since. */
  count: number;
  /** The date at which the counts began, in ms, and the worker's attempts before it. */
  readonly since: number;
  readonly attemptsBefore: number;
  /** The date of the last failure. */
  lastAt: number;
  /** The acks between the first failure and the last, and the number of gaps between the failed deliveries. */
  acksBetween: number;
  gaps: number;
  /** The number of acks between the worker's last incident and this one, if it was a `relapse`. Otherwise 0. */
  readonly relapsedAfter: number;
  /** The acks since the last failure, and the number of requests that they came in. */
  acksSince: number;
  requestsSince: number;
}

/** The fewest acks without a failure that a worker needs to recover. */
const recoveredAfterAcks = 20;
/** The time without a failure after which `recoveredAfterAcks` is always enough. */
const quietMs = 15 * 60_000;
/**
 * The rule for a worker that fails in bursts. If it seemed to have recovered, but fails again within `requestsMax` ack
 * requests, its next incident ends only after `factor` times as many acks.
 */
const relapse = { requestsMax: 50, factor: 4 };
/**
 * The rule for a queue with few jobs. After at least `failuresMin` failures, an incident ends with a pause that is
 * `factor` times as long as the average time between them.
 */
const pace = { failuresMin: 5, factor: 20 };

const isQuiet = ({ lastAt }: WorkerCause, now: number): boolean => now - lastAt >= quietMs;

/** Whether a worker has acked often enough since its last failure. A batch counts once, however large it is. */
const hasWorked = ({ requestsSince }: WorkerCause): boolean => requestsSince >= recoveredAfterAcks;

/** Whether a worker has recovered from a cause. `parts` are its failures in each partition, and must not be empty. */
export function hasRecovered(parts: readonly WorkerCause[], now: number): boolean {
  const gaps = parts.reduce((sum, part) => sum + part.gaps, 0);
  const usualGap = parts.reduce((sum, { acksBetween }) => sum + acksBetween, 0) / Math.max(1, gaps);
  // A worker that fails only some jobs has runs of acks too, one in each partition. Chance rarely makes them this long.
  const needed = Math.max(recoveredAfterAcks, usualGap * (8 + 2 * parts.length));
  const isLongAgo = (part: WorkerCause) => isQuiet(part, now) && hasWorked(part);
  return holdsForMost(parts, (part) => part.acksSince >= needed / parts.length || isLongAgo(part));
}

/** Whether a worker's acks show that its next failure with this cause would begin a new incident. */
function hasEnded(cause: WorkerCause, now: number): boolean {
  const outlastsBursts = cause.acksSince >= relapse.factor * cause.relapsedAfter || isQuiet(cause, now);
  return hasWorked(cause) && outlastsBursts && hasRecovered([cause], now);
}

/** Whether a worker has acked since its last failure, and has not failed for the pause that `pace` asks for. */
function hasLostPace(cause: WorkerCause, now: number): boolean {
  const { count, acksSince, since, lastAt } = cause;
  if (count < pace.failuresMin || acksSince === 0 || !isQuiet(cause, now)) return false;
  return now - lastAt >= (pace.factor * (lastAt - since)) / count;
}

/** Whether a worker's next failure with this cause continues its earlier ones. */
export const isOngoing = (cause: WorkerCause, now: number): boolean =>
  cause.count > 0 && !hasEnded(cause, now) && !hasLostPace(cause, now);

/** The `relapsedAfter` of a worker that fails now, after these failures had ended. */
export const relapseOf = (cause: WorkerCause, now: number): number =>
  cause.count > 0 && cause.requestsSince < relapse.requestsMax && !isQuiet(cause, now) ? cause.acksSince : 0;

/** Whether an incident is over when a worker begins to fail. `causes` are the failures of each worker with its cause. */
export const isOver = (causes: readonly WorkerCause[], now: number): boolean =>
  holdsForMost(causes, (cause) => hasEnded(cause, now) || isQuiet(cause, now));

/** Whether an incident is over although a worker still fails. Silence is no proof then, because the queue may be slow. */
export const isOverForMost = (causes: readonly WorkerCause[], now: number): boolean =>
  holdsForMost(causes, (cause) => hasEnded(cause, now));

/** Whether the causes that pass the test have more than half of the failures. */
const holdsForMost = (causes: readonly WorkerCause[], test: (cause: WorkerCause) => boolean): boolean =>
  causes.reduce((lead, cause) => lead + (test(cause) ? cause.count : -cause.count), 0) > 0;
