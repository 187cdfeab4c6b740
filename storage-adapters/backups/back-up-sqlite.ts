import { fork } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { extname, join } from 'node:path';
import { limits } from '../../proto/limits.ts';
import { diskFreeBytesSync } from '../dialects/disk-space.ts';
import {
  fromSqliteError,
  isWalTooLong,
  lastStartSignal,
  openReader,
  openWithoutChanges,
  pageSize,
  requireDatabase,
  shareLock,
  walBytesOf,
  walFileBytesMax,
} from '../dialects/sqlite-connection.ts';
import { StorageError } from '../storage-adapter.ts';
import { type BackupOptions, requireNewFile, writeBackup } from './write-backup.ts';

/**
 * Writes a compact backup of the SQLite database at `path` to the new file `to`, even while a node
 * runs on it. Rejects if aborted, or if a starting node needs the database.
 */
export async function backUpSqlite(
  path: string,
  to: string,
  options: BackupOptions,
): Promise<void> {
  requireNewFile(to);
  requireDatabase(path);

  const bytes = usedPages(path, openReader) * pageSize;
  const startsBefore = lastStartSignal(path);
  const logBytesBefore = walBytesOf(path);
  const check = () => {
    if (lastStartSignal(path) !== startsBefore) {
      throw new StorageError(
        'in_use',
        'The backup was ended because a node starts on this store. Run it again.',
      );
    }
    if (hasLogGrownTooLong(path, logBytesBefore)) {
      throw new StorageError('full', logTooLong);
    }
  };

  // After the backup, the node copies its write-ahead log into the database.
  const disk = { path, refusalBytes: limits.freeBytesReserve, marginBytes: walFileBytesMax };
  const copy = (draft: string, signal: AbortSignal) => vacuumInto(path, draft, 'running', signal);
  await writeBackup({ bytes, isSizeKnown: true, disk, check, copy }, to, options);
}

/**
 * Copies a backup, or the store of a stopped node, to the new file `to`. The source stays
 * unchanged, and its directory may be read-only.
 */
export async function copyStoppedSqlite(
  path: string,
  to: string,
  options: BackupOptions,
): Promise<void> {
  using _lock = shareLock(path);
  const bytes = usedPages(path, openWithoutChanges) * pageSize;
  const copy = (draft: string, signal: AbortSignal) => vacuumInto(path, draft, 'stopped', signal);
  await writeBackup({ bytes, isSizeKnown: true, disk: undefined, copy }, to, options);
}

async function vacuumInto(
  path: string,
  draft: string,
  state: 'running' | 'stopped',
  signal: AbortSignal,
): Promise<void> {
  const program = join(import.meta.dirname, `vacuum-into${extname(import.meta.filename)}`);
  const child = fork(program, [path, draft, state], {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

  let failure: StorageError | undefined;
  child.on('message', (error: { code?: string }) => {
    failure = fromSqliteError(error, error.code === 'SQLITE_FULL' ? draft : path);
  });

  using _abort = addAbortListener(signal, () => child.kill('SIGKILL'));
  const [code] = await once(child, 'exit');
  if (failure !== undefined) {
    throw failure;
  }
  if (code !== 0) {
    throw new StorageError('failed', 'The process that wrote the backup was ended.');
  }
}

const logTooLong =
  "The backup was ended because the node's write-ahead log, which grows during a backup, would fill its disk. " +
  'Free some space there, or back up when fewer messages arrive.';

function hasLogGrownTooLong(path: string, bytesBefore: number): boolean {
  const bytes = walBytesOf(path);
  return bytes > bytesBefore && isWalTooLong(bytes, diskFreeBytesSync(path));
}

/** Counts the pages of the database that hold data. @throws StorageError */
function usedPages(path: string, open: typeof openReader): number {
  const database = open(path);
  try {
    const count = (what: string) => Number(database.pragma(what, { simple: true }));
    return count('page_count') - count('freelist_count');
  } catch (error) {
    throw fromSqliteError(error, path);
  } finally {
    database.close();
  }
}
