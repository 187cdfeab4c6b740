import { createHmac, generateKeyPairSync, sign } from 'node:crypto';

const attacker = generateKeyPairSync('ed25519');
const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const decode = (segment = ''): Record<string, unknown> =>
  JSON.parse(Buffer.from(segment, 'base64url').toString());

const algorithms = [
  'none',
  'None',
  'NONE',
  'nOnE',
  '',
  'HS256',
  'HS512',
  'RS256',
  'ES256',
  'eddsa',
  'EdDSA',
  null,
  ['EdDSA'],
];

/** Header fields that point to a key. `undefined` keeps the cluster's own key id. */
const keyHints: readonly (object | undefined)[] = [
  undefined,
  { kid: undefined },
  { kid: '' },
  { kid: '../../../../dev/null' },
  { kid: "x' UNION SELECT 'secret" },
  { kid: '__proto__' },
  { kid: ['x'] },
  { jwk: attacker.publicKey.export({ format: 'jwk' }) },
  { jku: 'http://127.0.0.1:1/keys.json' },
  { x5u: 'http://127.0.0.1:1/key.pem' },
  { x5c: ['AA=='] },
  { crit: ['b64'], b64: false },
  { zip: 'DEF' },
];

/**
 * Builds tokens for another user from a valid token and public data. The cluster signed none of
 * them.
 */
export function* forgedTokens(
  good: string,
  publicKey: Uint8Array,
  victim: string,
): Generator<[name: string, token: string]> {
  const [head, body, signature = ''] = good.split('.');
  const claims = encode({ ...decode(body), sub: victim });
  const pem = `-----BEGIN PUBLIC KEY-----\n${Buffer.from(publicKey).toString('base64')}\n-----END PUBLIC KEY-----\n`;
  const signatures: Readonly<Record<string, (signed: string) => string>> = {
    'no signature': () => '',
    'the signature of the good token': () => signature,
    "the attacker's signature": (signed) =>
      sign(null, Buffer.from(signed), attacker.privateKey).toString('base64url'),
    'a MAC under the public key': (signed) =>
      createHmac('sha256', publicKey).update(signed).digest('base64url'),
    'a MAC under the public key as PEM': (signed) =>
      createHmac('sha256', pem).update(signed).digest('base64url'),
    'a MAC under nothing': (signed) => createHmac('sha256', '').update(signed).digest('base64url'),
  };
  for (const alg of algorithms) {
    for (const hint of keyHints) {
      const signed = `${encode({ ...decode(head), alg, ...hint })}.${claims}`;
      for (const [how, made] of Object.entries(signatures)) {
        yield [
          `alg ${JSON.stringify(alg)}, ${JSON.stringify(hint)}, ${how}`,
          `${signed}.${made(signed)}`,
        ];
      }
    }
  }
  const text = Buffer.from(body ?? '', 'base64url').toString();
  const twice = Buffer.from(text.replace(/\}$/, `,"sub":${JSON.stringify(victim)}}`)).toString(
    'base64url',
  );
  yield ['a claim twice', `${head}.${twice}.${signature}`];
  yield ['the good signature twice', `${head}.${claims}.${signature}.${signature}`];
  yield ['two tokens in one', `${good},${head}.${claims}.`];
}
