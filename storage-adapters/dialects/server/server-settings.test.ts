import { inspect } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { SqlRow } from '../../queries/query.ts';
import { MysqlServer } from '../mysql/mysql-server.ts';
import { PostgresServer } from '../postgres/postgres-server.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { parseDatabaseAddress } from './server-address.ts';
import { toServerError, toStorageError } from './server-errors.ts';

const address = parseDatabaseAddress('db:', '//ana:secret@localhost/chasqui', 1);
const postgres = {
  server: new PostgresServer(address),
  sound: {
    version: 140_000,
    fsync: 'on',
    full_page_writes: 'on',
    synchronous_commit: 'on',
  },
};
const mysql = {
  server: new MysqlServer(address),
  sound: {
    version: '10.11.0-MariaDB',
    packetBytes: 67_108_864,
    logBin: 1,
    sync_binlog: 1,
    innodb_flush_log_at_trx_commit: 1,
    innodb_doublewrite: 1,
  },
};

/**
 * The weak settings or the refusal for a fake server. Real servers of every version are not
 * available.
 */
async function judge(
  { server, sound }: { server: DatabaseServer; sound: SqlRow },
  differs: SqlRow,
): Promise<string> {
  const responding = (row: SqlRow) => ({ run: async () => [row] }) as unknown as ServerConnection;
  const reported = { ...sound, ...differs };
  const { version, ...durability } = reported;
  const settings = server
    .requireSupported(responding(reported))
    .then(() => server.readDurability(responding(durability)));
  return settings.then(({ weak }) => weak.join(', '), String);
}

test('a server that is too old is refused with what is needed', async () => {
  assert.is(await judge(postgres, {}), '');
  assert.match(
    await judge(postgres, { version: 130_014 }),
    'is PostgreSQL 13; 14 or newer is needed',
  );
  assert.is(await judge(mysql, {}), '');
  assert.is(await judge(mysql, { version: '8.0.11' }), '');
  const needed = 'MySQL 8 or MariaDB 10.11 is needed, or newer';
  for (const version of ['5.7.44-log', '10.6.18-MariaDB-log']) {
    assert.match(await judge(mysql, { version }), `is version ${version}; ${needed}`);
  }
  assert.is(await judge(mysql, { version: '12.0.2-MariaDB', logBin: 'ON' }), '');
});

/** A connection to a fake MySQL server with these global variables. */
function withVariables(variables: Record<string, string>): ServerConnection {
  const rows = Object.entries(variables).map(([name, Value]) => ({ Variable_name: name, Value }));
  return { run: async () => rows } as unknown as ServerConnection;
}

test('MySQL is a primary only if every read-only variable is off', async () => {
  const primary = { innodb_read_only: 'OFF', read_only: 'OFF', transaction_read_only: 'OFF' };
  const refusalFor = (differs: Record<string, string>) =>
    mysql.server.requirePrimary(withVariables({ ...primary, ...differs })).catch(String);

  assert.is(await refusalFor({}), undefined);
  for (const name of [...Object.keys(primary), 'tx_read_only']) {
    for (const value of ['ON', 'NO_LOCK', 'NO_LOCK_NO_ADMIN']) {
      assert.match((await refusalFor({ [name]: value }))!, `is read-only (${name} is on)`);
    }
  }
});

test('each setting that may lose a commit is named with the value that it needs', async () => {
  assert.is(
    await judge(postgres, { full_page_writes: 'off' }),
    'full_page_writes is off and must be on',
  );
  assert.is(await judge(mysql, { sync_binlog: 0 }), 'sync_binlog is 0 and must be 1');
  assert.is(
    await judge(mysql, { sync_binlog: 0, logBin: 0 }),
    '',
    'without the log it says nothing',
  );
  assert.is(await judge(mysql, { innodb_flush_log_at_trx_commit: 3 }), '', 'stricter than 1');
});

test('only the known good values of innodb_doublewrite pass as durable', async () => {
  for (const value of [1, 'ON', 'TRUE', 'DETECT_AND_RECOVER']) {
    assert.is(await judge(mysql, { innodb_doublewrite: value }), '');
  }
  for (const value of [0, 'OFF', 'FALSE', 'DETECT_ONLY', 'fast', 'of a later version']) {
    assert.is(
      await judge(mysql, { innodb_doublewrite: value }),
      `innodb_doublewrite is ${value} and must be ON`,
    );
  }
});

test('the notice of a binary log says how long the server keeps it', async () => {
  const noticeFor = (variables: Record<string, string>) =>
    mysql.server.describeBinaryLog(withVariables(variables));
  const usual = { log_bin: 'ON', binlog_expire_logs_seconds: '2592000' };
  const withoutSeconds = { ...usual, binlog_expire_logs_seconds: '0' };

  assert.is(await noticeFor({ ...usual, log_bin: 'OFF' }), undefined);
  assert.match((await noticeFor(usual))!, 'for at least 30d');
  assert.match((await noticeFor({ ...withoutSeconds, expire_logs_days: '7' }))!, 'at least 7d');
  for (const variables of [withoutSeconds, { ...usual, binlog_expire_logs_auto_purge: 'OFF' }]) {
    assert.match((await noticeFor(variables))!, 'until it is purged');
  }
});

test('an error keeps no bytes that the server, a proxy or the driver quotes', () => {
  const hex = Buffer.from('a payload').toString('hex');
  const quotes = [
    `near 'x'${hex.slice(0, 8)}`,
    `near '${hex}', 5)'`,
    `row (\\x${hex.slice(0, 8)})`,
  ];
  for (const message of quotes) {
    const failure = { errno: 1064, sqlState: '42000', message, sql: hex, detail: hex };
    const error = toStorageError(toServerError(failure, 'db'));
    assert.not.match(inspect(error, { depth: null }), hex.slice(0, 8));
  }

  const ordinary = "Duplicate entry '1-123456789' for key 'PRIMARY'";
  assert.match(toServerError({ sqlState: '23000', message: ordinary }, 'db').message, ordinary);
});

test('temporary and permanent errors are told apart on each server', () => {
  const kindsOf = (errors: readonly object[]) =>
    errors.map((error) => toServerError(error, 'db').kind);
  const mysqlKinds = (numbers: readonly number[]) =>
    numbers.map((errno) => toServerError({ errno, sqlState: 'HY000', message: '' }, 'db').kind);
  const [cancelled, stopping, readOnly, unknown] = ['57014', '57P01', '25006', '42601'].map(
    (code) => ({ code }),
  );
  const said = [cancelled, stopping, readOnly, unknown].map((error) => ({
    ...error,
    severity: 'ERROR',
    message: '',
  }));
  assert.equal(kindsOf(said), ['temporary', 'lost', 'lost', 'unlisted']);
  assert.equal(mysqlKinds([1969, 3024, 1290, 1836, 1064]), [
    'temporary',
    'temporary',
    'lost',
    'lost',
    'unlisted',
  ]);
  assert.equal(new Set(mysqlKinds([3100, 3796, 2003, 9001, 3989])), new Set(['lost']));
  assert.equal(new Set(mysqlKinds([1045, 1044, 1142, 3118, 3159])), new Set(['refused']));
});

test('only an error about damaged files puts a store in doubt', () => {
  const ofPostgres = (code: string, message = '') => ({ code, severity: 'FATAL', message });
  const ofMysql = (errno: number) => ({ errno, sqlState: 'HY000', message: '' });
  const codeOf = (error: object) => toStorageError(toServerError(error, 'db')).code;

  for (const error of [ofPostgres('58030'), ofPostgres('XX001'), ofMysql(1030)]) {
    assert.is(codeOf(error), 'failed');
  }
  for (const error of [ofPostgres('28P01'), ofPostgres('42501'), ofMysql(1045), ofMysql(1142)]) {
    assert.is(codeOf(error), 'unavailable');
  }
});

test("a password that PgBouncer refuses is not waited for, although its code is a broken connection's", () => {
  const refusal = { code: '08P01', severity: 'FATAL', message: 'SASL authentication failed' };
  assert.is(toServerError(refusal, 'db').kind, 'refused');
});

test.run();
