import { readFileSync } from 'node:fs';
import knex from 'knex';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sql } from '../generated/sql.ts';
import { padInList } from '../queries/query.ts';
import { sqlModule } from './generate-sql-module.ts';
import { statements } from './statements.ts';

test('the stores run what the builder builds', () => {
  assert.is(readFileSync('storage-adapters/generated/sql.ts', 'utf8'), sqlModule(statements));
});

test('a statement has its constants in the SQL, and its parameters in the order of the placeholders', () => {
  assert.equal(sql.setLastWrite({ bootSequence: 7, previous: 8, next: 9 }), {
    sql: 'update "node" set "last_write" = ? where "id" = 1 and "boot_sequence" = ? and "last_write" = ?',
    values: [9, 7, 8],
    returnsRows: false,
  });
  assert.match(sql.readHeads.first({ partition: 1, offset: 2 }).sql, /limit 1$/);
  assert.equal(sql.readHeads.some({ limit: 3, offset: 2, partition: 1 }).values, [1, 2, 3]);
});

test('a list fills one placeholder with each item, and an insert has one list of values for each row', () => {
  const groups = padInList([5, 6]);
  assert.equal(sql.deleteParts.at({ partition: 1, groups, checkpoint: 2 }).values, [
    1,
    ...groups,
    2,
  ]);
  assert.equal(sql.insertBoots([1, 2].map((bootSequence) => ({ name: 'a', bootSequence }))).rows, [
    [1, 'a'],
    [2, 'a'],
  ]);
});

test('the build refuses a constant that is not a number', () => {
  const named = knex({ client: 'pg' })('boots').where('name', 'a');
  assert.throws(() => sqlModule({ named }), /"a" must be a parameter/);
});

test.run();
