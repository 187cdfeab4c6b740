import { randomUUID } from 'node:crypto';
import * as assert from 'uvu/assert';
import { emptySlice, sampleBatch, sampleBlock } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { discardPlansSql } from '../dialects/postgres/postgres-connection.ts';
import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { runTransaction } from '../dialects/server/run-transaction.ts';
import { type DatabaseAddress, parseDatabaseAddress } from '../dialects/server/server-address.ts';
import { packBatches } from '../log-segment.ts';
import { serverOf } from '../open-storage.ts';
import { beginBoot } from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import {
  type Query,
  type SqlRow,
  type Statement,
  type Step,
  selectFirst,
} from '../queries/query.ts';
import { performReadAhead, type ReadOperation } from '../queries/read-operation.ts';
import { StoreWriter, type WriteOperation } from '../queries/store-writer.ts';
import { registerBacklog } from './backlog-round-trips.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

const length = 1_000_000;
const limit = { rows: 100, bytes: 1e6 };
const groups = Array.from({ length: 100 }, (_, i) => 10 * i + 1);

/** Sample reads for a log that ends at `end`. */
function readsOf(partition: number, end: number): readonly ReadOperation[] {
  const half = Math.floor(end / 2);
  const scattered = Array.from({ length: 100 }, (_, i) => Math.floor(end / 4 + (end / 1_000) * i));
  return [
    { kind: 'range', partition, from: half, until: half + 100, limit },
    { kind: 'range', partition, from: half, until: end, limit },
    { kind: 'range', partition, from: 10, until: 11, limit },
    { kind: 'offsets', partition, offsets: scattered, limit },
    { kind: 'offsets', partition, offsets: [half], limit },
    { kind: 'offsets', partition, offsets: [half, half + 1, half + 3], limit },
    { kind: 'streams', partition, from: half, until: end, rows: 100 },
    { kind: 'blocks', partition, group: 1, lane: 0, from: 0, limit: 10 },
    { kind: 'state', partition },
  ];
}

function writesTo(partition: number, end: number): readonly WriteOperation[] {
  const rows = Array.from({ length: 100 }, (_, i) => 9 * i);
  return [
    { kind: 'append', packed: packBatches([sampleBatch({ partition, from: end, count: 100 })]) },
    ...[1_000, 1_100, 1_200].flatMap((offset) => checkpoint(partition, offset)),
    { kind: 'prune', partition, slice: { ...emptySlice, rows, floor: 900 } },
    { kind: 'prune', partition, slice: { ...emptySlice, rows: [901, 902, 903], floor: 904 } },
    { kind: 'truncate', partition, end: end + 50 },
  ];
}

function checkpoint(partition: number, offset: number): readonly WriteOperation[] {
  const parts = groups.map((group) => ({ group, state: Uint8Array.of(1) }));
  const blocks = groups.map((group) => sampleBlock(group, 500, offset));
  return [
    { kind: 'saveCheckpointSlice', partition, offset, parts, blocks },
    { kind: 'completeCheckpoint', partition, offset, header: Uint8Array.of(1) },
  ];
}

/** Rows that this session has read so far. */
const rowsRead = {
  postgres:
    'select sum(seq_tup_read + coalesce(idx_tup_fetch, 0))::int as "count" from pg_stat_xact_user_tables',
  mysql: readsOfMysql('performance_schema'),
  mariadb: readsOfMysql('information_schema'),
};

function readsOfMysql(schema: string): string {
  return `select cast(sum(variable_value) as signed) as "count" from ${schema}.session_status
    where variable_name like 'Handler\\_read\\_%'`;
}

/** The most rows that one operation may read. MySQL also counts the reads of its own counters. */
const rowsMax = 5_000;

export function registerLongLog(
  kind: keyof typeof rowsRead,
  test: RegisterTest,
  server: () => Promise<TestServer>,
  Server: new (address: DatabaseAddress) => DatabaseServer,
): void {
  registerBacklog(test, server);

  test('a log of a million rows, and many groups, are read and written through indexes: no scan, no sort, no more rows than are wanted', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    const short = 2_000;
    const append = [
      sampleBatch({ partition: 1, from: 0 }),
      sampleBatch({ partition: 2, from: 0, count: short }),
    ];
    await withStore(url, (adapter) => adapter.append(append), { acceptWeakDurability: true });
    const scheme = url.slice(0, url.indexOf(':') + 1);
    const rest = url.slice(url.indexOf(':') + 1);
    const databaseServer = new Server(parseDatabaseAddress(scheme, rest, 0));
    const connection = await databaseServer.connect();
    try {
      const run: Run = (what, query) =>
        runWatched(connection, databaseServer.beginWrite, rowsRead[kind], what, query);
      // PostgreSQL plans without the values, and with the statistics of the small tables.
      if (scheme !== 'mysql:') {
        await rig.ask(database, stopAutovacuum);
        await connection.command('set plan_cache_mode = force_generic_plan');
      }
      await tryAll(run, 2, short);
      if (scheme !== 'mysql:') {
        await rig.ask(database, 'analyze');
      }
      for (const sql of [lengthen, addBlocks, addParts]) {
        await rig.ask(database, sql);
      }
      if (scheme !== 'mysql:') {
        await connection.command(discardPlansSql);
      }
      await tryAll(run, 1, length + 1);
    } finally {
      await connection.close();
    }
  });
}

/** Registers the test for statistics of PostgreSQL that take a long log for an empty one. */
export function registerRefilledLog(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a log that was analyzed while large but nearly empty is still read by its keys', async () => {
    const count = 20_000;
    const fill = `${lengthen} and a.i <= ${count / 1_000} and last_offset = 0`;

    for (const mode of ['force_custom_plan', 'force_generic_plan']) {
      const { url, database, rig } = await emptyDatabase(server);
      const first = [sampleBatch({ partition: 1, from: 0 })];
      await withStore(url, (adapter) => adapter.append(first), { acceptWeakDurability: true });
      const purge = 'delete from log_segments where last_offset > 0';
      const analyze = 'vacuum (analyze, truncate false) log_segments';
      for (const sql of [stopAutovacuum, fill, purge, analyze, fill]) {
        await rig.ask(database, sql);
      }

      const postgres = serverOf(url);
      const connection = await postgres.connect();
      try {
        await connection.command(`set plan_cache_mode = ${mode}`);
        const run: Run = (what, query) =>
          runWatched(connection, postgres.beginWrite, rowsRead.postgres, what, query);
        await tryAll(run, 1, count + 1);
      } finally {
        await connection.close();
      }
    }
  });
}

const largeTables = ['log_segments', 'index_blocks', 'checkpoint_parts'];

/** SQL that keeps PostgreSQL from taking new statistics at a random moment of the test. */
const stopAutovacuum = largeTables
  .map((table) => `alter table ${table} set (autovacuum_enabled = off)`)
  .join('; ');

const numbers =
  'with recursive numbers (i) as (select 1 union all select i + 1 from numbers where i < 1000)';

/** SQL that adds a million rows like the first one. */
const lengthen = `insert into log_segments (partition_id, first_offset, last_offset, leader_epoch, heads, bodies)
  ${numbers} select 1, 1000 * (a.i - 1) + b.i, 1000 * (a.i - 1) + b.i, 1, heads, bodies
    from log_segments cross join numbers as a cross join numbers as b where partition_id = 1`;

/**
 * A hundred blocks for each of a thousand groups, and as many parts of a checkpoint, each of
 * another group.
 */
const addBlocks = `insert into index_blocks
    (partition_id, group_id, lane, first_offset, last_offset, from_offset, offsets, checkpoint_offset)
  ${numbers} select 1, a.i, 0, 5 * b.i, 5 * b.i + 4, 5 * b.i, '', 1
    from numbers as a cross join numbers as b where b.i <= 100`;
const addParts = `insert into checkpoint_parts (partition_id, group_id, checkpoint_offset, state)
  ${numbers} select 1, 100 * a.i + b.i, 1, '' from numbers as a cross join numbers as b where b.i <= 100`;

/**
 * Whether a plan scans a large table. For a few rows MySQL and MariaDB rightly scan, and they
 * replan each time.
 */
function readsAll({ type, rows }: SqlRow): boolean {
  return (type === 'ALL' || type === 'index') && Number(rows) > 1_000;
}

type Run = <Result>(what: string, query: Query<Result>) => Promise<Result>;

async function tryAll(run: Run, partition: number, end: number): Promise<void> {
  for (const operation of readsOf(partition, end)) {
    await run(operation.kind, performReadAhead(operation));
  }
  const node = await run('open', beginBoot(randomUUID(), randomUUID()));
  const store = new StoreWriter(node, await run('open', readPartitions()));
  for (const operation of writesTo(partition, end)) {
    store.keep(await run(operation.kind, store.write(operation)));
  }
}

async function runWatched<Result>(
  connection: ServerConnection,
  begin: string,
  count: string,
  what: string,
  query: Query<Result>,
): Promise<Result> {
  const counting = { sql: count, values: [], returnsRows: true };
  const watched = function* (): Query<Result> {
    const before = (yield* selectFirst<{ count: number }>(counting))!.count;
    const result = yield* explained(query);
    const read = (yield* selectFirst<{ count: number }>(counting))!.count - before;
    assert.ok(read < rowsMax, `${read} rows were read: ${what}`);
    return result;
  };
  return runTransaction(connection, begin, watched());
}

function statementsOf(step: Step): readonly Statement[] {
  if ('selects' in step) {
    return step.selects;
  }
  return 'sql' in step ? [step] : [];
}

const usesLargeTable = ({ sql }: Statement): boolean =>
  largeTables.some((table) => sql.includes(`"${table}"`));

/** Runs a query, and fails if the plan of a statement scans a table that may be large, or sorts. */
function* explained<Result>(query: Query<Result>): Query<Result> {
  let step = query.next([]);
  while (!step.done) {
    for (const { sql, values } of statementsOf(step.value).filter(usesLargeTable)) {
      const plan: SqlRow[] = yield { sql: `explain ${sql}`, values, returnsRows: true };
      const text = `${sql}: ${JSON.stringify(plan)}`;
      assert.not.match(text, /Seq Scan|Sort|filesort/);
      assert.not.ok(plan.some(readsAll), text);
    }
    step = query.next(yield step.value);
  }
  return step.value;
}
