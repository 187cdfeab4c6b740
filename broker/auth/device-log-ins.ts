import { createHmac } from 'node:crypto';
import { BrokerError } from '../core/broker-error.ts';
import type { UserRecord } from '../core/catalog/catalog-record.ts';
import type { Accounts, Credentials } from './accounts.ts';
import type { AuthEnvironment } from './auth-environment.ts';
import { InOrder } from './in-order.ts';
import { networkOf } from './throttle.ts';

/** The number of password checks that devices may have in the hasher's queue. A REST log-in waits for no more than these. */
const lanes = 2;
const verdictsMax = 200_000;

/**
 * Checks the passwords of devices, which come by the thousand after a restart. They wait in a queue of their own instead of
 * being refused, and each password is hashed only once.
 */
export class DeviceLogIns {
  readonly #env: AuthEnvironment;
  readonly #accounts: Accounts;
  #key: Uint8Array | undefined;
  /**
   * Whether a password was right, by a keyed hash of the password and its account. Wrong ones are kept too: a device that
   * repeats an old password must not use up the attempts of the other devices at its address.
   */
  readonly #verdicts = new Map<string, boolean>();
  readonly #turns = new InOrder();
  #checks = 0;

  constructor(env: AuthEnvironment, accounts: Accounts) {
    this.#env = env;
    this.#accounts = accounts;
  }

  /** Returns the user if the password is right. `hasLeft` saves the hashing for a client that has stopped waiting. */
  logIn(credentials: Credentials, hasLeft: () => boolean): Promise<UserRecord> {
    const turns = this.#turns;
    const network = networkOf(credentials.from);
    const check = async () => this.#recall(credentials) ?? this.#hash(credentials, hasLeft);
    // One attempt at a time, so that each wrong guess is counted before the next is compared with a remembered password.
    return turns.run(`user ${network} ${credentials.name.toLowerCase()}`, async () => {
      const user = this.#recall(credentials);
      if (user !== undefined) return user;
      await this.#env.catalog.catchUp().catch(() => undefined);
      // Each network has one place in the lanes, so that no network keeps the others waiting.
      return turns.run(`network ${network}`, () => turns.run(`lane ${this.#checks++ % lanes}`, check));
    });
  }

  /** Returns the user of a remembered right password, and throws for a remembered wrong one. */
  #recall(credentials: Credentials): UserRecord | undefined {
    this.#accounts.mustNotBeThrottled(credentials);
    const isRight = this.#verdicts.get(this.#digestOf(credentials));
    if (isRight === false) throw new BrokerError('invalid_credentials');
    return isRight && this.#env.catalog.fold.users.find(credentials.name);
  }

  async #hash(credentials: Credentials, hasLeft: () => boolean): Promise<UserRecord> {
    if (hasLeft()) throw new BrokerError('timed_out', { detail: 'The client left before its password was checked.' });
    const digest = this.#digestOf(credentials);
    if (this.#verdicts.size >= verdictsMax) this.#verdicts.delete(this.#verdicts.keys().next().value!);
    try {
      const user = await this.#accounts.logIn({ ...credentials, isCaughtUp: true });
      this.#verdicts.set(digest, true);
      return user;
    } catch (error) {
      if (error instanceof BrokerError && error.code === 'invalid_credentials') this.#verdicts.set(digest, false);
      throw error;
    }
  }

  /** The key of a verdict. It changes when the user is created, disabled or gets a new password. */
  #digestOf({ name, password }: Credentials): string {
    const user = this.#env.catalog.fold.users.find(name);
    this.#key ??= this.#env.random(32);
    return createHmac('sha256', this.#key)
      .update(JSON.stringify([name, password, user?.passwordHash, user?.disabled]))
      .digest('base64');
  }
}
