// The SDK of one release works with a node of the other release, over REST and over the socket.
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as today from '../../../tui/client/client.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { withNode } from '../rig/with-node.ts';
import { importReleased, previousRelease } from './releases.ts';
import { withReleasedNode } from './with-released-node.ts';

type Sdk = typeof today;
type Program = (client: today.Chasqui, name: string, sdk: Sdk) => Promise<void>;

const released = await importReleased<Sdk>('tui/client/client.js');
const { version } = previousRelease;
/** The longest wait that a receive allows. */
const waitMs = 60_000;

/** Makes enough calls, one after another, for the SDK to open a socket. */
const askWorker: Program = async (client, name, { Reject }) => {
  await client.queues.create({ name });
  const queue = client.queue<number>(name);
  const square = (job: today.ReceivedMessage<number>) => {
    if (job.json() < 0) {
      throw new Reject('negative');
    }
    return job.json() ** 2;
  };
  const worker = queue.work(square, { results: true, onError() {} });

  for (let payload = 0; payload < 20; payload++) {
    assert.is(await queue.request({ payload }), payload ** 2);
  }
  const failure = await queue.request({ payload: -1 }).catch((error) => error.code);
  assert.is(failure, 'not_acked');
  await worker.stop();
  assert.match(JSON.stringify(await queue.browse({ state: 'dead' })), 'negative');
};

const sendBatch: Program = async (client, name) => {
  await client.queues.create({ name });
  const queue = client.queue(name);
  const texts = Array.from({ length: 300 }, (_, number) => `${number}`);
  await Promise.all(texts.map((text) => queue.send({ payload: Buffer.from(text) })));

  const received: string[] = [];
  while (received.length < texts.length) {
    const jobs = await queue.receiveBatch({ max: 100, waitMs });
    received.push(...jobs.map((job) => job.text()));
    await Promise.all(jobs.map((job) => job.ack()));
  }
  assert.equal(received, texts);
};

const replaceUniqueJob: Program = async (client, name) => {
  await client.queues.create({ name, dedupUntil: 'end' });
  const queue = client.queue(name);
  await queue.send({ payload: 1, dedupId: 'a' });
  assert.ok((await queue.send({ payload: 2, dedupId: 'a' })).duplicate);
  await queue.send({ payload: 3, dedupId: 'a', replace: true });

  const [first] = await queue.receiveBatch({ waitMs });
  await first!.nack({ delayMs: 1, temporary: true });
  const [second] = await queue.receiveBatch({ waitMs });
  assert.equal([second!.json(), second!.attempt], [3, 1]);
  await second!.release();
  assert.is((await queue.cancel('a')).cancelled.length, 1);
};

const publish: Program = async (client, name) => {
  await client.topics.create({ name });
  await client.subscriptions.put(name, { filter: `${name}/eu` });
  await client.topic(name).publish('us', { payload: 'other' });
  await client.topic(name).publish('eu', { payload: 'wanted' });

  const [message] = await client.subscription(name).receiveBatch({ waitMs });
  assert.is(message!.json(), 'wanted');
};

/** Runs each program. No call may need a retry. */
async function runPrograms(sdk: Sdk, nodes: string, token: string): Promise<void> {
  for (const transport of ['rest', 'auto'] as const) {
    const retries: today.Retry[] = [];
    const onRetry = (retry: today.Retry) => retries.push(retry);
    using sockets = await countSockets(nodes);
    const options = { nodes: sockets.url, token, transport, onRetry, learnNodes: false };
    await using client = await sdk.connect(options);

    for (const program of [askWorker, sendBatch, replaceUniqueJob, publish]) {
      await program(client, `${program.name}-${transport}`, sdk);
    }
    assert.equal(retries, []);
    assert.is(sockets.opened(), transport === 'auto' ? 1 : 0);
  }
}

/** Starts a proxy in front of a node. It counts the WebSockets that the node accepts. */
async function countSockets(nodeUrl: string) {
  const { hostname, port } = new URL(nodeUrl);
  let opened = 0;
  const server = createServer((client) => {
    const node = createConnection(Number(port), hostname);
    node.on('data', (bytes) => {
      if (bytes.includes('HTTP/1.1 101 ')) {
        opened++;
      }
    });
    pipeline(client, node, client, () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    opened: () => opened,
    [Symbol.dispose]: () => void server.close(),
  };
}

test(`the SDK of ${version} works with today's node`, () =>
  withNode({ store: 'memory:' }, ({ address, token }) => runPrograms(released, address, token)));

test(`today's SDK works with a node of ${version}`, () =>
  withTemporaryDirectory((data) =>
    withReleasedNode(data, async (url) => runPrograms(today, url, await adminToken(url, data))),
  ));

test.run();
