import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withPostgres } from '../../../broker/test/rig/databases/with-postgres.ts';
import { sampleBatch, unlimited } from '../../conformance/sample-rows.ts';
import { registerLaggingReaders } from '../../test/lagging-readers.ts';
import { registerServerFailures } from '../../test/server-failures.ts';
import { postgresServer, type TestServer } from '../../test/server-stores.ts';
import { emptyDatabase, openErrorOf, withProxiedStore, withStore } from '../../test/with-store.ts';

const { server, test } = postgresServer();

const readOnly = 'default_transaction_read_only';

/** A blocker that makes only new sessions read-only. */
const readOnlyFor = (name: string, targetIn: (database: string) => string) => ({
  name,
  says: 'is read-only',
  async set(isOn: boolean, database: string) {
    const change = isOn ? `set ${readOnly} = true` : `reset ${readOnly}`;
    const sql = `begin read write; alter ${targetIn(database)} ${change}; commit`;
    await (await server()).ask('postgres', sql);
  },
});

registerServerFailures(test, server, {
  weak: {
    args: ['-c', 'fsync=off', '-c', 'full_page_writes=off'],
    says: 'fsync is off and must be on, full_page_writes is off and must be on',
  },
  blockers: [
    {
      name: 'fsync',
      set: async (isOn) => (await server()).configure('fsync', isOn ? 'off' : 'on'),
      says: 'fsync is off and must be on',
    },
    {
      name: 'the server',
      set: async (isOn) => (await server()).configure(readOnly, isOn ? 'on' : 'off'),
      says: 'is read-only',
    },
    readOnlyFor('the database', (database) => `database ${database}`),
    readOnlyFor('the user', () => 'role chasqui'),
  ],
  asAdministrator: (url) => url,
  readOnly: ['-c', 'default_transaction_read_only=on'],
  oddDefaults: [['-c', 'bytea_output=escape', '-c', 'default_transaction_isolation=serializable']],
  otherCharset: "encoding 'LATIN1' template template0",
  tls: {
    args: ({ cert, key }) => [
      '-c',
      'ssl=on',
      '-c',
      `ssl_cert_file=${cert}`,
      '-c',
      `ssl_key_file=${key}`,
    ],
    requireTls: (rig, required) =>
      letIn(rig, ['host postgres', required ? 'hostssl all' : 'host all']),
    ownOptions: [
      'sslmode=require&channel_binding=require',
      'sslmode=prefer&channel_binding=prefer',
    ],
    refusal: 'no encryption',
  },
});

registerLaggingReaders(test, server, {
  withServer: withPostgres,
  asAdministrator: (url) => url,
  starts: {
    'is read-only': ({ process }) => process.start('-c', `${readOnly}=on`),
    'is a replica': ({ process, data }) => {
      writeFileSync(join(data, 'standby.signal'), '');
      return process.start();
    },
  },
});

/** Sets the server's access rules. The test's own connection uses the database "postgres". */
function letIn(rig: TestServer, rules: readonly string[]): Promise<unknown> {
  const lines = rules.map((rule) => `('${rule} all 127.0.0.1/32 scram-sha-256')`).join(', ');
  const copy = `format('copy (values %s) to %L', $values$${lines}$values$, current_setting('hba_file'))`;
  return rig.ask('postgres', `do $$ begin execute ${copy}; end $$`);
}

test('a user who may not create tables gets advice, and no SQL', async () => {
  const { rig, database, url } = await emptyDatabase(server);
  await rig.ask(database, "create user guest password 'of a test'");
  await rig.ask(database, 'revoke create on schema public from public');
  assert.match(
    await openErrorOf(url.replace('chasqui', 'guest')),
    /^\S+ says: permission denied for schema public; the user of the store must own/,
  );
});

for (const catalog of ['pg_roles', 'pg_db_role_setting', 'pg_namespace']) {
  test(`a store opens on a server that hides ${catalog}`, async () => {
    const { rig, database, url } = await emptyDatabase(server);
    const tenant = `tenant_${database}`;
    const tenantUrl = url.replace('chasqui', tenant);
    await rig.ask(database, `create user ${tenant} password 'of a test'`);
    await rig.ask(database, `grant create on schema public to ${tenant}`);
    await withStore(tenantUrl, async () => {});
    await rig.ask(database, `revoke select on ${catalog} from public`);

    await withStore(tenantUrl, async (adapter) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1);
    });
  });
}

const newSchemas = {
  "the user's own schema": () => 'create schema authorization chasqui',
  'another search path': (database: string) =>
    `create schema other; alter database ${database} set search_path = other`,
};

for (const [name, sqlFor] of Object.entries(newSchemas)) {
  test(`an open store keeps its tables after it gets ${name}`, async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await withStore(url, async (adapter) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      await rig.ask(database, sqlFor(database));
      await rig.endSessions(database);

      await adapter.append([sampleBatch({ partition: 1, from: 1 })]);
      assert.is((await adapter.read(1, 0, 9, unlimited)).length, 2);
    });
  });
}

test('a start finds its store behind a new, empty schema of the search path', async () => {
  const { rig, database, url } = await emptyDatabase(server);
  await withStore(url, (adapter) => adapter.append([sampleBatch({ partition: 1, from: 0 })]));
  await rig.ask(database, 'create schema authorization chasqui');

  const rows = await withStore(url, (adapter) => adapter.read(1, 0, 9, unlimited));
  assert.is(rows.length, 1);
});

test("a store in the user's own schema ignores another program's tables in the search path", async () => {
  const { rig, database, url } = await emptyDatabase(server);
  await rig.ask(
    database,
    'create table node (name text); create table knex_migrations (name text)',
  );
  await rig.ask(database, 'create schema authorization chasqui');

  await withStore(url, (adapter) => adapter.append([sampleBatch({ partition: 1, from: 0 })]));
  assert.is((await rig.ask(database, 'select 1 from chasqui.log_segments')).length, 1);
});

test('a write whose `begin` is cancelled is stored once', () =>
  withProxiedStore(server, async (adapter, proxy) => {
    const begin = 'begin isolation level read committed read write';
    proxy.replaceOnce(begin, 'select pg_cancel_backend(pg_backend_pid())');
    await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
    assert.ok(proxy.hasMatched);
    assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1);
  }));

test('a session raises synchronous_commit to at least on, unless weak durability is accepted', async () => {
  const { rig, database, url } = await emptyDatabase(server);
  const cases = [
    { given: 'off', used: 'on' },
    { given: 'local', used: 'on' },
    { given: 'remote_write', used: 'on' },
    { given: 'remote_apply', used: 'remote_apply' },
    { given: 'off', used: 'off', acceptWeakDurability: true },
  ];
  for (const { given, used, acceptWeakDurability = false } of cases) {
    await rig.ask(database, `alter database ${database} set synchronous_commit = ${given}`);
    await withStore(
      url,
      async (adapter) => assert.is((await adapter.stats()).durability.synchronous_commit, used),
      { acceptWeakDurability },
    );
  }
});

test('a crash loses no write after synchronous_commit was turned off for the server', () =>
  withPostgres(async (rig) => {
    await withStore(rig.url(await rig.createDatabase()), async (adapter) => {
      await rig.configure('wal_writer_delay', '10s');
      await rig.configure('synchronous_commit', 'off');
      for (let from = 0; from < 10; from++) {
        await adapter.append([sampleBatch({ partition: 1, from })]);
      }

      await rig.process.stop('SIGQUIT');
      await rig.process.start();
      assert.is((await adapter.read(1, 0, 99, unlimited)).length, 10);
    });
  }));

test.run();
