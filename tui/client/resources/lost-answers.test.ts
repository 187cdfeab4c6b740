import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { type Chasqui, connect, type DefinitionSet } from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { withLostAnswers } from '../test/with-lost-answers.ts';

const ifNotExists = { ifNotExists: true };
const tick = { queue: 'jobs', cron: '@yearly', message: { payload: 1 } };

/** Runs a test with an admin's client that loses the first answer to each write. */
const withLosingClient = (body: (admin: Chasqui, lost: Set<string>) => Promise<void>) =>
  withNode({ store: 'memory:' }, ({ address, adminToken }) =>
    withLostAnswers(address, async (url, lost) => {
      await using admin = await connect({
        nodes: url,
        token: adminToken,
        learnNodes: false,
        backoff: { baseMs: 1, maxMs: 1 },
      });
      await body(admin, lost);
    }),
  );

test('ifNotExists returns the new queue, topic, subscription or schedule when the first answer is lost', () =>
  withLosingClient(async ({ queues, topics, subscriptions, schedules }, lost) => {
    assert.is((await queues.create({ name: 'jobs', maxAttempts: 3 }, ifNotExists)).options.maxAttempts, 3);
    assert.is((await topics.create({ name: 'sales', partitions: 2 }, ifNotExists)).partitions.length, 2);
    assert.is((await subscriptions.put('eu', { filter: 'sales/#', start: 'earliest' }, ifNotExists)).name, 'eu');
    assert.is((await schedules.create('tick', tick, ifNotExists)).queue, 'jobs');
    assert.is(lost.size, 4);
  }));

test('after a lost answer, ifNotExists still names a difference, and a plain create has an unknown outcome', () =>
  withLosingClient(async ({ queues }) => {
    assert.is((await rejection(queues.create({ name: 'jobs', maxAttempts: 3 }))).code, 'outcome_unknown');
    const { code, detail } = await rejection(queues.create({ name: 'jobs', maxAttempts: 5 }, ifNotExists));
    assert.equal([code, detail], ['queue_exists', 'It already exists with maxAttempts 3, not 5.']);
  }));

test('definitions are created, changed, handed over and pruned when each first answer is lost', () =>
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
    for (const wanted of [definitionsWith('first', 'ana'), definitionsWith('second', 'bob'), nothing]) {
      assert.ok((await definitions.apply(wanted, { prune: true })).length >= 4);
      const left = await definitions.plan(wanted, { prune: true });
      assert.equal(
        left.filter(({ kind }) => kind !== 'user'),
        [],
      );
    }
  }));

test('the other repeatable writes succeed when the first answer is lost', () =>
  withLosingClient(async (admin) => {
    await admin.definitions.apply({ users: [{ name: 'eve' }], queues: [{ name: 'jobs' }] });
    await admin.queues.pause('jobs');
    await admin.queues.resume('jobs');
    await admin.users.update('eve', { password: 'another long password' });
    await admin.sessions.logIn({ username: 'eve', password: 'another long password' });
    await admin.updateClusterSettings({ closed: true });
    await admin.queue('jobs').send({ payload: 1 });
    assert.is((await admin.queues.info('jobs')).counts.ready, 1);
  }));

test.run();
