import { loginDetails } from '../../proto/error-catalogue.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { AuthDependencies } from './auth-dependencies.ts';

/**
 * Returns the error for a token that has expired or may have, and undefined while it is valid.
 * `expired` builds the error for a token that has expired by the clocks of all nodes.
 *
 * While the clocks disagree, the token must give no access. But `token_expired` would end its
 * client for good, so the error is one that clients retry.
 */
export function expiryRefusal(
  clock: AuthDependencies['clock'],
  expiresAt: number,
  expired = () => new BrokerError('token_expired'),
): BrokerError | undefined {
  const now = clock.now();
  if (expiresAt > now) {
    return undefined;
  }

  const isInDoubt = expiresAt > (clock.earliest?.() ?? now);
  return isInDoubt
    ? new BrokerError('catalog_unavailable', { detail: loginDetails.expiryInDoubt })
    : expired();
}

/** Throws the error of `expiryRefusal`, if there is one. */
export function mustNotBeExpired(...token: Parameters<typeof expiryRefusal>): void {
  const refusal = expiryRefusal(...token);
  if (refusal !== undefined) {
    throw refusal;
  }
}
