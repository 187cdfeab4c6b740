import type { AccessGrant, Actor } from '../core/catalog/access/authorize.ts';
import type { SessionRecord } from '../core/catalog/catalog-record.ts';
import { type AccessClaims, isKeyReplaced } from './access-tokens.ts';
import type { CatalogWriter } from './auth-dependencies.ts';
import type { UncountedCall } from './heartbeat-rate-limit.ts';

/** The holder of a valid access token. */
export interface Identity extends Actor {
  readonly sessionId: string;
  /**
   * Expiry time of the access token, in ms since 1970. Long-polls end then with an empty response.
   */
  readonly expiresAt: number;
  /** Whether the key that signed the access token has been replaced since the token was checked. */
  readonly isKeyReplaced?: boolean;
  /** Set if the call may be a heartbeat, and the rate limit has not counted it. */
  readonly uncounted?: UncountedCall;
}

/**
 * An authenticated user. Its permissions are looked up in the current catalog at each use, so a
 * revoked permission also affects open long-polls and streams. No definition is cached, because a
 * snapshot can replace it.
 */
export class AuthenticatedUser implements Identity {
  readonly user: string;
  readonly sessionId: string;
  readonly expiresAt: number;
  readonly scope: AccessGrant | undefined;
  readonly token: Identity['token'];
  client: string | undefined;
  readonly #catalog: Pick<CatalogWriter, 'state'>;
  readonly #keyId: string | undefined;

  /**
   * Creates the identity of a token's holder. `session` is undefined when the catalog could not
   * store the log-in.
   */
  constructor(
    catalog: Pick<CatalogWriter, 'state'>,
    session: SessionRecord | undefined,
    token: AccessClaims,
  ) {
    this.#catalog = catalog;
    this.#keyId = token.keyId;
    this.user = token.user;
    this.sessionId = token.sessionId;
    this.expiresAt = token.expiresAt;
    this.scope = session?.token?.scope;
    this.token = session?.token && { id: session.id, name: session.token.name };
  }

  /**
   * Whether the caller has admin permissions. Never true for a service token, even if an admin
   * created it.
   */
  get admin(): boolean {
    return this.scope === undefined && this.#isAdmin;
  }

  get grants(): readonly AccessGrant[] {
    const grants = this.#catalog.state.grants.of(this.user);
    return this.scope !== undefined && this.#isAdmin ? [this.scope, ...grants] : grants;
  }

  get isKeyReplaced(): boolean {
    return isKeyReplaced(this.#catalog, this.#keyId);
  }

  get #isAdmin(): boolean {
    return this.#catalog.state.user(this.user)?.admin ?? false;
  }
}
