// What changed in a queue or subscription that is late. The fields are facts of its findings.

/**
 * Arrivals, run time and workers, before and after the trouble began. A date (RFC 3339) is set only
 * for a change.
 */
export type Changes = {
  /** Messages per second. */
  readonly arrivalsBefore: number;
  readonly arrivalsAfter: number;
  readonly arrivalsRoseAt?: string | undefined;
  /** The mean time of a job. Running jobs count with their age. */
  readonly runMsBefore: number;
  readonly runMsAfter: number;
  readonly runTimeRoseAt?: string | undefined;
  readonly workersBefore: number;
  readonly workersAfter: number;
  readonly workersFellAt?: string | undefined;
};

/**
 * The changes among the facts of a finding. Undefined if its leader knows no earlier time to
 * compare with.
 */
export function changesIn(facts: Readonly<Record<string, unknown>>): Changes | undefined {
  return facts.arrivalsBefore === undefined ? undefined : (facts as Changes);
}

/** The facts of `Changes` for a row of causes. Everyone who sees the queue may see them. */
export const changeFacts = {
  arrivalsBefore: 'public',
  arrivalsAfter: 'public',
  arrivalsRoseAt: 'public',
  runMsBefore: 'public',
  runMsAfter: 'public',
  runTimeRoseAt: 'public',
  workersBefore: 'public',
  workersAfter: 'public',
  workersFellAt: 'public',
} as const;
