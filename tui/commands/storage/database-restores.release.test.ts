// Restores by other users than the node's, and of stores that MySQL cannot read.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withMysql } from '../../../broker/test/rig/databases/with-mysql.ts';
import {
  assertRefused,
  type BackedUp,
  createUser,
  hasLaterQueue,
  interruptRestore,
  rowPrivileges,
  serversOfFile,
  storage,
  succeed,
  withBackup,
} from './test/database-backups.ts';

const { test, servers } = serversOfFile();

for (const [name, shared] of Object.entries(servers)) {
  test(`${name}: a user who may only change rows cannot restore, but runs a node after a restore`, async () =>
    withBackup(await shared.get(), async (backedUp) => {
      const { url } = await createUser(backedUp, rowPrivileges);
      await assertRefused(backedUp, url, 'Restore as a user who may drop and create them');
      assert.ok(await hasLaterQueue(url));

      await succeed('restore', backedUp.file, ...backedUp.storeArgs);
      assert.not(await hasLaterQueue(url));
    }));

  test(`${name}: a restore changes nothing while another transaction has read a table`, async () =>
    withBackup(await shared.get(), async (backedUp) => {
      const { server, database, store, file, storeArgs } = backedUp;
      const idle = await server.openSession(database);
      await idle.ask('begin');
      await idle.ask('select count(*) from boots');
      await assertRefused(backedUp, store, 'End the open transactions').finally(() => idle.end());

      await succeed('restore', file, ...storeArgs);
    }));
}

for (const name of ['MariaDB', 'MySQL'] as const) {
  test(`${name}: a restore finds each missing privilege before it changes anything`, async () =>
    withBackup(await servers[name].get(), async (backedUp) => {
      const needed = [...rowPrivileges.split(', '), 'create', 'alter', 'drop'];
      for (const missing of needed.slice(1)) {
        const others = needed.filter((privilege) => privilege !== missing);
        const { url } = await createUser(backedUp, others.join(', '));
        await assertRefused(backedUp, url, missing.toUpperCase());
      }

      const { url } = await createUser(backedUp, needed.join(', '));
      await succeed('restore', backedUp.file, '--store', url, '--data', backedUp.data);
    }));
}

for (const name of ['MariaDB', 'MySQL'] as const) {
  test(`${name}: a restore keeps the grants of tables and columns, and adds none`, async () =>
    withBackup(await servers[name].get(), async (backedUp) => {
      const { server, database, file, storeArgs } = backedUp;
      const user = `${(await createUser(backedUp, 'usage')).name}@'127.0.0.1'`;
      await server.ask(
        database,
        `grant select on boots to ${user}; grant select (partition_id) on log_segments to ${user}`,
      );
      const readGrants = () => server.ask(database, `show grants for ${user}`);
      const before = await readGrants();
      assert.match(JSON.stringify(before), 'partition_id');

      await interruptRestore(backedUp);
      await succeed('restore', file, ...storeArgs);
      assert.equal(await readGrants(), before);
    }));
}

/** Reads the owner of each table and sequence, and all grants. */
async function readPermissions({ server, database }: BackedUp) {
  const queries = [
    `select relname, relowner::regrole::text from pg_class
      where relnamespace = 'public'::regnamespace and relkind in ('r', 'S')`,
    `select table_name, column_name, grantee, privilege_type, is_grantable
      from information_schema.column_privileges where table_schema = 'public'`,
  ];
  const rows = await Promise.all(queries.map((sql) => server.ask(database, sql)));
  return rows
    .flat()
    .map((row) => JSON.stringify(row))
    .sort();
}

test("PostgreSQL: an administrator's restore keeps owners and grants, also across an interruption", async () =>
  withBackup(await servers.PostgreSQL.get(), async (backedUp) => {
    const { server, directory, file, data } = backedUp;
    const owner = await createUser(backedUp, 'select');
    const database = await server.createDatabase(`owner ${owner.name}`);
    const store = server.url(database);
    const ofNode = { ...backedUp, database, store };
    const nodeUrl = store.replace('chasqui', owner.name);

    // The database is empty, so the tables go to its owner.
    await succeed('restore', file, '--store', store, '--data', data);
    assert.not(await hasLaterQueue(nodeUrl));

    const reader = await createUser(ofNode, 'select');
    await server.ask(
      database,
      `create role "Who?"; create role stranger;
       grant select (partition_id) on log_segments to "Who?" with grant option;
       grant select on partitions to public;
       alter default privileges grant all on tables to stranger`,
    );
    const before = await readPermissions(ofNode);

    await interruptRestore(ofNode);
    await succeed('restore', file, '--store', store, '--data', data);
    assert.equal(await readPermissions(ofNode), before);

    await succeed('backup', join(directory, 'by-reader.db'), '--store', reader.url);
    await succeed('restore', file, '--store', nodeUrl, '--data', data);
  }));

test("PostgreSQL: a restorer outside the old owner's role grants that owner the new tables", async () =>
  withBackup(await servers.PostgreSQL.get(), async (backedUp) => {
    const { server, database, file, data } = backedUp;
    const node = await createUser(backedUp, rowPrivileges);
    const restorer = await createUser(backedUp, 'all');
    const tables = await server.ask(
      database,
      "select * from pg_tables where schemaname = 'public'",
    );
    for (const { tablename } of tables as { tablename: string }[]) {
      await server.ask(database, `alter table ${tablename} owner to ${node.name}`);
    }
    await server.ask(database, `alter database ${database} owner to ${restorer.name}`);

    await succeed('restore', file, '--store', restorer.url, '--data', data);
    assert.not(await hasLaterQueue(node.url));
  }));

test('PostgreSQL: a view of a table stops a restore before it changes anything', async () =>
  withBackup(await servers.PostgreSQL.get(), async (backedUp) => {
    await backedUp.server.ask(backedUp.database, 'create view starts as select * from boots');
    await assertRefused(backedUp, backedUp.store, 'other objects depend on it. Remove that cause');
  }));

test('MySQL: read-only transactions stop a restore, but no backup', async () =>
  withBackup(await servers.MySQL.get(), async ({ server, directory, file, storeArgs }) => {
    await server.ask('mysql', 'set global transaction_read_only = 1');
    try {
      await succeed('backup', join(directory, 'read-only.db'), ...storeArgs);

      const { err } = await storage('restore', file, ...storeArgs);
      assert.match(err, 'is read-only (transaction_read_only is on)');
      assert.not.match(err, 'DROP DATABASE');
    } finally {
      await server.ask('mysql', 'set global transaction_read_only = 0');
    }
  }));

/** Changes the file of the log's table while the server is stopped. */
async function damageLog({ server, database }: BackedUp, change: (path: string) => void) {
  await server.process.stop();
  change(join(server.data, database, 'log_segments.ibd'));
  await server.process.start();
}

test('MySQL: a restore replaces a store that lacks the file of a table', () =>
  withMysql((server) =>
    withBackup(server, async (backedUp) => {
      await damageLog(backedUp, rmSync);

      const { exitCode, err } = await storage('restore', backedUp.file, ...backedUp.storeArgs);
      assert.is(exitCode, 0, err);
      assert.match(err, 'The table log_segments is saved only in part');
      assert.not(await hasLaterQueue(backedUp.store));
    }),
  ));

test('MySQL: if a damaged page crashes the server, the steps in the error of a restore work', () =>
  withMysql((server) =>
    withBackup(server, async (backedUp) => {
      const { store, file, storeArgs } = backedUp;
      await damageLog(backedUp, (path) => {
        const bytes = readFileSync(path);
        const at = bytes.lastIndexOf('a79');
        writeFileSync(path, bytes.fill('Z', at, at + 200));
      });

      const { err } = await storage('restore', file, ...storeArgs);
      const [steps] = /DROP DATABASE .*;/.exec(err) ?? assert.unreachable(err)!;
      await server.process.stop('SIGKILL');
      await server.process.start();

      await server.ask('mysql', steps!);
      await succeed('restore', file, ...storeArgs);
      assert.not(await hasLaterQueue(store));
    }),
  ));

test.run();
