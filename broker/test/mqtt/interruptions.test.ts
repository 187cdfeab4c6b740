import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mqttLimits } from '../../listeners/mqtt/mqtt-limits.ts';
import { ClientSession } from '../../router/mqtt/client-session.ts';
import { PartitionPort } from '../../router/partition-ports.ts';
import { LiveReader } from '../../router/topics/live-reader.ts';
import type { PartitionQuery } from '../../runtime/queries/partition-query-types.ts';
import { FaultyStorage } from '../../runtime/test/faulty-storage.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, numbers, replace, testsOnOneNode } from './mqtt-node.ts';

const storage = new FaultyStorage();
const scenario = testsOnOneNode({}, storage);
const persistent = (clientId: string) => ({
  clientId,
  clean: false,
  properties: { sessionExpiryInterval: 3_600 },
});

scenario(
  'a session that changes the QoS of a filter gets each message once and in order',
  async (node) => {
    const client = await node.connect(persistent('switch'));
    const sender = await node.connect();
    await client.subscribe('switch', { qos: 0 });
    const { subscribe } = ClientSession.prototype;
    using _ = replace(
      ClientSession.prototype,
      'subscribe',
      async function (this: ClientSession, ...change: Parameters<typeof subscribe>) {
        await sender.publish('switch', 'before');
        await subscribe.apply(this, change);
        await sender.publish('switch', 'during');
      },
    );
    for (const qos of [1, 0, 1] as const) {
      await client.subscribe('switch', { qos });
      await sender.publish('switch', 'after');
      assert.equal(await client.payloads(2), ['before', 'during']);
      const last = await client.take('publish');
      assert.equal([String(last.payload), last.qos], ['after', qos]);
    }
  },
);

scenario('a message that waits when its connection is taken over is given up', async (node) => {
  const first = await node.connect({ clientId: 'mover' });
  await first.publish('moves', 'first');
  {
    using _ = replace(storage, 'isFull', true);
    first.send(first.message('moves', 'stale'));
    await first.ping();
    using _retries = replace(mqttLimits, 'afterCloseMs', 3_600_000);
    await node.connect({ clientId: 'mover' });
    await waitUntil(
      'it is given up',
      async () => (await node.metric('waiting_bytes{direction="in"}')) === 0,
    );
  }
  assert.is(await (await node.connect()).publish('moves', 'new'), 0);
});

scenario(
  'a revival closes a clean session that has fallen behind, and leaves the others connected',
  async (node) => {
    const slow = await node.connect({ properties: { receiveMaximum: 1 } });
    const quick = await node.connect();
    for (const client of [slow, quick]) {
      await client.subscribe('revived');
    }
    using _queue = replace(mqttLimits, 'queuedBytesMax', 0);
    for (const payload of numbers(3)) {
      await quick.publish('revived', payload);
    }
    await quick.payloads(3);
    const { query } = PartitionPort.prototype;
    using _epoch = replace(
      PartitionPort.prototype,
      'query',
      async function (this: PartitionPort, ...call: [PartitionQuery]) {
        const result = await query.apply(this, call);
        return call[0].type === 'live' ? { ...(result as object), leaderEpoch: 1_000_000 } : result;
      },
    );
    // A poll that is already waiting takes the first message.
    for (const payload of ['a', 'b']) {
      await quick.publish('revived', payload);
      assert.equal(await quick.payloads(1), [payload]);
    }
    assert.is(await slow.closed(), 0x89);
  },
);

scenario('a session whose QoS 0 filter cannot be read is refused in time', async (node) => {
  await (await node.connect(persistent('stuck'))).subscribe('stuck', { qos: 0 });
  using _watch = replace(LiveReader.prototype, 'watch', () => new Promise(() => {}));
  using _limit = replace(mqttLimits, 'restoreMs', 10);
  assert.is((await node.connect(persistent('stuck'))).connack.reasonCode, 0x88);
});

scenario(
  'pings get a response while a SUBSCRIBE waits, and a publish behind it outlives its client',
  async (node) => {
    const client = await node.connect();
    const watcher = await node.connect();
    await watcher.subscribe('behind');
    const election = Promise.withResolvers<void>();
    using _ = replace(node.router.mqttTopics, 'prepare', () => election.promise);
    client.send(
      { cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'behind', qos: 0 }] },
      client.message('behind', 'last'),
    );
    await client.ping();
    client.socket.end();
    await client.closed();
    election.resolve();
    assert.equal(await watcher.payloads(1), ['last']);
  },
);

scenario(
  'a takeover first handles the packets that wait behind a SUBSCRIBE, DISCONNECT included',
  async (node) => {
    const watcher = await node.connect();
    await watcher.subscribe('hasty');
    const options = {
      ...persistent('hasty'),
      will: { topic: 'hasty', payload: Buffer.from('will') },
    };
    const first = await node.connect(options);
    const asked = Promise.withResolvers<void>();
    const commit = Promise.withResolvers<void>();
    using _ = replace(node.router.mqttTopics, 'prepare', () => {
      asked.resolve();
      return commit.promise;
    });
    using _takeover = replace(node.router.sessions, 'mustYieldTo', () => commit.resolve());
    first.send(
      { cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'orders', qos: 1 }] },
      first.message('hasty', 'last'),
      { cmd: 'disconnect' },
    );
    await asked.promise;
    await (await node.connect(options)).publish('hasty', 'next');
    assert.equal(await watcher.payloads(2), ['last', 'next']);
  },
);

scenario('a DISCONNECT with an invalid reason code cannot end the session', async (node) => {
  const client = await node.connect(persistent('odd'));
  client.send('e0 07 01 05 1100000000');
  await client.closed();
  assert.ok((await node.connect(persistent('odd'))).connack.sessionPresent);
});

for (const [kind, options] of Object.entries({ clean: {}, persistent: persistent('once') })) {
  scenario(
    `a ${kind} session gets a message once that is retained right after SUBACK`,
    async (node) => {
      const client = await node.connect(options);
      const sender = await node.connect();
      await sender.publish(`${kind}/a`, 'old', { retain: true });
      const { retained } = LiveReader.prototype;
      using _ = replace(
        LiveReader.prototype,
        'retained',
        async function (this: LiveReader, ...call: Parameters<typeof retained>) {
          await sender.publish(`${kind}/b`, 'new', { retain: true });
          await retained.apply(this, call);
          sender.send(sender.message(`${kind}/c`, 'last'));
        },
      );
      await client.subscribe(`${kind}/#`);
      assert.equal((await client.payloads(3)).sort(), ['last', 'new', 'old']);
    },
  );
}

scenario(
  'client info does not claim that a filter lowered to QoS 0 collects nothing',
  async (node) => {
    for (const qos of [0, 1] as const) {
      const client = await node.connect(persistent(`away${qos}`));
      await client.subscribe('away', { qos });
      await client.subscribe('away', { qos: 0 });
      client.socket.end();
      const info = () => node.router.clients.get(admin, 'ana', `away${qos}`);
      await waitUntil('it is offline', async () => !(await info()).connected);
      assert.is((await info()).why.join().includes('collect nothing'), qos === 0);
    }
  },
);

test.run();
