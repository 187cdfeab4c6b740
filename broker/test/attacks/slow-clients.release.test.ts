import { connect, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { longPatienceMs, waitUntil } from '../rig/wait-until.ts';
import { withNode } from '../rig/with-node.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { noneAccepted } from './none-accepted.ts';
import { rawExchange } from './raw-exchange.ts';

const eachKind = 40;

interface SlowClient {
  readonly socket: Socket;
  said: string;
  isCutOff: boolean;
}

/** Sends a request a few bytes at a time, until the node closes the connection. */
function begin({ address }: NodeProcess, head: string, more: string): SlowClient {
  const { hostname, port } = new URL(address);
  const socket = connect({ host: hostname, port: Number(port) });
  const client: SlowClient = { socket, said: '', isCutOff: false };
  socket.write(head);
  const timer = setInterval(() => socket.write(more), 500);
  socket.on('data', (bytes) => {
    client.said += bytes;
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    clearInterval(timer);
    client.isCutOff = true;
  });
  return client;
}

const requestHead = ({ token }: NodeProcess): string[] => [
  'POST /v1/queues/q/messages HTTP/1.1',
  'Host: a',
  `Authorization: Bearer ${token}`,
  'Content-Type: application/json',
];

/** Sends chunks until the node refuses more. Returns the status of the response. */
function pour(node: NodeProcess, chunk: string): Promise<number> {
  const head = [...requestHead(node), 'Transfer-Encoding: chunked', '', ''].join('\r\n');
  const { hostname, port } = new URL(node.address);
  const socket = connect({ host: hostname, port: Number(port) });
  let said = '';
  const more = (): void => {
    while (socket.writable && socket.write(chunk)) {}
  };
  return new Promise((resolve) => {
    socket.on('data', (bytes) => {
      said += bytes;
    });
    socket.on('error', () => {});
    socket.on('close', () => resolve(Number(said.slice(9, 12))));
    socket.on('drain', more);
    socket.write(head);
    more();
  });
}

/** Sends bodies that exceed their declared length or the limit. */
async function refusesTooMuch(node: NodeProcess): Promise<void> {
  const headers = { authorization: `Bearer ${node.token}`, 'content-type': 'application/json' };
  await fetch(`${node.address}/v1/queues`, { method: 'POST', headers, body: '{"name":"q"}' });
  const bomb = gzipSync(Buffer.alloc(64 * 1024 * 1024, ' '));
  const url = `${node.address}/v1/queues/q/messages`;
  const send = async (body: Uint8Array, encoding?: string): Promise<number> => {
    const more = encoding === undefined ? {} : { 'content-encoding': encoding };
    const request = { method: 'POST', headers: { ...headers, ...more }, body };
    // A connection that is closed while the body is still written is a refusal, too.
    return fetch(url, request).then(
      ({ status }) => status,
      () => 413,
    );
  };
  const manyHeaders = `GET /healthz HTTP/1.1\r\nHost: a\r\n${'X: y\r\n'.repeat(10_000)}\r\n`;
  const attacks: Readonly<Record<string, () => Promise<number>>> = {
    ...Object.fromEntries(
      ['gzip', 'deflate', 'br', 'gzip, gzip', 'x-gzip', 'zstd'].map((name) => [
        name,
        () => send(bomb, name),
      ]),
    ),
    'a byte more than any body': () => send(Buffer.alloc(limits.bodyBytesMax + 1, ' ')),
    'chunks as fast as they go': () => pour(node, `10000\r\n${' '.repeat(65_536)}\r\n`),
    'ten thousand headers': async () =>
      Number((await rawExchange(node.address, manyHeaders)).slice(9, 12)),
  };
  await noneAccepted(
    'bodies and headers that are too large',
    Object.entries(attacks).map(([name, attack]) => ({
      name,
      isAccepted: async () => (await attack()) < 400,
    })),
  );
}

test('an endless or oversized request is cut off while other clients are served', () =>
  withNodeProcess({}, async (node) => {
    const post = `${requestHead(node).join('\r\n')}\r\n`;
    const kinds = {
      'headers a line at a time': ['GET /healthz HTTP/1.1\r\nHost: a\r\n', 'X: y\r\n'],
      'a body a byte at a time': [`${post}Content-Length: 1000000\r\n\r\n`, ' '],
      'chunks without end': [`${post}Transfer-Encoding: chunked\r\n\r\n`, '1\r\n \r\n'],
      'a log-in a byte at a time': [
        'POST /v1/sessions HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 1000\r\n\r\n',
        ' ',
      ],
    } as const;
    const clients = Object.entries(kinds).flatMap(([name, [head, more]]) =>
      Array.from({ length: eachKind }, () => ({ name, client: begin(node, head, more) })),
    );
    const headers = { authorization: `Bearer ${node.token}` };
    for (let n = 0; n < 50; n++) {
      assert.is((await fetch(`${node.address}/v1/me`, { headers })).status, 200);
    }
    await refusesTooMuch(node);
    await waitUntil('all are cut off', () => clients.every(({ client }) => client.isCutOff), {
      deadlineMs: longPatienceMs,
    });
    await noneAccepted(
      'requests that never ended',
      clients.map(({ name, client }) => ({
        name,
        isAccepted: async () => !/^HTTP\/1\.1 4\d\d /.test(client.said),
      })),
    );
  }));

test('a client that never starts or never finishes the TLS handshake is cut off', () =>
  withTemporaryDirectory((directory) => {
    const made = makeDevCertificates({ directory, nodes: ['n1'], now: Date.now() });
    const tls = { ca: made.ca, ...made.nodes.get('n1')! };
    return withNode(
      { listen: ['http://127.0.0.1:0', 'https://127.0.0.1:0'], tls },
      async ({ running }) => {
        const port = Number(new URL(running.addresses[1]!).port);
        const strangers = ['', '\x16\x03\x01\x02'].flatMap((greeting) =>
          Array.from({ length: eachKind }, () => {
            const socket = connect({ host: '127.0.0.1', port }).on('error', () => {});
            socket.resume().write(greeting, 'latin1');
            return socket;
          }),
        );
        const cutOff = waitUntil('all are cut off', () => strangers.every(({ closed }) => closed));
        await cutOff.catch(() => {});
        await noneAccepted(
          'connections without TLS that stay',
          strangers.map(({ closed }, index) => ({
            name: `stranger ${index}`,
            isAccepted: async () => !closed,
          })),
        );
      },
    );
  }));

test.run();
