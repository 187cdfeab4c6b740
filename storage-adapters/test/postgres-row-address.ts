import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { appendToTwo, countIn, weakDurability } from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withProxiedStore, withStore } from './with-store.ts';

/** Registers the tests of the `ctid` with which a guard finds its row on PostgreSQL. */
export function registerRowAddress(test: RegisterTest, server: () => Promise<TestServer>): void {
  test("commits do not search the versions of the node's row", async () => {
    const { rig, database, url } = await emptyDatabase(server);
    const commits = 200;
    const use = async (adapter: StorageAdapter) => {
      for (let from = 0; from < commits; from++) {
        await appendToTwo(adapter, from);
      }
    };
    await withStore(url, use, weakDurability);

    // A session reports its statistics when it ends.
    const statistic = (column: string) =>
      countIn(rig, database, `select ${column} from pg_stat_user_tables where relname = 'node'`);
    await waitUntil('all are counted', async () => (await statistic('n_tup_upd')) >= commits);
    const searches = await statistic('idx_scan + seq_scan');
    assert.ok(searches < 30, `${searches} searches`);
  });

  test("a write is stored once after the node's row has moved", async () => {
    const { rig, database, url } = await emptyDatabase(server);
    const use = async (adapter: StorageAdapter) => {
      const moves = [
        () => rig.ask(database, 'vacuum full node'),
        () => rig.ask(database, 'update node set id = id'),
        () => adapter.renewStorageId(),
      ];
      for (const [from, move] of moves.entries()) {
        await move();
        await appendToTwo(adapter, from);
      }
      assert.is((await adapter.read(2, 0, 9, unlimited)).length, moves.length);
    };
    await withStore(url, use, weakDurability);
  });

  test('a `commit` that the server turns into a rollback confirms nothing, and is repeated', () =>
    withProxiedStore(
      server,
      async (adapter, proxy) => {
        proxy.replaceOnce('commit\0', 'abort \0');
        await appendToTwo(adapter, 0);
        assert.ok(proxy.hasMatched);
        assert.is((await adapter.read(2, 0, 9, unlimited)).length, 1);
      },
      weakDurability,
    ));
}
