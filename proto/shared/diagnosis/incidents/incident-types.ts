// An incident is a time in which a queue or subscription was late or failed. The node that leads
// its first partition examines it by itself, and keeps the result.
import type { FailureCause } from '../comparison/failure-cause-types.ts';
import type { WaitFinding } from '../comparison/wait-findings.ts';

/** A time in which a queue or subscription was late, or failed. Dates are RFC 3339. */
export interface Incident {
  /** `late` or `failing`. Newer nodes may know more. */
  readonly kind: string;
  readonly since: string;
  /** Absent while the incident lasts. */
  readonly until?: string;
  /** The time of the examination that gave `facts`, `findings` and `causes`. */
  readonly examinedAt: string;
  /** For `late`: the longest wait that was seen. */
  readonly worstWaitMs?: number;
  /** For `failing`: the largest share of failed attempts that was seen, if one was known. */
  readonly worstFailedPercent?: number;
  /**
   * The incident in one sentence, without dates, values or errors: "Late by up to 6m: slower
   * jobs." Everyone who sees the queue gets the same one.
   */
  readonly sentence: string;
  /**
   * The cause in a few words that fit after a colon: "a flood with project 88213". It has values
   * and errors only for a caller who may browse. Absent if no cause was found.
   */
  readonly summary?: string;
  /** For `late`: arrivals, run time and workers, before and after. `Changes` has the names. */
  readonly facts: Readonly<Record<string, string | number>>;
  /** For `late`: the messages that explain it. Only for a caller who may browse. */
  readonly findings?: readonly WaitFinding[];
  /** For `failing`: the failures by cause. Only for a caller who may browse. */
  readonly causes?: readonly FailureCause[];
  /** True if a purge or a shorter history has removed `findings` and `causes`. */
  readonly isErased?: boolean;
}

/** An incident in the list of the whole broker. */
export interface BrokerIncident extends Incident {
  readonly group: { readonly kind: 'queue' | 'subscription'; readonly name: string };
}

/** The incidents of all queues and subscriptions that the caller may see. */
export interface BrokerIncidents {
  /** The newest first, by `since`. */
  readonly incidents: readonly BrokerIncident[];
  /** The number of all incidents, listed or not. */
  readonly total: number;
  /** The number of partitions that did not respond. Their incidents are not counted. */
  readonly missingPartitions: number;
}
