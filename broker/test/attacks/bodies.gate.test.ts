import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withBrokerEdge } from '../rig/http/with-broker-edge.ts';
import { costlyBodies, ordinaryBody } from './costly-bodies.ts';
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
            ['queues', 'topics', 'subscriptions', 'cluster/nodes'].map((what) =>
              ann('GET', `/v1/${what}/${name}`),
            ),
          );
          if (found.some(({ status }) => status !== 404)) {
            return true;
          }
          const other = await as(name);
          await other('POST', '/v1/queues', { json: { name, shared: true } });
          await other('POST', '/v1/topics', { json: { name } });
          await other('PUT', `/v1/subscriptions/${name}`, { json: { filter: `${name}/#` } });
          const raw = `{"messages":[{"payload":{"${name}":{"admin":true}},"headers":{"${name}":"x"},"key":"${name}"}]}`;
          await other('POST', `/v1/queues/${name}/messages`, { raw });
          const { text } = await ann('GET', `/v1/queues/${name}/messages`);
          const isKept =
            text.includes(`"payload":{"${name}":{"admin":true}}`) &&
            text.includes(`"headers":{"${name}":"x"}`);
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
        {
          name,
          isAccepted: async () =>
            (await ann('POST', '/v1/queues', { json: { name } })).status < 400,
        },
        {
          name,
          isAccepted: async () =>
            (await ann('POST', '/v1/topics', { json: { name } })).status < 400,
        },
        {
          name,
          isAccepted: async () =>
            (
              await ann('PUT', `/v1/subscriptions/${encodeURIComponent(name)}`, {
                json: { filter: '#' },
              })
            ).status < 400,
        },
        {
          name,
          isAccepted: async () =>
            (await ann('POST', '/v1/users', { json: { username: name, password: 'long enough' } }))
              .status < 400,
        },
      ]),
    );
  }));

test('a large body that is deeply nested or has very many fields is refused as a client error', () =>
  withBrokerEdge(async ({ as }) => {
    const ann = await as('ann');
    await ann('POST', '/v1/queues', { json: { name: 'orders' } });
    for (const [name, raw] of Object.entries({ ordinaryBody, ...costlyBodies })) {
      const { status } = await ann('POST', '/v1/queues/orders/messages', { raw });
      assert.ok(status >= 400 && status < 500, `${name}: ${status}`);
    }
  }));

test.run();
