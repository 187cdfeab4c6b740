import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import type { Logger } from 'pino';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

export interface StoreGuardOptions {
  /** The node's data folder. */
  readonly data: string;
  /** URL of the store. */
  readonly store: string;
  /** Whether this is a single node, with the only copy of its data. */
  readonly isAlone: boolean;
  /** The confirmation code that the operator gave with `--accept-storage`, to start on a failed or replaced store. */
  readonly accepted: string | undefined;
  readonly log: Pick<Logger, 'warn' | 'info'>;
}

const restoring = 'restore a backup with chasqui storage restore';

/** The node refuses its store until the operator decides. The message is one sentence for the operator. */
export class StoreRefusal extends Error {
  override readonly name = 'StoreRefusal';
}

/**
 * Keeps a single node from silently starting on a store that failed, was emptied or belongs to another node. It
 * recognises the data by the cluster id, which backups, copies and renewed stores share. A node of a cluster is never
 * refused, because other nodes have the data. Its failure is only recorded, in case the coordinator forgets it.
 */
export class StoreGuard {
  readonly #options: StoreGuardOptions;
  readonly #place: string;
  #note: FoundNote | undefined;
  #cluster: string | undefined;
  #isAccepted = false;
  /** The pending write of the cluster id to `store.json`. Later writes to that file wait for it. */
  #served: Promise<void> | undefined;
  #failed: Promise<void> | undefined;

  constructor(options: StoreGuardOptions) {
    this.#options = options;
    this.#place = placeOf(options.store, options.data);
  }

  /**
   * Rejects with `StoreRefusal` if the store failed earlier or its file was lost, unless the operator accepted that.
   * Call it before opening: SQLite would turn an empty file into a new store and delete its write-ahead log.
   */
  async admit(): Promise<void> {
    const { data, store, isAlone } = this.#options;
    const note = await noteOf(store, data);
    if (note !== undefined) {
      this.#note = note;
      this.#cluster = note.cluster;
      const advice = `run chasqui storage verify; then ${restoring}`;
      if (note.failure !== undefined) this.#accept(failureText(note), advice);
      const file = sqliteFile(store);
      if (isAlone && note.cluster !== undefined && file !== undefined && (await isEmpty(file))) {
        this.#accept(`${file} is empty or gone, and this node had data in it`, restoring);
        // Keeps the leftover log, so that the operator can still inspect it.
        await unlessMissing(rename(`${file}-wal`, `${file}-wal.${note.code}`));
      }
    }
  }

  /** Whether the operator has accepted a suspect store with `--accept-storage`. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** A function that deletes the record of the last process's store failure. Undefined if there is none. */
  get forgetFailure(): (() => Promise<void>) | undefined {
    if (!this.#note?.hasFailedInCluster) return undefined;
    return () => writeStoreNote(this.#options.data, { place: this.#place, cluster: this.#cluster, failure: undefined });
  }

  /** Refuses to run a member of a cluster alone, unless the operator gave this code. */
  readonly acceptAlone = (reason: string, code: string): void => {
    // The code of a failure that was just accepted is enough: the option takes only one.
    if (!this.#isAccepted) this.#accept(reason, 'add its --coordinator', code);
  };

  /** Records the store's cluster id before the node serves. Rejects with `StoreRefusal` if the id has changed. */
  async served(cluster: string): Promise<void> {
    const { data, isAlone, accepted, log } = this.#options;
    const isSame = this.#cluster === cluster;
    if (isAlone && this.#cluster !== undefined && !isSame) {
      this.#accept('The store was emptied, or belongs to another node', restoring);
    }
    if (accepted !== undefined && !this.#isAccepted) log.info('there is nothing that --accept-storage would change');
    this.#cluster = cluster;
    if (this.#failed !== undefined || (isSame && this.#note?.failure === undefined)) return;
    this.#served = writeStoreNote(data, { place: this.#place, cluster, failure: undefined }).catch((error) => {
      log.warn({ err: error }, 'store.json could not be written');
    });
    await this.#served;
  }

  /** Records a store failure that stops the node, as far as the failing disk allows. Idempotent. */
  async failed(error: unknown): Promise<void> {
    const { data, isAlone, log } = this.#options;
    if (!isDoubtful(error)) return;
    const failure = isAlone ? { failure: error.message } : { failure: undefined, hasFailedInCluster: true };
    const note = { place: this.#place, cluster: this.#cluster, ...failure };
    const write = async (): Promise<void> => {
      await this.#served;
      await writeStoreNote(data, note).catch((reason) => {
        log.warn({ err: reason }, 'a power cut may make this node forget that its store failed');
      });
    };
    this.#failed ??= write();
    await this.#failed;
  }

  /** Refuses a suspect store with `StoreRefusal`, unless the operator gave the current `--accept-storage` code. */
  #accept(reason: string, advice: string, code = this.#note!.code): void {
    const { accepted, log } = this.#options;
    if (accepted === undefined || accepted !== code) {
      throw new StoreRefusal(`${reason}: ${advice}, or start once with --accept-storage ${code}.`);
    }
    if (!this.#isAccepted) log.warn({ reason }, 'accepted: the node starts with the store as it is');
    this.#isAccepted = true;
  }
}

/**
 * Reads the store's last known cluster id and failure from `store.json`. A file about another store URL is ignored: the
 * operator changed that on purpose.
 */
export async function noteOf(store: string, data: string): Promise<FoundNote | undefined> {
  const note = await readStoreNote(data);
  return note?.place === undefined || note.place === placeOf(store, data) ? note : undefined;
}

/**
 * The location, without user and password, of the store that the node of a data folder last used instead of `store`. An
 * SQLite file counts only if `store` is empty, because a node may have been tried on a backup.
 */
export async function otherStoreOf(store: string, data: string): Promise<string | undefined> {
  const place = (await readStoreNote(data).catch(() => undefined))?.place;
  if (place === undefined || place === placeOf(store, data)) return undefined;
  if (!place.startsWith('sqlite:')) return place;
  return (await isEmpty(sqliteFile(store)!)) ? `sqlite:${resolve(data, place.slice('sqlite:'.length))}` : undefined;
}

function failureText({ failure, writtenAt }: FoundNote): string {
  const at = `${writtenAt.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return `The store failed at ${at} (${failure}), and there is no other copy`;
}

/**
 * Whether the error means that stored data may be damaged. An unreachable server or a read-only disk does not count.
 */
function isDoubtful(error: unknown): error is StorageError {
  // Later calls to a failed store carry the first failure as their cause.
  if (!(error instanceof StorageError)) return false;
  return error.code === 'doubtful' || error.code === 'corrupt' || isDoubtful(error.cause);
}

function sqliteFile(store: string): string | undefined {
  return store.startsWith('sqlite:') ? resolve(store.slice('sqlite:'.length)) : undefined;
}

/** Identifies a store's location, without password. It stays the same when the whole data folder is moved. */
function placeOf(store: string, data: string): string {
  const file = sqliteFile(store);
  if (file !== undefined) return `sqlite:${relative(data, file)}`;
  if (!URL.canParse(store)) return store.slice(0, store.indexOf(':') + 1);
  const { protocol, host, pathname } = new URL(store);
  return `${protocol}//${host}${pathname}`;
}

async function isEmpty(file: string): Promise<boolean> {
  const found = await unlessMissing(stat(file));
  return found === undefined || found.size === 0;
}

async function unlessMissing<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** The node's record of its store, kept in `store.json` because the store itself may be lost or damaged. */
export interface StoreFileRecord {
  /** The location of the store. */
  readonly place: string | undefined;
  /** The id of the store's cluster. A single node has one too. Undefined if no node has served from the store. */
  readonly cluster: string | undefined;
  /** The store failure that stopped the node. Undefined if there was none, or the operator accepted it. */
  readonly failure: string | undefined;
  /** Whether a store failure stopped a node of a cluster, and the store still has the id from before. */
  readonly hasFailedInCluster?: boolean;
}

export interface FoundNote extends StoreFileRecord {
  readonly writtenAt: Date;
  /**
   * The code that the operator passes to `--accept-storage` to start on a suspect store. It changes with each recorded
   * failure, so a flag left in a service file cannot accept a later one.
   */
  readonly code: string;
}

const pathOf = (data: string) => join(data, 'store.json');

/**
 * Reads the store's last known cluster id and failure from `store.json`. Undefined if no node has written the file. An
 * unreadable file counts as a disk failure.
 */
async function readStoreNote(data: string): Promise<FoundNote | undefined> {
  const path = pathOf(data);
  const found = await unlessMissing(Promise.all([readFile(path, 'utf8'), stat(path)]));
  if (found === undefined) return undefined;
  const [text, { mtime: writtenAt }] = found;
  return { writtenAt, ...(parse(text) ?? unreadable(path, writtenAt)) };
}

type Written = StoreFileRecord & Pick<FoundNote, 'code'>;

function parse(text: string): Written | undefined {
  try {
    const note = JSON.parse(text) as Written;
    return typeof note.code === 'string' ? note : undefined;
  } catch {
    return undefined;
  }
}

const unreadable = (path: string, writtenAt: Date): Written => ({
  place: undefined,
  cluster: undefined,
  failure: `${path} cannot be read`,
  code: Math.floor(writtenAt.getTime()).toString(36),
});

/**
 * Saves the store's cluster id and failure in `store.json`, atomically. If a sync fails it still writes, then rejects.
 */
async function writeStoreNote(data: string, note: StoreFileRecord): Promise<void> {
  const failures: unknown[] = [];
  const sync = (file: FileHandle) => file.sync().catch((error) => failures.push(error));
  const draft = `${pathOf(data)}.new`;
  await withFile(draft, 'w+', async (file) => {
    await file.writeFile(`${JSON.stringify({ ...note, code: randomBytes(4).toString('hex') })}\n`);
    await sync(file);
  });
  await rename(draft, pathOf(data));
  if (process.platform !== 'win32') await withFile(data, 'r', sync); // Folders cannot be opened there.
  if (failures.length > 0) throw failures[0];
}

/** Deletes `store.json`, which identifies the expected store, so that the node accepts the next store as it is. */
export async function forgetStore(data: string): Promise<void> {
  await rm(pathOf(data), { force: true });
}

async function withFile(path: string, flags: string, use: (file: FileHandle) => Promise<unknown>): Promise<void> {
  await using file = await open(path, flags, 0o600);
  await use(file);
}
