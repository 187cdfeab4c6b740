import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { TLSSocket } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { openErrorOf } from '../../test/with-store.ts';

/** A message of PostgreSQL's protocol that asks for a kind of login. */
function askFor(kind: number, rest = ''): Buffer {
  const message = Buffer.from(`R........${rest}`);
  message.writeInt32BE(message.length - 1, 1);
  message.writeInt32BE(kind, 5);
  return message;
}

const readyForQuery = Buffer.from('Z\0\0\0\x05I');
const unboundLogins = {
  'no password': Buffer.concat([askFor(0), readyForQuery]),
  'a plain password': askFor(3),
  MD5: askFor(5, 'salt'),
  'SCRAM without binding': askFor(10, 'SCRAM-SHA-256\0\0'),
};

/** Opens a store on a mock server that offers `login`. Returns the error and the reply. */
function tryLogin(login: Buffer): Promise<{ message: string; reply: string }> {
  return withTemporaryDirectory(async (directory) => {
    const files = makeDevCertificates({ directory, nodes: ['db'], now: Date.now() }).nodes.get(
      'db',
    )!;
    const tls = { isServer: true, cert: readFileSync(files.cert), key: readFileSync(files.key) };
    const closed = Promise.withResolvers<void>();
    let reply = '';

    await using server = createServer(async (plain) => {
      await once(plain, 'data');
      plain.write('S');
      const socket = new TLSSocket(plain, tls).on('error', () => {}).on('close', closed.resolve);
      await once(socket, 'data');
      socket.on('data', (data) => {
        reply += data;
        socket.destroy();
      });
      socket.write(login);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');

    const { port } = server.address() as AddressInfo;
    const message = await openErrorOf(`postgres://a:b@127.0.0.1:${port}/x?channel_binding=require`);
    await closed.promise;
    return { message, reply };
  });
}

for (const [name, login] of Object.entries(unboundLogins)) {
  test(`channel_binding=require refuses a login with ${name}, and sends no password`, async () => {
    const { message, reply } = await tryLogin(login);
    assert.match(message, 'offers no login with channel binding');
    assert.is(reply, '');
  });
}

test('channel_binding=require is refused for MySQL before it connects', async () => {
  const message = await openErrorOf('mysql://a:b@localhost/x?socket=/none&channel_binding=require');
  assert.match(message, 'only PostgreSQL has channel binding');
});

test.run();
