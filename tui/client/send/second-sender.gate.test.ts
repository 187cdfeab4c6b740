import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../client.ts';
import { withLostResponses } from '../test/with-lost-responses.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const job = { payload: 1, dedupId: 'report-7' };

async function publishToken(client: Chasqui, name: string): Promise<string> {
  return (await client.tokens.create({ name, pattern: 'jobs', rights: ['publish'] })).token;
}

test('after a lost response, a new unique job is no duplicate, and an ignored one is', () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    await withLostResponses(node.url, async (url, lost) => {
      await using sender = await connect({
        nodes: url,
        token: await publishToken(client, 'web'),
        learnNodes: false,
      });
      const first = await sender.queue('jobs').send(job);
      assert.equal(Object.keys(first), ['id', 'partition', 'offset', 'copies']);
      assert.equal(await sender.queue('jobs').send(job), { ...first, duplicate: true });
      const [keyed] = await sender.messages.send([{ ...job, queue: 'jobs', dedupId: 'b' }], {
        idempotencyKey: 'k',
      });
      assert.equal(Object.keys(keyed!), Object.keys(first));
      assert.is(lost.size, 3);
    });
  }));

test("a second sender that may not read the first one's result is told so", () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    await using one = await connect({ nodes: node.url, token: await publishToken(client, 'one') });
    await using other = await connect({
      nodes: node.url,
      token: await publishToken(client, 'other'),
    });
    const { id } = await one.queue('jobs').send(job);
    const error = await other.queue('jobs').send(job, { wait: true }).catch(Object);
    assert.is(error.code, 'forbidden');
    assert.match(error.message, `job ${id} has this dedup id`);
  }));

test('a request outlives the earlier job that it has joined', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    const jobs = client.queue('jobs');
    // One batch makes sure that the second message meets the first.
    const first = jobs.send({ ...job, ttlMs: 300 });
    const reply = jobs.request({ ...job, payload: 2 });
    assert.is((await client.messages.ended((await first).id)).state, 'expired');
    const worker = jobs.work((message) => message.json(), { results: true });
    assert.is(await reply, 2);
    await worker.stop();
  }));

test('a joined job that has expired in a dedup window is reported as expired', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    await jobs.send({ ...job, ttlMs: 1 });
    const { state, duplicate } = await jobs.send(job, { wait: true });
    assert.equal([state, duplicate], ['expired', true]);
    assert.is((await jobs.info()).counts.accepted, 1);
  }));

test.run();
