import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { warningsOf } from '../test/warnings-of.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const holding = { temporary: true, delayMs: 600_000, hold: 'queue' } as const;
const payloads = (length: number) => Array.from({ length }, (_, payload) => ({ payload }));
const refusalOf = (call: Promise<unknown>) => call.then(() => 'accepted', String);

for (const prefetch of [0, 50]) {
  test(`500 jobs against a limit of 100 calls are refused only where they ran: prefetch ${prefetch}`, () =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'calls', maxHoldMs: 600_000 });
      const queue = client.queue('calls');
      await queue.send(payloads(500));

      const provider = { allowed: 100, served: 0, refused: 0 };
      const worker = queue.work(
        (job) => {
          const isServed = provider.served < provider.allowed;
          provider[isServed ? 'served' : 'refused'] += 1;
          return isServed || job.nack(holding);
        },
        { concurrency: 5, prefetch },
      );

      while (provider.allowed < 500) {
        await waitUntil('the hold', async () => {
          const { leased, scheduled } = (await queue.info()).counts;
          return provider.served === provider.allowed && scheduled > 0 && leased === 0;
        });
        provider.allowed += 100;
        await queue.resume();
      }

      await waitUntil('all calls', () => provider.served === 500);
      await worker.stop();
      assert.ok(provider.refused <= 20, `${provider.refused} refusals`);
    }));
}

test('without the option, the nack returns its message, and the developer is warned once', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'plain' });
    const queue = client.queue('plain');
    await queue.send(payloads(2));
    const jobs = await queue.receiveBatch({ max: 2 });

    const unclear = { lease: jobs[0]!.lease, hold: 'queue' } as const;
    assert.match(await refusalOf(jobs[0]!.nack({ hold: 'queue' })), 'needs temporary');
    assert.match(await refusalOf(queue.settle({ nack: [unclear] })), 'needs temporary');

    const warnings = await warningsOf(() => Promise.all(jobs.map((job) => job.nack(holding))));
    assert.is((await queue.info()).counts.scheduled, 2);
    assert.equal(warnings, [
      'chasqui: a nack in plain held no other messages. Its owner must set the option maxHoldMs (--max-hold).',
    ]);
  }));

test('a subscription is held and resumed like a queue', () =>
  withNodeAndClient(async (client) => {
    await client.topics.create({ name: 'news', partitions: 1 });
    await client.subscriptions.put('mail', { filter: 'news/#', maxHoldMs: 300_000 });
    await client.topic('news').publish('eu', payloads(2));
    const mail = client.subscription('mail');

    const [job] = await mail.receiveBatch({ max: 1 });
    await job!.nack(holding);
    assert.is(job!.outcome!.heldMs, 300_000);
    assert.equal(await mail.receiveBatch({ max: 1, waitMs: 0 }), []);

    await mail.resume();
    assert.is((await mail.receiveBatch({ max: 1 })).length, 1);
  }));

test.run();
