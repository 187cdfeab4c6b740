import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { type Chasqui, type ChasquiError, connect, type DefinitionSet } from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { withLostResponses } from '../test/with-lost-responses.ts';

const ifNotExists = { ifNotExists: true };
const tick = { queue: 'jobs', cron: '@yearly', message: { payload: 1 } };

/** Runs a test with an admin's client that loses the first response to each write. */
const withLosingClient = (body: (admin: Chasqui, lost: Set<string>) => Promise<void>) =>
  withNode({ store: 'memory:' }, ({ address, adminToken }) =>
    withLostResponses(address, async (url, lost) => {
      await using admin = await connect({
        nodes: url,
        token: adminToken,
        learnNodes: false,
        backoff: { baseMs: 1, maxMs: 1 },
      });
      await body(admin, lost);
    }),
  );

test('ifNotExists returns the new queue, topic, subscription or schedule when the first response is lost', () =>
  withLosingClient(async ({ queues, topics, subscriptions, schedules }, lost) => {
    assert.is(
      (await queues.create({ name: 'jobs', maxAttempts: 3 }, ifNotExists)).options.maxAttempts,
      3,
    );
    assert.is(
      (await topics.create({ name: 'sales', partitions: 2 }, ifNotExists)).partitions.length,
      2,
    );
    assert.is(
      (await subscriptions.put('eu', { filter: 'sales/#', start: 'earliest' }, ifNotExists)).name,
      'eu',
    );
    assert.is((await schedules.create('tick', tick, ifNotExists)).queue, 'jobs');
    assert.is(lost.size, 4);
  }));

test('after a lost response, ifNotExists still names a difference, and a plain create has an unknown outcome', () =>
  withLosingClient(async ({ queues }) => {
    assert.is(
      (await rejection(queues.create({ name: 'jobs', maxAttempts: 3 }))).code,
      'outcome_unknown',
    );
    const { code, detail } = await rejection(
      queues.create({ name: 'jobs', maxAttempts: 5 }, ifNotExists),
    );
    assert.equal([code, detail], ['queue_exists', 'It already exists with maxAttempts 3, not 5.']);
  }));

test('definitions are created, changed, handed over and pruned when each first response is lost', () =>
  withLosingClient(async ({ definitions }) => {
    const definitionsWith = (description: string, owner: string): DefinitionSet => ({
      users: [{ name: 'ana' }, { name: 'bob' }],
      topics: [{ name: 'sales', description, owner }],
      queues: [{ name: 'jobs', description, owner }],
      subscriptions: [{ name: 'eu', filter: 'sales/#', description, owner }],
      schedules: [{ name: 'tick', ...tick, message: { payload: description } }],
      grants: [{ user: 'bob', pattern: 'jobs', rights: ['publish'] }],
    });
    const nothing = { topics: [], queues: [], subscriptions: [], schedules: [], grants: [] };
    for (const wanted of [
      definitionsWith('first', 'ana'),
      definitionsWith('second', 'bob'),
      nothing,
    ]) {
      assert.ok((await definitions.apply(wanted, { prune: true })).length >= 4);
      const left = await definitions.plan(wanted, { prune: true });
      assert.equal(
        left.filter(({ kind }) => kind !== 'user'),
        [],
      );
    }
  }));

const password = 'another long password';

/**
 * The repeatable calls, in an order in which each finds what it needs. `direct` loses no response.
 */
function repeatableCalls(
  admin: Chasqui,
  direct: Chasqui,
  url: string,
): Record<string, () => Promise<unknown>> {
  const { queues, topics, subscriptions, schedules, users, grants, messages } = admin;
  const jobs = admin.queue('jobs');
  const leased = async () => {
    const { id } = await direct.queue('own').send({ payload: 1 });
    return { id, lease: (await direct.queue('own').receiveBatch())[0]!.lease };
  };
  return {
    send: () => jobs.send([{ payload: 1 }, { payload: 2 }]),
    sendWithKey: () => messages.send([{ queue: 'jobs', payload: 3 }], { idempotencyKey: 'k' }),
    publish: () => admin.topic('sales').publish('eu', { payload: 1 }),
    extend: async () =>
      admin.queue('own').settle({ extend: [{ lease: (await leased()).lease, leaseMs: 600_000 }] }),
    async ended() {
      const { id, lease } = await leased();
      await direct.queue('own').settle({ ack: [lease] });
      assert.is((await messages.ended(id)).state, 'acked');
      assert.is((await messages.status(id)).groups[0]?.state, 'acked');
    },
    pause: () => Promise.all([queues.pause('jobs'), subscriptions.pause('eu')]),
    resume: () => Promise.all([queues.resume('jobs'), subscriptions.resume('eu')]),
    updateQueue: () => queues.update('jobs', { labels: { team: 'a' } }),
    updateTopic: () => topics.update('sales', { description: 'new' }),
    updateSubscription: () => subscriptions.update('eu', { maxAttempts: 2 }),
    putSubscription: () => subscriptions.put('us', { filter: 'sales/us', start: 'earliest' }),
    updateSchedule: () => schedules.update('tick', { paused: true }),
    updateUser: () => users.update('eve', { password }),
    async logInAndRefresh() {
      const { refreshToken } = await admin.sessions.logIn({ username: 'eve', password });
      await using eve = await connect({ nodes: url, refreshToken, learnNodes: false });
      assert.is((await eve.users.me()).username, 'eve');
    },
    grant: () => grants.put('eve', 'jobs', ['publish']),
    revoke: () => grants.remove('eve', 'jobs'),
    feedTicket: () => admin.feedTicket({ queue: 'jobs' }),
    settings: () => admin.updateClusterSettings({ closed: true }),
    readQueue: () =>
      Promise.all([queues.list(), jobs.info(), jobs.why(), jobs.browse(), jobs.consumers()]),
    readTopic: () =>
      Promise.all([topics.list(), topics.read('sales'), topics.addresses(), subscriptions.list()]),
    readChart: () =>
      Promise.all([
        admin.history(),
        queues.history('jobs'),
        topics.history('sales'),
        admin.stats(),
      ]),
    readAccess: () =>
      Promise.all([
        users.list(),
        users.info('eve'),
        users.rights(),
        grants.list(),
        admin.tokens.list(),
      ]),
    readCluster: () =>
      Promise.all([
        admin.clusterEvents(),
        admin.clusterSettings(),
        admin.ready(),
        admin.clients.list(),
      ]),
    readSchedules: () =>
      Promise.all([schedules.list(), schedules.get('tick'), schedules.times({ cron: '@daily' })]),
  };
}

test('every repeatable call succeeds when its first response is lost, and takes effect once', () =>
  withNode({ store: 'memory:' }, async ({ address, adminToken: token }) => {
    await using direct = await connect({ nodes: address, token });
    await direct.definitions.apply({
      users: [{ name: 'eve' }],
      queues: [{ name: 'jobs' }, { name: 'own', leaseMs: 600_000 }],
      topics: [{ name: 'sales' }],
      subscriptions: [{ name: 'eu', filter: 'sales/#' }],
      schedules: [{ name: 'tick', ...tick }],
    });
    const run = async (url: string, lost: Set<string>) => {
      await using admin = await connect({
        nodes: url,
        token,
        learnNodes: false,
        backoff: { baseMs: 1, maxMs: 1 },
      });
      for (const [name, call] of Object.entries(repeatableCalls(admin, direct, url))) {
        const before = lost.size;
        await call().catch((error) => assert.unreachable(`${name}: ${error}`));
        assert.ok(lost.size > before, `${name} lost no response`);
      }
      // A single node refuses these calls. Its refusal can only be known from the second try.
      for (const call of [
        admin.drainNode('a'),
        admin.undrainNode('a'),
        admin.moveLeader(1, 'a'),
      ].map(rejection)) {
        assert.match(((await call).cause as ChasquiError).code, /^node_/);
      }
    };
    await withLostResponses(address, run, { reads: true });
    assert.is((await direct.queues.info('jobs')).counts.ready, 3);
    assert.is((await direct.subscriptions.info('eu')).counts.ready, 1);
  }));

test('a settlement whose response is lost takes effect once, and an ack finds out that it did', () =>
  withNode({ store: 'memory:' }, ({ address, token }) =>
    withLostResponses(address, async (url) => {
      await using client = await connect({
        nodes: url,
        token,
        learnNodes: false,
        backoff: { baseMs: 1, maxMs: 1 },
      });
      await client.queues.create({ name: 'q', leaseMs: 600_000 }, ifNotExists);
      const queue = client.queue('q');
      assert.is((await rejection(queue.receiveBatch({ max: 5 }))).code, 'outcome_unknown');
      await queue.send(Array(5).fill({ payload: 1 }));
      const [acked, withResult, nacked, rejected, released] = await queue.receiveBatch({ max: 5 });
      await acked!.ack();
      await withResult!.ack({ result: 7 });
      const others = [nacked!.nack({ delayMs: 600_000 }), rejected!.reject(), released!.release()];
      for (const outcome of await Promise.allSettled(others)) {
        if (outcome.status === 'rejected') {
          assert.is(outcome.reason.code, 'outcome_unknown');
        }
      }
      const { counts } = await queue.info();
      assert.equal([counts.acked, counts.scheduled, counts.dead, counts.ready], [2, 1, 1, 1]);
    }),
  ));

test.run();
