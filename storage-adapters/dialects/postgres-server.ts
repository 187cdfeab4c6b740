import type { Knex } from 'knex';
import type { ClientConfig } from 'pg';
import { StorageError } from '../storage-adapter.ts';
import { type DatabaseServer, type ServerConnection, type ServerSettings, ServerTrouble } from './database-server.ts';
import { answerMs, PostgresConnection, sessionOf, typeParsers } from './postgres-connection.ts';
import { postgresTrouble } from './postgres-error.ts';
import type { ServerAddress } from './server-address.ts';
import { tlsOptions } from './server-tls.ts';

const oldestVersion = 14;
const connectMs = 10_000;
/** The key of the advisory lock: "chas" and "qui" in ASCII. Each database has its own advisory locks. */
const lockKey = { classid: 0x63686173, objid: 0x717569 };

/**
 * Settings of every session.
 * - No table scans: statistics lag behind a fast-growing log and mislead the planner. Every query has an index.
 * - No JIT: compiling a statement would take a hundred times as long as running it.
 * - A lock timeout turns a forgotten lock into an error, not an endless wait.
 * - Keepalives release the lock of a dead client within half a minute.
 */
const sessionSettings = [
  'enable_seqscan = off',
  'enable_bitmapscan = off',
  'jit = off',
  'lock_timeout = 5000',
  'statement_timeout = 0',
  'tcp_keepalives_idle = 10',
  'tcp_keepalives_interval = 5',
  'tcp_keepalives_count = 3',
];

interface Reported {
  readonly version: number;
  readonly isReplica: number;
  readonly readOnly: string;
  readonly fsync: string;
  readonly full_page_writes: string;
  readonly synchronous_commit: string;
}

export class PostgresServer implements DatabaseServer {
  readonly place: string;
  readonly beginWrite = 'begin isolation level read committed read write';
  readonly beginRead = 'begin isolation level repeatable read read only';
  readonly knowsSize = true;
  readonly sizeQuery = 'select pg_database_size(current_database()) as "bytes"';
  readonly tablesQuery = 'select tablename::text as "name" from pg_tables where schemaname = current_schema()';
  readonly #address: ServerAddress;

  constructor(address: ServerAddress) {
    this.#address = address;
    this.place = address.place;
  }

  get migrations(): Knex.Config {
    return { client: 'pg', connection: this.#config() as Knex.PgConnectionConfig };
  }

  async connect(): Promise<ServerConnection> {
    const config = this.#config();
    const { Client } = (await import('pg')).default; // Most nodes keep their store in a file.
    const client = new Client({ ...config, pipeline: true, types: typeParsers as never, query_timeout: answerMs });
    client.on('error', () => {}); // Who waits for an answer hears it.
    try {
      await client.connect();
      await client.query(sessionSettings.map((setting) => `set ${setting}`).join(';'));
      return new PostgresConnection(client, this.place, await sessionOf(client));
    } catch (error) {
      client.end().catch(() => {});
      throw postgresTrouble(error, this.place);
    }
  }

  async requireOwnSession(connection: PostgresConnection): Promise<void> {
    if (!connection.isPooled) return;
    const isKept = await connection.keepsSession();
    const other = await this.connect();
    await other.close();
    // A pooler in transaction mode gives the idle session to the next client, so both would see the same id.
    if (isKept && other.session !== connection.session) return;
    throw this.#unfit(
      'is behind a pooler (PgBouncer?) that lends a session for one transaction, so the node cannot lock its store; name the address of the server itself, or set pool_mode = session',
    );
  }

  async readSettings(connection: ServerConnection): Promise<ServerSettings> {
    const { rows } = await connection.run(
      `select current_setting('server_version_num')::int as "version", pg_is_in_recovery()::int as "isReplica",
        current_setting('transaction_read_only') as "readOnly", current_setting('fsync') as "fsync",
        current_setting('full_page_writes') as "full_page_writes",
        current_setting('synchronous_commit') as "synchronous_commit"`,
      [],
    );
    const { version, isReplica, readOnly, ...durability } = rows[0] as unknown as Reported;
    const major = Math.floor(version / 10_000);
    if (major < oldestVersion) throw this.#unfit(`is PostgreSQL ${major}; ${oldestVersion} or newer is needed`);
    if (isReplica === 1) throw this.#takesNoWrites('is a replica, which takes no writes; name the primary server');
    if (readOnly === 'on') throw this.#takesNoWrites('is read-only (default_transaction_read_only is on)');
    const weak = Object.entries(durability).filter(([, value]) => value === 'off');
    return { durability, weak: weak.map(([name]) => `${name} is off and must be on`) };
  }

  async takeLock(connection: ServerConnection): Promise<boolean> {
    const { classid, objid } = lockKey;
    const { rows } = await connection.run('select pg_try_advisory_lock(?, ?)::int as "taken"', [classid, objid]);
    return rows[0]?.taken === 1;
  }

  async endSession(connection: ServerConnection, session: number): Promise<void> {
    const { classid, objid } = lockKey;
    await connection.run(
      `select pg_terminate_backend(pid) from pg_locks
        where locktype = 'advisory' and classid = ? and objid = ? and pid = ?`,
      [classid, objid, session],
    );
  }

  #config(): ClientConfig {
    const { host, port, socket, user, password, database } = this.#address;
    return {
      ...{ host: socket ?? host, port, user, database, ssl: tlsOptions(this.#address) ?? false },
      ...(password !== '' && { password }),
      application_name: 'chasqui',
      connectionTimeoutMillis: connectMs,
      keepAlive: true,
    };
  }

  #takesNoWrites(why: string): ServerTrouble {
    return new ServerTrouble('passing', `${this.place} ${why}`);
  }

  #unfit(what: string): StorageError {
    return new StorageError('failed', `${this.place} ${what}`);
  }
}
