import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withProxiedStore, withStore } from './with-store.ts';

const append = (adapter: StorageAdapter, from = 0) =>
  adapter.append([sampleBatch({ partition: 1, from })]);

/** A text from the request of each step of a start, on all servers. */
const stepsOfStart = { login: 'chasqui', settings: '_timeout', migration: 'create table' };

/** Registers the tests for a connection that stays open, but gets no more responses. */
export function registerUnresponsive(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a start goes on after a connection went silent in its login, its settings or a migration', async () => {
    const starts = Object.entries(stepsOfStart).map(async ([step, text]) => {
      const { rig, database } = await emptyDatabase(server);
      await withProxy(`http://127.0.0.1:${rig.port}`, async (proxy) => {
        const url = rig.url(database, new URL(proxy.address).host);
        proxy.silenceAt(text);
        await withStore(url, append, { waitsAtStart: true });
        assert.ok(proxy.hasMatched, step);
      });
    });
    await Promise.all(starts);
  });

  test('a connection that goes silent is replaced, although its session still has the lock', () =>
    withProxiedStore(server, async (adapter, proxy) => {
      await append(adapter, 0);
      proxy.hidesCloses = true;
      proxy.silenceAt('commit');
      await append(adapter, 1);
      assert.is((await adapter.readState(1))?.end, 2);
    }));

  test('a reading session that goes silent is no outage, and delays neither writes nor stats', async () => {
    const outages: string[] = [];
    const onOutage = (reason: string) => outages.push(reason);
    await withProxiedStore(
      server,
      async (adapter, proxy) => {
        await append(adapter, 0);
        const before = proxy.connections;
        await adapter.stats();
        // A second reading session is opened only when the first is ready.
        await waitUntil('a reading session is open', async () => {
          const first = adapter.readState(1);
          await new Promise(setImmediate);
          await Promise.all([first, adapter.readState(1)]);
          return proxy.connections >= before + 2;
        });

        proxy.silenceAt('"bytes"');
        const stats = adapter.stats();
        const read = adapter.read(1, 0, 1, unlimited); // It shares the silent transaction.
        const others = Promise.all([stats, append(adapter, 1)]).then(() => 'others');
        assert.is(await Promise.race([read, others]), 'others');
        assert.is((await read).length, 1);
      },
      { onOutage },
    );
    assert.equal(outages, []);
  });
}
