import { sumOf } from '../../proto/sum.ts';
import type { Insertion, Query, SqlRow, SqlValue, Statement } from '../queries/query.ts';
import type { ServerConnection } from './database-server.ts';

/**
 * The most rows in one `insert`. Each different row count is another statement that each session
 * must prepare.
 */
const rowsMax = 64;
/** The most bytes in one `insert`, unless a single row is larger. Servers limit the packet size. */
const insertBytesMax = 1024 * 1024;

/**
 * Runs a query on a database server and commits it. `begin` is the SQL that begins the transaction.
 */
export async function runTransaction<T>(
  connection: ServerConnection,
  begin: string,
  query: Query<T>,
): Promise<T> {
  const result = await runUncommitted(connection, begin, query);
  await connection.commit();
  return result;
}

/**
 * Begins a transaction and runs the query in it. Rolls back on failure. Statements that return no
 * rows are pipelined, so a journal batch takes one round trip for each select and one for the
 * commit. `begin` is pipelined too. If it fails, the statements behind it must not commit one by
 * one: see `MysqlConnection`, and `takeLock` of `PostgresServer`.
 */
export async function runUncommitted<T>(
  connection: ServerConnection,
  begin: string,
  query: Query<T>,
): Promise<T> {
  const sent: Promise<unknown>[] = [];
  const send = (call: Promise<unknown>) => {
    call.catch(() => {}); // Awaited below.
    sent.push(call);
  };
  const select = async (selects: readonly Statement[]) => {
    const calls = selects.map(({ sql, values }) => connection.run(sql, values));
    calls.forEach(send);
    // The rows count only if all earlier statements have succeeded, including `begin`.
    await Promise.all(sent);
    sent.length = 0;
    return (await Promise.all(calls)).map(({ rows }) => rows);
  };

  try {
    send(connection.command(begin));
    let step = query.next([]);
    while (!step.done) {
      let rows: SqlRow[] = [];
      if ('insert' in step.value) {
        for (const part of insertions(step.value)) {
          send(connection.run(part.sql, part.values));
        }
      } else if ('selects' in step.value) {
        step.value.results = await select(step.value.selects);
      } else if (step.value.returnsRows) {
        rows = (await select([step.value]))[0]!;
      } else {
        send(change(connection, step.value));
      }
      step = query.next(rows);
    }
    await Promise.all(sent);
    return step.value;
  } catch (error) {
    const outcomes = await Promise.allSettled(sent);
    await connection.rollBack();
    // Report the first failure. The statements after it fail too, and their errors often arrive
    // earlier.
    throw outcomes.find((outcome) => outcome.status === 'rejected')?.reason ?? error;
  }
}

async function change(
  connection: ServerConnection,
  { sql, values, unlessChanged }: Statement,
): Promise<void> {
  const { changed } = await connection.run(sql, values);
  if (changed === 0 && unlessChanged !== undefined) {
    throw unlessChanged();
  }
}

/** Groups the rows into as few `insert` statements as the limits allow. */
function* insertions({ insert, rows }: Insertion): Generator<{ sql: string; values: SqlValue[] }> {
  const furtherRow = `, ${insert.slice(insert.lastIndexOf('('))}`;
  for (let at = 0; at < rows.length; ) {
    const count = countThatFits(rows, at);
    yield { sql: insert + furtherRow.repeat(count - 1), values: rows.slice(at, at + count).flat() };
    at += count;
  }
}

function countThatFits(rows: Insertion['rows'], at: number): number {
  const countMax = Math.min(rowsMax, rows.length - at);
  let bytes = bytesOf(rows[at]!);
  for (let count = 1; count < countMax; count++) {
    bytes += bytesOf(rows[at + count]!);
    if (bytes > insertBytesMax) {
      return count;
    }
  }
  return countMax;
}

/** The size of the binary values in a row. */
export function bytesOf(row: readonly SqlValue[]): number {
  return sumOf(row, (value) => (value instanceof Uint8Array ? value.length : 0));
}
