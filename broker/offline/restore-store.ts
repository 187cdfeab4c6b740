import { chownSync, existsSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type BackupOptions, backUpSqlite } from '../../storage-adapters/dialects/back-up-sqlite.ts';
import { syncFolder, takeLock } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import { prepareDataFolder } from '../runtime/store/data-folder.ts';
import { forgetStore } from '../runtime/store/store-note.ts';

export interface RestoredStore {
  readonly bytes: number;
  /** Where that is now which was there before; undefined: nothing was. */
  readonly before: string | undefined;
}

interface RestoreOptions extends BackupOptions {
  /** Folder of the node's own files. */
  readonly data: string;
  /** Names what was there before. */
  readonly now: Date;
}

/**
 * Puts a backup where a stopped node finds its store. What was there gets another name, with its log: beside the backup SQLite
 * would take that log for the backup's own. Rejects with `StorageError`.
 */
export async function restoreStore(
  backup: string,
  store: string,
  { data, now, ...options }: RestoreOptions,
): Promise<RestoredStore> {
  if (!store.startsWith('sqlite:')) {
    throw new StorageError(
      'invalid',
      'The store is in a database server: chasqui storage copy --to takes a backup there.',
    );
  }
  const path = resolve(store.slice('sqlite:'.length));
  await prepareDataFolder(dirname(path));
  const lock = takeLock(path);
  try {
    const draft = `${path}.restored`;
    rmSync(draft, { force: true }); // Of a process that was killed.
    await backUpSqlite(backup, draft, options);
    giveToOwner(dirname(path), [draft, `${path}.lock`]);
    const stamp = now.toISOString().replace(/[-:]|\.\d+/g, '');
    const before = setAside(path, `${path}.before-${stamp}`);
    renameSync(draft, path);
    await forgetStore(data);
    syncFolder(dirname(path));
    if (existsSync(data)) syncFolder(data);
    return { bytes: statSync(path).size, before };
  } finally {
    lock.close();
  }
}

/** Root may do this for a service that runs as somebody else. */
function giveToOwner(folder: string, files: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(folder);
  for (const file of files) chownSync(file, uid, gid);
}

/** The log last: without it the database would seem whole. */
function setAside(path: string, to: string): string | undefined {
  const parts = ['', '-wal', '-shm'].filter((part) => existsSync(`${path}${part}`));
  for (const part of parts) renameSync(`${path}${part}`, `${to}${part}`);
  return parts.length === 0 ? undefined : to;
}
