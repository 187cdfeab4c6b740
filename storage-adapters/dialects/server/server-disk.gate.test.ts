import {
  chmodSync,
  chownSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { serverUser } from '../../../broker/test/rig/databases/database-process.ts';
import {
  type MysqlRig,
  mariadbPackages,
  withMariadb,
} from '../../../broker/test/rig/databases/with-mysql.ts';
import {
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../../../broker/test/rig/databases/with-postgres.ts';
import { missingSmallDisk, withSmallDisk } from '../../../broker/test/rig/disks/small-disk.ts';
import { withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { emptySlice, sampleBatch } from '../../conformance/sample-rows.ts';
import { assertCode } from '../../conformance/suite-harness.ts';
import { openStorage } from '../../open-storage.ts';
import type { StorageAdapter } from '../../storage-adapter.ts';
import { withStore } from '../../test/with-store.ts';
import { unknownDiskReasons } from './locate-server-disk.ts';

const test = testUnless(
  missingPackage(...mariadbPackages, ...postgresPackages) ?? (await missingSmallDisk()),
);

const mebibyte = 1024 * 1024;
const diskBytes = 500 * mebibyte;
const rows = 400;
const rowBytes = 50_000;

const diskOf = async (adapter: StorageAdapter) => (await adapter.stats()).disk!;
const whyUnknown = (url: string) =>
  withStore(url, async (adapter) => (await adapter.stats()).spaceUnknown);

/** Checks that the disk is measured on a direct connection, and only as long as that is shown. */
async function checkProof(server: MysqlRig | PostgresRig, database: string): Promise<void> {
  for (const url of [server.url(database), server.socketUrl(database)]) {
    assert.is((await withStore(url, diskOf)).totalBytes, diskBytes);
  }

  await withProxy(`http://127.0.0.1:${server.port}`, async (proxy) => {
    const url = server.url(database, new URL(proxy.address).host);
    assert.is(await whyUnknown(url), unknownDiskReasons.isRemote);
  });

  await withStore(server.url(database), async (adapter) => {
    // The directory now looks like another user's. The server keeps its access through its group.
    chownSync(server.data, 1, serverUser.gid!);
    chmodSync(server.data, 0o770);
    await server.endSessions(database);
    await adapter.forgetOlderBoots(); // A write waits for the new session.

    const { freeBytes, spaceUnknown } = await adapter.stats();
    assert.equal([freeBytes, spaceUnknown], [undefined, unknownDiskReasons.isHidden]);
  });
}

/** Appends 20 MB to each of two partitions, alternately. */
async function fill(adapter: StorageAdapter): Promise<void> {
  const batch = sampleBatch({ partition: 1, from: 0, count: 10, size: rowBytes });
  for (let baseOffset = 0; baseOffset < rows; baseOffset += 10) {
    await adapter.append([1, 2].map((partition) => ({ ...batch, partition, baseOffset })));
  }
  await adapter.completeCheckpoint(1, rows, new Uint8Array(8));
}

/** Prunes partition 1, except for so many rows that no part of the file becomes empty. */
function pruneMost(adapter: StorageAdapter): Promise<void> {
  const offsets = Array.from({ length: rows }, (_, offset) => offset);
  const unneeded = offsets.filter((offset) => offset % 10 !== 9);
  return adapter.prune(1, { ...emptySlice, rows: unneeded, floor: rows });
}

async function checkReuse(url: string, refreshSizes?: () => Promise<unknown>): Promise<void> {
  const isFree = async (adapter: StorageAdapter) =>
    (await diskOf(adapter)).reusableBytes > 1.5 * rows * rowBytes;

  await withStore(url, async (adapter) => {
    await fill(adapter);
    await refreshSizes?.();
    assert.ok((await diskOf(adapter)).reusableBytes < 8 * mebibyte);

    await pruneMost(adapter);
    await adapter.removePartition(2);
    await waitUntil('the space is reusable', () => isFree(adapter));
    assert.is((await diskOf(adapter)).usedBytes, (rows / 10) * (rowBytes + 20));
  });

  await withStore(url, (adapter) => waitUntil('the restart knows it too', () => isFree(adapter)));
}

/** Fills the disk with another file up to just below the floor. Returns the file's path. */
function fillToFloor(disk: string): string {
  const { bavail, bsize } = statfsSync(disk);
  const path = join(disk, 'ballast');
  writeFileSync(path, Buffer.alloc(bavail * bsize - 60 * mebibyte));
  return path;
}

test("MariaDB's disk is measured only while it is shown to be here, and deleted rows are free space", () =>
  withSmallDisk(`${diskBytes}`, (disk) =>
    withMariadb(
      async (server) => {
        const database = await server.createDatabase();
        const analyze = () => server.ask(database, 'analyze table log_segments');
        await checkReuse(server.url(database), analyze);
        await checkProof(server, database);
      },
      [],
      disk,
    ),
  ));

test('PostgreSQL is measured likewise, if the user may read where its files are', () =>
  withSmallDisk(`${diskBytes}`, (disk) =>
    withPostgres(
      async (server) => {
        await server.ask('postgres', "create user ana password 'of a test'");
        const database = await server.createDatabase('owner ana');
        const url = server.url(database).replace('chasqui:', 'ana:');
        assert.is(await whyUnknown(url), unknownDiskReasons.isUnnamed);

        await server.ask('postgres', 'grant pg_read_all_settings to ana');
        await checkReuse(url);
        await checkProof(server, database);
      },
      [],
      disk,
    ),
  ));

test('with a binary log, nothing is deleted below the floor, not even by a start, and appends go on', () =>
  withSmallDisk(`${diskBytes}`, (disk) =>
    withMariadb(
      async (server) => {
        const database = await server.createDatabase();
        const countRows = async () => {
          const [row] = await server.ask(database, 'select count(*) as count from log_segments');
          return (row as { count: number }).count;
        };
        const append = (adapter: StorageAdapter, partition: number) =>
          adapter.append([sampleBatch({ partition, from: 0 })]);

        const adapter = openStorage(server.url(database));
        await adapter.open();
        try {
          await fill(adapter);
          // The size of the log is cached for a second, and the fill may take less.
          const isLogged = async () =>
            (await diskOf(adapter)).binaryLogBytes! > 2 * rows * rowBytes;
          await waitUntil('the binary log is measured', isLogged);

          const ballast = fillToFloor(disk);
          await Promise.all([assertCode(pruneMost(adapter), 'full'), append(adapter, 3)]);

          truncateSync(ballast, statSync(ballast).size - 10 * mebibyte);
          await assertCode(adapter.removePartition(2), 'full');
          const left = await countRows();
          await assertCode(adapter.truncate(2, 0), 'full');
          await adapter.close();
          await adapter.open();
          await assertCode(append(adapter, 2), 'full');
          assert.is(await countRows(), left);

          rmSync(ballast);
          await waitUntil('the removal ends', async () => (await countRows()) === rows + 1);
          await append(adapter, 2);
          await pruneMost(adapter);
        } finally {
          await adapter.close();
        }
      },
      ['--log-bin=binlog', '--sync-binlog=1', '--binlog-format=ROW'],
      disk,
    ),
  ));

test.run();
