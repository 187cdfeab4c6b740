// The failure matrix: each way in which messages travel (a row) goes through each mishap (a
// column), with clients that stay alive. `FAILURE=restore npm test -- failure-matrix.gate` runs one
// column.
import * as assert from 'uvu/assert';
import type { SkippableTest } from '../rig/test-unless.ts';
import { type ColumnName, columns } from './columns.ts';
import { rows, skippedCells } from './rows.ts';
import { RunningRows } from './running-rows.ts';

/** The columns that kill mutants. The others are release tests. */
export const gateColumns = ['restore', 'old image', 'repeated epoch', 'revival'] as const;

export const releaseColumns = (Object.keys(columns) as ColumnName[]).filter(
  (name) => !gateColumns.some((inGate) => inGate === name),
);

/** Adds one test for each of these columns. */
export function testColumns(test: SkippableTest, names: readonly ColumnName[]): void {
  const chosen = names.filter((name) => name === (process.env.FAILURE || name));
  assert.ok(chosen.length > 0, `In this file, FAILURE must be one of: ${names.join(', ')}`);

  for (const name of chosen) {
    const { keeps, run } = columns[name];
    const applying = rows.filter(
      (row) => !skippedCells.some((cell) => cell.row === row && cell.column === name),
    );
    test(`${name}: every confirmed message arrives, nothing old settles anything new, and no name repeats`, () =>
      run(new RunningRows(name, applying, keeps)));
  }
}
