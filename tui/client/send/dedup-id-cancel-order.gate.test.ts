import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { messagePaths, queuePaths } from '../../../proto/http/paths.ts';
import { type ConnectOptions, connect } from '../browser.ts';
import type { Chasqui } from '../chasqui.ts';
import type { QueueClient } from '../resources/queue-client.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { problem } from '../test/scripted-node.ts';
import { seededRandom } from '../test/seeded-random.ts';
import { sendUntilOnSocket } from '../test/send-until-on-socket.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { nextTick } from '../transport/timers.ts';
import { DedupIdCancelOrder } from './dedup-id-cancel-order.ts';

const cancelPath = queuePaths.cancel('q');
const job = (dedupId: string, payload: unknown = dedupId) => ({ payload, dedupId });

const slowSchema = {
  '~standard': {
    version: 1,
    validate: (value: unknown) => nextTick().then(() => ({ value })),
  },
} as const;

type Interceptor = (pass: () => Promise<Response>) => Promise<Response>;

interface Rig {
  readonly client: Chasqui;
  readonly queue: QueueClient;
  /** The path of each request so far. */
  readonly paths: readonly string[];
  /** Handles the next request to a path. `pass` sends it to the node. */
  intercept(path: string, interceptor: Interceptor): void;
  /** Delays the next request to a path, until the returned function is called. */
  delay(path: string): () => void;
  /** The payloads in the queue, oldest first. */
  stored(): Promise<unknown[]>;
}

/** A unique queue on a real node, and a client whose requests the test controls. */
function withQueue(body: (rig: Rig) => Promise<void>, options?: Partial<ConnectOptions>) {
  return withNodeAndClient(async (admin, { url, adminToken }) => {
    await admin.queues.create({ name: 'q', dedupUntil: 'end' });

    const paths: string[] = [];
    const interceptors = new Map<string, Interceptor>();
    const controlledFetch: typeof fetch = (address, init) => {
      const { pathname } = new URL(String(address));
      const interceptor = interceptors.get(pathname);
      interceptors.delete(pathname);
      paths.push(pathname);

      const pass = () => fetch(address, init);
      return interceptor === undefined ? pass() : interceptor(pass);
    };
    await using client = await connect({
      nodes: url,
      refreshToken: adminToken,
      fetch: controlledFetch,
      backoff: { baseMs: 1, maxMs: 5 },
      ...options,
    });

    await body({
      client,
      queue: client.queue('q'),
      paths,
      intercept: (path, interceptor) => interceptors.set(path, interceptor),
      delay: (path) => {
        const { opened, open } = gate();
        interceptors.set(path, (pass) => opened.then(pass));
        return open;
      },
      stored: () => payloadsOf(admin.queue('q')),
    });
  });
}

async function payloadsOf(queue: QueueClient): Promise<unknown[]> {
  const payloads: unknown[] = [];
  for await (const { payload } of queue.search('')) {
    payloads.push(payload);
  }
  return payloads;
}

/** Makes random calls without awaiting them, and expects the results of calls in sequence. */
async function checkRandomCalls(client: Chasqui, seed: number): Promise<void> {
  const roll = seededRandom(seed);
  const pick = <T>(choices: readonly T[]) => choices[roll(choices.length)]!;
  const queue = client.queue('q');
  const checked = client.queue('q', { schema: slowSchema });
  const sends: ((dedupId: string, key: string) => Promise<unknown>)[] = [
    (id, key) => queue.send({ ...job(id), key }),
    (id) =>
      client
        .queue('q')
        .named<{ mail: unknown }>()
        .send({ ...job(id), name: 'mail' }),
    (id, key) => checked.send({ ...job(id), key }),
    (id, key) => queue.send({ ...job(id, new Blob(['1'])), key }),
    (id, key) => queue.send([{ payload: 0, key }, job(id)]),
    (id) => client.messages.send([{ queue: 'q', ...job(id) }]),
  ];
  const cancels = [
    (id: string) => queue.cancel(id),
    (id: string) => client.queues.cancelJob('q', id),
  ];

  const ids = ['a', 'b', 'c'].map((letter) => `${seed}/${letter}`);
  const unfinished = new Set<string>();
  const calls: Promise<unknown>[] = [];
  for (let step = 0; step < 60; step++) {
    const id = pick(ids);
    if (roll(10) < 6) {
      unfinished.add(id);
      calls.push(pick(sends)(id, pick(['k', 'l'])));
    } else {
      const expected = unfinished.delete(id) ? 1 : 0;
      const result = pick(cancels)(id);
      calls.push(result.then(({ cancelled }) => assert.is(cancelled.length, expected, `${step}`)));
    }
    if (roll(10) === 0) {
      await pick(calls);
    }
  }

  await Promise.all(calls);
  for (const id of ids) {
    assert.is((await queue.find(id))?.state === 'ready', unfinished.has(id), id);
  }
}

test('sends and cancels of an id that are not awaited take effect in their order, over fetch', () =>
  withQueue(({ client }) => checkRandomCalls(client, 1)));

test('sends and cancels of an id that are not awaited take effect in their order, on the socket', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q', dedupUntil: 'end' });
    await sendUntilOnSocket(client);
    for (const seed of [2, 3, 4]) {
      await checkRandomCalls(client, seed);
    }
  }));

test('only the sends with the id or the key of a waiting send stay behind it, and share a request', () =>
  withQueue(async ({ client, queue, delay, paths, stored }) => {
    await client.queues.create({ name: 'other', dedupUntil: 'end' });
    const passCancel = delay(cancelPath);
    const waiting = Promise.all([
      queue.cancel('x'),
      queue.send({ ...job('x'), key: 'k' }),
      queue.send({ payload: 'same key', key: 'k' }),
      queue.send({ ...job('y', 'replaced'), key: 'k' }),
      queue.send({ ...job('y'), key: 'l', replace: true }),
      queue.send({ payload: 'key of y', key: 'l' }),
    ]);

    await queue.send([{ payload: 'no key' }, { ...job('z'), key: 'm' }]);
    await client.queue('other').send({ ...job('x'), key: 'k' });
    await queue.cancel('z');
    assert.equal(await stored(), ['no key']);

    const before = paths.length;
    passCancel();
    await waiting;
    assert.equal(await stored(), ['no key', 'x', 'same key', 'y', 'key of y']);
    assert.equal(paths.slice(before), [messagePaths.all]);
  }));

test('a cancel waits for its own message of a list, and a refused message holds up no other', () =>
  withQueue(async ({ queue, delay, stored }) => {
    const passCancel = delay(cancelPath);
    const first = queue.cancel('x');
    const refused = { ...job('x'), key: 'k', priority: 99 };
    const list = rejection(queue.send([job('y'), refused, { payload: 'valid', key: 'k' }]));
    assert.is((await queue.cancel('y')).cancelled.length, 1);

    passCancel();
    await first;
    assert.is((await list).code, 'invalid_request');
    assert.equal(await stored(), ['valid']);
  }));

for (const [kind, options] of Object.entries({
  no: {},
  'an asynchronous': { schema: slowSchema },
})) {
  test(`a list with ${kind} schema keeps its order behind a cancel, and holds back its own keys`, () =>
    withQueue(async ({ client, queue, delay, stored }) => {
      const passCancel = delay(cancelPath);
      const calls = Promise.all([
        queue.cancel('a'),
        client.queue('q', options).send([job('a'), { payload: 'b', key: 'k' }, job('c')]),
        queue.send({ payload: 'key of b', key: 'k' }),
      ]);
      await queue.send({ payload: 'unrelated' });

      passCancel();
      await calls;
      const payloads = await stored();
      assert.equal(
        payloads.filter((one) => one !== 'key of b'),
        ['unrelated', 'a', 'b', 'c'],
      );
      assert.ok(payloads.indexOf('key of b') > payloads.indexOf('b'));
    }));
}

test('a long list behind a cancel leaves space for the send that this cancel waits for', () =>
  withQueue(
    async ({ client, queue, stored }) => {
      const rest = Array.from({ length: 50 }, (_, payload) => ({ payload }));

      await Promise.all([
        client.queue('q', { schema: slowSchema }).send([job('x', 'old')]),
        queue.cancel('x'),
        queue.send([job('x', 'new'), ...rest]),
      ]);

      assert.equal(await stored(), ['new', ...rest.map(({ payload }) => payload)]);
    },
    { unsentBytesMax: 4_000 },
  ));

test('a cancel waits until a request is stored, and not for its reply', () =>
  withQueue(async ({ queue }) => {
    const [end, , error] = await Promise.all([
      queue.send(job('x'), { wait: true }),
      queue.cancel('x'),
      rejection(queue.request(job('x'))),
      queue.cancel('x'),
    ]);

    assert.equal([end.state, error.code], ['dropped', 'not_acked']);
  }));

test('cancels by id and by prefix keep one order with the sends between them', () =>
  withQueue(async ({ queue, stored }) => {
    const [, byId, , byPrefix, , byIdAgain] = await Promise.all([
      queue.send(job('a/x', 1)),
      queue.cancel('a/x'),
      queue.send(job('a/x', 2)),
      queue.cancelPrefix('a/'),
      queue.send(job('a/x', 3)),
      queue.cancel('a/x'),
      queue.send({ ...job('a/x', 4), key: 'k' }),
      queue.send({ payload: 5, key: 'k' }),
    ]);

    assert.equal(
      [byId.cancelled.length, byPrefix.cancelled, byIdAgain.cancelled.length],
      [1, 1, 1],
    );
    assert.equal(await stored(), [4, 5]);
  }));

test('the order holds while a send and a cancel are retried', () =>
  withQueue(async ({ queue, intercept, stored }) => {
    const { status, body } = problem('too_many_requests');
    intercept(messagePaths.all, () => Promise.reject(new TypeError('fetch failed')));
    intercept(cancelPath, async () => Response.json(body, { status: status! }));

    await Promise.all([queue.send(job('x', 1)), queue.cancel('x'), queue.send(job('x', 2))]);
    assert.equal(await stored(), [2]);
  }));

test('a cancel whose response is lost is not repeated, so the later send stays', () =>
  withQueue(async ({ queue, intercept, stored }) => {
    intercept(cancelPath, (pass) => pass().then(() => Promise.reject(new TypeError('cut'))));

    const [, error] = await Promise.all([
      queue.send(job('x', 1)),
      rejection(queue.cancel('x')),
      queue.send(job('x', 2)),
    ]);
    assert.is(error.code, 'outcome_unknown');
    assert.equal(await stored(), [2]);
  }));

test('a waiting call ends at its timeout or its signal without effect, and the others keep their order', () =>
  withQueue(async ({ client, queue, delay, stored }) => {
    const passSend = delay(messagePaths.all);
    const aborter = new AbortController();
    const { signal } = aborter;
    const first = queue.send(job('x', 'first'));
    const givenUp = [
      queue.cancel('x', { timeoutMs: 1 }),
      queue.cancel('x', { signal }),
      queue.send(job('x', 'late'), { timeoutMs: 1 }),
      queue.send(job('x', 'aborted'), { signal }),
      client.messages.send([{ queue: 'q', ...job('x', 'late batch') }], { timeoutMs: 1 }),
    ].map((call) => call.catch((error) => error.code ?? error));
    const last = Promise.all([queue.cancel('x'), queue.send(job('x', 'last'))]);

    aborter.abort('aborted');
    const errors = await Promise.all(givenUp);
    assert.equal(errors, ['timed_out', 'aborted', 'timed_out', 'aborted', 'timed_out']);

    passSend();
    const [{ cancelled }] = await last;
    assert.equal(cancelled.length, 1);
    assert.equal(await stored(), ['last']);
    await first;
  }));

test('waiting sends fill the send buffer, and lists wait for space', () =>
  withQueue(
    async ({ queue, delay, stored }) => {
      const passCancel = delay(cancelPath);
      const calls = Promise.all([
        queue.cancel('x'),
        queue.send([job('x'), job('y', 1)]),
        queue.cancel('y'),
        queue.send([job('y', 2), job('z')]),
      ]);
      assert.is((await rejection(queue.send({ payload: 0 }))).code, 'limit_reached');

      passCancel();
      await calls;
      assert.equal(await stored(), ['x', 2, 'z']);
    },
    { unsentBytesMax: 1 },
  ));

test('closing waits for the open cancels and for the sends behind them', () =>
  withQueue(async ({ client, queue, stored }) => {
    const calls = Promise.all([
      queue.send(job('x', 1)),
      queue.cancel('x'),
      queue.send(job('x', 2)),
      queue.cancel('x'),
      queue.send(job('x', 3)),
      queue.send(job('y')),
      queue.cancel('y'),
    ]);
    await client.close();

    assert.equal(await stored(), [3]);
    await calls;
  }));

test('a cancel waits for an open send that thousands of ended sends have followed', async () => {
  const order = new DedupIdCancelOrder(60_000);
  const open = order.takeTurn('q', job('x'));
  for (let count = 0; count < 5_000; count++) {
    order.endTurn(order.takeTurn('q', job('x')));
  }

  let hasStarted = false;
  const cancelled = order.cancel('q', 'x', {}, async () => (hasStarted = true));
  await nextTick();
  assert.not.ok(hasStarted);

  order.endTurn(open);
  assert.ok(await cancelled);
});

test('long chains of one id and of one key start in order', async () => {
  const order = new DedupIdCancelOrder(60_000);
  const started: number[] = [];
  const count = 20_000;
  for (let at = 0; at < count; at += 2) {
    void order.cancel('q', at < count / 2 ? 'x' : 'y', {}, async () => {});
    for (const position of [at, at + 1]) {
      const turn = order.takeTurn('q', { key: 'k', dedupId: position === at ? 'x' : undefined })!;
      turn.wait!.waiting!.add(() => {
        started.push(position);
        order.endTurn(turn);
      });
    }
  }

  await waitUntil('all sends have started', () => started.length === count);
  assert.ok(started.every((position, index) => position === index));
  assert.is(order.takeTurn('q', { key: 'k' }), undefined);
});

test.run();
