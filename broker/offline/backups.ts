import { chownSync, existsSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  type BackupOptions,
  backUpSqlite,
} from '../../storage-adapters/dialects/back-up-sqlite.ts';
import { syncFolder, takeLock } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { invalid } from '../../storage-adapters/partition-rules.ts';
import { prepareDataFolder } from '../runtime/store/data-folder.ts';
import { forgetStore } from '../runtime/store/store-file.ts';
import { firstNotePartition, markAsBackup, markAsGoneBack } from '../runtime/store/store-notes.ts';
import { withExistingStore } from './stopped-store.ts';

/**
 * A copy of a member's store is marked as a backup: no cluster relies on it, and it may start
 * alone.
 */
const backupEdit = (now: number | undefined) => ({
  from: firstNotePartition,
  run: (draft: string) =>
    withExistingStore(`sqlite:${draft}`, (storage, identity) =>
      markAsBackup(storage, identity, now),
    ),
});

/** A restored store is also marked as gone back in time. */
const restoreEdit = {
  from: 0,
  run: (draft: string) =>
    withExistingStore(`sqlite:${draft}`, async (storage, identity) => {
      await markAsBackup(storage, identity);
      await markAsGoneBack(storage, identity);
    }),
};

const inDatabase = (advice: string) =>
  invalid(
    `The store is in a database server: ${advice}. See docs/databases.md#back-up-and-restore.`,
  );

/**
 * Backs up a store, which may be in use, to an SQLite file and returns its size in bytes. Rejects
 * with `invalid` if the store is missing or is in a database server, which has its own backup
 * tools. A member's backup gets the date `now`.
 */
export async function backUpStore(
  store: string,
  to: string,
  options: BackupOptions,
  now?: Date,
): Promise<number> {
  const [, file] = /^sqlite:(.*)$/.exec(store) ?? [];
  if (file === undefined) {
    throw inDatabase('back it up with pg_dump, mysqldump or mariadb-dump');
  }
  await backUpSqlite(file, to, { ...options, edit: backupEdit(now?.getTime()) });
  return statSync(to).size;
}

export interface RestoredStore {
  readonly bytes: number;
  /** The new path of the replaced store. Undefined if there was none. */
  readonly before: string | undefined;
}

interface RestoreOptions extends BackupOptions {
  /** The node's data folder. */
  readonly data: string;
  /** The current time, used in the new name of the replaced store. */
  readonly now: Date;
}

/**
 * Replaces the store of a stopped node with a backup. The old store is renamed together with its
 * write-ahead log, which SQLite would otherwise apply to the backup. Rejects with `StorageError`.
 */
export async function restoreStore(
  backup: string,
  store: string,
  { data, now, ...options }: RestoreOptions,
): Promise<RestoredStore> {
  if (!store.startsWith('sqlite:')) {
    throw inDatabase(
      'copy the backup there with chasqui storage copy, or load a dump; then run chasqui storage renew',
    );
  }
  const path = resolve(store.slice('sqlite:'.length));
  await prepareDataFolder(dirname(path));
  const lock = takeLock(path);
  try {
    const draft = `${path}.restored`;
    rmSync(draft, { force: true }); // A killed restore may have left one.
    await backUpSqlite(backup, draft, { ...options, edit: restoreEdit, isSourceStopped: true });
    giveToOwner(dirname(path), [draft, `${path}.lock`]);
    const before = setAside(path, 'before', now);
    renameSync(draft, path);
    await forgetStore(data);
    syncFolder(dirname(path));
    if (existsSync(data)) {
      syncFolder(data);
    }
    return { bytes: statSync(path).size, before };
  } finally {
    lock.close();
  }
}

/**
 * Renames the store of a stopped node, so that the node starts empty. Returns the new path, or
 * undefined if there is no store. Rejects with `StorageError`.
 */
export async function setStoreAside(
  store: string,
  { data, now, label }: Pick<RestoreOptions, 'data' | 'now'> & { readonly label: string },
): Promise<string | undefined> {
  if (!store.startsWith('sqlite:')) {
    throw inDatabase('keep that database, and give the node an empty one with --store');
  }
  const path = resolve(store.slice('sqlite:'.length));
  if (!existsSync(path)) {
    return undefined;
  }
  const lock = takeLock(path);
  try {
    giveToOwner(dirname(path), [`${path}.lock`]);
    const kept = setAside(path, label, now);
    await forgetStore(data);
    syncFolder(dirname(path));
    return kept;
  } finally {
    lock.close();
  }
}

/**
 * Gives the files to the folder's owner, because root may restore for a service that runs as
 * another user.
 */
function giveToOwner(folder: string, files: readonly string[]): void {
  if (process.getuid?.() !== 0) {
    return;
  }
  const { uid, gid } = statSync(folder);
  for (const file of files) {
    chownSync(file, uid, gid);
  }
}

/**
 * Renames a database, then its log. The other order could leave a database that looks complete but
 * is not.
 */
function setAside(path: string, label: string, now: Date): string | undefined {
  const name = `${path}.${label}-${now.toISOString().replace(/[-:]|\.\d+/g, '')}`;
  let to = name;
  for (let number = 2; existsSync(to); number++) {
    to = `${name}-${number}`;
  }
  const parts = ['', '-wal', '-shm'].filter((part) => existsSync(`${path}${part}`));
  for (const part of parts) {
    renameSync(`${path}${part}`, `${to}${part}`);
  }
  return parts.length === 0 ? undefined : to;
}
