import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type QueueClient } from '../../client/client.ts';
import { type CommandRig, startCommandLine, withCommands } from '../test/with-commands.ts';

const job = (dedupId: string) => ({ payload: 'a/', dedupId });
const jobs = (...ids: string[]) => ids.map(job);
const codeOf = (call: Promise<unknown>) => call.catch(({ code }) => code);
const statesOf = (queue: QueueClient, ...ids: string[]) =>
  Promise.all(ids.map(async (id) => (await queue.find(id))?.state));

type Rig = CommandRig & { chasqui: Awaited<ReturnType<typeof connect>>; queue: QueueClient };

const withQueue = (body: (rig: Rig) => Promise<void>, settings = {}) =>
  withCommands(async (rig) => {
    await rig.run('queue create q --dedup-until end --private');
    await using chasqui = await connect({ context: 'ana' });
    await body({ ...rig, chasqui, queue: chasqui.queue('q') });
  }, settings);

test('a prefix cancels ready, delayed and running jobs and their replacements, and no others', () =>
  withQueue(async ({ queue }) => {
    await queue.send(jobs('a/dead', 'a/runs', 'a/', 'a', 'A/1', 'ba/1'));
    const [dead, running] = await queue.receiveBatch({ max: 2 });
    await dead!.reject();
    await queue.send([
      { ...job('a/later'), delayMs: 60_000 },
      { ...job('a/runs'), replace: true },
      { payload: 'a/' },
    ]);

    assert.equal(await queue.cancelPrefix('*'), { cancelled: 0, leased: 0 });
    assert.equal(await queue.cancelPrefix('a/'), { cancelled: 4, leased: 1 });
    const { counts } = await queue.info();
    assert.equal([counts.ready, counts.scheduled, counts.dead], [4, 0, 1]);
    assert.is(await codeOf(running!.ack()), 'stale_lease');
    assert.not((await queue.send(job('a/later'))).duplicate);
  }));

test('a prefix reaches its jobs in a backlog of many pages, also behind large payloads', () =>
  withQueue(async ({ queue }) => {
    await queue.send(
      jobs('a/x', 'a/y', 'a/z').map((one) => ({ ...one, payload: 'x'.repeat(700_000) })),
    );
    await queue.send(Array.from({ length: 11_000 }, (_, n) => job(`b/${n}`)));
    await queue.send(job('a/last'));

    assert.is((await queue.cancelPrefix('a/')).cancelled, 4);
    assert.is((await queue.cancelPrefix('b/')).cancelled, 11_000);
  }));

test('an empty prefix, a prefix beside an id, and a queue without unique jobs are refused', () =>
  withQueue(async ({ run, queue }) => {
    await run('queue create plain');
    await queue.send(job('a'));

    assert.is(await codeOf(queue.cancelPrefix('')), 'invalid_request');
    assert.is(await codeOf(queue.cancelPrefix(undefined as never)), 'invalid_request');
    assert.is(await codeOf(queue.cancelPrefix('a', { state: 'dead' } as never)), 'invalid_request');
    assert.match((await run(['queue', 'cancel', 'q', '--prefix', '', '--yes'])).err, 'empty');
    assert.match((await run('queue cancel q a --prefix a --yes')).err, 'either');
    assert.match((await run('queue cancel q')).err, 'either');
    assert.match((await run('queue cancel plain --prefix a --yes')).err, 'dedupUntil: end');
    assert.match((await run('queue update plain --senders-cancel')).err, 'needs');
    assert.equal(await statesOf(queue, 'a'), ['ready']);
  }));

test('the command asks with a count and examples, and needs --yes without a terminal', () =>
  withQueue(async ({ run, queue }) => {
    await queue.send(jobs('a/1', 'a/2', 'a/3', 'a/4'));
    await queue.receiveBatch({ max: 1 });
    const terminal = { stdin: true, stdout: true, stderr: true };
    const answer = (text: string) =>
      run('queue cancel q --prefix a/', { terminal, answers: [text] });

    assert.match((await run('queue cancel q --prefix a/')).err, '--yes');
    const declined = startCommandLine('queue cancel q --prefix a/ --context ana', {
      terminal,
      answers: ['n'],
    });
    await declined.ended;
    assert.equal(declined.shell.questions, [
      'Cancel 4 jobs (1 running) of queue q, such as a/1, a/2, a/3? [y/N] ',
    ]);
    assert.match((await answer('y')).out, 'Cancelled 4 jobs (1 running).');
    assert.match((await answer('n')).out, 'No unfinished job');
  }));

test('a job that is sent after the count stays', () =>
  withQueue(async ({ chasqui, queue }) => {
    await queue.send(job('a/1'));
    const { below } = await chasqui.queues.countPrefix('q', 'a/');
    await queue.send(job('a/2'));

    await queue.cancelPrefix('a/', { below });
    assert.equal(await statesOf(queue, 'a/1', 'a/2'), ['dropped', 'ready']);
  }));

test('only with sendersCancel, a sender cancels its running jobs and by a prefix, and never those of others', () =>
  withQueue(async ({ run, queue }) => {
    await run('grant add bob q --publish');
    await using chasqui = await connect({ context: 'bob' });
    const bob = chasqui.queue('q');
    await queue.send(job('a/hers'));
    await bob.send(jobs('a/1', 'a/2', 'a/3'));
    await queue.receiveBatch({ max: 3 });
    assert.is(await codeOf(bob.cancelPrefix('a/')), 'forbidden');
    assert.is(await codeOf(bob.cancel('a/1')), 'forbidden');

    await run('queue update q --senders-cancel');
    assert.ok((await bob.cancel('a/1')).cancelled[0]!.wasLeased);
    assert.is(await codeOf(bob.cancel('a/hers')), 'forbidden');
    await queue.send({ ...job('a/2'), replace: true });
    assert.equal((await chasqui.queues.countPrefix('q', 'a/')).examples, ['a/2', 'a/3']);
    assert.equal(await bob.cancelPrefix('a/'), { cancelled: 2, leased: 1 });
    assert.equal((await queue.cancelPrefix('a/')).cancelled, 2);

    await queue.update({ sendersCancel: false });
    assert.is(await codeOf(bob.cancelPrefix('a/')), 'forbidden');
  }));

test('a cancel follows the earlier sends of its client, and precedes the later ones', () =>
  withQueue(async ({ chasqui, queue }) => {
    const [, , first, again, second] = await Promise.all([
      queue.send(Array.from({ length: 3_000 }, (_, n) => job(`a/${n}`))),
      queue.send({ payload: new Blob(['x']), dedupId: 'a/blob' }),
      chasqui.queue('q').cancelPrefix('a/'),
      queue.send(job('a/2999')),
      queue.cancelPrefix('a/'),
      queue.send(job('a/last')),
    ]);

    assert.equal([first.cancelled, Boolean(again.duplicate), second.cancelled], [3_001, false, 1]);
    assert.equal(await statesOf(queue, 'a/last'), ['ready']);
  }));

test('a send behind a cancel can be aborted, goes on if the cancel fails, and delays a close', () =>
  withQueue(async ({ queue }) => {
    const chasqui = await connect({ context: 'ana' });
    const aborter = new AbortController();
    const outcomes = Promise.allSettled([
      chasqui.queue('q').cancelPrefix('x'.repeat(200)),
      chasqui.queue('q').send(job('aborted'), { signal: aborter.signal }),
      chasqui.queue('q').send(job('sent')),
    ]);
    aborter.abort();
    await chasqui.close();

    assert.equal(
      (await outcomes).map(({ status }) => status),
      ['rejected', 'rejected', 'fulfilled'],
    );
    assert.equal(await statesOf(queue, 'aborted', 'sent'), [undefined, 'ready']);
  }));

test.run();
