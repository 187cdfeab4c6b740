// Which settle calls count towards the rate limit. `auth/heartbeat-rate-limit.ts` explains the
// whole.
import type { IncomingHttpHeaders } from 'node:http';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import type { UncountedCall } from '../../auth/heartbeat-rate-limit.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { leasesOf } from '../../router/groups/in-broker-consumer.ts';
import type { SettleRequest, SettleResult } from '../../router/messages/message-types.ts';

/** Whether a REST body is known to be no larger than a call on the socket. */
export const isSmallBody = (headers: IncomingHttpHeaders): boolean =>
  Number(headers['content-length']) <= limits.socketMessageBytesMax;

/** Counts a request, unless it only extends or checks leases. Throws `too_many_requests`. */
export function countUnlessHeartbeat(call: UncountedCall, request: SettleRequest): void {
  const { length } = request.extend;
  if (length === 0 || length < leasesOf(request).length) {
    call.count();
  }
}

/** Counts a heartbeat that has named an invalid lease. Throws `too_many_requests`. */
export function countIfStale(call: UncountedCall, results: readonly SettleResult[]): void {
  const stale = results.filter((one) => 'error' in one && one.error.code === 'stale_lease');
  if (stale.length === 0) {
    return;
  }

  const hasCancelled = stale.some((one) => 'cancelled' in one && one.cancelled);
  if (hasCancelled || stale.length < results.length) {
    call.countWithEndedLease();
  } else {
    call.count();
  }
}

/**
 * Counts a call that has failed, and returns the error to respond with. A failure of the broker is
 * not counted, or the heartbeats during a failover would use up the limit.
 */
export function countFailed<E>(call: UncountedCall | undefined, error: E): E | BrokerError {
  if (error instanceof BrokerError && errorCatalogue[error.code].status >= 500) {
    return error;
  }

  try {
    call?.count();
    return error;
  } catch (refusal) {
    return refusal as BrokerError;
  }
}
