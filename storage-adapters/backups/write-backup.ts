import { existsSync, renameSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Database from 'better-sqlite3';
import { fromSqliteError, syncDirectory } from '../dialects/sqlite-connection.ts';
import { StorageError } from '../storage-adapter.ts';
import { BackupSpaceGuard, type StoreDisk } from './backup-space-guard.ts';
import { createDraft, deleteKilledDrafts } from './temporary-backup-file.ts';

const checkEveryMs = 25;
const syncEveryMs = 5;

export interface BackupOptions {
  readonly signal: AbortSignal;
  /** Reports the bytes written so far, and the expected total. */
  readonly onProgress: (done: number, of: number) => void;
  /**
   * A change to the copy before it gets its name. It is made only if the copy has a partition of
   * `from` or above.
   */
  readonly edit?: { readonly from: number; run(draft: string): Promise<void> };
}

/** A store that is ready to be copied. */
export interface BackupSource {
  /** The expected size of the copy. */
  readonly bytes: number;
  /** Whether that size is reliable. A database server's size includes its deleted rows. */
  readonly isSizeKnown: boolean;
  /** Undefined if the store's disk is unknown, or no node can be running on the store. */
  readonly disk: StoreDisk | undefined;
  /** Throws if the copy must end. It is called many times per second. */
  check?(): void;
  /** Fills the empty file `draft`. Stops soon after the signal has aborted. */
  copy(draft: string, signal: AbortSignal): Promise<void>;
}

/** Throws `invalid` unless a backup can get the name `to`. */
export function requireNewFile(to: string): void {
  if (existsSync(to)) {
    throw new StorageError('invalid', `There is a file at ${to} already; name another one.`);
  }

  const directory = dirname(to);
  if (!existsSync(directory)) {
    throw new StorageError(
      'invalid',
      `There is no directory ${directory} to write to: make it first.`,
    );
  }
}

/**
 * Copies a store into the new SQLite file `to`, which appears only when it is complete and synced.
 * Rejects with `full` before a disk runs low. A failure leaves no file.
 */
export async function writeBackup(
  source: BackupSource,
  to: string,
  options: BackupOptions,
): Promise<void> {
  options.signal.throwIfAborted();
  deleteKilledDrafts(to);
  const spaceGuard = await BackupSpaceGuard.measure(to, source.disk);
  using draft = createDraft(to);
  requireNewFile(to); // Another backup to this name may just have ended.
  spaceGuard.check(source.isSizeKnown ? source.bytes : 0);

  await syncWhile(draft.path, copyWatched(source, draft.path, spaceGuard, options));
  if (options.edit !== undefined) {
    await editDraft(draft.path, options.edit);
  }

  const file = await open(draft.path, 'r+');
  await file.sync().finally(() => file.close());
  options.signal.throwIfAborted();

  renameSync(draft.path, to);
  syncDirectory(dirname(to));
}

/** Runs the copy, reports its progress, and ends it when a check fails. */
async function copyWatched(
  source: BackupSource,
  draft: string,
  spaceGuard: BackupSpaceGuard,
  options: BackupOptions,
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const check = () => {
    try {
      source.check?.();
      spaceGuard.check();
      options.onProgress(Math.min(source.bytes, statSync(draft).size), source.bytes);
    } catch (error) {
      failed.abort(error);
    }
  };

  const timer = setInterval(check, checkEveryMs);
  try {
    await source.copy(draft, signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    clearInterval(timer);
  }

  signal.throwIfAborted();
  options.onProgress(source.bytes, source.bytes);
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
      await Promise.all([file.datasync(), sleep(syncEveryMs)]);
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
    throw fromSqliteError(synced.reason, path);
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
