import { crc32 } from 'node:zlib';
import * as assert from 'uvu/assert';
import { type FaultProxy, withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { withInjectedErrors } from '../../broker/test/rig/with-injected-errors.ts';
import { encodeEntries } from '../../proto/log/encode-entries.ts';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { sampleBatch, sampleBytes, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { AppendBatch, StorageAdapter } from '../storage-adapter.ts';
import {
  appendToTwo,
  assertNoPayload,
  countIn,
  failureOf,
  takeovers,
  weakDurability,
} from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, lastingFailure, withProxiedStore, withStore } from './with-store.ts';

/** A message of a new partition, followed by this entry. */
function batchWith(partition: number, entry: IEntry): AppendBatch {
  const entries = [sampleBytes(partition, 0), ...encodeEntries([{ timestamp: 1, ...entry }])];
  const crcs = entries.map((bytes) => crc32(bytes));
  return { partition, baseOffset: 0, leaderEpoch: 1, streams: [5, 0], entries, crcs };
}

/** Whether a write sends any bytes in its SQL text. */
async function usesHex(proxy: FaultProxy, write: () => Promise<void>): Promise<boolean> {
  proxy.replaceOnce(", x'", ", x'");
  await write();
  return proxy.hasMatched;
}

/** Registers the tests of the multi-statement queries with which MySQL and MariaDB get a write. */
export function registerScripts(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('messages and acks go as hex, but no large write and none that may hold a secret', () => {
    const key = sampleBytes(0, 0, 32);
    const webhook = { url: 'https://example.com', secret: 'whsec_abc' };
    const use = async (adapter: StorageAdapter, proxy: FaultProxy) => {
      const appendsHex = (...batches: AppendBatch[]) =>
        usesHex(proxy, () => adapter.append(batches));

      assert.ok(await appendsHex(batchWith(1, { settled: { group: 5 } })));
      assert.not.ok(await appendsHex(batchWith(2, { groupDefined: { options: { webhook } } })));
      assert.not.ok(await appendsHex(batchWith(3, { dedupRule: { key } })));
      assert.not.ok(await appendsHex(batchWith(catalogPartition, { signingKeyDefined: {} })));
      assert.not.ok(await appendsHex(sampleBatch({ partition: 4, from: 0, size: 128 * 1024 + 1 })));

      const halves = [5, 6].map((partition) => sampleBatch({ partition, from: 0, size: 70_000 }));
      assert.not.ok(await appendsHex(...halves));

      const parts = [{ group: 5, state: key }];
      assert.not.ok(await usesHex(proxy, () => adapter.saveCheckpointSlice(1, 2, parts, [])));
      assert.not.ok(await usesHex(proxy, () => adapter.completeCheckpoint(1, 2, key)));
    };
    return withProxiedStore(server, use, weakDurability);
  });

  test('a store that has lost its lock commits nothing, also if a proxy changes the SQL mode', async () => {
    const rig = await server();
    const isMariadb = await countIn(rig, 'mysql', "select version() like '%MariaDB%'");
    const ownMode = 'ANSI_QUOTES,STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION';

    for (const mode of ['ANSI_QUOTES', isMariadb ? 'ORACLE' : 'ANSI']) {
      const { database, url } = await emptyDatabase(server);
      await withStore(url, async () => {}, weakDurability);
      await withProxy(`http://127.0.0.1:${rig.port}`, async (proxy) => {
        const use = async (adapter: StorageAdapter) => {
          assert.ok(proxy.hasMatched);
          await appendToTwo(adapter, 0);
          await rig.ask(database, takeovers[0]!);
          assert.match((await failureOf(appendToTwo(adapter, 1))).message, 'has taken over');
        };
        proxy.replaceOnce(`'${ownMode}'`, `'${mode}'`);
        await withStore(rig.url(database, new URL(proxy.address).host), use, weakDurability);
      });

      assert.is(await countIn(rig, database, 'select count(*) from log_segments'), 2, mode);
    }
  });

  test('a script that ends before its `commit` without an error confirms nothing, and is repeated', () =>
    withProxiedStore(
      server,
      async (adapter, proxy) => {
        proxy.replaceOnce(';commit', '');
        await appendToTwo(adapter, 0);
        assert.ok(proxy.hasMatched);

        proxy.cutAll();
        assert.is((await adapter.read(2, 0, 9, unlimited)).length, 1);
      },
      weakDurability,
    ));

  test('an error that quotes the statement has no payload', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withInjectedErrors(rig.port, async (injector) => {
      const text = "values (x'";
      const garble = async (request: Buffer) => {
        request.write("values )x'", request.indexOf(text));
        injector.planned.push({ text, before: garble });
      };
      injector.planned.push({ text, before: garble });

      const url = rig.url(database, injector.host);
      const error = await lastingFailure(url, /SQL syntax/, (adapter) => appendToTwo(adapter, 0));
      assertNoPayload(error, sampleBytes(1, 0));
    });
  });
}
