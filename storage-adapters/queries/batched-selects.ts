import type { Query, Selects, SqlRow, Statement } from './query.ts';

/** Runs selects that do not depend on each other in one round trip. Returns the rows of each. */
export function* selectEach<Row extends object>(selects: readonly Statement[]): Query<Row[][]> {
  if (selects.length === 0) {
    return [];
  }

  const round: Selects = { selects };
  yield round;
  return round.results as unknown as Row[][];
}

/** A query that only selects, and the step at which it waits. */
class Run {
  readonly #query: Query<unknown>;
  step: IteratorResult<unknown>;

  constructor(query: Query<unknown>) {
    this.#query = query;
    this.step = query.next([]);
  }

  get selects(): readonly Statement[] {
    const step = this.step.value as Statement | Selects;
    return 'selects' in step ? step.selects : [step];
  }

  /** Continues the query with the rows of each of its `selects`. */
  resume(results: SqlRow[][]): void {
    const step = this.step.value as Statement | Selects;
    if ('selects' in step) {
      step.results = results;
    }
    this.step = this.#query.next(results[0] ?? []);
  }
}

/**
 * Runs queries that only select, and returns their results. Together they take as many round trips
 * as the longest of them. A query may itself yield several selects at once.
 */
export function* runQueriesTogether<Results extends readonly unknown[]>(
  queries: { readonly [Index in keyof Results]: Query<Results[Index]> },
): Query<Results> {
  const runs = queries.map((query) => new Run(query));
  const unfinished = () => runs.filter(({ step }) => !step.done);

  for (let running = unfinished(); running.length > 0; running = unfinished()) {
    const results = yield* selectEach<SqlRow>(running.flatMap(({ selects }) => selects));
    for (const run of running) {
      run.resume(results.splice(0, run.selects.length));
    }
  }
  return runs.map(({ step }) => step.value) as unknown as Results;
}
