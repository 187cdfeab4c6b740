import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect as connectInBrowser } from './browser.ts';
import { type Chasqui, connect } from './client.ts';
import { rejection } from './test/rejection.ts';
import { withEnvironment } from './test/with-environment.ts';
import { withNodeAndClient } from './test/with-node.ts';

/** An argument as a program in JavaScript may give it. */
const any = (value: unknown) => value as never;
const aborted = AbortSignal.abort();

const message = { payload: 1 };

/** Runs an action with a client that counts its requests, and checks that it has sent none. */
async function withoutRequests(action: (client: Chasqui) => Promise<void>): Promise<void> {
  let requests = 0;
  const fetch = async () => {
    requests += 1;
    return Response.json({});
  };
  await using client = await connectInBrowser({ nodes: 'http://127.0.0.1:1', token: 't', fetch });
  await action(client);
  assert.is(requests, 0);
}

async function assertRefusals(calls: [() => unknown, string][]): Promise<void> {
  for (const [call, advice] of calls) {
    const error = await rejection((async () => call())());
    assert.is(error.code, 'invalid_request', String(call));
    assert.match(error.message, advice);
  }
}

test('an option in the wrong place is refused with the correct call, and nothing is sent', () =>
  withoutRequests((client) => {
    const queue = client.queue('q');
    const topic = client.topic('t');
    const { queues } = client;
    const delay = any({ delayMs: 3_600_000 });
    return assertRefusals([
      [() => queue.send(message, delay), 'Write send({ payload, delayMs }).'],
      [() => queue.send([message], any({ name: 'a' })), 'Write send({ payload, name }).'],
      [() => queue.request(message, delay), 'Write request({ payload, delayMs }).'],
      [() => queue.send(message, any(aborted)), 'AbortSignal in place of its options. Write send('],
      [() => queue.send(message, any(0)), 'a number in place of its options'],
      [() => topic.publish('', message, any({ key: 'k' })), 'publish(path, { payload, key }).'],
      [
        () => queues.create({ name: 'r' }, any({ private: true })),
        'Write queues.create({ name, private }).',
      ],
      [
        () => queues.create(any({ name: 'r', ifNotExists: true })),
        'Write queues.create({ name }, { ifNotExists }).',
      ],
      [
        () => client.subscription('s').put({ filter: 't/#' }, any({ leaseMs: 1 })),
        'put(name, { filter, leaseMs }).',
      ],
      [() => queues.list(any({ signal: aborted })), 'Write queues.list(query, { signal }).'],
      [() => queue.browse({}, any({ state: 'dead' })), 'with all other fields in `query`.'],
      [() => queue.info(any({ timeout: 1 })), 'Write info({ signal, timeoutMs, requestId }).'],
      [() => queues.info('q', any({ path: '/v1' })), 'Write info(name, { signal, '],
      [() => client.queue('q', any({ concurrency: 2 })), 'Write queue(name, { schema }).'],
      [() => queue.work(() => {}, any({ maxAttempts: 2 })), 'Write update({ maxAttempts }).'],
      [() => queue.work(() => {}, any({ size: 2 })), 'Write workBatch(handler, { size }).'],
      [() => queue.work(() => {}, any({ backoff: { delay: 5 } })), 'Write backoff: { baseMs'],
      [() => topic.latest(any({ filter: 'a' })).next(), "Write latest('#', "],
      [() => queue.search(any({ state: 'dead' })).next(), 'Write search(text, { state }).'],
      [() => queue.find(any({ dedupId: 'a' })), 'Write find(dedupId).'],
      [
        () => client.close(...(any([{ force: true }]) as [])),
        'Write work(handler, { stopGraceMs })',
      ],
      [() => connect(any({ nodes: 'http://127.0.0.1:1', timeout: 1 })), 'Write connect({ nodes, '],
    ]);
  }));

/** The methods that the SDK only calls itself. */
const internalMethods = new Set([
  'constructor',
  'definition',
  'settleBatch',
  'sendHeartbeat',
  'requireResults',
  'isAcked',
  'sendText',
  'endOfSent',
  'idReader',
  'retryPostponed',
]);

function* methodsOf(owner: object): Generator<[string, (...given: unknown[]) => unknown]> {
  let type = Object.getPrototypeOf(owner);
  for (; type !== Object.prototype; type = Object.getPrototypeOf(type)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(type))) {
      if (typeof value === 'function' && !internalMethods.has(name)) {
        yield [name, Reflect.get(owner, name)];
      }
    }
  }
}

/** The arguments before the options, by the names of a method's parameters. */
function argumentsBeforeOptions(method: object): unknown[] {
  const list = /\(([^)]*)\)/.exec(String(method))![1]!;
  const names = list.split(',').map((one) => /\w*/.exec(one.trim().replace('...', ''))![0]);
  const before = names.slice(
    0,
    names.findIndex((name) => /^(options|given)$/.test(name)),
  );
  const values: Record<string, unknown> = { handler() {}, request: {} };
  return before.map((name) => values[name] ?? 'a');
}

test('every method refuses an unknown option, and sends nothing', () =>
  withoutRequests(async (client) => {
    const handles = [client.queue('q'), client.topic('t'), client.subscription('s')];
    const parts = Object.values(client).filter((part) => typeof part === 'object');
    for (const owner of [client, ...parts, ...handles, client.messages.matches]) {
      for (const [name, method] of methodsOf(owner)) {
        const call = async () => {
          const result = method.call(owner, ...argumentsBeforeOptions(method), { colour: 'red' });
          await (Object(result).next?.() ?? result);
          return 'no error';
        };
        const text = await call().catch((error: Error) => error.message);
        assert.match(`${name}: ${text}`, /does not take the option "colour". Write /);
      }
    }
  }));

test('a message and a worker refuse unknown options, and stay as they are', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    await client.queues.create({ name: 'idle' });
    await client.queue('q').send(message);
    const job = (await client.queue('q').receiveBatch())[0]!;
    const worker = client.queue('idle').work(() => {});
    const withDelay = (owner: object, name: string) => () =>
      Reflect.get(owner, name).call(owner, { delayMs: 5 });

    await assertRefusals([
      [() => job.json(any({ bigInt: true })), 'Write json({ bigint }).'],
      [() => job.ack(any({ done: true })), 'Write ack({ result, '],
      [() => job.nack(any(new Error('bad'))), 'the Error in place of its options.'],
      [() => job.extend(5_000, any({ force: true })), 'Write extend(leaseMs, { late }).'],
      [withDelay(job, 'release'), 'nack({ delayMs, temporary: true })'],
      [withDelay(job, 'reject'), 'nack({ delayMs, error })'],
      [withDelay(job, 'text'), 'Write text().'],
      [withDelay(worker, 'pause'), 'Write pause().'],
      [withDelay(worker, 'stop'), 'work(handler, { stopGraceMs })'],
    ]);
    assert.equal([job.settled, worker.state], [false, 'polling']);
  }));

test("a handler's context is valid as options, and stop() and close() serve as listeners", () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    await client.queues.create({ name: 'next' });
    const queue = client.queue('q');
    const next = client.queue('next');
    const worker = queue.work((_, context) => next.send(message, context), { onError() {} });
    await queue.send({ ...message, maxAttempts: 1 }, any({ wait: true, unset: undefined }));
    assert.is((await next.info()).counts.ready, 1);

    await Reflect.apply(worker.stop, process, ['SIGTERM', 15]);
    await Reflect.apply(client.close, client, [new Event('abort')]);
  }));

test('an address under another name is refused, because the broker of the environment would get the calls', () =>
  withEnvironment({ CHASQUI_URL: 'http://127.0.0.1:1' }, async () => {
    const url = 'http://127.0.0.1:2';
    for (const options of [
      url,
      [url],
      new URL(url),
      { url },
      { url, context: undefined },
      { host: 'a' },
      { port: 2 },
    ]) {
      assert.match(
        (await rejection(connect(any(options)))).message,
        "Write connect({ nodes: 'http://HOST:PORT'",
      );
    }
  }));

test('a call is refused if it would act on all messages instead of the chosen ones', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    await client.topics.create({ name: 't' });
    await client.subscription('s').put({ filter: 't/#' });
    const queue = client.queue('q');
    const { id } = await queue.send({ payload: 1 });
    const calls = [
      ...[[id], id, { id }, { serach: 'x' }].map((options) => () => queue.retry(any(options))),
      () => queue.redriveAtRate(any([id])).next(),
      () => queue.redrive(undefined, any({ ids: [id] })),
      () => queue.purge({}, any({ scope: 'dead' })),
      () => queue.remove(any(id)),
      () => client.topic('t').purge(any({ before: 1 })),
      () => client.subscription('s').remove(any({ ifEmpty: true })),
    ];
    for (const call of calls) {
      assert.match((await rejection(call())).message, /does not take .* Write /, String(call));
    }
    assert.is((await queue.info()).counts.ready, 1);
  }));

/** The calls that delete or act on everything, each with `options` in place of its options. */
function deletingCalls(client: Chasqui, options: never): (() => Promise<unknown>)[] {
  const topic = client.topic('t');
  const subscription = client.subscription('s');
  const groupCalls = [client.queue('q'), subscription].flatMap((group) => [
    () => group.remove(options),
    () => group.purge(options),
    () => group.purge({}, options),
    () => group.removeMessage('1-1', options),
    () => group.deleteMatches(any({ pages: [] }), options),
    () => group.redrive(undefined, options),
    () => group.update({ ttlMs: 1_000 }, options),
  ]);
  return [
    ...groupCalls,
    () => topic.purge(options),
    () => topic.remove(options),
    () => topic.update({ retentionMs: 1_000 }, options),
    () => subscription.seek('latest', options),
    () => subscription.put({ filter: 't/#', ttlMs: 1_000 }, options),
    () => client.queue('q').cancel('job', options),
    () => client.queues.remove('q', options),
    () => client.topics.purge('t', options),
    () => client.topics.remove('t', options),
    () => client.subscriptions.remove('s', options),
    () => client.schedules.remove('nightly', options),
    () => client.messages.correct('q', '1-1', { payload: 1 }, options),
    () => client.clients.remove('ana', 'lamp', options),
    () => client.grants.remove('ana', '*', options),
    () => client.tokens.remove('1', options),
    () => client.users.delete('ana', options),
    () => client.users.freeName('ana', options),
    () => client.users.handOver('ana', { to: 'bob' }, options),
    () => client.sessions.logOut(options),
    () => client.replaceSigningKey(options),
    () => client.updateClusterSettings({ historyMs: 0 }, options),
    () => client.definitions.apply({}, options),
    () => client.definitions.carryOut([], options).next(),
  ];
}

test('a call that deletes refuses any other value in place of its options', () =>
  withoutRequests(async (client) => {
    const values = ['ana', ['ana'], [], new Set(['ana']), /ana/, new Date(), true, 7, () => true];
    for (const call of values.flatMap((given) => deletingCalls(client, any(given)))) {
      assert.match((await rejection(call())).message, /does not take .* Write /, String(call));
    }
  }));

test('a call takes the options of every call, unset options, and false', () =>
  withNodeAndClient(async (client) => {
    const { queues, definitions } = client;
    const { signal } = new AbortController();
    const shared = { signal, timeoutMs: 30_000, requestId: 'mine', path: undefined };
    const pruning = { ...shared, prune: true };
    await definitions.apply({ queues: [...'abc'].map((name) => ({ name })) }, shared);

    await client.queue('a').remove(shared);
    await client.queue('b').remove(any(false));
    const plan = await definitions.plan({ queues: [] }, pruning);
    await definitions.carryOut(plan, pruning).next();

    assert.is(plan.length, 1);
    assert.equal((await queues.list()).queues, []);
  }));

test('a negative delay means now, and a fraction is rounded up', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    const queue = client.queue('q');
    await queue.send([-1_500.5, 3_600_000.25].map((delayMs) => ({ payload: 1, delayMs })));
    await (await queue.receiveBatch())[0]!.nack({ delayMs: -1 });
    const { ready, scheduled } = (await queue.info()).counts;
    assert.equal({ ready, scheduled }, { ready: 1, scheduled: 1 });
  }));

test('a refused send has the id of its request, alone and beside accepted ones, on REST and on the socket', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    const queue = client.queue('q');
    const missing = client.queue('missing');
    const message = { payload: 1 };
    for (let round = 0; round < 20; round++) {
      assert.ok((await rejection(missing.send([message]))).requestId);
      const [, refused] = await Promise.all([
        queue.send(message),
        rejection(missing.send(message)),
      ]);
      assert.ok(refused.requestId);
    }
    assert.is((await rejection(missing.send(message, { requestId: 'mine' }))).requestId, 'mine');
  }));

test.run();
