import { statSync } from 'node:fs';
import { StorageError } from '../storage-adapter.ts';

/**
 * Throws `invalid` if SQLite would create a new database at `path`. It does that for an empty file too, and then
 * deletes the write-ahead log, which may be all that is left of the old database.
 */
export function requireDatabase(path: string): void {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (size === undefined) throw new StorageError('invalid', `There is no store at ${path}.`);
  if (size === 0) throw new StorageError('invalid', `There is no store at ${path}: the file is empty.`);
}
