import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ChasquiError, connect } from '../client/client.ts';
import { commandForms } from './command-form-registry.ts';
import { withCommands } from './test/with-commands.ts';

const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'accepted',
    ({ code }: ChasquiError) => code,
  );

test('a blocked key is shown by browse, status and why, and a worker keeps to the retry delay', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --ordered key --retry-delay 1h');
    const [first] = (await run('queue send q 1 --key a')).rows;
    const [second] = (await run('queue send q 2 --key a --priority 7 --max-attempts 2')).rows;
    await using client = await connect();
    const stop = new AbortController();
    const onError = () => queueMicrotask(() => stop.abort());
    await client
      .queue('q')
      .work(() => Promise.reject(new Error('down')), { signal: stop.signal, onError });
    const [blocking, ...more] = (await run('queue browse q --state blocking')).rows;
    assert.equal(
      [blocking.id, blocking.key, blocking.state, blocking.blocks, more],
      [first.id, 'a', 'scheduled', 1, []],
    );
    assert.ok(Date.parse(blocking.dueAt) - Date.parse(blocking.publishedAt) >= 3_600_000);
    const [status] = (await run(`message status ${second.id}`)).rows;
    assert.equal(
      [status.priority, status.maxAttempts, status.groups[0].blockedBy],
      [7, 2, first.id],
    );
    const reason = (await run('queue why q')).rows.find(({ cause }) => cause === 'blocked_key');
    assert.equal(reason.facts, { message: first.id, attempts: 1, blocks: 1, key: 'a' });
    await client.queues.messages.remove('q', first.id);
    assert.is((await run('queue receive q')).rows[0].id, second.id);
  }));

test('browse has a column of names only if a job has one', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('queue send q 1');
    const table = async () => (await run('queue browse q', { terminal: { stdout: true } })).out;
    assert.not.match(await table(), 'NAME');
    await run('queue send q 2 --header chasqui-name=resize');
    assert.match(await table(), /NAME +AGE.* resize /s);
  }));

test('a subscription keeps key order and priorities for earlier messages, and again after a seek', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    await run('topic create t');
    for (const words of ['1 --key a', '2 --key a --priority 9', '3 --key b --priority 5']) {
      await run(`topic publish t ${words}`);
    }
    await run('sub create s t/# --start earliest --ordered key');
    const { messages } = client.subscriptions;
    const next = async () => {
      const got = await messages.receive('s', { max: 9, waitMs: 30_000 });
      await messages.settle('s', { ack: got.map(({ lease }) => lease) });
      return got.map(({ payload }) => payload);
    };
    assert.equal(await next(), [3, 1]);
    await client.subscriptions.seek('s', 'earliest');
    assert.equal([await next(), await next()], [[3, 1], [2]]);
  }));

test('the forms of the screen set and remove limits, which hold over all consumers', () =>
  withCommands(async () => {
    await using client = await connect();
    const submit = async (
      name: 'queue create' | 'queue update',
      changes: Record<string, string>,
    ) => {
      const current = await commandForms[name].current(client, { name: 'q', queue: 'q' });
      await commandForms[name].prepare({ ...current, ...changes }, current).run(client);
    };
    const received = async () =>
      (await client.queues.messages.receive('q', { max: 9 })).map(({ priority }) => priority);
    await submit('queue create', { maxLeased: '2', rate: '3/h', fairBy: 'key' });
    await Promise.all(
      [1, 2, 3, 4, 5].map((priority) => client.queue('q').send({ payload: 0, priority })),
    );
    assert.equal([await received(), await received()], [[5, 4], []]);
    await submit('queue update', { maxLeased: '' });
    assert.equal([await received(), await received()], [[3], []]);
    await submit('queue update', { rate: '' });
    assert.equal(await received(), [2, 1]);
    assert.not(commandForms['queue update'].fields.some(({ name }) => name === 'fairBy'));
  }));

test('contradicting options are invalid_options, and values out of range invalid_request', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    await run('queue create q');
    await run('topic create t --partitions 2');
    await run('sub create s t/# --ordered key');
    const update = (patch: object) => codeOf(client.queues.update('q', patch));
    const send = (options: object) => codeOf(client.queue('q').send({ payload: 1, ...options }));
    for (const retry of [
      { retryJitter: 5 },
      { retryMaxDelayMs: 5 },
      { retryDelayMs: 9, retryMaxDelayMs: 5 },
    ]) {
      const codes = await Promise.all([update(retry), send(retry), send({})]);
      assert.equal(codes, ['invalid_options', 'invalid_options', 'accepted']);
    }
    assert.equal(
      [await update({ ordered: 'key' }), await update({ ordered: 'none' })],
      ['invalid_options', 'accepted'],
    );
    for (const flags of ['--rate 1/s', '--max-leased 1', '--fair-by key']) {
      for (const command of ['sub create new t/#', 'sub create new #', 'sub update s']) {
        assert.match((await run(`${command} ${flags}`)).err, 'invalid_options');
      }
    }
    const huge = [
      { rate: '0/s' },
      { rate: '9999999999/s' },
      { maxLeased: 1e9 },
      { retryDelayMs: 1e30 },
    ];
    const codes = await Promise.all([
      ...huge.map(update),
      ...[{ priority: 10 }, { maxAttempts: 1e9 }].map(send),
    ]);
    assert.equal([...new Set(codes)], ['invalid_request']);
  }));

test.run();
