import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttps } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import { ScriptedSockets } from '../test/scripted-sockets.ts';
import { AdaptiveTimeoutConnectors } from './adaptive-timeout-connectors.ts';
import { upgradeToWebSocket } from './websocket-upgrade.ts';

/** Resolves with `granted`, or with the message of the error. */
const outcomeOf = (url: URL, options: object, token: string) =>
  upgradeToWebSocket(url, new AdaptiveTimeoutConnectors(options), token).then(
    (socket) => socket.destroy() ?? 'granted',
    (error) => error.message,
  );

function grantOf(request: string): string {
  const key = /sec-websocket-key: (.*)/.exec(request)![1];
  const accept = createHash('sha1')
    .update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
    .digest('base64');
  const headers = `Upgrade: WebSocket\r\nConnection: keep-alive, Upgrade\r\nSec-WebSocket-Accept: ${accept}`;
  return `HTTP/1.1 101 Switching Protocols\r\n${headers}\r\nSec-WebSocket-Protocol: ${callSocket.framesProtocol}\r\n\r\n`;
}

test('an upgrade counts only if its response is what RFC 6455 demands', async () => {
  let change: readonly [string, string] = ['', ''];
  const server = createServer((socket) => {
    socket
      .on('error', () => {})
      .once('data', (request) => socket.write(grantOf(String(request)).replace(...change)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/socket`);
  const wrongs = [
    ['101', '200'],
    ['Upgrade: WebSocket', 'Upgrade: h2c'],
    [', Upgrade', ''],
    ['Accept: ', 'Accept: x'],
    [callSocket.framesProtocol, 'chasqui.calls.9'],
    ['\r\n\r\n', '\r\nSec-WebSocket-Extensions: permessage-deflate\r\n\r\n'],
    ['\r\n\r\n', 'x'.repeat(20_000)],
  ] as const;
  try {
    assert.is(await outcomeOf(url, {}, 't'), 'granted');
    assert.match(await outcomeOf(url, {}, 't\r\nx: y'), 'cannot hold this token');
    for (change of wrongs) {
      assert.match(await outcomeOf(url, {}, 't'), 'not granted', change[0]);
    }
  } finally {
    server.close();
  }
});

test('a socket over TLS needs a known CA and the correct host name', () =>
  withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({
      directory,
      nodes: ['n'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const { cert, key } = made.nodes.get('n')!;
    const sockets = new ScriptedSockets(() => ({}));
    const server = createHttps({ cert: readFileSync(cert), key: readFileSync(key) });
    server.on('upgrade', (request, socket) => sockets.accept(request, socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const urlOf = (host: string) =>
      new URL(`https://${host}:${(server.address() as AddressInfo).port}/v1/socket`);
    const ca = readFileSync(made.ca, 'utf8');
    try {
      const socket = await upgradeToWebSocket(
        urlOf('127.0.0.1'),
        new AdaptiveTimeoutConnectors({ ca }),
        't',
      );
      await waitUntil('the echo is read', () => socket.receivedCount > 1);
      assert.ok(socket.isUsable);
      socket.destroy();
      assert.match(await outcomeOf(urlOf('127.0.0.1'), {}, 't'), /unable to verify|self-signed/);
      assert.match(await outcomeOf(urlOf('localhost'), { ca }, 't'), 'altnames');
    } finally {
      server.close();
    }
  }));

test.run();
