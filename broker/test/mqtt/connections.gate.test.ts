import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FaultyStorage } from '../../runtime/test/faulty-storage.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, numbers, testsOnOneNode, withMqttNode } from './mqtt-node.ts';

const storage = new FaultyStorage();
const scenario = testsOnOneNode({}, storage);
const willOn = (topic: string) =>
  ({ topic, payload: Buffer.from('offline'), qos: 1, retain: true }) as const;

scenario(
  'a client gets its own messages of QoS 0, although it unsubscribes right after them',
  async (node) => {
    const client = await node.connect();
    await client.subscribe('echo/#', { qos: 0 });
    const messages = numbers(20).map((n) => client.message('echo/a', n, { qos: 0 }));
    client.send(...messages, { cmd: 'unsubscribe', messageId: 99, unsubscriptions: ['echo/#'] });
    assert.equal(await client.payloads(20), numbers(20));
    await client.take('unsuback');
  },
);

scenario('a refused CONNECT gets the code of its protocol version', async (node) => {
  const wrong = { password: Buffer.from('not the password') };
  assert.is((await node.connect(wrong)).connack.reasonCode, 0x86);
  assert.is((await node.connect({ ...wrong, protocolVersion: 4 })).connack.returnCode, 4);
  assert.is((await node.open(4).connect({})).connack.returnCode, 5);
  assert.match(
    (await node.open().connect({})).connack.properties!.reasonString!,
    'Give a user name',
  );
  assert.is((await node.connect({ clientId: 'x'.repeat(300) })).connack.reasonCode, 0x85);
  assert.is(
    (await node.connect({ properties: { authenticationMethod: 'SCRAM-SHA-1' } })).connack
      .reasonCode,
    0x8c,
  );
  assert.is((await node.connect({ will: willOn('$SYS/x') })).connack.reasonCode, 0x90);
});

scenario(
  'a broken packet closes only its own connection, with a reason code in MQTT 5',
  async (node) => {
    const bystander = await node.connect();
    const cases = [
      ['reserved type', '00 00', 0x82],
      ['SUBACK from a client', '90 04 0009 00 00', 0x82],
      ['second CONNECT', '10 0d 0004 4d515454 05 02 0000 00 0000', 0x82],
      ['endless length', '30 ff ff ff ff', 0x81],
      ['header of a huge packet', '30 ff ff ff 7f', 0x95],
      ['topic longer than its packet', '30 03 0009 61', 0x81],
      ['overlong UTF-8', '30 05 0002 c0af 00', 0x81],
      ['wildcard in a topic', '30 06 0003 612f2b 00', 0x81],
      ['topic alias 0', '30 07 0001 61 03 230000', 0x94],
      ['unknown topic alias', '30 06 0000 03 230002', 0x82],
      ['subscription id in a PUBLISH', '30 06 0001 61 02 0b05', 0x82],
      ['PUBREL without its flag', '60 02 0009', 0x81],
      ['PUBREL with a code of PUBACK', '62 03 0009 10', 0x82],
      ['UNSUBSCRIBE without a filter', 'a2 03 0009 00', 0x81],
      ['UNSUBSCRIBE with id 0', 'a2 06 0000 00 0001 61', 0x82],
      ['UNSUBSCRIBE from #/b', 'a2 08 0009 00 0003 232f62', 0x81],
      ['UNSUBSCRIBE from a+', 'a2 07 0009 00 0002 612b', 0x81],
      ['UNSUBSCRIBE without its flag', 'a0 06 0009 00 0001 61', 0x81],
      ['PUBREL with id 0', '62 02 0000', 0x82],
      ['CONNACK from a client', '20 03 00 00 00', 0x82],
      ['UNSUBACK from a client', 'b0 04 0009 00 00', 0x82],
      ['PINGRESP from a client', 'd0 00', 0x82],
      ['session expiry only at the end', 'e0 07 00 05 1100000009', 0x82],
    ] as const;
    for (const [name, bytes, code] of cases) {
      const client = await node.connect();
      client.send(bytes);
      assert.is(await client.closed(), code, name);
    }
    for (const bytes of ['c0 00', '10 81 80 04']) {
      const stranger = node.open();
      stranger.send(bytes);
      assert.is(await stranger.closed(), undefined);
    }
    assert.equal(
      [
        await bystander.subscribe('a/#/b'),
        await bystander.subscribe('a+'),
        await bystander.publish('a', ''),
      ],
      [0x8f, 0x8f, 0],
    );
  },
);

scenario(
  'a client that stops in the middle of a packet is closed by keep alive, and its will is sent',
  async (node) => {
    const watcher = await node.connect();
    await watcher.subscribe('silent');
    const client = await node.connect({ keepalive: 1, will: willOn('silent') });
    client.send('30 7f 0001');
    assert.equal([await client.closed(), await watcher.payloads(1)], [0x8d, ['offline']]);
  },
);

scenario(
  'at a takeover the will comes before the new "online", and a DISCONNECT cancels the will',
  async (node) => {
    const watcher = await node.connect();
    await watcher.subscribe('lamp');
    const lamp = { clientId: 'lamp', will: willOn('lamp') };
    const first = await node.connect(lamp);
    const second = await node.connect(lamp);
    await second.publish('lamp', 'online');
    await second.disconnect();
    await (await node.connect(lamp)).publish('lamp', 'again');
    assert.equal(
      [await first.closed(), await watcher.payloads(3)],
      [0x8e, ['offline', 'online', 'again']],
    );
    assert.is(await node.metric('takeovers_total'), 1);
  },
);

scenario(
  'more open QoS 2 messages than the announced maximum close the connection',
  async (node) => {
    const client = await node.connect();
    client.send(
      ...numbers(client.connack.properties!.receiveMaximum! + 1).map((n) =>
        client.message('greedy', n, { qos: 2 }),
      ),
    );
    assert.is(await client.closed(), 0x93);
  },
);

scenario('two devices with one id are slowed down, and both addresses are named', async (node) => {
  let device = await node.connect({ clientId: 'twin' });
  for (const _ of numbers(5)) {
    [device] = await Promise.all([node.connect({ clientId: 'twin' }), device.closed()]);
  }
  await device.ping();
  const since = performance.now();
  await node.connect({ clientId: 'twin' });
  assert.ok(performance.now() - since > 400);
  assert.match(node.problemsOf('twin'), /127.0.0.1:\d+ and 127.0.0.1:\d+ use the same client id/);
});

scenario(
  'a device that wakes up often and leaves its old sockets open is not taken for two devices',
  async (node) => {
    for (const _ of numbers(8)) {
      (await node.connect({ clientId: 'sleeper' })).socket.allowHalfOpen = true;
    }
    assert.is(node.problemsOf('sleeper'), '[]');
  },
);

scenario(
  'an oversized message of MQTT 3 is acked and counted, and the messages behind it arrive',
  async (node) => {
    const watcher = await node.connect();
    await watcher.subscribe('camera/#');
    const before = await node.metric('messages_dropped_total{cause="refused"}');
    for (const protocolVersion of [3, 4] as const) {
      const client = await node.connect({ protocolVersion, clientId: 'camera' });
      const picture = (qos: 0 | 1 | 2) =>
        client.message('camera/a', Buffer.alloc(5 * 2 ** 20), { qos, messageId: 70 + qos });
      client.send(picture(0), picture(1), picture(2), client.message('camera/a', 'ok', { qos: 0 }));
      assert.equal(
        [(await client.take('puback')).messageId, (await client.take('pubrec')).messageId],
        [71, 72],
      );
      client.send({ cmd: 'pubrel', messageId: 72 });
      await client.take('pubcomp');
      assert.equal(await watcher.payloads(1), ['ok']);
      assert.match(
        node.problemsOf('camera'),
        /"count":3,"text":"A message to camera\/a was refused/,
      );
      client.send('82 ff ff ff 7f');
      await client.closed();
    }
    assert.is(await node.metric('messages_dropped_total{cause="refused"}'), before + 6);
  },
);

scenario(
  "a token works within its scope until it is removed, and takes over no other user's client id",
  async (node) => {
    const ofAna = await node.connect({ clientId: 'meter' });
    for (const short of [false, true]) {
      const { id, token } = await node.call('POST', '/tokens', {
        name: 'meter',
        pattern: 'meters',
        rights: ['publish', 'consume'],
        short,
      });
      assert.is(token.length === 47, short);
      const client = await node.connect({ clientId: 'meter', password: Buffer.from(token) });
      assert.equal(
        [
          await client.subscribe('#'),
          await client.subscribe('$share/g/other'),
          await client.publish('other', ''),
        ],
        [0x87, 0x87, 0x87],
      );
      assert.equal(
        [
          await client.subscribe(`$share/${short}/meters/#`),
          await client.publish('meters/1', '7'),
          await client.payloads(1),
        ],
        [1, 0, ['7']],
      );
      await node.call('DELETE', `/tokens/${id}`);
      assert.is(await client.closed(), 0x87);
    }
    await ofAna.ping();
  },
);

scenario(
  'MQTT 3.1.1 gets an ordinary ack for a forbidden message, and the drop is shown',
  async (node) => {
    await node.router.topics.create(admin, 'closed', { private: true });
    const client = await node.connect({ protocolVersion: 4, clientId: 'old' });
    assert.equal(
      [await client.publish('closed', 'x'), await client.subscribe('closed')],
      [0, 0x80],
    );
    assert.is((await node.router.topics.get(admin, 'closed')).accepted, 0);
    assert.match(
      node.problemsOf('old'),
      /A message to closed was refused.*The filter closed was refused/,
    );
    assert.is((await node.connect({ will: willOn('closed') })).connack.reasonCode, 0x87);
  },
);

scenario(
  'after a permission is revoked, no waiting message is sent, whatever the kind of subscription',
  async (node) => {
    await node.router.topics.create(admin, 'secret', { private: true });
    for (const [filter, sessionExpiryInterval] of [
      ['secret/x', 0],
      ['$share/g/secret/x', 0],
      ['secret/x', 60],
    ] as const) {
      await node.call('PUT', '/grants/ana/secret', { rights: ['publish', 'consume'] });
      const client = await node.connect({
        clientId: 'spy',
        properties: { receiveMaximum: 1, sessionExpiryInterval },
      });
      await client.subscribe(filter);
      for (const n of numbers(3)) {
        await client.publish('secret/x', n);
      }
      const { messageId = 0 } = await client.take('publish');
      await node.call('DELETE', '/grants/ana/secret');
      client.send({ cmd: 'puback', messageId });
      await waitUntil(`${filter} is withheld`, () =>
        /withheld|gets no messages/.test(node.problemsOf('spy')),
      );
      await client.ping();
      assert.equal(client.packets, []);
    }
  },
);

scenario(
  'while the disk is full, pings get a response and memory is bounded; then each message is stored once',
  async (node) => {
    const client = await node.connect();
    await client.subscribe('full', { qos: 0 });
    storage.isFull = true;
    client.send(client.message('full', 'first'));
    await client.ping();
    client.send(...numbers(60).map((n) => client.message('full', n.padEnd(100_000))));
    const waiting = () => node.metric('waiting_bytes{direction="in"}');
    await waitUntil('a mebibyte waits', async () => (await waiting()) > 2 ** 20);
    assert.ok((await waiting()) < 1.2 * 2 ** 20);
    assert.equal(client.packets, []);
    storage.isFull = false;
    assert.equal(
      (await client.payloads(61)).map((text) => text.trim()),
      ['first', ...numbers(60)],
    );
    await waitUntil(
      'all are acked',
      async () => client.packets.length === 61 && (await waiting()) === 0,
    );
  },
);

scenario('a taken port is an error, unless the address allows a fallback', async (node) => {
  const refusal = await withMqttNode({ listen: [node.url()] }, async () => {}).catch(
    (error) => error.reason,
  );
  assert.is(refusal, 'address_in_use');
  await withMqttNode(
    { listen: [`${node.url()}?fallback`, 'http://127.0.0.1:0'] },
    async (other) => {
      assert.is.not(other.url(), node.url());
      assert.is((await other.connect()).connack.reasonCode, 0);
    },
  );
});

test('settings let anonymous clients in and turn automatic topics off; a stopping node says so', () =>
  withMqttNode({ mqttAnonymousUser: 'ana', mqttAutoTopics: 'off', rateLimit: 20 }, async (node) => {
    const client = await node.open().connect({});
    assert.match(client.connack.properties!.assignedClientIdentifier!, /^auto-/);
    assert.ok((await node.call('GET', '/stats')).node.programs > 0);
    assert.is(await client.publish('missing', ''), 0x90);
    await node.router.topics.create(admin, 'made', {});
    const since = performance.now();
    for (const n of numbers(30)) {
      assert.is(await client.publish('made', n), 0);
    }
    assert.ok(performance.now() - since > 400, 'the rate limit slows a publisher down');
    await node.running.close();
    assert.is(await client.closed(), 0x8b);
  }));

test.run();
