import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect as connectInBrowser } from './browser.ts';
import { type Chasqui, connect } from './client.ts';
import { rejection } from './test/rejection.ts';
import { warningsOf } from './test/warnings-of.ts';
import { withEnvironment } from './test/with-environment.ts';
import { withNodeAndClient } from './test/with-node.ts';

/** An argument as a program in JavaScript may give it. */
const any = (value: unknown) => value as never;
const aborted = AbortSignal.abort();

test('an option in the wrong place gets one warning that shows the correct call, and the call goes on', () =>
  withNodeAndClient(async (client, { url }) => {
    await client.queues.create({ name: 'q' });
    await client.topics.create({ name: 't' });
    const queue = client.queue('q');
    const topic = client.topic('t');
    const message = { payload: 1 };
    await queue.send([message, message]);
    const [first, second] = await queue.receiveBatch({ max: 2, requestId: 'known' });
    const calls: [() => unknown, string][] = [
      [
        () => queue.send([message, message], any({ delayMs: 5 })),
        'Write send({ payload, delayMs }).',
      ],
      [
        () => queue.send(message, any(aborted)),
        'ignores the AbortSignal in place of its options. Write send(message, {',
      ],
      [
        () => topic.publish('', message, any({ key: 'k' })),
        'Write publish(path, { payload, key }).',
      ],
      [
        () => client.queues.create({ name: 'r' }, any({ maxAttempts: 1 })),
        'queues.create({ name, maxAttempts }).',
      ],
      [
        () => client.topics.create({ name: 'u' }, any({ ifNotExist: 1 })),
        'topics.create({ name }, { ifNotExists, ',
      ],
      [
        () => client.subscription('s').put({ filter: 't/#' }, any({ leaseMs: 1 })),
        'put(name, { filter, leaseMs }).',
      ],
      [() => client.queue('q', any({ concurrency: 2 })), 'Write queue(name, { schema }).'],
      [
        () => queue.receive(any({ signal: aborted, prefetch: 2 })).next(),
        'Write receive({ signal, max, ',
      ],
      [
        () => queue.feed(any({ signal: aborted, from: 0 })).next(),
        'feed() ignores the option "from".',
      ],
      [() => topic.read(any({ offset: 0 })).next(), 'Write read({ from, '],
      [() => queue.search('', any({ limit: 1 })).next(), 'Write search(text, { state, '],
      [() => first!.json(any({ bigInt: true })), 'Write json({ bigint }).'],
      [() => first!.ack(any({ done: true })), 'Write ack({ result, '],
      [
        () => second!.nack(any(new Error('bad'))),
        'nack() ignores the Error in place of its options.',
      ],
      [
        () => client.messages.ended(first!.id, any({ timeout: 1 })),
        'Write ended(id, { signal, timeoutMs',
      ],
      [
        () => client.messages.status(first!.id, any({ events: true })),
        'Write status(id, { history, ',
      ],
      [
        () => queue.info(any({ timeout: 1 })),
        'GET /v1/queues/q ignores the option "timeout". Write { signal, timeoutMs',
      ],
      [() => queue.update({ maxAttempts: 2 }, any({ force: true })), 'ignores the option "force"'],
      [() => connect(any({ nodes: url, timeout: 1 })), 'Write connect({ nodes, token, '],
    ];
    for (const [call, advice] of calls) {
      const warnings = await warningsOf(call);
      assert.is(warnings.length, 1, `${call}: ${warnings}`);
      assert.match(warnings[0]!, advice);
    }
    const again = () => queue.send(message, any({ delayMs: 5, unset: undefined }));
    assert.equal(await warningsOf(() => [again(), ['q', 'r'].map(client.queue, client)][0]), []);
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

test('a call that deletes refuses any unknown option, and sends nothing', async () => {
  let requests = 0;
  const fetch = async () => {
    requests += 1;
    return Response.json({});
  };
  await using client = await connectInBrowser({ nodes: 'http://127.0.0.1:1', token: 't', fetch });
  const unknownOptions = [{ dryRun: true }, { force: false }, { path: 'ana' }, { query: {} }];
  const otherValues = ['ana', ['ana'], [], new Set(['ana']), /ana/, new Date(), true, () => true];
  const calls = [
    ...[...unknownOptions, ...otherValues].flatMap((given) => deletingCalls(client, any(given))),
    () => client.definitions.plan({}, any({ prune: true, only: 'queues' })),
    () => client.queue('q').remove(any(7)),
    () => client.subscription('s').remove(any(7)),
    () => client.topic('t').remove(any(7)),
    () => client.topic('t').purge(any(7)),
  ];

  for (const call of calls) {
    assert.match((await rejection(call())).message, /does not take .* Write /, String(call));
  }
  assert.is(requests, 0);
});

test('a call that deletes takes the options of every call, unset options, and the index of map()', () =>
  withNodeAndClient(async (client) => {
    const { queues, definitions } = client;
    const { signal } = new AbortController();
    const shared = { signal, timeoutMs: 30_000, requestId: 'mine', path: undefined };
    const pruning = { ...shared, prune: true };
    await definitions.apply({ queues: [...'abcde'].map((name) => ({ name })) }, shared);

    await client.queue('a').remove(shared);
    await client.queue('b').remove(any(false));
    await warningsOf(() => Promise.all(['c', 'd'].map(any(queues.remove), queues)));
    const plan = await definitions.plan({ queues: [] }, pruning);
    await warningsOf(() => definitions.carryOut(plan, pruning).next());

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
