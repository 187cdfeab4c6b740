import type { StorageError } from '../storage-adapter.ts';

export type SqlValue = number | string | Uint8Array | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

export interface Statement {
  readonly sql: string;
  /** One value for each `?`, in order. */
  readonly values: readonly SqlValue[];
  readonly returnsRows: boolean;
  /** Creates the error to throw if the statement changes no row. */
  readonly unlessChanged?: () => StorageError;
}

/** Rows to insert into one table. SQLite inserts them one by one. Servers get many at once, to save round trips. */
export interface Insertion {
  /** The target, as `TABLE (COLUMN, …)`. */
  readonly into: string;
  readonly rows: readonly (readonly SqlValue[])[];
}

/**
 * A generator that yields statements and receives their rows, so one query serves all databases. SQLite runs it
 * synchronously in a worker thread. For a server, statements that return no rows are pipelined, because a round trip
 * costs more than the statement.
 */
export type Query<Result> = Generator<Statement | Insertion, Result, SqlRow[]>;

export function* select<Row extends object>(sql: string, ...values: SqlValue[]): Query<Row[]> {
  return (yield { sql, values, returnsRows: true }) as unknown as Row[];
}

export function* selectFirst<Row extends object>(sql: string, ...values: SqlValue[]): Query<Row | undefined> {
  return (yield* select<Row>(sql, ...values))[0];
}

export function* execute(sql: string, ...values: SqlValue[]): Query<void> {
  yield { sql, values, returnsRows: false };
}

export function* insertAll(into: string, rows: Insertion['rows']): Query<void> {
  if (rows.length > 0) yield { into, rows };
}

/** The fixed length of an `in (…)` list. Each different length would be another statement to prepare. */
export const inListLength = 64;

/** The placeholders of an `in (…)` list. */
export const inList = Array.from({ length: inListLength }, () => '?').join(', ');

/** Pads the numbers to the length of an `in (…)` list by repeating the last one. */
export function padInList(numbers: readonly number[]): number[] {
  return Array.from({ length: inListLength }, (_, i) => numbers[Math.min(i, numbers.length - 1)]!);
}

/** Splits the numbers into padded `in (…)` lists. */
export function* inLists(numbers: readonly number[]): Generator<number[]> {
  for (let at = 0; at < numbers.length; at += inListLength) yield padInList(numbers.slice(at, at + inListLength));
}
