import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect } from '../client.ts';
import { warningsOf } from '../test/warnings-of.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const errorOf = (call: Promise<unknown>): Promise<string> =>
  call.then(String, (error) => error.message);

test('the waiting sender and the status show a progress, which keeps the end of its lease and goes with it', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    const seen: unknown[] = [];
    const reply = jobs.request(
      { payload: 1 },
      { timeoutMs: 600_000, onProgress: (value) => seen.push(value) },
    );
    const [first] = await jobs.receiveBatch({ waitMs: 30_000, leaseMs: 600_000 });
    const status = async () => (await client.messages.status(first!.id)).groups[0]!;
    for (const [at, value] of [0, { done: 'ñ' }, null].entries()) {
      first!.progress(value);
      await waitUntil('the sender sees the progress', () => seen.length > at);
      assert.equal(
        [(await status()).progress, (await status()).leaseUntil],
        [value, first!.leaseUntil.toISOString()],
      );
    }
    await first!.nack();
    const [second] = await jobs.receiveBatch({ waitMs: 30_000 });
    assert.not('progress' in (await status()));
    await second!.ack({ result: 2 });
    assert.equal([await reply, seen], [2, [0, { done: 'ñ' }, null]]);
  }));

test('a wrong progress is dropped by the SDK and refused by the node, and an extension without a time only checks the lease', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    await jobs.send({ payload: 1 });
    const [message] = await jobs.receiveBatch();
    const extend = (fields: object) =>
      jobs.settle({ extend: [{ lease: message!.lease, ...fields }] });
    await extend({ progress: 'ñ'.repeat(511) });
    assert.match(
      await errorOf(extend({ progress: 'ñ'.repeat(512) })),
      'progress has more than 1024 bytes',
    );
    assert.equal(await extend({}), [
      { outcome: 'extended', leaseUntil: message!.leaseUntil.toISOString() },
    ]);
    const warnings = await warningsOf(() =>
      [0 / 0, 'ñ'.repeat(512)].map((value) => message!.progress(value)),
    );
    assert.is(warnings.length, 1);
    assert.match(warnings[0]!, /jobs: a progress was dropped.*progress is NaN/);
  }));

test('a long integer in a progress reaches the sender unchanged', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    const progress = { row: 1234567890123456789n };
    const seen = Promise.withResolvers<unknown>();
    void jobs.work((job) => {
      job.progress(progress);
      return seen.promise;
    });

    await jobs.send({ payload: 1 }, { wait: true, onProgress: seen.resolve });
    assert.equal(await seen.promise, progress);
  }));

test('a sender who has lost the permission for a private queue sees the state of the message, but not its progress', () =>
  withNodeAndClient(async (client, node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await client.queues.create({ name: 'jobs' });
    const { id } = await ana.queue('jobs').send({ payload: 1 });
    const [message] = await client.queue('jobs').receiveBatch();
    await client.queue('jobs').settle({ extend: [{ lease: message!.lease, progress: 5 }] });
    const shownTo = async (reader: typeof client) =>
      (await reader.messages.status(id)).groups[0]?.progress;
    assert.is(await shownTo(ana), 5);
    await client.queue('jobs').update({ private: true });
    await client.grants.put('ana', 'jobs', ['watch']);
    assert.equal([await shownTo(ana), await shownTo(client)], [undefined, 5]);
  }));

test.run();
