import { limits } from '../../proto/limits.ts';
import { accessKeyIdOf, tokenIdIn } from '../../proto/shared/text/access-key-id.ts';
import { BrokerError } from '../core/broker-error.ts';
import { type AccessGrant, requireAllowed } from '../core/catalog/access/authorize.ts';
import type { SessionRecord } from '../core/catalog/catalog-record.ts';
import { type AccessKey, accessKeyOf } from './access-keys.ts';
import { formatShortToken, hashSecret } from './access-tokens.ts';
import { randomText } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';
import { checkGrantPattern } from './grants.ts';
import type { SessionDependencies } from './sessions.ts';

export interface ServiceTokenView extends AccessGrant {
  readonly id: string;
  readonly name: string;
  readonly createdAt: number;
  readonly expiresAt: number;
  readonly accessKeyId?: string;
}

export interface NewServiceToken extends AccessGrant {
  readonly name: string;
  readonly lifetimeMs: number;
  /** Asks for a token of 47 characters instead of a JWT. */
  readonly short?: boolean | undefined;
  /** Asks for the token's access key too. */
  readonly sqs?: boolean | undefined;
}

type CreatedToken = ServiceTokenView & Partial<AccessKey> & { readonly token: string };

/**
 * Manages service tokens: credentials for programs, limited to a scope and never refreshed. A token
 * acts as its creator until it expires or is deleted. It survives a password change, but not a
 * reset by an admin.
 */
export class ServiceTokens {
  readonly #deps: SessionDependencies;

  constructor(deps: SessionDependencies) {
    this.#deps = deps;
  }

  /** Creates a token. Only this response contains the token text. */
  async create(by: Identity, request: NewServiceToken): Promise<CreatedToken> {
    requireAllowed(by, 'manageTokens');
    const { env, perUser, tokens, live } = this.#deps;
    const { name, pattern, rights, lifetimeMs } = request;
    checkGrantPattern(pattern, rights);
    if (request.short && request.sqs) {
      const detail =
        'A short token outlives the signing key, and an SQS key does not. Create two tokens.';
      throw new BrokerError('invalid_options', { detail });
    }
    return perUser.run(by.user, async () => {
      if (this.list(by).length >= limits.serviceTokensPerUserMax) {
        const detail = `A user has at most ${limits.serviceTokensPerUserMax} tokens (serviceTokensPerUserMax).`;
        throw new BrokerError('limit_reached', { detail });
      }
      const createdAt = env.clock.now();
      const expiresAt = Math.floor((createdAt + lifetimeMs) / 1000) * 1000;
      const id = randomText(env, 16);
      // The secret is too short for a refresh token, so nobody can refresh this session.
      const secret = randomText(env, 16);
      const session = { id, user: by.user, refreshHash: hashSecret(secret), rotatedAt: createdAt };
      const scope = { pattern, rights: [...rights] };
      const signedForm = request.sqs ? 'sqs' : 'signed';
      const form = request.short ? 'short' : signedForm;
      await env.catalog.append({
        sessionDefined: { ...session, createdAt, expiresAt, name, scope, form },
      });
      // A caller with the old key must not get a token that outlives the replacement.
      if (by.isKeyReplaced) {
        await live.end([{ id }], 'tokenRemoved');
      }
      if (!live.lives(id)) {
        throw new BrokerError('invalid_token');
      }
      const token = request.short
        ? formatShortToken(id, secret)
        : tokens.issue({ user: by.user, sessionId: id, expiresAt });
      return {
        id,
        name,
        pattern,
        rights,
        createdAt,
        expiresAt,
        token,
        ...(request.sqs && accessKeyOf(env.catalog, id)),
      };
    });
  }

  /** Lists the caller's tokens, oldest first. */
  list(by: Identity): readonly ServiceTokenView[] {
    requireAllowed(by, 'manageTokens');
    return this.of(by.user);
  }

  /** Lists a user's tokens, oldest first. It checks no permissions. */
  of(user: string): readonly ServiceTokenView[] {
    return this.#deps.env.catalog.state.sessions.of(user).flatMap(viewOf);
  }

  /** Revokes a token by its id or its `accessKeyId`. */
  async remove(by: Identity, id: string): Promise<void> {
    requireAllowed(by, 'manageTokens');
    const { env, live } = this.#deps;
    await env.catalog.catchUp();
    const session = env.catalog.state.sessions.get(tokenIdIn(id) ?? id);
    const isOwn = session?.token !== undefined && session.user === by.user;
    if (!isOwn) {
      throw new BrokerError('token_not_found');
    }
    await live.end([session], 'tokenRemoved');
  }
}

function viewOf({ id, token, form, createdAt, expiresAt }: SessionRecord): ServiceTokenView[] {
  const key = form === 'sqs' && { accessKeyId: accessKeyIdOf(id) };
  return token === undefined
    ? []
    : [{ id, name: token.name, ...token.scope, createdAt, expiresAt, ...key }];
}
