// One job hangs in each of its five attempts, and ignores its signal.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import * as browser from '../browser.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { withClock } from '../test/with-clock.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import type { WorkOptions } from './work-options.ts';
import type { WorkerHandle } from './worker-handle.ts';

type Run = (job: { json(): unknown }) => unknown;

interface Form {
  readonly groupOptions?: object;
  readonly isSubscription?: boolean;
  readonly connect?: typeof browser.connect;
  start(client: Chasqui, run: Run, options: WorkOptions): WorkerHandle;
}

const withOptions = (own: WorkOptions): Form => ({
  start: (client, run, options) => client.queue('jobs').work(run, { ...options, ...own }),
});
const plain = withOptions({});
const anyPayload = {
  '~standard': { version: 1, validate: async (value: unknown) => ({ value }) },
} as const;

const forms: Record<string, Form> = {
  'default options': plain,
  'concurrency 2': withOptions({ concurrency: 2 }),
  'concurrency 5': withOptions({ concurrency: 5 }),
  prefetch: withOptions({ prefetch: 100 }),
  results: withOptions({ results: true }),
  'a grace time': withOptions({ stopGraceMs: 1_000 }),
  'key order': { ...plain, groupOptions: { ordered: 'key', maxAttempts: 5 } },
  'maxLeased 1': { ...plain, groupOptions: { maxLeased: 1 } },
  'the entry for browsers': { ...plain, connect: browser.connect },
  'named handlers': {
    start: (client, run, options) => client.queue('jobs').work({ mail: run }, options),
  },
  'a schema': {
    start: (client, run, options) =>
      client.queue('jobs', { schema: anyPayload }).work(run, options),
  },
  batches: {
    start: (client, run, options) =>
      client.queue('jobs').workBatch((jobs) => Promise.all(jobs.map(run)), options),
  },
  'a subscription': {
    isSubscription: true,
    start: (client, run, options) => client.subscription('jobs').work(run, options),
  },
};

/**
 * Creates the queue or subscription `jobs`. Returns its handle, and a function that sends to it.
 */
async function createGroup(admin: Chasqui, { groupOptions, isSubscription }: Form) {
  const options = { retryDelayMs: 1_000, ...groupOptions };
  const message = (payload: string) => ({ payload, name: 'mail', key: 'k' });
  if (!isSubscription) {
    await admin.queues.create({ name: 'jobs', ...options });
    const group = admin.queue('jobs');
    return { group, send: (payload: string) => group.send(message(payload)) };
  }

  await admin.topics.create({ name: 'news' });
  await admin.subscriptions.put('jobs', { filter: 'news/#', ...options });
  const send = (payload: string) => admin.topic('news').publish('a', message(payload));
  return { group: admin.subscription('jobs'), send };
}

for (const [name, form] of Object.entries(forms)) {
  test(`a worker with ${name} finishes all other jobs while one hangs through five attempts`, () =>
    withClock((pass) =>
      withNodeAndClient(async (admin, { url, adminToken }) => {
        const { group, send } = await createGroup(admin, form);
        await using client = await (form.connect ?? connect)({
          nodes: url,
          refreshToken: adminToken,
        });
        const passUntil = (what: string, ackedCount: number) => {
          const isReached = async () => {
            await pass(500);
            const { acked, dead } = (await group.info()).counts;
            return acked === ackedCount && dead === 1;
          };
          return waitUntil(what, isReached, { everyMs: 1, deadlineMs: 120_000 });
        };

        // Each attempt of the hanging job sends a sound one.
        const run: Run = (job) =>
          job.json() === 'hangs' ? send('sound').then(() => new Promise(() => {})) : undefined;
        const errors: unknown[] = [];
        const onError = (error: unknown) => errors.push((error as Error).name);
        const worker = form.start(client, run, { timeoutMs: 1_000, onError });
        await send('hangs');
        await passUntil('the hanging job is dead', 5);

        await send('later');
        await passUntil('a later job is done', 6);
        assert.equal([worker.state, worker.running], ['polling', 5]);
        assert.equal(errors, Array(5).fill('TimeoutError'));
      }),
    ));
}

test('a job that hangs through the many attempts of an ordered queue stops no other key', () =>
  withClock((pass) =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', ordered: 'key' });
      const queue = client.queue('jobs');
      await queue.send({ payload: 'hangs', key: 'a' });
      const worker = queue.work(() => new Promise(() => {}), {
        timeoutMs: 100,
        backoff: { baseMs: 1, maxMs: 1 },
        onError() {},
      });

      const hasHungOften = async () => {
        await pass(1_000);
        assert.is.not(worker.state, 'paused');
        return worker.running > 12;
      };
      await waitUntil('twelve attempts hang', hasHungOften, { everyMs: 1, deadlineMs: 120_000 });

      // The client closes once the last call is abandoned too.
      let isStopped = false;
      void worker.stop().then(() => {
        isStopped = true;
      });
      const hasStopped = async () => {
        await pass(1_000);
        return isStopped;
      };
      await waitUntil('the worker has stopped', hasStopped, { everyMs: 1 });
    }),
  ));

test('queue why advises a restart of a worker that too many hanging jobs have paused', () =>
  withClock((pass) =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', lateAfterMs: 1_000 });
      const queue = client.queue('jobs');
      await queue.send(Array(12).fill({ payload: 'hangs' }));
      const worker = queue.work(() => new Promise(() => {}), { timeoutMs: 100, onError() {} });

      const findAdvice = async () => {
        await pass(1_000);
        const verdict = await queue.why();
        const reason = verdict.find(({ cause }) => cause === 'no_consumers');
        return (
          worker.state === 'paused' && reason && adviceOf(reason, anyQueue, undefined, verdict).text
        );
      };
      const advice = await waitUntil('no worker polls', findAdvice, {
        everyMs: 1,
        deadlineMs: 120_000,
      });
      assert.is(advice, 'Start the workers, or restart them if hung jobs have paused them.');
    }),
  ));

test.run();
