import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import Database from 'better-sqlite3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { limits } from '../../proto/limits.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import { emptySlice, sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import { packBatches } from '../log-segment.ts';
import { openStorage } from '../open-storage.ts';
import type { AppendBatch, LogRow } from '../storage-adapter.ts';
import { readIdentity } from './node-row.ts';
import { readPartitions } from './partition-rows.ts';
import type { Query, SqlRow, Statement, Step } from './query.ts';
import { performRead, performReadAhead, type ReadOperation } from './read-operation.ts';
import { StoreWriter, type WriteOperation, type WriteResult } from './store-writer.ts';

const mebibyte = 1024 * 1024;

/** A query's result, and what its selects would have cost on a server. */
interface Asked<Result> {
  readonly result: Result;
  readonly roundTrips: number;
  /** The bytes of heads and bodies that each round trip returned. */
  readonly bytes: readonly number[];
}

type Ask = <Result>(query: Query<Result>) => Asked<Result>;

/** Runs `body` on a log with these batches, and a checkpoint at its end. */
async function withLog(batches: readonly AppendBatch[], body: (ask: Ask) => void): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    await adapter.append(batches);
    const end = sumOf(batches, ({ entries }) => entries.length);
    await adapter.completeCheckpoint(1, end, Uint8Array.of(1));
    await adapter.close();

    const database = new Database(path);
    try {
      body((query) => database.transaction(() => runCounting(database, query))());
    } finally {
      database.close();
    }
  });
}

/** Converts the driver's Buffers to plain Uint8Arrays, as a server's connection does. */
function asPlain(row: unknown): SqlRow {
  const { bodies } = row as SqlRow;
  return {
    ...(row as SqlRow),
    ...(bodies instanceof Buffer && { bodies: new Uint8Array(bodies) }),
  };
}

function runCounting<Result>(database: Database.Database, query: Query<Result>): Asked<Result> {
  const bytes: number[] = [];
  const prepared = new Map<string, Database.Statement>();
  const prepare = (sql: string) => {
    const statement = prepared.get(sql) ?? database.prepare(sql);
    prepared.set(sql, statement);
    return statement;
  };

  const select = (selects: readonly Statement[]) => {
    const results = selects.map(({ sql, values }) => prepare(sql).all(values).map(asPlain));
    const values = results.flat().flatMap((row) => Object.values(row));
    bytes.push(sumOf(values, (value) => (value instanceof Uint8Array ? value.length : 0)));
    return results;
  };

  const run = (step: Step): SqlRow[] => {
    if ('selects' in step) {
      step.results = select(step.selects);
    } else if ('insert' in step) {
      for (const row of step.rows) {
        prepare(step.insert).run(row);
      }
    } else if (step.returnsRows) {
      return select([step])[0]!;
    } else {
      prepare(step.sql).run(step.values);
    }
    return [];
  };

  let step = query.next([]);
  while (!step.done) {
    step = query.next(run(step.value));
  }
  return { result: step.value, roundTrips: bytes.length, bytes };
}

/** Runs a write with all its transactions. Returns the round trips of the selects in each. */
function write(ask: Ask, operation: WriteOperation): number[] {
  const store = new StoreWriter(ask(readIdentity()).result, ask(readPartitions()).result);
  const roundTrips: number[] = [];
  for (let next: WriteOperation | undefined = operation; next !== undefined;) {
    const asked: Asked<WriteResult> = ask(store.write(next, noGuard()));
    store.keep(asked.result);
    roundTrips.push(asked.roundTrips);
    next = asked.result.continueWith;
  }
  return roundTrips;
}

function* noGuard(): Query<void> {}

const prune = (rows: number[]): WriteOperation => ({
  kind: 'prune',
  partition: 1,
  slice: { ...emptySlice, rows, floor: rows.at(-1)! + 1 },
});

const offsetsOf = (count: number, first = 0, step = 1) =>
  Array.from({ length: count }, (_, i) => first + step * i);

/** A log of 3,000 entries, 15 to a segment. */
const packed = [sampleBatch({ partition: 1, from: 0, count: 3_000, size: 240 })];
/** A log of 3,000 entries, each in its own segment. */
const single = offsetsOf(3_000).map((from) => sampleBatch({ partition: 1, from }));

const all = { kind: 'range', partition: 1, from: 0, until: 1e9, limit: unlimited } as const;
const atOffsets = (offsets: number[]) =>
  ({ kind: 'offsets', partition: 1, offsets, limit: unlimited }) as const;

/** Reads, and the most round trips that each may take. */
const cases: Readonly<Record<string, readonly [ReadOperation, number]>> = {
  all: [all, 5],
  one: [{ ...all, from: 44, until: 45 }, 2],
  'a hundred of many': [{ ...all, from: 44, limit: { ...unlimited, rows: 100 } }, 2],
  neighbours: [atOffsets(offsetsOf(1_000, 1_000)), 2],
  scattered: [atOffsets(offsetsOf(200, 7, 14)), 3],
  streams: [{ kind: 'streams', partition: 1, from: 7, until: 2_900, rows: 1_000 }, 2],
  summary: [{ kind: 'summary', partition: 1, from: 7, until: 2_900 }, 3],
  'beyond the end': [atOffsets([5_000]), 1],
};

for (const [layout, log] of Object.entries({ packed, single })) {
  test(`a server's reads find the same in few round trips, and hardly more: ${layout} entries`, () =>
    withLog(log, (ask) => {
      for (const [what, [read, roundTripsMax]] of Object.entries(cases)) {
        const one = ask(performRead(read));
        const ahead = ask(performReadAhead(read));
        assert.ok(isDeepStrictEqual(ahead.result, one.result), what);
        assert.ok(ahead.roundTrips <= roundTripsMax, `${what}: ${ahead.roundTrips} round trips`);

        // The heads come twice.
        const bytes = sumOf(ahead.bytes, (size) => size);
        const needed = sumOf(one.bytes, (size) => size);
        assert.ok(bytes <= 2 * needed, `${what}: ${bytes} bytes in place of ${needed}`);
      }
    }));
}

test('a round trip returns at most 2 MiB or one message, also when large messages follow small ones', () => {
  const large = [mebibyte, mebibyte, mebibyte, limits.payloadBytesMax, limits.payloadBytesMax];
  const log = [
    ...single.slice(0, 300),
    ...large.map((size, i) => sampleBatch({ partition: 1, from: 300 + i, size })),
  ];

  return withLog(log, (ask) => {
    for (const read of [all, atOffsets(offsetsOf(305)), atOffsets([0, 100, 301, 302, 303, 304])]) {
      const { result, bytes } = ask(performReadAhead(read));
      const headBytes = 20;
      const tooLarge = bytes.filter((size) => size > 2 * mebibyte);
      assert.equal(tooLarge, Array(2).fill(limits.payloadBytesMax + headBytes));
      assert.is((result as LogRow[]).at(-1)!.offset, 304);
    }

    const limited = ask(performReadAhead({ ...all, limit: { rows: 1_000, bytes: mebibyte } }));
    assert.ok(sumOf(limited.bytes, (size) => size) < 1.1 * mebibyte, 'no body beyond the limit');
  });
});

test("a server's entries keep no other bytes of their segments in memory", () =>
  withLog(packed, (ask) => {
    const rows = ask(performReadAhead(atOffsets([7, 700]))).result as LogRow[];
    assert.is(rows[0]!.bytes.buffer.byteLength, 2 * 240);
  }));

test('the entries that pruning has left are read in few round trips', () =>
  withLog(single, (ask) => {
    write(ask, prune(offsetsOf(3_000).filter((offset) => offset % 100 !== 0)));

    const limit = { ...unlimited, rows: 20 };
    const { result, roundTrips } = ask(
      performReadAhead({ kind: 'retained', partition: 1, from: 0, limit }),
    );
    assert.equal(
      (result as LogRow[]).map(({ offset }) => offset),
      offsetsOf(20, 0, 100),
    );
    assert.ok(roundTrips <= 7, `${roundTrips} round trips`);
  }));

/** Deletions of a thousand entries, and the round trips of the selects in each transaction. */
const deletions = {
  'neighbours in their own rows': { log: single, rows: offsetsOf(1_000, 7), expected: [1, 1] },
  'neighbours that share rows': { log: packed, rows: offsetsOf(1_000, 7), expected: [2] },
  'scattered entries in their own rows': {
    log: single,
    rows: offsetsOf(1_000, 0, 3),
    expected: [2, 2],
  },
  'scattered entries that share rows': { log: packed, rows: offsetsOf(1_000, 0, 3), expected: [5] },
};

for (const [what, { log, rows, expected }] of Object.entries(deletions)) {
  test(`pruning waits for few selects: ${what}`, () =>
    withLog(log, (ask) => {
      const before = ask(performReadAhead(all)).result as LogRow[];
      assert.equal(write(ask, prune(rows)), expected);

      const deleted = new Set(rows);
      const kept = before.filter(({ offset }) => !deleted.has(offset));
      const after = ask(performReadAhead(all)).result as LogRow[];
      assert.ok(isDeepStrictEqual(after, kept));
    }));
}

test('the completion of a checkpoint waits for one round trip of selects', () =>
  withLog(single.slice(0, 10), (ask) => {
    write(ask, { kind: 'append', packed: packBatches(single.slice(10, 20)) });
    const header = Uint8Array.of(1);
    assert.equal(write(ask, { kind: 'completeCheckpoint', partition: 1, offset: 20, header }), [1]);
  }));

test.run();
