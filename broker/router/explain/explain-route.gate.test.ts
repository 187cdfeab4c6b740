import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RouteExplanation } from '../../../proto/http/explain-route.ts';
import { addressOfName } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import { admin, type MqttNode, testsOnOneNode } from '../../test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { withLimits } from '../test/mqtt-calls.ts';

const onNode = testsOnOneNode({ store: 'memory:' });
const ana = { user: 'ana', admin: false };
const bob = { user: 'bob', admin: false };

/** Publishes an empty JSON object. Returns the code of the refusal, if there is one. */
async function publish(
  { router }: Pick<MqttNode, 'router'>,
  actor: Actor,
  address: string,
): Promise<string | undefined> {
  const [name = '', ...path] = address.split('/');
  const content = {
    payload: Buffer.from('{}'),
    contentType: 'application/json',
    headers: [],
    key: '',
    dueAt: 0,
  };
  const [result] = await router.send(actor, [
    { ...content, queue: '', topic: { name, path: path.join('/') }, sequence: undefined },
  ]);
  return 'error' in result! ? result.error.code : undefined;
}

const linesOf = ({ receivers }: RouteExplanation) =>
  receivers.map(({ name, gets, cause, sentence }) => `${name} ${gets} ${cause}: ${sentence}`);
const getting = ({ receivers }: RouteExplanation, wanted: string) =>
  receivers.filter(({ kind, gets }) => gets && kind === wanted).map(({ name }) => name);

const levels = (...words: string[]) => fc.array(fc.constantFrom(...words), { maxLength: 3 });
const joined = (first: string[], rest: fc.Arbitrary<string[]>) =>
  fc.tuple(fc.constantFrom(...first), rest).map(([topic, path]) => [topic, ...path].join('/'));

onNode(
  'exactly the subscriptions that explain names get a published message, with the same refusals',
  async (node) => {
    const { topics, subscriptions } = node.router;
    await topics.create(admin, 'open', { partitions: 2 });
    await topics.create(admin, 'closed', { private: true });
    const filters = joined(['open', 'closed', '*', '#'], levels('a', 'b', '', '*', '#'));
    for (const [index, filter] of (await fc.sample(filters, { numRuns: 60 })).entries()) {
      await subscriptions.put(admin, `s${index}`, { filter }, {});
    }
    const accepted = async () => {
      const { items } = await subscriptions.list(admin, { limit: 100 });
      return new Map(items.map(({ name, counts }) => [name, counts.accepted]));
    };
    const actors: Actor[] = [
      admin,
      admin,
      { ...ana, grants: [{ pattern: 'closed', rights: ['consume'] }] },
    ];
    const addresses = joined(['open', 'closed', 'missing'], levels('a', 'b', '*')).map(String);
    const property = fc.property(addresses, fc.constantFrom(...actors), async (address, actor) => {
      const before = await accepted();
      const explanation = await node.router.explainRoute(actor, { address });
      assert.is(await publish(node, actor, address), explanation.refusal?.code);
      const reached = [...(await accepted())]
        .filter(([name, count]) => count > before.get(name)!)
        .map(([name]) => name);
      assert.equal(reached, explanation.refusal ? [] : getting(explanation, 'subscription'));
    });
    await fc.assert(property, { numRuns: 150 });
    for (const name of (await accepted()).keys()) {
      await subscriptions.delete(admin, name);
    }
  },
);

onNode('exactly the MQTT clients that explain names get a published message', async (node) => {
  await node.router.topics.create(ana, 'own', { private: true });
  const filters = fc
    .tuple(
      joined(['home', 'own', '+', '', '$app'], levels('a', '+', '*')),
      fc.constantFrom('', '/#'),
    )
    .map((parts) => parts.join('') || '#');
  const clients = await Promise.all(
    (await fc.sample(fc.tuple(filters, filters), { numRuns: 16 })).map(async (own, index) => {
      const client = await node.connect({
        clientId: `c${index + 10}`,
        protocolVersion: 4,
        clean: index % 2 === 0,
      });
      for (const filter of own) {
        await client.subscribe(filter);
      }
      return client;
    }),
  );
  const publisher = await node.connect();
  const names = [
    ...new Set(
      await fc.sample(joined(['home', 'own', '', '$app'], levels('a', 'b', '*')), { numRuns: 60 }),
    ),
  ].filter(Boolean);
  const expected = clients.map((): string[] => []);
  for (const name of names) {
    const explanation = await node.router.explainRoute(ana, { address: addressOfName(name) });
    for (const client of getting(explanation, 'client')) {
      expected[Number(client.slice(-2)) - 10]!.push(name);
    }
    await publisher.publish(name, name);
  }
  // The last message of each topic shows that all earlier ones have arrived.
  const ends = ['home/end', 'own/end', '/end'];
  for (const client of clients) {
    for (const end of ends) {
      await client.subscribe(end);
    }
  }
  for (const end of ends) {
    await publisher.publish(end, 'end');
  }
  for (const [index, client] of clients.entries()) {
    const got: string[] = [];
    while (got.filter((name) => name === 'end').length < ends.length) {
      got.push(...(await client.payloads(1)));
    }
    assert.equal(got.filter((name) => name !== 'end').sort(), expected[index]!.sort());
    await node.router.clients.remove(ana, 'ana', `c${index + 10}`);
  }
});

onNode(
  'a subscription is explained by the level that differs, or as paused, full or left out',
  async (node) => {
    const { topics, subscriptions } = node.router;
    await topics.create(ana, 'shop', { private: true });
    const filters = {
      all: 'shop/#',
      paused: 'shop/#',
      full: 'shop/*/created',
      wild: '#',
      us: 'shop/us/*',
      short: 'shop/eu',
      long: 'shop/eu/created/*',
      paid: 'shop/#/paid',
    };
    for (const [name, filter] of Object.entries(filters)) {
      await subscriptions.put(ana, name, { filter }, { maxLength: name === 'full' ? 1 : 0 });
    }
    await subscriptions.pause(ana, 'paused', true);
    await publish(node, ana, 'shop/eu/created');
    assert.equal(linesOf(await node.router.explainRoute(ana, { address: 'shop/eu/created' })), [
      'all true matches: The filter matches.',
      'full true full: It is full (maxLength 1): its oldest message is dropped.',
      'paused true paused: It is paused: the message waits until it is resumed.',
      'wild false private_topic: A leading wildcard leaves out private topics.',
      'long false filter_differs: The address ends before level 4, "*".',
      'short false filter_differs: The filter ends before level 3, "created".',
      'paid false filter_differs: The address does not end in "paid".',
      'us false filter_differs: Level 2 is "eu", not "us".',
    ]);
    assert.is((await topics.get(ana, 'shop')).accepted, 1);
    await withLimits({ explainedReceiversMax: 2 }, async () => {
      const { receivers, notes } = await node.router.explainRoute(admin, {
        address: 'shop/eu/created',
      });
      assert.equal(
        [receivers.length, notes],
        [2, ['6 more are not listed. 1 of them get the message.']],
      );
    });
    await subscriptions.delete(ana, 'wild');
  },
);

onNode('a client is explained as offline, shared, mistyped or without permission', async (node) => {
  await node.router.topics.create(admin, 'plant', { private: true });
  await node.call('PUT', '/grants/ana/plant', { rights: ['consume'] });
  const subscribe = async (clientId: string, filter: string, qos: 0 | 1 = 1) => {
    const client = await node.connect({ clientId, clean: false, protocolVersion: 4 });
    await client.subscribe(filter, { qos });
    return client;
  };
  await (await subscribe('away', 'plant/#')).disconnect();
  await (await subscribe('lossy', 'plant/#', 0)).disconnect();
  await subscribe('member', '$share/crew/plant/+');
  await subscribe('slash', '/plant/#');
  await subscribe('star', 'plant/*');
  await waitUntil('the two clients are gone', async () => {
    return (await node.router.clients.list(ana, { connected: true, limit: 9 })).items.length === 3;
  });
  const clientLines = async () =>
    linesOf(await node.router.explainRoute(admin, { address: 'plant/1' })).filter((line) =>
      line.startsWith('ana/'),
    );
  assert.equal(await clientLines(), [
    'ana/away true stored: It is not connected. Its session keeps the message.',
    'ana/member true shared: One member of the group crew gets it.',
    'ana/lossy false not_connected: It is not connected, and a filter with QoS 0 collects nothing meanwhile.',
    'ana/star false filter_differs: Level 2 is "1", not "*". In MQTT, * is no wildcard: use +.',
    'ana/slash false filter_differs: Level 1 is "plant", not "".',
  ]);
  await node.call('DELETE', '/grants/ana/plant');
  assert.ok(
    (await clientLines()).includes('ana/away false forbidden: ana may not consume this address.'),
  );
});

onNode(
  'private subscriptions and the clients of other users are only counted, and private queues leave no trace',
  async (node) => {
    const { router } = node;
    const token: Actor = { ...ana, scope: { pattern: 'news', rights: ['publish'] } };
    await router.topics.create(ana, 'news', {});
    const asOthers = () =>
      Promise.all([
        ...[bob, token].map((actor) => router.explainRoute(actor, { address: 'news/1' })),
        router.explainRoute(bob, { address: 'jobs/1' }),
      ]);
    const [ofBob, ofToken, ofQueue] = await asOthers();
    await router.subscriptions.put(ana, 'secret', { filter: 'news/#' }, { private: true });
    await router.createQueue(ana, 'jobs', { private: true });
    await (await node.connect({ clientId: 'reader', clean: false, protocolVersion: 4 })).subscribe(
      'news/#',
    );
    const hidden = { subscriptions: 1, clients: 1 };
    assert.equal(await asOthers(), [{ ...ofBob, hidden }, { ...ofToken, hidden }, ofQueue]);
    assert.is((await router.explainRoute(ana, { address: 'news/1' })).receivers.length, 2);
    assert.match(
      (await router.explainRoute(ana, { address: 'jobs/1' })).refusal!.sentence,
      'jobs is a queue',
    );
    await router.topics.create(ana, 'diary', { private: true });
    const codeOf = (address: string) =>
      router.explainRoute(bob, { address }).catch(({ code }: BrokerError) => code);
    assert.equal(
      [await codeOf('diary/1'), await codeOf('news/#')],
      ['forbidden', 'invalid_address'],
    );
  },
);

test('a full disk is reported as a refusal, also if no subscription gets the message', () =>
  withRuntime(async ({ runtime, router }) => {
    await router.topics.create(ana, 'shop', {});
    for (const runner of runtime.queueRunners) {
      runner.notify({ type: 'room', freeBytes: 0 });
    }
    assert.is(await publish({ router }, ana, 'shop/1'), 'storage_full');
    assert.is(
      (await router.explainRoute(ana, { address: 'shop/1' })).refusal?.code,
      'storage_full',
    );
  }));

test.run();
