import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect as connectSocket } from 'node:net';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../broker/main.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings, withNode } from '../../broker/test/rig/with-node.ts';
import { registerStoreTests } from '../../storage-adapters/conformance/register-with-uvu.ts';
import type { StorageAdapter } from '../../storage-adapters/storage-adapter.ts';
import { connect } from '../../tui/client/client.ts';

/** One set of the example plugins. */
interface Plugins {
  /** Returns the path of a plugin. */
  readonly fileOf: (name: 'custom-store' | 'custom-listener') => string;
  readonly LogStore: new (directory: string) => StorageAdapter;
}

/** Registers the tests of the example plugins, including the store conformance suite. */
export function testPlugins(title: string, { fileOf, LogStore }: Plugins): void {
  testStore(title, LogStore);

  test(`${title}: a node with a custom store keeps its data over a restart`, () =>
    withTemporaryDirectory(async (directory) => {
      const settings = testNodeSettings(join(directory, 'data'), {
        plugins: [copyInto(directory, fileOf('custom-store'))],
        store: `log:${join(directory, 'log')}`,
      });
      let token = '';
      for (const round of [1, 2]) {
        const node = await startNode(settings);
        try {
          const [nodes] = node.addresses as [string];
          await using stranger = await connect({ nodes });
          if (round === 1) {
            await stranger.users.register({ username: 'ada', password: 'correct horse' });
          }
          token ||= (await stranger.sessions.logIn({ username: 'ada', password: 'correct horse' }))
            .accessToken;
          await using client = await connect({ nodes, token });
          if (round === 1) {
            await client.queues.create({ name: 'orders' });
          }
          await client.queue('orders').send({ payload: round });
          assert.is((await client.queues.info('orders')).counts.ready, round);
        } finally {
          await node.close();
        }
      }
    }));

  test(`${title}: a custom protocol shares its queues with REST`, () =>
    withTemporaryDirectory((directory) =>
      withNode(
        {
          plugins: [copyInto(directory, fileOf('custom-listener'))],
          listen: ['http://127.0.0.1:0', 'lines://127.0.0.1:0'],
        },
        async ({ address, running, token }) => {
          await using client = await connect({ nodes: address, token });
          await client.queues.create({ name: 'orders', shared: true });
          await client.users.register({ username: 'eve', password: 'correct horse' });
          const socket = connectSocket(Number(new URL(running.addresses[1]!).port), '127.0.0.1');
          const lines = createInterface({ input: socket });
          const ask = async (line: string): Promise<string> => {
            socket.write(`${line}\n`);
            return (await once(lines, 'line'))[0];
          };
          assert.is(await ask('put orders hello'), 'invalid_token');
          assert.is(await ask('login eve wrong'), 'invalid_credentials');
          assert.is(await ask('login eve correct horse'), 'ok');
          assert.match(await ask('put orders hello there'), /^ok \d+-\d+$/);
          assert.is((await client.queues.info('orders')).counts.ready, 1);
          const [lease, ...text] = (await ask('get orders')).split(' ');
          assert.equal(text, ['hello', 'there']);
          assert.is(await ask(`ack orders ${lease}`), 'ok');
          assert.is(await ask(`ack orders ${lease}`), 'stale_lease');
          assert.is(await ask('get nowhere'), 'queue_not_found');
          socket.end();
        },
      ),
    ));
}

function testStore(title: string, LogStore: Plugins['LogStore']): void {
  registerStoreTests({
    name: `${title}: custom store`,
    findsDamage: 'at the start',
    open: (body) =>
      withTemporaryDirectory((directory) =>
        body({
          createAdapter: () => new LogStore(directory),
          async flipBit(bytes) {
            const path = join(directory, 'changes.log');
            const log = readFileSync(path);
            const at = log.indexOf(bytes);
            log[at + (bytes.length >> 1)]! ^= 4;
            writeFileSync(path, log);
            return at < 0 ? 0 : 1;
          },
        }),
      ),
  });
}

/** Copies a plugin out of the clone, to a directory where nothing is installed. */
function copyInto(directory: string, file: string): string {
  const copy = join(directory, basename(file));
  copyFileSync(file, copy);
  return copy;
}
