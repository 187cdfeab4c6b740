import type { KeyReplacement } from '../../proto/http/cluster.ts';
import { requireAllowed } from '../core/catalog/access/authorize.ts';
import { tokensOfPolicies } from '../core/catalog/access/dead-letter-permissions.ts';
import { endsWithKey, type SessionRecord } from '../core/catalog/catalog-record.ts';
import { createSigningKey, keyIdInUse, keyReplacedError } from './access-tokens.ts';
import type { AuthDependencies } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';

/**
 * Replaces the signing key, and reports what has ended. If two calls race, the catalog takes the
 * first new key. Both succeed, because the key that they knew is gone.
 */
export async function replaceSigningKey(
  env: AuthDependencies,
  by: Identity,
): Promise<KeyReplacement> {
  requireAllowed(by, 'manageNodes');
  const { catalog, clock } = env;
  await catalog.catchUp();
  if (by.isKeyReplaced) {
    throw keyReplacedError();
  }
  const kept = tokensOfPolicies(catalog.state);
  const sessions = [...catalog.state.sessions.values()].filter(
    ({ id, expiresAt }) => expiresAt > clock.now() || kept.has(id),
  );
  await createSigningKey(env, keyIdInUse(catalog));
  const tokens = (isListed: (session: SessionRecord) => boolean) =>
    sessions
      .filter(isListed)
      .flatMap(({ id, user, token }) => (token ? { id, username: user, name: token.name } : []));
  return {
    endedSessions: sessions.filter(({ token }) => token === undefined).length,
    endedTokens: tokens(endsWithKey),
    keptTokens: tokens(({ form }) => form === 'short'),
    olderTokens: tokens(({ form }) => form === undefined),
  };
}
