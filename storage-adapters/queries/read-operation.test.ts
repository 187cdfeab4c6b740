import { join } from 'node:path';
import Database from 'better-sqlite3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../../broker/test/rig/temporary-folder.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import { openStorage } from '../open-storage.ts';
import type { Query, Statement } from './query.ts';
import { performRead, performReadAhead, type ReadOperation } from './read-operation.ts';

interface Asked {
  readonly answer: unknown;
  readonly statements: number;
  /** The total number of rows that the statements returned. */
  readonly rows: number;
}

/** A log of 3,000 entries, 15 to a segment. */
async function withLog(body: (ask: (query: Query<unknown>) => Asked) => void): Promise<void> {
  await withTemporaryFolder(async (folder) => {
    const path = join(folder, 'store.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    await adapter.append([sampleBatch({ partition: 1, from: 0, count: 3_000, size: 240 })]);
    await adapter.close();
    const database = new Database(path, { readonly: true });
    try {
      body((query) => runCounting(database, query));
    } finally {
      database.close();
    }
  });
}

function runCounting(database: Database.Database, query: Query<unknown>): Asked {
  let statements = 0;
  let count = 0;
  let step = query.next([]);
  while (!step.done) {
    const { sql, values } = step.value as Statement;
    const rows = database.prepare(sql).all(values) as never[];
    statements += 1;
    count += rows.length;
    step = query.next(rows);
  }
  return { answer: step.value, statements, rows: count };
}

const everyTenth = Array.from({ length: 200 }, (_, i) => 7 + 14 * i);
const neighbours = Array.from({ length: 500 }, (_, i) => 1_000 + i);
const cases: readonly {
  readonly what: string;
  readonly read: ReadOperation;
  readonly statementsMax: number;
}[] = [
  {
    what: 'all',
    read: { kind: 'range', partition: 1, from: 0, until: 1e9, limit: unlimited },
    statementsMax: 7,
  },
  {
    what: 'one',
    read: { kind: 'range', partition: 1, from: 44, until: 45, limit: unlimited },
    statementsMax: 2,
  },
  {
    what: 'neighbours',
    read: { kind: 'offsets', partition: 1, offsets: neighbours, limit: unlimited },
    statementsMax: 3,
  },
  {
    what: 'scattered',
    read: { kind: 'offsets', partition: 1, offsets: everyTenth, limit: unlimited },
    statementsMax: 12,
  },
  {
    what: 'streams',
    read: { kind: 'streams', partition: 1, from: 7, until: 2_900, rows: 5_000 },
    statementsMax: 7,
  },
  {
    what: 'summary',
    read: { kind: 'summary', partition: 1, from: 7, until: 2_900 },
    statementsMax: 7,
  },
  {
    what: 'beyond the end',
    read: { kind: 'offsets', partition: 1, offsets: [5_000], limit: unlimited },
    statementsMax: 2,
  },
];

for (const { what, read, statementsMax } of cases) {
  test(`reading ahead finds the same in few statements, and hardly more than that: ${what}`, () =>
    withLog((ask) => {
      const one = ask(performRead(read));
      const ahead = ask(performReadAhead(read));
      assert.equal(ahead.answer, one.answer);
      assert.ok(ahead.statements <= statementsMax, `${ahead.statements} statements`);
      assert.ok(
        ahead.rows <= one.rows + statementsMax,
        `${ahead.rows} rows in place of ${one.rows}`,
      );
    }));
}

test.run();
