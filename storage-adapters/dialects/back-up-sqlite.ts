import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, rmSync, statSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { dirname, extname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import Database from 'better-sqlite3';
import { StorageError } from '../storage-adapter.ts';
import { diskFreeBytesSync } from './disk-space.ts';
import {
  isLogTooLong,
  lastStartSignal,
  logBytesOf,
  openReader,
  openUnchanged,
  pageSize,
  requireDatabase,
  shareLock,
  sqliteError,
  syncFolder,
} from './sqlite-connection.ts';

const lookMs = 100;
const syncEveryMs = 5;

export interface BackupOptions {
  readonly signal: AbortSignal;
  /** Reports the pages written so far and the total. */
  readonly onProgress: (done: number, of: number) => void;
  /**
   * The source is a backup or the store of a stopped node. It stays unchanged, and its folder may
   * be read-only.
   */
  readonly isSourceStopped?: boolean;
  /**
   * A change to the copy before it gets its name. It is made only if the copy has a partition of
   * `from` or above.
   */
  readonly edit?: { readonly from: number; run(draft: string): Promise<void> };
}

/**
 * Writes a compact backup of the SQLite database at `path` to the new file `to`, even while a node
 * runs on it. The file appears only when complete and synced. Rejects if aborted, or if a starting
 * node needs the database.
 */
export async function backUpSqlite(
  path: string,
  to: string,
  options: BackupOptions,
): Promise<void> {
  if (existsSync(to)) {
    throw new StorageError('invalid', `There is a file at ${to} already; name another one.`);
  }
  const folder = dirname(to);
  if (!existsSync(folder)) {
    throw new StorageError(
      'invalid',
      `There is no directory ${folder} to write to: make it first.`,
    );
  }
  requireDatabase(path);
  options.signal.throwIfAborted();
  using _lock = options.isSourceStopped ? shareLock(path) : undefined;
  const draft = `${to}.unfinished`;
  try {
    beginDraft(draft);
    await syncWhile(draft, writeDraft(path, draft, options));
    if (options.edit !== undefined) {
      await editDraft(draft, options.edit);
    }
    const file = await open(draft, 'r+');
    await file.sync().finally(() => file.close());
    await rename(draft, to);
    syncFolder(folder);
  } finally {
    for (const rest of ['', '-journal', '-wal', '-shm', '.lock']) {
      await rm(`${draft}${rest}`, { force: true });
    }
  }
}

/**
 * Syncs a file again and again while `writing` fills it. One sync of gigabytes at the end would
 * hold up the syncs of a node on the same disk.
 */
async function syncWhile(path: string, writing: Promise<void>): Promise<void> {
  let isWriting = true;
  const keepSyncing = async () => {
    await using file = await open(path, 'r+');
    while (isWriting) {
      await Promise.all([file.datasync(), pause(syncEveryMs)]);
    }
  };
  const [written, synced] = await Promise.allSettled([
    writing.finally(() => (isWriting = false)),
    keepSyncing(),
  ]);
  if (written.status === 'rejected') {
    throw written.reason;
  }
  if (synced.status === 'rejected') {
    throw sqliteError(synced.reason, path);
  }
}

async function editDraft(
  draft: string,
  { from, run }: NonNullable<BackupOptions['edit']>,
): Promise<void> {
  const query = (sql: string) => {
    const database = new Database(draft, { fileMustExist: true });
    try {
      return database.prepare(sql).get();
    } finally {
      database.close();
    }
  };
  const isStore = query("select 1 from sqlite_master where name = 'partitions'") !== undefined;
  if (!isStore || query(`select 1 from partitions where partition_id >= ${from}`) === undefined) {
    return;
  }
  await run(draft);
  // A database with a write-ahead log cannot be read on a read-only disk.
  query('pragma journal_mode = delete');
}

/**
 * Creates the temporary backup file, owner-only because it will hold password hashes and
 * keys. @throws StorageError
 */
function beginDraft(path: string): void {
  try {
    rmSync(path, { force: true }); // A killed backup may have left one.
    closeSync(openSync(path, 'wx', 0o600));
  } catch (error) {
    throw new StorageError(
      'invalid',
      `${path} cannot be written: ${(error as Error).message}`,
      error,
    );
  }
}

async function writeDraft(path: string, draft: string, options: BackupOptions): Promise<void> {
  const { signal, onProgress, isSourceStopped } = options;
  const pages = usedPages(path, isSourceStopped ? openUnchanged : openReader);
  const startsBefore = lastStartSignal(path);
  const logBytesBefore = logBytesOf(path);
  const program = join(import.meta.dirname, `vacuum-into${extname(import.meta.filename)}`);
  const args = [path, draft, isSourceStopped ? 'stopped' : 'running'];
  const child = fork(program, args, {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const ended = once(child, 'exit');
  let failure: unknown;
  child.on('message', (error) => {
    failure = sqliteError(
      error,
      (error as { code?: string }).code === 'SQLITE_FULL' ? draft : path,
    );
  });
  const look = (): void => {
    if (signal.aborted) {
      failure = signal.reason;
    } else if (lastStartSignal(path) !== startsBefore) {
      failure = new StorageError(
        'in_use',
        'The backup was ended because a node starts on this store. Run it again.',
      );
    } else if (hasLogGrownTooLong(path, logBytesBefore)) {
      failure = new StorageError('full', logTooLong);
    }
    if (failure === undefined) {
      onProgress(Math.min(pages, Math.floor(statSync(draft).size / pageSize)), pages);
    } else {
      child.kill('SIGKILL');
    }
  };
  const looking = setInterval(look, lookMs);
  child.once('spawn', look);
  signal.addEventListener('abort', look, { once: true });
  const [code] = await ended.finally(() => {
    clearInterval(looking);
    signal.removeEventListener('abort', look);
  });
  if (failure !== undefined) {
    throw failure;
  }
  if (code !== 0) {
    throw new StorageError('failed', 'The process that wrote the backup was ended.');
  }
  onProgress(pages, pages);
}

const logTooLong =
  "The backup was ended because the node's write-ahead log, which grows during a backup, would fill its disk. " +
  'Free some space there, or back up when fewer messages arrive.';

function hasLogGrownTooLong(path: string, bytesBefore: number): boolean {
  const bytes = logBytesOf(path);
  return bytes > bytesBefore && isLogTooLong(bytes, diskFreeBytesSync(path));
}

/** Counts the pages of the database that hold data. @throws StorageError */
function usedPages(path: string, open: typeof openReader): number {
  const database = open(path);
  try {
    const count = (what: string) => Number(database.pragma(what, { simple: true }));
    return count('page_count') - count('freelist_count');
  } catch (error) {
    throw sqliteError(error, path);
  } finally {
    database.close();
  }
}
