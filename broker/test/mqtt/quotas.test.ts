import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, numbers, withMqttNode } from './mqtt-node.ts';

const quotaExceeded = 0x97;

for (const protocolVersion of [4, 5] as const) {
  test(`a publisher of protocol version ${protocolVersion} waits in order at a full quota, and others go on`, () =>
    withMqttNode({ partitions: 1 }, async (node) => {
      await node.router.topics.create({ user: 'ana', admin: false }, 'full', {});
      await node.router.topics.create(admin, 'free', {});
      const connect = () => node.connect({ protocolVersion });
      const [waiting, neighbour, reader] = await Promise.all([connect(), connect(), connect()]);
      await waiting.publish('full/a', 'first');
      await reader.subscribe('full/#');
      await node.call('PATCH', '/users/ana', { maxBytes: 1 });
      for (const payload of numbers(20)) {
        waiting.send(waiting.message('full/a', payload));
        await waiting.ping();
        assert.is(await neighbour.publish('free/a', payload), 0);
      }
      assert.equal([waiting.packets, (await node.call('GET', '/topics/full')).accepted], [[], 1]);
      await node.call('PATCH', '/users/ana', { maxBytes: 0 });
      waiting.send(waiting.message('full/a', '20'));
      assert.equal(await reader.payloads(21), numbers(21));
      for (const _ of numbers(21)) assert.not.ok((await waiting.take('puback')).reasonCode);
      assert.is((await node.call('GET', '/topics/full')).accepted, 22);
    }));
}

test('a waiting message is dropped when its publisher has gone', () =>
  withMqttNode({}, async (node) => {
    const ana = { user: 'ana', admin: false };
    const messages = [{ name: 'full/a', payload: Buffer.from('1'), qos: 1, retain: false } as const];
    await node.router.topics.create(ana, 'full', {});
    await node.router.mqttTopics.publish(ana, messages);
    await node.call('PATCH', '/users/ana', { maxBytes: 1 });
    const [result] = await node.router.mqttTopics.publish(ana, messages, AbortSignal.abort());
    assert.is('error' in result! && result.error.code, 'outcome_unknown');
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
    assert.equal([again.connack?.reasonCode, (await node.call('GET', '/users/ana')).used.maxConnections], [0, 1]);
    await again.disconnect();
    await waitUntil('there is room', async () => (await node.connect({ clientId: 'b' })).connack?.reasonCode === 0);
  }));

test.run();
