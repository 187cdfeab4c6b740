import { createHash } from 'node:crypto';
import { loginDetails } from '../../proto/error-catalogue.ts';
import { limits } from '../../proto/limits.ts';
import { HighChurnMap } from '../../proto/shared/high-churn-map.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import { type AccessClaims, isKeyReplaced, keyIdInUse } from './access-tokens.ts';
import type { AuthDependencies } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';

const unrecordedPrefix = 'unrecorded.';
const reasonsMax = 10_000;

/** Error details that tell a client why its session ended. */
const endReasons = {
  loggedOut: 'The session was logged out.',
  newPassword: 'The session ended because the password was changed.',
  reset: 'The session ended because an admin set a new password.',
  surplus: `The session ended because the user has logged in ${limits.sessionsPerUserMax} times since it was last used.`,
  reused:
    'The session ended because an old refresh token was used again: somebody else may have copied it.',
  disabled: 'The session ended because the user was disabled.',
  expired: 'The session has expired.',
  tokenRemoved: 'The token was deleted.',
} as const;
/** The details for a session that ended at another node, or before this node restarted. */
const forgottenReasons = {
  session:
    'The session has ended: it was logged out, the password was changed, or the user has logged in too often since.',
  token: 'The token was revoked: by its user, or by an admin who changed that account.',
} as const;

interface EndListener {
  readonly call: () => void;
  readonly hasLostKey: () => boolean;
}

/**
 * Knows which log-in sessions are valid, ends them, and notifies listeners.
 *
 * A recorded session is valid while the catalog has it and its user is enabled. An unrecorded one
 * belongs to a connection, or to a log-in while the catalog could not commit. It ends when its
 * token expires, or when its user is disabled, changes the password or logs out at this node.
 */
export class LiveSessions {
  readonly #env: AuthDependencies;
  readonly #listeners = new HighChurnMap<string, HighChurnMap<EndListener, true>>();
  /**
   * Logged-out sessions that the catalog never stored: session id → expiry time of the access
   * token.
   */
  readonly #loggedOut = new Map<string, number>();

  /** The reason and the user of each recently ended session, by session id, oldest first. */
  readonly #reasons = new Map<string, { reason: string; user: string | undefined }>();

  constructor(env: AuthDependencies) {
    this.#env = env;
  }

  lives(sessionId: string): boolean {
    if (isUnrecorded(sessionId)) {
      return !this.#loggedOut.has(sessionId);
    }
    const { state } = this.#env.catalog;
    const session = state.sessions.get(sessionId);
    return session !== undefined && state.user(session.user)?.disabled === false;
  }

  /** Whether these claims belong to a valid session of `user`. */
  covers({ sessionId, passwordMark }: AccessClaims, user: UserRecord): boolean {
    if (user.disabled || !this.lives(sessionId)) {
      return false;
    }
    if (isUnrecorded(sessionId)) {
      return passwordMark === passwordFingerprintOf(user);
    }
    return this.#env.catalog.state.sessions.get(sessionId)?.user === user.name;
  }

  /**
   * Ends log-in sessions cluster-wide. The removals are submitted at once, ahead of the caller's
   * next write.
   */
  async end(
    sessions: readonly { readonly id: string }[],
    reason: keyof typeof endReasons,
  ): Promise<void> {
    for (const { id } of sessions) {
      const user = this.#env.catalog.state.sessions.get(id)?.user;
      this.#reasons.set(id, { reason: endReasons[reason], user });
      if (this.#reasons.size > reasonsMax) {
        this.#reasons.delete(this.#reasons.keys().next().value as string);
      }
    }
    await Promise.all(
      sessions.map(({ id }) => this.#env.catalog.append({ sessionRemoved: { id } })),
    );
    this.notifyEnded();
  }

  /** Explains why a session has ended. `claims` are from its access token, which may be expired. */
  whyEnded(sessionId: string, claims?: AccessClaims): string {
    const { catalog, clock } = this.#env;
    const session = catalog.state.sessions.get(sessionId);
    const remembered = this.#reasons.get(sessionId);
    const name = claims?.user ?? session?.user ?? remembered?.user;
    const user = name === undefined ? undefined : catalog.state.user(name);
    if (user?.deleted) {
      return loginDetails.deleted;
    }
    if (user?.disabled) {
      return loginDetails.disabled;
    }
    if (session !== undefined && session.expiresAt <= clock.now()) {
      return endReasons.expired;
    }
    return (
      remembered?.reason ?? (claims ? reasonFromAge(claims, clock.now()) : loginDetails.unknown)
    );
  }

  logOutUnrecorded(sessionId: string, tokenExpiresAt: number): void {
    const { clock } = this.#env;
    const earliest = clock.earliest?.() ?? clock.now();
    for (const [id, expiresAt] of this.#loggedOut) {
      if (expiresAt <= earliest) {
        this.#loggedOut.delete(id);
      }
    }
    this.#loggedOut.set(sessionId, tokenExpiresAt);
    this.notifyEnded();
  }

  /** Implements `Auth.onSessionEnd`. It never calls `call` before it returns. */
  onEnd(sessionId: string, call: () => void, holder?: Identity): () => void {
    const { catalog } = this.#env;
    const keyId = holder ? undefined : keyIdInUse(catalog);
    const listener = {
      call,
      hasLostKey: () => holder?.isKeyReplaced ?? isKeyReplaced(catalog, keyId),
    };
    const listeners = this.#listeners.get(sessionId) ?? new HighChurnMap();
    listeners.set(listener, true);
    this.#listeners.set(sessionId, listeners);
    if (!this.lives(sessionId) || listener.hasLostKey()) {
      queueMicrotask(() => this.notifyEnded());
    }
    return () => this.#removeListener(sessionId, listener);
  }

  /** Returns false if the listener was removed before. */
  #removeListener(sessionId: string, listener: EndListener): boolean {
    const listeners = this.#listeners.get(sessionId);
    const isRemoved = listeners?.delete(listener) ?? false;
    if (listeners?.size === 0) {
      this.#listeners.delete(sessionId);
    }
    return isRemoved;
  }

  /**
   * Calls the listeners of all sessions that have ended, and those whose signing key was replaced.
   */
  notifyEnded(): void {
    for (const [sessionId, listeners] of this.#listeners) {
      const lives = this.lives(sessionId);
      for (const listener of listeners.keys()) {
        const hasEnded = !lives || listener.hasLostKey();
        if (hasEnded && this.#removeListener(sessionId, listener)) {
          listener.call();
        }
      }
    }
  }
}

/** Explains why a session has ended from nothing but the expiry of its last access token. */
function reasonFromAge({ expiresAt }: AccessClaims, now: number): string {
  if (expiresAt + limits.refreshTokenMs <= now) {
    return endReasons.expired;
  }
  // The access token of a login is shorter-lived, and the login of a connection has no expiry.
  const isServiceToken = Number.isFinite(expiresAt) && expiresAt > now + 2 * limits.accessTokenMs;
  return isServiceToken ? forgottenReasons.token : forgottenReasons.session;
}

export const unrecordedSessionId = (randomText: string) => unrecordedPrefix + randomText;
/**
 * Whether this is the id of a log-in session that the catalog does not store, for example because
 * it took no writes at log-in. Such ids begin with `unrecorded.`. Ids of stored sessions cannot:
 * they are base64url, which has no dot.
 */
export const isUnrecorded = (sessionId: string) => sessionId.startsWith(unrecordedPrefix);

/**
 * Caches each user's password fingerprint, because every change of permissions rechecks all open
 * connections.
 */
const passwordFingerprints = new WeakMap<UserRecord, string>();

/** A short hash that changes with the password and reveals nothing about it. */
export function passwordFingerprintOf(user: UserRecord): string {
  return passwordFingerprints.getOrInsertComputed(user, ({ passwordHash }) =>
    createHash('sha256').update(passwordHash).digest('base64url').slice(0, 22),
  );
}
