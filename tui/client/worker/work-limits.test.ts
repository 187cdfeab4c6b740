import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ChasquiError } from '../chasqui-error.ts';
import { connect } from '../connect.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { problem } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { withWorker } from '../test/with-worker.ts';
import { abandonMs } from './job-run.ts';
import { type Handler, Reject } from './worker.ts';

const never = new Promise<void>(() => {});

/** A handler that adds its signal to `signals`, and ends when that fires. */
const untilAborted =
  (signals: AbortSignal[]): Handler =>
  (_, { signal }) =>
    signals.push(signal) && once(signal, 'abort');

test('at its timeout a job is signalled, and fails even if it returns; only a Reject still counts', () =>
  withWorker(async ({ queue, jobs, options, pass, errors }) => {
    queue.push('returns', 'throws', 'rejects', 'quick');
    const kinds: unknown[] = [];
    void jobs.work(
      async (message, { signal }) => {
        if (message.json() === 'quick') {
          return;
        }
        await once(signal, 'abort');
        kinds.push(signal.reason.kind);
        if (message.json() === 'rejects') {
          throw new Reject('declined');
        }
        if (message.json() === 'throws') {
          throw new Error('aborted');
        }
      },
      { ...options, concurrency: 4, timeoutMs: 100 },
    );
    await waitUntil('one is acked', () => queue.leases('ack').length === 1);
    await pass(95);
    assert.equal(kinds, []);
    await pass(5);
    await waitUntil('all are settled', () => queue.leased === 0);
    assert.equal(kinds, ['timeout', 'timeout', 'timeout']);
    assert.equal(queue.leases('reject'), ['lease-rejects']);
    const reasons = queue.settled.filter(({ kind }) => kind === 'nack').map(({ error }) => error);
    assert.equal(reasons, Array(2).fill('TimeoutError: The job took longer than 100 ms.'));
    assert.is(errors.length, 3);
  }));

test('a handler that blocks the event loop beyond its timeout is not acked', () =>
  withWorker(async ({ queue, jobs, options }) => {
    queue.push(1);
    const { now } = performance;
    const block = () => {
      performance.now = () => now() + 101;
    };
    void jobs.work(block, { ...options, timeoutMs: 100 });
    await waitUntil('it is settled', () => queue.settled.length === 1);
    assert.equal(queue.leases('nack'), ['lease-1']);
  }));

for (const concurrency of [1, 3]) {
  test(`a worker with concurrency ${concurrency} pauses at ten more abandoned handlers, until one ends`, () =>
    withWorker(async ({ queue, jobs, options, pass, errors }) => {
      const hung: ReturnType<typeof gate>[] = [];
      const handler = () => {
        hung.push(gate());
        return hung.at(-1)!.opened.then(() => Promise.reject(new Error('late')));
      };
      const worker = jobs.work(handler, { ...options, concurrency, timeoutMs: 100 });
      const limitErrors = () =>
        errors.filter((one) => (one as ChasquiError).code === 'limit_reached');

      for (let count = 1; count <= concurrency + 10; count++) {
        assert.equal([worker.state, limitErrors()], ['polling', []]);
        queue.push(count);
        await waitUntil('it runs', () => hung.length === count);
        await pass(100 + abandonMs - 5);
        assert.is(queue.leased, 1);
        await pass(5);
        await waitUntil('it has failed', () => queue.leases('nack').length === count);
      }
      assert.equal([worker.state, worker.running], ['paused', concurrency + 10]);
      assert.match(String(limitErrors()), 'until an abandoned handler ends');

      queue.push('next');
      await jobs.info();
      assert.is(hung.length, concurrency + 10);

      hung[0]!.open();
      await waitUntil('the next runs', () => hung.length === concurrency + 11);
      hung.at(-1)!.open();
      assert.is(limitErrors().length, 1);
    }));
}

test('a worker that pauses because its concurrency is lowered reports that each time', () =>
  withWorker(async ({ queue, jobs, options, pass, errors }) => {
    queue.push(...Array.from({ length: 15 }, (_, index) => index));
    const worker = jobs.work(() => never, { ...options, concurrency: 15, timeoutMs: 100 });
    const limitErrors = () =>
      errors.filter((one) => (one as ChasquiError).code === 'limit_reached').length;
    await waitUntil('all run', () => worker.running === 15);
    await pass(100 + abandonMs);
    await waitUntil('all have failed', () => queue.leases('nack').length === 15);

    const seen = [2, 1, 15, 2].map((concurrency) => {
      worker.concurrency = concurrency;
      return `${worker.state} ${limitErrors()}`;
    });
    assert.equal(seen, ['paused 1', 'paused 1', 'polling 1', 'paused 2']);
  }));

test('a stop lets jobs end as usual for the grace time, and then gives the others back', () =>
  withWorker(async ({ queue, jobs, options, pass, stop }) => {
    queue.push('done', 'fails', 'loops', 'hangs');
    const stopped = gate();
    const signals: AbortSignal[] = [];
    const work = jobs.work(
      async (message, { signal }) => {
        signals.push(signal);
        await stopped.opened;
        if (message.json() === 'fails') {
          throw new Error('bad luck');
        }
        if (message.json() === 'loops') {
          await once(signal, 'abort');
        }
        if (message.json() === 'hangs') {
          await never;
        }
      },
      { ...options, concurrency: 4, stopGraceMs: 100 },
    );
    await waitUntil('all run', () => signals.length === 4);
    stop();
    stopped.open();
    await waitUntil('two have ended', () => queue.settled.length === 2);
    await pass(95);
    assert.not(signals.some(({ aborted }) => aborted));
    await pass(5);
    await waitUntil('one is given back', () => queue.settled.length === 3);
    await pass(abandonMs);
    await work;
    assert.equal(
      signals.map(({ reason }) => reason?.kind),
      [undefined, undefined, 'stop', 'stop'],
    );
    assert.equal(
      ['ack', 'nack', 'release'].map((kind) => queue.leases(kind)),
      [['lease-done'], ['lease-fails'], ['lease-hangs', 'lease-loops']],
    );
  }));

test('a timeout during the grace time of a stop costs an attempt', () =>
  withWorker(async ({ queue, jobs, options, pass, stop }) => {
    queue.push(1);
    const started = gate();
    const end = gate();
    const handler = () => Promise.resolve(started.open()).then(() => end.opened);
    const work = jobs.work(handler, { ...options, timeoutMs: 50, stopGraceMs: 100 });
    await started.opened;
    stop();
    await pass(100);
    end.open();
    await work;
    assert.equal(queue.leases('nack'), ['lease-1']);
  }));

test('the signal of a lost lease says so', () =>
  withWorker(async ({ queue, jobs, options, pass }) => {
    queue.stale.add('lease-1');
    queue.push(1);
    const signals: AbortSignal[] = [];
    void jobs.work(untilAborted(signals), { ...options, leaseMs: 1_200 });
    await waitUntil('it runs', () => signals[0]);
    await pass(400);
    await waitUntil('it is notified', () => signals[0]!.aborted);
    assert.equal([signals[0]!.reason.kind, signals[0]!.reason.code], ['lease_lost', 'stale_lease']);
  }));

test('deleting a message cancels its job, also for a worker that may only consume', () =>
  withClock((pass) =>
    withNodeAndClient(async (admin, { url }) => {
      await admin.queues.create({ name: 'jobs', leaseMs: 1_200 });
      const { id } = await admin.queue('jobs').send({ payload: 1 });
      const { token } = await admin.tokens.create({ name: 'worker', rights: ['consume'] });
      await using client = await connect({ nodes: url, token });
      const signals: AbortSignal[] = [];
      void client.queue('jobs').work(untilAborted(signals));
      await waitUntil('it runs', () => signals[0]);
      await admin.queue('jobs').removeMessage(id);
      await pass(400);
      await waitUntil('it is notified', () => signals[0]!.aborted);
      assert.is(signals[0]!.reason.kind, 'cancelled');
    }),
  ));

test('a handler that the client waits for at its close still gets the reply to a request', () =>
  withNodeAndClient(async (admin, { url, adminToken }) => {
    for (const name of ['jobs', 'double']) {
      await admin.queues.create({ name });
    }
    await admin.queue('jobs').send({ payload: 21 });
    const client = await connect({ nodes: url, refreshToken: adminToken });
    void client
      .queue('jobs')
      .work((job) => client.queue('double').request({ payload: job.json() }), { results: true });
    const [request] = await admin.queue('double').receiveBatch({ waitMs: 60_000 });
    const closed = client.close();
    await request!.ack({ result: 42 });
    await closed;
    assert.is((await admin.queue('jobs').info()).counts.acked, 1);
  }));

test('`retryForMs` covers the start of the work', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1);
  let requests = 0;
  await withClock((pass) =>
    withClient(
      (asked) => (requests++ === 0 ? problem('shutting_down') : queue.script(asked)),
      async ({ client }) => {
        const stop = new AbortController();
        const work = client
          .queue('jobs')
          .work(() => stop.abort(), { retryForMs: Number.POSITIVE_INFINITY, signal: stop.signal });
        await Promise.race([
          work,
          waitUntil('it asks again', async () => requests > 1 || (await pass(100))),
        ]);
        await work;
        assert.equal(queue.leases('ack'), ['lease-1']);
      },
      // Each call gives up at its first refusal.
      { timeoutMs: 400, backoff: { baseMs: 1_000, maxMs: 1_000 } },
    ),
  );
});

test('a time limit or a batch size out of range is refused by name', () =>
  withWorker(async ({ jobs }) => {
    const wrong = [
      { timeoutMs: 0 },
      { timeoutMs: '5s' },
      { stopGraceMs: -1 },
      { size: 501 },
      { waitMs: Number.NaN },
    ];
    for (const options of wrong) {
      const error: ChasquiError = await rejection(jobs.workBatch(() => {}, options as never));
      assert.is(error.issues[0]?.path, `/${Object.keys(options)[0]}`);
    }
  }));

test.run();
