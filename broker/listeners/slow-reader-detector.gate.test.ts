import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { connect as connectSecurely, createServer as createSecureServer } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../test/rig/wait-until.ts';
import { bytesTakenByOs, readStallTimeoutMs, SlowReaderDetector } from './slow-reader-detector.ts';

/** TLS with a shared key needs no certificate. */
const sharedKey = { psk: Buffer.alloc(32, 1), identity: 'test' };
const tls = { ciphers: 'PSK+HIGH', maxVersion: 'TLSv1.2' } as const;
const host = '127.0.0.1';

const ways = {
  plain: {
    event: 'connection',
    serve: () => createServer(),
    open: (port: number) => connect(port, host),
  },
  TLS: {
    event: 'secureConnection',
    serve: () => createSecureServer({ ...tls, pskCallback: () => sharedKey.psk }),
    open: (port: number) =>
      connectSecurely({
        ...tls,
        host,
        port,
        pskCallback: () => sharedKey,
        checkServerIdentity: () => undefined,
      }),
  },
};

for (const [name, { event, serve, open }] of Object.entries(ways)) {
  test(`a ${name} client that reads a part of one large write is not stalled, and one that stops is`, async () => {
    await using server = serve().listen(0, host);
    await once(server, 'listening');
    const client = open((server.address() as AddressInfo).port);
    const [socket] = (await once(server, event)) as [Socket];
    try {
      socket.on('error', () => {}).write(Buffer.alloc(100_000_000));
      const progress = new SlowReaderDetector(socket);
      let now = 0;
      const isStalledLater = () => {
        now += readStallTimeoutMs;
        return progress.isStalled(now, true);
      };
      await waitUntil('the buffers are full', isStalledLater);
      const before = bytesTakenByOs(socket);
      await waitUntil('the client has read a part', () => {
        client.read(1_000_000);
        return bytesTakenByOs(socket) > before;
      });
      assert.ok(socket.writableLength > 0, 'the write has not ended');
      assert.not(isStalledLater());
    } finally {
      client.destroy();
      socket.destroy();
    }
  });
}

test.run();
