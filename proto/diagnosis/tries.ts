/** The attempts in one partition. */
export interface Tries {
  /** The rates of failed and acked attempts, per second. */
  readonly failed: number;
  readonly acked: number;
  /** Their numbers among the recent attempts. An older release omits this field and the next. */
  readonly recent?: { readonly failed: number; readonly acked: number; readonly lost?: number };
  /** Whether any message was ever acked. */
  readonly hasAcked?: boolean;
  /** The number of all acks. Releases before 0.7.0 omit it. */
  readonly ackedEver?: number;
  /** The time of the latest failed attempt. Releases up to 0.7.0 omit it. */
  readonly failedAt?: number | undefined;
  /** Whether a failed message is ready again. */
  readonly isReturned: boolean;
  readonly errors: readonly string[];
}
