import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { formatLevels, parseFilter } from '../../../broker/core/routing/topic-filter.ts';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import { groupOptions } from '../../../proto/options.ts';
import { type Change, type ChasquiError, connect, type DefinitionSet } from '../client.ts';
import { payloadBytes } from '../receive/payload-bytes.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { checkDefinitions } from './check-definitions.ts';

const lines = (changes: readonly Change[]) =>
  changes.map(
    ({ action, kind, name, reason }) => `${action} ${kind} ${name}${reason ? `: ${reason}` : ''}`,
  );

const shop = {
  users: [{ name: 'admin', admin: true }, { name: 'ana' }, { name: 'leo', disabled: true }],
  topics: [{ name: 'shop', owner: 'admin', partitions: 2, private: true }],
  queues: [
    {
      name: 'shop',
      owner: 'leo',
      leaseMs: 5_000,
      maxAttempts: 5,
      ordered: 'key',
    },
  ],
  subscriptions: [{ name: 'eu', owner: 'ana', filter: 'shop/*/#', private: true }],
  schedules: [
    {
      name: 'shop',
      owner: 'ana',
      queue: 'shop',
      cron: '0 3 * * *',
      paused: true,
      message: { payload: 1 },
    },
  ],
  grants: [{ user: 'ana', pattern: 'shop*', rights: ['publish', 'consume'] }],
} satisfies DefinitionSet;

test('applied definitions are exported as they were, and applying them again changes nothing', () =>
  withNodeAndClient(async ({ definitions }) => {
    assert.equal(lines(await definitions.apply(shop)), [
      'create user ana',
      'create user leo',
      'create topic shop',
      'create queue shop',
      'create subscription eu',
      'create schedule shop',
      'create grant ana/shop*',
      'update user leo',
    ]);
    assert.equal(await definitions.export(), shop);
    const spelledOtherwise: DefinitionSet = {
      subscriptions: [{ name: 'eu', owner: 'ANA', filter: 'shop/#/+', start: 'earliest' }],
      grants: [{ user: 'Ana', pattern: 'shop*', rights: ['consume', 'publish'] }],
    };
    for (const same of [shop, spelledOtherwise]) {
      assert.equal(await definitions.apply(same), []);
    }
  }));

function anyValue(spec: OptionSpec): fc.Arbitrary<unknown> {
  if (spec.type === 'choice') {
    return fc.constantFrom(...spec.choices);
  }
  if ('min' in spec && spec.type !== 'text') {
    return fc.constantFrom(spec.min, spec.max);
  }
  return spec.type === 'boolean' ? fc.boolean() : fc.constantFrom('', '0', '5/s');
}

test('one apply takes a queue or subscription from any options to any others', () =>
  withNodeAndClient(async ({ definitions }) => {
    // A limit for each key implies `fairBy`, which is fixed.
    const changeable = Object.entries<OptionSpec>(groupOptions).filter(
      ([name, { fixed }]) => !fixed && !name.startsWith('webhook') && !name.endsWith('PerKey'),
    );
    const values = Object.fromEntries(changeable.map(([name, spec]) => [name, anyValue(spec)]));
    const options = fc.record(
      { ...values, deadTo: fc.constantFrom('', 'dead') },
      { requiredKeys: [] },
    );
    const sets = options
      .map((given) => ({
        queues: [{ name: 'q', dedupUntil: 'end' as const, ...given }, { name: 'dead' }],
        subscriptions: [{ name: 's', filter: 't', ...given }],
      }))
      .chain((both) =>
        fc.constantFrom<DefinitionSet>(
          { queues: both.queues },
          { subscriptions: both.subscriptions },
        ),
      )
      .filter((set) => checkDefinitions(set).issues.length === 0);
    await definitions.apply({ topics: [{ name: 't' }], queues: [{ name: 'dead' }] });
    const property = fc.property(sets, async (set) => {
      await definitions.apply(set);
      assert.equal(await definitions.plan(set), []);
      assert.equal(await definitions.plan(await definitions.export()), []);
    });
    await fc.assert(property, { numRuns: 50 });
  }));

test('a schedule keeps the exact payload through an export, and one apply changes its timing and message', () =>
  withNodeAndClient(async ({ definitions, schedules }) => {
    await definitions.apply({ queues: [{ name: 'q' }] });
    const long = Buffer.from('{"id":12345678901234567891}');
    const messages = [
      {
        payload: { b: [null], a: 'ñ' },
        headers: { Z: '1', a: '2' },
        key: 'k',
        priority: 3,
        ttlMs: 5_000,
        retryDelayMs: 9,
      },
      { payload: 'ping', contentType: 'text/plain; charset=utf-8' },
      { payload: Buffer.from('ping') },
      { payload: Buffer.from([0, 255]) },
      { payload: null },
      { payload: long, contentType: 'application/json' },
    ];
    const bytesOf = async (name: string) =>
      Buffer.from(payloadBytes((await schedules.get(name)).message));
    const timings = [
      { cron: '0 3 * * *', timezone: 'America/Lima' },
      { cron: '0 4 * * *' },
      { everyMs: 3600_000 },
    ];
    for (const [index, message] of messages.entries()) {
      await schedules.create(`s${index}`, {
        queue: 'q',
        paused: true,
        ...timings[index % 3],
        message,
      });
      const exported = (await definitions.export()).schedules!.at(-1)!;
      const copy = { schedules: [JSON.parse(JSON.stringify({ ...exported, name: 'copy' }))] };
      await definitions.apply(copy);
      assert.equal(await definitions.apply(copy), []);
      const { cron, timezone, everyMs, message: original } = await schedules.get(`s${index}`);
      const made = await schedules.get('copy');
      assert.equal(
        [made.cron, made.timezone, made.everyMs, made.message],
        [cron, timezone, everyMs, original],
      );
      assert.equal(await bytesOf('copy'), await bytesOf(`s${index}`));
    }
    assert.equal(await bytesOf('copy'), long);
    const kept = {
      name: 's2',
      queue: 'q',
      everyMs: 3600_000,
      message: { payloadBase64: 'cGluZw==' },
    };
    const changes = lines(
      await definitions.apply({ queues: [], schedules: [kept] }, { prune: true }),
    );
    assert.equal(changes.slice(-2), [
      'delete schedule s5',
      'keep queue q: The schedule s2 needs it.',
    ]);
    assert.is((await schedules.get('s2')).paused, true);
  }));

test('a filter is accepted and stored by the same rules as on a node', async () => {
  const levels = fc.array(fc.constantFrom('a', '', '*', '+', '#', 'a*', '\n'), {
    minLength: 1,
    maxLength: 6,
  });
  const property = fc.property(levels.map(formatLevels), (filter) => {
    const { subscriptions } = checkDefinitions({
      subscriptions: [{ name: 's', filter }],
    }).definitions;
    assert.is(subscriptions![0]?.filter, parseFilter(filter)?.join('/'));
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test('one difference that cannot be applied stops all others', () =>
  withNodeAndClient(async ({ definitions }) => {
    await definitions.apply(shop);
    const wanted: DefinitionSet = {
      users: [{ name: 'admin' }, { name: 'me' }],
      topics: [{ name: 'shop' }],
      queues: [
        { name: 'new' },
        { name: 'shop' },
        { name: 'left', owner: 'leo' },
        { name: 'lost', owner: 'eve' },
      ],
      subscriptions: [
        { name: 'eu', filter: '#' },
        { name: 'us', filter: 'shops/#' },
      ],
    };
    const error: ChasquiError = await definitions.apply(wanted).catch((thrown) => thrown);
    assert.equal(
      error.issues.map(({ path, message }) => `${path} ${message.split('.')[0]}`),
      [
        '/users/0 You cannot demote or disable yourself',
        '/users/1 The name me is reserved',
        '/topics/0 partitions cannot be changed',
        '/queues/1 ordered cannot be changed',
        '/queues/2 The new owner leo is disabled',
        '/queues/3 There is no user eve',
        '/subscriptions/0 The filters must stay in the topic shop',
        '/subscriptions/1 There is no topic shops',
      ],
    );
    assert.equal(await definitions.export(), shop);
    assert.match(
      await definitions.apply(null as never).then(String, String),
      'Nothing was changed. Definitions are',
    );
  }));

test('pruning deletes only what is empty and not needed, and only of the listed kinds', () =>
  withNodeAndClient(async (client) => {
    const { definitions } = client;
    const named = (...names: string[]) => names.map((name) => ({ name }));
    const granted = { user: 'ana', pattern: 'granted', rights: ['publish'] } as const;
    await definitions.apply({
      users: named('ana'),
      topics: named('read', 'unread'),
      queues: named('dead', 'empty', 'granted', 'late', 'used'),
      subscriptions: [
        { name: 'behind', filter: 'read/#' },
        { name: 'idle', filter: 'unread/#' },
      ],
      grants: [granted, { ...granted, pattern: 'old' }],
    });
    for (const name of ['dead', 'used']) {
      await client.queue(name).send({ payload: 1 });
    }
    await (await client.queue('dead').receiveBatch())[0]!.reject('bad');
    await client.topic('read').publish('a', { payload: 1 });
    await client.topics.purge('read');
    const nothing = { users: [], topics: [], queues: [], subscriptions: [], grants: [granted] };
    assert.equal(await definitions.apply(nothing), []);
    assert.equal(await definitions.plan({}, { prune: true }), []);
    const plan = await definitions.plan(nothing, { prune: true });
    await client.queue('late').send({ payload: 1 });
    const done: Change[] = [];
    for await (const change of definitions.carryOut(plan)) {
      done.push(change);
    }
    assert.equal(lines(done), [
      'delete grant ana/old',
      'keep subscription behind: It has 1 message.',
      'delete subscription idle',
      'keep queue dead: It has 1 dead letter.',
      'delete queue empty',
      'keep queue granted: The grant ana/granted needs it.',
      'keep queue late: It has 1 message.',
      'keep queue used: It has 1 message.',
      'keep topic read: The subscription behind needs it.',
      'delete topic unread',
      'keep user admin: Only chasqui user rm deletes a user.',
      'keep user ana: Only chasqui user rm deletes a user.',
    ]);
    const { queues, topics } = await definitions.export();
    assert.equal(
      [...queues!, ...topics!].map(({ name }) => name),
      ['dead', 'granted', 'late', 'used', 'read'],
    );
  }));

test('a user who is not an admin exports no secrets of others, and prunes only their own things', () =>
  withNodeAndClient(async (admin, node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await admin.definitions.apply({
      queues: [{ name: 'open' }, { name: 'secret', private: true }],
    });
    await ana.definitions.apply({ queues: [{ name: 'mine', owner: 'ana' }] });
    const { queues, users, grants } = await ana.definitions.export();
    assert.equal(
      [queues!.map(({ name }) => name), users, grants],
      [['mine', 'open'], undefined, undefined],
    );
    const wanted = { users: [{ name: 'bob' }], queues: [{ name: 'gift', owner: 'admin' }] };
    assert.equal(lines(await ana.definitions.plan(wanted, { prune: true })), [
      'conflict user bob: Only an admin can apply users.',
      'conflict queue gift: Only an admin can choose the owner.',
      'delete queue mine',
      'keep queue open: It belongs to admin.',
    ]);
  }));

test("a schedule's message may have the name of a job", () =>
  withNodeAndClient(async ({ definitions, schedules }) => {
    const message = { name: 'report', payload: 1 };
    const set = {
      queues: [{ name: 'q' }],
      schedules: [{ name: 's', queue: 'q', cron: '0 3 * * *', message }],
    };
    await definitions.apply(set);
    assert.equal((await schedules.get('s')).message.headers, { 'chasqui-name': 'report' });
    assert.equal(await definitions.apply(set), []);
  }));

test.run();
