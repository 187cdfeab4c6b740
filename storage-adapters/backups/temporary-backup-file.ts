// The temporary file of a backup, which gets the backup's name when it is complete.
//
// Only the holder of a draft's lock file may write, rename or delete the draft. So a second backup
// to the same name is refused. The operating system releases the lock of a killed process, and the
// next backup into that directory then deletes the draft.
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { takeLock } from '../dialects/sqlite-connection.ts';
import { StorageError } from '../storage-adapter.ts';

/** The ending of a draft's lock file. `.unfinished.lock` is the lock of the draft as a store. */
const lockEnding = '.unfinished.writer.lock';
/** The endings of a draft, and of the files that SQLite and a store keep beside it. */
const draftEndings = ['', '-journal', '-wal', '-shm', '.lock'].map((rest) => `.unfinished${rest}`);

/** A locked draft. Disposing of it deletes its files, and releases the lock. */
interface Draft extends Disposable {
  readonly path: string;
}

/** Creates the empty draft of the backup `to`. Throws `in_use` if another backup writes it. */
export function createDraft(to: string): Draft {
  let draft: Draft | undefined;
  try {
    draft = lockDraft(to);
    deleteDraft(to);
    writeFileSync(draft.path, '', { flag: 'wx', mode: 0o600 }); // It will hold keys.
    return draft;
  } catch (error) {
    draft?.[Symbol.dispose]();
    const { code, message } = error as StorageError;
    throw code === 'in_use'
      ? new StorageError(
          code,
          `Another backup is writing ${to}. Wait for it, or name another file.`,
        )
      : new StorageError('invalid', `${to}.unfinished cannot be written: ${message}`, error);
  }
}

/** Deletes the drafts of killed backups in the directory of the backup `to`. */
export function deleteKilledDrafts(to: string): void {
  const directory = dirname(to);
  for (const name of listLockFiles(directory)) {
    try {
      lockDraft(join(directory, name.slice(0, -lockEnding.length)))[Symbol.dispose]();
    } catch {
      // The draft is in use, or belongs to another user.
    }
  }
}

function listLockFiles(directory: string): string[] {
  try {
    return readdirSync(directory).filter((name) => name.endsWith(lockEnding));
  } catch {
    return []; // A directory can be writable without being readable.
  }
}

function lockDraft(to: string): Draft {
  const lockFile = `${to}${lockEnding}`;
  const readInode = () => statSync(lockFile, { throwIfNoEntry: false })?.ino;
  if (!existsSync(lockFile)) {
    writeFileSync(lockFile, '');
  }

  // A holder deletes the lock file before it releases the lock, and a deleted file locks nothing.
  const inode = readInode();
  const lock = takeLock(lockFile.slice(0, -'.lock'.length));
  if (readInode() !== inode) {
    lock.close();
    throw new StorageError('in_use', `${lockFile} was replaced`);
  }

  const release = () => {
    try {
      deleteDraft(to);
      rmSync(lockFile, { force: true });
    } finally {
      lock.close();
    }
  };
  return { path: `${to}.unfinished`, [Symbol.dispose]: release };
}

function deleteDraft(to: string): void {
  for (const ending of draftEndings) {
    rmSync(`${to}${ending}`, { force: true });
  }
}
