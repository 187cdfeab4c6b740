import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../core/broker-error.ts';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import type { Router } from './router-interface.ts';

const ann = { user: 'ann', admin: false };
const { signal } = new AbortController();
const good = { queue: 'orders', payload: Buffer.from('1'), contentType: 'application/json' };

/** Passes any value, as plain JavaScript can. */
const untyped = (value: unknown) => value as never;

function withQueue(use: (router: Router) => Promise<void>): Promise<void> {
  return withRuntime(async ({ router, failures }) => {
    await router.createQueue(ann, 'orders', {});
    await use(router);
    assert.equal(failures, []);
  });
}

async function assertRefused(call: Promise<unknown>, expected: string): Promise<void> {
  const error = await call.catch((thrown) => thrown);
  assert.instance(error, BrokerError, `${expected}: ${error}`);
  const { code, detail } = error as BrokerError;
  assert.match(`${code} ${detail}`, expected);
}

const header = (name: unknown, value: unknown = 'x') => ({ name, value });
const badFields = {
  payload: [
    ...['{not json', '1,"publishedBy":"admin"', '', '\ufeff1'].map((text) => Buffer.from(text)),
    Buffer.from(`${'['.repeat(1001)}${']'.repeat(1001)}`),
    Uint8Array.of(0x22, 0xff, 0x22),
    '1',
    { a: 1 },
    undefined,
  ],
  headers: [
    { 'x-trace': '1' },
    null,
    [null],
    [['a', 'b']],
    [header('a', 1)],
    [header('a\n')],
    [header('a'), header('a')],
    [header('a', 'x'.repeat(8192))],
    Array.from({ length: 33 }, (_, index) => header(`h${index}`)),
  ],
  contentType: ['json', 'a/b\r\nX: y', 7, `a/${'b'.repeat(127)}`],
  key: [7, null, 'é'.repeat(129), '\ud800'],
  dedupId: [7, 'x'.repeat(129)],
  dueAt: [Number.NaN, -1, 1.5, '1', 1e16, new Date(0)],
  ttlMs: [-1, Number.POSITIVE_INFINITY, '5'],
  partition: [0, '1'],
  sequence: [1],
  queue: [7, null],
};

for (const [field, values] of Object.entries(badFields)) {
  test(`a message with an invalid ${field} refuses its whole batch`, () =>
    withQueue(async (router) => {
      for (const value of values) {
        const batch = untyped([good, { ...good, [field]: value }]);
        await assertRefused(router.send(ann, batch, {}), `invalid_request messages/1/${field} `);
      }
      assert.is((await router.getQueue(ann, 'orders')).counts.accepted, 0);
    }));
}

test('a batch has the size limits and the identity rules of REST', () =>
  withQueue(async (router) => {
    const send = (messages: unknown, identity = {}) =>
      router.send(ann, untyped(messages), identity);
    await assertRefused(send(Array(501).fill(good)), 'batch_too_large');
    await assertRefused(
      send(Array(9).fill({ queue: 'orders', payload: Buffer.alloc(2 ** 20) })),
      'batch_too_large',
    );
    await assertRefused(send(good), 'messages is not a list');
    await assertRefused(send([null]), 'messages/0/payload');
    await assertRefused(send([good], { producerId: 7 }), 'producerId is not text');
    await assertRefused(send([good], { idempotencyKey: 'é' }), 'idempotencyKey is not');
  }));

test('a payload that its sender overwrites after the call arrives unchanged', () =>
  withQueue(async (router) => {
    const payload = Buffer.from('[1]');
    const receiving = router.queues.receive(ann, 'orders', untyped({ waitMs: 1000 }), signal);
    // The unknown queue makes the router catch up first, so the batch is encoded after the call
    // returns.
    const unknown = { ...good, queue: 'unknown' };
    const sending = router.send(ann, untyped([{ ...good, payload }, unknown]), {});
    payload.fill('{');
    await sending;
    assert.is(Buffer.from((await receiving)[0]!.payload).toString(), '[1]');
  }));

test('nothing is created under a name that REST cannot address', () =>
  withQueue(async (router) => {
    for (const name of ['a b', '', '..', 'a/b', 'a\n', 'x'.repeat(129), 7, undefined].map(
      untyped,
    )) {
      await assertRefused(router.createQueue(ann, name, {}), 'invalid_name');
      await assertRefused(router.topics.create(ann, name, {}), 'invalid_name');
      await assertRefused(router.subscriptions.put(ann, name, { filter: '#' }, {}), 'invalid_name');
    }
  }));

test('invalid options are refused by name, and undefined ones keep their default', () =>
  withQueue(async (router) => {
    const { topics, subscriptions } = router;
    await topics.create(ann, 'shop', {});
    await subscriptions.put(ann, 'all', { filter: '#' }, {});
    for (const options of [
      { ttlMs: -1 },
      { ttlMs: '5' },
      { private: 'no' },
      { colour: 1 },
      { description: '\ud800' },
    ].map(untyped)) {
      const expected = `invalid_request ${Object.keys(options)[0]} `;
      await assertRefused(router.createQueue(ann, 'new', options), expected);
      await assertRefused(router.updateQueue(ann, 'orders', options), expected);
      await assertRefused(topics.create(ann, 'new', options), expected);
      await assertRefused(topics.update(ann, 'shop', options), expected);
      await assertRefused(subscriptions.put(ann, 'new', { filter: '#' }, options), expected);
      await assertRefused(subscriptions.update(ann, 'all', options), expected);
    }
    await assertRefused(
      topics.update(ann, 'shop', untyped({ private: true })),
      'private is not a known field',
    );
    assert.is(
      (await router.createQueue(ann, 'new', untyped({ maxAttempts: undefined }))).options
        .maxAttempts,
      5,
    );
  }));

test('a subscription neither starts at nor seeks to an invalid position', () =>
  withQueue(async ({ subscriptions }) => {
    await subscriptions.put(ann, 'all', { filter: '#' }, {});
    for (const start of [
      'first',
      { time: Number.NaN },
      { time: '1' },
      { offsets: { 1: -1 } },
      {},
    ].map(untyped)) {
      await assertRefused(
        subscriptions.put(ann, 'new', { filter: '#', start }, {}),
        'invalid_start',
      );
      await assertRefused(subscriptions.seek(ann, 'all', start), 'invalid_start');
    }
  }));

test('invalid arguments of receive, settle, purge and redrive leave the message alone', () =>
  withQueue(async (router) => {
    const { queues } = router;
    await router.send(ann, untyped([good]), {});
    for (const request of [
      { max: 0 },
      { waitMs: Number.NaN },
      { leaseMs: 1e18 },
      { consumer: 7 },
    ].map(untyped)) {
      await assertRefused(
        queues.receive(ann, 'orders', request, signal),
        `invalid_request ${Object.keys(request)}`,
      );
    }
    const { lease } = (await queues.receive(ann, 'orders', untyped({}), signal))[0]!;
    const settle = (request: object) => queues.settle(ann, 'orders', untyped(request));
    await assertRefused(settle({ ack: lease }), 'ack is not a list');
    await assertRefused(settle({ nack: [{ lease, delayMs: Number.NaN }] }), 'nack/0/delayMs');
    await assertRefused(settle({ nack: [{ lease, error: new Error('failed') }] }), 'nack/0/error');
    await assertRefused(
      settle({ reject: [{ lease, reason: 'é'.repeat(513) }] }),
      'reject/0/reason',
    );
    await assertRefused(settle({ extend: [{ lease, leaseMs: -1 }] }), 'extend/0/leaseMs');
    await assertRefused(queues.purge(ann, 'orders', untyped('ded')), 'scope');
    await assertRefused(queues.redrive(ann, 'orders', untyped('1-1')), 'ids');
    assert.equal(await settle({ ack: [lease] }), [{ outcome: 'acked' }]);
  }));

test.run();
