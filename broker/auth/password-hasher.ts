import { argon2, createHash, pbkdf2, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { limits } from '../../proto/limits.ts';
import { wrappedHashPrefix } from '../../proto/shared/text/mosquitto-hash.ts';
import { assert } from '../core/assert.ts';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';

export interface HashCost {
  readonly memoryKib: number;
  readonly passes: number;
  readonly parallelism: number;
}

/** Hashes a password into 32 bytes. */
export type DeriveKey = (
  password: Uint8Array,
  salt: Uint8Array,
  cost: HashCost,
) => Promise<Uint8Array>;

/**
 * The argon2id cost that OWASP recommends: 50 to 90 ms on one core. It uses no more memory than
 * that, because two hashes at a time share the process with the broker.
 */
const defaultCost: HashCost = { memoryKib: 19 * 1024, passes: 2, parallelism: 1 };
const saltBytes = 16;
const keyBytes = 32;
/**
 * Concurrency and queue limits of password hashing. The last job of a full queue finishes after
 * about 1.5 s.
 */
const bounds = { atOnce: 2, waitingMax: 32, waitingPerCallerMax: 16 };
/**
 * The shared caller name under which new passwords queue for hashing, so together they get one
 * caller's quota.
 */
const newPasswords = 'new passwords';

/** One log-in attempt. */
export interface LogInAttempt {
  /** The client's network. */
  readonly from: string;
  /**
   * Runs just before the password is hashed. Throws if the client was throttled while it waited.
   */
  readonly check: () => void;
}

const deriveAsync = promisify(argon2);
const pbkdf2Async = promisify(pbkdf2);

export const argon2id: DeriveKey = (message, nonce, { memoryKib, passes, parallelism }) =>
  deriveAsync('argon2id', {
    message,
    nonce,
    memory: memoryKib,
    passes,
    parallelism,
    tagLength: keyBytes,
  });

export function fitsPasswordLimits(password: string): boolean {
  const bytes = Buffer.byteLength(password);
  return bytes >= limits.passwordBytesMin && bytes <= limits.passwordBytesMax;
}

/**
 * Hashes passwords with argon2id, at most two at a time; beyond a short queue it refuses with
 * `too_many_requests`.
 */
export class PasswordHasher {
  readonly #derive: DeriveKey;
  readonly #cost: HashCost;
  readonly #random: (size: number) => Uint8Array;
  readonly #work = new ConcurrencyLimiter(bounds);
  /** A random hash for unknown users. Checking it takes the usual time, and no password matches. */
  readonly #nobody: string;

  constructor(random: (size: number) => Uint8Array, derive: DeriveKey, cost = defaultCost) {
    this.#cost = cost;
    this.#random = random;
    this.#derive = derive;
    this.#nobody = formatPhc({ cost, salt: random(saltBytes), key: random(keyBytes) });
  }

  /** Returns the password's hash as a PHC string. */
  hash(password: string): Promise<string> {
    return this.#hashBytes(bytesOf(password));
  }

  /**
   * Hashes the digest of a valid Mosquitto hash, so that a stolen store holds no hash that is quick
   * to guess.
   */
  async wrap(mosquittoHash: string): Promise<string> {
    const at = mosquittoHash.lastIndexOf('$');
    const phc = await this.#hashBytes(Buffer.from(mosquittoHash.slice(at + 1), 'base64'));
    return wrappedHashPrefix + mosquittoHash.slice(0, at) + phc;
  }

  async #hashBytes(bytes: Uint8Array): Promise<string> {
    const salt = this.#random(saltBytes);
    const key = await this.#work.run(newPasswords, () => this.#derive(bytes, salt, this.#cost));
    return formatPhc({ cost: this.#cost, salt, key });
  }

  /**
   * Whether the password matches the PHC string. An unknown or deleted user has none: that takes as
   * long, and never matches.
   */
  async matches(
    password: string,
    phc: string | undefined,
    { from, check }: LogInAttempt,
  ): Promise<boolean> {
    const [, recipe, own = phc || this.#nobody] = wrappedPattern.exec(phc ?? '') ?? [];
    const stored = parsePhc(own);
    const key = await this.#work.run(from, async () => {
      check();
      const bytes =
        recipe === undefined ? bytesOf(password) : await mosquittoDigest(password, recipe);
      return this.#derive(bytes, stored.salt, stored.cost);
    });
    return timingSafeEqual(key, stored.key) && Boolean(phc);
  }
}

/** Normalizes the password, because keyboards compose accented letters in different ways. */
const bytesOf = (password: string) => Buffer.from(password.normalize('NFC'));

const wrappedPattern = new RegExp(`^\\${wrappedHashPrefix}\\$(.+)(\\$argon2id\\$.+)$`);

/** Computes a password's digest as Mosquitto does. `recipe` is `6$SALT` or `7$ITERATIONS$SALT`. */
async function mosquittoDigest(password: string, recipe: string): Promise<Uint8Array> {
  const parts = recipe.split('$');
  const salt = Buffer.from(parts.at(-1)!, 'base64');
  if (parts[0] === '6') {
    return createHash('sha512').update(password).update(salt).digest();
  }
  return pbkdf2Async(password, salt, Number(parts[1]), 64, 'sha512');
}

interface PhcParts {
  readonly cost: HashCost;
  readonly salt: Uint8Array;
  readonly key: Uint8Array;
}

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64').replaceAll('=', '');

function formatPhc({ cost: { memoryKib, passes, parallelism }, salt, key }: PhcParts): string {
  return `$argon2id$v=19$m=${memoryKib},t=${passes},p=${parallelism}$${base64(salt)}$${base64(key)}`;
}

const phcPattern =
  /^\$argon2id\$v=19\$m=(\d+),t=(\d+),p=(\d+)\$([A-Za-z0-9+/]+)\$([A-Za-z0-9+/]+)$/;

function parsePhc(phc: string): PhcParts {
  const match = phcPattern.exec(phc);
  assert(match !== null, 'a password hash in the catalog is no PHC string of argon2id');
  const [memoryKib, passes, parallelism] = match.slice(1, 4).map(Number) as [
    number,
    number,
    number,
  ];
  const [salt, key] = match.slice(4).map((text) => Buffer.from(text, 'base64')) as [Buffer, Buffer];
  return { cost: { memoryKib, passes, parallelism }, salt, key };
}
