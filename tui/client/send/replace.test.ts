import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const errorOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'no error',
    ({ code, message }) => `${code}: ${message}`,
  );
const job = (payload: number) => ({ payload, dedupId: 'page-7', replace: true });

test('a replaced message is reported to its waiting sender and in its history, and a later one names the leased message before it', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    const jobs = client.queue('jobs');
    const first = await jobs.send(job(1));
    const waiting = client.messages.ended(first.id);
    const second = await jobs.send(job(2));
    assert.equal(await waiting, { id: first.id, state: 'dropped', reason: 'replaced' });
    const { events } = (await client.messages.status(first.id, { history: true })).groups[0]!;
    assert.equal([events?.[0]?.by, events?.[0]?.reason], ['admin', 'replaced']);

    const [leased] = await jobs.receiveBatch();
    const third = await jobs.send(job(3));
    const { state, blockedBy } = (await client.messages.status(third.id)).groups[0]!;
    assert.equal([state, blockedBy], ['scheduled', second.id]);
    const duplicate = await jobs.send({ ...job(4), replace: false });
    assert.equal([duplicate.id, duplicate.duplicate], [third.id, true]);
    await leased!.ack();
    assert.is((await jobs.receiveBatch({ waitMs: 30_000 }))[0]?.json(), 3);
    const counts = {
      accepted: 3,
      ready: 0,
      leased: 1,
      scheduled: 0,
      acked: 1,
      dead: 0,
      expired: 0,
      dropped: 1,
    };
    assert.equal((await jobs.info()).counts, counts);
  }));

test("only the permission admin replaces another user's message", () =>
  withNodeAndClient(async (client, node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    await client.queue('jobs').send(job(1));
    assert.match(
      await errorOf(ana.queue('jobs').send(job(2))),
      /^forbidden.*needs the admin permission/,
    );
    await client.grants.put('ana', 'jobs', ['admin']);
    await ana.queue('jobs').send(job(2));
    assert.is((await client.queue('jobs').info()).counts.dropped, 1);
  }));

test('replace and dedupUntil are refused wherever they would have no effect', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'plain' });
    await client.topics.create({ name: 'news' });
    const plain = client.queue('plain');
    assert.match(await errorOf(plain.send(job(1))), /^invalid_options.*dedupUntil: end/);
    assert.match(
      await errorOf(plain.send({ payload: 1, replace: true })),
      'replace needs a dedupId',
    );
    assert.match(
      await errorOf(client.topic('news').publish('a', job(1))),
      'replace goes with a queue',
    );
    assert.match(
      await errorOf(plain.update({ dedupUntil: 'end' })),
      'dedupUntil cannot be changed',
    );
    const subscribing = client.subscription('all').put({ filter: 'news/#', dedupUntil: 'end' });
    assert.match(await errorOf(subscribing), 'dedupUntil is for queues only');
  }));

test('maxDelayMs shortens the delay of a replacement, and needs replace', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs', dedupUntil: 'end' });
    const jobs = client.queue('jobs');
    await jobs.send({ ...job(1), delayMs: 3_600_000, maxDelayMs: 1 });
    assert.is((await jobs.receiveBatch({ waitMs: 30_000 }))[0]?.json(), 1);
    assert.match(
      await errorOf(jobs.send({ payload: 2, maxDelayMs: 1 })),
      /maxDelayMs.* needs replace/,
    );
  }));

test('a message shows its dedup id when it is browsed, received, finished or asked for', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    const dedupId = 'a "quoted" id';
    const { id } = await jobs.send({ payload: 1, dedupId });
    const [browsed] = (await jobs.browse()).messages;
    const [received] = await jobs.receiveBatch();
    await received!.ack();
    const [finished] = (await jobs.finished()).messages;
    for (const shown of [browsed, received, finished, await client.messages.status(id)]) {
      assert.is(shown?.dedupId, dedupId);
    }
  }));

test('a send stays behind a replacement of its id, also if all earlier sends were duplicates', () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create({ name: 'once', dedupUntil: 'end' });
    const job = { payload: 1, dedupId: 'a' };
    await client.queue('once').send(job);

    // The partition does not know a sender that has stored nothing.
    await using other = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    const queue = other.queue('once');
    await client.grants.put('ana', 'once', ['admin']);
    await queue.send(job);
    const [replaced, later] = await queue.send([{ ...job, replace: true }, job]);
    assert.equal([later!.id, later!.duplicate], [replaced!.id, true]);
  }));

test.run();
