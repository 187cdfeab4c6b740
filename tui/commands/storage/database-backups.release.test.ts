import { createHash } from 'node:crypto';
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import Database from 'better-sqlite3';
import * as assert from 'uvu/assert';
import { readStorageId } from '../../../broker/admin/open-stopped-store.ts';
import { restoreStore } from '../../../broker/admin/restore-store.ts';
import { unpackRelease } from '../../../broker/test/compat/releases.ts';
import { withServe } from '../../../broker/test/rig/databases/database-nodes.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { tablesOfStore } from '../../../migrations/migrations.ts';
import { backUpServer } from '../../../storage-adapters/backups/back-up-server.ts';
import {
  emptySlice,
  sampleBatch,
  unlimited,
} from '../../../storage-adapters/conformance/sample-rows.ts';
import type { DatabaseServer } from '../../../storage-adapters/dialects/server/database-server.ts';
import { serverOf } from '../../../storage-adapters/open-storage.ts';
import { withStore } from '../../../storage-adapters/test/with-store.ts';
import { spawnChasqui, spawnProgram } from '../test/spawn-chasqui.ts';
import {
  type BackedUp,
  checkRoundTrip,
  hasLaterQueue,
  interruptRestore,
  open,
  serversOfFile,
  storage,
  succeed,
  withBackup,
  writeHistory,
} from './test/database-backups.ts';

const { test, servers } = serversOfFile();

/** Registers a test for each server. `body` gets a new database with a backup. */
function testEach(title: string, body: (backedUp: BackedUp) => Promise<void>): void {
  for (const [name, server] of Object.entries(servers)) {
    test(`${name}: ${title}`, async () => withBackup(await server.get(), body));
  }
}

/** Registers a test of a rule that does not depend on the kind of server. */
function testOnce(title: string, body: (backedUp: BackedUp) => Promise<void>): void {
  test(title, async () => withBackup(await servers.MariaDB.get(), body));
}

/** A hash of all rows of a store. */
async function hashRows({ server, database }: BackedUp): Promise<string> {
  const hash = createHash('sha256');
  for (const table of ['knex_migrations', ...tablesOfStore]) {
    hash.update(JSON.stringify(await server.ask(database, `select * from ${table}`)));
  }
  return hash.digest('hex');
}

/** Flips a bit in the payload `a79` of the history. */
const damage = (file: Buffer) =>
  Buffer.from(file.toString('latin1').replaceAll('a79', 'a78'), 'latin1');

test("MySQL: a running node's backup is restored under the same name, also after an interruption", async () =>
  withBackup(await servers.MySQL.get(), checkRoundTrip));

testEach('a backup writes nothing, and a refused restore changes nothing', async (backedUp) => {
  const { store, directory, data, file, storeArgs } = backedUp;
  const rows = await hashRows(backedUp);
  await succeed('backup', join(directory, 'second.db'), ...storeArgs);

  const damaged = join(directory, 'damaged.db');
  writeFileSync(damaged, damage(readFileSync(file)));
  assert.match((await storage('restore', damaged, ...storeArgs)).err, 'so nothing was restored');
  assert.is(await hashRows(backedUp), rows);
  assert.not(existsSync(data));

  const refused = await withStore(store, () => storage('restore', file, ...storeArgs));
  assert.is(refused.exitCode, 6);
});

testEach('a backup of a read-only server succeeds, with a warning', async (backedUp) => {
  const { server, store, directory, storeArgs } = backedUp;
  const file = join(directory, 'read-only.db');
  assert.is((await storage('backup', join(directory, 'usual.db'), ...storeArgs)).err, '');

  await server.setReadOnly(true);
  if (store.startsWith('mysql')) {
    await server.ask('mysql', '/*!80000 set global super_read_only = 1 */');
  }
  const { exitCode, err, rows } = await storage('backup', file, ...storeArgs).finally(() =>
    server.setReadOnly(false),
  );
  assert.is(exitCode, 0, err);
  assert.match(err, /is read-only\. If it is a replica .* may lack confirmed messages/);
  assert.match(err, rows[0].warning);

  await succeed('restore', file, ...storeArgs);
  assert.ok(await hasLaterQueue(store));
});

testEach(
  'a restore saves damaged rows, and the rest of a store that lacks tables',
  async (backedUp) => {
    const { server, database, store, file, storeArgs } = backedUp;
    const column = { table: 'log_segments', name: 'bodies' };
    assert.ok((await server.flipBit(database, column, Buffer.from('a79'))) > 0);

    const first = await succeed('restore', file, ...storeArgs);
    assert.is((await storage('verify', first.before)).exitCode, 3);
    await succeed('verify', ...storeArgs);

    await server.ask(database, 'drop table knex_migrations, epochs, node');
    const second = await succeed('restore', file, ...storeArgs);
    assert.ok(readFileSync(second.before).includes('a79'));
    assert.not(await hasLaterQueue(store));
  },
);

testEach(
  'a restore fills an empty database, and refuses that of another program',
  async (backedUp) => {
    const { server, data, file } = backedUp;
    const empty = server.url(await server.createDatabase());
    await interruptRestore({ ...backedUp, store: empty });
    const restored = await succeed('restore', file, '--store', empty, '--data', data);
    assert.is(restored.before, undefined);
    assert.not(existsSync(data));
    assert.not(await hasLaterQueue(empty));

    const foreign = await server.createDatabase();
    await server.ask(
      foreign,
      'create table node (id integer); create table customers (id integer)',
    );
    const refused = await storage('restore', file, '--store', server.url(foreign), '--data', data);
    assert.match(refused.err, 'is a database of another program');
  },
);

testOnce(
  'a backup refuses a recorded loss and a newer schema, and a restore ends the loss',
  async (backedUp) => {
    const { server, database, store, directory, file, storeArgs } = backedUp;
    const refusalOf = async (...args: string[]) => (await storage(...args, ...storeArgs)).err;
    const next = join(directory, 'next.db');

    await server.ask(database, "insert into seen_loss values (1, 'c0de', 0, 'it is gone')");
    assert.match(await refusalOf('backup', next), /would hide a loss \(it is gone\).* c0de/);
    await succeed('restore', file, ...storeArgs);
    assert.not(await hasLaterQueue(store));

    await server.ask(database, "insert into knex_migrations (name) values ('0099-later')");
    assert.match(await refusalOf('backup', next), 'a newer version of Chasqui');
    assert.match(await refusalOf('restore', file), 'a newer version of Chasqui');
    assert.equal(readdirSync(directory).sort(), ['backup.db', 'data']);
  },
);

testOnce(
  'an interrupted restore is saved if its first file is in another data directory',
  async (backedUp) => {
    const { store, directory, file, storeArgs } = backedUp;
    await interruptRestore(backedUp);
    assert.match(
      (await storage('backup', join(directory, 'next.db'), ...storeArgs)).err,
      'is unfinished',
    );

    const { exitCode, err, rows } = await storage(
      'restore',
      file,
      '--store',
      store,
      '--data',
      directory,
    );
    assert.is(exitCode, 0, err);
    assert.match(err, /saved the old contents as chasqui\.db\.before-\w+, which is not in/);
    assert.match((await storage('verify', rows[0].before)).err, 'is unfinished');
  },
);

testOnce('a standby waits until a restore has ended', async ({ store, data, file }) => {
  const { signal } = new AbortController();
  const reasons: string[] = [];
  let waiting: Promise<void> | undefined;
  const onProgress = (_done: number, _of: number, step: string) => {
    if (step === 'restoring') {
      waiting ??= open(store).waitForLock!((reason) => reasons.push(reason), signal);
    }
  };

  await restoreStore(file, store, { data, now: new Date(), signal, onProgress });
  await waiting;
  assert.match(reasons[0]!, 'is in use by another node');
  assert.not(await hasLaterQueue(store));
});

testEach(
  'the previous release runs during a backup, reads it, and refuses an unfinished restore',
  async (backedUp) => {
    const { server, directory, data, file } = backedUp;
    const { program } = unpackRelease();
    const store = server.url(await server.createDatabase());
    const storeArgs = ['--store', store, '--data', data];
    const old = join(directory, 'old.db');

    await withServe(async (serve) => {
      const node = await (await serve(store, [], { data, program })).ready();
      await succeed('backup', old, ...storeArgs);
      assert.is((await node.stop()).code, 0);

      for (const args of [
        ['verify', old],
        ['restore', old, '--data', join(directory, 'sqlite')],
      ]) {
        const ran = spawnProgram(process.execPath, [program, 'storage', ...args], {});
        assert.is(await ran.ended, 0, ran.err());
      }

      await interruptRestore({ ...backedUp, store, file });
      const { said } = await (await serve(store, [], { program })).exit();
      assert.match(said, /restore .*is unfinished.* run chasqui storage restore/);

      await succeed('restore', old, ...storeArgs);
      await (await serve(store, [], { data, program })).ready();
    });
  },
);

testEach('after SIGKILL at any moment, the store is old, refused or restored', async (backedUp) => {
  const { store, data, file, storeArgs, server, database } = backedUp;
  const oldId = await readStorageId(store);
  const hasTable = (table: string) =>
    server.ask(database, `select 1 from ${table} limit 1`).then(
      () => true,
      () => false,
    );
  const moments = [
    () => existsSync(data),
    async () => !(await hasTable('node')),
    () => hasTable('boots'),
  ];

  for (const hasCome of moments) {
    const { child, ended } = spawnChasqui(['storage', 'restore', file, ...storeArgs]);
    let isOver = false;
    void ended.then(() => (isOver = true));
    await waitUntil('the moment has come', async () => isOver || hasCome());
    child.kill('SIGKILL');
    await ended;

    const { exitCode, err } = await storage('verify', ...storeArgs);
    assert.ok(exitCode === 0 || err.includes('is unfinished'), err);
  }

  await succeed('restore', file, ...storeArgs);
  assert.is(await readStorageId(store), oldId);
  const [first] = readdirSync(data)
    .filter((name) => /^chasqui\.db\.before-[\w-]+$/.test(name))
    .sort();
  assert.ok(await hasLaterQueue(`sqlite:${join(data, first!)}`));
});

testOnce(
  'a restore deletes the draft of one that was killed while it saved',
  async ({ data, file, storeArgs }) => {
    mkdirSync(data);
    writeFileSync(join(data, 'chasqui.db.before-20260301T120000Z.unfinished'), 'half');

    const { before } = await succeed('restore', file, ...storeArgs);
    assert.equal(readdirSync(data), [basename(before), 'store.json']);
  },
);

testOnce(
  'a restore changes nothing if a row that no replica needs is unreadable',
  async (backedUp) => {
    const { file, storeArgs } = backedUp;
    const rows = await hashRows(backedUp);
    const backup = new Database(file);
    backup.prepare('insert into checkpoints values (999, 1, ?, 0)').run(Buffer.alloc(20_000, 'Q'));
    backup.close();

    // Each page of a long row begins with the number of the next one.
    const bytes = readFileSync(file);
    const page = bytes.indexOf('Q'.repeat(4092)) - 4;
    bytes.writeUInt32BE(0xffffff, page);
    writeFileSync(file, bytes);

    await succeed('verify', file);
    assert.match((await storage('restore', file, ...storeArgs)).err, 'backup.db is damaged');
    assert.is(await hashRows(backedUp), rows);
  },
);

testOnce(
  'the contents that root saves belong to the owner of the data directory',
  async ({ data, file, storeArgs }) => {
    const owner = process.getuid?.() === 0 ? 1234 : process.getuid!();
    mkdirSync(data);
    chownSync(data, owner, -1);

    const { before } = await succeed('restore', file, ...storeArgs);
    assert.is(statSync(before).uid, owner);
  },
);

/** A database server whose sessions await `action` before each scan of a table. */
function serverWithStalls(store: string, action: () => Promise<void>): DatabaseServer {
  const server = serverOf(store);
  const connect = server.connect.bind(server);
  server.connect = async (check) => {
    const connection = await connect(check);
    const scan = connection.scan.bind(connection);
    connection.scan = (sql, onRow) => action().then(() => scan(sql, onRow));
    return connection;
  };
  return server;
}

for (const [name, shared] of Object.entries(servers)) {
  test(`${name}: a backup is one snapshot, although a node starts, appends and prunes meanwhile`, () =>
    withTemporaryDirectory(async (directory) => {
      const server = await shared.get();
      const store = server.url(await server.createDatabase());
      const file = join(directory, 'backup.db');

      let end = 0;
      const advance = () =>
        withStore(store, async (adapter) => {
          const from = end++;
          await adapter.append([sampleBatch({ partition: 1, from })]);
          await adapter.completeCheckpoint(1, end, new Uint8Array(8));
          await adapter.prune(1, {
            ...emptySlice,
            rows: from === 0 ? [] : [from - 1],
            floor: from,
          });
        });
      await advance();

      const options = { signal: new AbortController().signal, onProgress: () => {} };
      await backUpServer(serverWithStalls(store, advance), file, options);
      assert.is(end, 1 + tablesOfStore.length);

      await withStore(`sqlite:${file}`, async (backup) => {
        const rows = await backup.read(1, 0, end, unlimited);
        assert.equal(
          rows.map(({ offset }) => offset),
          [0],
        );
        assert.is((await backup.loadCheckpoint(1, 'newest'))?.offset, 1);
      });
    }));
}

test('a backup of SQLite is restored into each database, and comes back from there', () =>
  withTemporaryDirectory(async (directory) => {
    let file = await writeHistory(directory);
    const { rows } = await storage('verify', file);

    for (const [name, shared] of Object.entries(servers)) {
      const server = await shared.get();
      const storeArgs = ['--store', server.url(await server.createDatabase()), '--data', directory];
      await succeed('restore', file, ...storeArgs);
      file = join(directory, `${name}.db`);
      await succeed('backup', file, ...storeArgs);
      assert.equal((await storage('verify', file)).rows, rows);
    }
  }));

test.run();
