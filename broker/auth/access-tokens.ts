import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hkdfSync,
  timingSafeEqual,
} from 'node:crypto';
import { createSigner, createVerifier } from 'fast-jwt';
import { loginDetails } from '../../proto/error-catalogue.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { SigningKeyRecord } from '../core/catalog/catalog-record.ts';
import type { AuthDependencies, CatalogWriter } from './auth-dependencies.ts';
import { mustNotBeExpired } from './check-token-expiry.ts';

/**
 * The content of an access token. It holds no permissions: they are looked up at each check, so
 * changes apply at once.
 */
export interface AccessClaims {
  readonly user: string;
  readonly sessionId: string;
  /** Milliseconds since 1970, rounded down to a whole second. */
  readonly expiresAt: number;
  /**
   * A fingerprint of the user's password hash, so that a password change ends the log-in. Set only
   * for sessions that are not stored.
   */
  readonly passwordMark?: string | undefined;
  /**
   * The signing key that vouches for these claims. Absent for a short token and for a connection
   * with a password.
   */
  readonly keyId?: string | undefined;
}

/** Whether a signing key has been replaced. False for claims that depend on no key. */
export const isKeyReplaced = (
  { state }: Pick<CatalogWriter, 'state'>,
  keyId: string | undefined,
): boolean => keyId !== undefined && !state.hasSigningKey(keyId);

export const keyReplacedError = (): BrokerError =>
  new BrokerError('invalid_token', {
    detail: 'The key that signed this token was replaced. Log in again, or create a new token.',
  });

type Payload = Readonly<Record<string, unknown>>;

const issuer = 'chasqui';
/** Longer tokens are refused unread. A real token has about 400 characters. */
const tokenLengthMax = 2048;
/** Size of the cache of verified tokens. A signature check takes 90 µs. */
const cachedTokens = 4096;

/**
 * Matches a short service token, for devices that cannot hold a JWT: `cq_`, the token's id, then
 * its secret. The broker stores only the secret's hash.
 */
const shortTokenPattern = /^cq_([\w-]{22})([\w-]{22})$/;

export const formatShortToken = (id: string, secret: string): string => `cq_${id}${secret}`;

/**
 * Whether a text looks like an access token. MQTT clients send passwords and tokens in the same
 * field.
 */
export const isToken = (text: string): boolean =>
  shortTokenPattern.test(text) || /^eyJ[\w-]+\.[\w-]+\.[\w-]{86}$/.test(text);

/** The id that a token claims to have. The claim is not verified. */
export function claimedTokenId(token: string): string | undefined {
  const id = shortTokenPattern.exec(token)?.[1] ?? jsonPart(token, 1).sid;
  return typeof id === 'string' ? id : undefined;
}

export function hashSecret(secret: string): Uint8Array {
  return createHash('sha256').update(secret).digest();
}

/**
 * Signs access tokens with the cluster's newest key. Verifies each token with the key that its
 * header names.
 */
export class AccessTokens {
  readonly #env: AuthDependencies;
  readonly #signers = new Map<string, (payload: object) => string>();
  readonly #verifiers = new Map<string, (token: string) => Payload>();
  /**
   * Tokens with a valid signature, oldest first. The library's own cache would hash the token at
   * each call.
   */
  readonly #verified = new Map<string, Payload>();

  constructor(env: AuthDependencies) {
    this.#env = env;
  }

  issue({ user, sessionId, expiresAt, passwordMark }: AccessClaims): string {
    const passwordClaim = passwordMark === undefined ? {} : { pwm: passwordMark };
    return this.#signer()({
      sub: user,
      sid: sessionId,
      exp: Math.floor(expiresAt / 1000),
      ...passwordClaim,
    });
  }

  /**
   * Checks signature, issuer, audience and time. @throws BrokerError `token_expired`,
   * `invalid_token`, or `catalog_unavailable` while the clocks disagree on the expiry
   */
  verify(token: string): AccessClaims {
    const claims = this.signedClaims(token);
    mustNotBeExpired(this.#env.clock, claims.expiresAt);
    return claims;
  }

  /**
   * Checks a token as `verify` does, but accepts an expired one. Its claims must give no access.
   * @throws BrokerError `invalid_token`
   */
  signedClaims(token: string): AccessClaims {
    if (token.length > tokenLengthMax) {
      throw new BrokerError('invalid_token');
    }
    const { sub, sid, exp, nbf, pwm, kid } =
      this.#verified.get(token) ?? this.#lookUpShort(token) ?? this.#checkSignature(token);
    const keyId = kid as string | undefined;
    // The caches outlive a key.
    if (isKeyReplaced(this.#env.catalog, keyId)) {
      throw keyReplacedError();
    }
    if (typeof sub !== 'string' || typeof sid !== 'string' || !Number.isSafeInteger(exp)) {
      throw new BrokerError('invalid_token');
    }
    const now = this.#env.clock.now();
    const expiresAt = (exp as number) * 1000;
    if (nbf !== undefined && !(typeof nbf === 'number' && nbf * 1000 <= now)) {
      throw new BrokerError('invalid_token');
    }
    return {
      user: sub,
      sessionId: sid,
      expiresAt,
      passwordMark: typeof pwm === 'string' ? pwm : undefined,
      keyId,
    };
  }

  /**
   * Whether a refused token could be valid once this node has the latest catalog. Another node may
   * have just created its key, session or user.
   */
  mayBeNew(token: string): boolean {
    if (shortTokenPattern.test(token)) {
      return true;
    }
    try {
      if (this.#env.catalog.state.hasSigningKey(keyIdOf(token))) {
        this.verify(token);
      }
      return token.length <= tokenLengthMax;
    } catch {
      return false;
    }
  }

  /**
   * Checks the secret of a short service token (`cq_…`) and returns its user, id and expiry as JWT
   * claims. Returns undefined for other tokens, and throws `invalid_token` for a wrong or revoked
   * one.
   */
  #lookUpShort(token: string): Payload | undefined {
    const [, sid, secret] = shortTokenPattern.exec(token) ?? [];
    if (sid === undefined) {
      return undefined;
    }
    const session = this.#env.catalog.state.sessions.get(sid);
    if (!session?.token || !timingSafeEqual(hashSecret(secret!), session.refreshHash)) {
      throw new BrokerError('invalid_token', {
        detail: 'This token is unknown here: it was revoked, or it belongs to another store.',
      });
    }
    return { sub: session.user, sid, exp: session.expiresAt / 1000 };
  }

  #checkSignature(token: string): Payload {
    const kid = keyIdOf(token);
    if (!this.#env.catalog.state.hasSigningKey(kid) && this.#namesOtherCluster(token)) {
      throw new BrokerError('invalid_token', { detail: loginDetails.otherStore });
    }

    const verifier = this.#verifier(kid);
    try {
      const payload = { ...verifier(token), kid };
      if (this.#verified.size >= cachedTokens) {
        this.#verified.delete(this.#verified.keys().next().value!);
      }
      this.#verified.set(token, payload);
      return payload;
    } catch (cause) {
      throw new BrokerError('invalid_token', { cause });
    }
  }

  /** Whether a token claims to be for another cluster. The claim is not verified. */
  #namesOtherCluster(token: string): boolean {
    const { aud } = jsonPart(token, 1);
    const own = this.#env.catalog.state.cluster?.id;
    return typeof aud === 'string' && own !== undefined && aud !== own;
  }

  #signer(): (payload: object) => string {
    const key = this.#env.catalog.state.signingKeys().at(-1);
    if (key === undefined) {
      throw noSigningKey();
    }
    const known = this.#signers.get(key.id);
    if (known) {
      return known;
    }
    const signer = createSigner({
      key: privateKeyPem(key),
      algorithm: signingAlgorithm,
      kid: key.id,
      iss: issuer,
      aud: this.#audience(),
      noTimestamp: true, // The library would use the system clock, not the node's.
    });
    this.#signers.set(key.id, signer);
    return signer;
  }

  #verifier(keyId: string): (token: string) => Payload {
    const known = this.#verifiers.get(keyId);
    if (known) {
      return known;
    }
    const key = this.#env.catalog.state.signingKeys().find(({ id }) => id === keyId);
    if (key === undefined) {
      throw keyReplacedError();
    }
    if (key.algorithm !== signingAlgorithm) {
      throw new BrokerError('invalid_token');
    }
    const verifier = createVerifier({
      key: publicKeyPem(key),
      algorithms: [signingAlgorithm],
      allowedIss: issuer,
      allowedAud: this.#audience(),
      requiredClaims: ['iss', 'aud', 'sub', 'sid', 'exp'],
      // `verify` checks the times against the node's clock. The cache then holds only signature
      // results.
      ignoreExpiration: true,
      ignoreNotBefore: true,
    });
    this.#verifiers.set(keyId, verifier);
    return verifier;
  }

  /**
   * The JWT audience of access tokens. It is the cluster id, so that no other cluster accepts them.
   */
  #audience(): string {
    const { cluster } = this.#env.catalog.state;
    if (cluster === undefined) {
      throw noSigningKey();
    }
    return cluster.id;
  }
}

/** The key id that the token's header names; throws `invalid_token` when there is none. */
function keyIdOf(token: string): string {
  const { kid } = jsonPart(token, 0);
  if (typeof kid === 'string') {
    return kid;
  }
  throw new BrokerError('invalid_token');
}

/** The unverified header (0) or payload (1) of a JWT. It is empty if it is not JSON. */
function jsonPart(token: string, index: 0 | 1): Payload {
  try {
    const text = Buffer.from(token.split('.')[index] ?? '', 'base64url').toString();
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

/** The only signature algorithm that a node uses or accepts. */
const signingAlgorithm = 'EdDSA';

/**
 * Creates a signing key. With `replaces`, the id of the key in use, the new key becomes the only
 * one.
 */
export async function createSigningKey(
  { catalog, clock, random }: AuthDependencies,
  replaces?: string,
): Promise<void> {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  await catalog.append({
    signingKeyDefined: {
      id: Buffer.from(random(9)).toString('base64url'),
      algorithm: signingAlgorithm,
      privateKey: privateKey.export({ format: 'der', type: 'pkcs8' }),
      publicKey: publicKey.export({ format: 'der', type: 'spki' }),
      createdAt: clock.now(),
      ...(replaces && { replaces }),
    },
  });
}

/** The key from which rotated refresh tokens are derived. */
export const refreshKey = (catalog: CatalogWriter): Uint8Array =>
  derivedKey(catalog, 'chasqui refresh token');

/** The id of the signing key that `derivedKey` uses. It changes only when the key is replaced. */
export const keyIdInUse = ({ state }: CatalogWriter): string | undefined =>
  state.signingKeys()[0]?.id;

/** A secret key for one purpose, the same at every node of the cluster. */
export function derivedKey(catalog: CatalogWriter, purpose: string): Uint8Array {
  // The oldest signing key is used, because nodes of a new cluster may each add one.
  const [oldest] = catalog.state.signingKeys();
  if (oldest === undefined) {
    throw noSigningKey();
  }
  return new Uint8Array(hkdfSync('sha256', oldest.privateKey, '', purpose, 32));
}

const privateKeyPem = (key: SigningKeyRecord): string =>
  createPrivateKey({ key: Buffer.from(key.privateKey), format: 'der', type: 'pkcs8' })
    .export({ format: 'pem', type: 'pkcs8' })
    .toString();

const publicKeyPem = (key: SigningKeyRecord): string =>
  createPublicKey({ key: Buffer.from(key.publicKey), format: 'der', type: 'spki' })
    .export({ format: 'pem', type: 'spki' })
    .toString();

const noSigningKey = (): BrokerError =>
  new BrokerError('partition_unavailable', { detail: 'The cluster has no signing key yet.' });
