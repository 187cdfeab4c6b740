// 200 clients ask a node with a heap of 512 MB for 4 MiB at once, on every protocol.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { numbers } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { SharedServer } from '../rig/databases/shared-server.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { watchLoad } from '../rig/load-watch.ts';
import { openSocket } from '../rig/network/open-socket.ts';
import { lacksLinux, missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

process.env.NODE_OPTIONS = '--max-old-space-size=512';

const test = testUnless(
  lacksLinux('the memory of a process') ?? missingPackage(...zookeeperPackages),
);
const clients = numbers(200);
const size = limits.payloadBytesMax;
const firmware = {
  messages: [{ payloadBase64: Buffer.alloc(size, 'x').toString('base64'), path: 'new' }],
};
const waitMs = limits.waitMsMax;

type Node = Pick<NodeProcess, 'address' | 'token' | 'pid' | 'data'>;

/** Makes a call, and repeats it while a busy machine leaves a cluster without a leader. */
async function call(node: Node, method: string, path: string, body?: object) {
  const ask = () => requestWithRetries(method, `${node.address}/v1${path}`, body, node.token);
  let response = await ask();
  while (response.status === 503) {
    response = await ask();
  }
  assert.ok(response.status < 300 || response.status === 409, JSON.stringify(response.body));
  return response.body;
}

/** Resolves when a stream has brought a whole message, and keeps none of it. */
function readMessage(stream: Readable): Promise<void> {
  let bytes = 0;
  return new Promise((resolve, reject) => {
    stream.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes >= size) {
        resolve();
      }
    });
    stream
      .on('error', reject)
      .on('close', () => reject(new Error(`the response ended after ${bytes} bytes`)));
  });
}

/**
 * Makes a request on a connection of its own. A call that gets no memory reservation or no leader
 * in time is repeated, as clients do.
 */
async function open(
  url: string,
  headers: Record<string, string>,
  body?: object,
): Promise<IncomingMessage> {
  const all = { ...(body && { 'content-type': 'application/json' }), ...headers };
  const asked = request(url, { method: body ? 'POST' : 'GET', headers: all, agent: false });
  const [response] = (await once(asked.end(body && JSON.stringify(body)), 'response')) as [
    IncomingMessage,
  ];
  if (response.statusCode! < 300) {
    return response;
  }
  const problem = await text(response);
  assert.ok(response.statusCode === 503 || problem.includes('memory budget'), problem);
  refusals += 1;
  return open(url, headers, body);
}
let refusals = 0;

const openRest = ({ address, token }: Node, path: string, body?: object, headers = {}) =>
  open(`${address}/v1${path}`, { authorization: `Bearer ${token}`, ...headers }, body);

function addressOf({ data }: Node, scheme: string): string {
  const { addresses } = JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')) as {
    addresses: string[];
  };
  return addresses.find((address) => address.startsWith(scheme))!;
}

async function subscribeAll(node: Node, prefix = 's', leaseMs = 3_600_000): Promise<void> {
  await call(node, 'POST', '/topics', { name: 'firmware', partitions: 1 });
  const subscription = { filter: 'firmware/#', leaseMs };
  await Promise.all(
    clients.map((n) => call(node, 'PUT', `/subscriptions/${prefix}${n}`, subscription)),
  );
}

const publish = (node: Node) =>
  openRest(node, '/topics/firmware/messages', firmware, { 'idempotency-key': randomUUID() }).then(
    text,
  );

/** Publishes one message when all subscriptions have a waiting consumer. */
async function publishToWaiting(node: Node, prefix = 's'): Promise<void> {
  for (const n of clients) {
    const consumers = async () =>
      (await call(node, 'GET', `/subscriptions/${prefix}${n}/consumers`)).consumers;
    await waitUntil('a consumer waits', async () =>
      (await consumers()).some((one: { waiting: number }) => one.waiting),
    );
  }
  await publish(node);
}

async function expectCalm(name: string, node: Node, work: () => Promise<unknown>): Promise<void> {
  refusals = 0;
  const load = await watchLoad(node, work);
  if (process.env.SHOW_LOAD) {
    console.log(name, JSON.stringify({ ...load, refusals }));
  }
  assert.ok(load.peakMb < 1_000 && load.healthCpuMs < 1_000, JSON.stringify(load));
}

/** Repeats a long poll whose time runs out on a busy machine. */
async function pollUntilMessage(node: Node, name: string): Promise<void> {
  const response = await openRest(node, `/subscriptions/${name}/receive`, { waitMs });
  if (Number(response.headers['content-length']) > size) {
    return readMessage(response);
  }
  response.resume();
  return pollUntilMessage(node, name);
}

const receiveWaiting = (node: Node, prefix = 's') =>
  Promise.all([
    ...clients.map((n) => pollUntilMessage(node, prefix + n)),
    publishToWaiting(node, prefix),
  ]);

/** Opens the streams as two users, because each may have 100. */
async function readStreams(node: NodeProcess, pathOf: (n: string) => string): Promise<void> {
  const headersOf = (at: number) => ({
    ...sse,
    authorization: `Bearer ${at % 2 ? node.token : node.adminToken}`,
  });
  const streams = await Promise.all(
    clients.map((n, at) => openRest(node, pathOf(n), undefined, headersOf(at))),
  );
  assert.not(streams.some(({ destroyed }) => destroyed));
  await Promise.all([...streams.map(readMessage), publish(node)]);
  for (const stream of streams) {
    stream.destroy();
  }
}
const sse = { accept: 'text/event-stream' };

function connectDevices(node: Node, sessionExpiryInterval = 0): Promise<PacketClient[]> {
  const logIn = {
    username: 'any',
    password: Buffer.from(node.token),
    keepalive: 0,
    properties: { sessionExpiryInterval },
  };
  return Promise.all(clients.map(() => new PacketClient(addressOf(node, 'mqtt')).connect(logIn)));
}

async function readRetained(node: Node): Promise<void> {
  await call(node, 'POST', '/topics', { name: 'latest' });
  await call(node, 'POST', '/topics/latest/messages', {
    messages: [{ ...firmware.messages[0], retain: true }],
  });
  const devices = await connectDevices(node);
  for (const device of devices) {
    device.send({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'latest/#', qos: 1 }] });
  }
  await Promise.all(devices.map(({ socket }) => readMessage(socket.removeAllListeners('data'))));
  for (const { socket } of devices) {
    socket.destroy();
  }
}

async function readMqtt(
  node: Node,
  filterOf: (n: string) => string,
  sessionExpiryInterval = 0,
): Promise<void> {
  const devices = await connectDevices(node, sessionExpiryInterval);
  for (const [n, device] of devices.entries()) {
    await device.subscribe(filterOf(String(n)));
  }
  const arrivals = devices.map(({ socket }) => readMessage(socket.removeAllListeners('data')));
  await Promise.all([...arrivals, publish(node)]);
  for (const { socket } of devices) {
    socket.destroy();
  }
}

function receiveBySqs(node: Node, n: string): Promise<void> {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const signed = `SignedHeaders=host;x-amz-target, Signature=${'0'.repeat(64)}`;
  const headers = {
    authorization: `AWS4-HMAC-SHA256 Credential=any/${time.slice(0, 8)}/local/sqs/aws4_request, ${signed}`,
    'x-amz-date': time,
    'x-amz-target': 'AmazonSQS.ReceiveMessage',
  };
  const endpoint = addressOf(node, 'sqs').replace('sqs', 'http');
  return open(endpoint, headers, { QueueUrl: `${endpoint}/subscriptions/s${n}` }).then(readMessage);
}

const browse = (node: Node) => openRest(node, '/queues/images/messages').then(readMessage);

const loads: Record<string, (node: NodeProcess) => Promise<unknown>> = {
  'waiting REST receives': receiveWaiting,
  browses: (node) => Promise.all(clients.map(() => browse(node))),
  async 'receives from the disk'(node) {
    await publish(node);
    // Later messages push this one out of the cache.
    for (const _ of numbers(5)) {
      await sendImage(node);
    }
    await Promise.all(
      clients.map((n) => openRest(node, `/subscriptions/s${n}/receive`, {}).then(readMessage)),
    );
  },
  async "receives on the SDK's sockets"(node) {
    const sockets = await Promise.all(numbers(20).map(() => openSocket(node)));
    const receive = async (n: string, at: number): Promise<void> => {
      const { body } = await sockets[at % 20]!.call(
        'receive',
        { subscription: `s${n}` },
        JSON.stringify({ waitMs }),
      );
      // The wait may run out on a busy machine.
      if (body.length < size) {
        return receive(n, at);
      }
      assert.ok(body.subarray(body.indexOf('\n') + 1).equals(payload));
    };
    const payload = Buffer.alloc(size, 'x');
    await Promise.all([...clients.map(receive), publishToWaiting(node)]);
    for (const { socket } of sockets) {
      socket.terminate();
    }
  },
  async 'SQS receives'(node) {
    await publish(node);
    await Promise.all(clients.map((n) => receiveBySqs(node, n)));
  },
  'event streams': (node) => readStreams(node, (n) => `/subscriptions/s${n}/events`),
  'feed streams': (node) => readStreams(node, () => '/feed?topic=firmware'),
  'MQTT subscribers': (node) => readMqtt(node, () => 'firmware/#'),
  'retained MQTT messages': readRetained,
  'persistent MQTT sessions': (node) => readMqtt(node, () => 'firmware/#', 1),
  'members of $share groups': (node) => readMqtt(node, (n) => `$share/g${n}/firmware/#`),
};

const sendImage = (node: Node) =>
  call(node, 'POST', '/queues/images/messages', {
    messages: [{ payloadBase64: firmware.messages[0]!.payloadBase64 }],
  });

const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0', 'sqs://127.0.0.1:0'];
const shared = new SharedServer<NodeProcess>((use) =>
  withNodeProcess({ listen, sqsAnonymousUser: 'ana' }, async (node) => {
    await subscribeAll(node);
    await call(node, 'POST', '/queues', { name: 'images' });
    for (const _ of numbers(3)) {
      await sendImage(node);
    }
    await use(node);
  }),
);
test.after(() => shared.end());

/** The daily run takes one load for each protocol. */
const sample = [
  'waiting REST receives',
  "receives on the SDK's sockets",
  'SQS receives',
  'MQTT subscribers',
];

for (const name of isFullMatrix ? Object.keys(loads) : sample) {
  test(`200 ${name} of 4 MiB all get a response within 1 GB, and the node stays responsive`, async () => {
    const node = await shared.get();
    // The C library keeps much of the memory that earlier loads have freed.
    await node.kill('SIGTERM');
    await node.restart({ listen: [node.address, ...listen.slice(1)] });
    await expectCalm(name, node, () => loads[name]!(node));
  });
}

test('connections that read nothing are closed while others wait, and sends go on meanwhile', async () => {
  const node = await shared.get();
  const asked = `GET /v1/queues/images/messages HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${node.token}\r\n\r\n`;
  const deaf = numbers(10).map(() =>
    connect(Number(new URL(node.address).port), '127.0.0.1').on('error', () => {}),
  );
  for (const socket of deaf) {
    socket.write(asked);
  }
  await waitUntil(
    'responses begin',
    () => deaf.filter(({ readableLength }) => readableLength > 0).length > 4,
    slowly,
  );
  await call(node, 'POST', '/queues/images/messages', { messages: [{ payload: 1 }] });
  await browse(node);
  for (const socket of deaf) {
    socket.resume();
  }
  await waitUntil('a connection was closed', () => deaf.some(({ closed }) => closed));
  for (const socket of deaf) {
    socket.destroy();
  }
});

if (isFullMatrix) {
  test('200 waiting receives of 4 MiB stay within 1 GB at each node of a cluster, whichever leads', () =>
    withCluster(async ({ nodes, token }) => {
      const all = Array.from(
        nodes.values(),
        ({ address, pid, data }): Node => ({ address, pid, data, token }),
      );
      // At least one of two nodes forwards the receives.
      for (const [at, node] of all.slice(0, 2).entries()) {
        // A busy machine may lose a forwarded response. Its message comes again only when the lease
        // has ended.
        await subscribeAll(node, `n${at}-`, 30_000);
        await expectCalm('cluster', node, () => receiveWaiting(node, `n${at}-`));
      }
    }));
}

test.run();
