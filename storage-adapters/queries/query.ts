import type { StoredHeads, StoredSegment } from '../log-segment.ts';

export type SqlValue = number | string | Uint8Array | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

/** The rows of the log's table that a statement inserts or deletes. */
export interface SegmentChange {
  readonly inserted?: readonly StoredSegment[];
  readonly deleted?: readonly StoredHeads[];
}

export interface Statement extends SegmentChange {
  readonly sql: string;
  /** One value for each `?`, in order. */
  readonly values: readonly SqlValue[];
  readonly returnsRows: boolean;
  /** Whether this is an update that must find its row: see `ServerConnection.guard`. */
  readonly isGuard?: boolean;
}

/**
 * Rows to insert into one table. SQLite inserts them one by one. Servers get many at once, to save
 * round trips.
 */
export interface Insertion extends SegmentChange {
  /** The SQL that inserts one row. It ends with that row's values in brackets. */
  readonly insert: string;
  readonly rows: readonly (readonly SqlValue[])[];
}

/** Selects that do not depend on each other, so a server gets them in one round trip. */
export interface Selects {
  readonly selects: readonly Statement[];
  /** The rows of each select. The code that runs the query sets them. */
  results?: SqlRow[][];
}

export type Step = Statement | Insertion | Selects;

/**
 * A generator that yields statements and receives their rows, so one query serves all databases.
 * SQLite runs it synchronously in a worker thread. For a server, statements that return no rows are
 * pipelined, because a round trip costs more than the statement.
 */
export type Query<Result> = Generator<Step, Result, SqlRow[]>;

export function* select<Row extends object>(statement: Statement): Query<Row[]> {
  return (yield statement) as unknown as Row[];
}

export function* selectFirst<Row extends object>(statement: Statement): Query<Row | undefined> {
  return ((yield statement) as unknown as Row[])[0];
}

/** Runs a query, and also returns its changes to the log's table. */
export function* withChanges<Result>(
  query: Query<Result>,
): Query<{ result: Result; changes: SegmentChange[] }> {
  const changes: SegmentChange[] = [];
  let step = query.next([]);
  while (!step.done) {
    if ('inserted' in step.value || 'deleted' in step.value) {
      changes.push(step.value);
    }
    step = query.next(yield step.value);
  }
  return { result: step.value, changes };
}

/**
 * The fixed length of an `in (…)` list. Each different length would be another statement to
 * prepare.
 */
export const inListLength = 64;

/** Pads the numbers to the length of an `in (…)` list by repeating the last one. */
export function padInList(numbers: readonly number[]): number[] {
  return Array.from({ length: inListLength }, (_, i) => numbers[Math.min(i, numbers.length - 1)]!);
}

/** Splits the numbers into padded `in (…)` lists. */
export function* inLists(numbers: readonly number[]): Generator<number[]> {
  for (let at = 0; at < numbers.length; at += inListLength) {
    yield padInList(numbers.slice(at, at + inListLength));
  }
}
