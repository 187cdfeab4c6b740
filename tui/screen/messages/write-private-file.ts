// Writes a new file that only its owner can read. The file gets its name only when it is complete
// and fsynced, so nobody mistakes half a file for a copy of the messages that they will delete.
import { randomBytes } from 'node:crypto';
import { constants, rmSync } from 'node:fs';
import { access, lstat, open, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

const newAndPrivate = { flag: 'wx', mode: 0o600 } as const;

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'already exists. Choose another name.',
  ENOENT: 'is in a directory that does not exist. Choose another directory.',
  ENOSPC: 'does not fit on its disk. Free some space, or choose another disk.',
  EACCES: 'is in a directory without write permission. Choose another directory.',
};

/** Throws if the path is taken, or if its directory is not writable. */
export async function checkNewFile(path: string): Promise<void> {
  if (await lstat(path).catch(() => undefined)) {
    throw new Error(`${path} ${reasons.EEXIST}`);
  }
  await access(dirname(path), constants.W_OK).catch((error: unknown) => {
    throw explained(error, path);
  });
}

/** Writes the chunks as they come. After an error or an abort, no file is left. */
export async function writePrivateFile(
  path: string,
  chunks: AsyncIterable<string>,
  signal: AbortSignal,
): Promise<void> {
  const partial = `${path}.${randomBytes(4).toString('hex')}.partial`;
  try {
    const file = await open(partial, newAndPrivate.flag, newAndPrivate.mode);
    // Quitting aborts the signal, and does not wait for this function.
    const discard = (): void => rmSync(partial, { force: true });
    signal.addEventListener('abort', discard);
    try {
      await writeFile(file, chunks, { signal });
      await file.sync();
      signal.throwIfAborted();
      signal.removeEventListener('abort', discard);

      // A rename alone would replace a file that has appeared meanwhile.
      await writeFile(path, '', newAndPrivate);
      await rename(partial, path);
    } finally {
      discard();
      await file.close();
    }
  } catch (error) {
    throw explained(error, path);
  }

  // Some file systems cannot fsync a directory.
  await syncDirectory(dirname(path)).catch(() => {});
}

async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path);
  await directory.sync();
}

/**
 * Turns an error of the file system into a sentence about `path`. Other errors stay as they are.
 */
function explained(error: unknown, path: string): unknown {
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  if (syscall === undefined) {
    return error;
  }
  const reason = reasons[code] ?? `cannot be written (${code}). Choose another path.`;
  return new Error(`${path} ${reason}`, { cause: error });
}
