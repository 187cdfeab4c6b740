import { copyFileSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { emptySlice, sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import { diskFreeBytesSync } from '../dialects/disk-space.ts';
import { canShrink, lastStartSignal, walFileBytesMax } from '../dialects/sqlite-connection.ts';
import { openStorage } from '../open-storage.ts';
import { backUpSqlite } from './back-up-sqlite.ts';

const quietly = { signal: new AbortController().signal, onProgress: () => {} };

test('a backup has no free pages, and neither it nor a store from an earlier version keeps them later', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const backup = join(directory, 'backup.db');
    const earlier = new Database(path);
    earlier.exec(
      'pragma auto_vacuum = NONE; create table knex_migrations (id integer); drop table knex_migrations',
    );
    earlier.close();
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    await adapter.append([sampleBatch({ partition: 1, from: 0, count: 5_000, size: 1_000 })]);
    await adapter.completeCheckpoint(1, 5_000, new Uint8Array(8));
    const rows = Array.from({ length: 4_990 }, (_, offset) => offset);
    await adapter.prune(1, { ...emptySlice, rows, floor: 4_990 });
    await backUpSqlite(path, backup, quietly);
    await adapter.close();
    assert.ok(statSync(backup).size < statSync(path).size / 5);
    const copy = new Database(backup);
    assert.ok(canShrink(copy));
    copy.close();
    const restored = openStorage(`sqlite:${backup}`);
    await restored.open();
    assert.is((await restored.read(1, 4_990, 5_000, unlimited)).length, 10);
    await restored.close();
  }));

test('a node that starts after a crash signals a backup to end, and waits for that', () =>
  withTemporaryDirectory(async (directory) => {
    const before = join(directory, 'before.db');
    const path = join(directory, 'crashed.db');
    const running = openStorage(`sqlite:${before}`);
    await running.open();
    await running.append([sampleBatch({ partition: 1, from: 0 })]);
    for (const part of ['', '-wal', '.lock']) {
      copyFileSync(`${before}${part}`, `${path}${part}`);
    }
    await running.close();

    const reader = new Database(path);
    reader.exec('begin; select * from node');
    reader.prepare('select * from node').get();
    const startsBefore = lastStartSignal(path);
    const adapter = openStorage(`sqlite:${path}`);
    const opened = adapter.open();
    await waitUntil('the backup is signalled', () => lastStartSignal(path) !== startsBefore);
    reader.close();
    await opened;
    assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1);
    await adapter.close();
  }));

test('a backup ends when the write-ahead log has grown too large for the free space, and the store goes on', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const backup = join(directory, 'backup.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
    const copying = backUpSqlite(path, backup, quietly);
    // SQLite ignores the zeros, which take no space.
    truncateSync(`${path}-wal`, 2 * diskFreeBytesSync(path) + walFileBytesMax + 1);
    assert.match(await copying.then(String, String), 'would fill its disk');
    assert.not.match(readdirSync(directory).join(), 'backup.db');
    await backUpSqlite(path, backup, quietly); // A long log that no longer grows is no reason.
    await adapter.append([sampleBatch({ partition: 1, from: 1 })]);
    await adapter.close();
  }));

test('a backup that is given up leaves nothing behind', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const backup = join(directory, 'backup.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    await adapter.close();
    const signal = AbortSignal.abort(new Error('enough'));
    const refused = await backUpSqlite(path, backup, { ...quietly, signal }).then(String, String);
    assert.match(refused, 'enough');
    assert.not.match(readdirSync(directory).join(), 'backup.db');
  }));

test.run();
