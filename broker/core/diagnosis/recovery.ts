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
  /** The acks between the first failure and the last. */
  acksBetween: number;
  /** The acks since the last failure, and the number of requests that they came in. */
  acksSince: number;
  requestsSince: number;
}

/** A worker needs at least this many acks without a failure to recover. */
const recoveredAfterAcks = 20;
/** The failures of a worker are past after this time without another one. */
const quietMs = 15 * 60_000;

/** Whether a worker has recovered from a cause. `parts` are its failures in each partition, and must not be empty. */
export function hasRecovered(parts: readonly WorkerCause[]): boolean {
  const gaps = parts.reduce((sum, { count }) => sum + count - 1, 0);
  const usualGap = parts.reduce((sum, { acksBetween }) => sum + acksBetween, 0) / Math.max(1, gaps);
  // A worker that fails only some jobs has runs of acks too, one in each partition. Chance rarely makes them this long.
  const needed = Math.max(recoveredAfterAcks, usualGap * (8 + 2 * parts.length));
  return holdsForMost(parts, ({ acksSince }) => acksSince >= needed / parts.length);
}

/** Whether a worker's failures have ended. One large batch of acks does not prove that, because it shares its fate. */
const isPast = (cause: WorkerCause, now: number): boolean =>
  now - cause.lastAt >= quietMs || (cause.requestsSince >= recoveredAfterAcks && hasRecovered([cause]));

/** Whether a worker's next failure with this cause continues its earlier ones. */
export const isOngoing = (cause: WorkerCause, now: number): boolean =>
  cause.count > 0 && (cause.acksSince === 0 || !isPast(cause, now));

/** Whether an incident is over. `causes` are the failures of each worker with its cause. */
export const isOver = (causes: readonly WorkerCause[], now: number): boolean =>
  holdsForMost(causes, (cause) => isPast(cause, now));

/** Whether the causes that pass the test have more than half of the failures. */
const holdsForMost = (causes: readonly WorkerCause[], test: (cause: WorkerCause) => boolean): boolean =>
  causes.reduce((lead, cause) => lead + (test(cause) ? cause.count : -cause.count), 0) > 0;
