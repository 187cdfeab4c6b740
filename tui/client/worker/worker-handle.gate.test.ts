import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect } from '../connect.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { problem } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { withWorker } from '../test/with-worker.ts';

test('a paused worker leaves new messages to others, ends its running job, and goes on after resume()', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs', maxAttempts: 1 });
    const jobs = client.queue('jobs');
    const end = gate();
    const done: unknown[] = [];
    await jobs.send({ payload: 1 });
    const worker = jobs.work(() => end.opened, {
      concurrency: 2,
      onDone: (message) => done.push(message.json()),
    });
    const isWaiting = async () => (await jobs.consumers()).some(({ waiting }) => waiting > 0);
    await waitUntil('it runs and polls', async () => worker.running === 1 && (await isWaiting()));
    assert.is(worker.state, 'polling');
    worker.pause();
    await jobs.send({ payload: 2 });
    end.open();
    await waitUntil('the first is done', () => done.length === 1);
    const [second] = await jobs.receiveBatch({ waitMs: 60_000 });
    assert.equal([worker.state, worker.running, second!.attempt], ['paused', 0, 1]);
    await second!.release();
    worker.resume();
    await waitUntil('the second is done', () => done.length === 2);
    await client.close();
    assert.equal([await worker, worker.state], [undefined, 'stopped']);
  }));

test('a new concurrency takes effect at once, and a lower one lets the running jobs end', () =>
  withWorker(async ({ queue, jobs, options }) => {
    queue.push(1, 2, 3, 4, 5);
    const end = gate();
    const beside: number[] = [];
    const worker = jobs.work(() => beside.push(worker.running) && end.opened, options);
    await waitUntil('one runs', () => worker.running === 1);
    worker.concurrency = 3;
    await waitUntil('three run', () => worker.running === 3);
    worker.concurrency = 1;
    assert.throws(() => (worker.concurrency = 0), /concurrency is not an integer/);
    end.open();
    await waitUntil('all are acked', () => queue.leases('ack').length === 5);
    assert.equal([beside, worker.concurrency], [[1, 2, 3, 1, 1], 1]);
  }));

test('a worker is unreachable while its node is unavailable', () =>
  withNodeAndClient((admin, { url, adminToken }) =>
    withProxy(url, async (proxy) => {
      await admin.queues.create({ name: 'jobs' });
      await using client = await connect({
        nodes: proxy.address,
        learnNodes: false,
        refreshToken: adminToken,
      });
      const worker = client.queue('jobs').work(() => {}, { waitMs: 200 });
      await waitUntil('it polls', async () => (await admin.queue('jobs').consumers()).length === 1);
      proxy.refusing = true;
      proxy.cutAll();
      await waitUntil('it has noticed', () => worker.state === 'unreachable');
      proxy.refusing = false;
      await waitUntil('it polls again', () => worker.state === 'polling');
    }),
  ));

test('onDone follows the response to an ack, also to one of the handler, and follows no failure', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push('returns', 'acks', 'nacks', 'throws');
  const stored = gate();
  return withClient(
    async (asked) =>
      (asked.path.endsWith('/settle') && (await stored.opened)) || queue.script(asked),
    async ({ client, node }) => {
      const done: unknown[] = [];
      void client.queue('jobs').work(
        (message) => {
          if (message.json() === 'throws') {
            throw new Error('bad luck');
          }
          if (message.json() === 'acks') {
            void message.ack();
          }
          if (message.json() === 'nacks') {
            void message.nack();
          }
          return 42;
        },
        {
          concurrency: 4,
          onError() {},
          onDone: (message, result) => done.push(`${message.json()} ${result}`),
        },
      );
      await waitUntil('an ack has left', () => node.askedOf('/v1/queues/jobs/settle').length > 0);
      assert.equal(done, []);
      stored.open();
      await waitUntil('all are settled', () => queue.settled.length === 4);
      await client.close();
      assert.equal(done.sort(), ['acks 42', 'returns 42']);
    },
  );
});

test('close() waits for onDone and onDead, and they can still send', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    await client.queues.create({ name: 'notes' });
    await client.queue('jobs').send({ payload: 'good' });
    await client.queue('jobs').send({ payload: 'bad' });
    const closing = gate();
    const sent: unknown[] = [];
    let called = 0;
    const record = async (message: { json(): unknown }) => {
      called += 1;
      await closing.opened;
      await client.queue('notes').info();
      await client.queue('notes').send({ payload: 1 });
      sent.push(message.json());
    };

    void client.queue('jobs').work((message) => message.json() === 'bad' && message.reject('no'), {
      onDone: record,
      onDead: record,
    });
    await waitUntil('both callbacks run', () => called === 2);
    const closed = client.close();
    closing.open();
    await closed;

    assert.equal(sent.sort(), ['bad', 'good']);
  }));

for (const [stopGraceMs, waitMs] of [
  [undefined, 5_000],
  [2_000, 2_000],
  [8_000, 8_000],
] as const) {
  test(`with stopGraceMs ${stopGraceMs}, a stop waits ${waitMs} ms for a callback that hangs`, () => {
    const queue = new ScriptedQueue('jobs');
    queue.push(1);
    return withClock((pass) =>
      withClient(queue.script, async ({ client }) => {
        const called = gate();
        const onDone = () => {
          called.open();
          return gate().opened;
        };
        const worker = client.queue('jobs').work(() => {}, { stopGraceMs, onDone });
        await called.opened;

        let hasStopped = false;
        void worker.stop().then(() => (hasStopped = true));
        await pass(waitMs - 100);
        assert.not.ok(hasStopped);

        await pass(500);
        assert.ok(hasStopped);
      }),
    );
  });
}

for (const call of ['stop', 'close'] as const) {
  test(`${call}() in a callback waits for the other callbacks, but not for those that call it`, () => {
    const queue = new ScriptedQueue('jobs');
    queue.push('one', 'other', 'slow');
    return withClient(queue.script, async ({ client }) => {
      const allRun = gate();
      const reported: string[] = [];
      let called = 0;
      const onDone = async (message: { json(): unknown }) => {
        if (++called === 3) {
          allRun.open();
        }
        await allRun.opened;
        if (message.json() === 'slow') {
          await client.queue('jobs').info();
        } else {
          await (call === 'stop' ? worker.stop() : client.close());
        }
        reported.push(`${message.json()}`);
      };
      const options = { concurrency: 3, stopGraceMs: 60_000, onDone };
      const worker = client.queue('jobs').work(() => {}, options);

      await waitUntil('all callbacks have ended', () => reported.length === 3);
      await worker;
      assert.is(reported[0], 'slow');
    });
  });
}

test('a handler can wait for close(), and its job is acked', () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  return withClient(queue.script, async ({ client }) => {
    const jobs = client.queue('jobs');
    await jobs.work(() => jobs.info().then(() => client.close()));
    assert.equal(queue.leases('ack'), ['lease-1']);
  });
});

test('a handler that is no function is refused before a message is taken', () =>
  withWorker(async ({ queue, jobs }) => {
    const refusal = async (worker: Promise<void>) => (await rejection(worker)).message;
    assert.match(
      await refusal(jobs.work('./processor.js' as never)),
      'import the file, and write work(async',
    );
    assert.match(await refusal(jobs.workBatch('./processor.js' as never)), 'write workBatch(');
    for (const given of [undefined, {}, [() => {}]]) {
      assert.match(await refusal(jobs.work(given as never)), 'not a function');
    }
    assert.match(
      await refusal(jobs.work({ concurrency: 2 } as never)),
      'concurrency is not a handler',
    );
    assert.equal(queue.received, []);
  }));

test('a job runs in the handler of its name, and an unknown name makes a dead letter that says so', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'media' });
    const plain = client.queue('media');
    const media = plain.named<{ resize: { width: number }; mail: { to: string } }>();
    await media.send([
      { name: 'resize', payload: { width: 80 }, headers: { size: 'small' } },
      { name: 'mail', payload: { to: 'ana' } },
    ]);
    // @ts-expect-error The name is not one of the jobs.
    await media.send({ name: 'toString', payload: { to: 'ana' } });
    // @ts-expect-error The payload belongs to the other name.
    void (() => media.send({ name: 'mail', payload: { width: 80 } }));
    await plain.send({ payload: 0 });
    assert.match(
      (await rejection(plain.send({ name: '', payload: 0 }))).message,
      'name must be a text',
    );
    const seen: unknown[] = [];
    void media.work(
      {
        resize: (job) => seen.push([job.name, job.json().width, job.headers.size]),
        mail: (job) => seen.push([job.name, job.json().to]),
      },
      { onError() {} },
    );
    await waitUntil('two are dead', async () => (await plain.info()).counts.dead === 2);
    assert.equal(seen, [
      ['resize', 80, 'small'],
      ['mail', 'ana'],
    ]);
    assert.equal(
      (await plain.browse({ state: 'dead' })).messages.map(({ error }) => error).sort(),
      [
        'The job has no name: send it with a name, or with the header chasqui-name. This worker handles: resize, mail.',
        'There is no handler for the job "toString". This worker handles: resize, mail.',
      ],
    );
  }));

test('stop() waits for the running job and its ack, aborts nothing, and takes no further message', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    await jobs.send([{ payload: 1 }, { payload: 2 }]);
    const end = gate();
    const signals: AbortSignal[] = [];
    const worker = jobs.work((_, { signal }) => signals.push(signal) && end.opened);
    await waitUntil('a job runs', () => worker.running === 1);
    const stopped = worker.stop().then(() => jobs.info());
    await jobs.info();
    end.open();
    const { acked, ready } = (await stopped).counts;
    assert.equal(
      [acked, ready, signals.map(({ aborted }) => aborted), await worker],
      [1, 1, [false], undefined],
    );
  }));

test('after stop(), a job is still aborted by the signal or by the grace time, and may itself call stop()', async () => {
  for (const stopGraceMs of [undefined, 100]) {
    await withWorker(async ({ queue, jobs, options, stop, pass }) => {
      queue.push(1);
      const handle = async (_: unknown, { signal }: { signal: AbortSignal }) => {
        await worker.stop();
        await once(signal, 'abort');
      };
      const worker = jobs.work(handle, { ...options, stopGraceMs });
      await waitUntil('it stops', () => worker.state === 'stopped');
      assert.is(worker.running, 1);
      if (stopGraceMs === undefined) {
        stop();
      } else {
        await pass(stopGraceMs);
      }
      await worker.stop();
    });
  }
});

test('stop() does not wait for the end of a lease when no node responds to the ack', () =>
  withWorker(async ({ queue, jobs, options, errors, pass }) => {
    queue.leaseMs = 3_600_000;
    queue.settle = () => problem('partition_unavailable');
    queue.push(1);
    const end = gate();
    const worker = jobs.work(() => end.opened, options);
    await waitUntil('a job runs', () => worker.running === 1);
    const stopped = worker.stop();
    end.open();
    await waitUntil('the job has ended', () => worker.running === 0);
    await pass(120_000);
    await stopped;
    assert.match(String(errors[0]), 'The worker stopped before a node answered');
  }));

test('stop() ends a worker that has not reached a node yet', () =>
  withClient(
    () => problem('shutting_down'),
    async ({ client, node }) => {
      const worker = client.queue('jobs').work(() => {});
      await waitUntil('it retries', () => node.asked.length > 1);
      await worker.stop();
      assert.is(await worker, undefined);
    },
  ));

test('a paused worker keeps its process alive, and no failing callback ends it', () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create({ name: 'jobs' });
    await client.queue('jobs').send({ payload: 1 });
    const program = `const { connect } = await import('${import.meta.resolve('../client.js')}');
      const fail = async () => { throw new Error('mine'); };
      const nodes = ['${node.url}', 'http://127.0.0.1:${(await freePorts(1))[0]}'];
      const client = await connect({ nodes, refreshToken: process.env.TOKEN, onTokens: fail, onRetry: fail });
      const worker = client.queue('jobs').work(() => worker.pause(), { onDone: fail });
      const stopWhenPaused = () => (worker.state === 'paused' && ++looks > 5 ? worker.stop() : undefined);
      let looks = 0;
      setInterval(stopWhenPaused, 100).unref();
      await worker;
      console.log(worker.state);`;
    const env = { ...process.env, TOKEN: node.adminToken };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--eval', program], {
      env,
    });
    assert.is(stdout, 'stopped\n');
    for (const name of ['onTokens', 'onRetry', 'onDone']) {
      assert.match(stderr, `${name} threw`);
    }
  }));

test.run();
