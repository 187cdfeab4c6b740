import { statSync } from 'node:fs';
import { type BackupOptions, backUpSqlite } from '../../storage-adapters/dialects/back-up-sqlite.ts';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';

/**
 * Backs up a store, which may be in use, to an SQLite file and returns its size in bytes. Rejects with `invalid` if the
 * store is missing or is in a database server, which has its own backup tools.
 */
export async function backUpStore(store: string, to: string, options: BackupOptions): Promise<number> {
  const [, file] = /^sqlite:(.*)$/.exec(store) ?? [];
  if (file === undefined) {
    throw new StorageError('invalid', 'The store is in a database server: back it up with pg_dump or mariadb-dump.');
  }
  await backUpSqlite(file, to, options);
  return statSync(to).size;
}
