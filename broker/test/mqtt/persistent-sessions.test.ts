import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withLimits } from '../../router/test/mqtt-calls.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, type MqttNode, numbers, testsOnOneNode } from './mqtt-node.ts';
import type { PacketClient } from './packet-client.ts';

const testOnNode = testsOnOneNode();

/** Connects with a persistent session. This takes over the previous connection. */
function resume(node: MqttNode, clientId: string, receiveMaximum = 100): Promise<PacketClient> {
  return node.connect({
    clientId,
    clean: false,
    properties: { sessionExpiryInterval: 3_600, receiveMaximum },
  });
}

async function nextPublish(client: PacketClient) {
  const { payload, messageId = 0, dup } = await client.take('publish');
  return { text: String(payload), messageId, dup };
}

testOnNode(
  'a session gets the messages that it missed in order, and none that it has acknowledged',
  async (node) => {
    const first = await resume(node, 'away');
    await first.subscribe('away/#');
    await first.disconnect();
    const sender = await node.connect();
    sender.send(...numbers(1_200).map((text) => sender.message('away/a', text)));
    const second = await resume(node, 'away');
    assert.equal(
      [second.connack.sessionPresent, await second.payloads(1_200)],
      [true, numbers(1_200)],
    );
    await second.disconnect();
    await sender.publish('away/a', 'next');
    assert.equal(await (await resume(node, 'away')).payloads(1), ['next']);
  },
);

testOnNode(
  'unacknowledged messages come again with DUP and their ids, within a smaller window',
  async (node) => {
    const first = await resume(node, 'again', 2);
    await first.subscribe('again/a');
    await first.publish('again/state', 'retained', { retain: true });
    for (const text of numbers(3)) {
      await first.publish('again/a', text);
    }
    const sent = [await nextPublish(first), await nextPublish(first)];
    const second = await resume(node, 'again', 1);
    // The retained message needs the capacity that the repeats hold, so they must not wait for it.
    await second.subscribe('again/state');
    for (const message of sent) {
      assert.equal(await nextPublish(second), { ...message, dup: true });
      await second.ping();
      assert.equal(second.packets, []);
      second.send({ cmd: 'puback', messageId: message.messageId });
    }
    assert.equal(await second.payloads(1), ['retained']);
    assert.is((await nextPublish(second)).dup, false);
  },
);

testOnNode(
  'a QoS 2 message passes once although both clients reconnect at each step',
  async (node) => {
    let receiver = await resume(node, 'once-out');
    await receiver.subscribe('once', { qos: 2 });
    const publish = receiver.message('once', 'only', { qos: 2, messageId: 9 });
    const release = { cmd: 'pubrel', messageId: 9 } as const;
    for (const packet of [publish, { ...publish, dup: true }, publish, release, release]) {
      const sender = await resume(node, 'once-in');
      sender.send(packet);
      await sender.take(packet === release ? 'pubcomp' : 'pubrec');
    }
    const { messageId } = await nextPublish(receiver);
    receiver = await resume(node, 'once-out');
    assert.equal(await nextPublish(receiver), { text: 'only', messageId, dup: true });
    receiver.send({ cmd: 'pubrec', messageId });
    await receiver.take('pubrel');
    receiver = await resume(node, 'once-out');
    assert.is((await receiver.take('pubrel')).messageId, messageId);
    receiver.send({ cmd: 'pubcomp', messageId });
    await receiver.disconnect();
    receiver = await resume(node, 'once-out');
    await receiver.publish('once', 'next');
    assert.equal([await receiver.payloads(1), receiver.packets], [['next'], []]);
  },
);

testOnNode(
  'the packet id of a retained QoS 2 message is released after a reconnect',
  async (node) => {
    const first = await resume(node, 'kept');
    first.send(first.message('kept', 'state', { qos: 2, retain: true }));
    await first.subscribe('kept', { qos: 2 });
    const { messageId } = await nextPublish(first);
    assert.is((await (await resume(node, 'kept')).take('pubrel')).messageId, messageId);
  },
);

testOnNode('a connected client gets a burst that an absent one would not keep', (node) =>
  withLimits({ inboxMessagesMax: 2 }, async () => {
    const burst = () =>
      Promise.all(
        numbers(5).map((text) =>
          node.router.mqttTopics.publish(admin, [
            { name: 'burst', payload: Buffer.from(text), qos: 1, retain: false },
          ]),
        ),
      );
    await (await resume(node, 'burst')).subscribe('burst');
    const client = await resume(node, 'burst');
    await burst();
    assert.equal(await client.payloads(5), numbers(5));
    await client.disconnect();
    await waitUntil(
      'the detach',
      () => !node.router.sessions.log.catalog.clients.get('ana/burst')!.isConnected,
    );
    await burst();
    assert.equal(await (await resume(node, 'burst')).payloads(2), ['3', '4']);
    assert.is(await node.metric('messages_dropped_total{cause="session_full"}'), 3);
  }),
);

testOnNode(
  'a message in flight is completed after an UNSUBSCRIBE and a reconnect',
  async (node) => {
    const first = await resume(node, 'left');
    await first.subscribe('left');
    await first.publish('left', 'begun');
    const message = await nextPublish(first);
    first.send({ cmd: 'unsubscribe', messageId: 99, unsubscriptions: ['left'] });
    await first.take('unsuback');
    assert.equal(await nextPublish(await resume(node, 'left')), { ...message, dup: true });
  },
);

testOnNode('a delayed message reaches a session when it is due', async (node) => {
  const client = await resume(node, 'later');
  await client.subscribe('later');
  const dueAt = Date.now() + 500;
  const content = {
    payload: Buffer.from('due'),
    contentType: 'text/plain',
    headers: [],
    key: '',
    sequence: undefined,
  };
  await node.router.send(admin, [
    { queue: '', topic: { name: 'later', path: '' }, dueAt, ...content },
  ]);
  assert.equal(await client.payloads(1), ['due']);
  assert.ok(Date.now() >= dueAt - 50);
});

test.run();
