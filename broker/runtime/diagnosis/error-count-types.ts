/**
 * The messages of one group that failed with one cause. The counts are fractions if they come from
 * a sample.
 */
export interface ErrorCount {
  /**
   * The id of the cause. Empty if none of the messages' errors could be read within the limit of
   * bytes.
   */
  readonly id: string;
  readonly error: string;
  readonly retrying: number;
  /** The retrying messages whose next attempt is the last one. */
  readonly lastAttempt: number;
  readonly dead: number;
  /** The date of the newest dead letter that was read, in ms. Absent if none was read. */
  readonly lastDeadAt?: number;
  /** The date of the first failure after a quiet hour. Only the commonest errors have it. */
  readonly firstAt?: number | undefined;
}

export interface ErrorCounts {
  readonly counts: readonly ErrorCount[];
  readonly isSampled: boolean;
}
