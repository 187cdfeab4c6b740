import type { History } from '../history.ts';
import type { Anomaly } from './anomaly.ts';
import { checkCounts } from './check-counts.ts';
import { checkLeases } from './check-leases.ts';
import { checkMessages } from './check-messages.ts';
import { checkOrder } from './check-order.ts';
import { checkResults } from './check-results.ts';
import { checkSchedules } from './check-schedules.ts';

export interface Verdict {
  readonly anomalies: readonly Anomaly[];
  /**
   * The number of messages whose delivery order could be checked from the clients' observations.
   */
  readonly judgedOrder: number;
}

/**
 * Finds broken delivery guarantees in the recorded client calls alone. The queues must have been
 * drained.
 */
export function checkHistory(history: History): Verdict {
  const order = checkOrder(history);
  const checks = [checkMessages, checkLeases, checkCounts, checkSchedules, checkResults];
  const anomalies = [...checks.flatMap((check) => [...check(history)]), ...order.anomalies];
  return { anomalies, judgedOrder: order.judged };
}
