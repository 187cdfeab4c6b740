import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import pg from 'pg';
import { startOnFreePort } from '../network/start-on-free-port.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { waitUntil } from '../wait-until.ts';
import { asServerUser, DatabaseProcess, serverUser } from './database-process.ts';

export const postgresPackages = ['postgresql'] as const;

const user = 'chasqui';
const password = 'of a test';

/** A PostgreSQL server of the test's own, on loopback. */
export class PostgresRig {
  readonly port: number;
  readonly process: DatabaseProcess;
  /** The directory with the server's files. */
  readonly data: string;
  readonly #directory: string;
  #databases = 0;

  constructor(directory: string, port: number, more: readonly string[] = []) {
    this.port = port;
    this.data = directory;
    this.#directory = dirname(directory);
    const serverArgs = ['-D', directory, '-p', `${port}`, '-h', '127.0.0.1', '-k', this.#directory];
    const settings = ['-c', 'shared_buffers=64MB', '-c', 'max_connections=30'];
    // SIGINT ends sessions instead of waiting for them.
    this.process = new DatabaseProcess(
      [postgresProgram('postgres'), ...serverArgs, ...settings, ...more],
      () => this.ask('postgres', 'select 1'),
      'SIGINT',
    );
  }

  /** Returns the URL for `--store`. */
  url(database: string, host = `127.0.0.1:${this.port}`): string {
    return `postgres://${user}:${encodeURIComponent(password)}@${host}/${database}`;
  }

  /** Returns a URL over the Unix socket, for nodes in another network namespace. */
  socketUrl(database: string): string {
    return `${this.url(database)}?socket=${this.#directory}`;
  }

  /** Creates an empty database and returns its name. */
  async createDatabase(options = ''): Promise<string> {
    this.#databases += 1;
    const name = `store${this.#databases}`;
    await this.ask('postgres', `create database ${name} ${options}`);
    return name;
  }

  /** Flips a bit wherever the column contains these bytes. Returns the number of changed rows. */
  async flipBit(
    database: string,
    { table, name }: { table: string; name: string },
    bytes: Uint8Array,
  ): Promise<number> {
    const at = `position($1::bytea in ${name}) + ${(bytes.length >> 1) - 1}`;
    const flipped = `set_byte(${name}, ${at}, get_byte(${name}, ${at}) # 4)`;
    const sql = `update ${table} set ${name} = ${flipped} where position($1::bytea in ${name}) > 0 returning 1`;
    return (await this.ask(database, sql, [Buffer.from(bytes)])).length;
  }

  /** Kills all sessions on the database without warning. */
  async endSessions(database: string): Promise<void> {
    await this.ask(
      'postgres',
      'select pg_terminate_backend(pid) from pg_stat_activity where datname = $1',
      [database],
    );
  }

  /** Changes a setting of the running server. Resolves when new sessions have it. */
  async configure(name: string, value: string): Promise<void> {
    await this.ask('postgres', `alter system set ${name} = '${value}'`);
    await this.ask('postgres', 'select pg_reload_conf()');
    const isSet = async () => (await this.ask('postgres', `show ${name}`))[0]![name] === value;
    await waitUntil(`${name} is ${value}`, isSet);
  }

  /** Simulates a planned switch-over: sessions end, and new ones can only read until it is over. */
  async setReadOnly(isReadOnly: boolean): Promise<void> {
    await this.configure('default_transaction_read_only', isReadOnly ? 'on' : 'off');
    const others = "backend_type = 'client backend' and pid <> pg_backend_pid()";
    await this.ask(
      'postgres',
      `select pg_terminate_backend(pid) from pg_stat_activity where ${others}`,
    );
  }

  /** Cancels the statements that wait for a lock. Their sessions stay open. */
  async cancelWaiting(database: string): Promise<void> {
    const waiting = "datname = $1 and wait_event_type = 'Lock'";
    await this.ask(
      'postgres',
      `select pg_cancel_backend(pid) from pg_stat_activity where ${waiting}`,
      [database],
    );
  }

  /** Identifies a transaction that waits for a lock. Each retry gives a new value. */
  async waitingTransaction(database: string): Promise<unknown> {
    const sql = `select xact_start::text as "transaction" from pg_stat_activity
      where datname = $1 and wait_event_type = 'Lock'`;
    return (await this.ask('postgres', sql, [database]))[0]?.transaction;
  }

  async ask(
    database: string,
    sql: string,
    values: unknown[] = [],
  ): Promise<Record<string, unknown>[]> {
    const session = await this.openSession(database);
    try {
      return await session.ask(sql, values);
    } finally {
      await session.end();
    }
  }

  /** Opens a session that is never the victim of a deadlock. */
  async openSession(database: string) {
    const client = new pg.Client({
      connectionString: this.url(database),
      options: '-c deadlock_timeout=1h',
    });
    client.on('error', () => {}); // Some tests end its session.
    await client.connect();
    return {
      ask: async (sql: string, values: unknown[] = []) => (await client.query(sql, values)).rows,
      end: () => client.end(),
    };
  }
}

/**
 * Options that make the server several times faster. Data then survives a crash, but not a power
 * cut.
 */
export const hastyPostgres = ['-c', 'fsync=off'];

/**
 * Runs `body` with a server whose files are in the directory `disk`, or in the temporary one.
 * Prints the server's log if `body` fails.
 */
export async function withPostgres<T>(
  body: (server: PostgresRig) => Promise<T>,
  args: readonly string[] = [],
  disk?: string,
): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    if (serverUser.uid !== undefined) {
      chownSync(directory, serverUser.uid, serverUser.gid);
    }
    const data = join(directory, 'data');
    writeFileSync(join(directory, 'password'), password);
    initialize(data, join(directory, 'password'));
    const server = await startOnFreePort((port) => new PostgresRig(data, port, args));
    try {
      return await body(server);
    } catch (error) {
      console.error(`PostgreSQL said:\n${server.process.output}`);
      throw error;
    } finally {
      await server.process.stop();
    }
  }, disk);
}

function initialize(data: string, passwordFile: string): void {
  const args = [
    '-D',
    data,
    '-U',
    user,
    '-A',
    'scram-sha-256',
    '-E',
    'UTF8',
    '--no-locale',
    '--no-sync',
  ];
  const { status, stderr } = spawnSync(
    postgresProgram('initdb'),
    [...args, `--pwfile=${passwordFile}`],
    {
      encoding: 'utf8',
      ...asServerUser,
    },
  );
  if (status !== 0) {
    throw new Error(`initdb failed:\n${stderr}`);
  }
}

/**
 * Returns the path of one of PostgreSQL's programs. Debian keeps each version in a directory of its
 * own, and none on the PATH.
 */
export function postgresProgram(name: string): string {
  const versions = existsSync('/usr/lib/postgresql') ? readdirSync('/usr/lib/postgresql') : [];
  const newest = versions.map(Number).sort((a, b) => b - a)[0];
  return newest === undefined ? name : `/usr/lib/postgresql/${newest}/bin/${name}`;
}
