import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { backUpStore } from '../../../broker/admin/back-up-store.ts';
import { databasePackages } from '../../../broker/test/rig/databases/database-nodes.ts';
import { withMariadb } from '../../../broker/test/rig/databases/with-mysql.ts';
import { withPostgres } from '../../../broker/test/rig/databases/with-postgres.ts';
import { missingSmallDisk, withSmallDisk } from '../../../broker/test/rig/disks/small-disk.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { lacksDiskSpace } from '../../../proto/limits.ts';
import { mebibyte } from '../../../storage-adapters/backups/backup-space-guard.ts';
import { sampleBatch } from '../../../storage-adapters/conformance/sample-rows.ts';
import { diskFreeBytesSync } from '../../../storage-adapters/dialects/disk-space.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { withStore } from '../../../storage-adapters/test/with-store.ts';
import { spawnChasqui } from '../test/spawn-chasqui.ts';
import { storage, succeed, withBackup } from './test/database-backups.ts';

const test = testUnless(missingPackage(...databasePackages) ?? (await missingSmallDisk()));

/** Appends this many rows of 1 MiB. */
async function fill(adapter: StorageAdapter, rows: number): Promise<void> {
  const batch = sampleBatch({ partition: 1, from: 0, size: mebibyte });
  for (let baseOffset = 0; baseOffset < rows; baseOffset++) {
    await adapter.append([{ ...batch, baseOffset }]);
  }
}

/** Fills a disk with another file, until this much space is free. */
function leaveFree(disk: string, freeBytes: number): void {
  const ballast = join(disk, 'ballast');
  rmSync(ballast, { force: true });
  writeFileSync(ballast, new Uint8Array(diskFreeBytesSync(disk) - freeBytes));
}

/** The free space at which the node of this store begins to refuse sends. */
async function refusalBytesOf(adapter: StorageAdapter, disk: string): Promise<number> {
  const { freeBytes } = await adapter.stats();
  return diskFreeBytesSync(disk) - freeBytes! + 64 * mebibyte;
}

/** Checks the backups of a store of 200 MiB whose disk runs low. */
async function checkLowDisk(store: string, disk: string): Promise<void> {
  const target = join(disk, 'backups');
  mkdirSync(target);

  // Closing the store deletes SQLite's write-ahead log, which could otherwise shrink later.
  await withStore(store, (adapter) => fill(adapter, 200));
  await withStore(store, async (adapter) => {
    const refusalBytes = await refusalBytesOf(adapter, disk);
    leaveFree(disk, refusalBytes + 170 * mebibyte);

    let leastBytes = Number.POSITIVE_INFINITY;
    const onProgress = () => (leastBytes = Math.min(leastBytes, diskFreeBytesSync(disk)));
    const options = { signal: new AbortController().signal, onProgress };
    const refused = await backUpStore(store, join(target, 'new.db'), options).then(String, String);
    assert.match(refused, /no disk space is left for .*new\.db: .* MiB must stay free/);
    assert.ok(leastBytes > refusalBytes);
    assert.equal(readdirSync(target), []);
    assert.not(lacksDiskSpace((await adapter.stats()).freeBytes!));

    await withTemporaryDirectory(async (elsewhere) => {
      leaveFree(disk, 50 * mebibyte);
      await backUpStore(store, join(elsewhere, 'low.db'), options);

      const takeSpace = () => writeFileSync(join(disk, 'more'), new Uint8Array(10 * mebibyte));
      const backup = backUpStore(store, join(elsewhere, 'lower.db'), {
        ...options,
        onProgress: takeSpace,
      });
      assert.match(await backup.then(String, String), 'a store grows during a backup');
      assert.equal(readdirSync(elsewhere), ['low.db']);
    });
  });
}

test('SQLite: a backup stops before the disk of its node runs low', () =>
  withSmallDisk('600m', (disk) => checkLowDisk(`sqlite:${join(disk, 'chasqui.db')}`, disk)));

for (const [name, withServer] of Object.entries({
  MariaDB: withMariadb,
  PostgreSQL: withPostgres,
})) {
  test(`${name}: a backup stops before the disk of the database runs low`, () =>
    withSmallDisk('1300m', (disk) =>
      withServer(
        async (server) => checkLowDisk(server.url(await server.createDatabase()), disk),
        [],
        disk,
      ),
    ));

  test(`${name}: a restore without free space changes nothing`, () =>
    withSmallDisk('400m', (disk) =>
      withServer(
        (server) =>
          withBackup(server, async ({ store, data, file, storeArgs }) => {
            leaveFree(disk, 40 * mebibyte);
            assert.match(
              (await storage('restore', file, ...storeArgs)).err,
              /needs \d+ MiB on the disk of/,
            );
            assert.not(existsSync(data));
            rmSync(join(disk, 'ballast'));

            await withSmallDisk('64k', async (tiny) => {
              const refused = await storage('restore', file, '--store', store, '--data', tiny);
              assert.match(refused.err, 'no disk space is left for');
              assert.equal(readdirSync(tiny), []);
            });
            await succeed('verify', ...storeArgs);
          }),
        [],
        disk,
      ),
    ));
}

test('a small backup fits on a small disk that no node uses', () =>
  withTemporaryDirectory((directory) =>
    withSmallDisk('4m', async (disk) => {
      const store = `sqlite:${join(directory, 'chasqui.db')}`;
      await withStore(store, (adapter) => fill(adapter, 3));
      await succeed('backup', join(disk, 'backup.db'), '--store', store, '--data', directory);
    }),
  ));

test('SIGINT, SIGTERM and SIGHUP end a backup that waits for its database, and remove its draft', () =>
  withMariadb(async (server) => {
    const database = await server.createDatabase();
    await withStore(server.url(database), (adapter) => fill(adapter, 1));
    const blocker = await server.openSession(database);
    await blocker.ask('lock tables index_blocks write');

    await withTemporaryDirectory(async (directory) => {
      const file = join(directory, 'backup.db');
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
        const backup = spawnChasqui([
          'storage',
          'backup',
          file,
          '--store',
          server.url(database),
          '--data',
          directory,
        ]);
        await waitUntil('the draft exists', () => existsSync(`${file}.unfinished`));
        backup.child.kill(signal);

        assert.is.not(await backup.ended, 0);
        assert.not.match(backup.err(), 'timeout');
        assert.equal(readdirSync(directory), []);
      }
    });
    await blocker.end();
  }));

test.run();
