import { rename, stat } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import type { Logger } from 'pino';
import {
  LostWrites,
  type SeenLoss,
  StorageError,
} from '../../../storage-adapters/storage-adapter.ts';
import {
  type FoundStoreRecord,
  forgetStore,
  type OutdatedStore,
  readStoreFile,
  type StoreFileRecord,
  unlessMissing,
  writeStoreFile,
} from './store-record-file.ts';

/** Reads the id of a store on which no node runs. Resolves to undefined if it cannot be read. */
export type ReadStorageId = (store: string) => Promise<string | undefined>;

export interface StoreGuardOptions {
  /** The node's data directory. */
  readonly data: string;
  /** URL of the store. */
  readonly store: string;
  /** Whether this is a single node, with the only copy of its data. */
  readonly isAlone: boolean;
  /**
   * The confirmation code that the operator gave with `--accept-storage`, to start on a failed or
   * replaced store.
   */
  readonly accepted: string | undefined;
  readonly readStorageId: ReadStorageId;
  readonly log: Pick<Logger, 'warn' | 'info'>;
}

/** The number of outdated stores that a data directory remembers. */
const outdatedMax = 16;
const restoreAdvice = 'restore a backup with chasqui storage restore';

/**
 * The node refuses its store until the operator decides. The message is one sentence for the
 * operator.
 */
export class StoreRefusal extends Error {
  override readonly name = 'StoreRefusal';
}

/**
 * Keeps a single node from silently starting on a store that failed, was emptied or belongs to
 * another node. It recognises the data by the cluster id, which backups, copies and renewed stores
 * share. A node of a cluster is not refused for that, because other nodes have the data. Its
 * failure is only recorded, in case the coordinator forgets it. Every node refuses the older of a
 * store and its copy.
 */
export class StoreIdentityGuard {
  readonly #options: StoreGuardOptions;
  readonly #location: string;
  /** The content of `store.json` at the start, whichever store it is about. */
  #found: FoundStoreRecord | undefined;
  /** The same, if it is about this store. */
  #foundRecord: FoundStoreRecord | undefined;
  #cluster: string | undefined;
  #storageId: string | undefined;
  #outdated: readonly OutdatedStore[] = [];
  #isAccepted = false;
  /** The pending write of the cluster id to `store.json`. Later writes to that file wait for it. */
  #served: Promise<void> | undefined;
  #failed: Promise<void> | undefined;

  constructor(options: StoreGuardOptions) {
    this.#options = options;
    this.#location = locationOf(options.store, options.data);
  }

  /**
   * Rejects with `StoreRefusal` if the store is outdated, failed earlier or has lost its file,
   * unless the operator accepted that. Call it before opening: SQLite would turn an empty file into
   * a new store and delete its write-ahead log.
   */
  async admit(): Promise<void> {
    const { data, store, isAlone, readStorageId } = this.#options;
    this.#found = await readStoreFile(data);
    this.#outdated = this.#found?.outdated ?? [];
    const moved = await findMove(store, data, readStorageId);
    if (moved !== undefined) {
      this.#accept(moved.reason, 'name the current store with --store', moved.code);
    }
    const record = await storeRecordOf(store, data);
    if (record !== undefined) {
      this.#foundRecord = record;
      this.#cluster = record.cluster;
      this.#storageId = record.storageId;
      if (record.failure !== undefined) {
        this.#accept(failureText(record.failure, record.writtenAt), this.#failureAdvice);
      }
      const file = sqliteFile(store);
      if (isAlone && record.cluster !== undefined && file !== undefined && (await isEmpty(file))) {
        this.#accept(`${file} is empty or gone, and this node had data in it`, restoreAdvice);
        // Keeps the leftover log, so that the operator can still inspect it.
        await unlessMissing(rename(`${file}-wal`, `${file}-wal.${record.code}`));
      }
    }
  }

  /** Whether the operator has accepted a suspect store with `--accept-storage`. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /**
   * A function that deletes the record of the last process's store failure. Undefined if there is
   * none.
   */
  get forgetFailure(): (() => Promise<void>) | undefined {
    if (!this.#foundRecord?.hasFailedInCluster) {
      return undefined;
    }
    return () => writeStoreFile(this.#options.data, this.#record);
  }

  /** Refuses to run a member of a cluster alone, unless the operator gave this code. */
  readonly acceptAlone = (reason: string, code: string): void => {
    // The code of a failure that was just accepted is enough: the option takes only one.
    if (!this.#isAccepted) {
      this.#accept(reason, 'add its --coordinator', code);
    }
  };

  /** Refuses a store in which a node has recorded a loss, unless the operator gave its code. */
  readonly acceptLoss = ({ reason, seenAt, code }: SeenLoss): void => {
    if (!this.#isAccepted) {
      this.#accept(failureText(reason, new Date(seenAt)), this.#failureAdvice, code);
    }
  };

  /**
   * Records the store's ids before the node serves. Rejects with `StoreRefusal` if its cluster has
   * changed.
   */
  async served(cluster: string, storageId: string): Promise<void> {
    const { data, isAlone, accepted, log } = this.#options;
    const isSame = this.#cluster === cluster;
    if (isAlone && this.#cluster !== undefined && !isSame) {
      this.#accept('The store was emptied, or belongs to another node', restoreAdvice);
    }
    if (accepted !== undefined && !this.#isAccepted) {
      log.info('there is nothing that --accept-storage would change');
    }
    const { failure, copies } = this.#foundRecord ?? {};
    const isRecorded =
      isSame && this.#storageId === storageId && failure === undefined && copies === undefined;
    this.#cluster = cluster;
    this.#storageId = storageId;
    this.#updateOutdated();
    if (this.#failed !== undefined || isRecorded) {
      return;
    }
    this.#served = writeStoreFile(data, this.#record).catch((error) => {
      log.warn({ err: error }, 'store.json could not be written');
    });
    await this.#served;
  }

  /** Records a store failure that stops the node, as far as the failing disk allows. Idempotent. */
  async failed(error: unknown): Promise<void> {
    const { data, isAlone, log } = this.#options;
    const doubt = findDoubt(error);
    if (doubt === undefined) {
      return;
    }
    // The database has its own record of a loss. One code must accept both records.
    const code = doubt instanceof LostWrites ? doubt.loss.code : undefined;
    const failure = isAlone
      ? { failure: doubt.message }
      : { failure: undefined, hasFailedInCluster: true };
    const record = { ...this.#record, ...failure };
    const write = async (): Promise<void> => {
      await this.#served;
      await writeStoreFile(data, record, code).catch((reason) => {
        log.warn({ err: reason }, 'a power cut may make this node forget that its store failed');
      });
    };
    this.#failed ??= write();
    await this.#failed;
  }

  get #isFile(): boolean {
    return sqliteFile(this.#options.store) !== undefined;
  }

  get #failureAdvice(): string {
    return this.#isFile ? `run chasqui storage verify; then ${restoreAdvice}` : restoreAdvice;
  }

  /** The content of `store.json` for a store without a failure. */
  get #record(): StoreFileRecord {
    return {
      place: this.#location,
      cluster: this.#cluster,
      failure: undefined,
      storageId: this.#storageId,
      outdated: this.#outdated,
    };
  }

  /**
   * Counts this store as current. If it has the same data as the directory's last store, that store
   * and its copies are outdated.
   */
  #updateOutdated(): void {
    const { place, cluster, storageId, copies = [] } = this.#found ?? {};
    const isSameData = place !== undefined && cluster === this.#cluster;
    const older = isSameData ? [{ place, storageId }, ...copies] : [];
    this.#outdated = [...this.#outdated, ...older]
      .filter((store) => store.place !== this.#location && store.storageId !== this.#storageId)
      .slice(-outdatedMax);
  }

  /**
   * Refuses a suspect store with `StoreRefusal`, unless the operator gave the current
   * `--accept-storage` code.
   */
  #accept(reason: string, advice: string, code = this.#foundRecord!.code): void {
    const { accepted, log } = this.#options;
    if (accepted === undefined || accepted !== code) {
      throw new StoreRefusal(`${reason}: ${advice}, or start once with --accept-storage ${code}.`);
    }
    if (!this.#isAccepted) {
      log.warn({ reason }, 'accepted: the node starts with the store as it is');
    }
    this.#isAccepted = true;
  }
}

/**
 * Reads the store's last known cluster id and failure from `store.json`. A file about another store
 * URL is ignored: the operator changed that on purpose.
 */
export async function storeRecordOf(
  store: string,
  data: string,
): Promise<FoundStoreRecord | undefined> {
  const record = await readStoreFile(data);
  return record?.place === undefined || record.place === locationOf(store, data)
    ? record
    : undefined;
}

/**
 * Finds out whether the node of a data directory has newer data than `store`. If so, returns a
 * sentence about that, and the code that accepts the old store.
 */
export async function findMove(store: string, data: string, readStorageId: ReadStorageId) {
  const record = await readStoreFile(data).catch(() => undefined);
  const old = record?.outdated?.findLast(({ place }) => place === locationOf(store, data));
  if (record?.place === undefined || old === undefined) {
    return undefined;
  }
  // Another store may be at the old location by now, such as a copy of the copy.
  if (
    old.storageId !== undefined &&
    old.storageId !== ((await readStorageId(store)) ?? old.storageId)
  ) {
    return undefined;
  }
  const reason = `The node of ${data} last used ${urlOf(record.place, data)}, and ${urlOf(old.place, data)} has an older state of its data`;
  return { reason, code: record.code };
}

/** Records a copy of a node's store, so that the node refuses it once the store has newer data. */
export async function recordCopy(
  store: string,
  data: string,
  copy: { readonly store: string; readonly storageId: string | undefined },
): Promise<void> {
  const found = await storeRecordOf(store, data);
  // The time and the code of a recorded failure must stay.
  if (found?.cluster === undefined || found.failure !== undefined) {
    return;
  }
  const { writtenAt: _writtenAt, code, copies = [], ...record } = found;
  const added = { place: locationOf(copy.store, data), storageId: copy.storageId };
  await writeStoreFile(data, { ...record, copies: [...copies, added].slice(-outdatedMax) }, code);
}

/**
 * Lets a node accept the new contents of its store as they are. The data directory remembers only
 * where that store is, and the default store needs no record.
 */
export async function forgetContents(store: string, data: string): Promise<void> {
  const place = locationOf(store, data);
  if (place === 'sqlite:chasqui.db') {
    await forgetStore(data);
  } else {
    await writeStoreFile(data, { place, cluster: undefined, failure: undefined, isReplaced: true });
  }
}

function failureText(failure: string, date: Date): string {
  const at = `${date.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return `The store failed at ${at} (${failure}), and there is no other replica`;
}

/**
 * Finds the error which says that stored data may be damaged or lost. An unreachable server or a
 * read-only disk does not count.
 */
function findDoubt(error: unknown): StorageError | undefined {
  if (!(error instanceof StorageError)) {
    return undefined;
  }
  // Later calls to a failed store carry the first failure as their cause.
  return error.code === 'doubtful' || error.code === 'corrupt' ? error : findDoubt(error.cause);
}

/** The absolute path of an SQLite store. Undefined for another kind of store. */
export function sqliteFile(store: string): string | undefined {
  return store.startsWith('sqlite:') ? resolve(store.slice('sqlite:'.length)) : undefined;
}

/**
 * Identifies a store's location, without password. It stays the same when the whole data directory
 * is moved.
 */
export function locationOf(store: string, data: string): string {
  const file = sqliteFile(store);
  if (file !== undefined) {
    return `sqlite:${relative(data, file)}`;
  }
  if (!URL.canParse(store)) {
    return store.slice(0, store.indexOf(':') + 1);
  }
  const { protocol, host, pathname } = new URL(store);
  return `${protocol}//${host}${pathname}`;
}

/** The URL, without user and password, of the store at a location from `locationOf`. */
export function urlOf(location: string, data: string): string {
  return location.startsWith('sqlite:')
    ? `sqlite:${resolve(data, location.slice('sqlite:'.length))}`
    : location;
}

async function isEmpty(file: string): Promise<boolean> {
  const found = await unlessMissing(stat(file));
  return found === undefined || found.size === 0;
}
