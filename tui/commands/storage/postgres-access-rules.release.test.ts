// Tests restores and backups with row-level security and PostgreSQL's other access rules.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { SharedServer } from '../../../broker/test/rig/databases/shared-server.ts';
import {
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../../../broker/test/rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { allTables } from '../../../storage-adapters/dialects/server/server-schema.ts';
import {
  assertRefused,
  type BackedUp,
  createUser,
  hasLaterQueue,
  interruptRestore,
  storage,
  succeed,
  withBackup,
} from './test/database-backups.ts';

const test = testUnless(missingPackage(...postgresPackages));
const shared = new SharedServer<PostgresRig>(withPostgres);
test.after(() => shared.end());

type User = Awaited<ReturnType<typeof createUser>>;

interface Scene extends BackedUp {
  /** The user who owns the database and its tables, and is no superuser. */
  readonly node: User;
  /** A user who may select from all tables. */
  readonly reader: User;
  ask(sql: string): Promise<unknown[]>;
  restoreAs(url: string): Promise<unknown>;
}

async function withScene(body: (scene: Scene) => Promise<void>): Promise<void> {
  await withBackup(await shared.get(), async (backedUp) => {
    const { server, database, file, data } = backedUp;
    const ask = (sql: string) => server.ask(database, sql);
    const node = await createUser(backedUp, 'all');
    const tables = [...allTables, 'knex_migrations', 'knex_migrations_lock'];
    await ask(tables.map((table) => `alter table ${table} owner to ${node.name}`).join(';'));
    await ask(`alter database ${database} owner to ${node.name}`);

    const reader = await createUser(backedUp, 'select');
    const restoreAs = (url: string) => succeed('restore', file, '--store', url, '--data', data);
    await body({ ...backedUp, node, reader, ask, restoreAs });
  });
}

/** Counts the rows that a user sees in a table. Returns the error if the user is refused. */
async function countAs({ server, database }: Scene, user: User, table: string) {
  const session = await server.openSession(database);
  try {
    await session.ask(`set role ${user.name}`);
    return (await session.ask(`select 1 from ${table}`)).length;
  } catch (error) {
    return (error as Error).message;
  } finally {
    await session.end();
  }
}

const readRules = async ({ ask }: Scene) => [
  await ask('select * from pg_policies order by tablename, policyname'),
  await ask(`select relname, relowner, relrowsecurity, relforcerowsecurity,
      array(select unnest(relacl)::text order by 1) as acl
    from pg_class where relnamespace = 'public'::regnamespace and relkind = 'r' order by 1`),
];

test('a restore keeps row-level security and its policies, also across an interruption', () =>
  withScene(async (scene) => {
    const { ask, node, reader, store, restoreAs } = scene;
    await ask(String.raw`create role "Why?";
      alter table log_segments enable row level security, force row level security;
      alter table partitions enable row level security;
      alter table checkpoints enable row level security;
      create policy node on log_segments using (current_user = '${node.name}');
      create policy "What?" on log_segments as restrictive for select to ${reader.name}, "Why?"
        using (partition_id in (select partition_id from partitions) and 'a?' ~ 'a\?');
      create policy catalog on partitions for select to ${reader.name} using (partition_id = 0);
      create policy unused on epochs for update using (true) with check (false);
      revoke truncate on boots from ${node.name}`);
    const before = await readRules(scene);

    await interruptRestore(scene);
    assert.equal(await readRules(scene), before);
    for (const url of [store, node.url]) {
      await restoreAs(url);
      assert.equal(await readRules(scene), before);
      assert.is(await countAs(scene, reader, 'log_segments'), 0);
      assert.is(await countAs(scene, reader, 'partitions'), 1);
    }
    assert.not(await hasLaterQueue(node.url));
  }));

test('a user whom a policy limits neither restores nor writes a partial backup', () =>
  withScene(async (scene) => {
    const { ask, node, reader, directory } = scene;
    await ask('alter table log_segments enable row level security, force row level security');
    await assertRefused(scene, node.url, 'select every row of the table log_segments. Use a');
    await ask('create policy reads on log_segments for select using (true)');
    await assertRefused(scene, node.url, 'insert every row');

    await succeed('backup', join(directory, 'whole.db'), '--store', reader.url);
    await ask('create policy catalog on log_segments as restrictive using (partition_id = 0)');
    const partial = join(directory, 'partial.db');
    const { err } = await storage('backup', partial, '--store', reader.url);
    assert.match(err, 'select every row of the table log_segments');
    assert.not(existsSync(partial));
  }));

test('a restorer who would become the owner of a table is refused, if that opens any rows', () =>
  withScene(async (scene) => {
    const { ask, database, node, reader } = scene;
    await ask(`alter database ${database} owner to ${reader.name}`);
    await assertRefused(scene, reader.url, 'lacks the privilege INSERT on the table node');

    await ask(`grant all on all tables in schema public to ${reader.name};
      alter table log_segments enable row level security;
      create policy everything on log_segments to ${reader.name} using (true)`);
    await assertRefused(scene, reader.url, `may not give it to its owner ${node.name}`);
  }));

test('a rule that the new table cannot get stops a restore before it changes anything', () =>
  withScene(async (scene) => {
    const { ask, store } = scene;
    const assertKept = async (cause: string) => {
      const before = await readRules(scene);
      await assertRefused(scene, store, `of the table boots cannot be kept: ${cause}`);
      assert.equal(await readRules(scene), before);
    };

    await ask(`alter table boots add tenant text;
      create policy tenant on boots using (tenant = current_user)`);
    await assertKept('column "tenant" does not exist');

    // Such a label is left by a provider that the server no longer loads.
    await ask(`drop policy tenant on boots;
      insert into pg_seclabel values ('boots'::regclass, 'pg_class'::regclass, 1, 'masks', 'hidden')`);
    await assertKept('security label provider "masks" is not loaded');

    await ask(`delete from pg_seclabel;
      create function open_boots() returns event_trigger language plpgsql as $$ begin
        if exists (select from pg_event_trigger_ddl_commands() where object_identity = 'public.boots')
        then create policy open on boots using (true); end if; end $$;
      create event trigger opens on ddl_command_end when tag in ('CREATE TABLE')
        execute function open_boots()`);
    await assertKept('the server gives the new table other rules');
    assert.ok(await hasLaterQueue(store));
  }));

test('a table that was missing is no more open than the others, whatever the default privileges', () =>
  withScene(async (scene) => {
    const { ask, store, node, reader, restoreAs } = scene;
    const stranger = await createUser(scene, 'references');
    await ask(`alter default privileges grant select on tables to ${reader.name}, ${stranger.name};
      drop table log_segments`);
    await restoreAs(store);
    assert.match(String(await countAs(scene, stranger, 'log_segments')), 'permission denied');
    assert.type(await countAs(scene, reader, 'log_segments'), 'number');

    await ask(`alter table checkpoints enable row level security; drop table log_segments;
      grant pg_read_all_data to ${stranger.name}`);
    await restoreAs(store);
    assert.is(await countAs(scene, stranger, 'log_segments'), 0);
    assert.match(String(await countAs(scene, reader, 'log_segments')), 'permission denied');
    assert.not(await hasLaterQueue(node.url));
  }));

test.run();
