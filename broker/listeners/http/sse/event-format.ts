import { errorCatalogue } from '../../../../proto/error-catalogue.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { ListenerContext } from '../../listener.ts';
import type { CallFailure } from '../error-responses.ts';
import type { clientGone, PollEndReason } from '../long-polls.ts';

/**
 * Response headers for server-sent events. They turn off proxy buffering, and connection reuse so
 * that no request queues behind the stream.
 */
export const streamHeaders = {
  'content-type': 'text/event-stream',
  connection: 'close',
  'x-accel-buffering': 'no',
};

export const heartbeat = ':\n\n';

export const endEvent = (error: CallFailure): string =>
  `event: end\ndata: ${JSON.stringify(error)}\n\n`;

/**
 * Converts the reason why a stream ended to an error for its reader. An unexpected error is logged
 * with `source`.
 */
export function streamFailureOf(
  reason: unknown,
  log: ListenerContext['log'],
  source: object,
): CallFailure {
  if (reason instanceof BrokerError) {
    const { code, detail, retryAfterMs } = reason;
    return { code, detail: detail ?? errorCatalogue[code].sentence, retryAfterMs };
  }
  if (typeof reason === 'string') {
    const code = reason as Exclude<PollEndReason, typeof clientGone>;
    return { code, detail: errorCatalogue[code].sentence };
  }
  log.error({ err: reason, ...source }, 'an event stream failed');
  return { code: 'internal', detail: errorCatalogue.internal.sentence };
}
