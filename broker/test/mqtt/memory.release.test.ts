import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { numbers } from './mqtt-node.ts';
import { PacketClient } from './packet-client.ts';

const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];
const megabyte = Buffer.alloc(1_000_000, 'x');
/** A filter with the most levels. */
const deep = (first: string, second: string) =>
  `${first}/${second}${'/a'.repeat(limits.addressLevelsMax - 3)}`;

/** One user's clients and calls. */
class User {
  readonly sockets: Socket[] = [];
  readonly #node: NodeProcess;
  readonly #token: string;

  constructor(node: NodeProcess, token: string) {
    this.#node = node;
    this.#token = token;
  }

  /** Makes a REST call. Returns its status and body as one text. */
  async call(method: string, path: string, body?: object | string, more = {}): Promise<string> {
    const headers = {
      ...more,
      authorization: `Bearer ${this.#token}`,
      ...(body && { 'content-type': 'application/json' }),
    };
    const text = typeof body === 'object' ? JSON.stringify(body) : (body ?? null);
    const response = await fetch(`${this.#node.address}/v1${path}`, {
      method,
      headers,
      body: text,
    });
    return `${response.status} ${await response.text()}`;
  }

  /** Begins a POST, and sends only the given part of its body. */
  post(path: string, length: number, body = ''): Socket {
    const socket = connect(Number(new URL(this.#node.address).port), '127.0.0.1').on(
      'error',
      () => {},
    );
    const headers = `authorization: Bearer ${this.#token}\r\ncontent-type: application/json\r\ncontent-length: ${length}`;
    socket.write(`POST /v1${path} HTTP/1.1\r\nhost: a\r\n${headers}\r\n\r\n${body}`);
    this.sockets.push(socket);
    return socket;
  }

  connect(options: Partial<IConnectPacket> = {}): Promise<PacketClient> {
    const { addresses } = JSON.parse(readFileSync(join(this.#node.data, 'node.json'), 'utf8'));
    const client = new PacketClient(addresses[1]);
    this.sockets.push(client.socket);
    return client.connect({
      username: 'any',
      password: Buffer.from(this.#token),
      keepalive: 0,
      ...options,
    });
  }
}

/**
 * Adds filters in small steps, up to the limit of one client. Returns the reason of the first
 * refusal, if any.
 */
async function addFilters(client: PacketClient, count: number, filterOf: (n: number) => string) {
  for (let first = 0; first < count; first += count / 20) {
    const subscriptions = numbers(count / 20).map((_, n) => ({
      topic: filterOf(first + n),
      qos: 1 as const,
    }));
    client.send({ cmd: 'subscribe', messageId: 1, subscriptions });
    const reason = (await client.take('suback')).properties?.reasonString;
    if (reason !== undefined) {
      return reason;
    }
  }
  return undefined;
}

/** Repeats a step until it reports the budget. */
async function fill(budget: string, step: (round: number) => Promise<unknown>): Promise<void> {
  for (let round = 0; round < 200; round++) {
    if (
      String(await step(round))
        .replaceAll('\\', '')
        .includes(`memory budget "${budget}"`)
    ) {
      return;
    }
  }
  assert.unreachable(`the budget ${budget} was not reached`);
}

async function fillRetained(ana: User): Promise<void> {
  const client = await ana.connect();
  for (const name of numbers(4)) {
    await ana.call('POST', '/topics', { name: `kept${name}` });
  }
  await fill('retained', async (round) => {
    const name = (n: string) => `kept${round % 4}/${round}-${n}${'x'.repeat(1_000)}`;
    client.send(...numbers(1_000).map((n) => client.message(name(n), '1', { retain: true })));
    for (const _ of numbers(999)) {
      await client.take('puback');
    }
    return (await client.take('puback')).properties?.reasonString;
  });
}

/** Opens feeds and subscribers that nobody reads, and publishes more than they may hold. */
async function fillBuffers(ana: User): Promise<void> {
  const sender = await ana.connect();
  for (const n of numbers(20)) {
    const slow = await ana.connect({ properties: { receiveMaximum: 1 } });
    await slow.subscribe('large/#');
    assert.match(await ana.call('GET', `/feed?waitMs=0&filter=large/%23/${n}`), /^200/);
  }
  for (const n of numbers(40)) {
    assert.is(await sender.publish(`large/${Number(n) % 20}`, megabyte), 0);
  }
}

/** Begins large MQTT packets, and finishes none. */
async function fillInput(ana: User): Promise<void> {
  const clients = await Promise.all(numbers(100).map(() => ana.connect()));
  for (const client of clients) {
    client.socket.write(Buffer.concat([Buffer.from('30c0843d', 'hex'), megabyte.subarray(10)]));
  }
  const isRefused = ({ packets }: PacketClient) => JSON.stringify(packets).includes('uploads');
  await waitUntil('a packet is refused', () => clients.some(isRefused), slowly);
  for (const { socket } of clients) {
    socket.destroy();
  }
}

const keyedTopics = numbers(500).map((n) => `keyed${n}`);

/**
 * Sends with long idempotency keys. Each topic of a request takes a key of its own in its
 * partition.
 */
async function sendKeys(ana: User, name: string, rounds: number): Promise<void> {
  const messages = keyedTopics.map((topic) => ({ topic, payload: 0 }));
  const tryOnce = async (key: string) => {
    const headers = { 'idempotency-key': key.padEnd(128, 'k') };
    const response = await ana.call('POST', '/messages', { messages }, headers);
    return !response.includes('The node is overloaded') && response;
  };
  // On a busy machine, the node refuses some sends for lack of CPU time.
  const send = (key: string) => waitUntil('the node takes a send', () => tryOnce(key), slowly);

  for (const round of numbers(rounds)) {
    const responses = await Promise.all(numbers(8).map((n) => send(`${name}-${round}-${n}`)));
    for (const response of responses) {
      assert.match(response, /^20[01]/, response.slice(0, 300));
    }
  }
}

/** Holds leases in several queues, because each has a limit of its own. */
function fillLeases(ana: User): Promise<void> {
  const messages = numbers(500).map(() => ({ payload: 0 }));
  const lease = async (queue: string) => {
    await ana.call('POST', `/queues/${queue}/messages`, { messages });
    const request = { max: 500, waitMs: 0, leaseMs: limits.leaseMsMax, consumer: 'c'.repeat(128) };
    return (await ana.call('POST', `/queues/${queue}/receive`, request)).slice(0, 500);
  };
  return fill('messages', () => Promise.all(numbers(10).map((n) => lease(`leased${n}`))));
}

test('on 256 MB of heap, leases end neither the node nor its restart, and their holder can still send', () =>
  withNodeProcess({ listen }, async (node) => {
    await node.kill('SIGTERM');
    node.environment = { NODE_OPTIONS: '--max-old-space-size=256' };
    await node.restart({ listen: [node.address, listen[1]!] });
    const ana = new User(node, node.token);
    const neighbour = new User(node, node.adminToken);
    for (const name of [...numbers(10).map((n) => `leased${n}`), 'other']) {
      await ana.call('POST', '/queues', { name });
    }
    await fillLeases(ana);
    assert.match(
      await ana.call('POST', '/queues/other/messages', { messages: [{ payload: 'hello' }] }),
      /^201/,
    );
    assert.match(await neighbour.call('POST', '/queues/other/receive', {}), /^200.*hello/);
    await node.kill('SIGTERM');
    await node.restart({ listen: [node.address, listen[1]!] });
    const infos = await Promise.all(numbers(10).map((n) => ana.call('GET', `/queues/leased${n}`)));
    assert.match(infos.join(), /"leased":\d{4}/);
  }));

if (isFullMatrix) {
  test('on 256 MB of heap, the most idempotency keys of 32 partitions refuse no send, also after a restart', () =>
    withNodeProcess({ listen, partitions: 32 }, async (node) => {
      await node.kill('SIGTERM');
      node.environment = { NODE_OPTIONS: '--max-old-space-size=256' };
      await node.restart({ listen: [node.address, listen[1]!] });
      const ana = new User(node, node.token);
      for (const name of keyedTopics) {
        await ana.call('POST', '/topics', { name });
      }
      await sendKeys(ana, 'before', 170);
      await node.kill('SIGTERM');
      await node.restart({ listen: [node.address, listen[1]!] });
      await sendKeys(ana, 'after', 10);
      const retry = { 'idempotency-key': 'before-169-0'.padEnd(128, 'k') };
      const messages = keyedTopics.map((topic) => ({ topic, payload: 0 }));
      assert.is(
        (await ana.call('POST', '/messages', { messages }, retry)).match(/"duplicate":true/g)
          ?.length,
        500,
      );
    }));
}

test('on 512 MB of heap, one user fills every budget, and the node and a neighbour go on', () =>
  withNodeProcess({ listen, partitions: 32 }, async (node) => {
    await node.kill('SIGTERM');
    node.environment = { NODE_OPTIONS: '--max-old-space-size=512' };
    await node.restart({ listen: [node.address, listen[1]!] });
    const ana = new User(node, node.token);
    const neighbour = new User(node, node.adminToken);
    const neighbourWorks = async (name: string) => {
      assert.match(await neighbour.call('POST', '/queues', { name }), /^201/);
      assert.match(
        await neighbour.call('POST', `/queues/${name}/messages`, {
          messages: [{ payload: 'x'.repeat(100_000) }],
        }),
        /^201/,
      );
      assert.match(await neighbour.call('POST', `/queues/${name}/receive`, {}), /^200.*xxx/);
      const device = await neighbour.connect({
        clientId: name,
        properties: { sessionExpiryInterval: 60 },
      });
      assert.equal(
        [
          await device.subscribe(`${name}/a`),
          await device.publish(`${name}/a`, 'on', { retain: true }),
        ],
        [1, 0],
      );
      assert.equal(await device.payloads(1), ['on']);
    };
    try {
      for (const name of keyedTopics) {
        await ana.call('POST', '/topics', { name });
      }
      await fillRetained(ana);
      await fillBuffers(ana);
      await fillInput(ana);
      await neighbourWorks('first');
      await fill('definitions', async (round) => {
        const client = await ana.connect({
          clientId: `stored${round}`,
          properties: { sessionExpiryInterval: 3_600 },
        });
        return addFilters(client, limits.sessionFiltersMax, (n) => deep('+', `${round}-${n}`));
      });
      await fill('definitions', (n) =>
        ana.call('PUT', `/subscriptions/s${n}`, { filter: deep('+', `s${n}`) }),
      );
      await fill('connections', async (round) =>
        addFilters(await ana.connect(), 10_000, (n) => deep('clean', `${round}-${n}`)),
      );
      await fill('connections', async () => (await ana.connect()).connack.properties?.reasonString);
      await fill('connections', () => ana.call('POST', '/queues/first/receive', { waitMs: 0 }));
      await sendKeys(ana, 'key', 10);
      const objects = (count: number) => `[${'{},'.repeat(count)}0]`;
      assert.match(await ana.call('POST', '/queues', objects(5_000_000)), /^413.*has memory for/);
      assert.match(await ana.call('POST', '/queues', objects(800_000)), /^400/);
      const uploads = numbers(20).map(() =>
        ana.post('/queues/first/messages', limits.bodyBytesMax),
      );
      const isRefused = (socket: Socket) => String(socket.read() ?? '').includes('uploads');
      await waitUntil('an upload is refused', () => uploads.some(isRefused), slowly);
      await neighbourWorks('second');
    } finally {
      for (const socket of [...ana.sockets, ...neighbour.sockets]) {
        socket.destroy();
      }
    }
  }));

test.run();
