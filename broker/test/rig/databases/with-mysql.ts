import { spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import mysql from 'mysql2/promise';
import { mysqlDirectory } from '../../install-system-packages.ts';
import { startOnFreePort } from '../network/start-on-free-port.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { asServerUser, DatabaseProcess, serverUser } from './database-process.ts';

export const mariadbPackages = ['mariadb-server-core'] as const;
export const mysqlPackages = ['mysql-server=8.4'] as const;

interface Program {
  readonly path: string;
  /** Creates the system tables in an empty directory. */
  readonly initialize: (directory: string) => void;
  readonly args: readonly string[];
}

const mariadb: Program = { path: '/usr/sbin/mariadbd', initialize: initializeMariadb, args: [] };
const mysqld: Program = {
  path: join(mysqlDirectory, 'bin/mysqld'),
  initialize: initializeMysql,
  args: ['--mysqlx=OFF', '--performance-schema=OFF', '--auto-generate-certs=OFF'],
};

const user = 'chasqui';
const password = 'of a test';

/** A MySQL or MariaDB server of the test's own, on loopback. */
export class MysqlRig {
  readonly port: number;
  readonly process: DatabaseProcess;
  /** The directory with the server's files. */
  readonly data: string;
  readonly #socket: string;
  #databases = 0;

  constructor(program: Program, directory: string, port: number, more: readonly string[]) {
    this.port = port;
    this.data = join(directory, 'data');
    this.#socket = join(directory, 'socket');
    const serverArgs = [`--datadir=${this.data}`, `--port=${port}`, '--bind-address=127.0.0.1'];
    const files = [
      `--socket=${this.#socket}`,
      `--pid-file=${join(directory, 'pid')}`,
      `--tmpdir=${directory}`,
    ];
    const sizes = [
      '--max-allowed-packet=64M',
      '--innodb-buffer-pool-size=64M',
      '--max-connections=30',
    ];
    this.process = new DatabaseProcess(
      [
        program.path,
        '--no-defaults',
        '--skip-name-resolve',
        ...serverArgs,
        ...files,
        ...sizes,
        ...program.args,
        ...more,
      ],
      () => this.#askAsRoot('select 1'),
    );
  }

  /** Returns the URL for `--store`. */
  url(database: string, host = `127.0.0.1:${this.port}`): string {
    return `mysql://${user}:${encodeURIComponent(password)}@${host}/${database}`;
  }

  /** Returns a URL over the Unix socket, for nodes in another network namespace. */
  socketUrl(database: string): string {
    return `${this.url(database)}?socket=${this.#socket}`;
  }

  /** Creates an empty database and returns its name. */
  async createDatabase(options = ''): Promise<string> {
    this.#databases += 1;
    const name = `store${this.#databases}`;
    await this.#askAsRoot(`create database ${name} ${options}`);
    return name;
  }

  /** Creates the user for nodes. It has all permissions on the stores and none on the server. */
  async createUser(): Promise<void> {
    for (const host of ['127.0.0.1', 'localhost']) {
      await this.#askAsRoot(`create user ${user}@'${host}' identified by '${password}'`);
      await this.#askAsRoot(`grant all on \`store%\`.* to ${user}@'${host}'`);
    }
  }

  /** Flips a bit wherever the column contains these bytes. Returns the number of changed rows. */
  async flipBit(
    database: string,
    { table, name }: { table: string; name: string },
    bytes: Uint8Array,
  ): Promise<number> {
    const at = bytes.length >> 1;
    const text = `x'${Buffer.from(bytes).toString('hex')}'`;
    const flipped = Buffer.of(bytes[at]! ^ 4).toString('hex');
    const set = `${name} = insert(${name}, locate(${text}, ${name}) + ${at}, 1, x'${flipped}')`;
    const [result] = await this.ask(
      database,
      `update ${table} set ${set} where locate(${text}, ${name}) > 0`,
    );
    return (result as { affectedRows: number }).affectedRows;
  }

  /** Kills all sessions on the database without warning. */
  async endSessions(database: string): Promise<void> {
    const sessions = await this.#askAsRoot(
      `select id from information_schema.processlist where db = '${database}'`,
    );
    // Already ended.
    for (const { id } of sessions as { id: number }[]) {
      await this.#askAsRoot(`kill ${id}`).catch(() => {});
    }
  }

  /** Simulates a planned switch-over: sessions stay, and can only read until it is over. */
  async setReadOnly(isReadOnly: boolean): Promise<void> {
    await this.#askAsRoot(`set global read_only = ${isReadOnly ? 1 : 0}`);
  }

  /** Cancels the statements that wait for a lock. Their sessions stay open. */
  async cancelWaiting(database: string): Promise<void> {
    for (const { session } of await this.#waitersIn(database)) {
      await this.#askAsRoot(`kill query ${session}`);
    }
  }

  /** Returns the id of a transaction that waits for a lock. Each retry has a new id. */
  async waitingTransaction(database: string): Promise<unknown> {
    return (await this.#waitersIn(database))[0]?.id;
  }

  /**
   * Lists the transactions that wait for a lock in this database. The server caches `innodb_trx`
   * for 100 ms, so that table alone may still show a transaction of the previous test. The list of
   * sessions is always current.
   */
  async #waitersIn(database: string): Promise<{ id: unknown; session: number }[]> {
    const sql = `select trx.trx_id as id, live.id as session from information_schema.innodb_trx trx
      join information_schema.processlist live on live.id = trx.trx_mysql_thread_id
      where trx.trx_state = 'LOCK WAIT' and live.db = '${database}'`;
    return (await this.#askAsRoot(sql)) as { id: unknown; session: number }[];
  }

  /** Runs the statements as root and returns their results. */
  async ask(database: string, sql: string): Promise<unknown[]> {
    return this.#askAsRoot(sql, database);
  }

  /** Opens a session as root. */
  async openSession(database?: string) {
    const where = {
      host: '127.0.0.1',
      port: this.port,
      user: 'root',
      ...(database !== undefined && { database }),
    };
    const connection = await mysql.createConnection({ ...where, multipleStatements: true });
    connection.on('error', () => {}); // Some tests end its session.
    return {
      async ask(sql: string): Promise<unknown[]> {
        const [result] = await connection.query(sql);
        return Array.isArray(result) ? result : [result];
      },
      end: () => connection.end(),
    };
  }

  async #askAsRoot(sql: string, database?: string): Promise<unknown[]> {
    const session = await this.openSession(database);
    try {
      return await session.ask(sql);
    } finally {
      await session.end();
    }
  }
}

/**
 * Options that make the server several times faster. Data then survives a crash, but not a power
 * cut.
 */
export const hastyMysql = ['--innodb-flush-log-at-trx-commit=2'];

type Body<T> = (server: MysqlRig) => Promise<T>;

type Args = readonly string[];

export function withMariadb<T>(body: Body<T>, args: Args = [], disk?: string): Promise<T> {
  return withServer(mariadb, body, args, disk);
}

export function withMysql<T>(body: Body<T>, args: Args = [], disk?: string): Promise<T> {
  return withServer(mysqld, body, args, disk);
}

/**
 * Runs `body` with a server whose files are in the directory `disk`, or in the temporary one.
 * Prints the server's log if `body` fails.
 */
function withServer<T>(program: Program, body: Body<T>, args: Args, disk?: string): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    if (serverUser.uid !== undefined) {
      chownSync(directory, serverUser.uid, serverUser.gid);
    }
    program.initialize(directory);
    const server = await startOnFreePort((port) => new MysqlRig(program, directory, port, args));
    try {
      await server.createUser();
      return await body(server);
    } catch (error) {
      console.error(`${program.path} said:\n${server.process.output}`);
      throw error;
    } finally {
      await server.process.stop();
    }
  }, disk);
}

/**
 * Does the work of `mariadb-install-db`, which would need another package. Omits the help tables.
 */
function initializeMariadb(directory: string): void {
  const data = join(directory, 'data');
  const files = ['mysql_system_tables', 'mysql_performance_tables', 'mysql_system_tables_data'];
  const tables = files.map((name) => readFileSync(`/usr/share/mysql/${name}.sql`, 'utf8'));
  mkdirSync(data);
  if (serverUser.uid !== undefined) {
    chownSync(data, serverUser.uid, serverUser.gid);
  }
  const input = [
    'create database mysql;',
    'use mysql;',
    'set @auth_root_socket = null;',
    ...tables,
  ].join('\n');
  runOnce(mariadb, ['--bootstrap', `--datadir=${data}`, `--tmpdir=${directory}`], input);
}

function initializeMysql(directory: string): void {
  const file = join(directory, 'first.sql');
  writeFileSync(
    file,
    "create user root@'127.0.0.1';\ngrant all on *.* to root@'127.0.0.1' with grant option;\n",
  );
  const args = ['--initialize-insecure', '--auto-generate-certs=OFF', `--init-file=${file}`];
  runOnce(mysqld, [...args, `--datadir=${join(directory, 'data')}`, `--tmpdir=${directory}`]);
}

function runOnce({ path }: Program, args: readonly string[], input = ''): void {
  const { status, stderr, error } = spawnSync(path, ['--no-defaults', ...args], {
    input,
    encoding: 'utf8',
    ...asServerUser,
  });
  if (status !== 0) {
    throw new Error(`${path} did not make its tables: ${error?.message ?? ''}\n${stderr}`);
  }
}
