// The program of SQLite's worker threads. `sqlite.ts` starts one writer and some readers.

import { randomUUID } from 'node:crypto';
import { parentPort, workerData } from 'node:worker_threads';
import Sqlite, { type Database, type Statement as Prepared } from 'better-sqlite3';
import { isUpToDate, migrateStore } from '../migrate-store.ts';
import { LogStore, type WriteOperation } from '../queries/log-store.ts';
import { beginBoot } from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import type { Insertion, Query, SqlRow, SqlValue, Statement } from '../queries/query.ts';
import { performRead, type ReadOperation } from '../queries/read-operation.ts';
import { StorageError } from '../storage-adapter.ts';
import { buffersOf, packAnswer } from './packed-answer.ts';
import { configureWriter, openReader, pageSize, sqliteError, takeLock } from './sqlite-connection.ts';
import { WalRoom } from './wal-room.ts';

const releaseMs = 5;
const pagesAtOnce = 4;
/** The size of a page in the write-ahead log, with its header. */
const frameBytes = pageSize + 24;
/** Measuring the write-ahead log takes a tenth of a small commit. So it is done only after this many appends or bytes. */
const unmeasuredMax = { commits: 8, bytes: 64 * 1024 };

/** The length of the write-ahead log in bytes. */
export interface WalLength {
  readonly bytes: number;
  /** Bytes not yet copied into the database file. */
  readonly uncopied: number;
}

/** Runs queries on one connection, each statement prepared once. Throws StorageErrors only. */
export class SqliteSession {
  readonly #connection: Database;
  readonly #prepared = new Map<string, Prepared<unknown[], SqlRow>>();

  constructor(connection: Database) {
    this.#connection = connection;
  }

  /** Runs a query and commits it, or rolls back and throws. */
  write<Result>(query: Query<Result>): Result {
    return this.#transaction('begin immediate', query);
  }

  /** Runs a query on one snapshot of the database. */
  read<Result>(query: Query<Result>): Result {
    return this.#transaction('begin', query);
  }

  /** Copies as much of the write-ahead log into the database as is possible without blocking others. */
  copyWal(): WalLength {
    this.#walCheckpoint('PASSIVE');
    return this.walLength(); // The result of PASSIVE misses commits made during the copy.
  }

  /** The number of unused pages in the file. SQLite reuses them before the file grows. */
  freePages(): number {
    return this.#attempt(() => Number(this.#prepare('pragma freelist_count').get()?.freelist_count));
  }

  /**
   * Shrinks the SQLite file by about `pages` free pages, and returns how many it removed. It stops after a few
   * milliseconds, because writes wait meanwhile.
   */
  releasePages(pages: number): number {
    // A used page at the end of the file is moved first, which takes longer the more free pages there are.
    const before = this.freePages();
    const least = before - pages;
    const step = this.#connection.transaction(() => {
      const giveUpAt = performance.now() + releaseMs;
      let free = before;
      let last: number;
      do {
        last = free;
        this.#connection.pragma(`incremental_vacuum(${pagesAtOnce})`);
        free = this.freePages();
      } while (free < last && free > least && performance.now() < giveUpAt);
      return before - free;
    });
    return this.#attempt(() => step.immediate());
  }

  walLength(): WalLength {
    return this.#walCheckpoint('NOOP');
  }

  #walCheckpoint(mode: 'NOOP' | 'PASSIVE'): WalLength {
    const row = this.#attempt(() => this.#prepare(`pragma wal_checkpoint(${mode})`).get());
    const frames = Math.max(0, Number(row?.log));
    return { bytes: frames * frameBytes, uncopied: (frames - Math.max(0, Number(row?.checkpointed))) * frameBytes };
  }

  #transaction<Result>(begin: string, query: Query<Result>): Result {
    return this.#attempt(() => {
      this.#prepare(begin).run();
      try {
        let step = query.next([]);
        while (!step.done) step = query.next(this.#execute(step.value));
        this.#prepare('commit').run();
        return step.value;
      } catch (error) {
        // A full disk or an I/O error has already rolled back.
        if (this.#connection.inTransaction) this.#prepare('rollback').run();
        throw error;
      }
    });
  }

  #execute(statement: Statement | Insertion): SqlRow[] {
    if ('into' in statement) {
      const { into, rows } = statement;
      const prepared = this.#prepare(into, () => `insert into ${into} values (${rows[0]!.map(() => '?').join(', ')})`);
      for (const row of rows) prepared.run(row as SqlValue[]);
      return [];
    }
    const { sql, values, returnsRows, unlessChanged } = statement;
    const prepared = this.#prepare(sql);
    if (returnsRows) return prepared.all(values as SqlValue[]);
    const { changes } = prepared.run(values as SqlValue[]);
    if (changes === 0 && unlessChanged !== undefined) throw unlessChanged();
    return [];
  }

  /** Returns a prepared statement. `key` is its SQL, unless `sqlOf` builds that. */
  #prepare(key: string, sqlOf = () => key): Prepared<unknown[], SqlRow> {
    let prepared = this.#prepared.get(key);
    if (prepared === undefined) {
      // SQLite plans a statement anew for each value of a bare parameter, which takes longer than running it.
      prepared = this.#connection.prepare<unknown[], SqlRow>(sqlOf().replaceAll('?', '+?'));
      this.#prepared.set(key, prepared);
    }
    return prepared;
  }

  #attempt<Result>(action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      throw sqliteError(error, this.#connection.name);
    }
  }
}

/** Opens the SQLite file for reading, and returns the functions that the main thread may call on this worker. */
function openForReading(path: string) {
  const connection = openReader(path);
  return { ...readerCalls(new SqliteSession(connection)), close: (): void => void connection.close() };
}

function readerCalls(session: SqliteSession) {
  return {
    read: (operation: ReadOperation) => packAnswer(operation.kind, session.read(performRead(operation))),
    copyWal: () => session.copyWal(),
    freePages: () => session.freePages(),
  };
}

/** Locks and migrates the SQLite file, and returns the functions that the main thread may call on this worker. */
async function openForWriting(path: string, appendRoom: SharedArrayBuffer) {
  const lock = takeLock(path);
  let connection: Database | undefined;
  const close = () => {
    connection?.close();
    lock.close();
  };
  try {
    connection = new Sqlite(path);
    const isNew = isNewStore(connection);
    const durability = configureWriter(connection);
    const applied = isNew ? [] : connection.prepare<[], { name: string }>('select name from knex_migrations').all();
    if (!isUpToDate(applied)) await migrate(connection);
    const calls = writerCalls(new SqliteSession(connection), path, appendRoom);
    return { ...calls, durability: () => durability, close };
  } catch (error) {
    close();
    throw sqliteError(error, path);
  }
}

/** Whether the SQLite file has no tables yet. Throws if it has the tables of another program. */
function isNewStore(connection: Database): boolean {
  const tables = connection.prepare("select name from sqlite_master where type = 'table'").pluck().all();
  if (tables.length > 0 && !tables.includes('knex_migrations')) {
    throw new StorageError('invalid', `${connection.name} is a database of another program`);
  }
  return tables.length === 0;
}

/** Runs the migrations on the writer's own connection, so that its durability settings apply. Leaves it open. */
async function migrate(connection: Database): Promise<void> {
  const { default: knex } = await import('knex'); // Loaded late: only a migration needs it.
  const database = knex({
    client: 'better-sqlite3',
    connection: { filename: connection.name },
    useNullAsDefault: true,
  });
  database.client.acquireRawConnection = async () => connection;
  database.client.destroyRawConnection = async () => {};
  await migrateStore(database).finally(() => database.destroy());
}

function writerCalls(session: SqliteSession, path: string, appendRoom: SharedArrayBuffer) {
  const node = session.write(beginBoot(randomUUID(), randomUUID()));
  const store = new LogStore(node, session.read(readPartitions()));
  const dropSlice = () => session.write(store.dropUnfinished());
  for (let dropped = dropSlice(); dropped !== undefined; dropped = dropSlice()) store.keep(dropped);
  let fullCount = 0;
  const room = new WalRoom(path);
  const bytes = new Uint8Array(appendRoom);
  const unmeasured = { commits: 0, bytes: 0 };
  const measureWal = () => {
    const wal = session.walLength();
    room.committed(wal.bytes, unmeasured.commits + 1);
    unmeasured.commits = unmeasured.bytes = 0;
    return wal;
  };
  /** Runs one write transaction. `fullSeen` counts the disk-full errors that the caller has seen. */
  const write = (operation: WriteOperation, fullSeen: number) => {
    // An earlier write hit a full disk after this one was sent. This write may depend on it, so it fails too.
    if (fullSeen < fullCount) throw new StorageError('full', 'an earlier write found the disk full');
    try {
      const written = session.write(store.write(operation));
      store.keep(written);
      return written.continueWith;
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'full') throw error;
      fullCount += 1;
      if (session.read(store.endsAsKnown())) throw error;
      throw new StorageError('failed', `${path} kept part of a write that failed on a full disk`);
    }
  };
  return {
    ...readerCalls(session),
    identity: () => store.identity,
    releasePages: (pages: number) => ({ pages: session.releasePages(pages), wal: session.walLength() }),
    write: (operation: WriteOperation, fullSeen: number): WriteAnswer => ({
      continueWith: write(operation, fullSeen),
      wal: measureWal(),
    }),
    /** Appends the batches in the shared memory. Its arguments are only numbers, which cross threads fastest. */
    append(fullSeen: number, size: number, numbers: readonly number[]): WriteAnswer | undefined {
      write({ kind: 'append', packed: { numbers, bytes } }, fullSeen);
      unmeasured.bytes += size;
      const isDue = unmeasured.commits + 1 >= unmeasuredMax.commits || unmeasured.bytes >= unmeasuredMax.bytes;
      if (isDue) return { wal: measureWal() };
      unmeasured.commits += 1;
      return undefined;
    },
  };
}

interface WriteAnswer {
  readonly continueWith?: WriteOperation | undefined;
  readonly wal: WalLength;
}

type Opening = { open(path: string, appendRoom?: SharedArrayBuffer): void };
export type WriterCalls = Awaited<ReturnType<typeof openForWriting>> & Opening;
export type ReaderCalls = ReturnType<typeof openForReading> & Opening;
export type Calls = Record<string, (...args: never[]) => unknown>;
export type Answer = { readonly value: unknown } | Pick<StorageError, 'code' | 'message'>;

const callsWhileClosed: Calls = {
  async open(path: string, appendRoom: SharedArrayBuffer) {
    calls = workerData === 'writer' ? await openForWriting(path, appendRoom) : openForReading(path);
  },
};
/** The functions that the main thread may call on this worker. `open` replaces them with a writer's or reader's. */
let calls = callsWhileClosed;

async function answer(name: string, args: never[]): Promise<void> {
  try {
    const call = calls[name];
    if (call === undefined) throw new StorageError('closed', 'the store is not open');
    const value = await call(...args);
    if (name === 'close') calls = callsWhileClosed;
    parentPort?.postMessage({ value } satisfies Answer, buffersOf(value));
  } catch (error) {
    const { code, message } = error instanceof StorageError ? error : new StorageError('failed', String(error));
    parentPort?.postMessage({ code, message } satisfies Answer);
  }
}

// Calls run one at a time. The main thread matches answers to calls by their order.
let earlier = Promise.resolve();
parentPort?.on('message', ([name, args]: [string, never[]]) => {
  earlier = earlier.then(() => answer(name, args));
});
// A call that got lost would make every later answer go to the wrong caller, so the thread must end.
parentPort?.on('messageerror', () => process.exit(1));
