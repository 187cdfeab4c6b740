import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect } from '../connect.ts';
import type { QueueClient } from '../resources/queue-client.ts';
import { gate } from '../test/gate.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { withWorker } from '../test/with-worker.ts';
import type { Interruption } from './job-run.ts';
import type { WorkOptions } from './work-options.ts';

type Work = (context: { readonly signal: AbortSignal }) => Promise<unknown>;

const workers: Record<string, (jobs: QueueClient, work: Work, options: WorkOptions) => unknown> = {
  'a handler': (jobs, work, options) => jobs.work((_, context) => work(context), options),
  'a batch handler': (jobs, work, options) =>
    jobs.workBatch((_, context) => work(context), options),
  'a handler behind a wrapper': (jobs, work, options) =>
    jobs.work((_, context) => work({ ...context }), options),
  'a handler with a result': (jobs, work, options) =>
    jobs.work((_, context) => work(context), { ...options, results: true }),
  'a handler with a time limit': (jobs, work, options) =>
    jobs.work((_, context) => work(context), { ...options, timeoutMs: 60_000 }),
};

for (const [name, startWorker] of Object.entries(workers)) {
  test(`the job of ${name} that returns because of a stop is released`, () =>
    withWorker(async ({ queue, jobs, options, errors, stop }) => {
      queue.push('report');
      const started = gate();
      const work: Work = async ({ signal }) => {
        started.open();
        await once(signal, 'abort');
        return 'six of a hundred pages';
      };
      const worker = startWorker(jobs, work, options);

      await started.opened;
      stop();
      await worker;

      assert.equal(
        queue.settled.map(({ kind }) => kind),
        ['release'],
      );
      assert.equal(
        errors.map((error) => (error as Interruption).kind),
        ['stop'],
      );
    }));
}

test('after a stop, a job is acked if its handler has acked it, has never taken its signal, or has caused the stop', () =>
  withWorker(async ({ queue, jobs, options, stop }) => {
    queue.push('acks', 'ignores', 'looks late', 'stops');
    const stopped = gate();
    await jobs.work(
      async (message, context) => {
        if (message.json() === 'stops') {
          await waitUntil('all run', () => queue.leased === 4);
          context.signal.throwIfAborted();
          stop();
          stopped.open();
        }
        await stopped.opened;
        if (message.json() === 'acks' && context.signal.aborted) {
          await message.ack();
        }
        return message.json() === 'looks late' && context.signal.aborted;
      },
      { ...options, concurrency: 4 },
    );

    assert.equal(queue.leases('ack').sort(), ['lease-acks', 'lease-ignores', 'lease-stops']);
    assert.equal(queue.leases('release'), ['lease-looks late']);
  }));

test('a handler that calls close() is acked, and the job that this cuts short keeps its attempt', () =>
  withNodeAndClient(async (client, { url, tokenOf }) => {
    await client.queues.create({ name: 'q', shared: true });
    const queue = client.queue('q');
    await queue.send(['print', 'close'].map((name) => ({ name, payload: name })));
    const deployed = await connect({ nodes: url, token: await tokenOf('ana') });
    const printing = gate();

    await deployed.queue('q').work(
      {
        print(_, { signal }) {
          printing.open();
          return once(signal, 'abort');
        },
        async close(_, { signal }) {
          await printing.opened;
          signal.throwIfAborted();
          await deployed.close();
        },
      },
      { concurrency: 2, onError() {} },
    );
    await deployed.close();

    const left = await queue.receiveBatch({ max: 2 });
    assert.equal(
      left.map(({ name, attempt }) => ({ name, attempt })),
      [{ name: 'print', attempt: 1 }],
    );
    assert.is((await queue.info()).counts.acked, 1);
  }));

test.run();
