import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { failureText } from '../receive/failure-text.ts';
import { problem } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { withWorker } from '../test/with-worker.ts';
import { Reject } from './worker.ts';

const halfEmoji = 'Hi 😀'.slice(0, 4);
const revoked = Proxy.revocable({}, {});
revoked.revoke();

/** Returns the lines that `action` prints with this method of the console. */
async function printed(method: 'warn' | 'error', action: () => Promise<void>): Promise<string[]> {
  const print = mock.method(console, method, () => {});
  await action().finally(() => print.mock.restore());
  return print.mock.calls.map((call) => call.arguments[0]);
}

test('the first line of a failure has its type, code, message and causes', () => {
  class Declined extends Error {}
  const refused = (port: number) =>
    Object.assign(new Error(`connect ECONNREFUSED :${port}`), { code: 'ECONNREFUSED' });
  const circular = new Error('round');
  circular.cause = circular;
  const cases: [unknown, string][] = [
    [new Error('plain'), 'plain'],
    [new Declined(), 'Declined'],
    [{ code: 'E42', message: 'no stock' }, 'E42: no stock'],
    [{ status: 500 }, '{"status":500}'],
    [Object.create(null), '{}'],
    [undefined, 'undefined'],
    [Symbol('odd'), 'Symbol(odd)'],
    [circular, 'round'],
    [revoked.proxy, 'The handler threw a value that cannot be read.'],
    [
      new TypeError('fetch failed', { cause: new AggregateError([refused(1), refused(2)]) }),
      'TypeError: fetch failed; caused by AggregateError; caused by connect ECONNREFUSED :1; caused by connect ECONNREFUSED :2',
    ],
  ];
  for (const [thrown, line] of cases) {
    assert.is(failureText(thrown).split('\n')[0], line);
  }
});

test('a long message leaves space for its cause and the stack', () => {
  const text = failureText(
    new RangeError('😀'.repeat(5_000), { cause: new Error('я'.repeat(5_000)) }),
  );
  assert.ok(Buffer.byteLength(text) <= limits.reasonBytesMax);
  assert.match(text, /^RangeError: 😀+; caused by я+\n {2}at /u);
});

test('no thrown value harms the other jobs, even if onError throws too', async () => {
  const thrown = [new Error(halfEmoji), new Reject(halfEmoji), Object.create(null), revoked.proxy];
  const lines = await printed('error', () =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs', maxAttempts: 1 });
      const jobs = client.queue<number>('jobs');
      await jobs.send([0, 1, 2, 3, 4, 5].map((payload) => ({ payload })));
      const onError = (_: unknown, message: { json(): unknown }) => {
        if (message.json() === 0) {
          throw new Error('no log');
        }
        return Promise.reject(new Error('no log'));
      };
      void jobs.work((job) => job.json() in thrown && Promise.reject(thrown[job.json()]), {
        concurrency: 6,
        onError,
      });
      const counts = async () => (await jobs.info()).counts;
      await waitUntil(
        'all have ended',
        async () => (await counts()).dead === 4 && (await counts()).acked === 2,
      );
      const letters = (await jobs.browse({ state: 'dead' })).messages;
      const { reason, error } = letters.find(({ payload }) => payload === 1)!;
      assert.equal([reason, error], ['rejected', 'Hi \ufffd']);
    }),
  );
  assert.is(lines.filter((line) => line.includes('onError threw no log')).length, 4);
});

test('a node that refuses a batch because of one settlement still gets the others', async () => {
  const queue = new ScriptedQueue('jobs');
  queue.push(1, 2, 3, 4, 5);
  await withClient(
    (asked) =>
      JSON.stringify(asked.body).includes('refused')
        ? problem('invalid_request')
        : queue.script(asked),
    async ({ client }) => {
      const [a, b, c, d, e] = await client.queue('jobs').receiveBatch({ max: 5 });
      const settling = [
        a!.ack(),
        b!.nack({ error: 'refused' }),
        c!.nack({ temporary: true }),
        d!.reject(),
        e!.ack(),
      ];
      const failed = (await Promise.allSettled(settling)).map(
        ({ status }) => status === 'rejected',
      );
      assert.equal(failed, [false, true, false, false, false]);
      assert.equal(queue.settled.map(({ kind }) => kind).sort(), ['ack', 'ack', 'nack', 'reject']);
    },
  );
});

test('Reject and ChasquiError of another copy of the package are recognised, and subclasses stay apart', async () => {
  const copyOf = (path: string) => import(`${new URL(path, import.meta.url)}?copy`);
  const worker = await copyOf('./worker.js');
  const errors = await copyOf('../chasqui-error.js');
  class Declined extends Reject {}
  assert.is.not(worker.Reject, Reject);
  assert.ok(new errors.ChasquiError('timed_out') instanceof ChasquiError);
  assert.equal(
    [new Declined('x'), new Reject('x'), new Error('x'), null].map((one) =>
      [one instanceof Reject, one instanceof Declined].join(),
    ),
    ['true,true', 'true,false', 'false,false', 'false,false'],
  );
  await withWorker(async ({ queue, jobs, options }) => {
    queue.push(1);
    void jobs.work(() => Promise.reject(new worker.Reject('declined')), options);
    await waitUntil('it is settled', () => queue.settled.length === 1);
    assert.equal(queue.settled, [{ kind: 'reject', lease: 'lease-1', reason: 'declined' }]);
  });
});

test('a message knows its last attempt, by its own limit or that of its queue', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs', maxAttempts: 2 });
    const jobs = client.queue('jobs');
    for (const maxAttempts of [undefined, 1, 3]) {
      await jobs.send({ payload: 1, maxAttempts });
      for (let attempt = 1; attempt <= (maxAttempts ?? 2); attempt++) {
        const [message] = await jobs.receiveBatch({ waitMs: 60_000 });
        await message!.nack();
        assert.is(message!.lastAttempt, message!.outcome?.outcome === 'dead');
      }
    }
    assert.is((await jobs.info()).counts.dead, 3);
  }));

test('without onError a failure is printed, with control characters replaced', async () => {
  const lines = await printed('error', () =>
    withWorker(async ({ queue, jobs }) => {
      queue.push(1);
      void jobs.work(() => Promise.reject('a\x1b[2J\nb'));
      await waitUntil('it has failed', () => queue.settled.length === 1);
    }),
  );
  assert.equal(lines, ['chasqui: jobs 1-1, attempt 1: a\ufffd[2J\n  b']);
});

test.run();
