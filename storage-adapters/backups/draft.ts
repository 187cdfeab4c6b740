// The temporary file of a backup, which gets the backup's name when it is complete.
//
// Each draft has a name of its own, so overlapping backups cannot publish each other's. Its writer
// holds a lock file beside it. The operating system releases the lock of a killed process, and the
// next backup into that directory then deletes the draft.
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { takeLock } from '../dialects/sqlite-connection.ts';
import { StorageError } from '../storage-adapter.ts';

const extension = '.unfinished';
/** The name of a draft. The group is its stem, which its lock file shares. */
const draftName = /^(.+\.draft-[\da-f]{8})\.unfinished$/;
/** The endings of the files that SQLite and a store keep beside a database. */
const companions = ['-journal', '-wal', '-shm', '.lock'];

/** An empty file for a backup. Disposing of it deletes all that is left of it. */
export interface Draft extends Disposable {
  readonly path: string;
}

/** Creates a draft for the backup `to`. Throws `invalid` if its directory is not writable. */
export function createDraft(to: string): Draft {
  const stem = `${to}.draft-${randomBytes(4).toString('hex')}`;
  const path = `${stem}${extension}`;

  let lock: { close(): unknown } | undefined;
  const dispose = () => {
    lock?.close();
    deleteDraft(stem);
  };

  try {
    closeSync(openSync(`${stem}.lock`, 'wx', 0o644));
    lock = takeLock(stem);
    closeSync(openSync(path, 'wx', 0o600)); // It will hold password hashes and keys.
  } catch (error) {
    ignoringErrors(dispose);
    throw new StorageError(
      'invalid',
      `${to} cannot be written: ${(error as Error).message}`,
      error,
    );
  }
  return { path, [Symbol.dispose]: dispose };
}

/** Deletes the drafts of killed backups in the directory of the backup `to`, as far as it may. */
export function deleteKilledDrafts(to: string): void {
  const directory = dirname(to);
  const deleteUnlessLocked = (stem: string) => {
    takeLock(stem).close();
    deleteDraft(stem);
  };

  ignoringErrors(() => rmSync(`${to}${extension}`)); // The draft of release 0.8.0 or older.
  ignoringErrors(() => {
    const stems = readdirSync(directory).flatMap((name) => draftName.exec(name)?.[1] ?? []);
    for (const stem of stems) {
      ignoringErrors(() => deleteUnlessLocked(join(directory, stem)));
    }
  });
}

function deleteDraft(stem: string): void {
  const path = `${stem}${extension}`;
  for (const file of [...companions.map((ending) => `${path}${ending}`), path, `${stem}.lock`]) {
    rmSync(file, { force: true });
  }
}

function ignoringErrors(action: () => void): void {
  try {
    action();
  } catch {
    // A draft that stays only takes space.
  }
}
