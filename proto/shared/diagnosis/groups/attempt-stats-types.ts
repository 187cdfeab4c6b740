/** The attempts in one partition. */
export interface AttemptStats {
  /** The rates of failed and acked attempts, per second. */
  readonly failed: number;
  readonly acked: number;
  /** Their numbers among the recent attempts. */
  readonly recent: { readonly failed: number; readonly acked: number; readonly lost: number };
  /** Whether any message was ever acked. */
  readonly hasAcked: boolean;
  /** The number of all acks. */
  readonly ackedEver: number;
  /**
   * Whether a failed message is ready again, or one was returned for a retry within the last
   * minute.
   */
  readonly isReturned: boolean;
  /** Set while an incident of failures lasts that an earlier leader has begun. */
  readonly wasFailing?: true;
  /** The time of the latest late ack. */
  readonly lateAckAt?: number;
  readonly errors: readonly string[];
}
