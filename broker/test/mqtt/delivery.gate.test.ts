import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GroupConsumer } from '../../router/groups/in-broker-consumer.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, ana, numbers, replace, testsOnOneNode } from './mqtt-node.ts';

const scenario = testsOnOneNode();
const { signal } = new AbortController();
const receiveOne = { max: 1, waitMs: 60_000, leaseMs: undefined, consumer: 'worker' };

scenario(
  'each protocol version gets a message with the lower of the two QoS, on a topic that nobody created',
  async (node) => {
    for (const protocolVersion of [3, 4, 5] as const) {
      const client = await node.connect({ protocolVersion, clientId: 'versions' });
      for (const granted of [0, 1, 2] as const) {
        assert.is(await client.subscribe('levels/+', { qos: granted }), granted);
        for (const qos of [0, 1, 2] as const) {
          client.send(client.message('levels/a', 'x', { qos }));
          assert.is((await client.take('publish')).qos, Math.min(qos, granted));
        }
      }
    }
  },
);

scenario('filters match by the rules of MQTT, also for unusual names', async (node) => {
  const cases = [
    ['a/#', 'a', 'ab'],
    ['a/+', 'a/', 'a'],
    ['+/+', '/x', '/x/y'],
    ['a/*', 'a/*', 'a/b'],
    ['#', '/x', '$own/x'],
    ['$own/#', '$own/x', 'own/x'],
    ['Living room/+/ü', 'Living room//ü', 'Living room/ü'],
  ] as const;
  for (const [filter, matching, other] of cases) {
    const client = await node.connect();
    await client.subscribe(filter);
    assert.equal([await client.publish(other, ''), await client.publish(matching, '')], [0, 0]);
    assert.is((await client.take('publish')).topic, matching, filter);
  }
});

scenario(
  'packets that are sent together take effect in order, even if the client leaves at once',
  async (node) => {
    const reader = await node.connect();
    const hasty = node.open(4);
    reader.send(
      { cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'hasty', qos: 0 }] },
      reader.message('hasty', 'own'),
    );
    assert.equal(await reader.payloads(1), ['own']);
    const will = { topic: 'hasty', payload: Buffer.from('will') };
    hasty.send(
      { cmd: 'connect', clientId: 'hasty', ...ana, will },
      hasty.message('hasty', 'last', { qos: 0 }),
    );
    hasty.socket.end();
    assert.equal(await reader.payloads(2), ['last', 'will']);
  },
);

scenario('acks keep the order of the publishes across topics', async (node) => {
  const client = await node.connect();
  for (const n of numbers(40)) {
    client.send(client.message(n === '20' ? '$SYS/x' : `order${Number(n) % 7}`, n));
  }
  for (const n of numbers(40)) {
    assert.is((await client.take('puback')).messageId, Number(n) + 1);
  }
});

scenario(
  'a QoS 2 message that is repeated before its PUBREL is delivered once, also after a reconnect',
  async (node) => {
    const reader = await node.connect();
    await reader.subscribe('once');
    const session = { protocolVersion: 4, clientId: 'once', clean: false } as const;
    let writer = await node.connect(session);
    const message = writer.message('once', 'a', { qos: 2, messageId: 7 });
    writer.send(message, { ...message, dup: true });
    await writer.take('pubrec');
    await writer.take('pubrec');
    writer = await node.connect(session);
    writer.send({ ...message, dup: true }, { cmd: 'pubrel', messageId: 7 });
    await writer.take('pubcomp');
    writer.send({ ...message, payload: 'b' });
    assert.equal(await reader.payloads(2), ['a', 'b']);
  },
);

scenario('REST and MQTT see the same messages, with properties as headers', async (node) => {
  const client = await node.connect();
  await client.subscribe('shop/reply');
  await node.router.subscriptions.put(admin, 'worker', { filter: 'shop/#' }, { shared: true });
  const properties = {
    contentType: 'application/json',
    responseTopic: 'shop/reply',
    correlationData: Buffer.of(0, 255),
    userProperties: { unit: 'kg' },
  };
  await client.publish('shop/eu', '{"n":1}', { properties });
  const delivery = (
    await node.router.subscriptions.receive(admin, 'worker', receiveOne, signal)
  )[0]!;
  assert.equal(
    delivery.headers.map(({ name, value }) => `${name}=${value}`),
    ['unit=kg', 'mqtt-response-topic=shop/reply', 'mqtt-correlation-data=AP8='],
  );
  const headers = [
    ...delivery.headers,
    { name: 'mqtt-user-properties', value: '[1]' },
    { name: 'note', value: 'a\0b' },
  ];
  const { payload, contentType } = delivery;
  await node.router.send(
    admin,
    [
      {
        queue: '',
        topic: { name: 'shop', path: 'reply' },
        payload,
        contentType,
        headers,
        key: '',
        dueAt: 0,
        sequence: undefined,
      },
    ],
    {},
  );
  assert.equal(
    structuredClone((await client.take('publish')).properties),
    structuredClone({ ...properties, userProperties: { unit: 'kg', note: 'a b' } }),
  );
});

scenario('properties that do not fit headers or media types arrive unchanged', async (node) => {
  const client = await node.connect();
  await client.subscribe('odd');
  for (const properties of [
    { userProperties: { a: ['2', '1'], b: 'x' }, contentType: 'my type' },
    { userProperties: { 'mqtt-response-topic': 'x' }, contentType: 'application/json' },
    { payloadFormatIndicator: true, contentType: 'application/octet-stream' },
  ]) {
    await client.publish('odd', 'no JSON', { properties });
    assert.equal(structuredClone((await client.take('publish')).properties), properties);
  }
  await client.publish('odd', '', { properties: { messageExpiryInterval: 1000, topicAlias: 3 } });
  const left = (await client.take('publish')).properties!.messageExpiryInterval!;
  assert.ok(left > 500 && left <= 1000);
  await client.publish('', '', { properties: { topicAlias: 3 } });
  assert.is((await client.take('publish')).topic, 'odd');
  assert.is(
    await client.publish('odd', Buffer.of(255), { properties: { payloadFormatIndicator: true } }),
    0x99,
  );
});

scenario(
  'overlapping filters give one copy with the highest QoS and all ids, in both kinds of session',
  async (node) => {
    for (const sessionExpiryInterval of [0, 60]) {
      const client = await node.connect({
        clientId: 'overlap',
        properties: { sessionExpiryInterval },
      });
      await client.subscribe('overlap/#', { qos: 0 }, 1);
      await client.subscribe('overlap/+', { qos: 1 }, 2);
      for (const payload of ['a', 'b']) {
        await client.publish('overlap/x', payload);
      }
      const { qos, properties } = await client.take('publish');
      assert.equal(
        [qos, (properties!.subscriptionIdentifier as number[]).sort(), await client.payloads(1)],
        [1, [1, 2], ['b']],
      );
    }
  },
);

scenario(
  'No Local, retain handling, Retain As Published and UNSUBSCRIBE apply to their filter',
  async (node) => {
    const client = await node.connect();
    const other = await node.connect();
    const next = () => client.take('publish').then(({ payload, retain }) => `${payload} ${retain}`);
    await other.publish('options/a', 'old', { retain: true });
    await client.subscribe('options/a', { rh: 1 });
    assert.is(await next(), 'old true');
    await other.publish('options/a', 'new', { retain: true });
    assert.is(await next(), 'new false');
    await client.subscribe('options/a', { rh: 1, nl: true, rap: true });
    await client.publish('options/a', 'own');
    await other.publish('options/a', 'newer', { retain: true });
    assert.is(await next(), 'newer true');
    client.send({ cmd: 'unsubscribe', messageId: 99, unsubscriptions: ['options/a', 'never'] });
    assert.equal((await client.take('unsuback')).granted, [0, 0x11]);
    await other.publish('options/b', 'kept', { retain: true });
    await client.subscribe('options/b', { rh: 2 });
    for (const level of ['a', 'b']) {
      await other.publish(`options/${level}`, level);
    }
    assert.is(await next(), 'b false');
  },
);

scenario('a wildcard gets all of 2,500 retained messages', async (node) => {
  const client = await node.connect();
  client.send(...numbers(2_500).map((n) => client.message(`many/${n}`, n, { retain: true })));
  await client.subscribe('many/#');
  assert.equal((await client.payloads(2_500)).sort(), numbers(2_500).sort());
});

scenario(
  "the client's receive maximum and maximum packet size are respected, and a drop is shown",
  async (node) => {
    const small = await node.connect({
      clientId: 'small',
      properties: { receiveMaximum: 2, maximumPacketSize: 100 },
    });
    const writer = await node.connect();
    for (const client of [small, writer]) {
      await client.subscribe('small');
    }
    for (const payload of ['x'.repeat(100), ...numbers(5)]) {
      await writer.publish('small', payload);
    }
    await writer.payloads(6);
    await small.ping();
    assert.is(small.packets.length, 2);
    assert.equal(await small.payloads(5), numbers(5));
    assert.match(node.problemsOf('small'), 'maximum packet size of 100');
  },
);

scenario(
  'a client that does not read delays nobody, takes bounded memory, and later gets everything in order',
  async (node) => {
    const slow = await node.connect({ clientId: 'slow' });
    const fast = await node.connect();
    for (const client of [slow, fast]) {
      await client.subscribe('flood', { qos: 0 });
    }
    slow.socket.pause();
    for (const n of numbers(120)) {
      await fast.publish('flood', n.padEnd(250_000));
    }
    await fast.payloads(120);
    assert.ok((await node.metric('waiting_bytes{direction="out"}')) < 9 * 2 ** 20);
    assert.match(node.problemsOf('slow'), 'reads more slowly');
    slow.socket.resume();
    await fast.publish('flood', '120');
    assert.equal(
      (await slow.payloads(121)).map((text) => text.trim()),
      numbers(121),
    );
  },
);

scenario(
  'a persistent session gets its unacknowledged and missed messages, and keeps its QoS 0 filters',
  async (node) => {
    const session = { protocolVersion: 4, clientId: 'away', clean: false } as const;
    const first = await node.connect(session);
    const writer = await node.connect();
    await first.subscribe('away/kept');
    await first.subscribe('away/live', { qos: 0 });
    await writer.publish('away/kept', 'open');
    const { messageId } = await first.take('publish');
    await first.disconnect();
    for (const level of ['live', 'kept']) {
      await writer.publish(`away/${level}`, level);
    }
    const second = await node.connect(session);
    const repeat = await second.take('publish');
    assert.equal(
      [second.connack.sessionPresent, repeat.dup, repeat.messageId, await second.payloads(1)],
      [true, true, messageId, ['kept']],
    );
    await writer.publish('away/live', 'now');
    assert.equal(await second.payloads(1), ['now']);
  },
);

scenario(
  'members of a shared subscription take turns, and inherit the messages of one that leaves',
  async (node) => {
    const a = await node.connect();
    const b = await node.connect();
    for (const member of [a, b]) {
      assert.is(await member.subscribe('$share/team/+/job', { qos: 2 }), 1);
    }
    for (const n of numbers(10)) {
      await b.publish('/job', n);
    }
    await a.take('publish');
    await waitUntil('both have messages', () => b.packets.length > 0);
    a.socket.destroy();
    assert.equal((await b.payloads(10)).sort(), numbers(10));
    await b.disconnect();
    await waitUntil(
      'the subscription is removed',
      async () =>
        (await node.router.subscriptions.list(admin, { prefix: 'team', limit: 1 })).items.length ===
        0,
    );
  },
);

scenario(
  'a shared subscription collects messages for a persistent member that is offline',
  async (node) => {
    const session = { protocolVersion: 4, clientId: 'member', clean: false } as const;
    const member = await node.connect(session);
    await member.subscribe('$share/night/shifts');
    await member.disconnect();
    await (await node.connect()).publish('shifts', 'waited');
    for (const _ of numbers(4)) {
      await node.router.shareGroupLifecycle.check();
    }
    assert.equal(await (await node.connect(session)).payloads(1), ['waited']);
  },
);

scenario('$share joins the REST subscription that has its name and filter', async (node) => {
  await node.router.topics.create(admin, 'bills', {});
  await node.router.subscriptions.put(admin, 'billing', { filter: 'bills/+' }, { shared: true });
  const client = await node.connect();
  for (const n of numbers(2)) {
    await client.publish('bills/eu', n);
  }
  await node.router.subscriptions.receive(
    admin,
    'billing',
    { ...receiveOne, leaseMs: 600_000 },
    signal,
  );
  await client.subscribe('$share/billing/bills/+');
  assert.equal(await client.payloads(1), ['1']);
  await waitUntil(
    'the ack counts',
    async () => (await node.router.subscriptions.get(admin, 'billing')).counts.acked === 1,
  );
});

scenario(
  'a member gets a new message that has the id of an unacknowledged one, as after a revival',
  async (node) => {
    const { receive } = GroupConsumer.prototype;
    using _ = replace(
      GroupConsumer.prototype,
      'receive',
      async function (this: GroupConsumer, ...call: Parameters<typeof receive>) {
        const deliveries = await receive.apply(this, call);
        return deliveries.map((delivery) => ({
          ...delivery,
          id: '1-1',
          publishedAt: Number(`${delivery.payload}`),
        }));
      },
    );
    const client = await node.connect();
    await client.subscribe('$share/revived/again');
    await client.publish('again', '1');
    await client.take('publish');
    await client.publish('again', '2');
    assert.equal(await client.payloads(1), ['2']);
  },
);

scenario('a member does not get a message twice when its lease is lost', async (node) => {
  await node.router.topics.create(admin, 'leases', {});
  await node.router.subscriptions.put(admin, 'lost', { filter: 'leases' }, { shared: true });
  const client = await node.connect();
  await client.subscribe('$share/lost/leases');
  await client.publish('leases', 'a');
  await client.take('publish');
  await node.router.subscriptions.seek(admin, 'lost', 'earliest');
  await client.publish('leases', 'b');
  assert.equal(await client.payloads(1), ['b']);
});

scenario('a shared subscription does not block the deletion of its topic', async (node) => {
  await (await node.connect()).subscribe('$share/g/doomed/#');
  await node.router.topics.delete(admin, 'doomed');
});

scenario('$SYS is served by the node, and clients cannot publish to it', async (node) => {
  const client = await node.connect();
  assert.is(await client.publish('$SYS/broker/version', 'forged', { retain: true }), 0x90);
  await client.subscribe('$SYS/+/version');
  assert.match((await client.payloads(1))[0]!, /^chasqui \d/);
});

test.run();
