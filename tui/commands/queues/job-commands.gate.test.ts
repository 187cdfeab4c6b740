import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect, type Handler } from '../../client/client.ts';
import { withCommands } from '../test/with-commands.ts';

const onTerminal = { terminal: { stdout: true } };

test('find follows a job from its send to its result, and gives the newest job with the id', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end');
    await using chasqui = await connect({ context: 'ana' });
    const queue = chasqui.queue('q');
    const dedupId = 'a/b?c=ñ &..';
    assert.is(await queue.find(dedupId), undefined);
    const { id } = await queue.send({ payload: 1, dedupId });
    assert.equal(await queue.find(dedupId), { id, state: 'ready', attempts: 0 });
    const [job] = await queue.receiveBatch();
    await queue.settle({ extend: [{ lease: job!.lease, progress: 50 }] });
    assert.equal(await queue.find(dedupId), { id, state: 'leased', attempts: 0, progress: 50 });
    await job!.ack({ result: { n: 7 } });
    assert.equal((await queue.find(dedupId))?.result, { n: 7 });
    const next = await queue.send({ payload: 2, dedupId, delayMs: 60_000 });
    assert.is((await queue.find(dedupId))?.id, next.id);
  }));

test('--keep-acked-ids can be turned on and off, but only in a queue with unique jobs', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end');
    await using chasqui = await connect({ context: 'ana' });
    let runs = 0;
    const worker = chasqui.queue('q').work(() => ++runs, { results: true });
    const resultOfSend = async () => (await run('queue send q 1 --dedup-id a --wait')).out.trim();

    await run('queue update q --keep-acked-ids');
    assert.equal([await resultOfSend(), await resultOfSend()], ['1', '1']);
    await run('queue update q --keep-acked-ids no');
    assert.equal([await resultOfSend(), await resultOfSend()], ['2', '3']);
    await worker.stop();

    const { err } = await run('queue create other --keep-acked-ids');
    assert.match(err, 'which only a new queue can get');
  }));

test('find reads the whole history of a queue with a dedup window', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    const [{ id }] = (await run('queue send q 1 --dedup-id first')).rows;
    await using chasqui = await connect({ context: 'ana' });
    await chasqui.queue('q').send(Array.from({ length: 6_000 }, (_, payload) => ({ payload })));
    assert.match((await run('queue find q first', onTerminal)).out, `Job ${id} is ready.`);
    assert.match((await run('queue find q other')).err, 'no job with this dedup id');
    assert.is((await run('queue browse q --search dedup:first')).rows[0].id, id);
    assert.match((await run('queue cancel q first')).err, 'dedupUntil: end');
  }));

test('cancel drops a running job together with its replacement, and frees the id', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end');
    await using chasqui = await connect({ context: 'ana' });
    const queue = chasqui.queue('q');
    const first = await queue.send({ payload: 1, dedupId: 'a' });
    const [job] = await queue.receiveBatch();
    const second = await queue.send({ payload: 2, dedupId: 'a', replace: true });
    const { out } = await run('queue cancel q a', onTerminal);
    assert.match(
      out,
      `Cancelled ${first.id} and ${second.id}. The worker of ${first.id} may still finish it.`,
    );
    assert.is(await job!.ack().catch(({ code }) => code), 'stale_lease');
    assert.equal(await queue.cancel('a'), { cancelled: [] });
    assert.not((await queue.send({ payload: 3, dedupId: 'a' })).duplicate);
  }));

test('a sender finds and cancels only its own jobs, and cannot cancel one that runs', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end --private');
    await run('grant add bob q --publish');
    await run('queue send q 1 --dedup-id running --context bob');
    await using ana = await connect({ context: 'ana' });
    await ana.queue('q').receiveBatch();
    await run('queue send q 2 --dedup-id hers');
    await run('queue send q 3 --dedup-id his --context bob');
    await using chasqui = await connect({ context: 'bob' });
    const bob = chasqui.queue('q');
    assert.equal([await bob.find('hers'), (await bob.find('his'))?.state], [undefined, 'ready']);
    const cancel = (dedupId: string) =>
      bob.cancel(dedupId).then(
        ({ cancelled }) => cancelled.length,
        ({ code }) => code,
      );
    assert.equal(
      [await cancel('hers'), await cancel('running'), await cancel('his')],
      ['forbidden', 'forbidden', 1],
    );
  }));

test('a repaired job keeps its id for its sender, or the command says first that another job holds it', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end');
    const sendAndReject = async (dedupId: string) => {
      await run(`queue send q 1 --dedup-id ${dedupId} --context bob`);
      const [{ id, lease }] = (await run('queue receive q --json')).rows;
      await run(`queue reject q ${lease}`);
      return id;
    };
    const corrected = await sendAndReject('a');
    const taken = await sendAndReject('c');
    for (const dedupId of ['b', 'c', 'd']) {
      await sendAndReject(dedupId);
    }
    const [newer] = (await run('queue send q 3 --dedup-id c')).rows;
    await run('queue send q 3 --dedup-id d');
    const [{ id }] = (await run(`queue resend q ${corrected} 2`)).rows;
    assert.match((await run(`queue resend q ${corrected} 2`)).err, 'not_dead');
    assert.is((await run('queue find q a --context bob')).rows[0].id, id);
    const without = await run(`queue resend q ${taken} 2`);
    assert.equal(
      [without.rows[0].withoutId, without.err.includes(`The job ${newer.id} holds that`)],
      [true, true],
    );
    const redriven = await run('queue redrive q', onTerminal);
    assert.match(redriven.err, '2 jobs of q will run without a dedup id.');
    assert.match(redriven.out, '3 dead letters of queue q ready again, 2 without a dedup id.');
    for (const dedupId of ['a', 'b']) {
      const { rows, err } = await run(`queue cancel q ${dedupId} --context bob`);
      assert.equal([rows[0].cancelled.length, err.trim()], [1, '']);
    }
  }));

test('correcting a waiting message of a full queue drops no other', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-length 3 --overflow drop-oldest');
    for (const payload of [1, 2]) {
      await run(`queue send q ${payload}`);
    }
    const [{ id }] = (await run('queue send q 3')).rows;
    assert.match(
      (await run(`queue resend q ${id} 30 --waiting`, onTerminal)).out,
      `which replaces ${id}.`,
    );
    assert.equal(
      (await run('queue browse q')).rows.map(({ payload }) => payload),
      [1, 2, 30],
    );
  }));

test('a deleted message shows no payload, a second deletion says that it has ended, and a token is told which option it may not change', () =>
  withCommands(async ({ run, url }) => {
    await run('queue create q --private');
    const [{ id }] = (await run('queue send q 1')).rows;
    assert.is((await run(`queue delete q ${id} --yes`)).err, '');
    assert.match((await run(`message status ${id}`, onTerminal)).out, /payload +\(deleted\)/);
    assert.match((await run('queue browse q --state finished', onTerminal)).out, '(deleted)');
    assert.match((await run(`queue delete q ${id} --yes`, onTerminal)).err, 'has ended already');
    const [{ token }] = (await run('token create app --admin')).rows;
    await using chasqui = await connect({ nodes: url, token });
    const refusal = await chasqui.queues
      .update('q', { private: false })
      .catch((error: Error) => error.message);
    assert.match(refusal as string, 'To keep them, give private: true, shared: false.');
  }));

test("raising a subscription's time to live saves messages with their own, also those that it read from the past", () =>
  withCommands(async ({ run }) => {
    await run('topic create t');
    const [{ id }] = (await run('topic publish t/a 1 --ttl 1d')).rows;
    await run('sub create s t/# --start earliest --ttl 1h');
    const hoursLeft = async () => {
      const [{ groups, publishedAt }] = (await run(`message status ${id}`)).rows;
      return (Date.parse(groups[0]?.expiresAt) - Date.parse(publishedAt)) / 3_600_000;
    };
    await waitUntil('the subscription has the message', async () => (await hoursLeft()) === 1);
    await run('sub update s --ttl 0');
    assert.is(await hoursLeft(), 24);
  }));

test('onDead is called once for each confirmed dead letter, and not for a retry or a stop', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-attempts 2 --retry-delay 1ms');
    await using chasqui = await connect({ context: 'ana' });
    const queue = chasqui.queue('q');
    await queue.send([
      { payload: 'throws' },
      { payload: 'rejects' },
      { payload: 'hangs', maxAttempts: 1 },
    ]);
    const deaths: string[] = [];
    let isHanging = false;
    const handler: Handler = async (job, { signal }) => {
      if (job.json() === 'rejects') {
        return job.reject('by hand');
      }
      if (job.json() === 'throws') {
        throw new Error('broken');
      }
      isHanging = true;
      await once(signal, 'abort');
      throw signal.reason;
    };
    const worker = queue.work(handler, {
      concurrency: 3,
      stopGraceMs: 0,
      onError: () => {},
      onDead: (job, error) =>
        deaths.push(`${job.json()} ${job.attempt} ${(error as Error).message}`),
    });
    await waitUntil('two jobs are dead, and one hangs', () => deaths.length === 2 && isHanging);
    await worker.stop();
    assert.equal(
      [deaths.sort(), (await queue.info()).counts.ready],
      [['rejects 1 by hand', 'throws 2 broken'], 1],
    );
  }));

test.run();
