import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connectAsync, type IClientOptions } from 'mqtt';
import codec from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WebSocket } from 'ws';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { SharedServer } from '../rig/databases/shared-server.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { ana, type MqttNode, numbers, withMqttNode } from './mqtt-node.ts';

const schemes = ['mqtt', 'mqtts', 'ws', 'wss'];

const server = new SharedServer<{ node: MqttNode; ca: Buffer }>((body) =>
  withTemporaryDirectory((directory) => {
    const { ca, nodes } = makeDevCertificates({
      directory,
      nodes: ['n1'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const listen = ['http', ...schemes].map((scheme) => `${scheme}://127.0.0.1:0`);
    const settings = {
      listen,
      tls: { ...nodes.get('n1')!, ca },
      trustedProxies: ['127.0.0.0/8'],
      mqttAnonymousUser: 'ana',
      mqttAnonymousOrigins: ['https://friend.test'],
    };
    return withMqttNode(settings, (node) => body({ node, ca: readFileSync(ca) }));
  }),
);
test.after(() => server.end());

async function connect(scheme: string, options: IClientOptions) {
  const { node, ca } = await server.get();
  return connectAsync(
    node.url(scheme),
    { ca, reconnectPeriod: 0, connectTimeout: patienceMs, ...options },
    false,
  );
}

async function openWebSocket(): Promise<WebSocket> {
  const socket = new WebSocket(`${(await server.get()).node.url('ws')}/mqtt`, [
    'other',
    'mqttv3.1',
  ]);
  await once(socket, 'open');
  return socket;
}

for (const [index, scheme] of schemes.entries()) {
  test(`mqtt.js sends and gets a burst of QoS 2 messages and a large one over ${scheme}`, async () => {
    const client = await connect(scheme, {
      ...ana,
      protocolVersion: index % 2 ? 4 : 5,
      clientId: scheme,
      clean: index < 2,
    });
    const sent = [...numbers(300), 'x'.repeat(2 ** 20)];
    const got: string[] = [];
    client.on('message', (_, payload) => got.push(payload.toString()));
    await client.subscribeAsync(`over/${scheme}`, { qos: 2 });
    await Promise.all(
      sent.map((payload) => client.publishAsync(`over/${scheme}`, payload, { qos: 2 })),
    );
    await waitUntil('all have arrived', () => got.length >= sent.length);
    assert.ok(got.join() === sent.join());
    await client.endAsync();
  });
}

test('a web page needs a password, unless its origin is allowed', async () => {
  const codeFor = (origin: string, options: IClientOptions = {}) =>
    connect('ws', { ...options, wsOptions: { origin } }).then(
      (client) => client.endAsync().then(() => 0),
      (error) => error.code,
    );
  const own = (await server.get()).node.url('ws').replace('ws', 'http');
  assert.equal(
    [
      await codeFor('https://other.test'),
      await codeFor('https://other.test', ana),
      await codeFor('https://friend.test'),
      await codeFor(own),
    ],
    [5, 0, 0, 0],
  );
});

test("behind a trusted proxy, a client's address is the one that the proxy adds", async () => {
  const client = await connect('ws', {
    clientId: 'proxied',
    wsOptions: { headers: { 'x-forwarded-for': '192.0.2.1, 192.0.2.7' } },
  });
  assert.match(
    (await server.get()).node.router.clients.local!.get('ana', 'proxied')!.from,
    '192.0.2.7:',
  );
  await client.endAsync();
});

test('a packet may span WebSocket frames, and a text frame closes the connection', async () => {
  const socket = await openWebSocket();
  assert.is(socket.protocol, 'mqttv3.1');
  for (const byte of codec.generate({ cmd: 'connect', clientId: 'frames' })) {
    socket.send(Buffer.of(byte));
  }
  assert.is((await once(socket, 'message'))[0].toString('hex'), '20020000');
  socket.send('0');
  await once(socket, 'close');
});

test('an endless WebSocket message before CONNECT is cut off', async () => {
  const socket = await openWebSocket();
  socket.send(Buffer.alloc(200_000), { fin: false });
  await once(socket, 'close');
  assert.is(
    await (await server.get()).node.metric('connections_closed_total{reason="packetTooLarge"}'),
    1,
  );
});

test.run();
