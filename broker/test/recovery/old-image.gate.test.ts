import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, type ChasquiError, connect } from '../../../tui/client/client.ts';
import { startNode } from '../../main.ts';
import { ana, numbers } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { registerUser } from '../rig/test-users.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';

interface Machine {
  /** A client that stays alive all the time. */
  readonly client: Chasqui;
  readonly mqttUrl: string;
  takeImage(): Promise<void>;
  /**
   * Puts the image back, unnoticed by the node. `meanwhile` gets another client, before the first
   * can reach the node.
   */
  goBack(meanwhile?: (other: Chasqui) => Promise<unknown>): Promise<void>;
}

/** A node with the queue `jobs`, whose data directory can be copied and put back. */
function withMachine(body: (machine: Machine) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const image = join(directory, 'image');
    const [httpPort, mqttPort] = await freePorts(2);
    const url = `http://127.0.0.1:${httpPort}`;
    const mqttUrl = `mqtt://127.0.0.1:${mqttPort}`;
    const start = (listen = [url, mqttUrl]) =>
      startNode(testNodeSettings(data, { listen, partitions: 1 }));
    let node = await start();
    const takeImage = async () => {
      await node.close();
      cpSync(data, image, { recursive: true });
      node = await start();
    };
    try {
      const options = { token: await registerUser(url), timeoutMs: patienceMs };
      const goBack: Machine['goBack'] = async (meanwhile) => {
        await node.close();
        rmSync(data, { recursive: true });
        cpSync(image, data, { recursive: true });
        if (meanwhile !== undefined) {
          node = await start(['http://127.0.0.1:0']);
          await using other = await connect({ ...options, nodes: node.addresses });
          await meanwhile(other).finally(() => node.close());
        }
        node = await start();
      };
      await using client = await connect({ ...options, nodes: url });
      await client.queues.create({ name: 'jobs' });
      await body({ client, mqttUrl, takeImage, goBack });
    } finally {
      await node.close();
    }
  });
}

const messagesOf = (word: string, count: number) =>
  numbers(count).map((n) => ({ payload: `${word} ${n}` }));

/** Sends a new job and acks it with a result. Returns its id. */
async function completeJob(client: Chasqui): Promise<string> {
  const { id } = await client.queue('jobs').send({ payload: 'new' });
  const messages = await client.messages.receive('jobs', { max: 1 });
  await client.messages.settle('jobs', {
    ackWithResult: [{ lease: messages[0]!.lease, result: 'of another' }],
  });
  return id;
}

async function expectReplaced(wait: Promise<unknown>, id: string): Promise<void> {
  const { code, message } = (await wait) as ChasquiError;
  assert.is(code, 'message_not_found');
  assert.match(
    message,
    `Message ${id} was lost in a restore or recovery, and another message has its id.`,
  );
}

test('a sender that waits never gets the result of another message with its id', () =>
  withMachine(async ({ client, takeImage, goBack }) => {
    await takeImage();
    const jobs = client.queue('jobs');
    const wait = jobs.send({ payload: 'old' }, { wait: true }).catch((error) => error);
    const { id } = await waitUntil(
      'the job is stored',
      async () => (await jobs.browse()).messages[0],
    );
    await goBack(async (other) => assert.is(await completeJob(other), id));
    await expectReplaced(wait, id);
  }));

test('a wait by id fails if another message gets that id, and a later wait gets the new result', () =>
  withMachine(async ({ client, takeImage, goBack }) => {
    const done = await completeJob(client);
    await takeImage();
    const [sent] = await client.messages.send([{ queue: 'jobs', payload: 'old' }]);
    const { id } = sent as { id: string };
    const wait = client.messages.ended(id).catch((error) => error);
    // Both waits share one call, so the first has had a response too.
    await client.messages.ended(done);
    await goBack(async (other) => assert.is(await completeJob(other), id));
    await expectReplaced(wait, id);
    assert.is((await client.messages.ended(id)).result, 'of another');
  }));

test('a wait goes on if its message is in the image', () =>
  withMachine(async ({ client, takeImage, goBack }) => {
    const jobs = client.queue('jobs');
    const wait = jobs.request({ payload: 21 }, { timeoutMs: patienceMs });
    await waitUntil('the job is stored', async () => (await jobs.browse()).messages[0]);
    await takeImage();
    await goBack();
    void jobs.work((message) => 2 * (message.json() as number), { results: true });
    assert.is(await wait, 42);
  }));

for (const before of [0, 10]) {
  test(`a producer with open requests goes on, if the image has ${before} of its messages`, () =>
    withMachine(async ({ client, takeImage, goBack }) => {
      const jobs = client.queue('jobs');
      await jobs.send(messagesOf('kept', before));
      await takeImage();
      for (const word of ['old', 'new', 'nxt']) {
        await goBack();
        // The first call may meet a closed connection, which leaves the outcome of a send unknown.
        await jobs.info();
        const receipts = await jobs.send(messagesOf(word, 300));
        assert.not.ok(receipts.some(({ duplicate }) => duplicate));
        const messages = await client.messages.receive('jobs', { max: 500 });
        assert.equal(
          messages.map(({ payload }) => ({ payload })),
          [...messagesOf('kept', before), ...messagesOf(word, 300)],
        );
      }
    }));
}

test('a feed reports a gap, and then shows the new messages', () =>
  withMachine(async ({ client, takeImage, goBack }) => {
    await takeImage();
    const jobs = client.queue('jobs');
    const seen: unknown[] = [];
    const watch = async () => {
      for await (const message of jobs.feed({
        onOpen: () => seen.push('open'),
        onDropped: () => seen.push('gap'),
      })) {
        if (seen.push(message.json()) === 4) {
          return;
        }
      }
    };
    const watching = watch();
    await waitUntil('the feed is open', () => seen.length === 1);
    await jobs.send({ payload: 'old' });
    await waitUntil('the old message', () => seen.length === 2);
    await goBack();
    await waitUntil('the gap', () => seen.length === 3);
    await client.messages.send([{ queue: 'jobs', payload: 'new' }], { idempotencyKey: 'new' });
    await watching;
    assert.equal(seen, ['open', 'old', 'gap', 'new']);
  }));

test('an MQTT session does not begin with the packet ids that its client still holds', () =>
  withMachine(async ({ mqttUrl, takeImage, goBack }) => {
    const open = () =>
      new PacketClient(mqttUrl, 4).connect({ ...ana, clientId: 'device', clean: false });
    await (await open()).subscribe('news', { qos: 2 });
    await takeImage();
    const packetIds = new Set<number | undefined>();
    for (const payload of numbers(3)) {
      const device = await open();
      await device.publish('news', payload);
      const message = await device.take('publish');
      assert.is(String(message.payload), payload);
      packetIds.add(message.messageId);
      await goBack();
    }
    // Two random ids can be equal.
    assert.ok(packetIds.size > 1);
  }));

test.run();
