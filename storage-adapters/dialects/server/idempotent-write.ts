import {
  numberWrite,
  OpenedByAnother,
  readWritePosition,
  type WritePosition,
} from '../../queries/node-row.ts';
import type { Query } from '../../queries/query.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { runTransaction } from './run-transaction.ts';
import { hasKind, ServerError } from './server-errors.ts';

/** The result of a write, and the number under which it is stored. */
interface Numbered<Result> {
  readonly number: number;
  readonly result: Result;
}

/**
 * A write to a database server that takes effect once, however often it is attempted.
 *
 * Each transaction begins with a guard, which stores the write's number. The guard fails if another
 * process has opened the store. `commit` travels with the statements, so almost any failure leaves
 * the outcome unknown. The next attempt then reads the number, which tells whether the write
 * happened.
 *
 * In a replication group, an earlier attempt can still take effect after that read, on another
 * member. Only one of the two guards succeeds then. So a failed guard also leads to a new attempt,
 * on a new connection: its checks find a takeover or a loss, and the number tells the rest.
 *
 * A write that is visible is not yet durable: a commit that waits for a synchronous replica becomes
 * visible when its session ends. So only the response to a commit that changes a row confirms a
 * write. For a visible write, that is a commit of the guard alone. Replicas get commits in order,
 * so its response also covers all earlier ones.
 */
export class IdempotentWrite<Result> {
  /** Whether the last attempt has found that an earlier one took effect. */
  isVisible = false;
  readonly #server: DatabaseServer;
  readonly #before: WritePosition;
  readonly #make: (guard: Query<void>) => Query<Result>;
  /** The result and the highest number of the attempts that may have committed. */
  #sent: Numbered<Result> | undefined;
  #isRetry = false;

  /** `before` is the last confirmed write. `make` builds the statements, beginning with `guard`. */
  constructor(
    server: DatabaseServer,
    before: WritePosition,
    make: (guard: Query<void>) => Query<Result>,
  ) {
    this.#server = server;
    this.#before = before;
    this.#make = make;
  }

  /** Resolves when the write is durable. */
  async attempt(connection: ServerConnection): Promise<Numbered<Result>> {
    const visibleAs = this.#isRetry ? await this.#readVisibleNumber(connection) : undefined;
    this.#isRetry = true;
    this.isVisible = visibleAs !== undefined;

    const number = (visibleAs ?? this.#before.lastWrite) + 1;
    return { number, result: await this.#commit(connection, number) };
  }

  async #commit(connection: ServerConnection, number: number): Promise<Result> {
    const sentBefore = this.#sent;
    try {
      return await runTransaction(connection, this.#server.beginWrite, this.#query(number));
    } catch (error) {
      if (!hasKind(error, 'moved') && !hasKind(error, 'fenced')) {
        throw error;
      }

      // This transaction has not committed, so its number may be that of another process.
      this.#sent = sentBefore;
      if (hasKind(error, 'moved')) {
        return this.#commit(connection, number);
      }
      const message = `${this.#server.location} lacks the row that a write must update`;
      throw new ServerError('unlisted', message, error);
    }
  }

  /** Reads the number that an earlier attempt has stored. Undefined if none took effect. */
  async #readVisibleNumber(connection: ServerConnection): Promise<number | undefined> {
    const position = await runTransaction(connection, this.#server.beginRead, readWritePosition());
    const { bootSequence, lastWrite } = this.#before;
    if (position.bootSequence !== bootSequence || position.lastWrite <= lastWrite) {
      return undefined;
    }

    if (position.lastWrite > (this.#sent?.number ?? lastWrite)) {
      throw new OpenedByAnother();
    }
    return position.lastWrite;
  }

  *#query(number: number): Query<Result> {
    const guard = numberWrite(this.#before.bootSequence, number);
    const result = yield* this.isVisible ? this.#onlyGuard(guard) : this.#make(guard);

    // The commit is sent as soon as the query returns.
    this.#sent = { number: Math.max(number, this.#sent?.number ?? 0), result };
    return result;
  }

  *#onlyGuard(guard: Query<void>): Query<Result> {
    yield* guard;
    return this.#sent!.result;
  }
}
