import { isIP, type Socket } from 'node:net';
import { resolve } from 'node:path';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type { Knex } from 'knex';
import type { ConnectionOptions } from 'mysql2/promise';
import { formatAge } from '../../../proto/shared/diagnosis/format-text.ts';
import { StorageError } from '../../storage-adapter.ts';
import {
  connectMs,
  DatabaseServer,
  type DriverSession,
  lockTimeoutSeconds,
  nameBytesMax,
  type ReadOnlyCause,
  type ServerConnection,
  type ServerSettings,
  sessionTimeoutSeconds,
} from '../server/database-server.ts';
import type { ServerFiles } from '../server/locate-server-disk.ts';
import { toServerError } from '../server/server-errors.ts';
import { MysqlConnection, mysqlSocketOf } from './mysql-connection.ts';

/**
 * The smallest acceptable `max_allowed_packet`. It must fit the largest row: the checkpoint of a
 * queue with millions of individually tracked messages.
 */
const packetBytesMin = 64 * 1024 * 1024;
const raisePacketSize = `SET GLOBAL max_allowed_packet = ${packetBytesMin}`;

/**
 * Settings of every session, whatever defaults the server has.
 * - Each statement outside a transaction commits, and a commit starts no new transaction.
 * - No limit cuts a response short, or refuses a statement for the rows that it might touch.
 * - The lock timeouts turn a lock on a row or table that is never released into an error.
 * - A silent client loses its session, also in the middle of a request or a response.
 */
const sessionSettings = [
  "sql_mode = 'ANSI_QUOTES,STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION'",
  'autocommit = 1',
  "completion_type = 'NO_CHAIN'",
  'sql_safe_updates = 0',
  'sql_big_selects = 1',
  'sql_select_limit = 18446744073709551615',
  `innodb_lock_wait_timeout = ${lockTimeoutSeconds}`,
  `lock_wait_timeout = ${lockTimeoutSeconds}`,
  `wait_timeout = ${sessionTimeoutSeconds}`,
  `net_read_timeout = ${sessionTimeoutSeconds}`,
  `net_write_timeout = ${sessionTimeoutSeconds}`,
];
/**
 * Settings that only one of the two servers has. The other ignores the versioned comment.
 * Statements get no time limit, and MySQL does not cache table sizes for a day.
 */
const ownSettings = {
  mysql: '/*!80000 , max_execution_time = 0, information_schema_stats_expiry = 0 */',
  mariadb: '/*M! , max_statement_time = 0 */',
};

/**
 * SQL for the name of the store's exclusive lock. It hashes the database name, as lock names are
 * server-wide.
 */
const lockName = `concat('chasqui-', left(sha2(database(), 256), 40))`;

/**
 * The variables that make a server read-only. A reader of Amazon Aurora has only the first.
 * `super_read_only` turns `read_only` on too.
 */
const readOnlyVariables = [
  'innodb_read_only',
  'read_only',
  'transaction_read_only',
  'tx_read_only',
];

/** Global variables of a server, by name. */
type Variables = Readonly<Record<string, string | undefined>>;

interface Reported {
  readonly version: string;
  readonly packetBytes: number;
}

interface ReportedDurability {
  readonly logBin: number | string;
  readonly innodb_flush_log_at_trx_commit: number;
  readonly innodb_doublewrite: number | string;
  readonly sync_binlog: number;
}

interface ReportedFiles {
  readonly directory: string;
  readonly database: string;
  readonly socket: string | null;
  readonly binaryLog: string | null;
  /** The client's host, followed by `:PORT` on TCP. */
  readonly client: string;
  /** The server's time, in seconds since 1970. */
  readonly now: number;
}

/** The error of a start time that is computed from two numbers of whole seconds. */
const startErrorMs = 2_000;
const pageBytes = 16 * 1024;
/** The space for rows in a page of InnoDB. */
const pageCapacityBytes = pageBytes - 200;
/** The key, the other columns and the header of a row of the log. */
const rowHeadBytes = 100;

const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/** MySQL 8 or MariaDB. Both understand all the SQL that the store uses. */
export class MysqlServer extends DatabaseServer {
  readonly beginWrite = 'start transaction read write';
  readonly beginRead = 'start transaction with consistent snapshot, read only';
  readonly knowsSize = false;
  protected readonly setUpSession = [
    `set session ${sessionSettings.join(', ')} ${ownSettings.mysql} ${ownSettings.mariadb}`,
    'set session transaction isolation level repeatable read',
  ];
  readonly sizeQuery = `select sum(data_length + index_length) as "bytes",
    sum(if(table_name = 'log_segments', data_length, 0)) as "logBytes",
    sum(if(table_name = 'log_segments', data_free, 0)) as "logFreeBytes"
    from information_schema.tables where table_schema = database()`;
  protected readonly socketPath = this.address.socket;
  readonly systemDatabases = ['information_schema'];
  readonly createDatabaseSql = `CREATE DATABASE IF NOT EXISTS ${quoted(this.address.database)}`;

  protected knexConfig(tls: TlsOptions | undefined): Knex.Config {
    return {
      client: 'mysql2',
      connection: this.#config(tls) as unknown as Knex.MySql2ConnectionConfig,
    };
  }

  protected socketOf(session: DriverSession): Socket {
    return mysqlSocketOf(session);
  }

  protected async connectWith(tls: TlsOptions | undefined): Promise<ServerConnection> {
    const connection = await this.#open(tls);
    await connection.tryScripts();
    return connection.isLost ? this.#open(tls) : connection;
  }

  async #open(tls: TlsOptions | undefined): Promise<MysqlConnection> {
    const config = this.#config(tls);
    // Loaded late: most nodes use SQLite.
    const { createConnection, TypedParameter } = await import('mysql2/promise');
    try {
      const connection = await createConnection(config);
      return new MysqlConnection(connection, this.location, TypedParameter.LONGLONG);
    } catch (error) {
      throw toServerError(error, this.location);
    }
  }

  async requireSupported(connection: ServerConnection): Promise<void> {
    const rows = await connection.run(
      `select version() as "version", @@global.max_allowed_packet as "packetBytes"`,
      [],
    );
    const { version, packetBytes } = rows[0] as unknown as Reported;
    const [major = 0, minor = 0] = version.split('.').map(Number.parseFloat);
    const isMariadb = version.includes('MariaDB');
    const isOld = isMariadb ? major < 10 || (major === 10 && minor < 11) : major < 8;
    if (isOld) {
      throw this.unfit(`is version ${version}; MySQL 8 or MariaDB 10.11 is needed, or newer`);
    }
    if (packetBytes < packetBytesMin) {
      throw this.unfit(
        `has max_allowed_packet=${packetBytes} and must have ${packetBytesMin} (64M) or more. As the database's root user, run: ${raisePacketSize}; To keep that after a restart, write max_allowed_packet=64M under [mysqld] in the server's settings, such as /etc/mysql/conf.d/chasqui.cnf`,
      );
    }
  }

  async readReadOnlyCause(connection: ServerConnection): Promise<ReadOnlyCause | undefined> {
    const variables = await readVariables(connection, readOnlyVariables);
    const name = readOnlyVariables.find((name) => !isOff(variables[name] ?? 'OFF'));
    if (name === undefined) {
      return undefined;
    }
    // Only a user with global privileges could ask whether the server replicates.
    return {
      text: `is read-only (${name} is on); if it is a replica, name the primary server`,
      isReplica: name === 'innodb_read_only',
    };
  }

  async readTables(connection: ServerConnection): Promise<string[]> {
    const rows = await connection.run(
      'select table_name as "name" from information_schema.tables where table_schema = database()',
      [],
    );
    return rows.map(({ name }) => String(name));
  }

  async readDurability(connection: ServerConnection): Promise<ServerSettings> {
    const rows = await connection.run(
      `select @@global.log_bin as "logBin", @@global.sync_binlog as "sync_binlog",
        @@global.innodb_flush_log_at_trx_commit as "innodb_flush_log_at_trx_commit",
        @@global.innodb_doublewrite as "innodb_doublewrite"`,
      [],
    );
    return durabilityOf(rows[0] as unknown as ReportedDurability);
  }

  async readFiles(connection: ServerConnection): Promise<ServerFiles> {
    const rows = await connection.run(
      `select @@global.datadir as "directory", database() as "database", @@global.socket as "socket",
        if(@@global.log_bin, @@global.log_bin_basename, null) as "binaryLog",
        host as "client", unix_timestamp() as "now"
        from information_schema.processlist where id = connection_id()`,
      [],
    );
    const uptime = await connection.run("show global status like 'Uptime'", []);

    const reported = rows[0] as unknown as ReportedFiles;
    const { directory, socket, binaryLog } = reported;
    const port = /:(\d+)$/.exec(reported.client)?.[1];
    return {
      directory,
      subdirectory: directoryNameOf(reported.database),
      startedAt: (reported.now - Number(uptime[0]?.Value)) * 1000 - startErrorMs,
      clientPort: port === undefined ? undefined : Number(port),
      socket: socket ? resolve(directory, socket) : undefined,
      binaryLog: binaryLog ? resolve(directory, binaryLog) : undefined,
    };
  }

  override async describeBinaryLog(connection: ServerConnection): Promise<string | undefined> {
    const variables = await readVariables(connection, [
      'log_bin',
      'binlog_expire_logs_seconds',
      'expire_logs_days',
      'binlog_expire_logs_auto_purge',
    ]);
    if (variables.log_bin !== 'ON') {
      return undefined;
    }

    const seconds = binaryLogSecondsOf(variables);
    const time = seconds > 0 ? `for at least ${formatAge(seconds * 1000)}` : 'until it is purged';
    return `The database's binary log keeps a copy of each message ${time}, also after its deletion. See binlog_expire_logs_seconds.`;
  }

  /**
   * A page that has been split keeps half of its rows. A large row takes whole pages of its own.
   * And a table keeps up to an eighth of its pages ready for new rows.
   */
  footprintOf(rowBytes: number): number {
    const bytes = rowBytes + rowHeadBytes;
    const rowsPerPage = Math.floor(pageCapacityBytes / bytes);
    const pages =
      rowsPerPage >= 2 ? 1 / Math.ceil(rowsPerPage / 2) : Math.ceil(bytes / pageCapacityBytes);
    return Math.ceil(pages * pageBytes * (8 / 7));
  }

  async readRecreateSql(): Promise<string> {
    const name = quoted(this.address.database);
    return `DROP DATABASE ${name}; CREATE DATABASE ${name};`;
  }

  override async readSetUpSql(connection: ServerConnection): Promise<string[]> {
    const rows = await connection.run(
      'select current_user() as "account", @@global.max_allowed_packet as "packetBytes"',
      [],
    );
    const { account, packetBytes } = rows[0] as { account: string; packetBytes: number };
    const userAndHost = account.split(/@(?=[^@]*$)/);

    const database = await this.#readGrantName(connection);
    const grant = `GRANT ALL ON ${quoted(database)}.* TO ${userAndHost.map(quoted).join('@')}`;
    return packetBytes < packetBytesMin ? [grant, raisePacketSize] : [grant];
  }

  /**
   * Reads how a grant names the database. `_` and `%` are wildcards there, unless MySQL has
   * `partial_revokes`. Their escapes count towards the length of the name.
   */
  async #readGrantName(connection: ServerConnection): Promise<string> {
    const { partial_revokes } = await readVariables(connection, ['partial_revokes']);
    const { database } = this.address;
    const escaped = database.replace(/[\\_%]/g, '\\$&');
    return partial_revokes === 'ON' || escaped.length > nameBytesMax ? database : escaped;
  }

  async takeLock(connection: ServerConnection): Promise<boolean> {
    const rows = await connection.run(`select get_lock(${lockName}, 0) as "taken"`, []);
    return rows[0]?.taken === 1;
  }

  async readLockHolder(connection: ServerConnection): Promise<number | undefined> {
    const rows = await connection.run(`select is_used_lock(${lockName}) as "holder"`, []);
    return (rows[0]?.holder as number | null) ?? undefined;
  }

  async endSession(connection: ServerConnection, session: number): Promise<void> {
    await connection.command(`kill ${session}`);
  }

  #config(ssl: TlsOptions | undefined): ConnectionOptions {
    const { host, port, socket, user, password, database, tls, channelBinding } = this.address;
    if (channelBinding === 'require') {
      throw new StorageError(
        'invalid',
        'only PostgreSQL has channel binding; replace channel_binding=require with sslmode=verify-full',
      );
    }
    const verifyIdentity = tls === 'verify-full';
    // For an IP address the driver checks the certificate against "localhost". Anyone with a
    // certificate for that name could impersonate the server.
    if (verifyIdentity && isIP(host) !== 0) {
      throw new StorageError(
        'invalid',
        `${this.location} has an address in place of the name that its certificate must have; write its name, or ?sslmode=verify-ca with its CA, or ?sslmode=require`,
      );
    }
    return {
      host,
      port,
      user,
      password,
      database,
      connectTimeout: connectMs,
      enableKeepAlive: true,
      multipleStatements: true,
      ...(socket !== undefined && { socketPath: socket }),
      // Without TLS, MySQL 8 still requires an encrypted password, so its public key must be
      // fetched.
      ...(ssl === undefined && { allowPublicKeyRetrieval: true }),
      ...(ssl !== undefined && { ssl: { ...ssl, verifyIdentity } as never }),
    };
  }
}

/** Reads global variables. Unlike a select, it skips those that the server's version lacks. */
async function readVariables(
  connection: ServerConnection,
  names: readonly string[],
): Promise<Variables> {
  const list = names.map((name) => `'${name}'`).join(', ');
  const rows = await connection.run(`show global variables where variable_name in (${list})`, []);
  return Object.fromEntries(rows.map((row) => [row.Variable_name, row.Value]));
}

/**
 * The name of a database's directory, in which `-` is `@002d`, for example. Empty for a name that
 * is not ASCII, because such letters have codes from a table.
 */
function directoryNameOf(database: string): string {
  const codeOf = (sign: string) => `@${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return /^[ -~]+$/.test(database) ? database.replace(/\W/g, codeOf) : '';
}

/**
 * Whether a MySQL setting is off. It may be a number or a word: MariaDB 12 has ON, OFF, NO_LOCK …
 * for `read_only`.
 */
const isOff = (value: number | string): boolean =>
  ['0', 'OFF'].includes(String(value).toUpperCase());

/** The age at which the server deletes a file of its binary log. 0 if it never does. */
function binaryLogSecondsOf(variables: Variables): number {
  if (variables.binlog_expire_logs_auto_purge === 'OFF') {
    return 0;
  }
  const seconds = Number(variables.binlog_expire_logs_seconds);
  return seconds || Number(variables.expire_logs_days ?? 0) * 86_400;
}

/**
 * The values of `innodb_doublewrite` with which a server can repair a torn page. MariaDB's `fast`
 * skips the sync, and MySQL's `DETECT_ONLY` keeps no copy.
 */
const safeDoublewrite = ['1', 'ON', 'TRUE', 'DETECT_AND_RECOVER'];

function durabilityOf(reported: ReportedDurability): ServerSettings {
  const {
    innodb_flush_log_at_trx_commit: flush,
    innodb_doublewrite: doublewrite,
    sync_binlog,
    logBin,
  } = reported;
  const weak: string[] = [];
  // In MariaDB, 3 is as safe as 1: it only adds another sync.
  if (flush !== 1 && flush !== 3) {
    weak.push(`innodb_flush_log_at_trx_commit is ${flush} and must be 1`);
  }
  if (!safeDoublewrite.includes(String(doublewrite).toUpperCase())) {
    weak.push(`innodb_doublewrite is ${doublewrite} and must be ON`);
  }
  // After a crash, a commit that is in the InnoDB log but not in the binary log is rolled back.
  if (!isOff(logBin) && sync_binlog !== 1) {
    weak.push(`sync_binlog is ${sync_binlog} and must be 1`);
  }
  const durability = {
    innodb_flush_log_at_trx_commit: `${flush}`,
    innodb_doublewrite: `${doublewrite}`,
    ...(!isOff(logBin) && { sync_binlog: `${sync_binlog}` }),
  };
  return { durability, weak };
}
