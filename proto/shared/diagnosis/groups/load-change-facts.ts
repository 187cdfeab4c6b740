// What changed in a queue or subscription that is late. The fields are facts of its findings.

/**
 * Arrivals, run time and workers, before and after the trouble began. The date (RFC 3339) of a
 * metric is set only for a change.
 */
export type LoadChanges = {
  /** The start of the trouble. */
  readonly troubleSince?: string | undefined;
  /** Messages per second. */
  readonly arrivalsBefore: number;
  readonly arrivalsAfter: number;
  readonly arrivalsRoseAt?: string | undefined;
  /** Set if the arrivals rose in a burst: its messages, its length and its start. */
  readonly burstMessages?: number | undefined;
  readonly burstMs?: number | undefined;
  readonly burstAt?: string | undefined;
  /** The mean time of a job. Running jobs count with their age. */
  readonly runMsBefore: number;
  readonly runMsAfter: number;
  readonly runTimeRoseAt?: string | undefined;
  /** The jobs that have ended since the trouble began. */
  readonly jobsAfter?: number | undefined;
  readonly workersBefore: number;
  /** Absent if the metrics come from a record, and the new leader has seen no job yet. */
  readonly workersAfter?: number | undefined;
  readonly workersFellAt?: string | undefined;
  /** Set if so many messages were ready before the change. The metrics may then not be usual. */
  readonly backlogBefore?: number | undefined;
};

/** The facts that are set only for a change. */
export const changeDates = ['arrivalsRoseAt', 'runTimeRoseAt', 'workersFellAt'] as const;

/**
 * The changes among the facts of a finding. Undefined if its leader knows no earlier time to
 * compare with.
 */
export function changesIn(facts: Readonly<Record<string, unknown>>): LoadChanges | undefined {
  return facts.arrivalsBefore === undefined ? undefined : (facts as LoadChanges);
}

/** Two metrics agree if they differ by less than this factor. */
const agreeingFactor = 1.25;
/** A time below this is mostly the network's. It is added to each time before times are divided. */
export const noiseMs = 5;

export const ratesAgree = (one: number, other: number): boolean =>
  Math.max(one, other) <= agreeingFactor * Math.min(one, other);

export const runTimesAgree = (oneMs: number, otherMs: number): boolean =>
  ratesAgree(oneMs + noiseMs, otherMs + noiseMs);

/** Whether a job has ended since the trouble began. Otherwise `runMsAfter` is only a guess. */
export const isRunTimeKnown = ({ jobsAfter }: LoadChanges): boolean => jobsAfter !== 0;

/** Whether the jobs are known to take no longer than is usual. */
export function isRunTimeUsual(changes: LoadChanges): boolean {
  const { runMsBefore, runMsAfter, backlogBefore } = changes;
  const isNoLonger = runMsAfter < runMsBefore || runTimesAgree(runMsBefore, runMsAfter);
  return isNoLonger && isRunTimeKnown(changes) && backlogBefore === undefined;
}

/** The facts of `LoadChanges` for a row of causes. Everyone who sees the queue may see them. */
export const changeFacts = {
  troubleSince: 'public',
  arrivalsBefore: 'public',
  arrivalsAfter: 'public',
  arrivalsRoseAt: 'public',
  burstMessages: 'public',
  burstMs: 'public',
  burstAt: 'public',
  runMsBefore: 'public',
  runMsAfter: 'public',
  runTimeRoseAt: 'public',
  jobsAfter: 'public',
  workersBefore: 'public',
  workersAfter: 'public',
  workersFellAt: 'public',
  backlogBefore: 'public',
} as const;
