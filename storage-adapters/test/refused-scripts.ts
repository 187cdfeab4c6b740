import * as assert from 'uvu/assert';
import {
  refusals,
  withSingleStatements,
} from '../../broker/test/rig/databases/with-single-statements.ts';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { sampleRows, unlimited } from '../conformance/sample-rows.ts';
import { assertCode, type RegisterTest } from '../conformance/suite-harness.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { appendToTwo, weakDurability } from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

const assertEntries = async (adapter: StorageAdapter, count: number) =>
  assert.equal(
    await adapter.read(2, 0, 1e9, unlimited),
    sampleRows({ partition: 2, from: 0, count }),
  );

/** Registers the tests for a proxy that refuses the multi-statement queries of MySQL. */
export function registerRefusedScripts(
  test: RegisterTest,
  server: () => Promise<TestServer>,
): void {
  for (const refusal of refusals) {
    test(`behind a proxy that ${refusal}, a store works, and commits nothing without its lock`, async () => {
      const { rig, database, url } = await emptyDatabase(server);
      await withSingleStatements(rig.port, refusal, (host) => {
        const use = async (adapter: StorageAdapter) => {
          await appendToTwo(adapter, 0);
          await rig.endSessions(database);
          await appendToTwo(adapter, 1);
          await assertEntries(adapter, 2);

          await rig.ask(database, 'update node set boot_sequence = boot_sequence + 1');
          await assertCode(appendToTwo(adapter, 2), 'unavailable');
        };
        return withStore(rig.url(database, host), use, weakDurability);
      });

      await withStore(url, (adapter) => assertEntries(adapter, 2), weakDurability);
    });
  }

  test('without scripts, a cancelled `start transaction` and a lost response leave each write done once', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withSingleStatements(rig.port, 'responds with an error', (host) =>
      withProxy(`http://${host}`, (proxy) => {
        const use = async (adapter: StorageAdapter) => {
          let end = 0;
          proxy.replaceOnce('start transaction read write', 'kill query connection_id()');
          await appendToTwo(adapter, end++);
          assert.ok(proxy.hasMatched);

          for (let responses = 1; responses <= 8; responses++) {
            const before = proxy.connections;
            proxy.cutAfter(responses);
            while (proxy.connections === before) {
              await appendToTwo(adapter, end++);
            }
          }
          await assertEntries(adapter, end);
        };
        return withStore(rig.url(database, new URL(proxy.address).host), use, weakDurability);
      }),
    );
  });
}
