import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { withBrokerEdge } from '../rig/with-broker-edge.ts';
import { noneAccepted } from './none-accepted.ts';

const inherited = [
  '__proto__',
  'constructor',
  'prototype',
  'toString',
  'hasOwnProperty',
  'valueOf',
  '__defineGetter__',
];

test('names of Object.prototype properties work like any other name', () =>
  withBrokerEdge(async ({ as }) => {
    const ann = await as('ann');
    const before = Object.getOwnPropertyNames(Object.prototype).sort();
    await noneAccepted(
      'inherited names',
      inherited.map((name) => ({
        name,
        isAccepted: async () => {
          const found = await Promise.all(
            ['queues', 'topics', 'subscriptions', 'cluster/nodes'].map((what) => ann('GET', `/v1/${what}/${name}`)),
          );
          if (found.some(({ status }) => status !== 404)) return true;
          const other = await as(name);
          await other('POST', '/v1/queues', { json: { name } });
          await other('POST', '/v1/topics', { json: { name } });
          await other('PUT', `/v1/subscriptions/${name}`, { json: { filter: `${name}/#` } });
          const raw = `{"messages":[{"payload":{"${name}":{"admin":true}},"headers":{"${name}":"x"},"key":"${name}"}]}`;
          await other('POST', `/v1/queues/${name}/messages`, { raw });
          const { text } = await ann('GET', `/v1/queues/${name}/messages`);
          const isKept =
            text.includes(`"payload":{"${name}":{"admin":true}}`) && text.includes(`"headers":{"${name}":"x"}`);
          return !isKept || (await other('GET', '/v1/me')).body.admin !== false;
        },
      })),
    );
    assert.equal(Object.getOwnPropertyNames(Object.prototype).sort(), before);
    assert.is(({} as { admin?: unknown }).admin, undefined);
  }));

const strange = [
  '..',
  '.',
  '../users',
  '%2e%2e',
  '%2e%2e%2fusers',
  'a/b',
  'a%2fb',
  'a%00',
  'a\u200bb',
  'аdmin',
  'a b',
  "a'--",
  'a"',
  'a;',
  'x'.repeat(129),
];

test('a name that is a path, a statement or another one in disguise names nothing', () =>
  withBrokerEdge(async ({ as }) => {
    const ann = await as('ann');
    await noneAccepted(
      'strange names',
      strange.flatMap((name) => [
        { name, isAccepted: async () => (await ann('POST', '/v1/queues', { json: { name } })).status < 400 },
        { name, isAccepted: async () => (await ann('POST', '/v1/topics', { json: { name } })).status < 400 },
        {
          name,
          isAccepted: async () =>
            (await ann('PUT', `/v1/subscriptions/${encodeURIComponent(name)}`, { json: { filter: '#' } })).status < 400,
        },
        {
          name,
          isAccepted: async () =>
            (await ann('POST', '/v1/users', { json: { username: name, password: 'long enough' } })).status < 400,
        },
      ]),
    );
  }));

/** These bodies all have the same length. */
const bodyBytes = limits.batchBytesMax / 4;
const filled = (count: (bytes: number) => string): string => count(bodyBytes);
const ordinary = filled((bytes) => `{"messages":[{"payload":[${'"0123456",'.repeat(bytes / 10)}0]}]}`);
const hostileBodies: Readonly<Record<string, string>> = {
  'lists in lists': filled((bytes) => '['.repeat(bytes / 2) + ']'.repeat(bytes / 2)),
  'empty lists': filled((bytes) => `[${'[],'.repeat(bytes / 3)}0]`),
  'lists without end': filled((bytes) => '['.repeat(bytes)),
  'objects in objects': filled((bytes) => `${'{"a":'.repeat(bytes / 6)}1${'}'.repeat(bytes / 6)}`),
  'a payload of lists in lists': filled(
    (bytes) => `{"messages":[{"payload":${'['.repeat(bytes / 2)}${']'.repeat(bytes / 2)}}]}`,
  ),
  'many fields': filled(
    (bytes) => `{${Array.from({ length: bytes / 13 }, (_, n) => `"${String(n).padStart(8, 'k')}":1`)}}`,
  ),
  'fields whose names are numbers that share their low bits': filled(
    (bytes) => `{${Array.from({ length: bytes / 18 }, (_, n) => `"${(n + 1) * 2 ** 20 + 2 ** 33}":1`)}}`,
  ),
  'one field again and again': filled((bytes) => `{${'"a":1,'.repeat(bytes / 6)}"a":1}`),
  'a long number': filled((bytes) => '9'.repeat(bytes)),
  'a text of escapes': filled((bytes) => `"${'\\u0000'.repeat(bytes / 6)}"`),
};

test('no body costs much more than an ordinary one of its length, whatever is in it', () =>
  withBrokerEdge(async ({ as }) => {
    const ann = await as('ann');
    await ann('POST', '/v1/queues', { json: { name: 'orders' } });
    const time = async (raw: string): Promise<number> => {
      const began = performance.now();
      const { status } = await ann('POST', '/v1/queues/orders/messages', { raw });
      assert.ok(status >= 400 && status < 500, `${status}`);
      return performance.now() - began;
    };
    const fastest = async (raw: string) => Math.min(await time(raw), await time(raw), await time(raw));
    const usual = await fastest(ordinary);
    await noneAccepted(
      'bodies that are slow to read',
      Object.entries(hostileBodies).map(([name, raw]) => ({
        name,
        isAccepted: async () => {
          const ratio = (await fastest(raw)) / usual;
          console.log(`${name}: ${ratio.toFixed(1)} times an ordinary body`);
          return ratio > 15;
        },
      })),
    );
  }));

test.run();
