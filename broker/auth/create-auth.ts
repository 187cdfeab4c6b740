import { randomBytes } from 'node:crypto';
import type { KeyReplacement } from '../../proto/http/cluster.ts';
import type { Handover, HandoverCounts, RemovedUser } from '../../proto/http/users.ts';
import { limits } from '../../proto/limits.ts';
import type { RegistrationMode } from '../../proto/node-settings.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import { may, patternMatchesName, requireAllowed } from '../core/catalog/access/authorize.ts';
import { ownerAsSetter } from '../core/catalog/access/webhook-permissions.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import { userView as viewOf } from '../core/catalog/quotas.ts';
import type { ListNames, ListPage } from '../router/lists/list-types.ts';
import { pageByName } from '../router/lists/page-by-name.ts';
import { type After, systemAfter } from '../runtime/time/clock.ts';
import type { ExpiringToken } from '../runtime/time/credential-expiry-monitor.ts';
import { AccessKeys } from './access-keys.ts';
import {
  type AccessClaims,
  AccessTokens,
  createSigningKey,
  isKeyReplaced,
  isToken,
  keyIdInUse,
  keyReplacedError,
} from './access-tokens.ts';
import {
  Accounts,
  assertPasswordLimits,
  assertUnchanged,
  type PasswordAttempt as PasswordCredentials,
} from './accounts.ts';
import {
  type AuthDependencies,
  type AuthLog,
  type CatalogWriter,
  randomText,
} from './auth-dependencies.ts';
import type {
  AlteredUser,
  Auth,
  Identity,
  IssuedTokens,
  RegisterOptions,
  UserChange,
  UserView,
  VerifyOptions,
} from './auth-interface.ts';
import { AuthenticatedUser } from './authenticated-user.ts';
import { expiryRefusal } from './check-token-expiry.ts';
import { DevicePasswordChecker } from './device-password-checker.ts';
import { FeedTickets } from './feed-tickets.ts';
import { Grants } from './grants.ts';
import { HeartbeatRateLimit } from './heartbeat-rate-limit.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { KeyedRateLimiter, type RateAllowance } from './keyed-rate-limiter.ts';
import {
  isUnrecorded,
  LiveSessions,
  passwordFingerprintOf,
  unrecordedSessionId,
} from './live-sessions.ts';
import { type ConnectionHost, LoggedInConnection } from './logged-in-connection.ts';
import { argon2id, type DeriveKey, type HashCost, PasswordHasher } from './password-hasher.ts';
import { definitionsOwnedBy, type EndClient, freeUserName, removeUser } from './remove-user.ts';
import { replaceSigningKey } from './replace-signing-key.ts';
import { ServiceTokens, type ServiceTokenView } from './service-tokens.ts';
import { Sessions } from './sessions.ts';
import { TokenDependencyTracker } from './token-dependency-tracker.ts';
import { TokenOwnerLookup } from './token-owner-lookup.ts';
import { definitionsDependingOn, describeAffected } from './user-dependent-definitions.ts';

/**
 * Ownership changes written per batch when a user's resources go to another user. Other writes fit
 * in between.
 */
const handoverBatchSize = 200;
const forever = Number.POSITIVE_INFINITY;

export type { LoggedInConnection };

export interface AuthOptions {
  readonly catalog: CatalogWriter;
  readonly clock: AuthDependencies['clock'];
  readonly registration: RegistrationMode;
  /** Calls per second that one user may make at this node. Default: no limit. */
  readonly rateLimit?: number | undefined;
  /** Starts a timer. Default: the system's timers. */
  readonly after?: After;
  /** The source of random bytes. Default: `crypto.randomBytes`. */
  readonly random?: (size: number) => Uint8Array;
  readonly log?: AuthLog;
  /** The password hash function. Default: argon2id. Tests replace it to count and delay calls. */
  readonly derive?: DeriveKey;
  readonly hashCost?: HashCost | undefined;
}

/**
 * A password or a token. `from` is the client's address: wrong passwords slow down only that
 * address.
 */
export type Credentials = (
  | { readonly username: string; readonly password: string }
  | { readonly token: string }
) & {
  readonly from?: string | undefined;
};

export function createAuth(options: AuthOptions): NodeAuth {
  return new NodeAuth(options);
}

/** `Auth` plus the methods that only the node itself calls. */
export class NodeAuth implements Auth {
  readonly grants: Grants;
  readonly serviceTokens: ServiceTokens;
  readonly accessKeys: AccessKeys;
  readonly claimants: TokenOwnerLookup;
  readonly feedTickets: FeedTickets;
  readonly devices: DevicePasswordChecker;
  readonly #tokenUsageTracker: TokenDependencyTracker;
  readonly #env: AuthDependencies;
  readonly #registration: AuthOptions['registration'];
  readonly #tokens: AccessTokens;
  readonly #live: LiveSessions;
  readonly #sessions: Sessions;
  readonly #accounts: Accounts;
  readonly #calls: KeyedRateLimiter | undefined;
  readonly #heartbeats: HeartbeatRateLimit | undefined;
  readonly #connections: ConnectionHost;
  readonly #keyWatchers: (() => void)[] = [];

  constructor({ catalog, clock, registration, rateLimit, ...tools }: AuthOptions) {
    const { after = systemAfter, random = randomBytes, log = silent, derive = argon2id } = tools;
    const env = { catalog, clock, after, random, log };
    const steadyClock = { now: () => clock.steady() };
    this.#calls =
      rateLimit === undefined
        ? undefined
        : new KeyedRateLimiter(steadyClock, callsPerSecond(rateLimit));
    this.#heartbeats = this.#calls && new HeartbeatRateLimit(steadyClock, this.#calls);
    const perUser = new KeyedMutex();
    this.#env = env;
    this.#registration = registration;
    this.#tokens = new AccessTokens(env);
    this.#live = new LiveSessions(env);
    const deps = { env, tokens: this.#tokens, live: this.#live, perUser };
    this.#sessions = new Sessions(deps);
    this.serviceTokens = new ServiceTokens(deps);
    this.#tokenUsageTracker = new TokenDependencyTracker(catalog);
    this.grants = new Grants(env);
    this.accessKeys = new AccessKeys(env, (claims) => this.#identifyIfLive(claims));
    this.claimants = new TokenOwnerLookup(env, this.#tokens);
    this.feedTickets = new FeedTickets(env, (claims) => this.#identifyIfLive(claims));
    const hasher = new PasswordHasher(random, derive, tools.hashCost);
    this.#accounts = new Accounts({ env, hasher, steadyClock, perUser });
    this.devices = new DevicePasswordChecker(env, this.#accounts);
    this.#connections = {
      open: new Set(),
      calls: this.#calls,
      refusalOf: (claims) => expiryRefusal(clock, claims.expiresAt) ?? this.#refusalOf(claims),
      identify: (claims) => this.#identify(claims),
    };
  }

  async register(
    username: string,
    password: string,
    by?: Actor,
    { isLocal = false }: RegisterOptions = {},
  ): Promise<UserView> {
    const mode = this.#registration;
    const isOpen = mode === 'open' || (mode === 'local' && isLocal);
    if (!isOpen && !(by && may(by, 'manageUsers'))) {
      const detail = 'Only clients on the machine of this node may register, without a proxy.';
      throw new BrokerError('registration_closed', mode === 'local' ? { detail } : {});
    }
    return viewOf(await this.#accounts.register(username, password));
  }

  async importUser(by: Actor, username: string, mosquittoHash: string): Promise<UserView> {
    requireAllowed(by, 'manageUsers');
    return viewOf(await this.#accounts.importUser(username, mosquittoHash));
  }

  async logIn(name: string, password: string, from = ''): Promise<IssuedTokens> {
    return this.#sessions.open(await this.#accounts.logIn({ name, password, from }));
  }

  async connect(credentials: Credentials): Promise<LoggedInConnection> {
    if ('token' in credentials) {
      return this.#connectByToken(credentials.token);
    }
    const { username: name, password, from = '' } = credentials;
    return this.#connectUser(await this.#accounts.logIn({ name, password, from }));
  }

  /**
   * Logs in an MQTT client, whose password may be a token. `hasLeft` returns whether it has stopped
   * waiting.
   */
  async connectDevice(
    credentials: PasswordCredentials,
    hasLeft: () => boolean,
  ): Promise<LoggedInConnection> {
    if (isToken(credentials.password)) {
      return this.#connectByToken(credentials.password);
    }
    if (credentials.name.length > limits.usernameLengthMax) {
      throw new BrokerError('invalid_credentials');
    }
    return this.#connectUser(await this.devices.logIn(credentials, hasLeft));
  }

  /**
   * Logs in a client without a password: as the anonymous user, or by its certificate. `role` is
   * for the refusal.
   */
  connectAs(username: string, role: string): LoggedInConnection {
    const user = this.#env.catalog.state.users.find(username);
    if (user?.disabled === false) {
      return this.#connectUser(user);
    }
    throw new BrokerError('forbidden', {
      detail: `The user ${role}, ${username}, is missing or disabled.`,
    });
  }

  /**
   * The user of a genuine token, even an expired or revoked one. The response must give no access.
   */
  issuedTo(token: string): string | undefined {
    try {
      return isToken(token) ? this.#tokens.signedClaims(token).user : undefined;
    } catch {
      return undefined;
    }
  }

  async #connectByToken(token: string): Promise<LoggedInConnection> {
    // Another node may have issued the token a moment ago.
    if (this.#tokens.mayBeNew(token)) {
      await this.#env.catalog.catchUp().catch(() => undefined);
    }
    const claims = this.#tokens.verify(token);
    const refusal = this.#refusalOf(claims);
    if (refusal !== undefined) {
      throw refusal;
    }
    const endsWithToken =
      this.#identify(claims).token !== undefined || isUnrecorded(claims.sessionId);
    return new LoggedInConnection(
      this.#connections,
      endsWithToken ? claims : { ...claims, expiresAt: forever },
    );
  }

  #connectUser(user: UserRecord): LoggedInConnection {
    // The session is not recorded: otherwise many connections of one user would evict each other.
    const sessionId = unrecordedSessionId(randomText(this.#env, 16));
    return new LoggedInConnection(this.#connections, {
      user: user.name,
      sessionId,
      expiresAt: forever,
      passwordMark: passwordFingerprintOf(user),
    });
  }

  refresh(refreshToken: string, lastAccessToken?: string): Promise<IssuedTokens> {
    return this.#sessions.refresh(refreshToken, lastAccessToken);
  }

  async logOut(identity: Identity): Promise<void> {
    const detail =
      'A token for programs cannot log out. Its user can delete it with chasqui token rm.';
    if (identity.token) {
      throw new BrokerError('forbidden', { detail });
    }
    return this.#sessions.end(identity);
  }

  async changePassword(
    identity: Identity,
    currentPassword: string | undefined,
    newPassword: string,
  ): Promise<void> {
    requireAllowed(identity, 'changePassword');
    assertPasswordLimits(newPassword);
    // An admin can reset any password anyway, and nobody knows the password of a node's first
    // admin.
    const skipsCheck = !currentPassword && may(identity, 'manageUsers');
    // Throttled by session, so that a stranger's wrong passwords do not block the change.
    const attempt = {
      name: identity.user,
      password: currentPassword ?? '',
      from: identity.sessionId,
    };
    const user = skipsCheck ? this.#userOf(identity) : await this.#accounts.checkPassword(attempt);
    await this.#accounts.alter(user, { password: newPassword }, () => {
      assertUnchanged(this.#env.catalog.state, user);
      return this.#sessions.endAll(user.name, 'newPassword', identity.sessionId);
    });
  }

  verify(accessToken: string, options?: VerifyOptions): Identity {
    return this.#identifyIfLive(this.#tokens.verify(accessToken), options);
  }

  #identifyIfLive(claims: AccessClaims, options?: VerifyOptions): Identity {
    const refusal = this.#refusalOf(claims);
    if (refusal !== undefined) {
      throw refusal;
    }

    const uncounted = options?.mayBeHeartbeat && this.#heartbeats?.admit(claims.user);
    if (uncounted) {
      return Object.assign(this.#identify(claims), { uncounted });
    }
    this.#calls?.take(claims.user);
    return this.#identify(claims);
  }

  /**
   * Returns `invalid_token` with the reason if the access token's session has ended, or else
   * undefined.
   */
  #refusalOf(claims: AccessClaims): BrokerError | undefined {
    if (isKeyReplaced(this.#env.catalog, claims.keyId)) {
      return keyReplacedError();
    }
    const user = this.#env.catalog.state.user(claims.user);
    if (user && this.#live.covers(claims, user)) {
      return undefined;
    }
    return new BrokerError('invalid_token', {
      detail: this.#live.whyEnded(claims.sessionId, claims),
    });
  }

  #identify(claims: AccessClaims): Identity {
    const { catalog } = this.#env;
    const session = catalog.state.sessions.get(claims.sessionId);
    if (session?.token !== undefined) {
      this.#tokenUsageTracker.used(session);
    } else if (session !== undefined) {
      this.#sessions.used(session);
    }
    return new AuthenticatedUser(catalog, session, claims);
  }

  async verifyAnew(accessToken: string): Promise<Identity> {
    if (!this.#tokens.mayBeNew(accessToken)) {
      throw new BrokerError('invalid_token');
    }
    await this.#env.catalog.catchUp();
    return this.verify(accessToken);
  }

  user(identity: Identity): UserView {
    return viewOf(this.#userOf(identity));
  }

  listUsers(by: Actor, query: ListNames, deleted = false): ListPage<UserView> {
    requireAllowed(by, 'manageUsers');
    const isWanted = (user: UserRecord) => (user.deleted ?? false) === deleted;
    const { items, ...page } = pageByName<UserRecord>(
      this.#env.catalog.state.users,
      query,
      isWanted,
    );
    return { ...page, items: items.map(viewOf) };
  }

  async listTokens(by: Actor, username: string): Promise<readonly ServiceTokenView[]> {
    requireAllowed(by, 'manageUsers');
    const { name } = await this.#accounts.find(username);
    return this.serviceTokens.of(name);
  }

  async alterUser(
    by: Actor & Partial<Identity>,
    username: string,
    change: UserChange,
  ): Promise<AlteredUser> {
    requireAllowed(by, 'manageUsers');
    const user = await this.#accounts.find(username);
    const { name } = user;
    if (change.disabled || change.admin === false) {
      mustBeAnother(by, user);
    }
    const { catalog, clock } = this.#env;
    const tokens = this.serviceTokens.of(name);
    const depending = definitionsDependingOn(catalog.state, name);
    const altered = await this.#accounts.alter(user, change, () => {
      if (change.disabled) {
        return this.#sessions.endAll(name, 'disabled');
      }
      if (change.password === undefined) {
        return undefined;
      }
      return this.#sessions.endAll(name, by.user === name ? 'newPassword' : 'reset', by.sessionId);
    });
    this.catalogChanged();
    const affected = describeAffected(catalog.state, depending, clock.now()).filter(
      ({ stopped }) => stopped,
    );
    const ended = tokens.filter(({ id }) => catalog.state.sessions.get(id) === undefined);
    return {
      ...viewOf(altered),
      endedTokens: ended.length,
      ...(ended.length > 0 && { endedTokenNames: ended.map((token) => token.name) }),
      ...(affected.length > 0 && { affected }),
    };
  }

  async removeUser(by: Actor, username: string, endClient: EndClient): Promise<RemovedUser> {
    requireAllowed(by, 'manageUsers');
    const user = await this.#accounts.find(username);
    mustBeAnother(by, user);
    const removed = await removeUser(this.#env, user, by.user, endClient);
    this.catalogChanged();
    return removed;
  }

  async freeName(by: Actor, username: string): Promise<void> {
    requireAllowed(by, 'manageUsers');
    await freeUserName(this.#env, await this.#accounts.find(username));
  }

  async handOver(
    by: Actor,
    username: string,
    { to, pattern = '*', kind: only }: Handover,
  ): Promise<HandoverCounts> {
    requireAllowed(by, 'manageUsers');
    const { catalog, clock } = this.#env;
    const from = await this.#accounts.find(username);
    const successor = await this.#accounts.find(to);
    if (successor.disabled) {
      throw new BrokerError('forbidden', {
        detail: `${successor.name} is disabled: choose an enabled user as the new owner.`,
      });
    }
    const owned = definitionsOwnedBy(catalog.state, from.name).filter(
      ({ name, kind }) => patternMatchesName(pattern, name) && kind === (only ?? kind),
    );
    const counts: HandoverCounts = { queues: 0, topics: 0, subscriptions: 0 };
    for (const { kind } of owned) {
      counts[`${kind}s`] = (counts[`${kind}s`] ?? 0) + 1;
    }
    for (let at = 0; at < owned.length; at += handoverBatchSize) {
      await Promise.all(
        owned
          .slice(at, at + handoverBatchSize)
          .map(({ id }) => this.#changeOwner(id, successor.name)),
      );
    }
    await catalog.propagate?.();
    const handed = owned.flatMap(({ id }) => catalog.state.definitionById(id) ?? []);
    const affected = describeAffected(catalog.state, handed, clock.now());
    return { ...counts, ...(affected.length > 0 && { affected }) };
  }

  async #changeOwner(id: number, owner: string): Promise<void> {
    const { catalog } = this.#env;
    // A webhook from an older store would otherwise go on with the permissions of the new owner.
    while (ownerAsSetter(catalog.state, id)) {
      await catalog.append(ownerAsSetter(catalog.state, id)!);
    }
    await catalog.append({ ownerChanged: { id, owner } });
  }

  async replaceSigningKey(by: Identity): Promise<KeyReplacement> {
    const replacement = await replaceSigningKey(this.#env, by);
    this.catalogChanged();
    return replacement;
  }

  onSessionEnd(sessionId: string, listener: () => void, holder?: Identity): () => void {
    return this.#live.onEnd(sessionId, listener, holder);
  }

  /**
   * Calls `listener` with the id of the new key whenever this node learns that the signing key was
   * replaced.
   */
  onKeyReplaced(listener: (keyId: string) => void): void {
    const { catalog } = this.#env;
    let known = keyIdInUse(catalog);
    this.#keyWatchers.push(() => {
      if (!isKeyReplaced(catalog, known)) {
        return;
      }
      known = keyIdInUse(catalog);
      listener(known!);
    });
  }

  /** Creates the cluster's signing key if there is none. Must run before the first log-in. */
  async ensureSigningKey(): Promise<void> {
    if (this.#env.catalog.state.signingKeys().length === 0) {
      await createSigningKey(this.#env);
    }
  }

  /**
   * Returns the name of an admin. If there is none, creates `admin` with this password or a random
   * one.
   */
  ensureAdmin(password?: string): Promise<string> {
    return this.#accounts.ensureAdmin(password);
  }

  /** Opens a session without a password, for `--local-admin`. Its refresh token is reusable. */
  async openSessionFor(username: string): Promise<IssuedTokens> {
    const user = this.#env.catalog.state.user(username);
    if (!user || user.disabled) {
      throw new BrokerError('invalid_credentials');
    }
    return this.#sessions.openForMachine(user);
  }

  /**
   * Lists the service tokens that something depends on. An open connection uses its token even
   * while it is idle.
   */
  neededTokens(): ExpiringToken[] {
    const { catalog, clock } = this.#env;
    for (const { sessionId } of this.#connections.open) {
      const session = catalog.state.sessions.get(sessionId);
      if (session?.token !== undefined) {
        this.#tokenUsageTracker.used(session);
      }
    }
    return this.#tokenUsageTracker.list(clock.now());
  }

  /** Removes one batch of expired sessions and returns their number. */
  removeExpiredSessions(): Promise<number> {
    return this.#sessions.removeExpired();
  }

  /**
   * Ends the open calls and connections of revoked log-in sessions. Call it when users or sessions
   * have changed.
   */
  catalogChanged(): void {
    this.#live.notifyEnded();
    for (const connection of this.#connections.open) {
      connection.isValid();
    }
    for (const watch of this.#keyWatchers) {
      watch();
    }
  }

  #userOf({ user }: Identity): UserRecord {
    const record = this.#env.catalog.state.user(user);
    if (!record || record.disabled) {
      throw new BrokerError('invalid_token');
    }
    return record;
  }
}

function mustBeAnother(by: Actor, { name }: UserRecord): void {
  if (by.user !== name) {
    return;
  }
  throw new BrokerError('forbidden', {
    detail: 'Another admin must do this: nobody locks themselves out.',
  });
}

/** A rate limit that allows a burst of one second's calls. */
const callsPerSecond = (calls: number): RateAllowance => ({
  atOnce: calls,
  recoveryMs: 1_000 / calls,
  detail: `A user may make at most ${calls} calls per second here (--rate-limit).`,
});

const silent: AuthLog = { warn: () => {} };
