import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { withLimits } from '../../router/test/mqtt-calls.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, type MqttNode, numbers, replace, testsOnOneNode } from './mqtt-node.ts';
import type { PacketClient } from './packet-client.ts';

const storage = new MemoryStorageAdapter();
const onOneNode = testsOnOneNode({}, storage);

/** Defines a test in which PUBACKs may wait for an hour, so that all work behind one would hang. */
const scenario = (title: string, body: (node: MqttNode) => Promise<void>) =>
  onOneNode(title, (node) => withLimits({ ackWaitMs: 3_600_000 }, () => body(node)));

const connect = (node: MqttNode, clientId: string, receiveMaximum = 20) =>
  node.connect({
    clientId,
    clean: false,
    properties: { sessionExpiryInterval: 600, receiveMaximum },
  });

/** Sends a client its own message, and resolves when the node has read the PUBACK. */
async function deliver(client: PacketClient, topic: string): Promise<void> {
  await client.publish(topic, 'acked');
  await client.payloads(1);
  await client.ping();
}

const sharers = {
  'a session': { filter: 'one', topics: ['one'] },
  'a session with many partitions': {
    filter: '+/many',
    topics: numbers(10).map((name) => `t${name}/many`),
  },
  'a member of a $share group': { filter: '$share/all/shared', topics: ['shared'] },
};

for (const [who, { filter, topics }] of Object.entries(sharers)) {
  scenario(`the PUBACK of ${who} shares the commit of the next message`, async (node) => {
    const client = await connect(node, who);
    await client.subscribe(filter);
    for (const topic of topics) {
      await deliver(client, topic);
    }

    using append = counted();
    for (let sent = 0; sent < 50; sent++) {
      await deliver(client, topics[sent % topics.length]!);
    }
    assert.ok(append.count <= 60, `${append.count} syncs`);
  });
}

/** Counts the transactions of the log, and fails the next one on request. */
function counted() {
  const append = storage.append.bind(storage);
  const syncs = { count: 0, isFullOnce: false };
  const counting: typeof append = async (batches) => {
    syncs.count += 1;
    if (syncs.isFullOnce) {
      syncs.isFullOnce = false;
      throw new StorageError('full', 'The disk is full.');
    }
    return append(batches);
  };
  return Object.assign(syncs, replace(storage, 'append', counting));
}

async function receiveBacklog(client: PacketClient, topic: string): Promise<void> {
  for (const payload of numbers(5)) {
    await client.publish(topic, payload);
  }
  assert.equal(await client.payloads(5), numbers(5));
}

for (const filter of ['narrow', '$share/narrow/slim']) {
  scenario(
    `with a Receive Maximum of 1, no message for ${filter} waits for a PUBACK`,
    async (node) => {
      const client = await connect(node, filter, 1);
      await client.subscribe(filter);
      await receiveBacklog(client, filter.split('/').at(-1)!);
    },
  );
}

scenario('the PUBACK of a stored packet id frees a full window at once', async (node) => {
  const first = await connect(node, 'stored', 1);
  await first.subscribe('stored');
  await first.publish('stored', 'a');
  await first.publish('stored', 'b');
  await first.take('publish');
  const second = await connect(node, 'stored', 1);
  assert.equal(await second.payloads(2), ['a', 'b']);
});

scenario('a PUBACK does not wait if its subscription limits the leases', async (node) => {
  await node.router.topics.create(admin, 'limited', {});
  await node.router.subscriptions.put(
    admin,
    'limited',
    { filter: 'limited/job' },
    { maxLeased: 1, shared: true },
  );
  const member = await node.connect();
  await member.subscribe('$share/limited/limited/job');
  await receiveBacklog(member, 'limited/job');
});

scenario(
  'the steps of QoS 2 do not wait behind a PUBACK of their own session or another',
  async (node) => {
    const other = await connect(node, 'other');
    await other.subscribe('mixed/1');
    const client = await connect(node, 'mixed');
    await client.subscribe('mixed/#', { qos: 2 });
    other.send(other.message('mixed/2', 'exact', { qos: 2 }));
    const { messageId = 0 } = await client.take('publish');
    await deliver(other, 'mixed/1');
    await client.payloads(1);
    await client.ping();

    client.send({ cmd: 'pubrec', messageId });
    assert.is((await client.take('pubrel')).messageId, messageId);
  },
);

for (const end of ['disconnect', 'takeover', 'full-disk']) {
  scenario(
    `a message whose PUBACK waits is not sent again after a ${end.replace('-', ' ')}`,
    async (node) => {
      const first = await connect(node, end);
      await first.subscribe(`${end}/wanted`);
      await deliver(first, `${end}/wanted`);
      if (end === 'disconnect') {
        await first.disconnect();
      } else if (end === 'full-disk') {
        using append = counted();
        append.isFullOnce = true;
        await first.publish(`${end}/other`, 'retried');
      }

      const second = await connect(node, end);
      await second.publish(`${end}/wanted`, 'new');
      assert.equal(await second.payloads(1), ['new']);
    },
  );
}

scenario('a member that disconnects has its waiting PUBACK written', async (node) => {
  const { topics, subscriptions } = node.router;
  await topics.create(admin, 'leaving', {});
  await subscriptions.put(admin, 'leaving', { filter: 'leaving/job' }, { shared: true });
  const member = await node.connect();
  await member.subscribe('$share/leaving/leaving/job');
  await deliver(member, 'leaving/job');

  await member.disconnect();
  const isAcked = async () => (await subscriptions.get(admin, 'leaving')).counts.acked === 1;
  await waitUntil('the message is acked', isAcked);
});

test.run();
