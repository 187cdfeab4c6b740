import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { rejection } from '../../../tui/client/test/rejection.ts';
import { withNodeAndClient } from '../../../tui/client/test/with-node.ts';
import { type MqttNode, testsOnOneNode, withMqttNode } from '../mqtt/mqtt-node.ts';
import { registerUser } from '../rig/test-users.ts';
import { createKey, errorOf, sqsClient, withSqsNode } from '../sqs/sqs-node.ts';
import { Person } from './people.ts';

const nodeTest = testsOnOneNode();
const notAuthorized = 0x87;
let userCount = 0;

/** Registers a new ordinary user, with a client of the SDK. */
async function newUser(node: MqttNode, prefix: string) {
  const name = `${prefix}${++userCount}`;
  const token = await registerUser(node.url('http'), name);
  const sdk = await connect({ nodes: node.url('http'), token, transport: 'rest' });
  const person = new Person(node, name, token);
  return { name, sdk, person, [Symbol.asyncDispose]: () => sdk.close() };
}

function accessOf({ options }: { options: { private: boolean; shared: boolean } }): string {
  return ['private', 'shared'].filter((name) => options[name as 'private']).join() || 'default';
}

const refusalAt = async (sdk: Chasqui, queue: string) =>
  (await rejection(sdk.queue(queue).receiveBatch({ waitMs: 0 }))).detail!;

nodeTest(
  'turning on private or shared turns the other off, and turning one off never opens a queue',
  async (node) => {
    await using ann = await newUser(node, 'ann');
    const outcomes = {
      default: ['private', 'default', 'shared', 'default'],
      shared: ['private', 'shared', 'shared', 'default'],
      private: ['private', 'default', 'shared', 'private'],
    };
    const patches = [{ private: true }, { private: false }, { shared: true }, { shared: false }];
    for (const [before, expected] of Object.entries(outcomes)) {
      const found: string[] = [];
      for (const [at, patch] of patches.entries()) {
        const name = `${before}-${at}`;
        const made = await ann.sdk.queues.create({
          name,
          ...(before !== 'default' && { [before]: true }),
        });
        assert.is(accessOf(made), before);
        assert.is(accessOf(await ann.sdk.queues.update(name, { maxAttempts: 2 })), before);
        found.push(accessOf(await ann.sdk.queues.update(name, patch)));
      }
      assert.equal(found, expected, before);
    }
    assert.is(accessOf(await ann.sdk.queues.create({ name: 'no', private: false })), 'default');
    const both = await rejection(ann.sdk.queues.update('no', { private: true, shared: true }));
    assert.match(both.message, 'Turn on only one');
  },
);

nodeTest('neither a token nor a user with the admin permission can share a queue', async (node) => {
  await using ann = await newUser(node, 'ann');
  await using bob = await newUser(node, 'bob');
  await ann.sdk.queues.create({ name: 'guarded' });
  await ann.sdk.grants.put(bob.name, 'guarded', ['admin']);
  const { token } = await ann.sdk.tokens.create({ name: 'ops', rights: ['admin'] });
  for (const person of [bob.person, new Person(node, ann.name, token)]) {
    const { body } = await person.call('PATCH', '/queues/guarded', { shared: true });
    assert.match(body.detail, 'give private: false, shared: false');
    assert.ok((await person.call('PATCH', '/queues/guarded', { shared: false })).ok);
  }
});

nodeTest(
  'a consumer of a queue that is no longer shared is refused, and its messages return',
  async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    await ann.sdk.queues.create({ name: 'mail', shared: true });
    await bob.sdk.queue('mail').send({ payload: 1 });
    assert.is((await bob.sdk.queue('mail').receiveBatch({ leaseMs: 3_600_000 })).length, 1);

    await ann.sdk.queues.update('mail', { shared: false });
    assert.match(await refusalAt(bob.sdk, 'mail'), `mail belongs to ${ann.name}`);
    assert.is((await ann.sdk.queue('mail').receiveBatch({ waitMs: 30_000 })).length, 1);
    await bob.sdk.queue('mail').send({ payload: 2 });
  },
);

nodeTest(
  "the refusal's command keeps an earlier grant, and a namesake that it opens is named first",
  async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    await ann.sdk.queues.create({ name: 'orders' });
    const lack = `orders belongs to ${ann.name}, and you lack the consume permission on it.`;
    const ask = `Ask ${ann.name} to run: chasqui grant add ${bob.name} orders`;
    assert.is(await refusalAt(bob.sdk, 'orders'), `${lack} ${ask} --consume`);

    await ann.sdk.topics.create({ name: 'orders', private: true });
    await ann.sdk.grants.put(bob.name, 'orders', ['publish']);
    const warning = 'A grant for this name also opens the topic orders.';
    assert.is(await refusalAt(bob.sdk, 'orders'), `${lack} ${warning} ${ask} --publish --consume`);
    const { whyNotConsume } = await bob.sdk.users.rights({ kind: 'queue', name: 'orders' });
    assert.is(whyNotConsume, await refusalAt(bob.sdk, 'orders'));

    await ann.sdk.queues.create({ name: 'hidden', private: true });
    assert.not.match(await refusalAt(bob.sdk, 'hidden'), ann.name);
  },
);

nodeTest(
  "ifNotExists and definitions refuse another user's name until it is shared or granted",
  async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    const { token } = await bob.sdk.tokens.create({ name: 'shop', rights: ['publish'] });
    await using producer = await connect({ nodes: node.url('http'), token });
    const name = 'emails';
    const subscription = { name, filter: '#' };
    await ann.sdk.queues.create({ name });
    await ann.sdk.subscriptions.put(name, { filter: '#' });
    const declarations = [
      () => bob.sdk.queues.create({ name }, { ifNotExists: true }),
      () => producer.queues.create({ name }, { ifNotExists: true }),
      () => bob.sdk.subscriptions.put(name, { filter: '#' }, { ifNotExists: true }),
      () => bob.sdk.definitions.apply({ queues: [{ name }] }),
      () => bob.sdk.definitions.apply({ subscriptions: [subscription] }),
    ];
    const allSucceed = () => Promise.all(declarations.map((declare) => declare()));
    for (const declare of declarations) {
      const error = await rejection(declare());
      assert.match(error.message, `emails belongs to ${ann.name}, who has not shared it`);
    }
    await bob.sdk.definitions.apply({ queues: [{ name, owner: ann.name }] });

    await ann.sdk.grants.put(bob.name, name, ['publish']);
    await allSucceed();
    await ann.sdk.grants.remove(bob.name, name);
    await ann.sdk.queues.update(name, { shared: true });
    await ann.sdk.subscriptions.update(name, { shared: true });
    await allSucceed();

    await ann.sdk.definitions.apply({ queues: [{ name, maxAttempts: 2 }] });
    assert.is(accessOf(await ann.sdk.queues.info(name)), 'shared');
  },
);

nodeTest('a subscription to a private topic cannot be shared', async (node) => {
  await using ann = await newUser(node, 'ann');
  await ann.sdk.topics.create({ name: 'vault', private: true });
  const shared = { filter: 'vault/#', shared: true };
  const error = await rejection(ann.sdk.subscriptions.put('leak', shared));
  assert.match(error.message, 'the private topic vault');
  const definitions = { subscriptions: [{ name: 'leak', ...shared }] } as const;
  assert.match((await rejection(ann.sdk.definitions.apply(definitions))).message, 'Remove shared');
});

nodeTest(
  'a $share filter is refused if it names a subscription that the client may not consume',
  async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    await ann.sdk.topics.create({ name: 'home' });
    const device = await bob.person.connect();
    assert.is(await device.subscribe('$share/older/home/#'), 1);
    await ann.sdk.subscriptions.put('older', { filter: 'home/#' });
    await ann.sdk.subscriptions.put('loggers', { filter: 'home/#' });

    assert.is(await device.subscribe('$share/loggers/home/#'), notAuthorized);
    assert.is(await (await bob.person.connect()).subscribe('$share/older/home/#'), 1);
    await ann.sdk.grants.put(bob.name, 'loggers', ['consume']);
    assert.is(await device.subscribe('$share/loggers/home/#'), 1);
    assert.equal((await bob.sdk.subscriptions.list({ prefix: 'loggers.' })).subscriptions, []);
  },
);

nodeTest(
  "any user joins the broker's $share group, but only its maker consumes it over REST",
  async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    const maker = await ann.person.connect();
    await maker.subscribe('$share/crew/yard/#');
    const [group] = (await bob.sdk.subscriptions.list({ prefix: 'crew.' })).subscriptions;
    const receive = ({ person }: typeof ann) =>
      person.call('POST', `/subscriptions/${group!.name}/receive`, { waitMs: 0 });
    assert.ok((await receive(ann)).ok);
    assert.is((await receive(bob)).body.code, 'forbidden');

    const member = await bob.person.connect();
    assert.is(await member.subscribe('$share/crew/yard/#'), 1);
    await maker.disconnect();
    await ann.person.publish('yard/gate', 'open');
    assert.equal(await member.payloads(1), ['open']);
  },
);

test('on a closed broker, only shared: true shares a new queue', () =>
  withMqttNode({}, async (node) => {
    await node.call('PATCH', '/cluster/settings', { closed: true });
    const choices = [{}, { shared: false }, { private: false }, { shared: true }];
    const made = choices.map((json, at) =>
      node.call('POST', '/queues', { name: `q${at}`, ...json }),
    );
    assert.equal((await Promise.all(made)).map(accessOf), [
      'private',
      'private',
      'default',
      'shared',
    ]);
  }));

test('below feature level 12, a new queue is shared, and a private one never opens by mistake', () =>
  withMqttNode({ maxFeatureLevel: 11 }, async (node) => {
    await using ann = await newUser(node, 'ann');
    await using bob = await newUser(node, 'bob');
    assert.is(accessOf(await ann.sdk.queues.create({ name: 'jobs' })), 'shared');
    assert.equal(await bob.sdk.queue('jobs').receiveBatch({ waitMs: 0 }), []);
    await ann.sdk.queues.create({ name: 'mine', private: true });

    const refused = [
      () => ann.sdk.queues.create({ name: 'other', shared: false }),
      () => ann.sdk.queues.update('jobs', { shared: false }),
      () => ann.sdk.queues.update('mine', { private: false }),
    ];
    for (const change of refused) {
      assert.is((await rejection(change())).code, 'upgrade_needed');
    }
  }));

test('a queue is still not shared after a restart', () =>
  withNodeAndClient(
    async (admin, node) => {
      await admin.queues.create({ name: 'jobs' });
      await using bob = await connect({ nodes: node.url, token: await node.tokenOf('bob') });
      await node.restart();
      assert.match(await refusalAt(bob, 'jobs'), 'jobs belongs to admin');
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  ));

test("SQS's CreateQueue refuses another user's queue until it is granted", () =>
  withSqsNode({}, async (node) => {
    const { name } = await node.queue();
    const { address } = node.node;
    const bob = sqsClient(
      node.endpoint,
      await createKey(address, await registerUser(address, 'bob')),
    );
    assert.is(await errorOf(bob.createQueue({ QueueName: name })), 'QueueNameExists');
    await node.rest('PUT', `/grants/bob/${name}`, { rights: ['consume'] });
    assert.is(await errorOf(bob.createQueue({ QueueName: name })), 'none');
    bob.destroy();
  }));

test.run();
