import { limits } from '../../proto/limits.ts';
import { type QuotaSettings, quotaSettings } from '../../proto/quotas.ts';
import { wrappedHashPrefix } from '../../proto/shared/text/mosquitto-hash.ts';
import { nameProblem } from '../../proto/shared/text/pattern-descriptions.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import { withDefaultRefusal } from '../core/catalog/quotas.ts';
import { type AuthDependencies, randomText } from './auth-dependencies.ts';
import type { KeyedMutex } from './keyed-mutex.ts';
import { KeyedRateLimiter, networkOf, type RateAllowance } from './keyed-rate-limiter.ts';
import { fitsPasswordLimits, type PasswordHasher } from './password-hasher.ts';

/**
 * The limit on wrong passwords, for each pair of user and network. A limit per user would let
 * anyone lock a user out. Successful log-ins do not count.
 */
export const passwordAttempts: RateAllowance = {
  atOnce: 10,
  recoveryMs: 6_000,
  detail: 'Too many wrong passwords for this user from your address; try again later.',
};
/**
 * The limit on log lines about failed log-ins from one network. Without it a stranger could fill
 * the disk.
 */
const failureLines: RateAllowance = { atOnce: 20, recoveryMs: 6_000, detail: '' };
const localAdmin = 'admin';
const ignoredPassword =
  'CHASQUI_NODE_ADMIN_PASSWORD or --admin-password-file is ignored: an admin exists, and this is not the password of the user admin. To set it, start with --local-admin, then run chasqui login --data DIR and chasqui user passwd';
/**
 * User names that nobody may register: `me` stands for the caller in queries, and the node itself
 * creates `admin`.
 */
const reservedNames: ReadonlySet<string> = new Set(['me', localAdmin]);

interface AccountDependencies {
  readonly env: AuthDependencies;
  readonly hasher: PasswordHasher;
  readonly steadyClock: { now(): number };
  /**
   * A lock for each user name, so that no other change comes between checking a user and writing
   * it.
   */
  readonly perUser: KeyedMutex;
}

/** Changes to a user. Fields that are left out stay as they are. A quota of 0 removes the quota. */
export interface UserChange extends QuotaSettings {
  readonly admin?: boolean | undefined;
  readonly disabled?: boolean | undefined;
  readonly password?: string | undefined;
}

export interface PasswordAttempt {
  readonly name: string;
  readonly password: string;
  /** The client's address. */
  readonly from: string;
  /**
   * Whether this node's user data was just brought up to date, so that the password check need not
   * do it again.
   */
  readonly isCaughtUp?: boolean;
  /** Whether the log-in comes over MQTT, where an imported password may be short. */
  readonly isDevice?: boolean;
}

/** Users and their passwords. */
export class Accounts {
  readonly #deps: AccountDependencies;
  readonly #attempts: KeyedRateLimiter;
  readonly #failureLines: KeyedRateLimiter;
  #unloggedFailures = 0;

  constructor(deps: AccountDependencies) {
    this.#deps = deps;
    this.#attempts = new KeyedRateLimiter(deps.steadyClock, passwordAttempts);
    this.#failureLines = new KeyedRateLimiter(deps.steadyClock, failureLines);
  }

  async register(name: string, password: string): Promise<UserRecord> {
    const { state } = this.#deps.env.catalog;
    assertName(name);
    assertPasswordLimits(password);
    assertFree(state, name);
    const passwordHash = await this.#deps.hasher.hash(password);
    return this.#create({ name, passwordHash, admin: false });
  }

  /** Creates a user whose password is that of a valid Mosquitto hash. */
  async importUser(name: string, mosquittoHash: string): Promise<UserRecord> {
    assertName(name);
    assertFree(this.#deps.env.catalog.state, name);
    return this.#create({
      name,
      passwordHash: await this.#deps.hasher.wrap(mosquittoHash),
      admin: false,
    });
  }

  /**
   * Returns the user if the password is correct. An unknown user, a disabled user and a wrong
   * password all take the same time and throw `invalid_credentials`. Too many failures throw
   * `too_many_requests`.
   */
  async checkPassword(credentials: PasswordAttempt): Promise<UserRecord> {
    const { name, password, from, isCaughtUp } = credentials;
    const { env, hasher } = this.#deps;
    // Refuses oversized input without hashing it. The response is the same for every name.
    if (Buffer.byteLength(password) > limits.passwordBytesMax) {
      throw new BrokerError('invalid_credentials');
    }
    const network = networkOf(from);
    const attempts = this.#attemptsKey(credentials);
    const check = () => this.#attempts.check(attempts);
    check();
    // Always catches up, so that an unknown name takes as long as a known one. If that fails, the
    // local replica decides.
    if (!isCaughtUp) {
      await env.catalog.catchUp().catch(() => undefined);
    }
    const user = env.catalog.state.users.find(name);
    const matches = await hasher.matches(password, user?.passwordHash, { from: network, check });
    if (!matches || user === undefined || user.disabled || isTooWeak(user, credentials)) {
      this.#attempts.count(attempts);
      throw new BrokerError('invalid_credentials');
    }
    this.#attempts.forget(attempts);
    return user;
  }

  /**
   * Throws `too_many_requests` while the client's network has tried too many wrong passwords for
   * this user.
   */
  mustNotBeThrottled(credentials: PasswordAttempt): void {
    this.#attempts.check(this.#attemptsKey(credentials));
  }

  #attemptsKey({ name, from }: PasswordAttempt): string {
    const known = this.#deps.env.catalog.state.users.find(name)?.name;
    return `${networkOf(from)} ${known ?? name.toLowerCase()}`;
  }

  /** Checks the password of a log-in, and logs a failure. */
  async logIn(credentials: PasswordAttempt): Promise<UserRecord> {
    return this.checkPassword(credentials).catch((error) => {
      if (error instanceof BrokerError && error.code === 'invalid_credentials') {
        this.#logFailure(credentials);
      }
      throw error;
    });
  }

  /**
   * Writes a rate-limited audit line for a failed log-in. It leaves out unknown user names, because
   * people sometimes type their password as the name.
   */
  #logFailure({ name, from }: PasswordAttempt): void {
    const { catalog, log } = this.#deps.env;
    const network = networkOf(from);
    if (this.#failureLines.waitMs(network) > 0) {
      this.#unloggedFailures += 1;
      return;
    }
    const notLogged = this.#unloggedFailures || undefined;
    log.warn(
      { audit: 'logIn', on: catalog.state.users.find(name)?.name, from, status: 401, notLogged },
      'audit',
    );
    this.#unloggedFailures = 0;
    this.#failureLines.count(network);
  }

  /** Finds a user in the up-to-date catalog. @throws BrokerError `user_not_found` */
  async find(name: string): Promise<UserRecord> {
    const { catalog } = this.#deps.env;
    await catalog.catchUp();
    const user = catalog.state.users.find(name);
    if (user === undefined) {
      throw new BrokerError('user_not_found', { detail: `There is no user named ${name}.` });
    }
    return user;
  }

  /**
   * Changes a user's password, flags or quotas. The callback `before` runs first, under the same
   * lock, to end sessions or to throw. So a change that fails halfway logs out too many sessions,
   * never too few.
   */
  async alter(
    { id, name }: UserRecord,
    { password, admin, disabled, ...settings }: UserChange,
    before?: () => Promise<void> | undefined,
  ): Promise<UserRecord> {
    const { env, hasher, perUser } = this.#deps;
    if (password !== undefined) {
      assertPasswordLimits(password);
    }
    const passwordHash = password === undefined ? undefined : await hasher.hash(password);
    return perUser.run(name, async () => {
      // Quotas have an entry of their own, so that they neither undo nor lose against a change at
      // another node.
      const known = env.catalog.state.user(name);
      if (known === undefined || known.deleted) {
        throw deletedUserError(name);
      }
      if (Object.keys(quotaSettings).some((setting) => setting in settings)) {
        const quotas = withDefaultRefusal(settings, known);
        await env.catalog.append({ userDefined: { id, name, quotas } });
      }
      const user = env.catalog.state.user(name)!;
      if ((passwordHash ?? admin ?? disabled) === undefined) {
        return user;
      }
      const flags = { admin: admin ?? user.admin, disabled: disabled ?? user.disabled };
      const changed = { id, name, passwordHash: passwordHash ?? user.passwordHash, ...flags };
      await Promise.all([
        before?.(),
        env.catalog.append({ userDefined: { ...changed, createdAt: user.createdAt } }),
      ]);
      return env.catalog.state.user(name)!;
    });
  }

  /**
   * Returns the name of an admin. If there is none, creates `admin` with this password or a random
   * one.
   */
  async ensureAdmin(password?: string): Promise<string> {
    const { env, hasher } = this.#deps;
    if (password !== undefined) {
      assertPasswordLimits(password);
    }
    const { users } = env.catalog.state;
    const admin = findAdmin(env.catalog.state);
    const local = users.get(localAdmin);
    const attempt = { from: '', check: () => {} };
    if (
      admin &&
      password !== undefined &&
      !(await hasher.matches(password, local?.passwordHash, attempt))
    ) {
      env.log.warn({ help: 'docs/troubleshooting.md#a-forgotten-admin-password' }, ignoredPassword);
    }
    if (admin) {
      return admin.name;
    }
    // Admins may have disabled each other at the same moment.
    if (local?.deleted) {
      await env.catalog.append({
        userRemoved: { id: local.id, name: local.name, freesName: true },
      });
    } else if (local) {
      return (await this.alter(local, { admin: true, disabled: false, password })).name;
    }
    const passwordHash = await hasher.hash(password ?? randomText(env, 32));
    return (await this.#create({ name: localAdmin, passwordHash, admin: true })).name;
  }

  async #create(user: { name: string; passwordHash: string; admin: boolean }): Promise<UserRecord> {
    const { env, perUser } = this.#deps;
    const { state } = env.catalog;
    return perUser.run(user.name, async () => {
      assertFree(state, user.name);
      if (state.users.size >= limits.usersMax) {
        throw new BrokerError('limit_reached', {
          detail: `There are ${limits.usersMax} users, which is the limit. Deleted users count until an admin frees their names. An admin lists them with: chasqui user ls --deleted`,
        });
      }
      const id = await env.catalog.append({ userDefined: { ...user, createdAt: env.clock.now() } });
      const created = state.user(user.name);
      // Another node created a user of this name first.
      if (created?.id !== id) {
        throw new BrokerError('user_exists');
      }
      return created;
    });
  }
}

/**
 * Throws `invalid_credentials` if the user was disabled or got a new password after `checked` was
 * read.
 */
export function assertUnchanged(state: CatalogState, checked: UserRecord): void {
  const user = state.user(checked.name);
  const unchanged =
    user?.id === checked.id && !user.disabled && user.passwordHash === checked.passwordHash;
  if (!unchanged) {
    throw new BrokerError('invalid_credentials');
  }
}

/**
 * Whether an imported password is too short for this log-in. Other passwords were checked when they
 * were set.
 */
function isTooWeak({ passwordHash }: UserRecord, { password, isDevice }: PasswordAttempt): boolean {
  if (!passwordHash.startsWith(wrappedHashPrefix)) {
    return false;
  }
  // PBKDF2 ignores zero bytes at the end, so they could make any password long enough.
  return password.includes('\0') || (isDevice ? password === '' : !fitsPasswordLimits(password));
}

function assertFree(state: CatalogState, name: string): void {
  const taken = state.users.taken(name);
  if (taken === undefined) {
    return;
  }
  const detail = state.user(taken)?.deleted
    ? reservedText(taken)
    : `There is a user named ${taken}.`;
  throw new BrokerError('user_exists', { detail });
}

const reservedText = (name: string) =>
  `The user ${name} is deleted, and the name stays reserved. An admin frees it with: chasqui user free ${name}`;

/** The refusal of a change to a deleted user. */
export const deletedUserError = (name: string) =>
  new BrokerError('user_not_found', { detail: reservedText(name) });

function assertName(name: string): void {
  const detail = nameProblem(limits.usernamePattern, name);
  if (detail !== undefined) {
    throw new BrokerError('invalid_name', { detail });
  }
  if (reservedNames.has(name.toLowerCase())) {
    throw new BrokerError('user_exists', { detail: `The user name "${name}" is reserved.` });
  }
}

export function assertPasswordLimits(password: string): void {
  if (!fitsPasswordLimits(password)) {
    throw new BrokerError('weak_password');
  }
}

/** An enabled admin, if there is one. */
export const findAdmin = ({ users }: CatalogState): UserRecord | undefined =>
  [...users.values()].find((user) => user.admin && !user.disabled);
