import { createHmac } from 'node:crypto';
import { BrokerError } from '../core/broker-error.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import { claimedTokenId, isToken } from './access-tokens.ts';
import type { Accounts, PasswordAttempt } from './accounts.ts';
import type { AuthDependencies } from './auth-dependencies.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { networkOf } from './keyed-rate-limiter.ts';

/**
 * The most MQTT passwords queued for hashing at a time. It is low so that devices cannot hold up
 * REST log-ins.
 */
const lanes = 2;
const verdictsMax = 200_000;

/**
 * Checks the passwords of devices, which come by the thousand after a restart. They wait in a queue
 * of their own instead of being refused, and each password is hashed only once.
 */
export class DevicePasswordChecker {
  readonly #env: AuthDependencies;
  readonly #accounts: Accounts;
  #key: Uint8Array | undefined;
  /**
   * Caches whether a password was correct, by an HMAC of password and account. Wrong ones are
   * cached too, so that a device that repeats an old password does not use up the log-in attempts
   * of others at its address.
   */
  readonly #verdicts = new Map<string, boolean>();
  readonly #mutex = new KeyedMutex();
  #checks = 0;

  constructor(env: AuthDependencies, accounts: Accounts) {
    this.#env = env;
    this.#accounts = accounts;
  }

  /**
   * Checks a device's password and returns its user. Skips the hashing if `hasLeft` says that the
   * device has gone.
   */
  logIn(credentials: PasswordAttempt, hasLeft: () => boolean): Promise<UserRecord> {
    const mutex = this.#mutex;
    const network = networkOf(credentials.from);
    const check = async () => this.#recall(credentials) ?? this.#hash(credentials, hasLeft);
    // One attempt at a time, so that each wrong guess is counted before the next is compared with a
    // remembered password.
    return mutex.run(`user ${network} ${credentials.name.toLowerCase()}`, async () => {
      const user = this.#recall(credentials);
      if (user !== undefined) {
        return user;
      }
      await this.#env.catalog.catchUp().catch(() => undefined);
      // Each network has one slot in the lanes, so that no network keeps the others waiting.
      return mutex.run(`network ${network}`, () =>
        mutex.run(`lane ${this.#checks++ % lanes}`, check),
      );
    });
  }

  /** Whether a user has this name. Looks for a missing name again in the up-to-date catalog. */
  async knows(name: string): Promise<boolean> {
    const { catalog } = this.#env;
    if (catalog.state.users.taken(name) === undefined) {
      await catalog.catchUp().catch(() => undefined);
    }
    return catalog.state.users.taken(name) !== undefined;
  }

  /**
   * Whether credentials name no user and hold no token. A password that begins like a token counts
   * as a damaged one.
   */
  async isStranger({ name, password }: PasswordAttempt): Promise<boolean> {
    return !/^\s*(cq_|eyJ)/.test(password) && !(await this.knows(name));
  }

  /** Names a password or a token without revealing it, so that the node can recognize it later. */
  credentialOf(name: string, password: string): string | undefined {
    return isToken(password) ? claimedTokenId(password) : this.#keyedHash([name, password]);
  }

  /**
   * Decides a log-in from cached password checks: returns the user, throws if wrong, or undefined
   * if not cached.
   */
  #recall(credentials: PasswordAttempt): UserRecord | undefined {
    this.#accounts.mustNotBeThrottled(credentials);
    const isCorrect = this.#verdicts.get(this.#digestOf(credentials));
    if (isCorrect === false) {
      throw new BrokerError('invalid_credentials');
    }
    return isCorrect && this.#env.catalog.state.users.find(credentials.name);
  }

  async #hash(credentials: PasswordAttempt, hasLeft: () => boolean): Promise<UserRecord> {
    if (hasLeft()) {
      throw new BrokerError('timed_out', {
        detail: 'The client left before its password was checked.',
      });
    }
    const digest = this.#digestOf(credentials);
    if (this.#verdicts.size >= verdictsMax) {
      this.#verdicts.delete(this.#verdicts.keys().next().value!);
    }
    try {
      const user = await this.#accounts.logIn({ ...credentials, isCaughtUp: true, isDevice: true });
      this.#verdicts.set(digest, true);
      return user;
    } catch (error) {
      if (error instanceof BrokerError && error.code === 'invalid_credentials') {
        this.#verdicts.set(digest, false);
      }
      throw error;
    }
  }

  /**
   * The cache key of a password check. It changes when the user is created, is disabled or gets a
   * new password.
   */
  #digestOf({ name, password }: PasswordAttempt): string {
    const user = this.#env.catalog.state.users.find(name);
    return this.#keyedHash([name, password, user?.passwordHash, user?.disabled]);
  }

  #keyedHash(values: readonly unknown[]): string {
    this.#key ??= this.#env.random(32);
    return createHmac('sha256', this.#key).update(JSON.stringify(values)).digest('base64');
  }
}
