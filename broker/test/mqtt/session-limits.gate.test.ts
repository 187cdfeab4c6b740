import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { MemoryBudget } from '../../core/memory/memory-budget.ts';
import { withLimits } from '../../router/test/mqtt-calls.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, type MqttNode, numbers, testsOnOneNode, withMqttNode } from './mqtt-node.ts';
import type { PacketClient } from './packet-client.ts';

const testOnNode = testsOnOneNode();
const quotaExceeded = 0x97;
const persistent = (clientId: string) => ({
  clientId,
  clean: false,
  properties: { sessionExpiryInterval: 3_600 },
});
const deep = (topic: string) => topic + '/a'.repeat(100);

async function subscribeAll(client: PacketClient, filters: readonly string[]) {
  client.send({
    cmd: 'subscribe',
    messageId: 1,
    subscriptions: filters.map((topic) => ({ topic, qos: 1 })),
  });
  return client.take('suback');
}

/** Leaves a user only `bytes` of a budget, until the result is disposed. */
function leaveOnly(budget: MemoryBudget, bytes: number, user = 'ana') {
  const filler = budget.hold(user, 0);
  for (let step = 2 ** 32; step >= 1; step /= 2) {
    if (filler.hasRoom(step + bytes)) {
      filler.add(step);
    }
  }
  return filler;
}

/** Publishes a backlog to a client that never acks, and checks how many messages it gets. */
async function mustGet(
  node: MqttNode,
  count: number,
  filter: string,
  options: Partial<IConnectPacket>,
) {
  const client = await node.connect(options);
  const sender = await node.connect();
  await client.subscribe(filter);
  const topic = filter.split('/').at(-1)!;
  sender.send(...numbers(count + 40).map((text) => sender.message(topic, text)));
  await sender.subscribe('all-stored');
  await waitUntil(`${filter} has brought ${count} messages`, () => client.packets.length >= count);
  await client.ping();
  assert.is(client.packets.length, count, filter);
  return client;
}

testOnNode('a filter over a limit of persistent sessions is refused alone', (node) =>
  withLimits({ sessionFiltersMax: 2, wildcardSessionsMax: 0 }, async () => {
    const client = await node.connect(persistent('limited'));
    const { granted } = await subscribeAll(client, [
      '+/x',
      'plain/x',
      'plain/y',
      'plain/z',
      'plain/x',
    ]);
    assert.equal(granted, [quotaExceeded, 1, 1, quotaExceeded, 1]);
    for (const name of ['z', 'y']) {
      await client.publish(`plain/${name}`, name);
    }
    assert.equal(await client.payloads(1), ['y']);
  }),
);

testOnNode(
  'filters and connections are refused beyond the budget, and give their memory back',
  async (node) => {
    const { connections } = node.router.memory;
    await waitUntil('the earlier clients are gone', () => connections.total === 0);
    const client = await node.connect();
    {
      using _filler = leaveOnly(connections, 12_000);
      const { granted, properties } = await subscribeAll(client, [
        deep('one'),
        deep('two'),
        'a/#/b',
        'flat',
      ]);
      assert.equal(granted, [1, quotaExceeded, 0x8f, 1]);
      assert.match(properties!.reasonString!, 'memory budget "connections"');
      assert.is((await node.connect()).connack.reasonCode, quotaExceeded);
      client.send({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: [deep('one')] });
      await client.take('unsuback');
      assert.is(await client.subscribe(deep('two')), 1);
    }
    await client.disconnect();
    await waitUntil('all memory is back', () => connections.total === 0);
  },
);

testOnNode(
  'stored filters, sessions and subscriptions are refused beyond the budget',
  async (node) => {
    const client = await node.connect(persistent('stored'));
    await client.subscribe('stored/x');
    using _filler = leaveOnly(node.router.memory.definitions, 900);
    assert.equal((await subscribeAll(client, [deep('stored'), 'stored/y'])).granted, [
      quotaExceeded,
      1,
    ]);
    const { connack } = await node.connect(persistent('one-more'));
    assert.match(connack.properties!.reasonString!, 'memory budget "definitions"');
    assert.ok(
      (await node.connect(persistent('stored'))).connack.sessionPresent,
      'a stored session is resumed',
    );
    const subscribe = (user: string) =>
      node.router.subscriptions.put({ ...admin, user }, user, { filter: '#' }, {});
    assert.is(await subscribe('ana').catch(({ code }) => code), 'limit_reached');
    await subscribe('admin');
  },
);

testOnNode(
  'without memory for its index, a topic retains no new address but replaces the old ones',
  async (node) => {
    await node.router.topics.create(admin, 'kept', {});
    const client = await node.connect();
    const retain = (name: string) => client.publish(name, 'x', { retain: true });
    await retain('kept/old');
    using _filler = leaveOnly(node.router.memory.retained, 1_000, 'admin');
    let count = 0;
    await waitUntil(
      'the index is full',
      async () => (await retain(`kept/${'a'.repeat(500)}${count++}`)) !== 0,
    );
    assert.equal([await retain('kept/old'), await retain('neighbour/new')], [0, 0]);
  },
);

testOnNode(
  'without memory for queued messages, a window stays small and all messages arrive',
  async (node) => {
    const { queued } = node.router.memory;
    for (const options of [{}, persistent('slowed')]) {
      using filler = queued.hold('ana', 0);
      filler.add(2 ** 32);
      const client = await mustGet(node, 16, 'small', options);
      assert.equal(await client.payloads(56), numbers(56));
      await client.disconnect();
    }
    await waitUntil('all memory is back', () => queued.total === 0);
  },
);

testOnNode(
  'the window follows the receive maximum, also in a session and a shared subscription',
  async (node) => {
    const properties = { receiveMaximum: 600, sessionExpiryInterval: 60 };
    await mustGet(node, 256, 'unasked', { protocolVersion: 4 });
    await mustGet(node, 32, '$share/g/unasked-shared', {});
    await mustGet(node, 1_024, 'capped', { properties: { receiveMaximum: 5_000 } });
    await mustGet(node, 600, 'session', { clientId: 'wide', properties });
    await node.router.topics.create(admin, 'shared', {});
    await node.router.subscriptions.put(
      admin,
      'wide',
      { filter: 'shared' },
      { maxAttempts: 1, shared: true },
    );
    const member = await mustGet(node, 600, '$share/wide/shared', { properties });
    // A member that leaves gives back more messages than one settle request takes.
    await member.disconnect();
    await waitUntil(
      'all are back',
      async () => (await node.router.subscriptions.get(admin, 'wide')).counts.dead === 600,
    );
    const dead = await node.call('GET', '/subscriptions/wide/messages?state=dead&limit=1');
    assert.match(JSON.stringify(dead), 'The MQTT client disconnected.');
  },
);

test('the settings of a node set the window, and cap the expiry of sessions', () =>
  withMqttNode({ mqttInFlightMax: 300, mqttSessionExpiryMax: 60_000 }, async (node) => {
    await mustGet(node, 300, '$share/g/old', { protocolVersion: 4 });
    await mustGet(node, 300, 'new', { properties: { receiveMaximum: 1_000 } });
    assert.is(
      (await node.connect(persistent('new'))).connack.properties!.sessionExpiryInterval,
      60,
    );
    await (await node.connect({ protocolVersion: 4, clientId: 'old', clean: false })).disconnect();
    const offline = await waitUntil('the client is offline', async () => {
      const view = await node.router.clients.get(admin, 'ana', 'old');
      return view.disconnectedAt !== undefined && view;
    });
    assert.is(offline.expiresAt! - offline.disconnectedAt!, 60_000);
  }));

test.run();
