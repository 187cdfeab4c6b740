import { statSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { emptySlice, sampleBatch } from '../conformance/sample-rows.ts';
import { openStorage } from '../open-storage.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { PruneStepSizer } from './prune-step-sizer.ts';
import { configureWriter, pageSize, walBytesOf, walFileBytesMax } from './sqlite-connection.ts';
import { SparePages } from './sqlite-dialect.ts';
import { SqliteSession } from './sqlite-session.ts';

async function withOpen(
  body: (adapter: StorageAdapter, path: string) => Promise<void>,
): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    try {
      await body(adapter, path);
    } finally {
      await adapter.close();
    }
  });
}

test('a full segment lies within its page: there are no overflow pages', () =>
  withOpen(async (adapter, path) => {
    for (const [i, size] of [30, 256, 300, 1_000, 1_900, 3_900].entries()) {
      await adapter.append([
        sampleBatch({ partition: 2 ** 20 + i, from: 0, count: 300, size, stream: 2 ** 50 }),
      ]);
    }
    const reader = new Database(path, { readonly: true });
    const pages = reader.prepare(
      "select pagetype, count(*) as count from dbstat where name = 'log_segments' group by 1",
    );
    const counts = Object.fromEntries((pages.raw().all() as [string, number][]) ?? []);
    reader.close();
    assert.ok(counts.leaf! > 100);
    assert.is(counts.overflow, undefined);
  }));

test('while large entries are deleted, others can write', () =>
  withOpen(async (adapter) => {
    for (let from = 0; from < 30; from++) {
      await adapter.append([sampleBatch({ partition: 1, from, count: 1, size: 900_000 })]);
    }
    await adapter.completeCheckpoint(1, 30, new Uint8Array(1));
    let isPruned = false;
    const rows = Array.from({ length: 29 }, (_, offset) => offset);
    const pruning = adapter.prune(1, { ...emptySlice, rows, floor: 30 }).then(() => {
      isPruned = true;
    });
    await adapter.append([sampleBatch({ partition: 2, from: 0, count: 1 })]);
    assert.not(isPruned);
    await pruning;
    const left = await adapter.readStreams(1, 0, 100, 100);
    assert.equal(
      left.map(({ offset }) => offset),
      [29],
    );
    assert.is((await adapter.readState(1))?.floor, 30);
  }));

test('in a steady state with pruning the file stays as it is, and its log is used again', () =>
  withOpen(async (adapter, path) => {
    const partitions = [1, 2, 3, 4];
    const window = 1_500;
    const sizes: number[] = [];
    for (let end = 500; end <= 20_000; end += 500) {
      await adapter.append(
        partitions.map((partition) =>
          sampleBatch({ partition, from: end - 500, count: 500, size: 1_000 }),
        ),
      );
      const floor = Math.max(0, end - window);
      for (const partition of partitions) {
        await adapter.saveCheckpointSlice(
          partition,
          end,
          [{ group: 1, state: new Uint8Array(5_000) }],
          [],
        );
        await adapter.completeCheckpoint(partition, end, new Uint8Array(100));
        const rows = Array.from({ length: 500 }, (_, i) => floor - 500 + i).filter(
          (offset) => offset >= 0,
        );
        await adapter.prune(partition, { ...emptySlice, rows, floor });
      }
      sizes.push(statSync(path).size);
    }
    const atHalf = sizes[sizes.length >> 1]!;
    const atEnd = sizes.at(-1)!;
    assert.ok(atEnd <= atHalf * 1.1, `${atHalf} at half, ${atEnd} at the end`);
    const wal = statSync(`${path}-wal`).size;
    // 130 MB were written to it; the log begins anew soon after 32 MiB.
    assert.ok(wal < 72_000_000, `the log has ${wal} bytes`);
  }));

test('a write-ahead log that a backup has made long gets short again under further writes', () =>
  withOpen(async (adapter, path) => {
    const batch = sampleBatch({ partition: 1, from: 0, size: 1_000_000 });
    let end = 0;
    const append = () => adapter.append([{ ...batch, baseOffset: end++ }]);
    await append();
    const backup = new Database(path, { readonly: true });
    backup.exec('begin; select count(*) from partitions');
    while (walBytesOf(path) < 1.5 * walFileBytesMax) {
      await append();
    }
    backup.close();
    await waitUntil(
      'the log is short',
      () => append().then(() => walBytesOf(path) <= walFileBytesMax),
      { everyMs: 0 },
    );
    assert.is((await adapter.readStreams(1, 0, end, end)).length, end);
  }));

test('pruning takes small steps between appends, keeps ahead of large ones, and takes large steps in an idle store', () => {
  const steps = new PruneStepSizer();
  const kibibytesAfter = (appendedBytes: number, ms: number) => {
    steps.appended(appendedBytes, 0);
    return steps.next(ms) / 1024;
  };
  assert.equal(
    [kibibytesAfter(1024, 1), kibibytesAfter(512 * 1024, 1), kibibytesAfter(0, 500)],
    [130, 1152, 2048],
  );
});

test('free pages are given back to the disk step by step, and nothing else changes', () =>
  withTemporaryDirectory((directory) => {
    const path = join(directory, 'store.db');
    const connection = new Database(path);
    configureWriter(connection);
    connection.exec('create table entries (id integer primary key, body blob)');
    connection.exec(`with recursive n(i) as (select 1 union all select i + 1 from n where i < 20000)
      insert into entries select i, randomblob(1500) from n`);
    const sum = 'select count(*), sum(id), max(hex(body)) from entries where id % 20 = 0';
    const before = connection.prepare(sum).get();
    connection.exec('delete from entries where id % 20 != 0');
    connection.pragma('wal_checkpoint(TRUNCATE)');
    const full = statSync(path).size;
    const session = new SqliteSession(connection);
    const wanted = session.freePages() - 100;
    let given = 0;
    for (let step = 1; step > 0 && given < wanted; given += step) {
      step = session.releasePages(wanted - given);
    }
    connection.pragma('wal_checkpoint(TRUNCATE)');
    assert.ok(given >= wanted && session.freePages() <= 100, `${given} of ${wanted}`);
    assert.ok(statSync(path).size <= full - wanted * pageSize);
    assert.equal(connection.prepare(sum).get(), before);
    assert.equal(connection.pragma('integrity_check', { simple: true }), 'ok');
    connection.close();
  }));

test('pages are released after five seconds without use', () => {
  const spare = new SparePages();
  const seen = [
    [0, 100_000],
    [3, 50_000],
    [4, 90_000],
    [6, 90_000],
    [9, 90_000],
    [10, 80_000],
    [11, 10_000],
  ].map(([seconds, free]) => spare.observe(free!, seconds! * 1_000));
  const reserve = 16_384;
  assert.equal(seen, [0, 0, 0, 50_000 - reserve, 90_000 - reserve, 80_000 - reserve, 0]);
});

test.run();
