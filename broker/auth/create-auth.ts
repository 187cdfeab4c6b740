import { randomBytes } from 'node:crypto';
import { BrokerError } from '../core/broker-error.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import { may, mustBeAllowed } from '../core/catalog/may.ts';
import { pageOfNames } from '../router/page-of-names.ts';
import type { Actor, ListNames, ListPage } from '../router/router.ts';
import type { Clock } from '../runtime/time/clock.ts';
import { AccessTokens } from './access-tokens.ts';
import { Accounts, passwordAttempts } from './accounts.ts';
import type { AlteredUser, Auth, Identity, IssuedTokens, UserChange, UserView } from './auth.ts';
import type { AuthEnvironment, AuthLog } from './auth-environment.ts';
import type { CatalogWriter } from './catalog-writer.ts';
import { FailedLogIns } from './failed-log-ins.ts';
import { Grants } from './grants.ts';
import { InOrder } from './in-order.ts';
import { KnownUser } from './known-user.ts';
import { LiveSessions } from './live-sessions.ts';
import { argon2id, type DeriveKey, PasswordHasher } from './password-hasher.ts';
import { ServiceTokens } from './service-tokens.ts';
import { Sessions } from './sessions.ts';
import { ensureSigningKey } from './signing-keys.ts';
import { type Allowance, Throttle } from './throttle.ts';

export interface AuthOptions {
  readonly catalog: CatalogWriter;
  readonly clock: Pick<Clock, 'now' | 'steady'>;
  /** Who may make an account: anyone, or only an admin for others. */
  readonly registration: 'open' | 'closed';
  /** Calls a second of one user at this node; default: any number. */
  readonly rateLimit?: number | undefined;
  /** Default: the system's random bytes. */
  readonly random?: (size: number) => Uint8Array;
  /** Default: nothing is logged. */
  readonly log?: AuthLog;
  /** Default: argon2id. Tests count and hold it. */
  readonly derive?: DeriveKey;
}

/** What the node itself may ask of auth, beside what its listeners may. */
export interface NodeAuth extends Auth {
  /** At birth, before the first log-in: makes the cluster's signing key when there is none. */
  ensureSigningKey(): Promise<void>;
  /** The name of an admin; makes `admin`, with this password or a random one that is never shown, when there is none. */
  ensureAdmin(password?: string): Promise<string>;
  /**
   * A session without a password: for the owner of the machine the node runs on. Its refresh token may be used again and again.
   * `invalid_credentials` when there is no such user.
   */
  openSessionFor(username: string): Promise<IssuedTokens>;
  /** Housekeeping, from time to time: removes some of the sessions whose refresh token has expired; resolves with how many. */
  removeExpiredSessions(): Promise<number>;
  /** To be called after the catalog's fold moved by other hands than auth's: ends the waits of sessions that are gone. */
  catalogChanged(): void;
}

export function createAuth(options: AuthOptions): NodeAuth {
  return new CatalogAuth(options);
}

class CatalogAuth implements NodeAuth {
  readonly grants: Grants;
  readonly serviceTokens: ServiceTokens;
  readonly #env: AuthEnvironment;
  readonly #registration: AuthOptions['registration'];
  readonly #tokens: AccessTokens;
  readonly #live: LiveSessions;
  readonly #sessions: Sessions;
  readonly #accounts: Accounts;
  readonly #calls: Throttle | undefined;
  readonly #failedLogIns: FailedLogIns;

  constructor({ catalog, clock, registration, rateLimit, ...tools }: AuthOptions) {
    const { random = randomBytes, log = silent, derive = argon2id } = tools;
    const env = { catalog, clock, random, log };
    const spans = { now: () => clock.steady() };
    this.#calls = rateLimit === undefined ? undefined : new Throttle(spans, callsPerSecond(rateLimit));
    const perUser = new InOrder();
    this.#env = env;
    this.#failedLogIns = new FailedLogIns(env);
    this.#registration = registration;
    this.#tokens = new AccessTokens(env);
    this.#live = new LiveSessions(env);
    const parts = { env, tokens: this.#tokens, live: this.#live, perUser };
    this.#sessions = new Sessions(parts);
    this.serviceTokens = new ServiceTokens(parts);
    this.grants = new Grants(env);
    const hasher = new PasswordHasher(random, derive);
    this.#accounts = new Accounts({ env, hasher, throttle: new Throttle(spans, passwordAttempts), perUser });
  }

  async register(username: string, password: string, by?: Actor): Promise<UserView> {
    if (this.#registration === 'closed' && !(by && may(by, 'manageUsers')))
      throw new BrokerError('registration_closed');
    return viewOf(await this.#accounts.register(username, password));
  }

  async logIn(name: string, password: string, from = ''): Promise<IssuedTokens> {
    try {
      return await this.#sessions.open(await this.#accounts.checkPassword({ name, password, from }));
    } catch (error) {
      const isWrong = error instanceof BrokerError && error.code === 'invalid_credentials';
      if (isWrong) this.#failedLogIns.add(this.#env.catalog.fold.users.find(name)?.name, from);
      throw error;
    }
  }

  refresh(refreshToken: string): Promise<IssuedTokens> {
    return this.#sessions.refresh(refreshToken);
  }

  logOut(identity: Identity): Promise<void> {
    return this.#sessions.end(identity);
  }

  async changePassword(
    identity: Identity,
    currentPassword: string | undefined,
    newPassword: string,
  ): Promise<{ readonly keptTokens: number }> {
    mustBeAllowed(identity, 'changePassword');
    const user = this.#userOf(identity);
    const endOtherSessions = () => this.#sessions.endOthers(user.name, identity.sessionId);
    // An admin can reset any password anyway. The first admin of a node has none that anybody knows.
    if (!currentPassword && may(identity, 'manageUsers')) {
      await this.#accounts.alter(user, { password: newPassword }, endOtherSessions);
    } else {
      // Wrong passwords that others try elsewhere do not slow down the holder of a session.
      const change = {
        currentPassword: currentPassword ?? '',
        newPassword,
        endOtherSessions,
        from: identity.sessionId,
      };
      await this.#accounts.changePassword(user.name, change);
    }
    this.#live.notifyEnded();
    return { keptTokens: this.#tokensOf(user.name) };
  }

  verify(accessToken: string): Identity {
    const claims = this.#tokens.verify(accessToken);
    const { catalog } = this.#env;
    const user = catalog.fold.user(claims.user);
    if (!user || !this.#live.covers(claims, user)) {
      throw new BrokerError('invalid_token', { detail: this.#live.whyEnded(claims.sessionId, user) });
    }
    this.#calls?.check(user.name);
    this.#calls?.count(user.name);
    const session = catalog.fold.sessions.get(claims.sessionId);
    if (session !== undefined) this.#sessions.used(session);
    return new KnownUser(catalog, session, claims);
  }

  async verifyAnew(accessToken: string): Promise<Identity> {
    if (!this.#tokens.mayBeNew(accessToken)) throw new BrokerError('invalid_token');
    await this.#env.catalog.catchUp();
    return this.verify(accessToken);
  }

  user(identity: Identity): UserView {
    return viewOf(this.#userOf(identity));
  }

  listUsers(by: Actor, query: ListNames): ListPage<UserView> {
    mustBeAllowed(by, 'manageUsers');
    const { items, ...page } = pageOfNames<UserRecord>(this.#env.catalog.fold.users, query);
    return { ...page, items: items.map(viewOf) };
  }

  async alterUser(by: Identity, username: string, change: UserChange): Promise<AlteredUser> {
    mustBeAllowed(by, 'manageUsers');
    const user = await this.#accounts.find(username);
    const { name } = user;
    if (by.user === name && (change.disabled || change.admin === false)) {
      throw new BrokerError('forbidden', { detail: 'Another admin must do this: nobody locks themselves out.' });
    }
    const tokens = this.#tokensOf(name);
    const altered = await this.#accounts.alter(user, change, () => {
      if (by.user === name) return this.#sessions.endOthers(name, by.sessionId);
      return change.disabled ? this.#sessions.endForDisabled(name) : this.#sessions.endForReset(name);
    });
    this.#live.notifyEnded();
    return { ...viewOf(altered), endedTokens: tokens - this.#tokensOf(name) };
  }

  onSessionEnd(sessionId: string, listener: () => void): () => void {
    return this.#live.onEnd(sessionId, listener);
  }

  ensureSigningKey(): Promise<void> {
    return ensureSigningKey(this.#env);
  }

  ensureAdmin(password?: string): Promise<string> {
    return this.#accounts.ensureAdmin(password);
  }

  async openSessionFor(username: string): Promise<IssuedTokens> {
    const user = this.#env.catalog.fold.user(username);
    if (!user || user.disabled) throw new BrokerError('invalid_credentials');
    return this.#sessions.openForMachine(user);
  }

  removeExpiredSessions(): Promise<number> {
    return this.#sessions.removeExpired();
  }

  catalogChanged(): void {
    this.#live.notifyEnded();
  }

  #tokensOf(user: string): number {
    return this.#env.catalog.fold.sessions.of(user).filter(({ token }) => token !== undefined).length;
  }

  #userOf({ user }: Identity): UserRecord {
    const record = this.#env.catalog.fold.user(user);
    if (!record || record.disabled) throw new BrokerError('invalid_token');
    return record;
  }
}

/** As many at once as in a second. */
const callsPerSecond = (calls: number): Allowance => ({
  ...{ atOnce: calls, recoveryMs: 1_000 / calls },
  detail: `A user makes at most ${calls} calls a second here (--rate-limit).`,
});

const silent: AuthLog = { warn: () => {} };

const viewOf = ({ name, admin, disabled, createdAt }: UserRecord): UserView => ({
  ...{ username: name, admin, disabled, createdAt },
});
