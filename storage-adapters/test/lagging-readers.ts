import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import type { DatabaseRig } from '../../broker/test/rig/databases/database-nodes.ts';
import { type FaultProxy, withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { backUpServer } from '../backups/back-up-server.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { serverOf } from '../open-storage.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { openErrorOf, withStore } from './with-store.ts';

/** The parts of these tests that differ between servers. */
export interface ReaderTraits {
  withServer(body: (server: DatabaseRig) => Promise<void>): Promise<void>;
  /** Turns a URL into that of an administrator, whom a read-only server may let write. */
  asAdministrator(url: string): string;
  /**
   * The ways to start a stopped server so that it is no primary, by the words of the refusal. An
   * administrator can still write after the first. The last makes a known replica.
   */
  readonly starts: Readonly<Record<string, (reader: DatabaseRig) => Promise<void>>>;
}

interface Scene {
  readonly adapter: StorageAdapter;
  /** The store's address. It leads to the primary. */
  readonly proxy: FaultProxy;
  readonly database: string;
  readonly primary: DatabaseRig;
  /** A stopped server. Its copy of the store has only the first of the two entries. */
  readonly reader: DatabaseRig;
}

const addressOf = ({ port }: DatabaseRig) => new URL(`http://127.0.0.1:${port}`);
const append = (adapter: StorageAdapter, from: number) =>
  adapter.append([sampleBatch({ partition: 1, from })]);
const lossesIn = (server: DatabaseRig, database: string) =>
  server.ask(database, 'select reason from seen_loss');

function backUp(server: DatabaseRig, database: string): Promise<string | undefined> {
  const options = { signal: new AbortController().signal, onProgress() {} };
  return withTemporaryDirectory((directory) =>
    backUpServer(serverOf(server.url(database)), join(directory, 'backup.db'), options),
  );
}

/** Registers the tests for an address that sometimes leads to a reader, as Amazon Aurora's does. */
export function registerLaggingReaders(
  test: RegisterTest,
  server: () => Promise<DatabaseRig>,
  traits: ReaderTraits,
): void {
  test('a server that is no primary proves no loss, serves no read and gives no complete backup', () =>
    withLaggingReader(server, traits, async ({ adapter, proxy, database, primary, reader }) => {
      const backups: (string | undefined)[] = [];
      let end = 2;
      for (const [says, start] of Object.entries(traits.starts)) {
        await start(reader);

        // The writer reconnects to the primary, after one attempt that reaches the reader.
        proxy.nextTargets = [addressOf(reader)];
        proxy.cutAll();
        await append(adapter, end++);

        proxy.nextTargets = [addressOf(reader)];
        const connectionsBefore = proxy.connections;
        await waitUntil('a second reading session is opened', async () => {
          const rows = await adapter.read(1, 0, 99, unlimited).catch(String);
          return rows.length !== end || proxy.connections >= connectionsBefore + 2;
        });

        await append(adapter, end++);
        assert.is((await adapter.read(1, 0, 99, unlimited)).length, end, says);
        const refusal = await openErrorOf(reader.url(database), { readOnly: true });
        assert.equal(await lossesIn(primary, database), [], says);
        assert.match(refusal, says);
        backups.push(await backUp(reader, database).catch(() => 'refused'));
        await reader.process.stop();
      }

      assert.is(backups.pop(), 'refused');
      for (const warning of backups) {
        assert.match(warning!, 'may lack confirmed messages');
      }
    }));

  test('a loss is recorded on the primary, also if the next connection reaches a reader', () =>
    withLaggingReader(server, traits, async ({ adapter, proxy, database, primary, reader }) => {
      await Object.values(traits.starts)[0]!(reader);
      await primary.ask(database, 'update node set last_write = last_write - 1');
      proxy.nextTargets = [addressOf(primary), addressOf(reader)];
      proxy.cutAll();

      assert.match(await append(adapter, 2).then(String, String), 'has lost the last 1 writes');
      assert.is((await lossesIn(primary, database)).length, 1);
      assert.equal(await lossesIn(reader, database), []);
    }));
}

async function withLaggingReader(
  server: () => Promise<DatabaseRig>,
  { withServer, asAdministrator }: ReaderTraits,
  body: (scene: Scene) => Promise<void>,
): Promise<void> {
  const primary = await server();
  const database = await primary.createDatabase();

  await withServer((reader) =>
    withProxy(addressOf(primary).href, (proxy) => {
      const url = asAdministrator(primary.url(database, new URL(proxy.address).host));
      return withStore(url, async (adapter) => {
        await append(adapter, 0);
        await Promise.all([primary.process.stop(), reader.process.stop()]);
        rmSync(reader.data, { recursive: true });
        execFileSync('cp', ['-a', primary.data, reader.data]);
        await primary.process.start();

        await append(adapter, 1);
        await body({ adapter, proxy, database, primary, reader });
      });
    }),
  );
}
