/** The messages of one group that failed with one cause. The counts are fractions if they come from a sample. */
export interface ErrorCount {
  /** The id of the cause. Empty for retrying messages whose error was trimmed from the history. */
  readonly id: string;
  readonly error: string;
  readonly retrying: number;
  /** The retrying messages whose next attempt is the last one. */
  readonly lastAttempt: number;
  readonly dead: number;
}

export interface ErrorCounts {
  readonly counts: readonly ErrorCount[];
  readonly isSampled: boolean;
}
