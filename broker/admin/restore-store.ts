import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isDatabaseUrl } from '../../proto/shared/text/database-url.ts';
import { copyStoppedSqlite } from '../../storage-adapters/backups/back-up-sqlite.ts';
import { requireReadable } from '../../storage-adapters/backups/read-backup-rows.ts';
import {
  type LockedDatabase,
  withLockedDatabase,
} from '../../storage-adapters/backups/restore-server.ts';
import { savedNameIn, swapMarkerOf } from '../../storage-adapters/backups/unfinished-restore.ts';
import type { BackupOptions } from '../../storage-adapters/backups/write-backup.ts';
import { toStorageError } from '../../storage-adapters/dialects/server/server-errors.ts';
import { syncDirectory, takeLock } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { serverOf } from '../../storage-adapters/open-storage.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../storage-adapters/storage-adapter.ts';
import { prepareDataDirectory } from '../runtime/store/data-directory.ts';
import { markAsBackup, markAsRolledBack } from '../runtime/store/store-metadata.ts';
import { withExistingStore } from './open-stopped-store.ts';
import {
  forgetOldContents,
  giveToOwner,
  renameDatabase,
  requireSqliteFile,
  unusedName,
} from './set-store-aside.ts';
import { type VerifiedPartition, verifyStore } from './verify-store.ts';

export interface RestoredStore {
  readonly bytes: number;
  /** The SQLite file with the old contents of the store. Undefined if there were none. */
  readonly before: string | undefined;
}

export type RestoreStep = 'verifying' | 'saving' | 'restoring';

interface RestoreOptions {
  /** The node's data directory. */
  readonly data: string;
  /** The current time, for the name of the file with the old contents. */
  readonly now: Date;
  readonly signal: AbortSignal;
  readonly onProgress: (done: number, of: number, step: RestoreStep) => void;
  readonly onWarning?: (sentence: string) => void;
}

/**
 * Replaces the store of a stopped node with a backup, and holds the store's lock meanwhile. Nothing
 * changes until the backup is verified and the old contents are safe. Rejects with `StorageError`.
 */
export async function restoreStore(
  backup: string,
  store: string,
  options: RestoreOptions,
): Promise<RestoredStore> {
  if (isDatabaseUrl(store)) {
    return withLockedDatabase(serverOf(store), (database) =>
      restoreDatabase(backup, store, database, options),
    );
  }

  const advice =
    'copy the backup into an empty one with chasqui storage copy, and run chasqui storage renew';
  return restoreFile(backup, requireSqliteFile(store, advice), options);
}

const formatAdvice =
  'Unpack a compressed backup first. For the dump of a database, see docs/backups.md#dumps.';

const inStep = (step: RestoreStep, { signal, onProgress }: RestoreOptions): BackupOptions => ({
  signal,
  onProgress: (done, of) => onProgress(done, of, step),
});

/** Rejects with `corrupt` at the first damaged partition. */
async function verifyBackup(backup: string, { signal, onProgress }: RestoreOptions): Promise<void> {
  let done = 0;
  const onPartition = ({ damage }: VerifiedPartition, of: number) => {
    if (damage !== undefined) {
      throw new StorageError('corrupt', `${backup} is damaged, so nothing was restored: ${damage}`);
    }
    done += 1;
    onProgress(done, of, 'verifying');
  };

  await verifyStore(`sqlite:${backup}`, onPartition, signal).catch((error) => {
    const isOtherFormat = error.cause?.code === 'SQLITE_NOTADB';
    throw isOtherFormat ? new StorageError('corrupt', `${error.message}. ${formatAdvice}`) : error;
  });
}

/** A restored store is a backup, and has gone back in time. */
async function markAsRestored(storage: StorageAdapter, identity: StorageIdentity): Promise<void> {
  await markAsBackup(storage, identity);
  await markAsRolledBack(storage, identity);
}

async function restoreFile(
  backup: string,
  path: string,
  options: RestoreOptions,
): Promise<RestoredStore> {
  const directory = dirname(path);
  await prepareDataDirectory(directory);
  // The old file's owner stays. The directory may belong to a user who could not read that file.
  const old = [path, interruptedSwapOf(path)].find((file) => file && existsSync(file));
  if (old !== undefined) {
    requireOwnerKept(old);
  }

  const lock = takeLock(path);
  try {
    giveToOwner(old ?? directory, [`${path}.lock`]);
    await verifyBackup(backup, options);

    const draft = `${path}.restored`;
    rmSync(draft, { force: true }); // A killed restore may have left one.
    const edit = {
      from: 0,
      run: (file: string) => withExistingStore(`sqlite:${file}`, markAsRestored),
    };
    await copyStoppedSqlite(backup, draft, { ...inStep('restoring', options), edit });
    giveToOwner(old ?? directory, [draft]);

    // The old write-ahead log goes with its database. SQLite would otherwise apply it to the
    // backup.
    const before = beginSwap(path, options.now);
    const hadFiles = renameDatabase(path, before) || existsSync(before);
    await forgetOldContents(`sqlite:${path}`, options.data);
    renameSync(draft, path);
    syncDirectory(directory);
    rmSync(swapMarkerOf(path));

    return { bytes: statSync(path).size, before: hadFiles ? before : undefined };
  } finally {
    lock.close();
  }
}

/** Throws `invalid` if this user cannot give a new file to the owner of the store's old file. */
function requireOwnerKept(old: string): void {
  const user = process.geteuid?.() ?? 0;
  if (user !== 0 && user !== statSync(old).uid) {
    throw new StorageError(
      'invalid',
      `The store is unchanged, because ${old} belongs to another user. Restore as that user, or as root.`,
    );
  }
}

/** The path to which an interrupted swap has renamed the database, but perhaps not its log. */
function interruptedSwapOf(path: string): string | undefined {
  const marker = swapMarkerOf(path);
  const name = existsSync(marker) && !existsSync(path) && readFileSync(marker, 'utf8');
  return name ? join(dirname(path), name) : undefined;
}

/** Marks the swap of an SQLite file as begun, and returns the new path of the old file. */
function beginSwap(path: string, now: Date): string {
  const interrupted = interruptedSwapOf(path);
  if (interrupted !== undefined) {
    return interrupted;
  }

  const before = unusedName(path, 'before', now);
  writeFileSync(swapMarkerOf(path), basename(before), { mode: 0o600, flush: true });
  syncDirectory(dirname(path));
  return before;
}

async function restoreDatabase(
  backup: string,
  store: string,
  database: LockedDatabase,
  options: RestoreOptions,
): Promise<RestoredStore> {
  await verifyBackup(backup, options);
  await requireReadable(backup, options.signal);
  const before = await prepareDatabase(backup, database, options);

  await database.begin(before && basename(before));
  try {
    await database.load(backup, inStep('restoring', options));
    const storage = database.createAdapter();
    await markAsRestored(storage, await storage.open());
    await forgetOldContents(store, options.data);
    await database.finish();
  } catch (error) {
    options.onWarning?.(unfinishedText(before));
    throw options.signal.aborted ? error : toStorageError(error);
  }
  return { bytes: statSync(backup).size, before };
}

function unfinishedText(before: string | undefined): string {
  const saved = before === undefined ? '' : ` The old contents are in ${before}.`;
  return `The restore is unfinished, and no node starts until you run it again.${saved}`;
}

/** Checks a database, and saves its old contents. Returns their file, if there are any. */
async function prepareDatabase(
  backup: string,
  database: LockedDatabase,
  options: RestoreOptions,
): Promise<string | undefined> {
  const { data, now } = options;
  await database.requireReady(backup);

  // After an interruption, the first attempt has saved all that is worth saving.
  if (database.earlierMarker !== undefined) {
    const name = savedNameIn(database.earlierMarker);
    if (name === undefined || existsSync(join(data, name))) {
      return name && join(data, name);
    }
    options.onWarning?.(
      `An interrupted restore saved the old contents as ${name}, which is not in ${data}.`,
    );
  }
  if (!database.hasContents) {
    return undefined;
  }

  await prepareDataDirectory(data);
  removeKilledDrafts(data);
  const before = unusedName(join(data, 'chasqui.db'), 'before', now);
  for (const sentence of await database.save(before, inStep('saving', options))) {
    options.onWarning?.(sentence);
  }
  giveToOwner(data, [before]);

  // The saved file may have taken the free space, and a transaction may have begun meanwhile.
  await database.requireReady(backup).catch((error) => {
    rmSync(before);
    throw error;
  });
  return before;
}

/**
 * Deletes the drafts of killed restores. Those of release 0.8.0 have no lock file to find them by.
 */
function removeKilledDrafts(data: string): void {
  const drafts = readdirSync(data).filter((name) =>
    /^chasqui\.db\.before-.*\.unfinished$/.test(name),
  );
  for (const name of drafts) {
    rmSync(join(data, name));
  }
}
