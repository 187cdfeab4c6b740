import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { allTables } from '../dialects/server/server-schema.ts';
import { registerServerFailures } from './server-failures.ts';
import type { mysqlServer, TestServer } from './server-stores.ts';
import {
  emptyDatabase,
  lastingFailure,
  openErrorOf,
  withProxiedStore,
  withStore,
} from './with-store.ts';

/** Registers the failure tests for MySQL and MariaDB. */
export function registerMysqlFailures(
  { server, test }: ReturnType<typeof mysqlServer>,
  /** The server option that refuses tables without a primary key. */
  requirePrimaryKey: string,
  /** An SQL mode that changes the server's grammar. */
  oddMode: string,
  /** The variable that makes transactions read-only by default. */
  transactionReadOnly: string,
): void {
  const blocker = (name: string, value: number, says: string) => ({
    name,
    says,
    set: async (isOn: boolean) =>
      (await server()).ask('mysql', `set global ${name} = ${isOn ? value : 'default'}`),
  });

  registerServerFailures(test, server, {
    blockers: [
      blocker('max_prepared_stmt_count', 0, 'raise max_prepared_stmt_count'),
      blocker('innodb_flush_log_at_trx_commit', 2, 'flush_log_at_trx_commit is 2 and must be 1'),
      blocker('read_only', 1, 'is read-only'),
      blocker(transactionReadOnly, 1, `is read-only (${transactionReadOnly} is on)`),
    ],
    asAdministrator: (url) => url.replace(/\/\/.*@/, '//root@'),
    weak: {
      args: ['--innodb-flush-log-at-trx-commit=2', '--log-bin', '--sync-binlog=0'],
      says: 'innodb_flush_log_at_trx_commit is 2 and must be 1, sync_binlog is 0 and must be 1',
    },
    readOnly: ['--read-only'],
    oddDefaults: [
      [
        `--sql-mode=${oddMode}`,
        '--autocommit=0',
        '--completion-type=CHAIN',
        '--init-connect=set sql_safe_updates = 1, sql_select_limit = 1',
      ],
    ],
    otherCharset: 'character set utf16',
    tls: {
      args: ({ cert, key }) => [`--ssl-cert=${cert}`, `--ssl-key=${key}`],
      requireTls: (rig, required) =>
        rig.ask('mysql', `alter user chasqui@'127.0.0.1' require ${required ? 'ssl' : 'none'}`),
      ownOptions: [],
      refusal: 'Access denied',
    },
  });

  registerOwnFailures(test, server, requirePrimaryKey);
}

function registerOwnFailures(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  requirePrimaryKey: string,
): void {
  test('a user who may not create tables gets advice, and no SQL', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await rig.ask(database, "create user guest@'127.0.0.1' identified by 'of a test'");
    await rig.ask(database, `grant select, insert on ${database}.* to guest@'127.0.0.1'`);
    assert.match(
      await openErrorOf(url.replace('chasqui', 'guest')),
      /^\S+ says: CREATE command denied .*; give the user all privileges/,
    );
  });

  test('a table on which the user has lost all privileges is not reported as lost', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await withStore(url, async () => {});
    const user = "clerk@'127.0.0.1'";
    await rig.ask(database, `create user ${user} identified by 'of a test'`);
    for (const table of [...allTables, 'knex_migrations']) {
      await rig.ask(database, `grant all on ${table} to ${user}`);
    }

    await withStore(url.replace('chasqui', 'clerk'), async (adapter) => {
      await rig.ask(database, `revoke all on epochs from ${user}`);
      await rig.endSessions(database);
      const appended = adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      assert.match(await appended.then(String, String), /command denied .*epochs/);
    });
    assert.equal(await rig.ask(database, 'select * from seen_loss'), []);
  });

  test('a running store is not ended by a lower max_allowed_packet for new sessions', async () => {
    const { rig, url } = await emptyDatabase(server);
    const setSize = (bytes: number) => rig.ask('mysql', `set global max_allowed_packet = ${bytes}`);
    await withProxy(`http://127.0.0.1:${rig.port}`, (proxy) =>
      withStore(url.replace(`:${rig.port}`, `:${new URL(proxy.address).port}`), async (adapter) => {
        await setSize(16 * 1024 * 1024);
        proxy.replaceOnce('seen_loss', 'seen_loss');
        await waitUntil('the store checks its session', () => proxy.hasMatched);
        await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      }).finally(() => setSize(64 * 1024 * 1024)),
    );
  });

  test('a write whose `start transaction` is cancelled is stored once', () =>
    withProxiedStore(server, async (adapter, proxy) => {
      proxy.replaceOnce('start transaction read write', 'kill query connection_id()');
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      assert.ok(proxy.hasMatched);
      assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1);
    }));

  test('a store is made also where every table must have a primary key', async () => {
    const rig = await server();
    const url = rig.url(await rig.createDatabase());
    await rig.process.restart(`--${requirePrimaryKey}`);
    try {
      await withStore(url, async (adapter) =>
        adapter.append([sampleBatch({ partition: 1, from: 0 })]),
      );
    } finally {
      await rig.process.restart();
    }
  });

  test('a store whose first start was cut off while it was made is made from the beginning', async () => {
    const rig = await server();
    const database = await rig.createDatabase();
    await withStore(rig.url(database), async () => {});
    await rig.ask(
      database,
      'delete from node; delete from knex_migrations where id > 1; drop table epochs',
    );
    await withStore(rig.url(database), async (adapter) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
    });
  });

  test('a server that takes no packet as large as a row may be is refused, and so is a row that is larger still', async () => {
    const rig = await server();
    const url = rig.url(await rig.createDatabase());
    await rig.process.restart('--max-allowed-packet=16M');
    try {
      assert.match(
        await openErrorOf(url),
        'has max_allowed_packet=16777216 and must have 67108864 (64M) or more',
      );
    } finally {
      await rig.process.restart();
    }
    await lastingFailure(url, /raise max_allowed_packet/, async (adapter) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      const part = { group: 1, state: new Uint8Array(65 * 1024 * 1024) };
      await adapter.saveCheckpointSlice(1, 1, [part], []);
    });
    await withStore(url, async (adapter) =>
      assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1),
    );
  });
}
