import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import knex from 'knex';
import { isUpToDate, migrateStore } from '../migrate-store.ts';
import { LogStore, type WriteOperation } from '../queries/log-store.ts';
import { beginBoot, numberWrite, openedByAnother, readWriteMark } from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import type { Query } from '../queries/query.ts';
import { StorageError, type StorageIdentity, type StorageStats } from '../storage-adapter.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import type { StorageOptions } from './dialect.ts';
import { runTransaction } from './run-transaction.ts';
import { type Retries, ServerError, storageError } from './server-errors.ts';

/** How long to wait for the database lock. The server keeps a killed process's session and lock for a moment. */
const lockWaitMs = 3_000;
const lockPauseMs = 50;

/**
 * The only session that writes. It holds the lock of the database. The lock ends with the connection, so every
 * transaction also checks that no other node has opened the store since. Each transaction stores its number. After a
 * commit without an answer, the number tells whether it happened. If the number went back, a server that lacks
 * confirmed writes has replaced the primary.
 */
export class ServerWriter {
  readonly #server: DatabaseServer;
  readonly #retries: Retries;
  readonly #options: StorageOptions;
  #connection: ServerConnection | undefined;
  #store: LogStore | undefined;
  /** The sequence number of the last committed write transaction. */
  #lastWrite = 0;
  durability: StorageStats['durability'] = {};
  /** Called when the connection breaks. */
  onLost = () => {};
  /** Called after a reconnect, before the next write. */
  onReconnected = () => {};

  constructor(server: DatabaseServer, retries: Retries, options: StorageOptions) {
    this.#server = server;
    this.#retries = retries;
    this.#options = options;
  }

  async open(): Promise<StorageIdentity> {
    try {
      const connection = await this.#connect();
      this.#connection = connection;
      await this.#lockAtStart(connection);
      await this.#migrate(connection);
      const { beginWrite: begin } = this.#server;
      const node = await runTransaction(connection, { begin, query: beginBoot(randomUUID(), randomUUID()) });
      const mark = await runTransaction(connection, { begin, query: readWriteMark() });
      this.#lastWrite = mark.lastWrite;
      const store = new LogStore(node, await runTransaction(connection, { begin, query: readPartitions() }));
      this.#store = store;
      connection.onLost = this.onLost;
      const dropSlice = () => this.#write((guard) => store.dropUnfinished(guard));
      for (let dropped = await dropSlice(); dropped !== undefined; dropped = await dropSlice()) store.keep(dropped);
      return store.identity;
    } catch (error) {
      await this.close();
      throw storageError(error);
    }
  }

  async write(operation: WriteOperation): Promise<WriteOperation | undefined> {
    const store = this.#store!;
    const written = await this.#write((guard) => store.write(operation, guard));
    store.keep(written);
    return written.continueWith;
  }

  async close(): Promise<void> {
    await this.#connection?.close();
    this.#connection = undefined;
  }

  /** Reconnects to the database and retakes its exclusive lock before another node can. */
  async reconnect(): Promise<void> {
    await this.#retries.run(() => this.#connected());
  }

  /**
   * Runs one transaction exactly once, even when the connection breaks. `make` builds its statements, which must begin
   * with `guard`: the check that this process still owns the store.
   */
  async #write<Result>(make: (guard: Query<void>) => Query<Result>): Promise<Result> {
    const { bootSequence } = this.#store!.identity;
    const number = this.#lastWrite + 1;
    let committing: { readonly result: Result } | undefined;
    const result = await this.#retries.run(async () => {
      const connection = await this.#connected();
      // The commit got no answer. The number in the store tells whether it happened.
      if (committing !== undefined && (await this.#readMark(connection)) === number) return committing.result;
      committing = undefined;
      return runTransaction(connection, {
        begin: this.#server.beginWrite,
        query: make(numberWrite(bootSequence, number)),
        onCommit: (result) => {
          committing = { result };
        },
      });
    });
    this.#lastWrite = number;
    return result;
  }

  /** Returns the writer's database connection. If it broke, reconnects, retakes the lock and checks for lost writes. */
  async #connected(): Promise<ServerConnection> {
    const before = this.#connection;
    if (before !== undefined && !before.isLost) return before;
    const connection = await this.#connect();
    try {
      const hasLock = await this.#server.takeLock(connection);
      const lastWrite = await this.#readMark(connection);
      if (!hasLock) {
        // The old session of this process may still hold the lock, if the server has not noticed the disconnect.
        if (before !== undefined) await this.#server.endSession(connection, before.session);
        throw new ServerError('temporary', `${this.#server.place} is locked by another session`);
      }
      if (lastWrite < this.#lastWrite) throw this.#lostWrites(this.#lastWrite - lastWrite);
    } catch (error) {
      connection.destroy();
      throw error;
    }
    this.#connection = connection;
    connection.onLost = this.onLost;
    this.onReconnected();
    return connection;
  }

  async #connect(): Promise<ServerConnection> {
    const connection = await this.#server.connect();
    try {
      await this.#server.requireOwnSession?.(connection);
      const { durability, weak } = await this.#server.readSettings(connection);
      if (weak.length > 0 && this.#options.acceptWeakDurability !== true) {
        throw new StorageError(
          'weak_durability',
          `${this.#server.place} may lose what it has confirmed: ${weak.join(', ')}; or start with --accept-weak-durability`,
        );
      }
      this.durability = weak.length === 0 ? durability : { ...durability, weak: weak.join(', ') };
      return connection;
    } catch (error) {
      connection.destroy();
      throw error;
    }
  }

  async #lockAtStart(connection: ServerConnection): Promise<void> {
    const giveUpAt = performance.now() + lockWaitMs;
    while (!(await this.#server.takeLock(connection))) {
      if (performance.now() > giveUpAt) {
        throw new StorageError('in_use', `${this.#server.place} is in use by another node; stop that node first`);
      }
      await pause(lockPauseMs);
    }
  }

  async #migrate(connection: ServerConnection): Promise<void> {
    const { place, migrations, tablesQuery } = this.#server;
    const { rows } = await connection.run(tablesQuery, []);
    if (rows.length > 0 && !rows.some(({ name }) => name === 'knex_migrations')) {
      throw new StorageError('invalid', `${place} is a database of another program; give the node one of its own`);
    }
    if (rows.length === 0 && this.#options.mustExist === true) {
      throw new StorageError('invalid', `There is no store in ${place}.`);
    }
    if (rows.length > 0) {
      const applied = await connection.run('select name from knex_migrations', []);
      if (isUpToDate(applied.rows as unknown as { name: string }[])) return;
    }
    const database = knex({ ...migrations, pool: { min: 0, max: 1 } });
    try {
      await migrateStore(database);
    } finally {
      await database.destroy();
    }
  }

  /** Reads the sequence number of the last committed write. Rejects if another process has opened the store. */
  async #readMark(connection: ServerConnection): Promise<number> {
    const mark = await runTransaction(connection, { begin: this.#server.beginRead, query: readWriteMark() });
    if (mark.bootSequence !== this.#store?.identity.bootSequence) throw openedByAnother();
    return mark.lastWrite;
  }

  #lostWrites(count: number): StorageError {
    const { place } = this.#server;
    return new StorageError(
      'failed',
      `${place} has lost the last ${count} writes that it had confirmed: did another server take its place?`,
    );
  }
}
