// The table of seams: each way in which messages travel (a row) goes through each mishap (a
// column), with clients that stay alive. `SEAMS=restore npm test -- seams` runs one column.
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { withoutStall } from './brokers.ts';
import { type ColumnName, columns } from './columns.ts';
import { rows, skippedCells } from './rows.ts';
import { RunningRows } from './running-rows.ts';

const names = Object.keys(columns) as ColumnName[];
const chosen = names.filter((name) => name === (process.env.SEAMS || name));
assert.ok(chosen.length > 0, `SEAMS must be one of: ${names.join(', ')}`);

const test = testUnless(missingPackage(...zookeeperPackages));

for (const name of chosen) {
  const { keeps, run } = columns[name];
  const applying = rows.filter(
    (row) => !skippedCells.some((cell) => cell.row === row && cell.column === name),
  );
  test(`${name}: every confirmed message arrives, nothing old settles anything new, and no name repeats`, () =>
    withoutStall(() => run(new RunningRows(name, applying, keeps))));
}

test.run();
