import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

export async function unlessMissing<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}

/**
 * The node's record of its store, kept in `store.json` because the store itself may be lost or
 * damaged.
 */
export interface StoreFileRecord {
  /** The location of the store. */
  readonly place: string | undefined;
  /**
   * The id of the store's cluster. A single node has one too. Undefined if no node has served from
   * the store.
   */
  readonly cluster: string | undefined;
  /**
   * The store failure that stopped the node. Undefined if there was none, or the operator accepted
   * it.
   */
  readonly failure: string | undefined;
  /**
   * Whether a store failure stopped a node of a cluster, and the store still has the id from
   * before.
   */
  readonly hasFailedInCluster?: boolean;
  /**
   * The id of the store. A copy has an id of its own, and a moved file keeps it. Releases before
   * 0.4.0 did not record it.
   */
  readonly storageId?: string | undefined;
  /**
   * The stores with an older state of the same data: the directory has moved from them to a copy,
   * or has stayed on the store that they were copied from.
   */
  readonly outdated?: readonly OutdatedStore[] | undefined;
  /** The copies of the store since a node last served from it. The next start outdates them. */
  readonly copies?: readonly OutdatedStore[];
  /** Whether the store was restored or set aside, and no node has served from it since. */
  readonly isReplaced?: boolean;
}

export interface OutdatedStore {
  readonly place: string;
  readonly storageId: string | undefined;
}

export interface FoundStoreRecord extends StoreFileRecord {
  readonly writtenAt: Date;
  /**
   * The code that the operator passes to `--accept-storage` to start on a suspect store. It changes
   * with each recorded failure, so a flag left in a service file cannot accept a later one.
   */
  readonly code: string;
}

const pathOf = (data: string) => join(data, 'store.json');

/**
 * Reads the store's last known cluster id and failure from `store.json`. Undefined if no node has
 * written the file. An unreadable file counts as a disk failure.
 */
export async function readStoreFile(data: string): Promise<FoundStoreRecord | undefined> {
  const path = pathOf(data);
  const found = await unlessMissing(Promise.all([readFile(path, 'utf8'), stat(path)]));
  if (found === undefined) {
    return undefined;
  }
  const [text, { mtime: writtenAt }] = found;
  return { writtenAt, ...(parse(text) ?? unreadable(path, writtenAt)) };
}

export type WrittenStoreRecord = StoreFileRecord & Pick<FoundStoreRecord, 'code'>;

function parse(text: string): WrittenStoreRecord | undefined {
  try {
    const record = JSON.parse(text) as WrittenStoreRecord;
    return typeof record.code === 'string' ? record : undefined;
  } catch {
    return undefined;
  }
}

const unreadable = (path: string, writtenAt: Date): WrittenStoreRecord => ({
  place: undefined,
  cluster: undefined,
  failure: `${path} cannot be read`,
  code: Math.floor(writtenAt.getTime()).toString(36),
});

/**
 * Saves the store's cluster id and failure in `store.json`, atomically. If a sync fails it still
 * writes, then rejects. `code` is the code that accepts the store.
 */
export async function writeStoreFile(
  data: string,
  record: StoreFileRecord,
  code = randomBytes(4).toString('hex'),
): Promise<void> {
  const failures: unknown[] = [];
  const sync = (file: FileHandle) => file.sync().catch((error) => failures.push(error));
  const draft = `${pathOf(data)}.new`;
  await withFile(draft, 'w+', async (file) => {
    await file.writeFile(`${JSON.stringify({ ...record, code })}\n`);
    await sync(file);
  });
  await rename(draft, pathOf(data));
  // Directories cannot be opened there.
  if (process.platform !== 'win32') {
    await withFile(data, 'r', sync);
  }
  if (failures.length > 0) {
    throw failures[0];
  }
}

/**
 * Deletes `store.json`, which identifies the expected store, so that the node accepts the next
 * store as it is.
 */
export async function forgetStore(data: string): Promise<void> {
  await rm(pathOf(data), { force: true });
}

async function withFile(
  path: string,
  flags: string,
  use: (file: FileHandle) => Promise<unknown>,
): Promise<void> {
  await using file = await open(path, flags, 0o600);
  await use(file);
}
