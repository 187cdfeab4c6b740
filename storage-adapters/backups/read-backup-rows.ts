import { setImmediate } from 'node:timers/promises';
import type { Database as Connection } from 'better-sqlite3';
import { tablesOfStore } from '../../migrations/migrations.ts';
import { rowBytesOf } from '../dialects/server/run-transaction.ts';
import { fromSqliteError, openWithoutChanges, shareLock } from '../dialects/sqlite-connection.ts';
import type { Insertion, SqlValue } from '../queries/query.ts';
import { mebibyte } from './backup-space-guard.ts';
import { insertionOf } from './backup-table-writer.ts';

/** The limits of one transaction. It takes at least one row. */
const transactionMax = { rows: 4096, bytes: 4 * mebibyte };

/** Reads all rows of a backup file, as one insertion for each transaction. */
export function* readBackup(path: string): Generator<Insertion> {
  using _lock = shareLock(path);
  const backup = openWithoutChanges(path);
  try {
    for (const table of tablesOfStore) {
      yield* readTable(backup, table);
    }
  } catch (error) {
    throw fromSqliteError(error, path);
  } finally {
    backup.close();
  }
}

/**
 * Rejects if SQLite cannot read all rows of a backup. `storage verify` reads only those that the
 * replicas need.
 */
export async function requireReadable(path: string, signal: AbortSignal): Promise<void> {
  for (const _ of readBackup(path)) {
    await setImmediate(); // The session that holds the store's lock must send its pings.
    signal.throwIfAborted();
  }
}

function* readTable(backup: Connection, table: string): Generator<Insertion> {
  // InnoDB leaves its pages half empty unless the rows come in the order of their key.
  const order = table === 'log_segments' ? 'order by partition_id, last_offset' : '';
  const select = backup.prepare<[], SqlValue[]>(`select * from "${table}" ${order}`).raw();
  const columns = select.columns().map(({ name }) => name);
  const insert = insertionOf(table, columns);

  let rows: SqlValue[][] = [];
  let bytes = 0;
  for (const row of select.iterate()) {
    rows.push(row);
    bytes += rowBytesOf(row);
    if (rows.length === transactionMax.rows || bytes >= transactionMax.bytes) {
      yield { insert, rows };
      rows = [];
      bytes = 0;
    }
  }
  yield { insert, rows };
}
