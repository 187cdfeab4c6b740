import { createHash, createHmac } from 'node:crypto';

/**
 * A refresh token is `<session id>.<secret>`. The catalog stores the SHA-256 of the secret.
 *
 * The first secret is random. Each later one is a MAC of the previous one, under a key that only the cluster has. A
 * token that is sent twice in the grace period (two windows, a lost answer, two nodes) therefore gets the same
 * successor. A thief cannot compute the successor.
 */
export interface RefreshToken {
  readonly sessionId: string;
  readonly secret: string;
}

const pattern = /^([A-Za-z0-9_-]{22})\.([A-Za-z0-9_-]{43})$/;

export function parseRefreshToken(text: string): RefreshToken | undefined {
  const [, sessionId, secret] = pattern.exec(text) ?? [];
  return sessionId !== undefined && secret !== undefined ? { sessionId, secret } : undefined;
}

export function formatRefreshToken({ sessionId, secret }: RefreshToken): string {
  return `${sessionId}.${secret}`;
}

export function hashSecret(secret: string): Uint8Array {
  return createHash('sha256').update(secret).digest();
}

export function nextSecret(key: Uint8Array, secret: string): string {
  return createHmac('sha256', key).update(secret).digest('base64url');
}
