import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { promisify } from 'node:util';
import type { Knex } from 'knex';
import type { SqlRow, SqlValue } from '../../queries/query.ts';
import { StorageError, type StorageStats } from '../../storage-adapter.ts';
import type { StorageOptions } from '../dialect.ts';
import type { DatabaseEndpoint, ServerFiles } from './locate-server-disk.ts';
import { type DatabaseAddress, tlsOptions } from './server-address.ts';
import { hasKind, ServerError, saysNoTls, toServerError } from './server-errors.ts';

/** The longest time for one statement, also while its data is still flowing. */
export const queryTimeoutMs = 30_000;
export const connectMs = 10_000;
/**
 * A connection is dropped if it moves no byte for this long while a statement runs. After a
 * failover, the old server's machine may be gone without closing its connections. An idle
 * connection sends a ping after this time.
 */
const silenceMs = 10_000;
export const noResponseText = `no response for ${silenceMs / 1000} s`;
/**
 * The server ends a session whose client sends or reads nothing for this long. That releases the
 * lock of a node that is frozen or has lost its machine. TCP keepalives alone would not: a proxy
 * responds to them, and Linux sends none while data is unacknowledged.
 */
export const sessionTimeoutSeconds = 25;
/** The longest wait for another transaction's lock. It must be shorter than `silenceMs`. */
export const lockTimeoutSeconds = 5;
/** The time that a server gets to confirm the end of a session. */
const closeMs = 1_000;
/** The longest name of a new database. PostgreSQL silently cuts a longer one. */
export const nameBytesMax = 63;

/**
 * One session with a database server. Calls may overlap and run in call order. They reject with
 * `ServerError` only. After a call of a transaction has failed, those that overlap it have no
 * effect, not even `commit`. Numbers are exact up to 2^53, and bytes come back as they were stored.
 */
export abstract class ServerConnection {
  /** The database server's id for this connection. */
  abstract readonly session: number;
  /** Whether the connection is broken or closed. */
  isLost = false;
  /** Called once when the connection breaks, but not after `close`. */
  onLost = () => {};
  readonly #socket: Socket;
  protected readonly location: string;
  /** The number of calls that wait for the server's response. */
  #pendingCalls = 0;

  constructor(driver: Pick<EventEmitter, 'on'>, socket: Socket, location: string) {
    this.#socket = socket;
    this.location = location;
    driver.on('error', () => this.#markLost());
    driver.on('end', () => this.#markLost());
    socket.setTimeout(silenceMs).on('timeout', () => {
      if (this.#pendingCalls > 0) {
        this.destroy(noResponseText);
      } else {
        this.command('select 1').catch(() => {}); // A broken connection calls `onLost`.
      }
    });
  }

  /** The two ports of the connection. Undefined if its other end has a foreign address. */
  get localPorts(): DatabaseEndpoint | undefined {
    const { localAddress, localPort, remoteAddress = '', remotePort } = this.#socket;
    const isLocal = remoteAddress === localAddress || remoteAddress.startsWith('127.');
    return isLocal ? { ownPort: localPort!, serverPort: remotePort! } : undefined;
  }

  /** Lets the server work in silence for any time. */
  protected allowSilence(): void {
    this.#socket.setTimeout(0);
  }

  /** Gives a new session its settings. */
  abstract setUp(statements: readonly string[]): Promise<void>;
  /**
   * Lets transactions begin at once. In a new session, each one first waits until the server has
   * applied all commits of its replication group.
   */
  stopWaitingForGroup?(): Promise<void>;
  /**
   * Runs a statement, and returns its rows. Each `?` takes one value. `allowsHex` lets bytes go
   * into the SQL text.
   */
  abstract run(sql: string, values: readonly SqlValue[], allowsHex?: boolean): Promise<SqlRow[]>;
  /**
   * Runs an update of one row, whose SQL ends with its conditions. If it finds no row, it fails
   * with `fenced` or `moved`. So the caller need not wait for it before it calls `commit`.
   */
  abstract guard(sql: string, values: readonly SqlValue[]): Promise<void>;
  /** Commits durably. After a rejection the outcome is unknown, and the caller must roll back. */
  abstract commit(): Promise<void>;
  /** Runs SQL that has no values and is not prepared, such as `begin`. */
  abstract command(sql: string): Promise<void>;
  /** Runs a select that has no deadline, and passes each row on without keeping it. */
  protected abstract stream(sql: string, onRow: (row: SqlRow) => void): Promise<void>;
  /** Asks the driver to end the session. */
  protected abstract end(): Promise<void>;

  /**
   * Runs a select of any size, and calls `onRow` as each row arrives. No other call may overlap it.
   * If `onRow` throws, this drops the connection and rejects with that error.
   */
  async scan(sql: string, onRow: (row: SqlRow) => void): Promise<void> {
    let failure: unknown;
    const take = (row: SqlRow) => {
      try {
        if (failure === undefined) {
          onRow(row);
        }
      } catch (error) {
        failure = error;
        this.destroy();
      }
    };

    await this.awaitDriver(this.stream(sql, take)).catch((error) => {
      failure ??= error;
    });
    if (failure !== undefined) {
      throw failure;
    }
  }

  async rollBack(): Promise<void> {
    if (!this.isLost) {
      await this.command('rollback').catch(() => this.destroy());
    }
  }

  async close(): Promise<void> {
    if (this.isLost) {
      return;
    }
    this.isLost = true;
    this.#socket.setTimeout(closeMs);
    await this.awaitDriver(this.end()).catch(() => {});
  }

  /** Drops the connection. Running statements fail with this reason. */
  destroy(reason = 'the connection was dropped'): void {
    this.#markLost();
    this.#socket.destroy(new Error(reason));
  }

  /** Drops the connection if the retry after this error needs a new one. */
  dropAfter(error: unknown): void {
    if (hasKind(error, 'lost') || hasKind(error, 'unlisted')) {
      this.destroy();
    }
  }

  /**
   * Awaits a call of the driver, and rethrows its error as a `ServerError`. Drops the connection if
   * only a new one can help.
   */
  protected async awaitDriver<T>(call: Promise<T>): Promise<T> {
    this.#pendingCalls += 1;
    try {
      return await call;
    } catch (cause) {
      const error = this.classify(cause);
      if (error.kind === 'lost' || error.kind === 'missing') {
        this.destroy();
      }
      throw error;
    } finally {
      this.#pendingCalls -= 1;
    }
  }

  protected classify(cause: unknown): ServerError {
    return toServerError(cause, this.location);
  }

  #markLost(): void {
    if (this.isLost) {
      return;
    }
    this.isLost = true;
    this.onLost();
  }
}

export interface ServerSettings {
  /** The durability settings that the server reports, by name. */
  readonly durability: StorageStats['durability'];
  /**
   * Settings that could lose a commit, each with the value that it needs:
   * `fsync is off and must be on`.
   */
  readonly weak: readonly string[];
}

/** The reason for which a server is no primary. */
export interface ReadOnlyCause {
  /** The words that follow the server's location in a message: `is read-only (read_only is on)`. */
  readonly text: string;
  /** Whether the server is known to be a replica. Otherwise it may be one, or a paused primary. */
  readonly isReplica: boolean;
}

/** The sizes that a server reports. */
export interface StoreSize {
  /** The size of the database. */
  readonly bytes: number;
  /**
   * The size of the log's table. It may be out of date, but is no larger than the table's files.
   */
  readonly logBytes: number;
  /** The space in those files that the server itself reports as free. */
  readonly logFreeBytes: number;
  readonly walBytesMax: number | undefined;
}

/** A connection as Knex opens it. Both drivers pass `done` the error, if there is one. */
export interface DriverSession {
  query(sql: string, done: (error: unknown) => void): void;
}

/** Sends each statement alone, because a proxy may refuse a multi-statement query. */
async function runEach(session: DriverSession, statements: readonly string[]): Promise<void> {
  const query = promisify(session.query.bind(session));
  for (const sql of statements) {
    await query(sql);
  }
}

/** The SQL and the operations that differ between PostgreSQL and MySQL. */
export abstract class DatabaseServer {
  /** The database URL without user and password, for error messages. */
  readonly location: string;
  /** SQL that begins a write transaction, which sees the latest commits. */
  abstract readonly beginWrite: string;
  abstract readonly beginRead: string;
  /** SQL that gives a new session the settings that the code relies on. */
  protected abstract readonly setUpSession: readonly string[];
  /** SQL that selects the fields of `StoreSize`. */
  abstract readonly sizeQuery: string;
  /** Whether the database reports an up-to-date size. MySQL updates its sizes only now and then. */
  abstract readonly knowsSize: boolean;
  readonly acceptsWeakDurability: boolean;
  protected readonly address: DatabaseAddress;
  /** Whether the last connection found no TLS on the server, which `sslmode=prefer` allows. */
  #lacksTls = false;

  constructor(address: DatabaseAddress, options: StorageOptions = {}) {
    this.acceptsWeakDurability = options.acceptWeakDurability === true;
    this.address = address;
    this.location = address.location;
  }

  /** The Knex configuration for migrations. Their session gets the usual settings and deadline. */
  get migrations(): Knex.Config {
    const afterCreate = (session: DriverSession, done: (error?: unknown) => void) => {
      const socket = this.socketOf(session);
      socket.setTimeout(silenceMs, () => socket.destroy(new Error(noResponseText)));
      runEach(session, this.setUpSession).then(() => done(), done);
    };
    const tls = this.#lacksTls ? undefined : tlsOptions(this.address);
    return { ...this.knexConfig(tls), pool: { min: 0, max: 1, afterCreate } };
  }

  /** Knex's driver, and its options for connecting. */
  protected abstract knexConfig(tls: ConnectionOptions | undefined): Knex.Config;
  protected abstract socketOf(session: DriverSession): Socket;
  /** Logs in within `connectMs`. Only a `ServerConnection` gives a statement a deadline. */
  protected abstract connectWith(tls: ConnectionOptions | undefined): Promise<ServerConnection>;

  async #logIn(): Promise<ServerConnection> {
    try {
      const connection = await this.connectWith(tlsOptions(this.address));
      this.#lacksTls = false;
      return connection;
    } catch (error) {
      if (this.address.tls !== 'prefer' || !saysNoTls((error as Error).message)) {
        throw error;
      }
      this.#lacksTls = true;
      return this.connectWith(undefined);
    }
  }

  /**
   * Opens a database connection and runs `check` on it. Drops the connection if the check rejects.
   */
  async connect(
    check?: (connection: ServerConnection) => Promise<unknown>,
  ): Promise<ServerConnection> {
    const connection = await this.#logIn();
    try {
      await connection.setUp(this.setUpSession);
      await check?.(connection);
      return connection;
    } catch (error) {
      connection.destroy();
      throw error;
    }
  }

  /**
   * Rejects with a StorageError if a connection pooler shares the database session with other
   * clients. The session's lock would then not keep other nodes out.
   */
  requireOwnSession?(connection: ServerConnection): Promise<void>;
  /** Rejects with a StorageError if the server is too old or cannot store the largest row. */
  abstract requireSupported(connection: ServerConnection): Promise<void>;
  /**
   * Reads why the server is no primary. Undefined for a primary: a server that is no replica and has
   * no read-only setting, not even one that the session's user could override.
   */
  abstract readReadOnlyCause(connection: ServerConnection): Promise<ReadOnlyCause | undefined>;

  /**
   * Rejects with a `lost` ServerError unless the server is a primary. Any other server may lack the
   * newest writes, so it must serve no read and prove no loss.
   */
  async requirePrimary(connection: ServerConnection): Promise<void> {
    const cause = await this.readReadOnlyCause(connection);
    if (cause !== undefined) {
      throw new ServerError('lost', `${this.location} ${cause.text}`);
    }
  }

  abstract readDurability(connection: ServerConnection): Promise<ServerSettings>;
  /** Reads the names of the database's tables. */
  abstract readTables(connection: ServerConnection): Promise<string[]>;
  /**
   * Tries to lock the database and returns whether it succeeded. The lock lasts until the session
   * ends.
   */
  abstract takeLock(connection: ServerConnection): Promise<boolean>;
  /** Reads the id of the session that holds the store's lock. Undefined if the lock is free. */
  abstract readLockHolder(connection: ServerConnection): Promise<number | undefined>;
  /** Kills a database session of the same user. */
  abstract endSession(connection: ServerConnection, session: number): Promise<void>;

  /** Returns the node's end of a connection. Undefined if it leads to another machine. */
  endpointOf(connection: ServerConnection): DatabaseEndpoint | undefined {
    return this.socketPath ?? connection.localPorts;
  }

  /** The Unix socket to which the node connects. Undefined for TCP. */
  protected abstract readonly socketPath: string | undefined;
  /** Reads where the server keeps its files. */
  abstract readFiles(connection: ServerConnection): Promise<ServerFiles>;
  /** Reads what an operator must know about the server's binary log. Undefined if it has none. */
  describeBinaryLog?(connection: ServerConnection): Promise<string | undefined>;
  /** Revokes the privileges with which a provider would publish the store's tables. */
  unpublish?(connection: ServerConnection): Promise<void>;
  /** Returns the most space that a row of this size takes in the log's table. */
  abstract footprintOf(rowBytes: number): number;
  /** Makes the space of the log's deleted rows reusable, if the server does not do that at once. */
  reclaim?(signal: AbortSignal): Promise<void>;

  /** The databases that a server has from its installation, and that any user may connect to. */
  abstract readonly systemDatabases: readonly string[];
  /** SQL that creates the store's database. */
  abstract readonly createDatabaseSql: string;
  /** Reads the SQL that replaces the store's database with an empty one of the same owner. */
  abstract readRecreateSql(connection: ServerConnection): Promise<string>;
  /** Reads which SQL an administrator must run after `createDatabaseSql`, such as a grant. */
  readSetUpSql?(connection: ServerConnection): Promise<string[]>;

  /** Throws `invalid` unless a new database can have the store's name. */
  requireValidName(): void {
    const { database } = this.address;
    if (Buffer.byteLength(database) > nameBytesMax || /\p{C}/u.test(database)) {
      throw new StorageError(
        'invalid',
        `A database cannot be called ${JSON.stringify(database)}: choose a name of at most ${nameBytesMax} bytes, without control characters.`,
      );
    }
  }

  protected unfit(why: string): StorageError {
    return new StorageError('unavailable', `${this.location} ${why}`);
  }
}
