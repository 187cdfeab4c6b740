import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import type { Knex } from 'knex';
import type { Client, ClientConfig, Connection } from 'pg';
import { migrationsTable } from '../../migrate-store.ts';
import {
  connectMs,
  DatabaseServer,
  type DriverSession,
  lockTimeoutSeconds,
  queryTimeoutMs,
  type ReadOnlyCause,
  type ServerConnection,
  type ServerSettings,
  sessionTimeoutSeconds,
} from '../server/database-server.ts';
import type { ServerFiles } from '../server/locate-server-disk.ts';
import { runEach, runTransaction } from '../server/run-transaction.ts';
import { isDenied, toServerError } from '../server/server-errors.ts';
import { allTables } from '../server/server-schema.ts';
import { requireChannelBinding } from './channel-binding.ts';
import { PostgresConnection, postgresSocketOf, typeParsers } from './postgres-connection.ts';

const oldestVersion = 14;

/**
 * The key of the advisory lock: "chas" and "qui" in ASCII. Each database has its own advisory
 * locks.
 */
const lockKey = { classid: 0x63686173, objid: 0x717569 };

/**
 * Settings of every session, whatever defaults the server, the database or the user has.
 * - Bytes come as hex, the only form that `parsers` reads.
 * - No table scans or sorts: statistics lag behind a fast-growing log and mislead the planner.
 *   Every query has an index, and a guard has its row's address. See also `withKeyLookups`. One bad
 *   plan remains: if a table of checkpoints was analyzed while nearly empty, a statement may scan a
 *   partition's rows in it until the next analysis. Those tables are far smaller than the log.
 * - No JIT: compiling a statement would take a hundred times as long as running it.
 * - A lock timeout turns a forgotten lock into an error, not an endless wait.
 * - Only a client's silence ends a session: the writer's session holds the lock of the store.
 * - Warnings reach the client, because `commit` needs one of them.
 */
const sessionSettings = {
  bytea_output: 'hex',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  enable_sort: 'off',
  enable_tidscan: 'on',
  jit: 'off',
  lock_timeout: `${lockTimeoutSeconds}s`,
  statement_timeout: 0,
  transaction_timeout: 0,
  idle_session_timeout: `${sessionTimeoutSeconds}s`,
  idle_in_transaction_session_timeout: `${sessionTimeoutSeconds}s`,
  tcp_user_timeout: `${sessionTimeoutSeconds}s`,
  tcp_keepalives_idle: 10,
  tcp_keepalives_interval: 5,
  tcp_keepalives_count: 3,
  client_min_messages: 'warning',
};

/** SQL that changes a setting of the session. Unlike `set`, it skips one that the server lacks. */
const setIfKnown = ([name, value]: [string, unknown]): string =>
  `select set_config('${name}', '${value}', false) where current_setting('${name}', true) is not null`;

/**
 * SQL that raises the session's `synchronous_commit` to at least `on`. It also sets a value that is
 * high enough, so that a reload of the server's configuration cannot lower it.
 */
const raiseSynchronousCommit = `select set_config('synchronous_commit',
  case current_setting('synchronous_commit') when 'remote_apply' then 'remote_apply' else 'on' end, false)`;

/** SQL for the read-only setting with which this session began, or the server's newer one. */
const readOnlyDefault = `(select reset_val from pg_settings where name = 'default_transaction_read_only')`;

/**
 * SQL for whether a new session would be read-only. The session's own setting cannot tell, because
 * `takeLock` turns it on, and `alter database` and `alter role` reach only new sessions.
 */
const isReadOnly = `coalesce(
  (select split_part(setting, '=', 2) from pg_db_role_setting, unnest(setconfig) as setting
    where split_part(setting, '=', 1) = 'default_transaction_read_only'
      and setdatabase in (0, (select oid from pg_database where datname = current_database()))
      and setrole in (0, (select oid from pg_roles where rolname = session_user))
    order by setrole desc, setdatabase desc limit 1),
  ${readOnlyDefault})::boolean`;

/** SQL for any text. In hex, it needs no escaping. */
const literalOf = (text: string): string =>
  `convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'utf8')`;

/**
 * SQL for whether the schema `name` has a store, or may no longer be examined. It reads no catalog
 * table, because some shared servers hide those.
 */
const mayHaveStore = `case when has_schema_privilege(name, 'usage')
  then has_table_privilege(to_regclass(format('%I.log_segments', name)), 'select') is true
  else true end`;

/**
 * SQL that selects the `name` of the store's schema. It checks `lastUsed`, and then the search
 * path. It takes the first schema that has a store, or else the first that exists.
 */
const selectSchema = (lastUsed: string): string =>
  `select name::text as name
    from unnest(${literalOf(lastUsed)}::name || current_schemas(false)) with ordinality as path (name, rank)
    where to_regnamespace(quote_ident(nullif(name, ''))) is not null
    order by ${mayHaveStore} desc, rank limit 1`;

/** SQL that puts the store's schema first in the search path, unless it is there already. */
const putSchemaFirst = (lastUsed: string): string =>
  `select set_config('search_path', quote_ident(name) || ',' || current_setting('search_path'), false)
    from (${selectSchema(lastUsed)}) as store where name is distinct from current_schema()`;

type DriverConfig = ClientConfig & { readonly connection?: Connection };

interface ReportedRole {
  readonly isReplica: number;
  readonly isReadOnly: number;
}

interface ReportedFiles {
  /** Null for a user who may not read all settings. */
  readonly directory: string | null;
  readonly cluster: string;
  /**
   * The file of the log's table, or of another one if there is no log, relative to the data
   * directory.
   */
  readonly file: string;
  readonly startedAt: number;
  readonly clientPort: number | null;
}

/**
 * The server creates its lock file, and records its start time when it has allocated its memory.
 */
const allocationMs = 10_000;
/** The space for rows in a page. A larger row is split, and stored in the TOAST table. */
const pageBytes = 8_160;
/** The other columns of a row of the log, its header and its entry in the index. */
const rowHeadBytes = 120;

/**
 * The usual data directory of a cluster of Debian's package, which has a name such as `15/main`.
 */
const debianDirectoryOf = (cluster: string): string | undefined =>
  /^\d+\/\w[\w.-]*$/.test(cluster) ? `/var/lib/postgresql/${cluster}` : undefined;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export class PostgresServer extends DatabaseServer {
  readonly beginWrite = 'begin isolation level read committed read write';
  readonly beginRead = 'begin isolation level repeatable read read only';
  readonly knowsSize = true;
  readonly sizeQuery = `select pg_database_size(current_database()) as "bytes",
    pg_table_size(to_regclass('log_segments')) as "logBytes", 0 as "logFreeBytes",
    pg_size_bytes(current_setting('max_wal_size')) as "walBytesMax"`;
  protected readonly socketPath =
    this.address.socket && `${this.address.socket}/.s.PGSQL.${this.address.port}`;
  readonly systemDatabases = ['postgres', 'template1'];
  readonly createDatabaseSql =
    `CREATE DATABASE ${quoted(this.address.database)} OWNER ${quoted(this.address.user)}`;
  /** The schema in which this process has last seen tables. Empty before that. */
  #schema = '';
  /** False once the server has denied the catalogs of roles, as some shared servers do. */
  #mayReadRoles = true;

  protected get setUpSession(): string[] {
    return [
      ...Object.entries(sessionSettings).map(setIfKnown),
      ...(this.acceptsWeakDurability ? [] : [raiseSynchronousCommit]),
      putSchemaFirst(this.#schema),
    ];
  }

  protected knexConfig(tls: ConnectionOptions | undefined): Knex.Config {
    const connection = async () => {
      const config = await this.#config(tls);
      // A connection of the driver cannot be opened twice, so Knex must then ask for new options.
      return { ...config, expirationChecker: () => config.connection?.stream.destroyed === true };
    };
    return { client: 'pg', connection: connection as Knex.AsyncConnectionConfigProvider };
  }

  protected socketOf(session: DriverSession): Socket {
    return postgresSocketOf(session as Client);
  }

  protected async connectWith(tls: ConnectionOptions | undefined): Promise<ServerConnection> {
    const config = await this.#config(tls);
    const { Client } = (await import('pg')).default; // Loaded late: most nodes use SQLite.
    const client = new Client({
      ...config,
      pipeline: true,
      types: typeParsers as never,
      query_timeout: queryTimeoutMs,
    });
    client.on('error', () => {}); // Pending queries reject with the same error.
    try {
      await client.connect();
      return new PostgresConnection(client, this.location);
    } catch (error) {
      client.end().catch(() => {});
      throw toServerError(error, this.location);
    }
  }

  override async requireOwnSession(connection: PostgresConnection): Promise<void> {
    if (!connection.isPooled) {
      return;
    }
    const isKept = await connection.keepsSession();
    const other = await this.connect();
    await other.close();
    // A pooler in transaction mode gives the idle session to the next client, so both would see the
    // same id.
    if (isKept && other.session !== connection.session) {
      return;
    }
    throw this.unfit(
      'is behind a pooler (PgBouncer?) in transaction mode, so the node cannot lock its store; name the address of the server itself, or set pool_mode = session',
    );
  }

  async requireSupported(connection: ServerConnection): Promise<void> {
    const rows = await connection.run(
      `select current_setting('server_version_num')::int as "version"`,
      [],
    );
    const major = Math.floor(Number(rows[0]!.version) / 10_000);
    if (major < oldestVersion) {
      throw this.unfit(`is PostgreSQL ${major}; ${oldestVersion} or newer is needed`);
    }
  }

  async readReadOnlyCause(connection: ServerConnection): Promise<ReadOnlyCause | undefined> {
    const role = await this.#readRole(connection);
    if (role.isReplica !== 0) {
      return {
        text: 'is a replica, which takes no writes; name the primary server',
        isReplica: true,
      };
    }
    if (role.isReadOnly !== 0) {
      return { text: 'is read-only (default_transaction_read_only is on)', isReplica: false };
    }
    return undefined;
  }

  async #readRole(connection: ServerConnection): Promise<ReportedRole> {
    const ask = async (condition: string) => {
      const rows = await connection.run(
        `select pg_is_in_recovery()::int as "isReplica", ${condition}::int as "isReadOnly"`,
        [],
      );
      return rows[0] as unknown as ReportedRole;
    };

    if (this.#mayReadRoles) {
      try {
        return await ask(isReadOnly);
      } catch (error) {
        if (!isDenied(error)) {
          throw error;
        }
        this.#mayReadRoles = false;
      }
    }
    return ask(`${readOnlyDefault}::boolean`);
  }

  async readTables(connection: ServerConnection): Promise<string[]> {
    const rows = await connection.run(
      `select tablename::text as "name", schemaname::text as "schema" from pg_tables
        where schemaname = (${selectSchema(this.#schema)})`,
      [],
    );
    this.#schema = String(rows[0]?.schema ?? this.#schema);
    return rows.map(({ name }) => String(name));
  }

  /** Supabase grants each new table to the two roles with which its Data API serves the public. */
  override async unpublish(connection: ServerConnection): Promise<void> {
    const tables = [...allTables, migrationsTable, `${migrationsTable}_lock`];
    const rows = await connection.run(
      `select format('revoke all on %s from %s', to_regclass(name), to_regrole(role)) as "sql"
        from unnest(array['${tables.join("', '")}']) as name,
          unnest(array['anon', 'authenticated']) as role
        where role <> current_user
          and has_table_privilege(to_regclass(name), 'select with grant option')
          and has_table_privilege(to_regrole(role), to_regclass(name), 'select, insert, delete')`,
      [],
    );
    if (rows.length > 0) {
      await runTransaction(
        connection,
        this.beginWrite,
        runEach(rows.map(({ sql }) => String(sql))),
      );
    }
  }

  async readDurability(connection: ServerConnection): Promise<ServerSettings> {
    const rows = await connection.run(
      `select current_setting('fsync') as "fsync", current_setting('full_page_writes') as "full_page_writes",
        current_setting('synchronous_commit') as "synchronous_commit"`,
      [],
    );
    const durability = rows[0] as Record<string, string>;
    const weak = Object.entries(durability).filter(
      ([, value]) => value !== 'on' && value !== 'remote_apply',
    );
    return { durability, weak: weak.map(([name, value]) => `${name} is ${value} and must be on`) };
  }

  async readFiles(connection: ServerConnection): Promise<ServerFiles> {
    const rows = await connection.run(
      `select (select setting from pg_settings where name = 'data_directory') as "directory",
        current_setting('cluster_name') as "cluster",
        pg_relation_filepath(coalesce(to_regclass('log_segments'), 'pg_class')) as "file",
        (extract(epoch from pg_postmaster_start_time()) * 1000)::bigint as "startedAt",
        inet_client_port() as "clientPort"`,
      [],
    );

    const { directory, cluster, file, startedAt, clientPort } = rows[0] as unknown as ReportedFiles;
    const hasOwnTablespace = !file.startsWith('base/');
    return {
      directory: hasOwnTablespace ? undefined : (directory ?? debianDirectoryOf(cluster)),
      subdirectory: dirname(file),
      startedAt: startedAt - allocationMs,
      clientPort: clientPort ?? undefined,
    };
  }

  /**
   * A row takes its share of a page, and rows of mixed sizes leave gaps. The parts of a split row
   * fill their pages, except for the last part.
   */
  footprintOf(rowBytes: number): number {
    const bytes = rowBytes + rowHeadBytes;
    if (bytes > pageBytes) {
      return Math.ceil(1.1 * bytes + pageBytes / 4);
    }
    return Math.ceil((1.25 * pageBytes) / Math.floor(pageBytes / bytes));
  }

  /** Autovacuum would wait for a minute, and until a fifth of the rows are deleted. */
  override async reclaim(signal: AbortSignal): Promise<void> {
    const connection = (await this.connect()) as PostgresConnection;
    const drop = () => connection.destroy();
    signal.addEventListener('abort', drop);
    try {
      signal.throwIfAborted();
      await connection.vacuum();
    } finally {
      signal.removeEventListener('abort', drop);
      await connection.close();
    }
  }

  async readRecreateSql(connection: ServerConnection): Promise<string> {
    const rows = await connection.run(
      `select format('DROP DATABASE %1$I; CREATE DATABASE %1$I OWNER %2$s;', datname, datdba::regrole)
        as "sql" from pg_database where datname = current_database()`,
      [],
    );
    return String(rows[0]!.sql);
  }

  /**
   * Tries to take the lock. From here on, the session can write only after `beginWrite`. If that is
   * cancelled, the statements pipelined behind it fail, instead of committing one by one. This is
   * not among `sessionSettings`, because a pooler may pass those on to its other clients.
   */
  async takeLock(connection: ServerConnection): Promise<boolean> {
    const { classid, objid } = lockKey;
    const rows = await connection.run(
      `select pg_try_advisory_lock(?, ?)::int as "taken", set_config('default_transaction_read_only', 'on', false)`,
      [classid, objid],
    );
    return rows[0]?.taken === 1;
  }

  async readLockHolder(connection: ServerConnection): Promise<number | undefined> {
    const { classid, objid } = lockKey;
    const rows = await connection.run(
      `select pid as "holder" from pg_locks join pg_database on pg_database.oid = database
        where locktype = 'advisory' and classid = ? and objid = ? and datname = current_database()`,
      [classid, objid],
    );
    return rows[0]?.holder as number | undefined;
  }

  async endSession(connection: ServerConnection, session: number): Promise<void> {
    await connection.run('select pg_terminate_backend(?)', [session]);
  }

  async #config(tls: ConnectionOptions | undefined): Promise<DriverConfig> {
    const { host, port, socket, user, password, database, channelBinding } = this.address;
    return {
      host: socket ?? host,
      port,
      user,
      database,
      ssl: tls ?? false,
      enableChannelBinding: tls !== undefined && channelBinding !== undefined,
      ...(channelBinding === 'require' && { connection: await this.#boundConnection(tls) }),
      ...(password !== '' && { password }),
      application_name: 'chasqui',
      connectionTimeoutMillis: connectMs,
      keepAlive: true,
    };
  }

  async #boundConnection(ssl: ConnectionOptions | undefined): Promise<Connection> {
    const { Connection } = (await import('pg')).default;
    const connection = new Connection({ ssl, keepAlive: true } as ClientConfig);
    requireChannelBinding(connection, this.location);
    return connection;
  }
}
