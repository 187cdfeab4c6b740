import { runQueriesTogether } from '../../queries/batched-selects.ts';
import type { Query } from '../../queries/query.ts';
import { StorageError } from '../../storage-adapter.ts';
import type { ServerConnection } from './database-server.ts';
import type { OutageRetrier } from './outage-retrier.ts';
import { runUncommitted } from './run-transaction.ts';

const sessionsMax = 3;
/** The most reads in one transaction. Their results are in memory at the same time. */
const readsMax = 64;
/** The delay after a failed attempt to open a session. */
const reconnectDelayMs = 1_000;

interface ReaderTools {
  /** SQL that begins a read transaction. */
  readonly begin: string;
  readonly retries: OutageRetrier;
  connect(): Promise<ServerConnection>;
  /** Runs `work` on the writer's session, between two writes. */
  withWriter(work: (session: ServerConnection) => Promise<void>): Promise<void>;
}

interface Read {
  readonly query: Query<unknown>;
  /** Whether an earlier attempt has failed. */
  readonly isRetry: boolean;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/**
 * The sessions that read. A read never waits for a new session, because the server may refuse one
 * while the others work. Reads wait in one queue, and the next free session runs them together in
 * one transaction. While they wait, a further session is opened in the background. Without any
 * reading session, they use the writer's.
 */
export class ServerReaders {
  readonly #tools: ReaderTools;
  readonly #waiting: Read[] = [];
  #sessions = new Set<ServerConnection>();
  readonly #busy = new Set<ServerConnection>();
  #connecting: Promise<void> | undefined;
  #nextConnectAt = 0;
  #usesWriter = false;
  /** The number of calls of `close`. It ends the retries of older reads. */
  #closings = 0;

  constructor(tools: ReaderTools) {
    this.#tools = tools;
  }

  /** Runs a query that only selects, and repeats it after a temporary failure. */
  run<T>(createQuery: () => Query<T>): Promise<T> {
    const closings = this.#closings;
    let attempts = 0;
    const attempt = () =>
      new Promise<T>((resolve, reject) => {
        if (this.#closings > closings) {
          throw closed();
        }
        attempts += 1;
        this.#waiting.push({ query: createQuery(), isRetry: attempts > 1, resolve, reject });
        process.nextTick(this.#dispatch);
      });
    return this.#tools.retries.run(attempt, { isRead: true });
  }

  /** Drops all sessions, including one that is being opened. */
  disconnect(): void {
    for (const session of this.#takeSessions()) {
      session.destroy();
    }
  }

  async close(): Promise<void> {
    this.#closings += 1;
    rejectAll(this.#waiting.splice(0), closed());

    const closing = this.#takeSessions().map((session) => session.close());
    await Promise.all([...closing, this.#connecting]);
  }

  #takeSessions(): ServerConnection[] {
    const taken = [...this.#sessions];
    this.#sessions = new Set();
    return taken;
  }

  readonly #dispatch = (): void => {
    for (const session of this.#sessions) {
      if (session.isLost) {
        this.#sessions.delete(session);
      } else if (!this.#busy.has(session)) {
        void this.#serve(session);
      }
    }
    if (this.#waiting.length === 0) {
      return;
    }

    if (this.#sessions.size < sessionsMax && performance.now() >= this.#nextConnectAt) {
      this.#connecting ??= this.#addSession();
    }
    if (this.#sessions.size === 0 && !this.#usesWriter) {
      void this.#borrowWriter();
    }
  };

  async #addSession(): Promise<void> {
    const sessions = this.#sessions;
    const session = await this.#tools.connect().catch(() => undefined);
    if (session === undefined) {
      this.#nextConnectAt = performance.now() + reconnectDelayMs;
    } else if (sessions === this.#sessions) {
      sessions.add(session);
    } else {
      await session.close();
    }

    this.#connecting = undefined;
    this.#dispatch();
  }

  async #borrowWriter(): Promise<void> {
    this.#usesWriter = true;
    try {
      await this.#tools.withWriter((session) => this.#serve(session));
    } catch (error) {
      rejectAll(this.#waiting.splice(0), error);
    }

    this.#usesWriter = false;
    process.nextTick(this.#dispatch);
  }

  /** Runs the next waiting reads. A retry runs alone: together, they may have missed a deadline. */
  async #serve(session: ServerConnection): Promise<void> {
    const reads = this.#waiting.splice(0, this.#waiting[0]?.isRetry ? 1 : readsMax);
    if (reads.length === 0) {
      return;
    }

    this.#busy.add(session);
    try {
      await runUncommitted(session, this.#tools.begin, runQueriesTogether(reads.map(settle)));
      // The next transaction need not wait for this commit.
      session.command('commit').catch(() => session.destroy());
    } catch (error) {
      session.dropAfter(error);
      rejectAll(reads, error);
    }

    this.#busy.delete(session);
    process.nextTick(this.#dispatch);
  }
}

/** Runs a read, and settles it at once. A damaged row fails only the read that finds it. */
function* settle({ query, resolve, reject }: Read): Query<void> {
  try {
    resolve(yield* query);
  } catch (error) {
    reject(error);
  }
}

function rejectAll(reads: readonly Read[], error: unknown): void {
  for (const { reject } of reads) {
    reject(error);
  }
}

const closed = () => new StorageError('closed', 'the store is not open');
