import { numberWrite, readWriteMark, type WriteMark } from '../queries/node-row.ts';
import type { Query } from '../queries/query.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { runTransaction } from './run-transaction.ts';
import { hasKind } from './server-errors.ts';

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
 * the outcome unknown. The next attempt then reads the number, which tells whether the write happened.
 *
 * A write that is visible is not yet durable: a commit that waits for a synchronous replica becomes
 * visible when its session ends. So only the answer to a commit that changes a row confirms a
 * write. For a visible write, that is a commit of the guard alone. Replicas get commits in order,
 * so its answer also covers all earlier ones.
 */
export class NumberedWrite<Result> {
  /** Whether the last attempt has found that an earlier one took effect. */
  isVisible = false;
  readonly #server: DatabaseServer;
  readonly #before: WriteMark;
  readonly #make: (guard: Query<void>) => Query<Result>;
  /** The result and the highest number of the attempts that have sent their commit. */
  #sent: Numbered<Result> | undefined;

  /** `before` is the last confirmed write. `make` builds the statements, beginning with `guard`. */
  constructor(
    server: DatabaseServer,
    before: WriteMark,
    make: (guard: Query<void>) => Query<Result>,
  ) {
    this.#server = server;
    this.#before = before;
    this.#make = make;
  }

  /** Resolves when the write is durable. No session of an earlier attempt may still be committing. */
  async attempt(connection: ServerConnection): Promise<Numbered<Result>> {
    const visibleAs = await this.#readVisibleNumber(connection);
    this.isVisible = visibleAs !== undefined;
    const number = (visibleAs ?? this.#before.lastWrite) + 1;

    const commit = () => runTransaction(connection, this.#server.beginWrite, this.#query(number));
    const result = await commit().catch((error) => {
      // Nothing was committed, so the number is not read. It might be that of another process.
      if (hasKind(error, 'moved')) {
        return commit();
      }
      throw error;
    });
    return { number, result };
  }

  /** Reads the number that an earlier attempt has stored. Undefined if none took effect. */
  async #readVisibleNumber(connection: ServerConnection): Promise<number | undefined> {
    if (this.#sent === undefined) {
      return undefined;
    }

    const { lastWrite } = await runTransaction(connection, this.#server.beginRead, readWriteMark());
    const isOwn = lastWrite > this.#before.lastWrite && lastWrite <= this.#sent.number;
    return isOwn ? lastWrite : undefined;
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
