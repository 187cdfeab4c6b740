import { once } from 'node:events';
import { mkdirSync, renameSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { lacksLinux, testUnless } from '../../../broker/test/rig/test-unless.ts';
import {
  type DatabaseEndpoint,
  locateServer,
  type ServerFiles,
  unknownDiskReasons,
} from './locate-server-disk.ts';

const test = testUnless(lacksLinux('its tables of sockets'));

interface Scene {
  readonly endpoint: Exclude<DatabaseEndpoint, string>;
  readonly files: ServerFiles & { readonly directory: string; readonly socket: string };
}

/** Runs `body` with a connection to a server in this process, and the truth about that server. */
function withServer(body: (scene: Scene) => Promise<void>): Promise<void> {
  const startedAt = Date.now() - 1_000;
  return withTemporaryDirectory(async (directory) => {
    mkdirSync(join(directory, 'store'));
    const socket = join(directory, 'socket');
    const onSocket = await listening(createServer().listen(socket));
    const onPort = await listening(createServer().listen(0, '127.0.0.1'));

    const serverPort = (onPort.address() as AddressInfo).port;
    const client = connect(serverPort, '127.0.0.1');
    await Promise.all([once(onPort, 'connection'), once(client, 'connect')]);

    const ownPort = client.localPort!;
    const files = { directory, subdirectory: 'store', startedAt, clientPort: ownPort, socket };
    try {
      await body({ endpoint: { ownPort, serverPort }, files });
    } finally {
      client.destroy();
      onPort.close();
      onSocket.close();
    }
  });
}

async function listening(server: Server): Promise<Server> {
  await once(server, 'listening');
  return server;
}

const isRemote = { unknown: unknownDiskReasons.isRemote };
const isHidden = { unknown: unknownDiskReasons.isHidden };

test("a server on this machine is found by TCP and by its socket, with its database's directory", () =>
  withServer(async ({ endpoint, files }) => {
    const found = { directory: join(files.directory, 'store'), binaryLog: undefined };
    assert.equal(await locateServer(endpoint, files), found);
    assert.equal(await locateServer(files.socket, { ...files, clientPort: undefined }), found);
  }));

test('a server that sees another client is behind a relay, although its directory is here', () =>
  withServer(async ({ endpoint, files }) => {
    assert.equal(await locateServer(endpoint, { ...files, clientPort: 1 }), isRemote);
    assert.equal(await locateServer(endpoint, { ...files, clientPort: undefined }), isRemote);
    assert.equal(await locateServer(files.socket, files), isRemote);
  }));

test('a connection whose other end is no socket of this machine proves nothing', () =>
  withServer(async ({ endpoint, files }) => {
    assert.equal(await locateServer({ ...endpoint, serverPort: 1 }, files), isRemote);
  }));

test("a directory that has not changed since the server's start is another server's", () =>
  withServer(async ({ endpoint, files }) => {
    const startedAt = Date.now() + 1_000;
    assert.equal(await locateServer(endpoint, { ...files, startedAt }), isHidden);
  }));

test("a directory is another server's if it lacks the database, or the server's socket is missing", () =>
  withServer(async ({ endpoint, files }) => {
    const socket = join(files.directory, 'other');
    assert.equal(await locateServer(endpoint, { ...files, subdirectory: 'other' }), isHidden);
    assert.equal(await locateServer(endpoint, { ...files, socket }), isHidden);
  }));

test('two servers that listen on the same path cannot be told apart', () =>
  withServer(async ({ endpoint, files }) => {
    renameSync(files.socket, `${files.socket}.hidden`);
    const twin = await listening(createServer().listen(files.socket));
    try {
      assert.equal(await locateServer(endpoint, files), isHidden);
    } finally {
      twin.close();
    }
  }));

test.run();
