import { createHmac, timingSafeEqual } from 'node:crypto';
import type { ErrorCode } from '../../proto/error-catalogue.ts';
import { limits } from '../../proto/limits.ts';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { BrokerError } from '../core/broker-error.ts';
import { tokensOfPolicies } from '../core/catalog/access/dead-letter-permissions.ts';
import type { SessionRecord, UserRecord } from '../core/catalog/catalog-record.ts';
import { type AccessTokens, hashSecret, refreshKey } from './access-tokens.ts';
import { assertUnchanged } from './accounts.ts';
import { type AuthDependencies, randomText } from './auth-dependencies.ts';
import type { Identity } from './authenticated-user.ts';
import { mustNotBeExpired } from './check-token-expiry.ts';
import type { KeyedMutex } from './keyed-mutex.ts';
import {
  isUnrecorded,
  type LiveSessions,
  passwordFingerprintOf,
  unrecordedSessionId,
} from './live-sessions.ts';

/**
 * Lifetime of a token whose session could not be recorded. It is short because other nodes never
 * learn of a log-out.
 */
const unrecordedTokenMs = 5 * 60_000;
const expiredPerSweep = 500;
/**
 * The session count per user from which last use is tracked, to evict the least recently used
 * session at the limit.
 */
const crowded = limits.sessionsPerUserMax / 2;

export interface IssuedTokens {
  readonly accessToken: string;
  /**
   * The token that renews the access token. Absent only while the catalog cannot commit: a log-in
   * then gives only a short-lived access token, and a refresh leaves the old refresh token valid.
   */
  readonly refreshToken: string | undefined;
  readonly expiresAt: number;
}

export interface SessionDependencies {
  readonly env: AuthDependencies;
  readonly tokens: AccessTokens;
  readonly live: LiveSessions;
  /**
   * A lock for each user name, so that no other change comes between checking a user's sessions and
   * writing them.
   */
  readonly perUser: KeyedMutex;
}

/**
 * Opens, refreshes and ends sessions.
 *
 * A refresh token rotates at each use. The previous token stays valid for `limits.refreshGraceMs`
 * and gets the same successor. An older token ends the session, because somebody must have copied
 * it.
 */
export class Sessions {
  readonly #deps: SessionDependencies;
  /** Ids of the passwordless sessions that this node opened for local commands. */
  readonly #machine = new Set<string>();
  /** The time when each session was last used at this node. */
  readonly #usedAt = new WeakMap<SessionRecord, number>();
  /** The time when each session's use was last written to the catalog. */
  readonly #recordedAt = new WeakMap<SessionRecord, number>();

  constructor(deps: SessionDependencies) {
    this.#deps = deps;
  }

  /**
   * Opens a session after a password check. Above `limits.sessionsPerUserMax`, the least recently
   * used session ends.
   */
  open(user: UserRecord): Promise<IssuedTokens> {
    return this.#open(user, randomText(this.#deps.env, 16));
  }

  /**
   * Opens a passwordless session for local commands. Its refresh token is reusable and valid while
   * this node runs.
   */
  openForMachine(user: UserRecord): Promise<IssuedTokens> {
    const id = machineSessionId(randomText(this.#deps.env, 16));
    this.#machine.add(id);
    return this.#open(user, id);
  }

  async #open(user: UserRecord, sessionId: string): Promise<IssuedTokens> {
    const { env, perUser } = this.#deps;
    const secret = randomText(this.#deps.env, 32);
    try {
      await perUser.run(user.name, () => this.#record(user, sessionId, secret));
    } catch (error) {
      if (!(isRefused(error) || isUnknown(error))) {
        throw error;
      }
      env.log.warn(
        { user: user.name, code: error.code },
        'log-in without a session: the catalog cannot commit',
      );
      return this.#issueUnrecorded(user);
    }
    return this.#issue(user.name, sessionId, secret);
  }

  async refresh(refreshToken: string, lastAccessToken?: string): Promise<IssuedTokens> {
    const { env, live } = this.#deps;
    const [, sessionId, secret] = refreshTokenPattern.exec(refreshToken) ?? [];
    if (sessionId === undefined || secret === undefined) {
      throw invalidRefreshToken();
    }
    const hash = hashSecret(secret);
    const successor = nextSecret(refreshKey(env.catalog), secret);
    const known = env.catalog.state.sessions.get(sessionId);
    const isCurrent = known !== undefined && timingSafeEqual(hash, known.refreshHash);
    // Another node may have opened the session or rotated its token. That must not count as reuse.
    if (!isCurrent) {
      await env.catalog.catchUp();
    }
    const session = this.#livingSession(sessionId, lastAccessToken);
    if (timingSafeEqual(hash, session.refreshHash)) {
      return isMachineSession(session.id)
        ? this.open(env.catalog.state.user(session.user)!)
        : this.#rotate(session, hash, successor);
    }
    if (this.#isInGrace(session, hash)) {
      return this.#issue(session.user, sessionId, successor);
    }
    // These secrets never rotate, so a wrong one is no sign of theft. Every backup has the ids of
    // their sessions.
    if (session.token !== undefined || isMachineSession(sessionId)) {
      throw invalidRefreshToken();
    }
    env.log.warn(
      { user: session.user },
      'an old refresh token was used again: its session is ended',
    );
    await live.end([session], 'reused');
    throw invalidRefreshToken(live.whyEnded(sessionId));
  }

  #livingSession(id: string, lastAccessToken: string | undefined): SessionRecord {
    const { env, live } = this.#deps;
    const session = env.catalog.state.sessions.get(id);
    const ended = () => invalidRefreshToken(this.#whyEnded(id, lastAccessToken));
    if (session === undefined || !live.lives(id)) {
      throw ended();
    }
    mustNotBeExpired(env.clock, session.expiresAt, ended);
    return session;
  }

  #whyEnded(id: string, lastAccessToken: string | undefined): string {
    const { live, tokens } = this.#deps;
    if (lastAccessToken === undefined) {
      return live.whyEnded(id);
    }
    try {
      const claims = tokens.signedClaims(lastAccessToken);
      return live.whyEnded(id, claims.sessionId === id ? claims : undefined);
    } catch (error) {
      return (error as BrokerError).detail ?? live.whyEnded(id);
    }
  }

  /** Marks a log-in session as recently used, so that newer log-ins do not evict it. */
  used(session: SessionRecord): void {
    // Writes at most once per grace period, because the write invalidates the previous refresh
    // token.
    const { catalog, clock } = this.#deps.env;
    if (session.token !== undefined || catalog.state.sessions.countOf(session.user) < crowded) {
      return;
    }
    const now = clock.now();
    const isKnown =
      Math.max(session.rotatedAt, this.#recordedAt.get(session) ?? 0) + limits.refreshGraceMs > now;
    this.#usedAt.set(session, now);
    if (isKnown) {
      return;
    }
    this.#recordedAt.set(session, now);
    catalog.append(usedSession(session, { rotatedAt: now })).catch(() => undefined);
  }

  async end({ sessionId, expiresAt }: Identity): Promise<void> {
    const { env, live } = this.#deps;
    if (isUnrecorded(sessionId)) {
      live.logOutUnrecorded(sessionId, expiresAt);
    } else if (env.catalog.state.sessions.get(sessionId)) {
      await live.end([{ id: sessionId }], 'loggedOut');
    }
  }

  /** Removes one batch of expired sessions and returns their number. */
  async removeExpired(): Promise<number> {
    const { env, live } = this.#deps;
    const now = env.clock.now();
    await this.#prolongMachineSessions(now);
    const earliest = env.clock.earliest?.() ?? now;
    const kept = tokensOfPolicies(env.catalog.state);
    const expired = [...env.catalog.state.sessions.values()].filter(
      ({ id, expiresAt }) => expiresAt <= earliest && !kept.has(id),
    );
    expired.length = Math.min(expired.length, expiredPerSweep);
    await live.end(expired, 'expired');
    return expired.length;
  }

  async #prolongMachineSessions(now: number): Promise<void> {
    const { catalog } = this.#deps.env;
    for (const id of this.#machine) {
      const session = catalog.state.sessions.get(id);
      if (session === undefined) {
        this.#machine.delete(id);
      } else if (session.expiresAt < now + limits.refreshTokenMs / 2) {
        await catalog.append(
          usedSession(session, { rotatedAt: now, expiresAt: now + limits.refreshTokenMs }),
        );
      }
    }
  }

  /**
   * Ends a user's sessions, except `keptId`. Service tokens survive the user's own password change.
   * Passwordless sessions of local commands end only when the user is disabled. The caller must
   * hold the user's lock in `perUser`.
   */
  endAll(
    user: string,
    reason: 'newPassword' | 'reset' | 'disabled',
    keptId?: string,
  ): Promise<void> {
    const { env, live } = this.#deps;
    const ends = ({ id, token }: SessionRecord) => {
      if (isMachineSession(id)) {
        return reason === 'disabled';
      }
      return token === undefined ? id !== keptId : reason !== 'newPassword';
    };
    return live.end(env.catalog.state.sessions.of(user).filter(ends), reason);
  }

  async #record(user: UserRecord, id: string, secret: string): Promise<void> {
    const { env, live } = this.#deps;
    assertUnchanged(env.catalog.state, user);
    const now = env.clock.now();
    const expiresAt = now + limits.refreshTokenMs;
    const refreshHash = hashSecret(secret);
    const opened = { id, user: user.name, refreshHash, createdAt: now, rotatedAt: now, expiresAt };
    const surplus = this.#surplusOf(user.name, isMachineSession(id));
    await Promise.all([
      live.end(surplus, 'surplus'),
      env.catalog.append({ sessionDefined: opened }),
    ]);
  }

  /**
   * Returns the user's least recently used sessions that must end before a new one fits.
   * `ofMachine` selects the passwordless sessions of local commands, which are counted separately.
   */
  #surplusOf(user: string, ofMachine: boolean): SessionRecord[] {
    const sessions = this.#deps.env.catalog.state.sessions
      .of(user)
      .filter(({ id, token }) => token === undefined && isMachineSession(id) === ofMachine);
    const surplus = Math.max(0, sessions.length + 1 - limits.sessionsPerUserMax);
    const usedAt = (session: SessionRecord) =>
      Math.max(session.rotatedAt, this.#usedAt.get(session) ?? 0);
    return sessions.toSorted((a, b) => usedAt(a) - usedAt(b)).slice(0, surplus);
  }

  async #rotate(
    session: SessionRecord,
    previousHash: Uint8Array,
    successor: string,
  ): Promise<IssuedTokens> {
    const { env, live } = this.#deps;
    const { id, user, createdAt } = session;
    const rotatedAt = env.clock.now();
    const expiresAt = rotatedAt + limits.refreshTokenMs;
    const refreshHash = hashSecret(successor);
    try {
      await env.catalog.append({
        sessionDefined: { id, user, refreshHash, previousHash, rotatedAt, expiresAt, createdAt },
      });
    } catch (error) {
      // After a refusal the client's token is still current. After an unknown outcome the client
      // retries, and the same token gives the same successor.
      if (!isRefused(error)) {
        throw error;
      }
      return this.#issue(user, id, undefined);
    }
    // The state machine ignores the rotation if the session ended in the meantime.
    if (!live.lives(id)) {
      throw invalidRefreshToken();
    }
    return this.#issue(user, id, successor);
  }

  #isInGrace({ previousHash, rotatedAt }: SessionRecord, hash: Uint8Array): boolean {
    if (previousHash.length !== hash.length || !timingSafeEqual(previousHash, hash)) {
      return false;
    }
    return this.#deps.env.clock.now() < rotatedAt + limits.refreshGraceMs;
  }

  #issue(user: string, sessionId: string, secret: string | undefined): IssuedTokens {
    const expiresAt = this.#expiry(limits.accessTokenMs);
    return {
      accessToken: this.#deps.tokens.issue({ user, sessionId, expiresAt }),
      refreshToken: secret === undefined ? undefined : `${sessionId}.${secret}`,
      expiresAt,
    };
  }

  #issueUnrecorded(user: UserRecord): IssuedTokens {
    const expiresAt = this.#expiry(unrecordedTokenMs);
    const sessionId = unrecordedSessionId(randomText(this.#deps.env, 16));
    const claims = {
      user: user.name,
      sessionId,
      expiresAt,
      passwordMark: passwordFingerprintOf(user),
    };
    return { accessToken: this.#deps.tokens.issue(claims), refreshToken: undefined, expiresAt };
  }

  /** The expiry time of a new token, rounded down because a JWT stores whole seconds. */
  #expiry(lifetimeMs: number): number {
    return Math.floor((this.#deps.env.clock.now() + lifetimeMs) / 1000) * 1000;
  }
}

const refusals: ReadonlySet<ErrorCode> = new Set([
  'partition_unavailable',
  'catalog_unavailable',
  'not_enough_replicas',
  'storage_full',
]);

/**
 * Builds the catalog entry that updates a session's last use and expiry. The entry has no effect if
 * the refresh token has rotated meanwhile.
 */
function usedSession(
  session: SessionRecord,
  times: { readonly rotatedAt: number; readonly expiresAt?: number },
): IEntry {
  const { id, user, refreshHash, createdAt, expiresAt } = session;
  return {
    sessionDefined: {
      id,
      user,
      refreshHash,
      previousHash: refreshHash,
      createdAt,
      expiresAt,
      ...times,
    },
  };
}

const invalidRefreshToken = (detail?: string) =>
  new BrokerError('invalid_refresh_token', detail ? { detail } : {});

/**
 * Whether the error means that a catalog write was refused, and will certainly never take effect.
 */
function isRefused(error: unknown): error is BrokerError {
  return error instanceof BrokerError && refusals.has(error.code);
}

function isUnknown(error: unknown): error is BrokerError {
  return (
    error instanceof BrokerError && (error.code === 'outcome_unknown' || error.code === 'timed_out')
  );
}

/**
 * The id prefix of passwordless sessions for local commands. A random id is very unlikely to begin
 * with it.
 */
const machinePrefix = 'machine-';

/**
 * Whether this is a passwordless session, shared by everyone who can read the node's data
 * directory. Many commands read its refresh token from a file there, so that token does not rotate:
 * each use opens a new session.
 */
const isMachineSession = (sessionId: string): boolean => sessionId.startsWith(machinePrefix);

/**
 * Builds the id of a passwordless session for local commands, with the length of an ordinary
 * session id.
 */
const machineSessionId = (random: string): string =>
  machinePrefix + random.slice(machinePrefix.length);

/**
 * A refresh token is `<session id>.<secret>`. The catalog stores the SHA-256 of the secret.
 *
 * The first secret is random. Each later one is a MAC of the previous one, under a key that only
 * the cluster has. A token that is sent twice in the grace period (two windows, a lost response,
 * two nodes) therefore gets the same successor. A thief cannot compute the successor.
 */
const refreshTokenPattern = /^([A-Za-z0-9_-]{22})\.([A-Za-z0-9_-]{43})$/;

function nextSecret(key: Uint8Array, secret: string): string {
  return createHmac('sha256', key).update(secret).digest('base64url');
}
