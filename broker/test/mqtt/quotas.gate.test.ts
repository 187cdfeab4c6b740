import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { willBytesMax } from '../../router/quotas/full-quota-tracker.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, type MqttNode, numbers, withMqttNode } from './mqtt-node.ts';

const quotaExceeded = 0x97;

const owner = { user: 'ana', admin: false };

/** Runs a node with ana's topic `full`, whose quota is full, and the admin's topic `free`. */
const withFullQuota = (quota: object, body: (node: MqttNode) => Promise<void>) =>
  withMqttNode({ partitions: 1 }, async (node) => {
    await node.router.topics.create(owner, 'full', {});
    await node.router.topics.create(admin, 'free', {});
    await (await node.connect()).publish('full/status', 'online', { retain: true });
    await node.call('PATCH', '/users/ana', { maxBytes: 1, ...quota });
    await body(node);
  });
const acceptedBy = async (node: MqttNode) => (await node.call('GET', '/topics/full')).accepted;
const clientInfo = (node: MqttNode, id: string) => node.call('GET', `/clients/ana/${id}`);
const waitsWith = (node: MqttNode, id: string, count: number) =>
  waitUntil(
    'the messages wait',
    async () => (await clientInfo(node, id)).waitingForQuota === count,
  );

for (const [protocolVersion, mqtt5WhenFull] of [
  [4, 'refuse'],
  [5, 'wait'],
] as const) {
  test(`protocol version ${protocolVersion} waits in order at a quota with "${mqtt5WhenFull}", and nothing waits behind it`, () =>
    withFullQuota({ mqtt5WhenFull }, async (node) => {
      const bridge = await node.connect({ protocolVersion, clientId: 'bridge' });
      const reader = await node.connect();
      await reader.subscribe('full/a');
      for (const payload of numbers(20)) {
        bridge.send(bridge.message('full/a', payload));
        const other = bridge.message('free/a', payload);
        bridge.send(other);
        assert.is((await bridge.take('puback')).messageId, other.messageId);
      }
      bridge.send(bridge.message('full/a', 'OPEN', { qos: 0 }));
      assert.is(await bridge.subscribe('free/command'), 1);
      await reader.publish('free/command', 'go');
      assert.equal(await bridge.payloads(1), ['go']);
      await bridge.ping();
      const { why, problems, dropped } = await clientInfo(node, 'bridge');
      assert.equal([why[0], dropped], ['A quota is full. Its messages wait for room: 20.', 1]);
      assert.match(
        problems[0].text,
        /full\/a waits: .*the retention of the topic full.*--retention/,
      );
      assert.equal([bridge.packets, await acceptedBy(node)], [[], 1]);
      await node.call('PATCH', '/users/ana', { maxBytes: 0 });
      bridge.send(bridge.message('full/a', '20'));
      assert.equal(await reader.payloads(21), numbers(21));
      for (const _ of numbers(21)) {
        assert.not.ok((await bridge.take('puback')).reasonCode);
      }
      assert.equal(
        [await acceptedBy(node), await node.metric('waiting_bytes{direction="in"}')],
        [22, 0],
      );
    }));
}

test('a new quota refuses MQTT 5 at once, and drops and counts QoS 0', () =>
  withFullQuota({}, async (node) => {
    const device = await node.connect();
    device.send(
      device.message('full/a', '0', { qos: 0 }),
      device.message('full/a', '2', { qos: 2 }),
    );
    const { reasonCode, properties } = await device.take('pubrec');
    assert.equal([reasonCode, await device.publish('full/a', '1')], [quotaExceeded, quotaExceeded]);
    assert.match(properties!.reasonString!, 'the retention of the topic full');
    assert.is(await node.metric('messages_dropped_total{cause="refused"}'), 3);
    await node.call('PATCH', '/users/ana', { maxBytes: 0 });
    assert.equal([await device.publish('full/a', 'late'), await acceptedBy(node)], [0, 2]);
  }));

test('a quota of an earlier release makes MQTT 5 wait, also with a new limit, until an admin chooses refusal', () =>
  withMqttNode({}, async (node) => {
    const { runtime, catalog } = node.router.sessions.log;
    const device = await node.connect({ clientId: 'device' });
    await device.publish('full/a', 'first');
    const userDefined = { id: catalog.user('ana')!.id, name: 'ana', quotas: { maxBytes: 1 } };
    await runtime.catalogClient.append({ userDefined });
    assert.is((await node.call('PATCH', '/users/ana', { maxBytes: 2 })).mqtt5WhenFull, 'wait');
    const response = device.publish('full/a', 'second');
    await waitsWith(node, 'device', 1);
    await node.call('PATCH', '/users/ana', { mqtt5WhenFull: 'refuse' });
    assert.is(await response, quotaExceeded);
  }));

test('a repeat or an early PUBREL does not confirm a waiting QoS 2 message', () =>
  withFullQuota({}, async (node) => {
    const device = await node.connect({ protocolVersion: 4, clientId: 'device' });
    const message = device.message('full/a', 'once', { qos: 2 });
    device.send(message, { ...message, dup: true });
    await waitsWith(node, 'device', 1);
    device.send({ ...message, dup: true });
    await device.publish('free/a', 'other');
    device.send({ cmd: 'pubrel', messageId: message.messageId! });
    assert.equal([await acceptedBy(node), device.packets], [1, []]);
    await node.call('PATCH', '/users/ana', { maxBytes: 0 });
    await Promise.all([device.take('pubrec'), device.take('pubcomp')]);
    assert.is(await acceptedBy(node), 2);
  }));

test('the node stops reading from a client that has 1 MiB waiting, and others can still clear a retained message', () =>
  withFullQuota({}, async (node) => {
    const camera = await node.connect({ protocolVersion: 4, clientId: 'camera' });
    for (const _ of numbers(8)) {
      camera.send(camera.message('full/a', Buffer.alloc(400_000)));
    }
    await waitsWith(node, 'camera', 3);
    const other = await node.connect({ protocolVersion: 4 });
    await other.publish('full/status', '', { retain: true });
    assert.equal([(await clientInfo(node, 'camera')).received, await acceptedBy(node)], [3, 2]);
    await node.call('PATCH', '/users/ana', { maxBytes: 0 });
    for (const _ of numbers(8)) {
      await camera.take('puback');
    }
  }));

test('a device comes back at a full quota: its will is stored, and its waiting messages are not', () =>
  withFullQuota({}, async (node) => {
    const will = {
      topic: 'full/status',
      payload: Buffer.from('offline'),
      qos: 1,
      retain: true,
    } as const;
    const options = { protocolVersion: 4, clientId: 'lamp', will } as const;
    const reader = await node.connect();
    const lamp = await node.connect(options);
    await reader.subscribe('full/#');
    lamp.send(lamp.message('full/status', 'late'));
    await waitsWith(node, 'lamp', 1);
    lamp.socket.destroy();
    const again = await node.connect(options);
    assert.equal([again.connack.returnCode, await reader.payloads(2)], [0, ['online', 'offline']]);
    await node.call('PATCH', '/users/ana', { maxBytes: 0 });
    await again.publish('full/status', 'back');
    assert.equal(
      [await reader.payloads(1), await node.metric('waiting_bytes{direction="in"}')],
      [['back'], 0],
    );
  }));

test('wills pass a full quota only up to a limit, which begins again when the quota has had capacity', () =>
  withFullQuota({}, async (node) => {
    const will = {
      name: 'full/a',
      payload: Buffer.alloc(willBytesMax / 32),
      qos: 1,
      retain: false,
    } as const;
    const storedOf = async (count: number) => {
      const results = await node.router.mqttTopics.publish(
        owner,
        Array(count).fill(will),
        undefined,
        'will',
      );
      return results.filter((result) => !('error' in result)).length;
    };
    assert.is(await storedOf(40), 32);
    assert.is((await node.call('GET', '/cluster/events')).events.at(-1).code, 'wills_dropped');
    const device = { clientId: 'lamp', will: { topic: 'full/a', payload: Buffer.from('offline') } };
    await node.connect(device);
    assert.is((await node.connect(device)).connack.reasonCode, 0);
    for (const maxBytes of [2 ** 30, 1]) {
      await node.call('PATCH', '/users/ana', { maxBytes });
    }
    assert.is(await storedOf(1), 1);
  }));

test('a metric counts the full quotas by what fills them', () =>
  withFullQuota({}, async (node) => {
    const page = await node.metrics();
    assert.match(
      page,
      /chasqui_quotas_full{stored="results"} 0\nchasqui_quotas_full{stored="retention"} 1\n/,
    );
  }));

test('an MQTT 3 message whose topic the quota of queues does not allow waits in order, and MQTT 5 is refused', () =>
  withMqttNode({}, async (node) => {
    await node.router.topics.create({ user: 'ana', admin: false }, 'first', {});
    await node.call('PATCH', '/users/ana', { maxQueues: 1 });
    const waiting = await node.connect({ protocolVersion: 4 });
    const refused = await node.connect();
    await refused.subscribe('#');
    for (const payload of numbers(3)) {
      waiting.send(waiting.message('second/a', payload));
    }
    assert.is(await waiting.publish('first/a', 'overtakes'), 0);
    assert.equal([await refused.payloads(1), waiting.packets], [['overtakes'], []]);
    assert.is(await refused.publish('second/a', 'lost'), quotaExceeded);
    await node.call('PATCH', '/users/ana', { maxQueues: 0 });
    waiting.send(waiting.message('second/a', '3'));
    assert.equal(await refused.payloads(4), numbers(4));
  }));

test('a connection beyond the quota is refused, but a client may replace its own', () =>
  withMqttNode({}, async (node) => {
    await node.call('PATCH', '/users/ana', { maxConnections: 1 });
    await node.connect({ clientId: 'a' });
    const { connack } = await node.connect({ clientId: 'b' });
    assert.is(connack?.reasonCode, quotaExceeded);
    assert.match(connack!.properties!.reasonString!, 'maxConnections of ana allows 1');
    assert.is((await node.connect({ clientId: 'b', protocolVersion: 4 })).connack?.returnCode, 3);
    const again = await node.connect({ clientId: 'a' });
    assert.equal(
      [again.connack?.reasonCode, (await node.call('GET', '/users/ana')).used.maxConnections],
      [0, 1],
    );
    await again.disconnect();
    await waitUntil(
      'there is capacity',
      async () => (await node.connect({ clientId: 'b' })).connack?.reasonCode === 0,
    );
  }));

test.run();
