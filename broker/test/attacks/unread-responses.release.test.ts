// Clients that read slowly or never, on each listener of a node with a heap of 256 MB.
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import codec from 'mqtt-packet';
import * as assert from 'uvu/assert';
import { encodeCallFrame, frameKinds } from '../../../proto/calls/call-frames.ts';
import {
  buildWebSocketFrame,
  callSocket,
  opcodes,
} from '../../../proto/calls/websocket-framing.ts';
import { numbers } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { watchLoad } from '../rig/load-watch.ts';
import { openSocket } from '../rig/network/open-socket.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

process.env.NODE_OPTIONS = '--max-old-space-size=256';

const test = testUnless(lacksLinux('the memory of a process'));
const listen = ['http', 'mqtt', 'ws', 'sqs'].map((scheme) => `${scheme}://127.0.0.1:0`);
/** The resident memory that the node may reach. It starts with about 150 MB. */
const peakMbMax = 550;
const megabyte = Buffer.alloc(1_000_000, 'x');

/**
 * A node, and the connections of a user who reads nothing. The admin is the client that behaves.
 */
class Scene {
  readonly node: NodeProcess;
  readonly sockets: Socket[] = [];

  constructor(node: NodeProcess) {
    this.node = node;
  }

  addressOf(scheme: string): string {
    const { addresses } = JSON.parse(readFileSync(join(this.node.data, 'node.json'), 'utf8'));
    return (addresses as string[]).find((address) => address.startsWith(scheme))!;
  }

  async call(path: string, body?: object, token = this.node.token) {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const request = body ? { method: 'POST', headers, body: JSON.stringify(body) } : { headers };
    const response = await fetch(`${this.node.address}${path}`, request);
    assert.ok(response.ok, await response.text());
  }

  /** The text of an HTTP request of the user. */
  request(line: string, headers = '', body = ''): string {
    const type = body && `content-type: application/json\r\ncontent-length: ${body.length}\r\n`;
    return `${line} HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${this.node.token}\r\n${type}${headers}\r\n${body}`;
  }

  /**
   * Opens connections that write `first`, and read at most the first few kilobytes of the response.
   */
  open(count: number, scheme: string, first: string | Buffer): Socket[] {
    const port = Number(new URL(this.addressOf(scheme)).port);
    const sockets = numbers(count).map(() => connect({ port, host: '127.0.0.1', noDelay: true }));
    for (const socket of sockets) {
      socket.on('error', () => {}).write(first);
    }
    this.sockets.push(...sockets);
    return sockets;
  }

  async openWebSockets(
    count: number,
    scheme: string,
    path: string,
    protocol: string,
  ): Promise<Socket[]> {
    const key = 'sec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r\nsec-websocket-version: 13\r\n';
    const upgrade = `connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-protocol: ${protocol}\r\n${key}`;
    const sockets = this.open(count, scheme, this.request(`GET ${path}`, upgrade));
    await untilResponded(sockets);
    return sockets;
  }

  /** The packets with which an MQTT client logs in and subscribes to the topic `large`. */
  get subscriber(): Buffer {
    const password = Buffer.from(this.node.token);
    return Buffer.concat([
      codec.generate({ cmd: 'connect', clientId: '', username: 'any', password, keepalive: 0 }),
      codec.generate({
        cmd: 'subscribe',
        messageId: 1,
        subscriptions: [{ topic: 'large/#', qos: 0 }],
      }),
    ]);
  }

  /** Sends messages of a megabyte each to the topic `large`, or to the queue `backlog`. */
  async sendLarge(kind: 'topics' | 'queues', count: number): Promise<void> {
    const messages = [{ payloadBase64: megabyte.toString('base64') }];
    const name = kind === 'topics' ? 'large' : 'backlog';
    for (const _ of numbers(count)) {
      await this.call(`/v1/${kind}/${name}/messages`, { messages });
    }
  }

  /** Sends and receives a message as another user, over REST, the SDK's socket and MQTT. */
  async serveOthers(): Promise<void> {
    const { address, adminToken: token } = this.node;
    await this.call(
      '/v1/queues/work/messages',
      { messages: [{ payload: 'x'.repeat(100_000) }] },
      token,
    );
    const { socket, call } = await openSocket({ address, token });
    const { status, body } = await call('receive', { queue: 'work' });
    socket.terminate();
    assert.equal([status, body.length > 100_000], [200, true]);
    const device = new PacketClient(this.addressOf('mqtt'));
    this.sockets.push(device.socket);
    await device.connect({ username: 'any', password: Buffer.from(token) });
    await device.subscribe('small/#');
    await device.publish('small/a', 'hello');
    await device.take('publish');
    assert.ok((await fetch(`${address}/metrics`)).ok);
  }
}

const untilResponded = (sockets: readonly Socket[]) =>
  waitUntil(
    'the node has responded',
    () => sockets.every((socket) => socket.readableLength > 0),
    slowly,
  );

/**
 * Writes `bytes` to each socket so many times. Resolves when the node has taken them, or takes no
 * more.
 */
async function flood(
  scene: Scene,
  sockets: readonly Socket[],
  bytes: string | Buffer,
  times: number,
): Promise<void> {
  const chunk = Buffer.from(bytes);
  for (const socket of sockets) {
    for (const _ of numbers(times)) {
      socket.write(chunk);
    }
  }
  const bytesReadByNode = () =>
    Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${scene.node.pid}/io`, 'utf8'))![1]);
  await waitUntil(
    'the node reads no more',
    async () => {
      const before = bytesReadByNode();
      for (const _ of numbers(5)) {
        await scene.call('/healthz');
      }
      return bytesReadByNode() - before < 20_000;
    },
    slowly,
  );
}

const repeated = (bytes: Buffer, times: number) =>
  Buffer.concat(new Array<Buffer>(times).fill(bytes));
const pings = repeated(buildWebSocketFrame('client', opcodes.ping, '', ''), 10_000);
const anonymous = (path: string, headers = '') =>
  `GET ${path} HTTP/1.1\r\nhost: a\r\n${headers}\r\n`;
const sdkSockets = (scene: Scene, count: number) =>
  scene.openWebSockets(count, 'http', callSocket.path, callSocket.framesProtocol);
const framesOf = (count: number, kind: number, body: string | Buffer) =>
  Buffer.concat(numbers(count).map((_, at) => encodeCallFrame('client', kind, at + 1, '', body)));

function sqsReceive(queue: string, WaitTimeSeconds = 0): string {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const body = JSON.stringify({
    QueueUrl: `http://a/queues/${queue}`,
    WaitTimeSeconds,
    MaxNumberOfMessages: 10,
  });
  const signed = `SignedHeaders=host;x-amz-target, Signature=${'0'.repeat(64)}`;
  const headers = [
    `authorization: AWS4-HMAC-SHA256 Credential=any/${time.slice(0, 8)}/local/sqs/aws4_request, ${signed}`,
    `x-amz-date: ${time}`,
    'x-amz-target: AmazonSQS.ReceiveMessage',
    `content-type: application/x-amz-json-1.0\r\ncontent-length: ${body.length}`,
  ];
  return `POST / HTTP/1.1\r\nhost: a\r\n${headers.join('\r\n')}\r\n\r\n${body}`;
}

const loads: Record<string, (scene: Scene) => Promise<unknown>> = {
  'pipeline requests for /metrics': (scene) =>
    flood(scene, scene.open(20, 'http', ''), anonymous('/metrics').repeat(2_000), 3),
  'ask for /docs': (scene) =>
    flood(scene, scene.open(200, 'http', ''), anonymous('/docs/js/scalar.js'), 5),
  async 'pipeline requests behind long-polls'(scene) {
    const poll = scene.request('POST /v1/queues/empty/receive', '', '{"waitMs":20000}');
    for (const request of [
      anonymous('/healthz'),
      anonymous('/', 'expect: x\r\n'),
      anonymous('/%'),
    ]) {
      await flood(scene, scene.open(20, 'http', poll), request.repeat(2_000), 3);
    }
  },
  async 'follow event streams and feeds'(scene) {
    const follow = (path: string) =>
      scene.open(4, 'http', scene.request(`GET ${path}`, 'accept: text/event-stream\r\n'));
    for (const _ of numbers(20)) {
      await untilResponded(follow('/v1/feed?topic=large'));
      follow('/v1/queues/backlog/events');
      await scene.sendLarge('topics', 4);
      await scene.sendLarge('queues', 4);
    }
  },
  "ask for echoes on the SDK's socket": async (scene) =>
    flood(
      scene,
      await sdkSockets(scene, 36),
      framesOf(255, frameKinds.echo, megabyte.subarray(0, 65_000)),
      1,
    ),
  async "send pings and invalid calls on the SDK's socket"(scene) {
    const sockets = await sdkSockets(scene, 60);
    await flood(scene, sockets, framesOf(64, frameKinds.echo, megabyte.subarray(0, 65_000)), 1);
    await flood(scene, sockets, pings, 2);
    await flood(scene, sockets, framesOf(150, frameKinds.sendJson, '{'), 1);
  },
  async 'subscribe, ping and publish over MQTT'(scene) {
    const sockets = scene.open(40, 'mqtt', scene.subscriber);
    await untilResponded(sockets);
    await scene.sendLarge('topics', 8);
    const ping = codec.generate({ cmd: 'pingreq' });
    // Each ping that arrives alone gets a write of its own.
    for (const _ of numbers(300)) {
      for (const socket of sockets) {
        socket.write(ping);
      }
      await new Promise(setImmediate);
    }
    const message = {
      topic: 'other/a',
      payload: '',
      qos: 1,
      messageId: 1,
      dup: false,
      retain: false,
    } as const;
    await flood(scene, sockets, repeated(codec.generate({ cmd: 'publish', ...message }), 200), 1);
    await flood(scene, sockets, repeated(ping, 20_000), 1);
  },
  async 'subscribe and ping over MQTT on WebSockets'(scene) {
    const sockets = await scene.openWebSockets(60, 'ws', '/', 'mqtt');
    await flood(
      scene,
      sockets,
      buildWebSocketFrame('client', opcodes.binary, '', scene.subscriber),
      1,
    );
    await scene.sendLarge('topics', 8);
    await flood(scene, sockets, pings, 2);
  },
  async 'receive over SQS'(scene) {
    await scene.sendLarge('queues', 100);
    await flood(scene, scene.open(20, 'sqs', ''), sqsReceive('backlog'), 5);
  },
  'pipeline requests behind long-polls of SQS': (scene) =>
    flood(scene, scene.open(20, 'sqs', sqsReceive('empty', 20)), anonymous('/').repeat(2_000), 3),
};

const withScene = (body: (scene: Scene) => Promise<void>) =>
  withNodeProcess({ listen, sqsAnonymousUser: 'ana' }, async (node) => {
    const scene = new Scene(node);
    for (const name of ['backlog', 'empty', 'work']) {
      await scene.call('/v1/queues', { name });
    }
    await scene.call('/v1/topics', { name: 'large', partitions: 1 });
    try {
      await body(scene);
    } finally {
      for (const socket of scene.sockets) {
        socket.destroy();
      }
    }
  });

for (const [name, load] of Object.entries(loads)) {
  test(`clients that ${name} and never read take little memory, and others are served`, () =>
    withScene(async (scene) => {
      const { peakMb } = await watchLoad(scene.node, () =>
        load(scene).then(() => scene.serveOthers()),
      );
      if (process.env.SHOW_LOAD) {
        console.log(name, peakMb, 'MB');
      }
      assert.ok(peakMb < peakMbMax, `${peakMb} MB`);
    }));
}

/**
 * Reads 50 kB/s from each socket until the first has read `slowBytes`, and then all at full speed.
 */
async function readSlowly(sockets: readonly Socket[], slowBytes: number): Promise<void> {
  const readTimer = setInterval(() => {
    for (const socket of sockets) {
      socket.read(Math.min(5_000, socket.readableLength) || 1);
    }
  }, 100);
  await waitUntil(
    'the slow part is read',
    () => sockets[0]!.bytesRead >= slowBytes,
    slowly,
  ).finally(() => clearInterval(readTimer));
  for (const socket of sockets) {
    socket.resume();
  }
}

test('clients that read 50 kB/s stay connected while others wait for memory, and one that reads nothing is closed', () =>
  withScene(async (scene) => {
    await scene.sendLarge('queues', 10);
    const browse = scene.request('GET /v1/queues/backlog/messages');
    const [deaf, ...browsers] = scene.open(3, 'http', browse);
    await untilResponded([deaf!, ...browsers]);
    const devices = scene.open(20, 'mqtt', scene.subscriber);
    await untilResponded(devices);
    const large = { payloadBase64: Buffer.alloc(4_000_000).toString('base64') };
    for (const _ of numbers(2)) {
      await scene.call('/v1/topics/large/messages', { messages: [large] });
    }
    scene.open(20, 'http', browse);
    const readers = [...browsers, ...devices];
    await readSlowly(readers, 1_100_000);
    const hasAll = (socket: Socket) => socket.bytesRead > 8_000_000;
    await waitUntil(
      'the readers have all',
      () => readers.every((one) => hasAll(one) || one.closed),
      slowly,
    );
    assert.equal([browsers.filter(hasAll).length, devices.filter(hasAll).length], [2, 20]);
    await waitUntil('the other client is closed', () => deaf!.resume().closed);
    assert.not(hasAll(deaf!));
  }));

test('a client that reads its responses may pipeline any number of requests, and they keep their order', () =>
  withScene(async (scene) => {
    const send = scene.request('POST /v1/queues/work/messages', '', '{"messages":[{"payload":1}]}');
    const last = scene.request('GET /v1/queues/work', 'connection: close\r\n');
    const [socket] = scene.open(
      1,
      'http',
      anonymous('/healthz').repeat(10_000) + send.repeat(300) + last,
    );
    const responses = await text(socket!);
    assert.is(responses.match(/HTTP\/1.1 20[01] /g)!.length, 10_301);
    assert.match(responses, '"ready":300');
  }));

test.run();
