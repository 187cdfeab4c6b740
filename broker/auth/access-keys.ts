import { createHmac } from 'node:crypto';
import { accessKeyIdOf, tokenIdIn } from '../../proto/shared/text/access-key-id.ts';
import { BrokerError } from '../core/broker-error.ts';
import { endsWithKey } from '../core/catalog/catalog-record.ts';
import { type AccessClaims, derivedKey, keyIdInUse } from './access-tokens.ts';
import type { AuthDependencies, CatalogWriter } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';
import { mustNotBeExpired } from './check-token-expiry.ts';

/**
 * A service token in the form that AWS clients take. Nothing of it is stored: every node can
 * compute it.
 */
export interface AccessKey {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

export interface FoundAccessKey extends AccessKey {
  /** The key's user. It proves nothing about a caller until the signature is checked. */
  readonly user: string;
  /**
   * Returns the key's user and permissions, and counts one call. Call it only after the signature
   * is checked.
   */
  identify(): Identity;
}

export function accessKeyOf(catalog: CatalogWriter, tokenId: string): AccessKey {
  const accessKeyId = accessKeyIdOf(tokenId);
  const mac = createHmac('sha256', derivedKey(catalog, 'chasqui sqs secret')).update(accessKeyId);
  return { accessKeyId, secretAccessKey: mac.digest('hex').slice(0, 40) };
}

/** Finds the secrets of access keys, for protocols in which clients sign their requests. */
export class AccessKeys {
  readonly #env: AuthDependencies;
  readonly #identify: (claims: AccessClaims) => Identity;
  /**
   * The keys by the catalog's record of their token. A replacement of the signing key removes these
   * records.
   */
  readonly #known = new WeakMap<object, FoundAccessKey>();

  constructor(env: AuthDependencies, identify: (claims: AccessClaims) => Identity) {
    this.#env = env;
    this.#identify = identify;
  }

  /**
   * Returns undefined if the id does not have the form of a key. Rejects if its token is unknown or
   * has expired.
   */
  async find(accessKeyId: string): Promise<FoundAccessKey | undefined> {
    const sessionId = tokenIdIn(accessKeyId);
    if (sessionId === undefined) {
      return undefined;
    }
    const { catalog, clock } = this.#env;
    // Another node may have created the token a moment ago.
    if (catalog.state.sessions.get(sessionId) === undefined) {
      await catalog.catchUp();
    }
    const session = catalog.state.sessions.get(sessionId);
    if (session?.token === undefined || !endsWithKey(session)) {
      const detail =
        'This key is unknown, has expired or was revoked. Create one with chasqui token create NAME --sqs.';
      throw new BrokerError('invalid_token', { detail });
    }
    const { user, expiresAt } = session;
    mustNotBeExpired(clock, expiresAt);
    const claims = { user, sessionId, expiresAt, keyId: keyIdInUse(catalog) };
    return this.#known.getOrInsertComputed(session, () => ({
      ...accessKeyOf(catalog, sessionId),
      user: claims.user,
      identify: () => this.#identify(claims),
    }));
  }
}
