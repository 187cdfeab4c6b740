import { createPrivateKey, createPublicKey, generateKeyPairSync, hkdfSync } from 'node:crypto';
import { BrokerError } from '../core/broker-error.ts';
import type { SigningKeyRecord } from '../core/catalog/catalog-record.ts';
import type { AuthEnvironment, CatalogWriter } from './auth-environment.ts';

/** The only signature algorithm that a node uses or accepts. */
export const signingAlgorithm = 'EdDSA';

/** Creates the cluster's signing key if there is none. */
export async function ensureSigningKey({ catalog, clock, random }: AuthEnvironment): Promise<void> {
  if (catalog.fold.signingKeys().length > 0) return;
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  await catalog.append({
    signingKeyDefined: {
      id: Buffer.from(random(9)).toString('base64url'),
      algorithm: signingAlgorithm,
      privateKey: privateKey.export({ format: 'der', type: 'pkcs8' }),
      publicKey: publicKey.export({ format: 'der', type: 'spki' }),
      createdAt: clock.now(),
    },
  });
}

export function newestSigningKey(catalog: CatalogWriter): SigningKeyRecord {
  const key = catalog.fold.signingKeys().at(-1);
  if (key === undefined) throw noSigningKey();
  return key;
}

/** The key for deriving refresh secrets. It comes from the oldest signing key, so a new signing key ends no session. */
export function refreshKey(catalog: CatalogWriter): Uint8Array {
  const [oldest] = catalog.fold.signingKeys();
  if (oldest === undefined) throw noSigningKey();
  return new Uint8Array(hkdfSync('sha256', oldest.privateKey, '', 'chasqui refresh token', 32));
}

export const privateKeyPem = (key: SigningKeyRecord): string =>
  createPrivateKey({ key: Buffer.from(key.privateKey), format: 'der', type: 'pkcs8' })
    .export({ format: 'pem', type: 'pkcs8' })
    .toString();

export const publicKeyPem = (key: SigningKeyRecord): string =>
  createPublicKey({ key: Buffer.from(key.publicKey), format: 'der', type: 'spki' })
    .export({ format: 'pem', type: 'spki' })
    .toString();

export const noSigningKey = (): BrokerError =>
  new BrokerError('partition_unavailable', { detail: 'The cluster has no signing key yet.' });
