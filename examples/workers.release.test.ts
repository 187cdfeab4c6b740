// Takes each recipe that receives messages through failures.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../broker/test/rig/wait-until.ts';
import { type Command, example, withFailureRig } from './test/failure-rig.ts';
import { urlOf } from './test/running-example.ts';
import { leaseMs, onQueue, runWorkerFailures } from './test/worker-failures.ts';

/** A job of `chasqui queue work`, whose payload is a number of seconds. */
const shellJob = ['sh', '-c', 'sleep "$(cat)"'];

for (const name of ['consumer', 'worker', 'events']) {
  test(`the example ${name} survives failures, and reports the lost lease`, () =>
    withFailureRig(async (rig) => {
      await rig.admin.queues.create({ name: 'orders', leaseMs, maxAttempts: 3 });
      await rig.allow('orders', 'consume');
      const failures = name === 'worker' ? ['0'] : [];

      const { output } = await runWorkerFailures(rig, {
        ...onQueue(rig, 'orders'),
        start: () => rig.start(example(name, 'orders', ...failures)),
        bad: { order: 1, amount: 1, ms: 'this makes the work throw' },
      });
      assert.match(output, /stale_lease|aborted/);
    }));
}

test('the subscriber survives failures', () =>
  withFailureRig(async (rig) => {
    await rig.admin.topics.create({ name: 'orders', partitions: 1 });
    const group = rig.admin.subscription('orders-eu');
    await group.put({ filter: 'orders/eu/#', start: 'earliest', leaseMs });
    await rig.allow('orders*', 'consume');

    await runWorkerFailures(rig, {
      group,
      send: (payload) => rig.admin.topic('orders').publish('eu', { payload }),
      start: () => rig.start(example('subscriber', 'orders-eu')),
    });
  }));

test('a worker in the shell survives failures', () =>
  withFailureRig(async (rig) => {
    await rig.admin.queues.create({ name: 'orders', leaseMs, maxAttempts: 2 });
    await rig.allow('orders', 'consume');
    const work: Command = [process.execPath, 'dist/tui/main.js', 'queue', 'work', 'orders'];

    await runWorkerFailures(rig, {
      ...onQueue(rig, 'orders'),
      start: () => rig.start([...work, '--stop-grace', '20s', '--', ...shellJob]),
      job: (ms) => ms / 1_000,
    });
  }));

test('the imports survive failures, and only the failed one is cleaned up', () =>
  withFailureRig(async (rig) => {
    await rig.allow('*', 'admin', 'publish', 'consume');
    await rig.admin.queues.create({ name: 'failed-imports' });
    await using ana = await rig.connect();
    await ana.queues.create({ name: 'imports', maxAttempts: 2, deadTo: 'failed-imports', leaseMs });

    const { output } = await runWorkerFailures(rig, {
      ...onQueue(rig, 'imports'),
      start: () => rig.start(example('imports')),
      job: (ms) => ({ file: 'big.csv', ms }),
      bad: { file: 'cat.png' },
    });
    assert.equal(output.match(/deleting the upload \S+/g), ['deleting the upload cat.png']);
  }));

test('the flow survives failures', () =>
  withFailureRig(async (rig) => {
    await rig.allow('*', 'admin', 'publish', 'consume');
    await rig.admin.queues.create({
      name: 'albums',
      leaseMs,
      dedupUntil: 'end',
      sendersCancel: true,
    });
    const settings = { PORT: '0', CALL_MS: '100', LIMIT: '100000' };
    const provider = rig.start([process.execPath, 'dist/examples/flow/provider.js'], settings);
    const PROVIDER_URL = await urlOf(provider);

    await runWorkerFailures(rig, {
      ...onQueue(rig, 'albums'),
      start: () => rig.start(example('flow'), { PROVIDER_URL }),
      job: (ms) => ({ id: crypto.randomUUID(), files: Array(1 + ms / 25).fill('a.jpg') }),
      bad: { id: 'bad', files: ['a.txt'] },
      givesBack: true,
    });
  }));

test("the webhook's target survives failures, and runs each job once", () =>
  withFailureRig(async (rig) => {
    const webhookSecret = `whsec_${'A'.repeat(32)}`;
    const env = { WEBHOOK_SECRET: webhookSecret, PORT: '0' };
    const target = rig.start(example('webhook-target'), env);
    const webhook = await urlOf(target);
    await rig.allow('orders', 'admin', 'consume');
    await using ana = await rig.connect();
    await ana.queues.create({ name: 'orders', webhook, webhookSecret, leaseMs, retryDelayMs: 100 });
    const orders = rig.admin.queue('orders');
    const untilCount = (state: 'leased' | 'acked' | 'dead', count: number) =>
      waitUntil(`${count} are ${state}`, async () => (await orders.info()).counts[state] === count);

    assert.is((await fetch(webhook, { method: 'POST', body: '{"order":9}' })).status, 401);
    await orders.send({ payload: 'hello', contentType: 'text/plain' });
    await untilCount('dead', 1);
    assert.match(
      (await orders.browse({ state: 'dead' })).messages[0]!.error!,
      /422.*not valid JSON/,
    );

    await orders.send({ payload: { order: 1, ms: leaseMs + 1_000 } });
    await untilCount('acked', 1);

    await orders.send({ payload: { order: 2, ms: 3_000 } });
    await untilCount('leased', 1);
    await rig.restart('SIGKILL');
    await untilCount('acked', 2);

    await orders.send({ payload: { order: 3, ms: 2_000 } });
    await target.says(/order 3 begins/);
    target.interrupt('SIGTERM');
    assert.is(await target.end(), 0);
    await untilCount('acked', 3);
    assert.equal(target.output.match(/\d(?= is done)/g), ['1', '2', '3']);
  }));

test.run();
