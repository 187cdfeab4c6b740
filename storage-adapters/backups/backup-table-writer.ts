import Database, { type Database as Connection, type Statement } from 'better-sqlite3';
import type { ServerConnection } from '../dialects/server/database-server.ts';
import { fromSqliteError, migrateSqlite, pageSize } from '../dialects/sqlite-connection.ts';
import { sql } from '../generated/sql.ts';
import type { SqlRow } from '../queries/query.ts';

/** The size of SQLite's cache. The file grows only when the cache is full. */
const cacheKibibytes = 2048;
/** The column that only a database server's store has. */
const serverColumn = 'last_write';

/** SQL that inserts one row with these columns. */
export function insertionOf(table: string, columns: readonly string[]): string {
  const names = columns.map((name) => `"${name}"`).join(', ');
  return `insert into "${table}" (${names}) values (${columns.map(() => '?').join(', ')})`;
}

/**
 * The tables of a new SQLite file, which get the rows of a database server. Both kinds of store
 * have the same tables. The rows are copied with their checksums, and are not checked.
 */
export class BackupTableWriter implements Disposable {
  readonly #database: Connection;

  private constructor(database: Connection) {
    this.#database = database;
  }

  /** Creates the tables of a store in the empty file `draft`. */
  static async create(draft: string): Promise<BackupTableWriter> {
    const database = new Database(draft, { fileMustExist: true });
    try {
      database.pragma(`page_size = ${pageSize}`);
      database.pragma('auto_vacuum = INCREMENTAL');
      // A draft that fails is deleted, and a complete one is synced.
      database.pragma('journal_mode = MEMORY');
      database.pragma('synchronous = OFF');
      database.pragma(`cache_size = ${-cacheKibibytes}`);

      await migrateSqlite(database);
      database.exec('begin');
      return new BackupTableWriter(database);
    } catch (error) {
      database.close();
      throw fromSqliteError(error, draft);
    }
  }

  /** Copies a table. If the server fails, the rows that have arrived stay. */
  async copy(connection: ServerConnection, table: string): Promise<void> {
    let columns: string[] = [];
    let insert: Statement | undefined;
    const add = (row: SqlRow) => {
      if (insert === undefined) {
        columns = Object.keys(row).filter((name) => name !== serverColumn);
        insert = this.#database.prepare(insertionOf(table, columns));
      }
      insert.run(columns.map((name) => row[name]));
    };

    await connection.scan(`select * from "${table}"`, (row) => this.#attempt(() => add(row)));
  }

  /** Adds the marker of an unfinished restore, so that no node starts on the file. */
  addRestoreMarker(name: string): void {
    const { insert, rows } = sql.insertMigrations([{ name }]);
    this.#attempt(() => this.#database.prepare(insert).run(rows[0]));
  }

  commit(): void {
    this.#attempt(() => this.#database.exec('commit'));
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }

  #attempt(action: () => unknown): void {
    try {
      action();
    } catch (error) {
      throw fromSqliteError(error, this.#database.name);
    }
  }
}
