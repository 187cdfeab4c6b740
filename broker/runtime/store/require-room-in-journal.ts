import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';

/** For what makes the log grow; settlements make room. @throws BrokerError `too_many_requests` */
export function requireRoomInJournal({ inFlightBytes }: { readonly inFlightBytes: number }): void {
  if (inFlightBytes <= limits.inFlightBytesMax) return;
  throw new BrokerError('too_many_requests', { detail: 'Too many bytes wait for the disk.', retryAfterMs: 250 });
}
