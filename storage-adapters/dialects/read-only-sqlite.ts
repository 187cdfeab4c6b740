import { statSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { requireUpToDate } from '../migrate-store.ts';
import { invalid } from '../partition-rules.ts';
import { readIdentity } from '../queries/node-row.ts';
import { performRead, type ReadOperation, type ReadResult } from '../queries/read-operation.ts';
import type { StorageIdentity, StorageStats } from '../storage-adapter.ts';
import type { Dialect } from './dialect.ts';
import { diskFreeBytes } from './disk-space.ts';
import {
  appliedMigrations,
  fromSqliteError,
  openWithoutChanges,
  pageSize,
  shareLock,
} from './sqlite-connection.ts';
import { SqliteSession } from './sqlite-session.ts';

/** The settings with which a node writes every SQLite file. */
const durability = { journal_mode: 'wal', synchronous: 'FULL' };

/**
 * Reads a backup, or the SQLite file of a stopped node. It changes nothing, so the directory may be
 * read-only.
 */
export class ReadOnlySqlite implements Dialect {
  readonly supports = { freeBytes: true, exactBytes: true, onServer: false };
  readonly #path: string;
  #opened = new DisposableStack();
  #session: SqliteSession | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  async open(): Promise<StorageIdentity> {
    using opened = new DisposableStack();
    try {
      opened.use(shareLock(this.#path));
      const connection = opened.adopt(openWithoutChanges(this.#path), (open) => open.close());
      requireUpToDate(appliedMigrations(connection, this.#path), this.#path);
      this.#session = new SqliteSession(connection, this.#path);
      const identity = this.#session.read(readIdentity());
      this.#opened = opened.move();
      return identity;
    } catch (error) {
      throw fromSqliteError(error, this.#path);
    }
  }

  async close(): Promise<void> {
    this.#opened.dispose();
  }

  async write(): Promise<never> {
    throw invalid('the store is open only for reading');
  }

  async read(operation: ReadOperation): Promise<ReadResult> {
    await setImmediate(); // SQLite blocks this thread. The delay lets it see Ctrl-C.
    return this.#session!.read(performRead(operation));
  }

  async stats(): Promise<StorageStats> {
    const sizeOf = (file: string) => statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    const freeBytes = (await diskFreeBytes(this.#path)) + this.#session!.freePages() * pageSize;
    return { bytes: sizeOf(this.#path) + sizeOf(`${this.#path}-wal`), freeBytes, durability };
  }
}
