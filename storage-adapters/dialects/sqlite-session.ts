import type { Database, Statement as Prepared } from 'better-sqlite3';
import type { Query, SqlRow, SqlValue, Step } from '../queries/query.ts';
import { bytesMissingForCopy } from './disk-space.ts';
import { fromSqliteError, pageSize } from './sqlite-connection.ts';

/** The length of a step that shrinks the file. */
export const shrinkStepMs = 1;
/**
 * The pages of one statement. Their number doubles within a step, because the time for a page
 * varies a hundredfold.
 */
const pagesAtOnce = { first: 4, most: 32 };
/** The size of a page in the write-ahead log, with its header. */
const frameBytes = pageSize + 24;

/** The length of the write-ahead log in bytes. */
export interface WalLength {
  readonly bytes: number;
  /** Bytes not yet copied into the database file. */
  readonly uncopied: number;
}

/** Runs queries on one connection, each statement prepared once. Throws StorageErrors only. */
export class SqliteSession {
  readonly #connection: Database;
  readonly #path: string;
  readonly #prepared = new Map<string, Prepared<unknown[], SqlRow>>();

  /** `path` names the file in errors. */
  constructor(connection: Database, path = connection.name) {
    this.#connection = connection;
    this.#path = path;
  }

  /** Runs a query and commits it, or rolls back and throws. */
  write<Result>(query: Query<Result>): Result {
    return this.#transaction('begin immediate', query);
  }

  /** Runs a query on one snapshot of the database. */
  read<Result>(query: Query<Result>): Result {
    return this.#transaction('begin', query);
  }

  /**
   * Copies as much of the write-ahead log into the database as is possible without blocking others.
   * Returns the bytes that it had to leave, because a read still needs the pages that they replace,
   * or because the disk has no space.
   */
  copyWal(): number {
    return this.#walCheckpoint(this.bytesMissingForCopy() === 0 ? 'PASSIVE' : 'NOOP').uncopied;
  }

  /**
   * Runs `transact` without syncing its commits. The next synced commit makes them durable too,
   * because it syncs the same log. A power cut before that loses whole commits, from the newest
   * backwards.
   */
  unsynced<Result>(transact: () => Result): Result {
    this.#attempt(() => this.#connection.pragma('synchronous = NORMAL'));
    try {
      return transact();
    } finally {
      this.#attempt(() => this.#connection.pragma('synchronous = FULL'));
    }
  }

  /** The number of unused pages in the file. SQLite reuses them before the file grows. */
  freePages(): number {
    return this.#attempt(() =>
      Number(this.#prepare('pragma freelist_count').get()?.freelist_count),
    );
  }

  bytesMissingForCopy(): number {
    return this.#attempt(() => bytesMissingForCopy(this.#connection));
  }

  /**
   * Shrinks the SQLite file by about `pages` free pages, and returns how many it removed. It stops
   * after `forMs`, because writes wait meanwhile.
   */
  releasePages(pages: number, forMs = shrinkStepMs): number {
    // A used page at the end of the file is moved first, which takes longer the more free pages
    // there are.
    const before = this.freePages();
    const least = before - pages;
    const step = this.#connection.transaction(() => {
      const giveUpAt = performance.now() + forMs;
      let free = before;
      let last: number;
      let count = pagesAtOnce.first;
      do {
        last = free;
        this.#connection.pragma(`incremental_vacuum(${Math.min(count, free - least)})`);
        count = Math.min(2 * count, pagesAtOnce.most);
        free = this.freePages();
      } while (free < last && free > least && performance.now() < giveUpAt);
      return before - free;
    });
    return this.unsynced(() => this.#attempt(() => step.immediate()));
  }

  walLength(): WalLength {
    return this.#walCheckpoint('NOOP');
  }

  #walCheckpoint(mode: 'NOOP' | 'PASSIVE'): WalLength {
    const row = this.#attempt(() => this.#prepare(`pragma wal_checkpoint(${mode})`).get());
    const frames = Math.max(0, Number(row?.log));
    return {
      bytes: frames * frameBytes,
      uncopied: (frames - Math.max(0, Number(row?.checkpointed))) * frameBytes,
    };
  }

  #transaction<Result>(begin: string, query: Query<Result>): Result {
    return this.#attempt(() => {
      this.#prepare(begin).run();
      try {
        let step = query.next([]);
        while (!step.done) {
          step = query.next(this.#execute(step.value));
        }
        this.#prepare('commit').run();
        return step.value;
      } catch (error) {
        // A full disk or an I/O error has already rolled back.
        if (this.#connection.inTransaction) {
          this.#prepare('rollback').run();
        }
        throw error;
      }
    });
  }

  #execute(statement: Step): SqlRow[] {
    if ('selects' in statement) {
      statement.results = statement.selects.map((select) => this.#execute(select));
      return [];
    }
    if ('insert' in statement) {
      for (const row of statement.rows) {
        this.#prepare(statement.insert).run(row as SqlValue[]);
      }
      return [];
    }
    const { sql, values, returnsRows } = statement;
    const prepared = this.#prepare(sql);
    if (returnsRows) {
      return prepared.all(values as SqlValue[]);
    }
    prepared.run(values as SqlValue[]);
    return [];
  }

  #prepare(sql: string): Prepared<unknown[], SqlRow> {
    let prepared = this.#prepared.get(sql);
    if (prepared === undefined) {
      // SQLite plans a statement anew for each value of a bare parameter, which takes longer than
      // running it.
      prepared = this.#connection.prepare<unknown[], SqlRow>(sql.replaceAll('?', '+?'));
      this.#prepared.set(sql, prepared);
    }
    return prepared;
  }

  #attempt<Result>(action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      throw fromSqliteError(error, this.#path);
    }
  }
}
