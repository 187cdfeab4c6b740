import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect, type Handler } from '../../client/client.ts';
import { commandForms } from '../command-form-registry.ts';
import { withCommands } from '../test/with-commands.ts';

const onTerminal = { terminal: { stdout: true } };

test('a hung worker loses its message, and its signal aborts at the next extension', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1s');
    const [{ id }] = (await run('queue send q 1')).rows;
    await using chasqui = await connect({ context: 'ana' });
    const signals: AbortSignal[] = [];
    const finish = Promise.withResolvers<void>();
    const hang = async (_message: unknown, { signal }: { signal: AbortSignal }) => {
      signals.push(signal);
      await finish.promise;
    };
    const stop = new AbortController();
    const worker = chasqui
      .queue('q')
      .work(hang, { consumer: 'web-3', signal: stop.signal, onError: () => {} });
    await waitUntil('the worker has the message', () => signals.length > 0);
    await run('queue pause q');
    assert.match((await run(`queue take-back q ${id} --context bob`)).err, 'forbidden');
    const { out } = await run(`queue take-back q ${id}`, onTerminal);
    assert.match(
      out,
      `Took ${id} back from web-3. Attempt 1 counts as failed, and the message is ready again.`,
    );
    assert.match(out, 'may still finish');
    await waitUntil('the signal aborts', () => signals[0]!.aborted);
    finish.resolve();
    stop.abort();
    await worker;
    const status = (await run(`message status ${id}`, onTerminal)).out;
    assert.match(status, 'attempt 1 taken back by ana');
    assert.is((await chasqui.queue('q').browse()).messages[0]?.attempts, 1);
  }));

test('a worker with free slots that gets a taken-back message again stops the old handler, and begins anew', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1h');
    const [{ id }] = (await run('queue send q 1')).rows;
    await using chasqui = await connect({ context: 'ana' });
    const runs: { attempt: number; signal: AbortSignal }[] = [];
    const done: number[] = [];
    const hangTwice: Handler = async ({ attempt }, { signal }) => {
      runs.push({ attempt, signal });
      if (attempt < 3) {
        await once(signal, 'abort');
      }
    };
    const onDone = ({ attempt }: { attempt: number }) => done.push(attempt);
    const worker = chasqui
      .queue('q')
      .work(hangTwice, { concurrency: 4, onDone, onError: () => {} });
    for (const attempt of [1, 2]) {
      await waitUntil(`attempt ${attempt} runs`, () => runs.length === attempt);
      assert.is((await run(`queue take-back q ${id}`)).rows[0].state, 'ready');
    }
    await waitUntil('the job is done', () => done.length > 0);
    await worker.stop();
    const ends = runs.map(
      ({ attempt, signal }) => `${attempt} ${signal.reason?.kind ?? 'finished'}`,
    );
    assert.equal([ends, done], [['1 lease_lost', '2 lease_lost', '3 finished'], [3]]);
  }));

test('taking back a last attempt needs a confirmation, which says that it is the last', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-attempts 1');
    await run('queue send q 1');
    const [{ id, lease }] = (await run('queue receive q --json')).rows;
    const unconfirmed = await run(`queue take-back q ${id}`);
    assert.match(
      unconfirmed.err,
      `Message ${id} is on its last attempt, and will become a dead letter.`,
    );
    assert.is((await run('queue info q')).rows[0].counts.leased, 1);
    assert.is((await run(`queue take-back q ${id} --yes`)).rows[0].state, 'dead');
    assert.is.not((await run(`queue ack q ${lease} --late`)).exitCode, 0);
    assert.match((await run('queue browse q --state dead', onTerminal)).out, 'taken back');
  }));

for (const isLeased of [true, false]) {
  test(`the screen spares an attempt that began after its question about a ${isLeased ? 'leased' : 'ready'} message`, () =>
    withCommands(async ({ run }) => {
      await run(`queue create q --max-attempts ${isLeased ? 2 : 1}`);
      const [{ id }] = (await run('queue send q 1')).rows;
      await using client = await connect({ context: 'ana' });
      const held = isLeased ? await client.queue('q').receiveBatch() : [];
      const call = commandForms['queue take-back'].prepare({ name: 'q', id });
      assert.not.match((await call.question(client))!, 'last attempt');
      for (const message of held) {
        await message.nack({ delayMs: 0 });
      }
      await client.queue('q').receiveBatch({ waitMs: 10_000 });
      assert.is(await call.run(client).catch(({ code }) => code), 'not_leased');
      assert.is((await client.queues.info('q')).counts.leased, 1);
    }));
}

test('a user who may not read the message is warned that its attempt may be the last', () =>
  withCommands(async ({ run, url }) => {
    await run('queue create q --max-attempts 1');
    const [{ id }] = (await run('queue send q 1')).rows;
    await run('queue receive q');
    await using client = await connect({ context: 'ana' });
    const { token } = await client.tokens.create({ name: 'ops', rights: ['admin'] });
    const asOps = { env: { CHASQUI_URL: url, CHASQUI_TOKEN: token } };
    assert.match(
      (await run(`queue take-back q ${id}`, asOps)).err,
      /may be on its last attempt.*needs --yes/,
    );
    assert.is((await run(`queue take-back q ${id} --yes`, asOps)).rows[0].state, 'dead');
    assert.match((await run(`queue take-back q ${id}000 --yes`)).err, 'not_leased');
    assert.match((await run(`queue take-back nowhere ${id}`)).err, 'queue_not_found');
  }));

test('an id without a message is refused at once, and nothing warns of a dead letter', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-attempts 1');
    const [{ id }] = (await run('queue send q 1')).rows;
    await run('queue receive q');
    const { err } = await run(`queue take-back q ${id}000`);
    assert.match(err, `The queue q has no leased message ${id}000.`);
    assert.not.match(err, /hidden|dead letter/);
  }));

test('a user who may read a subscription but not its topic can take a message back', () =>
  withCommands(async ({ run, url }) => {
    await run('topic create news');
    await run('sub create all news/#');
    const [{ id }] = (await run('topic publish news/eu 1')).rows;
    await run('sub receive all');
    await using client = await connect({ context: 'ana' });
    const { token } = await client.tokens.create({
      name: 'ops',
      rights: ['admin', 'consume'],
      pattern: 'all',
    });
    const asOps = { env: { CHASQUI_URL: url, CHASQUI_TOKEN: token } };
    assert.match((await run(`sub take-back all ${id}`, asOps)).err, /may be on its last attempt/);
    assert.is((await run(`sub take-back all ${id} --yes`, asOps)).rows[0].state, 'ready');
  }));

test.run();
