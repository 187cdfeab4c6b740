import { rename, stat } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import type { Logger } from 'pino';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { type FoundNote, readStoreNote, writeStoreNote } from './store-note.ts';

export interface StoreGuardOptions {
  /** Folder of the node's own files. */
  readonly data: string;
  /** URL of the store. */
  readonly store: string;
  /** Whether no other node has a copy. */
  readonly isAlone: boolean;
  /** The code of the doubt that the operator has looked into. */
  readonly accepted: string | undefined;
  readonly log: Pick<Logger, 'warn' | 'info'>;
}

const restoring = 'put back a backup with chasqui storage restore';

/** The node does not begin with this store before its operator has decided. The message is one sentence for them. */
export class StoreRefusal extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'StoreRefusal';
  }
}

/**
 * Sees to it that a node which has the only copy of its data neither goes on with a store that failed, nor begins anew where its
 * data was, as if nothing had happened. In a cluster the others have the data, and the coordinator knows which stores to trust.
 */
export class StoreGuard {
  readonly #options: StoreGuardOptions;
  readonly #place: string;
  #note: FoundNote | undefined;
  #cluster: string | undefined;
  #isAccepted = false;
  /** Both write the same file: a failure is noted after everything else, and then it stays. */
  #served: Promise<void> | undefined;
  #failed: Promise<void> | undefined;

  constructor(options: StoreGuardOptions) {
    this.#options = options;
    this.#place = placeOf(options.store, options.data);
  }

  /**
   * To be called before the store is opened: of an empty file SQLite makes a new store, and removes the log that lies beside it.
   * Rejects with `StoreRefusal`.
   */
  async admit(): Promise<void> {
    const { data, store, accepted, isAlone, log } = this.#options;
    const note = await noteOf(store, data);
    if (note !== undefined) {
      this.#note = note;
      this.#cluster = note.cluster;
      if (note.failure !== undefined) this.#accept(failureText(note), `run chasqui storage verify; then ${restoring}`);
      const file = sqliteFile(store);
      if (isAlone && note.cluster !== undefined && file !== undefined && (await isEmpty(file))) {
        this.#accept(`${file} is empty or gone, and this node had data in it`, restoring);
        await setAside(`${file}-wal`, note.code);
      }
    }
    if (accepted !== undefined && !this.#isAccepted) log.info('there is nothing that --accept-storage would change');
  }

  /** The node is about to serve what the store holds of this cluster. Rejects with `StoreRefusal` when it held something else. */
  async served(cluster: string): Promise<void> {
    const { data, isAlone, log } = this.#options;
    const isSame = this.#cluster === cluster;
    if (isAlone && this.#cluster !== undefined && !isSame) {
      this.#accept('The store was emptied, or is that of another node', restoring);
    }
    this.#cluster = cluster;
    if (this.#failed !== undefined || (isSame && this.#note?.failure === undefined)) return;
    this.#served = writeStoreNote(data, { place: this.#place, cluster, failure: undefined }).catch((error) => {
      log.warn({ err: error }, 'what store this node has could not be noted');
    });
    await this.#served;
  }

  /** Remembers why the node has to stop, if it is because of its store; as well as a disk that fails lets it. Idempotent. */
  async failed(error: unknown): Promise<void> {
    const { data, isAlone, log } = this.#options;
    if (!isAlone || !isDoubtful(error)) return;
    const note = { place: this.#place, cluster: this.#cluster, failure: error.message };
    const write = async (): Promise<void> => {
      await this.#served;
      await writeStoreNote(data, note).catch((reason) => {
        log.warn({ err: reason }, 'a power cut may make this node forget that its store failed');
      });
    };
    this.#failed ??= write();
    await this.#failed;
  }

  /** @throws StoreRefusal */
  #accept(reason: string, advice: string): void {
    const { accepted, log } = this.#options;
    const { code } = this.#note!;
    if (accepted === undefined || accepted !== code) {
      throw new StoreRefusal(`${reason}: ${advice}, or start once with --accept-storage ${code}.`);
    }
    if (!this.#isAccepted) log.warn({ reason }, 'accepted: the node begins with the store as it is');
    this.#isAccepted = true;
  }
}

/** What is known of this store. Of another one than before nothing is: who names that has decided already. */
export async function noteOf(store: string, data: string): Promise<FoundNote | undefined> {
  const note = await readStoreNote(data);
  return note?.place === undefined || note.place === placeOf(store, data) ? note : undefined;
}

function failureText({ failure, writtenAt }: FoundNote): string {
  const at = `${writtenAt.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return `The store failed at ${at} (${failure}), and there is no other copy`;
}

/** Starting again does not mend it. Whoever calls a store that has failed is told so with the first failure as the cause. */
function isDoubtful(error: unknown): error is StorageError {
  if (!(error instanceof StorageError)) return false;
  return error.code === 'doubtful' || error.code === 'corrupt' || isDoubtful(error.cause);
}

function sqliteFile(store: string): string | undefined {
  return store.startsWith('sqlite:') ? resolve(store.slice('sqlite:'.length)) : undefined;
}

/** Without a password, and the same when the whole folder is moved. */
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

/** Somebody may want to look at what is left. */
async function setAside(file: string, code: string): Promise<void> {
  await unlessMissing(rename(file, `${file}.${code}`));
}

async function unlessMissing<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
