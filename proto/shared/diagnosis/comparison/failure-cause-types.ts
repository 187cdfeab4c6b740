// The result of comparing failed messages with successes. It reports what was seen, and never that
// one thing caused another.

/**
 * A value that the failed messages of a cause have, and that the successes of the same time mostly
 * lack.
 */
export interface SharedValue {
  /** The search that selects the failed messages with this value. */
  readonly search: string;
  /** The number of compared failed messages that have it. */
  readonly failed: number;
  /** The number of compared successes that have it. */
  readonly acked: number;
  readonly sentence: string;
}

/**
 * A worker, or the processes of one name, host or start of a name, that failed far more often than
 * the others at the same time.
 */
export interface SickWorker {
  /**
   * The name that the program chose, or `host:pid`, or a host, or the start of these:
   * `api-7d9f4-…`.
   */
  readonly name: string;
  readonly processes: number;
  /** The failed attempts with this cause. */
  readonly failures: number;
  readonly attempts: number;
  /** The workers that were active at the same time. */
  readonly others: {
    readonly workers: number;
    readonly failures: number;
    readonly attempts: number;
  };
  /** When the counts began (RFC 3339). */
  readonly since: string;
  /** False if the worker has left or recovered. */
  readonly isFailing: boolean;
  readonly sentence: string;
}

/**
 * The dead letters, or the messages that wait for a retry, whose errors differ only in ids, numbers
 * or addresses.
 */
export interface FailureCause {
  /** The search `cause:ID` selects the messages. */
  readonly id: string;
  readonly error: string;
  /** The number of distinct messages. */
  readonly count: number;
  /** Whether `count` is estimated from a sample. */
  readonly isEstimate: boolean;
  readonly sentence: string;
  /**
   * The numbers of failed messages and of successes that were compared. `isSample` is false after a
   * full count.
   */
  readonly compared: {
    readonly failed: number;
    readonly acked: number;
    readonly isSample: boolean;
  };
  /** Empty if chance would explain every pattern. */
  readonly shared: readonly SharedValue[];
  readonly workers: readonly SickWorker[];
  /** Whether there is evidence that these messages would succeed now. */
  readonly succeedsAgain?: boolean;
  /** A remark on a comparison without a result: it had no successes, or it read only a sample. */
  readonly note?: string;
}

/** The most causes that one reason lists. */
export const listedCausesMax = 10;
