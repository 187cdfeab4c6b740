import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { sql } from '../generated/sql.ts';
import {
  isUpToDate,
  migrateStore,
  migrationsTable,
  requireOwnDatabase,
  requireUpToDate,
} from '../migrate-store.ts';
import { LogStore, type WriteOperation } from '../queries/log-store.ts';
import {
  beginBoot,
  numberWrite,
  openedByAnother,
  readIdentity,
  readWriteMark,
} from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import type { Query } from '../queries/query.ts';
import {
  performReadAhead,
  type ReadOperation,
  type ReadResult,
} from '../queries/read-operation.ts';
import { StorageError, type StorageIdentity, type StorageStats } from '../storage-adapter.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import type { Dialect, StorageOptions } from './dialect.ts';
import { runTransaction, runUncommitted } from './run-transaction.ts';
import { Retries, ServerError, storageError } from './server-errors.ts';

const readerCount = 3;
/**
 * How long to wait for the database lock. The server keeps a killed process's session and lock for
 * a moment.
 */
const lockWaitMs = 3_000;
const lockPauseMs = 50;

/**
 * A store in a database server. One session writes, in call order. Other sessions read at the same
 * time.
 *
 * The writing session holds the lock of the database. The lock ends with the connection, so every
 * transaction also checks that no other node has opened the store since. Each transaction stores
 * its number. After a commit without an answer, the number tells whether it happened. If the number
 * went back, a server that lacks confirmed writes has replaced the primary.
 */
export class ServerDialect implements Dialect {
  readonly statsKnow: Dialect['statsKnow'];
  readonly #server: DatabaseServer;
  readonly #retries: Retries;
  readonly #options: StorageOptions;
  readonly #readers: readonly ServerReader[];
  /** The database connection that writes, and holds the exclusive lock. */
  #connection: ServerConnection | undefined;
  #store: LogStore | undefined;
  /** The sequence number of the last committed write transaction. */
  #lastWrite = 0;
  #durability: StorageStats['durability'] = {};
  #earlier: Promise<unknown> = Promise.resolve();
  #fullCount = 0;
  #isOpen = false;

  constructor(server: DatabaseServer, options: StorageOptions) {
    this.#server = server;
    this.statsKnow = { freeBytes: false, exactBytes: server.knowsSize };
    this.#options = options;
    this.#retries = new Retries(server.place, options.onOutage);
    this.#readers = Array.from(
      { length: readerCount },
      () => new ServerReader(server, this.#retries),
    );
  }

  async open(): Promise<StorageIdentity> {
    try {
      const connection = await this.#server.connectChecked((opened) => this.#checkSettings(opened));
      this.#connection = connection;
      await this.#lockAtStart(connection);
      await this.#migrate(connection);
      if (this.#options.readOnly) {
        return await runTransaction(connection, this.#server.beginRead, readIdentity());
      }
      const run = <T>(query: Query<T>) =>
        runTransaction(connection, this.#server.beginWrite, query);
      const node = await run(beginBoot(randomUUID(), randomUUID()));
      this.#lastWrite = (await run(readWriteMark())).lastWrite;
      const store = new LogStore(node, await run(readPartitions()));
      this.#store = store;
      connection.onLost = this.#onLost;
      const dropSlice = () => this.#write((guard) => store.dropUnfinished(guard));
      for (let dropped = await dropSlice(); dropped !== undefined; dropped = await dropSlice()) {
        store.keep(dropped);
      }
      this.#isOpen = true;
      return store.identity;
    } catch (error) {
      await this.close();
      throw storageError(error);
    }
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#earlier;
    await Promise.all(this.#readers.map((reader) => reader.close()));
    await this.#connection?.close();
    this.#connection = undefined;
  }

  write(operation: WriteOperation): Promise<WriteOperation | undefined> {
    const fullSeen = this.#fullCount;
    return this.#inTurn(async () => {
      if (this.#options.readOnly) {
        throw new StorageError('invalid', 'the store is open only for reading');
      }
      // An earlier write hit a full disk after this one was queued. This write may depend on it, so
      // it fails too.
      if (fullSeen < this.#fullCount) {
        throw new StorageError('full', 'an earlier write found the disk full');
      }
      try {
        const store = this.#store!;
        const written = await this.#write((guard) => store.write(operation, guard));
        store.keep(written);
        return written.continueWith;
      } catch (error) {
        if (error instanceof StorageError && error.code === 'full') {
          this.#fullCount += 1;
        }
        throw error;
      }
    });
  }

  read(operation: ReadOperation): Promise<ReadResult> {
    return this.#idlestReader().run(async (connection) => {
      const result = await runUncommitted(
        connection,
        this.#server.beginRead,
        performReadAhead(operation),
      );
      // A read need not wait for its commit.
      connection.command('commit').catch(() => connection.destroy());
      return result;
    });
  }

  async stats(): Promise<StorageStats> {
    const { rows } = await this.#idlestReader().run((connection) =>
      connection.run(this.#server.sizeQuery, []),
    );
    return { bytes: Number(rows[0]?.bytes), freeBytes: undefined, durability: this.#durability };
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#earlier.then(work);
    this.#earlier = done.catch(() => {});
    return done;
  }

  #idlestReader(): ServerReader {
    return this.#readers.reduce((idlest, reader) =>
      reader.waiting < idlest.waiting ? reader : idlest,
    );
  }

  /** Reconnects to the database and retakes its exclusive lock before another node can. */
  readonly #onLost = (): void => {
    // The next write reports a failure.
    if (this.#isOpen) {
      this.#inTurn(() => this.#retries.run(() => this.#connected())).catch(() => {});
    }
  };

  /**
   * Runs one transaction exactly once, even when the connection breaks. `make` builds its
   * statements, which must begin with `guard`: the check that this process still owns the store.
   */
  async #write<Result>(make: (guard: Query<void>) => Query<Result>): Promise<Result> {
    const { bootSequence } = this.#store!.identity;
    const number = this.#lastWrite + 1;
    let committing: { readonly result: Result } | undefined;
    const result = await this.#retries.run(async () => {
      const connection = await this.#connected();
      // The commit got no answer. The number in the store tells whether it happened.
      if (committing !== undefined && (await this.#readMark(connection)) === number) {
        return committing.result;
      }
      committing = undefined;
      const result = await runUncommitted(
        connection,
        this.#server.beginWrite,
        make(numberWrite(bootSequence, number)),
      );
      // From here on, a failure leaves the outcome unknown.
      committing = { result };
      await connection.command('commit');
      return result;
    });
    this.#lastWrite = number;
    return result;
  }

  /**
   * Returns the writer's database connection. If it broke, reconnects, retakes the lock and checks
   * for lost writes.
   */
  async #connected(): Promise<ServerConnection> {
    const before = this.#connection;
    if (before !== undefined && !before.isLost) {
      return before;
    }
    this.#connection = await this.#server.connectChecked(async (connection) => {
      await this.#checkSettings(connection);
      const hasLock = await this.#server.takeLock(connection);
      const lastWrite = await this.#readMark(connection);
      if (!hasLock) {
        // The old session of this process may still hold the lock, if the server has not noticed
        // the disconnect.
        if (before !== undefined) {
          await this.#server.endSession(connection, before.session);
        }
        throw new ServerError('temporary', `${this.#server.place} is locked by another session`);
      }
      if (lastWrite >= this.#lastWrite) {
        return;
      }
      const lost = `has lost the last ${this.#lastWrite - lastWrite} writes that it had confirmed`;
      throw new StorageError(
        'failed',
        `${this.#server.place} ${lost}: did another server take its place?`,
      );
    });
    this.#connection.onLost = this.#onLost;
    // Another server may be the primary now. The readers must see what is written there.
    for (const reader of this.#readers) {
      reader.disconnect();
    }
    return this.#connection;
  }

  /**
   * Rejects if writes on this database connection would be unsafe: a shared session, or weak
   * durability settings.
   */
  async #checkSettings(connection: ServerConnection): Promise<void> {
    await this.#server.requireOwnSession?.(connection);
    const { durability, weak } = await this.#server.readSettings(connection);
    if (weak.length > 0 && this.#options.acceptWeakDurability !== true) {
      throw new StorageError(
        'weak_durability',
        `${this.#server.place} may lose what it has confirmed: ${weak.join(', ')}; or start with --accept-weak-durability`,
      );
    }
    this.#durability = weak.length === 0 ? durability : { ...durability, weak: weak.join(', ') };
  }

  async #lockAtStart(connection: ServerConnection): Promise<void> {
    const giveUpAt = performance.now() + lockWaitMs;
    while (!(await this.#server.takeLock(connection))) {
      if (performance.now() > giveUpAt) {
        throw new StorageError(
          'in_use',
          `${this.#server.place} is in use by another node; stop that node first`,
        );
      }
      await pause(lockPauseMs);
    }
  }

  async #migrate(connection: ServerConnection): Promise<void> {
    const { place, migrations, tablesQuery } = this.#server;
    const readNames = async (query: string) =>
      (await connection.run(query, [])).rows.map(({ name }) => String(name));
    const tables = await readNames(tablesQuery);
    const applied = tables.includes(migrationsTable)
      ? await readNames(sql.readMigrations().sql)
      : [];
    requireOwnDatabase(tables, applied, place);
    if (tables.length === 0 && this.#options.mustExist === true) {
      throw new StorageError('invalid', `There is no store in ${place}.`);
    }
    if (tables.length > 0 && this.#options.readOnly) {
      requireUpToDate(applied, place);
    }
    if (isUpToDate(applied)) {
      return;
    }
    const { default: knex } = await import('knex'); // Loaded late: only a migration needs it.
    const database = knex(migrations);
    await migrateStore(database).finally(() => database.destroy());
  }

  /**
   * Reads the sequence number of the last committed write. Rejects if another process has opened
   * the store.
   */
  async #readMark(connection: ServerConnection): Promise<number> {
    const mark = await runTransaction(connection, this.#server.beginRead, readWriteMark());
    if (mark.bootSequence !== this.#store?.identity.bootSequence) {
      throw openedByAnother();
    }
    return mark.lastWrite;
  }
}

/**
 * A session that runs reads one at a time. After a broken connection it reconnects and retries:
 * reads are safe to repeat.
 */
class ServerReader {
  readonly #server: DatabaseServer;
  readonly #retries: Retries;
  #connection: ServerConnection | undefined;
  #earlier: Promise<unknown> = Promise.resolve();
  /** The number of reads queued or running on this database connection. */
  waiting = 0;

  constructor(server: DatabaseServer, retries: Retries) {
    this.#server = server;
    this.#retries = retries;
  }

  /** Closes the database connection. The next read opens a new one. */
  disconnect(): void {
    this.#connection?.destroy();
  }

  async close(): Promise<void> {
    await this.#earlier;
    await this.#connection?.close();
    this.#connection = undefined;
  }

  async run<T>(ask: (connection: ServerConnection) => Promise<T>): Promise<T> {
    this.waiting += 1;
    const answer = this.#earlier.then(() =>
      this.#retries.run(async () => ask(await this.#connected())),
    );
    this.#earlier = answer.catch(() => {});
    try {
      return await answer;
    } finally {
      this.waiting -= 1;
    }
  }

  async #connected(): Promise<ServerConnection> {
    if (this.#connection !== undefined && !this.#connection.isLost) {
      return this.#connection;
    }
    // `readSettings` refuses a replica, which may lack the newest writes.
    this.#connection = await this.#server.connectChecked((connection) =>
      this.#server.readSettings(connection),
    );
    return this.#connection;
  }
}
