import { hostname } from 'node:os';
import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type Command, type FailureRig, withFailureRig } from '../test/failure-rig.ts';
import { leaseMs, onQueue, runWorkerFailures } from '../test/worker-failures.ts';

const test = testUnless(missingPackage('python3'));
/** The options `-I -S` hide all installed packages. */
const worker: Command = ['python3', '-I', '-S', 'examples/python-worker/worker.py', 'jobs'];

async function createJobs(rig: FailureRig, options: object = {}) {
  await rig.admin.queues.create({ name: 'jobs', leaseMs, ...options });
  await rig.allow('jobs', 'consume');
  return rig.admin.queue('jobs');
}

test('the Python worker survives failures, and reports the deleted job', () =>
  withFailureRig(async (rig) => {
    await createJobs(rig);
    const start = () => rig.start(worker);
    const { output } = await runWorkerFailures(rig, { ...onQueue(rig, 'jobs'), start });
    assert.match(output, 'is cancelled');
  }));

test('the Python worker stops a cancelled job, and returns the result of the next one', () =>
  withFailureRig(async (rig) => {
    const jobs = await createJobs(rig, { leaseMs: 3_600_000, maxLeased: 1 });
    const running = rig.start(worker);
    const { id } = await jobs.send({ payload: { order: 1, ms: 3_600_000 } });
    await running.says(/order 1 begins/);

    await jobs.removeMessage(id);
    await running.says(/is cancelled/);
    assert.equal(await jobs.request({ payload: { order: 2 } }), { shipped: 2 });
    assert.is(running.count(/order 1 is done/), 0);
  }));

test("a failed job waits for the queue's retry delay or a growing one, with its error cut to fit", () =>
  withFailureRig(async (rig) => {
    const jobs = await createJobs(rig, { maxAttempts: 3 });
    // The sample work fails with a long text, which begins with half of a surrogate pair.
    const failing = [
      'import runpy, time',
      'def fail(_): raise ValueError("\\ud83d" + "\\u20ac" * 2000)',
      'time.sleep = fail',
      `runpy.run_path("${worker[3]}", run_name="__main__")`,
    ];
    const running = rig.start(['python3', '-c', failing.join('\n'), 'jobs']);

    const { id } = await jobs.send({ payload: { order: 1, ms: 60_000 } });
    await rig.admin.messages.ended(id, { timeoutMs: 60_000 });
    const [dead] = (await jobs.browse({ state: 'dead' })).messages;
    assert.is(dead!.error, `ValueError: ?${'€'.repeat(337)}`);
    assert.ok(Date.now() - Date.parse(`${dead!.publishedAt}`) >= 3_000, 'it waits 1 s and 2 s');

    await rig.admin.queues.update('jobs', { retryDelayMs: 3_600_000 });
    await jobs.send({ payload: { order: 2, ms: 60_000 } });
    const { dueAt } = await waitUntil(
      'the job waits for its retry',
      async () => (await jobs.browse({ state: 'retrying' })).messages[0],
    );
    assert.ok(Date.parse(`${dueAt}`) > Date.now() + 1_800_000);

    const [consumer] = await jobs.consumers();
    assert.match(consumer!.consumer, new RegExp(`^${hostname()}:\\d+$`));
    running.interrupt();
    assert.is(await running.end(), 0);
  }));

test('the Python worker retries a lost ack, stops during an outage, and ends at a wrong token', () =>
  withFailureRig(async (rig) => {
    const jobs = await createJobs(rig, { leaseMs: 3_600_000 });
    await withProxy(rig.addresses[0], async (proxy) => {
      const running = rig.start(worker, { CHASQUI_URL: proxy.address });
      const { id } = await jobs.send({ payload: { order: 1, ms: 3_000 } });
      await running.says(/order 1 begins/);
      proxy.refusing = true;
      await running.says(/trying again/);
      proxy.refusing = false;
      assert.is((await rig.admin.messages.ended(id, { timeoutMs: 60_000 })).state, 'acked');
      assert.is(running.count(/order 1 is done/), 1);

      proxy.refusing = true;
      proxy.cutAll();
      running.interrupt('SIGTERM');
      assert.is(await running.end(), 0);
    });

    const refused = rig.start(worker, { CHASQUI_TOKEN: 'wrong' });
    assert.is(await refused.end(), 1);
    assert.match(refused.output, /^The broker refused the call: .*invalid_token.*\n$/);
  }));

test.run();
