// How SQLite's write-ahead log stays short without holding up commits.
//
// The problem. A commit only appends to the log. The log must later be copied into the database,
// which reads, writes and syncs megabytes. SQLite's own solution does that inside a commit, so
// every send waits for it. That is turned off here.
//
// A reader thread makes the copy instead, while commits go on. But SQLite uses the log file again
// only after a copy that no commit has overtaken, and a busy store has no such moment. So once the
// log is long, the readers copy until little is left, and the writer copies that rest between two
// commits. SQLite syncs the database only after that last copy. So each earlier copy is synced
// here, or the writer would wait for all of them.
//
// A backup reads one snapshot for as long as it runs, and nothing newer than that snapshot can be
// copied. The writer keeps out of it then, or it would get the whole pile when the backup ends. The
// log grows meanwhile, and `back-up-sqlite.ts` ends a backup before that fills the disk.
import { setTimeout as sleep } from 'node:timers/promises';
import type { WalLength } from './sqlite-session.ts';
import type { ReaderThread, WriterThread } from './sqlite-thread.ts';

/** A copy is due when this much of the log is new. */
const uncopiedBytesDue = 8 * 1024 * 1024;
/** The length at which the log must begin anew. */
const walBytesMax = 32 * 1024 * 1024;
/** The rest that the readers leave to the writer. */
const restBytesMax = 512 * 1024;
/**
 * The most copies of the readers in a row. After them the writer takes any rest, which slows down
 * commits that are too fast.
 */
const passesMax = 4;
/** The delay before the next try while the log cannot be copied. */
const heldRetryDelayMs = 100;

export interface CopyingThreads {
  writer(): WriterThread;
  /** Returns the idlest reader. */
  reader(): Promise<ReaderThread>;
  syncDatabase(): Promise<void>;
  onError(error: unknown): void;
}

/** Copies the write-ahead log into the database, in the background. */
export class WalCopier {
  /** The copy that is running. It never rejects. */
  running: Promise<void> | undefined;
  readonly #threads: CopyingThreads;

  constructor(threads: CopyingThreads) {
    this.#threads = threads;
  }

  /** Starts a copy if enough of the log is new. Call it with the log's length after each commit. */
  copyIfDue({ bytes, uncopied }: WalLength): void {
    if (uncopied >= uncopiedBytesDue) {
      void this.#start({ toItsEnd: bytes >= walBytesMax });
    }
  }

  /** Copies the whole log, unless a long read holds it. */
  async copyAll(): Promise<void> {
    await this.running;
    await this.#start({ toItsEnd: true });
  }

  /** Starts a copy, unless one is running. With `toItsEnd`, the log begins anew afterwards. */
  #start({ toItsEnd }: { readonly toItsEnd: boolean }): Promise<void> {
    this.running ??= this.#copy(toItsEnd)
      .catch(this.#threads.onError)
      .finally(() => {
        this.running = undefined;
      });
    return this.running;
  }

  /** Lets a reader copy as much as it can, and syncs that. Returns the log as it is afterwards. */
  async copyOnce(): Promise<WalLength & { readonly heldBytes: number }> {
    const reader = await this.#threads.reader();
    const heldBytes = await reader.call('copyWal', []);
    await this.#threads.syncDatabase();

    const length = await reader.call('walLength', []);
    return { ...length, heldBytes };
  }

  async #copy(toItsEnd: boolean): Promise<void> {
    for (let pass = 1; pass <= passesMax; pass++) {
      const { heldBytes, uncopied } = await this.copyOnce();
      if (heldBytes >= uncopiedBytesDue) {
        return sleep(heldRetryDelayMs);
      }
      if (!toItsEnd) {
        return;
      }
      if (uncopied <= restBytesMax) {
        break;
      }
    }

    await this.#threads.writer().call('restartWal', []);
  }
}
