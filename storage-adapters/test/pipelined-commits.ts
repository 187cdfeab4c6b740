import { inspect } from 'node:util';
import * as assert from 'uvu/assert';
import { withRoundTrips } from '../../broker/test/rig/network/round-trips.ts';
import { sampleBatch, sampleBytes, sampleRows, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { OpenedByAnother } from '../queries/node-row.ts';
import type { AppendBatch, StorageAdapter } from '../storage-adapter.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, lastingFailure, withStore } from './with-store.ts';

export const weakDurability = { acceptWeakDurability: true };

/** Appends to two partitions, so that a write has several statements. */
export const appendToTwo = (adapter: StorageAdapter, from: number) =>
  adapter.append([1, 2].map((partition) => sampleBatch({ partition, from })));

/** Resolves with the error of a call that must fail. */
export const failureOf = (call: Promise<unknown>): Promise<Error> =>
  call.then(
    () => assert.unreachable('the call succeeded') as never,
    (error) => error,
  );

/** Reads a number straight from the database. */
export async function countIn(rig: TestServer, database: string, sql: string): Promise<number> {
  const [row] = await rig.ask(database, sql);
  return Number(Object.values(row as object)[0]);
}

/** Changes of the node's row after which the node must commit nothing. */
export const takeovers = [
  'update node set boot_sequence = boot_sequence + 1',
  'update node set last_write = last_write + 1',
  'update node set last_write = last_write - 1',
  'delete from node',
];

/** Registers the tests of a `commit` that is sent before the statements have succeeded. */
export function registerPipelinedCommits(
  test: RegisterTest,
  server: () => Promise<TestServer>,
): void {
  test('an append of up to 128 KiB takes one round trip', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await withStore(url, async () => {}, weakDurability);

    const partitions = Array.from({ length: 100 }, (_, index) => index + 3);
    const appends: Record<string, AppendBatch[]> = {
      'the first entry': [sampleBatch({ partition: 1, from: 0 })],
      'one entry of 128 KiB': [sampleBatch({ partition: 1, from: 1, size: 128 * 1024 })],
      '128 entries of 1 KiB': [sampleBatch({ partition: 1, from: 2, count: 128, size: 1024 })],
      'a new epoch': [sampleBatch({ partition: 1, from: 130, leaderEpoch: 2 })],
      '100 new partitions': partitions.map((partition) => sampleBatch({ partition, from: 0 })),
    };

    await withRoundTrips(rig.port, (host, count) => {
      const measure = async (adapter: StorageAdapter) => {
        // The store checks its session every 2 s, which may add a round trip to one append.
        const counts: Record<string, number> = {};
        const startedAt = performance.now();
        for (const [name, batches] of Object.entries(appends)) {
          const before = count();
          await adapter.append(batches);
          counts[name] = count() - before;
        }

        const checks = Math.floor((performance.now() - startedAt) / 2_000);
        const extra = Object.values(counts).reduce((sum, trips) => sum + trips - 1, 0);
        assert.ok(extra <= checks, inspect(counts));
      };
      return withStore(rig.url(database, host), measure, weakDurability);
    });

    const stored = await withStore(
      url,
      (adapter) => adapter.read(1, 1, 2, unlimited),
      weakDurability,
    );
    assert.equal(stored, sampleRows({ partition: 1, from: 1, size: 128 * 1024 }));
  });

  test('a store whose row another process has changed commits nothing', async () => {
    for (const takeover of takeovers) {
      const { rig, database, url } = await emptyDatabase(server);
      const use = async (adapter: StorageAdapter) => {
        await appendToTwo(adapter, 0);
        await rig.ask(database, takeover);
        return failureOf(appendToTwo(adapter, 1));
      };

      const error = await withStore(url, use, weakDurability);
      assert.is(await countIn(rig, database, 'select count(*) from log_segments'), 2, takeover);
      // The other changes are reported as a takeover, or as lost writes.
      assert.is(error instanceof OpenedByAnother, takeover.endsWith('last_write + 1'), takeover);
    }
  });

  test('a write with a refused statement commits none of the others, and its error has no payload', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    let before = 0;
    const error = await lastingFailure(url, /constraint/i, async (adapter) => {
      await rig.ask(database, 'alter table log_segments add check (partition_id <> 2)');
      before = await countIn(rig, database, 'select last_write from node');
      await appendToTwo(adapter, 0);
    });

    assert.is(await countIn(rig, database, 'select last_write from node'), before);
    assert.is(await countIn(rig, database, 'select count(*) from partitions'), 0);
    assertNoPayload(error, sampleBytes(2, 0));
  });
}

/** Asserts that no part of an error has eight bytes in a row of the payload, as hex. */
export function assertNoPayload(error: Error, payload: Uint8Array): void {
  const everything = inspect(error, { depth: null, showHidden: true, maxStringLength: null });
  const hex = Buffer.from(payload).toString('hex');
  for (let at = 0; at + 16 <= hex.length; at += 2) {
    assert.not.match(everything, hex.slice(at, at + 16));
  }
}
