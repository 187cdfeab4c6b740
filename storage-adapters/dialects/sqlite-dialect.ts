import { closeSync, fdatasync, mkdirSync, openSync, realpathSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { isLowOnSpace } from '../../proto/limits.ts';
import { refuseUnfinishedSwap } from '../backups/unfinished-restore.ts';
import type { ReadOperation, ReadResult } from '../queries/read-operation.ts';
import type { WriteOperation } from '../queries/store-writer.ts';
import { StorageError, type StorageIdentity, type StorageStats } from '../storage-adapter.ts';
import { type Dialect, standbyPollMs } from './dialect.ts';
import { measureDisk } from './disk-space.ts';
import {
  fromSqliteError,
  isInUse,
  isWalTooLong,
  openingError,
  pageSize,
  syncDirectory,
} from './sqlite-connection.ts';
import { DiskReserve } from './sqlite-disk-reserve.ts';
import { unpackResult } from './sqlite-packed-result.ts';
import { ReaderPool } from './sqlite-reader-pool.ts';
import { shrinkStepMs } from './sqlite-session.ts';
import { type ReaderThread, SqliteThread, type WriterThread } from './sqlite-thread.ts';
import { WalCopier } from './wal-copier.ts';

/**
 * The writer thread serves this many reads itself. A store with little work so saves a reader's
 * 20 MB of memory.
 */
const readsOnWriterMax = 200;
/**
 * The disk space that the write-ahead log needs. Every write passes through the log, which cannot
 * use free pages. So they count as free space only from `least` on, and below `wanted` they are
 * returned to the disk at once.
 */
const walHeadroomBytes = { least: 8 * 1024 * 1024, wanted: 24 * 1024 * 1024 };
/** The longest file of the write-ahead log that a store keeps while it is low on space. */
const shortWalBytes = 4 * 1024 * 1024;
/**
 * The delay between two steps of shrinking. It leaves at least half of the time to appends, and
 * nearly all in a flood.
 */
const shrinkDelayMs = (appendedBytes: number) => Math.min(50, shrinkStepMs + appendedBytes / 4_096);
const pruning = {
  /** A deletion counts as running for this long after its last transaction. */
  gapMs: 200,
  /** The longest time that a step of shrinking waits for a running deletion. */
  waitMsMax: 3_000,
};
/**
 * The file is cut after this many released pages (16 MiB). Writes wait for a cut, and longer for a
 * larger one.
 */
const cutPages = 4_096;

/** How long deleted rows may stay in the file's free pages and in the write-ahead log. */
const remainsMsDefault = 300_000;

/**
 * The threads of a cleanly closed store. The next store reuses them, because new threads cost about
 * 0.3 s of CPU.
 */
let idleThreads: { readonly writer: WriterThread; readonly readers: ReaderThread[] } | undefined;

/**
 * Runs a store on SQLite, with one writer thread and, once it is busy, one or two readers.
 * SQLite blocks its caller, so none of it runs in the main thread.
 */
export class SqliteDialect implements Dialect {
  readonly supports = { freeBytes: true, exactBytes: true, onServer: false };
  /** Holds the journal's usual transactions. Only the pages that were used take memory. */
  readonly appendBuffer = new SharedArrayBuffer(3 * 1024 * 1024);
  #path: string;
  /**
   * The database file, for syncing it. It is open only while this store holds the lock, and closes
   * after the threads, because closing a file drops all locks that the process has on it.
   */
  #file: number | undefined;
  #writer: WriterThread | undefined;
  #readers: ReaderPool;
  #reads = 0;
  #durability: StorageStats['durability'] = {};
  #fullSeen = 0;
  readonly #walCopier = new WalCopier({
    writer: () => this.#openWriter(),
    reader: () => this.#readers.startFirst().then(() => this.#idlestReader()),
    syncDatabase: () => promisify(fdatasync)(this.#file!),
    onError: (error) => this.#failUnlessFull(fromSqliteError(error, this.#path)),
  });
  readonly #sparePages = new SparePages();
  #releasing: Promise<void> | undefined;
  /** The bytes that were appended since the last step of shrinking. */
  #appendedBytes = 0;
  /** When the last transaction that prunes began, in `performance.now()` ms. */
  #prunedAt = Number.NEGATIVE_INFINITY;
  #isClosing = false;
  #failure: StorageError | undefined;

  readonly #remainsMs: number;
  /**
   * When the remains of deleted rows are cleared, in `performance.now()` ms. Undefined while there
   * are none.
   */
  #clearAt: number | undefined;

  constructor(path: string, remainsMs = remainsMsDefault) {
    this.#path = resolve(path);
    this.#remainsMs = remainsMs;
    this.#readers = new ReaderPool(this.#path);
  }

  async waitForLock(onWaiting: (reason: string) => void, signal: AbortSignal): Promise<void> {
    while (isInUse(this.#path)) {
      onWaiting(`${this.#path} is in use by another process`);
      await sleep(standbyPollMs, undefined, { signal });
    }
  }

  async open(): Promise<StorageIdentity> {
    refuseUnfinishedSwap(this.#path);
    this.#path = createFiles(this.#path);
    this.#fullSeen = 0;
    this.#failure = undefined;
    this.#isClosing = false;
    // The last process may have stopped before it cleared them.
    this.#clearAt = performance.now() + this.#remainsMs;
    this.#writer = idleThreads?.writer ?? new SqliteThread('writer');
    this.#readers = new ReaderPool(this.#path, idleThreads?.readers);
    this.#reads = 0;
    idleThreads = undefined;
    for (const { worker } of [this.#writer, ...this.#readers.threads]) {
      worker.ref();
    }
    try {
      await this.#writer.call('open', [this.#path, this.appendBuffer]);
      this.#file = openSync(this.#path, 'r+');
      await Promise.all(this.#readers.threads.map((reader) => reader.call('open', [this.#path])));
      this.#durability = await this.#writer.call('durability', []);
      return await this.#writer.call('identity', []);
    } catch (error) {
      await this.close();
      throw openingError(error, this.#path);
    }
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#releasing;
    await this.#walCopier.running;
    await this.#readers.started();
    // Close the writer last: it holds the lock, and the last connection copies the log into the
    // database.
    const closed = await Promise.allSettled(
      this.#readers.threads.map((reader): unknown => reader.call('close', [])),
    );
    closed.push(...(await Promise.allSettled([this.#writer?.call('close', [])])));
    if (this.#file !== undefined) {
      closeSync(this.#file);
    }
    this.#file = undefined;
    const writer = this.#writer;
    const readers = this.#readers.threads;
    if (writer === undefined) {
      return;
    }
    this.#readers = new ReaderPool(this.#path);
    this.#writer = undefined;
    const threads = [writer, ...readers];
    const isClean =
      closed.every(({ status }) => status === 'fulfilled') &&
      threads.every(({ waiting }) => waiting === 0);
    const keeps = isClean && idleThreads === undefined;
    if (keeps) {
      idleThreads = { writer, readers };
    }
    await Promise.all(threads.map(({ worker }) => (keeps ? worker.unref() : worker.terminate())));
  }

  async write(
    operation: WriteOperation,
    transfer: readonly ArrayBuffer[],
  ): Promise<WriteOperation | undefined> {
    const fullSeen = this.#fullSeen;
    if (operation.kind === 'append') {
      this.#appendedBytes += operation.packed.bytes.length;
    }
    if (operation.kind === 'prune' || operation.kind === 'continueRemoval') {
      this.#prunedAt = performance.now();
    }
    try {
      const writer = this.#openWriter();
      const result = await (operation.kind === 'append' &&
      operation.packed.bytes.buffer === this.appendBuffer
        ? writer.call('append', [fullSeen, operation.packed.bytes.length, operation.packed.numbers])
        : writer.call('write', [operation, fullSeen], transfer));
      if (operation.kind !== 'append') {
        this.#clearAt ??= performance.now() + this.#remainsMs;
      }
      if (result !== undefined) {
        this.#walCopier.copyIfDue(result.wal);
      }
      return result?.continueWith;
    } catch (error) {
      if (error instanceof StorageError && error.code === 'full') {
        this.#fullSeen = fullSeen + 1;
      }
      throw error;
    }
  }

  async read(operation: ReadOperation): Promise<ReadResult> {
    if (++this.#reads > readsOnWriterMax) {
      void this.#readers.startFirst();
    }
    const result = await this.#idlestReader().call('read', [operation]);
    return unpackResult(operation.kind, result);
  }

  async stats(): Promise<StorageStats> {
    try {
      const [file, wal] = await Promise.all([stat(this.#path), stat(`${this.#path}-wal`)]);
      const { freePages, bytesMissingForCopy } = await this.#idlestReader().call('space', []);
      const size = await measureDisk(this.#path);
      const diskFree = size.freeBytes;
      // A log that cannot be copied cannot be used again.
      const walHeadroom = bytesMissingForCopy > 0 ? -bytesMissingForCopy : diskFree + wal.size;
      const reusableBytes = freePages * pageSize;
      const freeBytes = diskFree + (walHeadroom >= walHeadroomBytes.least ? reusableBytes : 0);
      const needed = Math.min(
        freePages,
        Math.ceil((walHeadroomBytes.wanted - walHeadroom) / pageSize),
      );
      const spare = Math.max(needed, this.#sparePages.observe(freePages, performance.now()));
      if (performance.now() >= (this.#clearAt ?? Number.POSITIVE_INFINITY)) {
        this.#releasing ??= this.#clearRemains(freePages);
      }
      if (spare > 0) {
        this.#releasing ??= this.#releasePages(spare, needed > 0);
      }
      // A long log gets shorter only under further writes, and a node that is short of space
      // refuses those.
      const holdsNeededSpace = isLowOnSpace(freeBytes) && wal.size > shortWalBytes;
      if (holdsNeededSpace || isWalTooLong(wal.size, diskFree)) {
        this.#releasing ??= this.#releasePages(0, true);
      }
      const bytes = file.size + wal.size;
      if (new DiskReserve(this.#path).isDue(bytes, diskFree)) {
        await this.#openWriter().call('fillReserve', [bytes]);
      }
      const disk = { ...size, reusableBytes, usedBytes: Math.max(0, bytes - reusableBytes) };
      return { bytes, freeBytes, disk, durability: this.#durability };
    } catch (error) {
      throw fromSqliteError(error, this.#path);
    }
  }

  /**
   * Removes the remains of deleted rows: it returns all free pages to the disk, and empties the
   * write-ahead log.
   */
  async #clearRemains(freePages: number): Promise<void> {
    this.#clearAt = undefined;
    await this.#releasePages(freePages, true);
  }

  /**
   * Shrinks the SQLite file by `pages`, in short steps. The more messages arrive, the longer it
   * waits between them.
   */
  async #releasePages(pages: number, emptiesLog: boolean): Promise<void> {
    try {
      let uncut = 0;
      for (let left = pages; left > 0 && !this.#isClosing;) {
        await this.#waitForPruning();
        if (this.#appendedBytes > 0) {
          await sleep(shrinkDelayMs(this.#appendedBytes));
        }
        this.#appendedBytes = 0;
        const given = await this.#openWriter().call('releasePages', [left]);
        if (given.pages === 0) {
          break; // An older file without auto-vacuum cannot shrink.
        }
        left -= given.pages;
        uncut += given.pages;
        this.#walCopier.copyIfDue(given.wal);
        if (uncut < cutPages || left <= 0) {
          continue;
        }
        uncut = 0;
        await this.#walCopier.copyAll();
      }
      // The file shrinks when the last of the log is copied.
      await (emptiesLog ? this.#emptyLog() : this.#walCopier.copyAll());
    } catch (error) {
      this.#failUnlessFull(error);
    } finally {
      this.#releasing = undefined;
    }
  }

  /**
   * Lets a running deletion end. Shrinking would move pages that it is about to free, and each move
   * takes space in the log.
   */
  async #waitForPruning(): Promise<void> {
    const giveUpAt = performance.now() + pruning.waitMsMax;
    const isPruning = () => performance.now() - this.#prunedAt < pruning.gapMs;
    while (isPruning() && performance.now() < giveUpAt && !this.#isClosing) {
      await sleep(pruning.gapMs / 10);
    }
  }

  async #emptyLog(): Promise<void> {
    // A reader copies most of the log, so that writes wait only for the rest.
    if (this.#readers.threads.length > 0) {
      await this.#walCopier.copyOnce();
    }
    const isEmpty = await this.#openWriter().call('giveUpLog', []);
    // A backup may be reading the log.
    if (!isEmpty) {
      this.#clearAt ??= performance.now() + this.#remainsMs;
    }
  }

  /**
   * Marks the store as failed after a background error. Ignores a full disk, which the next write
   * reports.
   */
  #failUnlessFull(error: unknown): void {
    if (error instanceof StorageError && error.code !== 'full') {
      this.#failure = error;
    }
  }

  #openWriter(): WriterThread {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    if (this.#writer === undefined) {
      throw new StorageError('closed', 'the store is not open');
    }
    return this.#writer;
  }

  #idlestReader(): ReaderThread {
    const writer = this.#openWriter();
    return this.#readers.idlest() ?? writer;
  }
}

/**
 * Creates the SQLite file and its lock file if missing, and returns the database's real path. Only
 * the owner may read them, because the database holds password hashes and signing keys.
 */
function createFiles(path: string): string {
  // SQLite gives its log the permissions of the database. Existing files are not opened: closing
  // them again would drop the locks that SQLite holds.
  try {
    mkdirSync(dirname(path), { recursive: true });
    for (const file of [path, `${path}.lock`]) {
      createFile(file);
    }
    syncNames(dirname(path));
    return realpathSync(path);
  } catch (error) {
    throw openingError(error, path);
  }
}

function createFile(path: string): void {
  try {
    closeSync(openSync(path, 'wx', 0o600));
  } catch (error) {
    if ((error as { code?: string }).code !== 'EEXIST') {
      throw error;
    }
  }
}

/**
 * Syncs a directory and all its parents, so that new names survive a power cut. This runs at every
 * start, because the process that created them may have been killed before it synced them.
 */
function syncNames(directory: string): void {
  syncDirectory(directory);
  try {
    for (let at = directory; at !== dirname(at); at = dirname(at)) {
      syncDirectory(dirname(at));
    }
  } catch (error) {
    if ((error as { code?: string }).code === 'EIO') {
      throw error;
    }
    // A parent that cannot be opened or synced is not new.
  }
}

/** The number of free SQLite pages (64 MiB) kept for future writes when the file is shrunk. */
const reserve = 16_384;
/** Pages that stayed free for this long are returned to the file system. */
const spareMs = 5_000;

/**
 * Decides how many free pages to return to the file system: only those that no write has needed for
 * a while.
 */
export class SparePages {
  /** The counts of the last `spareMs`, and the newest before them. */
  #seen: { readonly free: number; readonly at: number }[] = [];

  /** Records the number of free SQLite pages, and returns how many to give back to the disk. */
  observe(free: number, now: number): number {
    this.#seen.push({ free, at: now });
    const first = this.#seen.findLastIndex(({ at }) => now - at >= spareMs);
    if (first < 0) {
      return 0;
    }
    this.#seen = this.#seen.slice(first);
    const fewest = this.#seen.reduce((least, one) => Math.min(least, one.free), free);
    return Math.max(0, fewest - reserve);
  }
}
