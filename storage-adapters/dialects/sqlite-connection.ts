import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  realpathSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { pathToFileURL } from 'node:url';
import Database, { type Database as Connection } from 'better-sqlite3';
import { sql } from '../generated/sql.ts';
import { migrateStore, migrationsTable, requireOwnDatabase } from '../migrate-store.ts';
import { StorageError } from '../storage-adapter.ts';
import { bytesMissingForCopy } from './disk-space.ts';

// `openWithoutChanges` needs file names in the form of URIs. SQLite reads this variable once, when
// it opens its first file.
process.env.SQLITE_USE_URI = '1';

/**
 * Pages of 8 KiB would save a third of the CPU for large messages, but each small commit would take
 * 15 to 30 µs longer.
 */
export const pageSize = 4096;

/** The size to which a longer file of the write-ahead log is cut when the log begins anew. */
export const walFileBytesMax = 64 * 1024 * 1024;
/** The most bytes that one such cut removes. */
const walCutBytesMax = 16 * 1024 * 1024;
const cacheBytes = 8 * 1024 * 1024;
/**
 * A reader gains little from its cache, because SQLite empties it after each commit of the writer.
 */
const readerCacheBytes = 1024 * 1024;
/** How long a connection waits for a lock that another one holds. */
const busyMs = 5_000;

export type Durability = Readonly<Record<string, string>>;
type CopyMode = 'RESTART' | 'TRUNCATE';

/**
 * Configures the writer's connection. Order matters: page size and auto-vacuum must be set before
 * the first table exists, and `synchronous` after WAL mode, which resets it to NORMAL.
 */
export function configureWriter(connection: Connection): Durability {
  connection.pragma(`page_size = ${pageSize}`);
  if (connection.pragma('page_count', { simple: true }) === 0) {
    connection.pragma('auto_vacuum = INCREMENTAL');
  }
  connection.pragma('journal_mode = WAL');
  connection.pragma('synchronous = FULL');
  connection.pragma('fullfsync = ON'); // macOS: fsync alone does not reach the disk
  connection.pragma('checkpoint_fullfsync = ON');
  // clears a deleted row in a page that is written anyway
  connection.pragma('secure_delete = FAST');
  connection.pragma(`journal_size_limit = ${walFileBytesMax}`);
  connection.pragma('wal_autocheckpoint = 0'); // `wal-copier.ts` copies the log
  connection.pragma(`cache_size = ${-cacheBytes / 1024}`);
  emptyLog(connection);
  connection.pragma(`busy_timeout = ${busyMs}`);
  return readDurability(connection);
}

/**
 * Checkpoints and truncates the WAL of an earlier process. After a failed fsync its frames are
 * readable but may never reach the disk ("fsyncgate"), so a power cut would lose them and all later
 * ones. On a full disk the WAL stays. A backup that still reads it is asked to stop.
 */
function emptyLog(connection: Connection): void {
  connection.pragma('busy_timeout = 500');
  for (let attempt = 0; attempt < 20; attempt++) {
    if (copyLog(connection, 'TRUNCATE') !== 'busy') {
      return;
    }
    // Touching the lock file asks a running backup to end.
    const now = new Date();
    utimesSync(`${connection.name}.lock`, now, now);
  }
  throw new StorageError('in_use', `${connection.name} is read by another program; end that first`);
}

/**
 * The lock file's modification time. A starting node touches the file to ask a running backup to
 * stop.
 */
export function lastStartSignal(path: string): number | undefined {
  return statSync(`${path}.lock`, { throwIfNoEntry: false })?.mtimeMs;
}

/** The size of the file of a database's write-ahead log. */
export function walBytesOf(path: string): number {
  return statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ?? 0;
}

/**
 * Whether a write-ahead log is longer than usual, and above half of the free space. Its copy needs
 * as much space again.
 */
export function isWalTooLong(logBytes: number, diskFreeBytes: number): boolean {
  return logBytes > Math.max(walFileBytesMax, diskFreeBytes / 2);
}

/** Whether the SQLite file supports incremental vacuum. Files from earlier releases do not. */
export function canShrink(connection: Connection): boolean {
  return connection.pragma('auto_vacuum', { simple: true }) === 2;
}

/**
 * Runs a transaction, and tries it again if the disk was full: first with an empty write-ahead log,
 * then with each step that `release` gives up of the reserve. `transact` must have changed nothing
 * when it throws `full`.
 */
export function retryOnFullDisk<Result>(
  connection: Connection,
  transact: () => Result,
  release: () => boolean,
): Result {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return transact();
    } catch (error) {
      if (!(error instanceof StorageError && error.code === 'full') || !(isFirst || release())) {
        throw error;
      }
    }
    truncateWal(connection);
  }
}

/**
 * Copies the write-ahead log and returns its space to the disk, if that is possible now. Returns
 * whether it was.
 */
export const truncateWal = (connection: Connection): boolean => copyLogNow(connection, 'TRUNCATE');

/**
 * Copies the write-ahead log, so that the next commit uses its file from the start, if that is
 * possible now.
 */
export function restartWal(connection: Connection): boolean {
  // That commit also cuts the file, and waits for it. So a file that a backup has made long gets
  // shorter in steps.
  connection.pragma(
    `journal_size_limit = ${Math.max(walFileBytesMax, walBytesOf(connection.name) - walCutBytesMax)}`,
  );
  return copyLogNow(connection, 'RESTART');
}

function copyLogNow(connection: Connection, mode: CopyMode): boolean {
  // A backup may read the log for minutes, and all writes wait meanwhile.
  connection.pragma('busy_timeout = 50');
  try {
    return copyLog(connection, mode) === 'copied';
  } finally {
    connection.pragma(`busy_timeout = ${busyMs}`);
  }
}

/**
 * Closes the writer's connection. The last connection to close copies the write-ahead log, unless
 * it is read-only. So a read-only one stays open meanwhile if the copy would not fit.
 */
export function closeWriter(connection: Connection): void {
  let last: Connection | undefined;
  try {
    if (bytesMissingForCopy(connection) > 0) {
      last = new Database(connection.name, { readonly: true });
    }
    last?.pragma('page_count');
  } catch {
    // A store that cannot be read any more must close too.
  }
  connection.close();
  last?.close();
}

/**
 * Copies the whole write-ahead log, but only if it fits on the disk. `disk-space.ts` explains why.
 */
function copyLog(connection: Connection, mode: CopyMode): 'copied' | 'busy' | 'no room' {
  try {
    if (bytesMissingForCopy(connection) > 0) {
      return 'no room';
    }
    const [result] = connection.pragma(`wal_checkpoint(${mode})`) as { readonly busy: number }[];
    return result?.busy === 0 ? 'copied' : 'busy';
  } catch (error) {
    const failure = fromSqliteError(error, connection.name);
    if (failure.code === 'full') {
      return 'no room';
    }
    throw failure;
  }
}

/**
 * Reads the durability settings back. Throws `weak_durability` unless each commit is synced to
 * disk.
 */
export function readDurability(connection: Connection): Durability {
  const journalMode = String(connection.pragma('journal_mode', { simple: true })).toLowerCase();
  const synchronous = Number(connection.pragma('synchronous', { simple: true }));
  if (journalMode !== 'wal' || synchronous < 2) {
    throw new StorageError(
      'weak_durability',
      `${connection.name} cannot be written safely: SQLite reports journal_mode=${journalMode}, synchronous=${synchronous}`,
    );
  }
  return { journal_mode: journalMode, synchronous: synchronous === 2 ? 'FULL' : 'EXTRA' };
}

export function openReader(path: string): Connection {
  try {
    const connection = new Database(path, { fileMustExist: true, timeout: busyMs });
    connection.pragma('query_only = ON'); // still allows it to copy the log into the database
    connection.pragma('synchronous = FULL'); // a copy first syncs the log, which may end in unsynced commits
    connection.pragma('checkpoint_fullfsync = ON');
    connection.pragma(`cache_size = ${-readerCacheBytes / 1024}`);
    return connection;
  } catch (error) {
    throw fromSqliteError(error, path);
  }
}

/**
 * Locks `PATH.lock` until the returned connection closes. The operating system releases the lock
 * when the process dies. It is a separate file because a lock on the database would block this
 * process's own readers.
 */
export function takeLock(path: string): Connection {
  let lock: Connection | undefined;
  try {
    lock = new Database(`${path}.lock`, { timeout: 0 });
    lock.pragma('journal_mode = MEMORY'); // nothing is ever written; no file beside the lock
    lock.exec('begin exclusive');
    return lock;
  } catch (error) {
    lock?.close();
    throw isLocked(error) ? inUse(path) : fromSqliteError(error, path);
  }
}

/**
 * Keeps nodes from starting on a database until the lock is disposed of. Throws `in_use` if a node
 * runs on it. A backup has no lock file, and gets none.
 */
export function shareLock(path: string): Disposable {
  let lock: Connection | undefined;
  try {
    lock = new Database(`${realpathSync(path)}.lock`, { readonly: true, timeout: 0 });
    lock.exec('begin; select 1 from sqlite_master');
  } catch (error) {
    lock?.close();
    if (isLocked(error)) {
      throw inUse(path);
    }
  }
  return { [Symbol.dispose]: () => lock?.close() };
}

/** Whether a node or a command has locked the database. A missing file is not in use. */
export function isInUse(path: string): boolean {
  try {
    takeLock(realpathSync(path)).close();
    return false;
  } catch (error) {
    return error instanceof StorageError && error.code === 'in_use';
  }
}

const isLocked = (error: unknown) => (error as { code?: string }).code === 'SQLITE_BUSY';
const inUse = (path: string) =>
  new StorageError('in_use', `${path} is in use by another process; stop that node first`);

/**
 * Opens a database for reading, without changing or creating any file. SQLite's own locks are off,
 * because they need a file beside the database: hold `shareLock` instead.
 */
export function openWithoutChanges(path: string): Connection {
  try {
    const file = realpathSync(path);
    // `immutable` ignores the write-ahead log, which has the last commits of a killed node.
    const mode = existsSync(`${file}-wal`) ? 'vfs=unix-none' : 'immutable=1';
    const connection = new Database(`${pathToFileURL(file)}?${mode}`, { readonly: true });
    connection.pragma('locking_mode = EXCLUSIVE'); // Keeps the index of that log in memory.
    return connection;
  } catch (error) {
    throw fromSqliteError(error, path);
  }
}

/** The names of the applied migrations. Throws if the file is the database of another program. */
export function appliedMigrations(connection: Connection, path: string): string[] {
  const readNames = (query: string) => connection.prepare<[], string>(query).pluck().all();
  const tables = readNames(
    "select name from sqlite_master where type = 'table' and name not glob 'sqlite_*'",
  );
  const applied = tables.includes(migrationsTable) ? readNames(sql.readMigrations().sql) : [];
  requireOwnDatabase(tables, applied, path);
  return applied;
}

/**
 * Runs the migrations on an open connection, so that its durability settings apply. Leaves
 * it open.
 */
export async function migrateSqlite(connection: Connection): Promise<void> {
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

/**
 * Converts an error from opening a store. There, a failure to extend the log's index means a full
 * disk and no damage.
 */
export function openingError(error: unknown, path: string): StorageError {
  const { code } = ((error instanceof StorageError ? error.cause : error) ?? {}) as {
    code?: string;
  };
  const failure = fromSqliteError(error, path);
  if (failure.code !== 'full' && code !== 'SQLITE_IOERR_SHMSIZE' && code !== 'ENOSPC') {
    return failure;
  }
  return new StorageError(
    'full',
    `The disk of ${path} is full. Free a few MiB on it, then try again.`,
    error,
  );
}

/**
 * Converts an SQLite error to a StorageError. Only `SQLITE_FULL` is a certain rollback: it occurs
 * before the last frame of the commit is in the log. After an I/O error, especially of fsync, the
 * outcome is unknown.
 */
export function fromSqliteError(error: unknown, path: string): StorageError {
  if (error instanceof StorageError) {
    return error;
  }
  const { code, message } = error as { code?: unknown; message?: unknown };
  const name = typeof code === 'string' ? code : '';
  const said = `${String(message)}${name === '' ? '' : ` (${name})`}`;
  if (name === 'SQLITE_FULL') {
    return new StorageError('full', `no disk space is left for ${path}`, error);
  }
  if (name.startsWith('SQLITE_CORRUPT') || name === 'SQLITE_NOTADB') {
    return new StorageError('corrupt', `${path} is damaged: ${said}`, error);
  }
  if (name === 'EROFS' || isReadOnly(path)) {
    const advice = 'its disk can only be read; mount it for writing, then start the node again';
    return new StorageError('failed', `${path} cannot be written: ${advice}`, error);
  }
  const isDoubtful = name.startsWith('SQLITE_IOERR') || name === 'EIO';
  return new StorageError(
    isDoubtful ? 'doubtful' : 'failed',
    `${path} cannot be used: ${said}`,
    error,
  );
}

/**
 * Whether the file system is read-only, for example after Linux remounted it on an error. SQLite
 * reports that as a plain I/O error. The file is not opened, because closing it would drop SQLite's
 * locks.
 */
function isReadOnly(path: string): boolean {
  try {
    const { atime, mtime } = statSync(path);
    utimesSync(path, atime, mtime);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}

/**
 * Throws `invalid` if SQLite would create a new database at `path`. It does that for an empty file
 * too, and then deletes the write-ahead log, which may be all that is left of the old database.
 */
export function requireDatabase(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) {
    throw new StorageError('invalid', `There is no store at ${path}.`);
  }
  if (found.isDirectory()) {
    throw new StorageError('invalid', `There is no store at ${path}: it is a directory.`);
  }
  if (found.size === 0) {
    throw new StorageError('invalid', `There is no store at ${path}: the file is empty.`);
  }
}

/** Syncs a directory, so that the file names in it survive a power cut. */
export function syncDirectory(directory: string): void {
  if (process.platform === 'win32') {
    return; // Directories cannot be opened there.
  }
  const handle = openSync(directory, 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}
