// The program of SQLite's worker threads. `sqlite-dialect.ts` starts one writer and some readers.

import { randomUUID } from 'node:crypto';
import { parentPort, workerData } from 'node:worker_threads';
import Sqlite, { type Database } from 'better-sqlite3';
import { isUpToDate } from '../migrate-store.ts';
import { beginBoot } from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import { performRead, type ReadOperation } from '../queries/read-operation.ts';
import { pruneBytesMax, StoreWriter, type WriteOperation } from '../queries/store-writer.ts';
import { StorageError } from '../storage-adapter.ts';
import { EarlyWalCopier } from './early-wal-copier.ts';
import { PruneStepSizer } from './prune-step-sizer.ts';
import {
  appliedMigrations,
  closeWriter,
  configureWriter,
  migrateSqlite,
  openingError,
  openReader,
  pageSize,
  restartWal,
  retryOnFullDisk,
  takeLock,
  truncateWal,
} from './sqlite-connection.ts';
import { DiskReserve } from './sqlite-disk-reserve.ts';
import { packResult, transferablesOf } from './sqlite-packed-result.ts';
import { SqliteSession, type WalLength } from './sqlite-session.ts';
import { WalPreallocator } from './wal-preallocator.ts';

/**
 * Measuring the write-ahead log takes a tenth of a small commit. So it is done only after this many
 * appends or bytes.
 */
const unmeasuredMax = { commits: 8, bytes: 64 * 1024 };
/**
 * The largest append that may use the disk's reserve. Acks and purges are smaller, and a burst of
 * sends is not.
 */
const reservedAppendBytesMax = 64 * 1024;

/**
 * The pages of one step of shrinking on a full disk. They must fit SQLite's cache, or it writes
 * them to the log.
 */
const largeStepPages = 1_024;
/** A step adds to the log itself, so it takes this many more pages than the log's copy lacks. */
const marginPages = 256;

/**
 * The writes that leave their sync to the next append. Nobody relies on them: if a power cut takes
 * them back, the node replays its log from an earlier checkpoint and prunes again. Every other
 * write is synced before its response.
 */
const unsyncedKinds = new Set<WriteOperation['kind']>([
  'saveCheckpointSlice',
  'completeCheckpoint',
  'prune',
]);

/**
 * Opens the SQLite file for reading, and returns the functions that the main thread may call on
 * this worker.
 */
function openForReading(path: string) {
  const connection = openReader(path);
  return {
    ...readerCalls(new SqliteSession(connection)),
    close: (): void => void connection.close(),
  };
}

function readerCalls(session: SqliteSession) {
  return {
    read: (operation: ReadOperation) =>
      packResult(operation.kind, session.read(performRead(operation))),
    copyWal: () => session.copyWal(),
    walLength: () => session.walLength(),
    space: () => ({
      freePages: session.freePages(),
      bytesMissingForCopy: session.bytesMissingForCopy(),
    }),
  };
}

/**
 * Locks and migrates the SQLite file, and returns the functions that the main thread may call on
 * this worker.
 */
async function openForWriting(path: string, appendBuffer: SharedArrayBuffer) {
  const lock = takeLock(path);
  let connection: Database | undefined;
  const close = () => {
    if (connection !== undefined) {
      closeWriter(connection);
    }
    lock.close();
  };
  try {
    new DiskReserve(path).releaseForStart();
    connection = new Sqlite(path);
    const applied = appliedMigrations(connection, path);
    const durability = configureWriter(connection);
    if (!isUpToDate(applied)) {
      await migrateSqlite(connection);
    }
    const calls = writerCalls(connection, path, appendBuffer);
    return { ...calls, durability: () => durability, close };
  } catch (error) {
    close();
    throw openingError(error, path);
  }
}

const isFull = (error: unknown) => error instanceof StorageError && error.code === 'full';

/** Records this start in the store, and drops the work that a crash interrupted. */
function beginStore(
  session: SqliteSession,
  withReserve: <Result>(transact: () => Result) => Result,
): StoreWriter {
  const node = withReserve(() => session.write(beginBoot(randomUUID(), randomUUID())));
  const store = new StoreWriter(node, session.read(readPartitions()));
  while (store.hasLeftovers) {
    store.keep(withReserve(() => session.write(store.dropLeftover())));
  }
  withReserve(() => session.write(store.dropIncompleteCheckpoints()));
  return store;
}

/**
 * The further space for the copy after shrinking. The shrinking may have taken the disk's last
 * byte, and a copy can then fail although the database's file does not grow.
 */
const copyMarginBytes = 256 * 1024;

/**
 * Shrinks a database whose write-ahead log is too long to be copied, and returns the number of
 * released pages. `disk-space.ts` explains why this waits for enough free pages, and takes large
 * steps.
 */
function shrinkUntilLogFits(
  connection: Database,
  session: SqliteSession,
  reserve: DiskReserve,
): number {
  const usedBytes = session.bytesMissingForCopy() - session.freePages() * pageSize;
  // Pages in use may need the reserve twice: when they move within the log, and when they are
  // copied.
  if (2 * usedBytes > reserve.size) {
    return 0;
  }
  const shrink = () => {
    const missingPages = Math.ceil(session.bytesMissingForCopy() / pageSize);
    if (missingPages === 0) {
      return 0;
    }
    return session.releasePages(
      Math.min(missingPages + marginPages, largeStepPages),
      Number.POSITIVE_INFINITY,
    );
  };
  let released = 0;
  let step: number;
  do {
    step = retryOnFullDisk(connection, shrink, () => reserve.release());
    released += step;
  } while (step > 0);
  reserve.release(session.bytesMissingForCopy() + copyMarginBytes);
  truncateWal(connection);
  return released;
}

function writerCalls(connection: Database, path: string, appendBuffer: SharedArrayBuffer) {
  const session = new SqliteSession(connection);
  const reserve = new DiskReserve(path);
  const release = () => reserve.releaseForCleaning(session.bytesMissingForCopy());
  const withReserve = <Result>(transact: () => Result) =>
    retryOnFullDisk(connection, transact, release);
  /** Gives up some of the reserve, if the write may help to free space. False if it gets none. */
  const releaseFor = ({ kind }: WriteOperation, appendedBytes: number): boolean => {
    if (kind === 'append') {
      return appendedBytes <= reservedAppendBytesMax && reserve.releaseForEntries();
    }
    return kind !== 'installRows' && release();
  };
  const store = beginStore(session, withReserve);
  let fullCount = 0;
  const preallocator = new WalPreallocator(path);
  const earlyCopier = new EarlyWalCopier(connection, reserve);
  const bytes = new Uint8Array(appendBuffer);
  const unmeasured = { commits: 0, bytes: 0 };
  const pruneStepSizer = new PruneStepSizer();
  const measureWal = () => {
    const wal = session.walLength();
    preallocator.committed(wal.bytes, unmeasured.commits + 1);
    unmeasured.commits = unmeasured.bytes = 0;
    return earlyCopier.copyIfDue(wal.bytes) ? session.walLength() : wal;
  };
  const transact = (operation: WriteOperation) => {
    const commit = () => session.write(store.write(operation));
    try {
      return unsyncedKinds.has(operation.kind) ? session.unsynced(commit) : commit();
    } catch (error) {
      if (!isFull(error) || session.read(store.endsAsKnown())) {
        throw error;
      }
      throw new StorageError('failed', `${path} kept part of a write that failed on a full disk`);
    }
  };
  /**
   * Runs one write transaction. `fullSeen` counts the disk-full errors that the caller has seen.
   */
  const write = (operation: WriteOperation, fullSeen: number, appendedBytes: number) => {
    // An earlier write hit a full disk after this one was sent. This write may depend on it, so it
    // fails too.
    if (fullSeen < fullCount) {
      throw new StorageError('full', 'an earlier write found the disk full');
    }
    if (operation.kind === 'append') {
      pruneStepSizer.appended(appendedBytes, performance.now());
    }
    if (operation.kind === 'prune') {
      // On a full disk, each transaction uses up some of the reserve.
      store.pruneBytes =
        session.bytesMissingForCopy() > 0 ? pruneBytesMax : pruneStepSizer.next(performance.now());
    }
    try {
      const written = retryOnFullDisk(
        connection,
        () => transact(operation),
        () => releaseFor(operation, appendedBytes),
      );
      store.keep(written);
      return written.continueWith;
    } catch (error) {
      if (isFull(error)) {
        fullCount += 1;
      }
      throw error;
    }
  };
  const releasePages = (pages: number) => {
    if (session.bytesMissingForCopy() > 0) {
      return shrinkUntilLogFits(connection, session, reserve);
    }
    return withReserve(() => session.releasePages(pages));
  };
  return {
    ...readerCalls(session),
    identity: () => store.identity,
    releasePages: (pages: number) => ({ pages: releasePages(pages), wal: session.walLength() }),
    giveUpLog: () => truncateWal(connection),
    restartWal: () => restartWal(connection),
    fillReserve: (storeBytes: number) => reserve.fill(storeBytes),
    write: (operation: WriteOperation, fullSeen: number): WriteResponse => ({
      continueWith: write(
        operation,
        fullSeen,
        operation.kind === 'append' ? operation.packed.bytes.length : 0,
      ),
      wal: measureWal(),
    }),
    /**
     * Appends the batches in the shared memory. Its arguments are only numbers, which cross threads
     * fastest.
     */
    append(fullSeen: number, size: number, numbers: readonly number[]): WriteResponse | undefined {
      write({ kind: 'append', packed: { numbers, bytes } }, fullSeen, size);
      unmeasured.bytes += size;
      const isDue =
        unmeasured.commits + 1 >= unmeasuredMax.commits || unmeasured.bytes >= unmeasuredMax.bytes;
      if (isDue) {
        return { wal: measureWal() };
      }
      unmeasured.commits += 1;
      return undefined;
    },
  };
}

interface WriteResponse {
  readonly continueWith?: WriteOperation | undefined;
  readonly wal: WalLength;
}

type Opening = { open(path: string, appendBuffer?: SharedArrayBuffer): void };
export type WriterCalls = Awaited<ReturnType<typeof openForWriting>> & Opening;
export type ReaderCalls = ReturnType<typeof openForReading> & Opening;
export type ThreadCalls = Record<string, (...args: never[]) => unknown>;
export type ThreadResponse = { readonly value: unknown } | Pick<StorageError, 'code' | 'message'>;

const callsWhileClosed: ThreadCalls = {
  async open(path: string, appendBuffer: SharedArrayBuffer) {
    calls =
      workerData === 'writer' ? await openForWriting(path, appendBuffer) : openForReading(path);
  },
};
/**
 * The functions that the main thread may call on this worker. `open` replaces them with a writer's
 * or reader's.
 */
let calls = callsWhileClosed;

async function handleCall(name: string, args: never[]): Promise<void> {
  try {
    const call = calls[name];
    if (call === undefined) {
      throw new StorageError('closed', 'the store is not open');
    }
    const value = await call(...args);
    if (name === 'close') {
      calls = callsWhileClosed;
    }
    parentPort?.postMessage({ value } satisfies ThreadResponse, transferablesOf(value));
  } catch (error) {
    const { code, message } =
      error instanceof StorageError ? error : new StorageError('failed', String(error));
    parentPort?.postMessage({ code, message } satisfies ThreadResponse);
  }
}

// Calls run one at a time. The main thread matches responses to calls by their order.
let earlier = Promise.resolve();
parentPort?.on('message', ([name, args]: [string, never[]]) => {
  earlier = earlier.then(() => handleCall(name, args));
});
// A call that got lost would make every later response go to the wrong caller, so the thread must
// end.
parentPort?.on('messageerror', () => process.exit(1));
