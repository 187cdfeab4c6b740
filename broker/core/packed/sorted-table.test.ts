import { deepStrictEqual } from 'node:assert';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../test/simulation/random.ts';
import { SortedTable, TableBlock, type TableRow } from './sorted-table.ts';

test('a table agrees with a sorted array while it grows and shrinks, and so do its stored blocks', () => {
  const random = new Random(1);
  const stored = new Map<TableBlock, Uint8Array | undefined>();
  const table = new SortedTable(3, 2, {
    changed: (block) => stored.set(block, undefined),
    removed: (block) => stored.delete(block),
  });
  const rows: TableRow[] = [];
  const countBefore = ([a, b = -1]: TableRow) =>
    rows.findLastIndex((row) => (row[0]! - a! || row[1]! - b) < 0) + 1;
  for (let step = 0; step < 20_000; step++) {
    const row = [
      random.between(0, 5),
      random.between(0, 2 ** random.between(1, 40)),
      random.pick([0, 0, step]),
    ];
    const at = countBefore(row);
    if (random.chance(step < 9_000 ? 0.85 : 0.15)) {
      rows.splice(at, Number(rows[at]?.[0] === row[0] && rows[at]?.[1] === row[1]), row);
      table.set(row);
    } else if (rows.length > 0) {
      assert.ok(table.remove(rows.splice(at % rows.length, 1)[0]!));
    }
    const key = row.slice(0, random.between(1, 2));
    const before = countBefore(key);
    deepStrictEqual(
      [table.countBefore(key), table.lastBefore(key), table.first(key)],
      [before, rows[before - 1], rows[before]],
    );
    if (step % 500 !== 499) {
      continue;
    }
    for (const [block, bytes] of stored) {
      stored.set(block, bytes ?? block.encode());
    }
    const restored = new SortedTable(3, 2);
    restored.restore(Array.from(stored.values(), (bytes) => TableBlock.decode(bytes!, 3)));
    deepStrictEqual([[...table.from([0])], [...restored.from([0])]], [rows, rows]);
    assert.ok(
      stored.size <= 1 + rows.length / 200,
      `${stored.size} blocks for ${rows.length} rows`,
    );
  }
});

test.run();
