import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { yieldToNewConnections } from './yield-to-new-connections.ts';

/**
 * Opens `count` connections at once. Returns how many are accepted before the waiting work runs.
 */
async function acceptedFirst(count: number): Promise<number> {
  let accepted = 0;
  await using server = createServer((socket) => {
    accepted += 1;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const { port } = server.address() as AddressInfo;
  for (let index = 0; index < count; index++) {
    connect(port, '127.0.0.1').on('error', () => {});
  }
  await once(server, 'connection');
  return await new Promise((resolve) => {
    yieldToNewConnections(() => resolve(accepted));
  });
}

test('waiting connections are accepted before further work', async () => {
  assert.is(await acceptedFirst(10), 10);
});

test('a storm of connections does not stop the work', async () => {
  assert.ok((await acceptedFirst(100)) < 100);
});

test.run();
