import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { LiveSubscriber } from '../../listeners/mqtt/live-subscriber.ts';
import { mqttLimits } from '../../listeners/mqtt/mqtt-limits.ts';
import { packetItemsMax } from '../../listeners/mqtt/packets/decode.ts';
import { timeSliceMax } from '../../listeners/mqtt/time-sliced-loop.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, ana, type MqttNode, numbers, replace, testsOnOneNode } from './mqtt-node.ts';

const scenario = testsOnOneNode();
const picture = Buffer.alloc(300_000, 'x');
const budgetBytes = 2_000_000;
const persistent = { sessionExpiryInterval: 60 };

/**
 * Connects clients of `ana` that take one message at a time. They stall as long as the test does
 * not ack.
 */
async function slowReaders(
  node: MqttNode,
  name: string,
  filterOf: (n: string) => string,
  properties = {},
) {
  const readers = numbers(12).map(async (n) => {
    const reader = await node.connect({
      clientId: name + n,
      properties: { receiveMaximum: 1, ...properties },
    });
    assert.is(await reader.subscribe(filterOf(n)), 1);
    return reader;
  });
  return Promise.all(readers);
}

async function publishPictures(node: MqttNode, name: string, retain = false): Promise<void> {
  const camera = await node.connect();
  for (const n of numbers(5)) {
    await camera.publish(`${name}/${n}`, Buffer.concat([Buffer.from(n), picture]), { retain });
  }
}

const ways = {
  retained: async (node: MqttNode) => {
    await publishPictures(node, 'retained', true);
    return slowReaders(node, 'retained', () => 'retained/#');
  },
  live: (node: MqttNode) => slowReaders(node, 'live', () => 'live/#'),
  session: (node: MqttNode) => slowReaders(node, 'session', () => 'session/#', persistent),
  shared: (node: MqttNode) =>
    slowReaders(node, 'shared', (n) => `$share/g${n}/shared/#`, { receiveMaximum: 1 }),
};

for (const [way, open] of Object.entries(ways)) {
  scenario(
    `slow readers of ${way} messages stay within their user's share, and then get everything`,
    async (node) => {
      const { outgoing } = node.router.memory;
      using _small = replace(outgoing, 'bytesMax', budgetBytes);
      const readers = await open(node);
      // A member holds only messages that it has capacity for, so other clients fill the share.
      using others = outgoing.hold('ana', 0);
      if (way === 'shared') {
        others.add(budgetBytes);
      }
      if (way !== 'retained') {
        await publishPictures(node, way);
      }
      await waitUntil('a reader waits', () =>
        numbers(12).some((n) => node.problemsOf(way + n).includes('outgoing')),
      );
      assert.ok(
        outgoing.of('ana') <= budgetBytes + 6 * picture.length,
        `${outgoing.of('ana')} bytes`,
      );
      const device = await node.connect();
      await device.publish(`small/${way}`, 'on', { retain: true });
      await device.subscribe(`small/${way}`);
      assert.equal(await device.payloads(1), ['on'], 'small messages go on');
      others[Symbol.dispose]();
      for (const payloads of await Promise.all(readers.map((reader) => reader.payloads(5)))) {
        assert.equal(
          payloads.map((payload) => payload.replace(picture.toString(), '')),
          numbers(5),
        );
      }
      await waitUntil('the memory is given back', () => outgoing.total === 0);
    },
  );
}

scenario(
  'a socket that is not read counts for its user, and a neighbour gets the largest message',
  async (node) => {
    const { outgoing } = node.router.memory;
    const largest = Buffer.alloc(limits.payloadBytesMax, 'x');
    using _small = replace(outgoing, 'bytesMax', 16 * largest.length);
    await node.call('POST', '/users', { username: 'ben', password: ana.password.toString() });
    const ben = await node.connect({ ...ana, username: 'ben' });
    for (const n of numbers(4)) {
      assert.is(await ben.publish(`largest/${n}`, largest, { retain: true }), 0);
    }
    assert.is(await ben.publish('largest/4', Buffer.alloc(largest.length + 1)), 0x97);
    for (const n of numbers(20)) {
      const { socket } = await node.connect({ clientId: `deaf${n}` });
      socket
        .pause()
        .write(
          Buffer.from(
            `820f000100 0009${Buffer.from('largest/#').toString('hex')}01`.replace(' ', ''),
            'hex',
          ),
        );
    }
    await waitUntil('a reader waits', () =>
      numbers(20).some((n) => node.problemsOf(`deaf${n}`).includes('outgoing')),
    );
    await ben.subscribe('largest/0');
    assert.ok((await ben.take('publish')).payload.length === largest.length);
    assert.ok(outgoing.total <= outgoing.bytesMax);
    node.dropClients();
    await waitUntil('the memory is given back', () => outgoing.total === 0);
  },
);

scenario(
  'an HTTP response that is not read counts for its user, whose next large reads wait',
  async (node) => {
    const { answers } = node.router.memory;
    using _small = replace(answers, 'bytesMax', budgetBytes);
    await node.router.createQueue(admin, 'large', {});
    const payloadBase64 = Buffer.alloc(limits.payloadBytesMax).toString('base64');
    for (const _ of numbers(2)) {
      await node.call('POST', '/queues/large/messages', { messages: [{ payloadBase64 }] });
    }
    const { token } = await node.call('POST', '/tokens', { name: 'reader', rights: ['consume'] });
    const socket = connect(Number(new URL(node.url('http')).port), '127.0.0.1').pause();
    const request = `GET /v1/queues/large/messages HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${token}\r\n\r\n`;
    socket.write(request + request);
    await waitUntil('the response counts', () => answers.of('admin') > limits.payloadBytesMax);
    assert.equal(await node.call('POST', '/queues/large/receive', { waitMs: 100 }), {
      messages: [],
    });
    await waitUntil('why names the budget', () => node.router.memory.usedUp.includes('answers'));
    assert.is((await node.call('GET', '/queues/large')).counts.leased, 0);
    const waiting = [
      node.call('GET', '/queues/large/messages'),
      node.call('POST', '/queues/large/receive', {}),
    ];
    await waitUntil('a call waits', () => answers.isAwaited);
    socket.destroy();
    for (const { messages } of await Promise.all(waiting)) {
      assert.ok(messages[0].payloadBase64 === payloadBase64);
    }
    await waitUntil('the memory is given back', () => answers.total === 0);
  },
);

/** Counts the most calls of a method in one tick of the event loop. */
function watchCalls(method: 'add' | 'remove' | 'offer') {
  const calls = { all: 0, inTick: 0, most: 0 };
  const original = LiveSubscriber.prototype[method] as (...values: unknown[]) => unknown;
  const replaced = replace(
    LiveSubscriber.prototype,
    method,
    function (this: LiveSubscriber, ...values: unknown[]) {
      if (calls.inTick++ === 0) {
        setImmediate(() => (calls.inTick = 0));
      }
      calls.all += 1;
      calls.most = Math.max(calls.most, calls.inTick);
      return original.apply(this, values);
    },
  );
  return Object.assign(calls, replaced);
}

scenario(
  'the most filters are added and removed over many ticks, and all work after the SUBACK',
  async (node) => {
    using added = watchCalls('add');
    using removed = watchCalls('remove');
    const filters = numbers(mqttLimits.filtersMax).map((n) => `many/${n}/+`);
    const client = await node.connect();
    await client.publish('many/0/kept', 'retained', { retain: true });
    client.send({
      cmd: 'subscribe',
      messageId: 1,
      subscriptions: filters.map((topic) => ({ topic, qos: 1 })),
    });
    await waitUntil('a message arrives', () => client.packets.length === 2);
    assert.equal(
      client.packets.map(({ cmd }) => cmd),
      ['suback', 'publish'],
    );
    for (const n of ['1', '9999']) {
      await client.publish(`many/${n}/new`, n);
    }
    assert.equal(await client.payloads(3), ['retained', '1', '9999']);
    client.send({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: filters.slice(0, 5_000) });
    await client.take('unsuback');
    await client.disconnect();
    await waitUntil('all filters are removed', () => removed.all >= filters.length);
    assert.ok(
      Math.max(added.most, removed.most) < 2 * timeSliceMax.steps,
      `${added.most} and ${removed.most} in one tick`,
    );
  },
);

scenario('a packet with too many filters closes its connection', async (node) => {
  const client = await node.connect();
  client.send({ cmd: 'unsubscribe', messageId: 1, unsubscriptions: numbers(packetItemsMax + 1) });
  assert.is(await client.closed(), 0x97);
});

scenario(
  'a burst for many readers is delivered over several ticks, whole and in order',
  async (node) => {
    using offered = watchCalls('offer');
    const readers = await Promise.all(numbers(50).map(() => node.connect()));
    for (const reader of readers) {
      await reader.subscribe('burst/#', { qos: 0 });
    }
    readers[0]!.send(...numbers(1_000).map((n) => readers[0]!.message('burst/a', n, { qos: 0 })));
    for (const reader of readers) {
      assert.equal(await reader.payloads(1_000), numbers(1_000));
    }
    assert.ok(offered.most < 25_000, `${offered.most} in one tick`);
  },
);

test.run();
