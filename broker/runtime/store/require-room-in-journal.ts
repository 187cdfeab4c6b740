import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';

/**
 * Refuses sends while the journal is backed up. Settlements skip this check, because they free disk space. @throws
 * BrokerError `too_many_requests`
 */
export function requireRoomInJournal({ inFlightBytes }: { readonly inFlightBytes: number }): void {
  if (inFlightBytes <= limits.inFlightBytesMax) return;
  throw new BrokerError('too_many_requests', { detail: 'Too many bytes wait for the disk.', retryAfterMs: 250 });
}
