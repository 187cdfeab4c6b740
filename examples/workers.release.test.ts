// Gives each recipe that receives messages a bad day.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../broker/test/rig/wait-until.ts';
import { type Command, example, withBadDay } from './test/bad-day.ts';
import { urlOf } from './test/running-example.ts';
import { giveWorkerBadDay, leaseMs, onQueue } from './test/worker-day.ts';

/** A job of `chasqui queue work`, whose payload is a number of seconds. */
const shellJob = ['sh', '-c', 'sleep "$(cat)"'];

for (const name of ['consumer', 'worker', 'events']) {
  test(`the example ${name} gets through a bad day, and reports the lost lease`, () =>
    withBadDay(async (day) => {
      await day.admin.queues.create({ name: 'orders', leaseMs, maxAttempts: 3 });
      await day.allow('orders', 'consume');
      const failures = name === 'worker' ? ['0'] : [];

      const { output } = await giveWorkerBadDay(day, {
        ...onQueue(day, 'orders'),
        start: () => day.start(example(name, 'orders', ...failures)),
        bad: { order: 1, amount: 1, ms: 'this makes the work throw' },
      });
      assert.match(output, /stale_lease|aborted/);
    }));
}

test('the subscriber gets through a bad day', () =>
  withBadDay(async (day) => {
    await day.admin.topics.create({ name: 'orders', partitions: 1 });
    const group = day.admin.subscription('orders-eu');
    await group.put({ filter: 'orders/eu/#', start: 'earliest', leaseMs });
    await day.allow('orders*', 'consume');

    await giveWorkerBadDay(day, {
      group,
      send: (payload) => day.admin.topic('orders').publish('eu', { payload }),
      start: () => day.start(example('subscriber', 'orders-eu')),
    });
  }));

test('a worker in the shell gets through a bad day', () =>
  withBadDay(async (day) => {
    await day.admin.queues.create({ name: 'orders', leaseMs, maxAttempts: 2 });
    await day.allow('orders', 'consume');
    const work: Command = [process.execPath, 'dist/tui/main.js', 'queue', 'work', 'orders'];

    await giveWorkerBadDay(day, {
      ...onQueue(day, 'orders'),
      start: () => day.start([...work, '--stop-grace', '20s', '--', ...shellJob]),
      job: (ms) => ms / 1_000,
    });
  }));

test('the imports get through a bad day, and only the failed one is cleaned up', () =>
  withBadDay(async (day) => {
    await day.allow('*', 'admin', 'publish', 'consume');
    await day.admin.queues.create({ name: 'failed-imports' });
    await using ana = await day.connect();
    await ana.queues.create({ name: 'imports', maxAttempts: 2, deadTo: 'failed-imports', leaseMs });

    const { output } = await giveWorkerBadDay(day, {
      ...onQueue(day, 'imports'),
      start: () => day.start(example('imports')),
      job: (ms) => ({ file: 'big.csv', ms }),
      bad: { file: 'cat.png' },
    });
    assert.equal(output.match(/deleting the upload \S+/g), ['deleting the upload cat.png']);
  }));

test('the flow gets through a bad day', () =>
  withBadDay(async (day) => {
    await day.allow('*', 'admin', 'publish', 'consume');
    await day.admin.queues.create({
      name: 'albums',
      leaseMs,
      dedupUntil: 'end',
      sendersCancel: true,
    });
    const settings = { PORT: '0', CALL_MS: '100', LIMIT: '100000' };
    const provider = day.start([process.execPath, 'dist/examples/flow/provider.js'], settings);
    const PROVIDER_URL = await urlOf(provider);

    await giveWorkerBadDay(day, {
      ...onQueue(day, 'albums'),
      start: () => day.start(example('flow'), { PROVIDER_URL }),
      job: (ms) => ({ id: crypto.randomUUID(), files: Array(1 + ms / 25).fill('a.jpg') }),
      bad: { id: 'bad', files: ['a.txt'] },
      givesBack: true,
    });
  }));

test("the webhook's target gets through a bad day, and runs each job once", () =>
  withBadDay(async (day) => {
    const webhookSecret = `whsec_${'A'.repeat(32)}`;
    const env = { WEBHOOK_SECRET: webhookSecret, PORT: '0' };
    const target = day.start(example('webhook-target'), env);
    const webhook = await urlOf(target);
    await day.allow('orders', 'admin', 'consume');
    await using ana = await day.connect();
    await ana.queues.create({ name: 'orders', webhook, webhookSecret, leaseMs, retryDelayMs: 100 });
    const orders = day.admin.queue('orders');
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
    await day.restart('SIGKILL');
    await untilCount('acked', 2);

    await orders.send({ payload: { order: 3, ms: 2_000 } });
    await target.says(/order 3 begins/);
    target.interrupt('SIGTERM');
    assert.is(await target.end(), 0);
    await untilCount('acked', 3);
    assert.equal(target.output.match(/\d(?= is done)/g), ['1', '2', '3']);
  }));

test.run();
