import type { Database, Statement as Prepared } from 'better-sqlite3';
import type { Insertion, Query, SqlRow, SqlValue, Statement } from '../queries/query.ts';
import { pageSize } from './sqlite-connection.ts';
import { sqliteError } from './sqlite-error.ts';

const giveBackMs = 5;
const pagesAtOnce = 4;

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
    return this.walLength(); // Not what PASSIVE says: commits went on meanwhile.
  }

  /** The number of unused pages in the file. SQLite reuses them before the file grows. */
  freePages(): number {
    return this.#attempt(() => Number(this.#prepare('pragma freelist_count').get()?.freelist_count));
  }

  /**
   * Removes free pages from the file, at most `pages`, and stops after a few milliseconds because writes wait meanwhile. Returns
   * how many it removed. A page at the end that is in use is moved first, which takes longer the more free pages there are.
   */
  giveBack(pages: number): number {
    const before = this.freePages();
    const least = before - pages;
    const step = this.#connection.transaction(() => {
      const giveUpAt = performance.now() + giveBackMs;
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
    return { bytes: frames * pageSize, uncopied: (frames - Math.max(0, Number(row?.checkpointed))) * pageSize };
  }

  #transaction<Result>(begin: string, query: Query<Result>): Result {
    return this.#attempt(() => {
      this.#prepare(begin).run();
      try {
        const result = this.#run(query);
        this.#prepare('commit').run();
        return result;
      } catch (error) {
        // A full disk or an I/O error has already rolled back.
        if (this.#connection.inTransaction) this.#prepare('rollback').run();
        throw error;
      }
    });
  }

  #run<Result>(query: Query<Result>): Result {
    let step = query.next([]);
    while (!step.done) step = query.next(this.#execute(step.value));
    return step.value;
  }

  #execute(statement: Statement | Insertion): SqlRow[] {
    if ('into' in statement) {
      this.#insert(statement);
      return [];
    }
    const { sql, values, returnsRows, unlessChanged } = statement;
    const prepared = this.#prepare(sql);
    if (returnsRows) return prepared.all(values as SqlValue[]);
    const { changes } = prepared.run(values as SqlValue[]);
    if (changes === 0 && unlessChanged !== undefined) throw unlessChanged();
    return [];
  }

  #insert({ into, rows }: Insertion): void {
    const prepared = this.#prepare(`insert into ${into} values (${rows[0]!.map(() => '?').join(', ')})`);
    for (const row of rows) prepared.run(row as SqlValue[]);
  }

  #prepare(sql: string): Prepared<unknown[], SqlRow> {
    let prepared = this.#prepared.get(sql);
    if (prepared === undefined) {
      prepared = this.#connection.prepare<unknown[], SqlRow>(sql);
      this.#prepared.set(sql, prepared);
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
