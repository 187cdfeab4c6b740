import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { password, withBrokerEdge } from '../../../broker/test/rig/http/with-broker-edge.ts';
import { registerUser } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { type Chasqui, connect, type DefinitionSet } from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { warningsOf } from '../test/warnings-of.ts';
import { withNodeAndClient } from '../test/with-node.ts';

test('with ifNotExists a program creates its queue and its topic at each start', () =>
  withNodeAndClient(async ({ queues, topics }) => {
    const again = { ifNotExists: true };
    for (let start = 1; start <= 2; start += 1) {
      assert.is(
        (await queues.create({ name: 'jobs', maxAttempts: 3 }, again)).options.maxAttempts,
        3,
      );
      assert.is(
        (await topics.create({ name: 'sales', partitions: 2, ttlMs: 1_000 }, again)).partitions
          .length,
        2,
      );
    }
    assert.is(
      (await queues.create({ name: 'jobs' }, again)).options.maxAttempts,
      3,
      'what is left out may be anything',
    );
    assert.is(
      (await rejection(queues.create({ name: 'jobs', maxAttempts: 3 }))).code,
      'queue_exists',
    );
  }));

test('with ifNotExists and other options the error names the first difference', () =>
  withNodeAndClient(async ({ queues, topics }) => {
    const again = { ifNotExists: true };
    await queues.create({ name: 'jobs', maxAttempts: 3 });
    const queue = await rejection(
      queues.create({ name: 'jobs', private: false, maxAttempts: 5, ttlMs: 9 }, again),
    );
    assert.equal(
      [queue.code, queue.detail],
      ['queue_exists', 'It already exists with maxAttempts 3, not 5.'],
    );
    await topics.create({ name: 'sales', partitions: 2 });
    const topic = await rejection(topics.create({ name: 'sales', partitions: 4 }, again));
    assert.equal(
      [topic.code, topic.detail],
      ['topic_exists', 'It already exists with partitions 2, not 4.'],
    );
  }));

const ifNotExists = { ifNotExists: true };
// Nothing is sent to these queues, so the URL is never called.
const hook = {
  webhook: 'http://127.0.0.1:9/geheim',
  webhookSecret: `whsec_${'geheimXY'.repeat(4)}`,
};
const tick = {
  queue: 'jobs',
  cron: '@yearly',
  message: { payload: { a: 'geheim' }, headers: { b: '1', a: '2' } },
};

/** Runs a test with an admin's client of a node that accepts webhooks on this machine. */
const withAdmin = (body: (admin: Chasqui, nodes: string) => Promise<void>) =>
  withNode({ webhookAllow: ['127.0.0.1'] }, async ({ address, adminToken }) => {
    await using admin = await connect({ nodes: address, token: adminToken });
    await body(admin, address);
  });

async function startUp({ queues, topics, subscriptions, schedules }: Chasqui): Promise<void> {
  const unset = {
    ordered: 'none',
    maxLeased: 0,
    retryJitter: 0,
    description: '',
    rate: '0',
  } as const;
  await queues.create({ name: 'jobs', ...unset, ...hook, webhookConcurrency: 0 }, ifNotExists);
  await topics.create({ name: 'sales', description: '' }, ifNotExists);
  await subscriptions.put(
    'eu',
    { filter: 'sales/+', start: 'earliest', ...unset, ...hook },
    ifNotExists,
  );
  await schedules.create(
    'tick',
    { ...tick, timezone: '', overlap: 'allow', paused: false },
    ifNotExists,
  );
}

const definitions = {
  topics: [{ name: 'sales' }],
  queues: [{ name: 'jobs', ...hook }],
  subscriptions: [{ name: 'eu', filter: 'sales/+', ...hook }],
  schedules: [{ name: 'tick', ...tick }],
} satisfies DefinitionSet;

test('replicas start at once and again, and a difference is reported without a secret', () =>
  withAdmin(async (admin) => {
    const { queues, subscriptions, schedules } = admin;
    await Promise.all([1, 2, 3, 4].map(() => startUp(admin)));
    await schedules.update('tick', { paused: true });
    await startUp(admin);
    assert.is((await schedules.get('tick')).paused, true);
    const errors = await Promise.all([
      rejection(queues.create({ name: 'jobs', ...hook, webhook: `${hook.webhook}2` }, ifNotExists)),
      rejection(subscriptions.put('eu', { filter: 'sales/*', maxLeased: 2 }, ifNotExists)),
      rejection(schedules.create('tick', { ...tick, cron: '@daily' }, ifNotExists)),
      rejection(schedules.create('tick', { ...tick, message: { payload: 'geheim' } }, ifNotExists)),
    ]);
    assert.equal(
      errors.map(
        ({ code, message }) => `${code} ${message.replace('It already exists with ', '')}`,
      ),
      [
        'queue_exists another webhook.',
        'subscription_exists maxLeased 0, not 2.',
        'schedule_exists cron "@yearly", not "@daily".',
        'schedule_exists another message.',
      ],
    );
  }));

test('a queue that has just changed its owner can be pruned at once', () =>
  withAdmin(async (admin) => {
    await admin.definitions.apply({
      users: [{ name: 'ana' }],
      queues: [{ name: 'hers', owner: 'ana' }],
    });
    assert.is((await admin.queues.info('hers')).pending, false);
    await admin.definitions.apply({ queues: [] }, { prune: true });
    assert.equal((await admin.queues.list()).queues, []);
  }));

test('replicas apply and prune the same definitions at once', () =>
  withAdmin(async (admin) => {
    const all = {
      ...definitions,
      users: [{ name: 'ana' }],
      queues: [{ name: 'jobs' }, { name: 'hers', owner: 'ana' }],
      subscriptions: [{ name: 'eu', filter: 'sales/+' }],
      grants: [{ user: 'ana', pattern: 'jobs', rights: ['publish'] }],
    } satisfies DefinitionSet;
    for (const set of [
      all,
      { topics: [], queues: [], subscriptions: [], schedules: [], grants: [] },
    ]) {
      await Promise.all([1, 2, 3, 4].map(() => admin.definitions.apply(set, { prune: true })));
      const left = await admin.definitions.plan(set, { prune: true });
      assert.equal(
        left.filter(({ kind }) => kind !== 'user'),
        [],
      );
    }
  }));

for (const [how, start] of Object.entries({
  ifNotExists: startUp,
  apply: (one: Chasqui) => one.definitions.apply(definitions),
})) {
  test(`${how} moves webhooks and schedules to the next token, and not to an older or a short-lived one`, () =>
    withAdmin(async (admin, nodes) => {
      const ids: string[] = [];
      const permissions = ['admin', 'publish', 'consume'] as const;
      const clientOf = async (name: string, days: number) => {
        const { id, token } = await admin.tokens.create({
          name,
          rights: [...permissions],
          lifetimeMs: days * 86_400_000,
        });
        ids.push(id);
        return connect({ nodes, token });
      };
      const stops = async () => {
        const groups = [await admin.queues.info('jobs'), await admin.subscriptions.info('eu')];
        return [
          ...groups.map((one) => one.webhookStopped),
          (await admin.schedules.get('tick')).stopped,
        ].map(Boolean);
      };
      await using first = await clientOf('shop', 30);
      await start(first);
      await using next = await clientOf('shop', 20);
      await using brief = await clientOf('look', 1);
      for (const client of [next, first, brief]) {
        await start(client);
      }
      for (const id of [ids[0]!, ids[2]!]) {
        await admin.tokens.remove(id);
      }
      assert.equal(await stops(), [false, false, false]);
      await admin.tokens.remove(ids[1]!);
      assert.equal(await stops(), [true, true, true]);
      await using last = await clientOf('other', 1);
      await start(last);
      assert.equal(await stops(), [false, false, false]);
    }));
}

const deadTo = 'failed';
const declarations = {
  async ifNotExists({ queues, subscriptions }: Chasqui) {
    await queues.create({ name: 'jobs', ...hook, deadTo }, ifNotExists);
    await subscriptions.put('all', { filter: '#', deadTo }, ifNotExists);
  },
  apply: (one: Chasqui) =>
    one.definitions.apply({
      queues: [{ name: 'jobs', ...hook, deadTo }],
      subscriptions: [{ name: 'all', filter: '#', deadTo }],
    }),
};

for (const [how, declare] of Object.entries(declarations)) {
  test(`${how} moves deadTo to the next token, also after a revocation, and leaves a user's webhook alone`, () =>
    withAdmin(async (admin, nodes) => {
      const deploy = async () => {
        const { id, token } = await admin.tokens.create({
          name: 'shop',
          rights: ['admin', 'publish', 'consume'],
        });
        await using program = await connect({ nodes, token });
        await declare(program);
        return id;
      };
      const stops = async () => {
        const queue = await admin.queues.info('jobs');
        const subscription = await admin.subscriptions.info('all');
        return [queue.deadToOutdated, subscription.deadToOutdated, queue.webhookStopped].map(
          Boolean,
        );
      };
      await admin.queues.create({ name: deadTo });
      const first = await deploy();
      await admin.queues.update('jobs', { webhook: hook.webhook });
      const second = await deploy();
      await admin.tokens.remove(first);
      assert.equal(await stops(), [false, false, false]);
      await admin.tokens.remove(second);
      assert.equal(await stops(), [true, true, false]);
      await deploy();
      assert.equal(await stops(), [false, false, false]);
    }));

  test(`${how} does not move deadTo to a queue that another user has created under the target's name`, () =>
    withAdmin(async (admin, nodes) => {
      await using stranger = await connect({ nodes, token: await registerUser(nodes, 'leo') });
      await admin.queues.create({ name: deadTo });
      await declare(admin);
      await admin.queues.remove(deadTo);
      await stranger.queues.create({ name: deadTo });
      await declare(admin);
      await admin.topics.create({ name: 'sales' });
      await admin.topic('sales').publish('eu', { payload: 1 });
      const subscription = admin.subscription('all');
      await (await subscription.receiveBatch({ max: 1, waitMs: 20_000 }))[0]!.reject();
      const isRefused = async () =>
        JSON.stringify(await subscription.why()).includes('queue_not_found');
      await waitUntil('the dead letter stays', isRefused);
    }));
}

test('a stored schedule with an ambiguous timing can be applied and resumed, with a warning, but not copied', () =>
  withBrokerEdge(async ({ app, as, call, runtime }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/queues', { json: { name: 'jobs' } });
    await alice('POST', '/v1/schedules', { json: { name: 'tick', ...tick, paused: true } });
    const timing = { cron: '0 12 * * ? *', timezone: 'BST' };
    const stored = runtime.catalog.log.state.schedules.get('tick')!;
    await runtime.catalogClient.append({ scheduleDefined: { ...stored, ...timing } });
    const token = (await call('POST', '/v1/sessions', { json: { username: 'alice', password } }))
      .body.accessToken;
    await using client = await connect({
      nodes: await app.listen({ host: '127.0.0.1', port: 0 }),
      token,
    });
    const same = { ...tick, ...timing };
    const warnings = await warningsOf(async () => {
      assert.equal(await client.definitions.apply({ schedules: [{ name: 'tick', ...same }] }), []);
      await client.schedules.create('tick', same, ifNotExists);
    });
    assert.equal(
      warnings.map((text) => /tick runs as before.*"0 12 \* \* \*"/.test(text)),
      [true, true],
    );
    const { nextTimes } = await client.schedules.update('tick', { ...same, paused: false });
    assert.equal(
      nextTimes?.map((time) => time.slice(11, 16)),
      ['01:12', '02:12', '03:12'],
    );
    assert.is((await rejection(client.schedules.create('copy', same))).code, 'invalid_cron');
    assert.is(
      (await rejection(client.schedules.update('tick', { cron: '@daily' }))).code,
      'invalid_timezone',
    );
  }));

test.run();
