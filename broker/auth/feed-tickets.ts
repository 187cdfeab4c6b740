import { createCipheriv, createDecipheriv } from 'node:crypto';
import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { FeedOf } from '../router/feed/feed-types.ts';
import { type AccessClaims, derivedKey, keyIdInUse, keyReplacedError } from './access-tokens.ts';
import type { AuthDependencies } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';
import { mustNotBeExpired } from './check-token-expiry.ts';
import { isUnrecorded, passwordFingerprintOf } from './live-sessions.ts';

export interface FeedTicket {
  readonly ticket: string;
  /** The ticket opens its feed until this time, in ms since 1970. */
  readonly expiresAt: number;
}

const cipher = 'aes-256-gcm';
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Issues and checks tickets, which stand in for an access token in the URL of one feed.
 * A ticket holds the token's claims, encrypted with a key of the cluster. Nothing is
 * stored, so any node accepts it, also after a restart.
 */
export class FeedTickets {
  readonly #env: AuthDependencies;
  readonly #identify: (claims: AccessClaims) => Identity;

  /** @param identify returns the holder of these claims, and throws if the session has ended. */
  constructor(env: AuthDependencies, identify: (claims: AccessClaims) => Identity) {
    this.#env = env;
    this.#identify = identify;
  }

  /**
   * Issues a ticket. It gives no permission: the holder's permissions are checked when the feed is
   * read.
   */
  issue(
    { user, sessionId, expiresAt: tokenEnd, isKeyReplaced }: Identity,
    feed: FeedOf,
  ): FeedTicket {
    if (isKeyReplaced) {
      throw keyReplacedError();
    }
    const { catalog, clock, random } = this.#env;
    const passwordMark = isUnrecorded(sessionId)
      ? passwordFingerprintOf(catalog.state.user(user)!)
      : undefined;
    const claims: AccessClaims = { user, sessionId, expiresAt: tokenEnd, passwordMark };
    const expiresAt = Math.min(clock.now() + limits.feedTicketMs, tokenEnd);
    const nonce = random(nonceBytes);
    const writer = createCipheriv(cipher, this.#key(), nonce).setAAD(nameOf(feed));
    const sealed = [
      nonce,
      writer.update(JSON.stringify([expiresAt, claims])),
      writer.final(),
      writer.getAuthTag(),
    ];
    return { ticket: Buffer.concat(sealed).toString('base64url'), expiresAt };
  }

  /**
   * Returns the holder of a ticket for this feed. @throws BrokerError `invalid_token`,
   * `token_expired`
   */
  async verify(ticket: string, feed: FeedOf): Promise<Identity> {
    const { catalog, clock } = this.#env;
    const sealed = Buffer.from(ticket, 'base64url');
    // Another node may have replaced the signing key a moment ago.
    if (!this.#decrypt(sealed, feed)) {
      await catalog.catchUp().catch(() => undefined);
    }
    const [expiresAt, claims] = this.#decrypt(sealed, feed) ?? refuseTicket();
    const keyId = keyIdInUse(catalog);
    const detail = 'The ticket has expired: ask for a new one.';
    mustNotBeExpired(clock, expiresAt, () => new BrokerError('token_expired', { detail }));
    // Another node may have created the session a moment ago.
    if (!isUnrecorded(claims.sessionId) && !catalog.state.sessions.get(claims.sessionId)) {
      await catalog.catchUp();
    }
    return this.#identify({ ...claims, keyId });
  }

  #decrypt(sealed: Buffer, feed: FeedOf): [expiresAt: number, claims: AccessClaims] | undefined {
    const key = this.#key();
    try {
      const reader = createDecipheriv(cipher, key, sealed.subarray(0, nonceBytes), {
        authTagLength: tagBytes,
      });
      reader.setAAD(nameOf(feed)).setAuthTag(sealed.subarray(-tagBytes));
      return JSON.parse(
        Buffer.concat([
          reader.update(sealed.subarray(nonceBytes, -tagBytes)),
          reader.final(),
        ]).toString(),
      );
    } catch {
      return undefined;
    }
  }

  #key(): Uint8Array {
    return derivedKey(this.#env.catalog, 'chasqui feed ticket');
  }
}

function refuseTicket(): never {
  throw new BrokerError('invalid_token', { detail: 'This is not a ticket for this feed.' });
}

const nameOf = ({ queue, subscription, topic, filter }: FeedOf): Buffer =>
  Buffer.from(JSON.stringify([queue, subscription, topic, filter]));
