import { createServer, request as httpRequest } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { FaultyStorage } from '../../../broker/runtime/test/faulty-storage.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { registerUser } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { testNodeSettings, withNode } from '../../../broker/test/rig/with-node.ts';
import { type Chasqui, type ChasquiError, connect, type QueueClient, Reject } from '../client.ts';
import { withClock } from '../test/with-clock.ts';

interface Rig {
  readonly client: Chasqui;
  readonly jobs: QueueClient;
  readonly address: string;
  readonly token: string;
}

const withJobs = (body: (rig: Rig) => Promise<void>, settings = {}) =>
  withNode({ store: 'memory:', ...settings }, async ({ address, token }) => {
    await using client = await connect({ nodes: address, token });
    await client.queues.create({ name: 'jobs' });
    await body({ client, jobs: client.queue('jobs'), address, token });
  });

const errorOf = (call: Promise<unknown>): Promise<ChasquiError> =>
  call.then(
    () => assert.unreachable('the call must fail') as never,
    (error) => error,
  );

/**
 * Runs `body` with a proxy that responds with 504 after `timeoutMs`, and counts its connections and
 * timeouts.
 */
async function withProxy(
  to: string,
  timeoutMs: number,
  body: (url: string, counts: Record<'connections' | 'timeouts', number>) => Promise<void>,
) {
  const counts = { connections: 0, timeouts: 0 };
  const proxy = createServer((request, response) => {
    const { method, headers, url } = request;
    const timeout = url?.endsWith('/ends') ? timeoutMs : 60_000;
    const upstream = httpRequest(to + url, { method, headers, timeout }, (upstreamResponse) => {
      upstreamResponse.pipe(
        response.writeHead(upstreamResponse.statusCode!, upstreamResponse.headers),
      );
    });
    request.pipe(upstream.on('error', () => response.headersSent || response.writeHead(504).end()));
    upstream.on('timeout', () => {
      counts.timeouts++;
      upstream.destroy();
    });
  });
  proxy.on('connection', () => counts.connections++);
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  try {
    await body(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, counts);
  } finally {
    proxy.close().closeAllConnections();
  }
}

test("a request returns the worker's return value, and fails with the reason of a dead letter", () =>
  withJobs(async ({ jobs }) => {
    const responses: Record<string, unknown> = {
      json: { n: 1 },
      text: 'ñ',
      bytes: Buffer.of(255),
      null: null,
    };
    const handle = (kind: string) =>
      kind === 'bad' ? Promise.reject(new Reject('no such kind')) : responses[kind];
    void jobs.work((message) => handle(message.json()), { results: true });
    for (const kind of [...Object.keys(responses), 'nothing']) {
      assert.equal(await jobs.request({ payload: kind }), responses[kind]);
    }
    const { code, message } = await errorOf(jobs.request({ payload: 'bad' }));
    assert.equal(
      [code, message],
      ['not_acked', 'The request is a dead letter (rejected): no such kind'],
    );
  }));

test('without `results`, a return value is not stored, however large or strange it is', () =>
  withJobs(async ({ jobs }) => {
    const values = ['secret', 'x'.repeat(1e6), 1n, new Map([[1, 2]])];
    void jobs.work((message) => values[message.json<number>()]);
    const ends = await jobs.send(
      [0, 1, 2, 3].map((payload) => ({ payload })),
      { wait: true },
    );
    assert.equal(
      ends.map(({ state, result, copies }) => [state, result, copies]),
      values.map(() => ['acked', undefined, 1]),
    );
  }));

test('with `results`, a value that cannot be stored makes a dead letter, and the work is not repeated', () =>
  withJobs(async ({ jobs }) => {
    const values = ['x'.repeat(1e5), { total: Number.NaN }];
    const reported: string[] = [];
    const onError = (error: unknown) => reported.push((error as ChasquiError).code);
    void jobs.work((message) => values[message.json<number>()], { results: true, onError });
    const ends = await jobs.send([{ payload: 0 }, { payload: 1 }], { wait: true });
    for (const { state, error } of ends) {
      assert.match(`${state}: ${error}`, 'dead: The work is done, but its result is');
    }
    await waitUntil('both errors are reported', () => reported.length === 2);
    assert.equal(reported, ['result_too_large', 'invalid_request']);
  }));

test('a worker with `results` refuses a subscription, and gives its message back', () =>
  withJobs(async ({ client }) => {
    await client.topics.create({ name: 'news' });
    const all = client.subscription('all');
    await all.put({ filter: 'news' });
    await client.topic('news').publish('', { payload: 1 });
    assert.match((await errorOf(all.work(() => 1, { results: true }))).message, 'queues only');
    assert.is((await all.info()).counts.ready, 1);
  }));

test('a request that timed out expires, so no worker starts on it later', () =>
  withJobs(async ({ client, jobs }) => {
    const { id } = await jobs.send({ payload: 0 });
    assert.is((await errorOf(client.messages.ended(id, { timeoutMs: 1 }))).code, 'timed_out');
    // On a busy machine, a request may time out before it is sent.
    await waitUntil('a request has expired', async () => {
      await errorOf(jobs.request({ payload: 1 }, { timeoutMs: 300 }));
      return (await jobs.info()).counts.expired > 0;
    });
  }));

test('a wait ends with its signal or its client, and a wrong id fails no other wait', () =>
  withJobs(async ({ client, jobs }) => {
    const { id, partition } = await jobs.send({ payload: 1 });
    const stop = new AbortController();
    const cancelled = errorOf(client.messages.ended(id, { signal: stop.signal }));
    const closed = errorOf(client.messages.ended(id));
    assert.is((await errorOf(client.messages.ended('7'))).code, 'invalid_message_id');
    assert.is((await errorOf(client.messages.ended(`${partition}-999`))).code, 'message_not_found');
    stop.abort('enough');
    assert.is(await cancelled, 'enough');
    await client.close();
    assert.is((await closed).message, 'This client is closed.');
  }));

test('a thousand requests share a few connections, and a pending one holds up no other', () =>
  withClock(() =>
    withJobs(({ jobs, address, token }) =>
      withProxy(address, 60_000, async (url, counts) => {
        void jobs.work((message) => message.json<number>() * 2, { results: true, concurrency: 50 });
        await using caller = await connect({ nodes: url, token, learnNodes: false });
        const doubler = caller.queue('jobs');
        doubler.send({ payload: 0, delayMs: 3_600_000 }, { wait: true }).catch(() => {});
        const double = (payload: number) => doubler.request({ payload }, { timeoutMs: 300_000 });
        await double(0);
        // The clock stands still, so a request that waited for the open long-poll would never end.
        for (let n = 0; n < 20; n++) {
          assert.is(await double(n), n * 2);
        }
        const numbers = Array.from({ length: 1_000 }, (_, n) => n);
        const doubled = await Promise.all(numbers.map(double));
        assert.equal(
          doubled,
          numbers.map((n) => n * 2),
        );
        assert.ok(
          counts.connections > 1 && counts.connections <= 11,
          `${counts.connections} connections`,
        );
      }),
    ),
  ));

test("a wait outlives a proxy's timeout", () =>
  withJobs(({ jobs, address, token }) =>
    withProxy(address, 100, async (url, counts) => {
      await using caller = await connect({ nodes: url, token, learnNodes: false });
      const waiting = caller.queue('jobs').send({ payload: 1 }, { wait: true });
      await waitUntil('the proxy has cut off the call', () => counts.timeouts > 0);
      const [message] = await jobs.receiveBatch();
      await message!.ack({ result: 'done', contentType: 'text/plain' });
      assert.is((await waiting).result, 'done');
    }),
  ));

test('a nearly full disk takes plain acks but no results, and a worker waits for space without repeating its work', () =>
  withTemporaryDirectory(async (data) => {
    const storage = new FaultyStorage();
    const node = await startNode(testNodeSettings(data, { store: 'memory:' }), storage);
    try {
      const nodes = node.addresses[0]!;
      await using client = await connect({ nodes, token: await registerUser(nodes) });
      await client.queues.create({ name: 'jobs' });
      const jobs = client.queue('jobs');
      const [plain, withResult, stopped] = await jobs.send([
        { payload: 0 },
        { payload: 1 },
        { payload: 2 },
      ]);
      storage.freeBytes = 1_000_000;
      await waitUntil('the disk is full', async () => (await client.cluster()).storage.full);
      const handled: unknown[] = [];
      const errors: string[] = [];
      const onError = (error: unknown) => errors.push((error as ChasquiError).code);
      const work = (signal?: AbortSignal) =>
        jobs.work((message) => (handled.push(message.json()) > 1 ? 'done' : undefined), {
          results: true,
          onError,
          signal,
        });
      void work();
      await waitUntil('a result is refused', () => errors.length === 1);
      assert.is((await client.messages.ended(plain!.id)).state, 'acked');

      const stop = new AbortController();
      const second = work(stop.signal);
      await waitUntil('the second worker is refused', () => errors.length === 2);
      stop.abort();
      await second;
      const [released] = await jobs.receiveBatch();
      assert.equal([released!.id, released!.attempt], [stopped!.id, 1]);

      storage.freeBytes = undefined;
      assert.is((await client.messages.ended(withResult!.id)).result, 'done');
      assert.equal([handled.join(), errors.join()], ['0,1,2', 'storage_full,storage_full']);
    } finally {
      await node.close();
    }
  }));

test.run();
