import type { EventLoopUtilization } from 'node:perf_hooks';
import { type ReaderThread, SqliteThread } from './sqlite-thread.ts';

/** A second reader starts when the first has been busy for this share of at least this time. */
const overload = { share: 0.5, ms: 500 };

/**
 * The reader threads of a SQLite store. Each takes 20 MB of memory, so they start on demand: the
 * first when the store asks for it, and the second when the first is overloaded.
 */
export class ReaderPool {
  /** The threads that have opened the store. */
  readonly threads: ReaderThread[];
  readonly #path: string;
  /** The starts so far, also the failed ones. The other threads do the work of a failed one. */
  readonly #starts: Promise<unknown>[];
  /** The first thread's utilisation at the latest check. */
  #checked: EventLoopUtilization | undefined;

  /** `reused` are the threads of a closed store. The caller opens the store in them. */
  constructor(path: string, reused: ReaderThread[] = []) {
    this.#path = path;
    this.threads = reused;
    this.#starts = reused.map(() => Promise.resolve());
  }

  /** Starts the first thread, unless that has happened. Never rejects. */
  startFirst(): Promise<unknown> {
    return this.#starts[0] ?? this.#start();
  }

  /** Resolves when no thread is starting. */
  async started(): Promise<void> {
    await Promise.all(this.#starts);
  }

  /** The thread with the fewest calls. Undefined while none has opened the store. */
  idlest(): ReaderThread | undefined {
    const [first, second] = this.threads;
    if (first === undefined) {
      return undefined;
    }

    if (this.#starts.length === 1 && this.#isOverloaded(first)) {
      void this.#start();
    }
    return second !== undefined && second.waiting < first.waiting ? second : first;
  }

  #isOverloaded({ worker }: ReaderThread): boolean {
    const now = worker.performance.eventLoopUtilization();
    this.#checked ??= now;
    const { active, idle, utilization } = worker.performance.eventLoopUtilization(
      now,
      this.#checked,
    );
    if (active + idle < overload.ms) {
      return false;
    }

    this.#checked = now;
    return utilization > overload.share;
  }

  #start(): Promise<unknown> {
    const open = async () => {
      const reader: ReaderThread = new SqliteThread('reader');
      await reader.call('open', [this.#path]).then(
        () => this.threads.push(reader),
        () => reader.worker.terminate(),
      );
    };
    const start = open().catch(() => {});
    this.#starts.push(start);
    return start;
  }
}
