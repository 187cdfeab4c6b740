import { statSync, utimesSync } from 'node:fs';
import { StorageError } from '../storage-adapter.ts';

/**
 * Converts an SQLite error to a StorageError. Only `SQLITE_FULL` is a certain rollback: it occurs before the last frame
 * of the commit is in the log. After an I/O error, especially of fsync, the outcome is unknown.
 */
export function sqliteError(error: unknown, path: string): StorageError {
  if (error instanceof StorageError) return error;
  const { code, message } = error as { code?: unknown; message?: unknown };
  const name = typeof code === 'string' ? code : '';
  const said = `${String(message)}${name === '' ? '' : ` (${name})`}`;
  if (name === 'SQLITE_FULL') return new StorageError('full', `no room is left on the disk for ${path}`, error);
  if (name.startsWith('SQLITE_CORRUPT') || name === 'SQLITE_NOTADB') {
    return new StorageError('corrupt', `${path} is damaged: ${said}`, error);
  }
  if (name === 'EROFS' || isReadOnly(path)) {
    const advice = 'its disk can only be read; mount it for writing, then start the node again';
    return new StorageError('failed', `${path} cannot be written: ${advice}`, error);
  }
  const isDoubtful = name.startsWith('SQLITE_IOERR') || name === 'EIO';
  return new StorageError(isDoubtful ? 'doubtful' : 'failed', `${path} cannot be used: ${said}`, error);
}

/**
 * Whether the file system is read-only, for example after Linux remounted it on an error. SQLite reports that as a
 * plain I/O error. The file is not opened, because closing it would drop SQLite's locks.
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
