import { tokenIdIn } from '../../proto/shared/text/access-key-id.ts';
import type { RefusedUser } from '../core/catalog/catalog-record.ts';
import { type AccessClaims, type AccessTokens, claimedTokenId } from './access-tokens.ts';
import type { AuthDependencies } from './auth-dependencies.ts';

/**
 * Finds the user of a refused token by its id or its signature. Neither can be guessed. The results
 * are for diagnosis, and must give no access.
 */
export class TokenOwnerLookup {
  readonly #env: AuthDependencies;
  readonly #tokens: AccessTokens;

  constructor(env: AuthDependencies, tokens: AccessTokens) {
    this.#env = env;
    this.#tokens = tokens;
  }

  ofToken(text: string): RefusedUser | undefined {
    const claimant = this.#ofServiceToken(claimedTokenId(text));
    if (claimant !== undefined) {
      return claimant;
    }

    const claims = this.#signedClaims(text);
    return (
      claims && {
        user: claims.user,
        id: claims.sessionId,
        fault: this.#hasExpired(claims) ? 'has expired' : 'was revoked',
      }
    );
  }

  ofAccessKey(accessKeyId: string): RefusedUser | undefined {
    return this.#ofServiceToken(tokenIdIn(accessKeyId));
  }

  #ofServiceToken(id = ''): RefusedUser | undefined {
    const { state } = this.#env.catalog;
    const live = state.sessions.get(id);
    const known = live ?? state.sessions.endedToken(id);
    // The name of a deleted user may have passed to another person.
    if (known?.token === undefined || known.offset < (state.user(known.user)?.id ?? 0)) {
      return undefined;
    }

    const unexpired = live ? 'is wrong' : 'was revoked';
    const fault = this.#hasExpired(known) ? 'has expired' : unexpired;
    return { user: known.user, id: known.id, token: known.token, fault };
  }

  #signedClaims(text: string): AccessClaims | undefined {
    try {
      return this.#tokens.signedClaims(text);
    } catch {
      return undefined;
    }
  }

  #hasExpired({ expiresAt }: { readonly expiresAt: number }): boolean {
    return expiresAt <= this.#env.clock.now();
  }
}
