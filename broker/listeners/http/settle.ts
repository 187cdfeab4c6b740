import type { Settled, SettleRefused } from '../../../proto/http/messages.ts';
import type { SettleRequest, SettleResult } from '../../router/router.ts';
import { toInstant } from './instant.ts';
import { toItemError } from './problem.ts';

/** Leases in the order of the results. */
export const leasesOf = ({ ack, nack, reject, extend, release }: SettleRequest): string[] => [
  ...ack,
  ...[...nack, ...reject, ...extend].map(({ lease }) => lease),
  ...release,
];

export function toSettleResults(request: SettleRequest, results: readonly SettleResult[]): (Settled | SettleRefused)[] {
  const leases = leasesOf(request);
  return results.map((result, place) => {
    if ('error' in result) return { lease: leases[place] ?? '', error: toItemError(result.error) };
    return result.outcome === 'extended' ? { ...result, leaseUntil: toInstant(result.leaseUntil) } : result;
  });
}
