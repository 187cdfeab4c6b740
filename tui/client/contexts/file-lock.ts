import { randomBytes } from 'node:crypto';
import { link, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const pollMs = 25;

/**
 * Runs `action` while holding the lock file `path`, whose directory must exist. A lock is taken
 * over if its process is gone or it is older than `staleMs`. So `action` must take less than
 * `staleMs`.
 */
export async function withFileLock<T>(
  path: string,
  staleMs: number,
  action: () => Promise<T>,
): Promise<T> {
  const own = await acquire(path, staleMs);
  try {
    return await action();
  } finally {
    // Remove only our own lock. Another process may have taken over a lock that we held too long.
    if ((await readFileIfExists(path)) === own) {
      await rm(path, { force: true });
    }
  }
}

/** Waits until this process has created the lock file, and returns the file's content. */
async function acquire(path: string, staleMs: number): Promise<string> {
  const id = randomBytes(8).toString('hex');
  const draft = `${path}.${id}`;
  try {
    while (true) {
      // Each try gets a new date. After a long wait the lock would otherwise be stale from the
      // start.
      const own = `${process.pid} ${Date.now()} ${id}`;
      await writeFile(draft, own, { mode: 0o600 });
      // A hard link appears with its content or not at all, so nobody reads a half-written lock.
      if (await tryLink(draft, path)) {
        return own;
      }
      const held = await readFileIfExists(path);
      if (held !== undefined && isStale(held, staleMs)) {
        await breakLock(path, held);
      } else {
        await sleep(pollMs);
      }
    }
  } finally {
    await rm(draft, { force: true });
  }
}

async function tryLink(draft: string, path: string): Promise<boolean> {
  try {
    await link(draft, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      return false;
    }
    throw error;
  }
}

/**
 * Removes the stale lock whose content is `held`. If another process replaced it first, restores
 * that process's lock.
 */
async function breakLock(path: string, held: string): Promise<void> {
  const aside = `${path}.${randomBytes(8).toString('hex')}`;
  try {
    await rename(path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return;
    }
    throw error;
  }
  if ((await readFileIfExists(aside)) !== held) {
    await tryLink(aside, path);
  }
  await rm(aside, { force: true });
}

function isStale(held: string, staleMs: number): boolean {
  const [pid, since] = held.split(' ').map(Number);
  return (
    Number.isNaN(pid) ||
    Number.isNaN(since) ||
    Date.now() - since! > staleMs ||
    !isProcessAlive(pid!)
  );
}

export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Reads a file, by default as the UTF-8 that we wrote. Returns undefined if it does not exist. */
export async function readFileIfExists(
  path: string,
  decode: (bytes: Buffer) => string = String,
): Promise<string | undefined> {
  try {
    return decode(await readFile(path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}
