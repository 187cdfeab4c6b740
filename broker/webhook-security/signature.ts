// Secrets and signatures as the Standard Webhooks specification defines them.
import { createHmac } from 'node:crypto';

const keyBytes = { min: 24, max: 64 };

/** Decodes one secret, or two with a space between them. Undefined if the text is anything else. */
export function parseSecrets(text: string): Buffer[] | undefined {
  const secrets = text.split(' ');
  const keys = secrets.map((secret) => Buffer.from(secret.slice('whsec_'.length), 'base64'));
  const isValid = (key: Buffer, index: number) =>
    secrets[index] === `whsec_${key.toString('base64')}` &&
    key.length >= keyBytes.min &&
    key.length <= keyBytes.max;
  return keys.length <= 2 && keys.every(isValid) ? keys : undefined;
}

/**
 * The headers that prove the origin of a request. It gets one signature for each secret. `now` is
 * in ms since 1970.
 */
export function signatureHeaders(
  secrets: string,
  id: string,
  now: number,
  body: Uint8Array,
): Record<string, string> {
  const timestamp = String(Math.floor(now / 1000));
  const sign = (key: Buffer) =>
    createHmac('sha256', key).update(`${id}.${timestamp}.`).update(body).digest('base64');
  const signatures = (parseSecrets(secrets) ?? []).map((key) => `v1,${sign(key)}`);
  return {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': signatures.join(' '),
  };
}
