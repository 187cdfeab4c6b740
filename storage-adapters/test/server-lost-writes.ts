import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { sampleBatch } from '../conformance/sample-rows.ts';
import { assertCode, type RegisterTest } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';
import type { StorageAdapter, StorageError } from '../storage-adapter.ts';
import { countIn } from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

const append = (adapter: StorageAdapter, from: number, partition = 1) =>
  adapter.append([sampleBatch({ partition, from })]);

const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => assert.unreachable('the call succeeded') as never,
    (error: StorageError) => error,
  );

/** Opens the store once, and returns the loss that it reports. */
async function lossIn(url: string, { forgets = false } = {}) {
  const adapter = openStorage(url);
  const { loss } = await adapter.open();
  if (forgets) {
    await adapter.forgetLoss!();
  }
  await adapter.close();
  return loss;
}

const loseLastWrite = 'update node set last_write = last_write - 1';
const loseLastStart = 'delete from boots; update node set boot_sequence = boot_sequence - 1';

/** Registers the tests for a database server that comes back without confirmed writes. */
export function registerLosses(test: RegisterTest, server: () => Promise<TestServer>): void {
  const mishaps = [
    { what: 'its last write', sql: loseLastWrite, says: 'the last 1 writes that it had confirmed' },
    { what: 'its start', sql: loseLastStart, says: 'the start of this node' },
    {
      what: 'all its tables',
      sql: 'drop table node, partitions, epochs, log_segments, checkpoints, checkpoint_parts, index_blocks, boots, ended_boots, seen_loss, knex_migrations, knex_migrations_lock',
      says: 'the start of this node',
    },
  ];

  for (const { what, sql, says } of mishaps) {
    test(`a store that has lost ${what} takes no write, and reports the loss until it is told to forget it`, async () => {
      const { url, database, rig } = await emptyDatabase(server);
      await withStore(url, async (adapter) => {
        await append(adapter, 0);
        await rig.ask(database, sql);
        assert.match((await errorOf(append(adapter, 1))).message, `has lost ${says}`);
      });

      assert.match((await lossIn(url))!.reason, says);
      assert.ok(await lossIn(url, { forgets: true }));
      assert.is(await lossIn(url), undefined);
    });

    test(`a store that lost ${what} and was taken over is found out by its first holder, and then by its second`, () =>
      withTakeover(server, sql, async (first, second) => {
        assert.match((await errorOf(append(first, 1))).message, `has lost ${says}`);
        const failure = await waitUntil('the second holder fails', () =>
          second.stats().then(() => undefined, String),
        );
        assert.match(failure, `has lost ${says}`);
      }));
  }

  test('a takeover without a loss ends the first holder, and marks nothing', () =>
    withTakeover(server, 'select 1', async (first, second, url) => {
      const error = await errorOf(append(first, 1));
      assert.is(error.code, 'unavailable');
      assert.match(error.message, 'another node has taken over');

      await second.close();
      assert.is(await lossIn(url), undefined);
    }));

  test('a takeover records a write that the first holder commits during its start', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    await withStore(url, async () => {});

    // This session stands in for a holder that has lost its lock.
    const holder = await rig.openSession(database);
    await holder.ask('begin');
    await holder.ask('update node set last_write = 1000');
    const started = withStore(url, async () => {});
    await waitUntil('the start waits', () => rig.waitingTransaction(database), { everyMs: 200 });
    await holder.ask('commit');
    await Promise.all([started, holder.end()]);

    assert.is(await countIn(rig, database, 'select max(last_write) from ended_boots'), 1000);
  });

  test('a store that is told to stop during an outage gives its calls up, and is not in doubt', async () => {
    const { database, rig } = await emptyDatabase(server);
    const stopping = new AbortController();
    await withProxy(`http://127.0.0.1:${rig.port}`, (proxy) =>
      withStore(
        rig.url(database, new URL(proxy.address).host),
        async (adapter) => {
          proxy.refusing = true;
          proxy.cutAll();
          const appended = append(adapter, 0);
          await waitUntil('the outage is known', () => adapter.outage);
          stopping.abort();
          await assertCode(appended, 'unavailable');
        },
        { waitsUntil: stopping.signal },
      ),
    );
  });
}

/**
 * Cuts a store's holder off, runs `sql`, and lets a second holder write more than was lost. Then
 * the first holder can connect again.
 */
async function withTakeover(
  server: () => Promise<TestServer>,
  sql: string,
  body: (first: StorageAdapter, second: StorageAdapter, url: string) => Promise<void>,
): Promise<void> {
  const { url, database, rig } = await emptyDatabase(server);
  await withProxy(`http://127.0.0.1:${rig.port}`, (proxy) =>
    withStore(rig.url(database, new URL(proxy.address).host), async (first) => {
      await append(first, 0);
      proxy.refusing = true;
      proxy.cutAll();
      await rig.ask(database, sql);

      await withStore(url, async (second) => {
        await second.forgetOlderBoots();
        for (let from = 0; from < 5; from++) {
          await append(second, from, 2);
        }
        proxy.refusing = false;
        await body(first, second, url);
      });
    }),
  );
}
