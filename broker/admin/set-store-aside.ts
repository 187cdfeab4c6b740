import { chownSync, existsSync, renameSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDatabaseUrl } from '../../proto/shared/text/database-url.ts';
import { syncDirectory, takeLock } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { invalid } from '../../storage-adapters/partition-rules.ts';
import { forgetContents } from '../runtime/store/store-identity-guard.ts';

interface AsideOptions {
  /** The node's data directory. */
  readonly data: string;
  /** The time and the word in the new name of the store. */
  readonly now: Date;
  readonly label: string;
}

/** The path of an SQLite store. Throws `invalid` with `advice` for a store that is not built in. */
export function requireSqliteFile(store: string, advice: string): string {
  if (store.startsWith('sqlite:')) {
    return resolve(store.slice('sqlite:'.length));
  }
  // The URL is not quoted, because it may contain a password.
  throw invalid(
    `The store's URL does not begin with sqlite:, postgres:, mysql: or mariadb:. For the store of a plugin, ${advice}.`,
  );
}

/**
 * Renames the store of a stopped node, so that the node starts empty. Returns the new path, or
 * undefined if there is no store. Rejects with `StorageError`.
 */
export async function setStoreAside(
  store: string,
  { data, now, label }: AsideOptions,
): Promise<string | undefined> {
  const advice = 'keep the store, and give the node an empty one with --store';
  if (isDatabaseUrl(store)) {
    throw invalid(
      'The store is in a database server: save it with chasqui storage backup. Then drop the database, create it again, and start the node.',
    );
  }
  const path = requireSqliteFile(store, advice);
  if (!existsSync(path)) {
    return undefined;
  }

  const lock = takeLock(path);
  try {
    giveToOwner(path, [`${path}.lock`]);
    const kept = unusedName(path, label, now);
    renameDatabase(path, kept);
    await forgetOldContents(store, data);
    syncDirectory(dirname(path));
    return kept;
  } finally {
    lock.close();
  }
}

/** Tells the node of a data directory, if there is one, that its store has other contents now. */
export async function forgetOldContents(store: string, data: string): Promise<void> {
  if (!existsSync(data)) {
    return;
  }
  await forgetContents(store, data);
  giveToOwner(data, [join(data, 'store.json')].filter(existsSync));
  syncDirectory(data);
}

/**
 * Gives the files to the owner of `model`, a file or a directory, because root may restore for a
 * service that runs as another user.
 */
export function giveToOwner(model: string, files: readonly string[]): void {
  if (process.geteuid?.() !== 0) {
    return;
  }
  const { uid, gid } = statSync(model);
  for (const file of files) {
    chownSync(file, uid, gid);
  }
}

/** A name for the old contents of the store at `path`, which no file has yet. */
export function unusedName(path: string, label: string, now: Date): string {
  const name = `${path}.${label}-${now.toISOString().replace(/[-:]|\.\d+/g, '')}`;
  let unused = name;
  for (let number = 2; existsSync(unused); number++) {
    unused = `${name}-${number}`;
  }
  return unused;
}

/**
 * Renames an SQLite database, then its log. The other order could leave a database that looks
 * complete but is not. Returns whether there was any file.
 */
export function renameDatabase(path: string, to: string): boolean {
  const parts = ['', '-wal', '-shm'].filter((part) => existsSync(`${path}${part}`));
  for (const part of parts) {
    renameSync(`${path}${part}`, `${to}${part}`);
  }
  return parts.length > 0;
}
