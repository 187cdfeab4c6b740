/**
 * The program `vacuum-into DATABASE FILE running|stopped` copies a database into an empty file,
 * without free pages. It is a separate process because SQLite does this in one call, which only
 * killing the process can interrupt.
 */
import { constants, setPriority } from 'node:os';
import Database from 'better-sqlite3';
import { canShrink, openWithoutChanges } from '../dialects/sqlite-connection.ts';

const [path = '', file = '', state] = process.argv.slice(2);
setPriority(constants.priority.PRIORITY_LOW); // The node's sends come first.
try {
  const database =
    state === 'stopped'
      ? openWithoutChanges(path)
      : new Database(path, { fileMustExist: true, timeout: 5000 });
  database.pragma('wal_autocheckpoint = 0');
  // If incremental vacuum is already enabled, this pragma would write to the source database.
  if (!canShrink(database)) {
    database.pragma('auto_vacuum = INCREMENTAL');
  }
  database.prepare('vacuum into ?').run(file);
  database.close();
} catch (error) {
  const { code, message } = error as { code?: string; message: string };
  process.send?.({ code, message });
}
