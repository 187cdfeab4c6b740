import { mayHoldSecret } from '../../../proto/log/encode-entries.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { SegmentReader, type StoredSegment } from '../../log-segment.ts';
import type { Insertion, Query, SqlRow, SqlValue, Statement } from '../../queries/query.ts';
import type { ServerConnection } from './database-server.ts';

/**
 * The most rows in one `insert`. Each different row count is another statement that each session
 * must prepare.
 */
const rowsMax = 64;
/** The most bytes in one `insert`, unless a single row is larger. Servers limit the packet size. */
const insertBytesMax = 1024 * 1024;
/**
 * The most bytes of log entries that a transaction may write into its SQL. Hex saves MySQL two
 * round trips, but doubles the bytes.
 */
const hexBytesMax = 128 * 1024;

/**
 * Runs a query on a database server and commits it. `begin` is the SQL that begins the transaction.
 * Rolls back on failure. If the query has returned by then, the commit may have happened.
 */
export function runTransaction<T>(
  connection: ServerConnection,
  begin: string,
  query: Query<T>,
): Promise<T> {
  return new Transaction(connection).run(begin, query, { commits: true });
}

/** Begins a transaction, runs the query in it, and leaves it open. Rolls back on failure. */
export function runUncommitted<T>(
  connection: ServerConnection,
  begin: string,
  query: Query<T>,
): Promise<T> {
  return new Transaction(connection).run(begin, query, { commits: false });
}

/**
 * One transaction on a database server. It waits only for selects, and pipelines all else, from
 * `begin` to `commit`. So an append takes one round trip.
 *
 * That is safe because a failed statement stops those behind it: see `ServerConnection`. Even after
 * a failed `begin`, they do not commit one by one: see `MysqlConnection`, and `takeLock` of
 * `PostgresServer`.
 */
class Transaction {
  readonly #connection: ServerConnection;
  /** The calls that have not been awaited yet, in order. */
  readonly #sent: Promise<unknown>[] = [];
  /** The bytes of log entries that this transaction has inserted. */
  #entryBytes = 0;

  constructor(connection: ServerConnection) {
    this.#connection = connection;
  }

  async run<T>(begin: string, query: Query<T>, { commits }: { commits: boolean }): Promise<T> {
    try {
      this.#send(this.#connection.command(begin));

      let step = query.next([]);
      while (!step.done) {
        let rows: SqlRow[] = [];
        if ('insert' in step.value) {
          this.#insert(step.value);
        } else if ('selects' in step.value) {
          step.value.results = await this.#select(step.value.selects);
        } else if (step.value.returnsRows) {
          rows = (await this.#select([step.value]))[0]!;
        } else {
          this.#change(step.value);
        }
        step = query.next(rows);
      }

      if (commits) {
        this.#send(this.#connection.commit());
      }
      await Promise.all(this.#sent);
      return step.value;
    } catch (error) {
      const outcomes = await Promise.allSettled(this.#sent);
      await this.#connection.rollBack();
      // Report the first failure. The statements after it fail too, and their errors often arrive
      // earlier.
      throw outcomes.find((outcome) => outcome.status === 'rejected')?.reason ?? error;
    }
  }

  async #select(selects: readonly Statement[]): Promise<SqlRow[][]> {
    const calls = selects.map(({ sql, values }) => this.#connection.run(sql, values));
    for (const call of calls) {
      this.#send(call);
    }

    // The rows count only if all earlier statements have succeeded, including `begin`.
    await Promise.all(this.#sent);
    this.#sent.length = 0;
    return Promise.all(calls);
  }

  #change({ sql, values, isGuard }: Statement): void {
    this.#send(isGuard ? this.#connection.guard(sql, values) : this.#connection.run(sql, values));
  }

  #insert(insertion: Insertion): void {
    // Only rows of the log may go as hex. A checkpoint holds secrets.
    const segments = insertion.inserted;
    this.#entryBytes += sumOf(segments ?? [], ({ bodies }) => bodies.length);
    const allowsHex =
      segments !== undefined && this.#entryBytes <= hexBytesMax && !segments.some(holdsSecret);

    for (const { sql, values } of insertions(insertion)) {
      this.#send(this.#connection.run(sql, values, allowsHex));
    }
  }

  #send(call: Promise<unknown>): void {
    call.catch(() => {}); // Awaited later.
    this.#sent.push(call);
  }
}

/** Whether a row of the log may hold a secret of the broker, such as the signing key. */
function holdsSecret(segment: StoredSegment): boolean {
  if (segment.partition === catalogPartition) {
    return true;
  }

  const open = new SegmentReader(segment);
  for (let i = 0; i < open.count; i++) {
    const isMessage = open.streamAt(i) !== 0;
    if (!isMessage && mayHoldSecret(open.row(i).bytes)) {
      return true;
    }
  }
  return false;
}

/** Groups the rows into as few `insert` statements as the limits allow. */
function* insertions({ insert, rows }: Insertion): Generator<{ sql: string; values: SqlValue[] }> {
  const furtherRow = `, ${insert.slice(insert.lastIndexOf('('))}`;
  for (let at = 0; at < rows.length;) {
    const count = countThatFits(rows, at);
    yield { sql: insert + furtherRow.repeat(count - 1), values: rows.slice(at, at + count).flat() };
    at += count;
  }
}

function countThatFits(rows: Insertion['rows'], at: number): number {
  const countMax = Math.min(rowsMax, rows.length - at);
  let bytes = rowBytesOf(rows[at]!);
  for (let count = 1; count < countMax; count++) {
    bytes += rowBytesOf(rows[at + count]!);
    if (bytes > insertBytesMax) {
      return count;
    }
  }
  return countMax;
}

/** The size of the binary values in a row. */
export function rowBytesOf(row: readonly SqlValue[]): number {
  return sumOf(row, (value) => (value instanceof Uint8Array ? value.length : 0));
}

/** A query of statements that have neither values nor results. */
export function* runEach(statements: readonly string[]): Query<void> {
  for (const sql of statements) {
    yield { sql, values: [], returnsRows: false };
  }
}
