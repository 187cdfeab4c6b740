import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cachedBytes, RowCache } from './row-cache.ts';

const entry = (value: number, bytes = 100) => new Uint8Array(bytes).fill(value);
const batchBytes = cachedBytes(100, 1);

test('the newest entries are found by partition and offset', () => {
  const cache = new RowCache(10_000);
  cache.add(1, 0, [entry(1), entry(2)]);
  cache.add(2, 0, [entry(9)]);
  cache.add(1, 2, [entry(3)]);
  assert.is(cache.get(1, 1)?.[0], 2);
  assert.is(cache.get(1, 2)?.[0], 3);
  assert.is(cache.get(2, 0)?.[0], 9);
  assert.is(cache.get(1, 3), undefined);
  assert.is(cache.get(3, 0), undefined);
});

test('the oldest entries go when there are more bytes than allowed', () => {
  const cache = new RowCache(10 * batchBytes);
  for (let offset = 0; offset < 50; offset++) {
    cache.add(offset % 3, offset, [entry(offset)]);
  }
  assert.is(cache.get(39 % 3, 39), undefined);
  assert.is(cache.get(40 % 3, 40)?.[0], 40);
  assert.is(cache.get(49 % 3, 49)?.[0], 49);
});

test('an entry that was read keeps its bytes when the cache overwrites it', () => {
  const cache = new RowCache(4 * batchBytes);
  cache.add(1, 0, [entry(7)]);
  const read = cache.get(1, 0)!;

  for (let offset = 1; offset < 10; offset++) {
    cache.add(1, offset, [entry(0)]);
  }

  assert.equal([...read], [...entry(7)]);
});

test('entries that were never stored are forgotten', () => {
  const cache = new RowCache(10_000);
  cache.add(1, 0, [entry(1)]);
  cache.add(1, 1, [entry(2)]);
  cache.removeFrom(1, 1);
  assert.is(cache.get(1, 1), undefined);
  cache.add(1, 1, [entry(7)]);
  assert.is(cache.get(1, 1)?.[0], 7);
});

test('a truncation in the middle of a batch leaves none of the truncated entries in the cache', () => {
  const cache = new RowCache(10_000);
  cache.add(1, 0, [entry(1)]);
  cache.add(1, 1, [entry(2), entry(3)]);
  cache.removeFrom(1, 2);
  assert.is(cache.get(1, 2), undefined);
  assert.is(cache.get(1, 0)?.[0], 1);
});

test('after any appends and truncations, the cache has the newest batch and no wrong entry', async () => {
  const sizes = fc.array(fc.nat(60), { minLength: 1, maxLength: 4 });
  const step = fc.record({ partition: fc.nat(2), sizes, cut: fc.option(fc.nat(5), { freq: 2 }) });
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 120 }), (steps) => {
    const cache = new RowCache(1_000);
    const logs: Uint8Array[][] = [[], [], []];
    for (const [value, { partition, sizes, cut }] of steps.entries()) {
      const log = logs[partition]!;
      if (cut !== null) {
        log.length = Math.max(0, log.length - cut);
        cache.removeFrom(partition, log.length);
        assert.is(cache.get(partition, log.length), undefined);
      }

      const entries = sizes.map((size) => entry(value, size));
      cache.add(partition, log.length, entries);
      log.push(...entries);

      for (const [offset, expected] of log.entries()) {
        const found = cache.get(partition, offset);
        const isNewest = offset >= log.length - entries.length;
        assert.ok(found ? Buffer.compare(found, expected) === 0 : !isNewest, `offset ${offset}`);
      }
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

/** Runs `body`, and counts the elements of the arrays that it shifts or copies. */
function elementsMovedBy(body: () => void): number {
  const { shift, unshift, splice, slice, copyWithin } = Array.prototype;
  const originals = { shift, unshift, splice, slice, copyWithin };
  let moved = 0;
  for (const [name, original] of Object.entries(originals)) {
    Reflect.set(Array.prototype, name, function (this: unknown[], ...args: unknown[]) {
      moved += this.length;
      return Reflect.apply(original, this, args);
    });
  }
  try {
    body();
  } finally {
    Object.assign(Array.prototype, originals);
  }
  return moved;
}

test('the cost of adding stays constant after a hundred thousand evictions', () => {
  const cache = new RowCache(50_000 * cachedBytes(10, 1));
  const adds = 200_000;
  const moved = elementsMovedBy(() => {
    for (let offset = 0; offset < adds; offset++) {
      cache.add(offset % 2, offset, [entry(1, 10)]);
    }
  });
  assert.is(cache.get(1, 199_999)?.[0], 1);
  assert.is(cache.get(0, 149_998), undefined);
  assert.is(cache.get(0, 150_000)?.[0], 1);
  assert.ok(moved < 10 * adds, `${moved} elements were moved`);
});

test('readers share one copy of a large cached entry', () => {
  const cache = new RowCache(1_000_000);
  cache.add(1, 0, [entry(1, 300_000)]);
  assert.is(cache.get(1, 0)!.buffer, cache.get(1, 0)!.buffer);
});

test('readers get a large new entry without a copy, unless it would pin other entries', () => {
  const cache = new RowCache(1_000_000);
  const alone = entry(1, 40_000);
  const amongOthers = entry(2, 200_000).subarray(0, 40_000);
  cache.add(1, 0, [entry(0), alone, amongOthers]);

  assert.ok(cache.get(1, 1)!.buffer === alone.buffer);
  assert.ok(cache.get(1, 2)!.buffer !== amongOthers.buffer);
  assert.is(cache.get(1, 2)![0], 2);
});

test('a large entry that replaces a truncated one is read in its place', () => {
  const cache = new RowCache(1_000_000);
  const truncated = entry(1, 40_000);
  cache.add(1, 0, [truncated]);
  cache.removeFrom(1, 0);
  cache.add(1, 0, [entry(2, 40_000)]);
  assert.is(cache.get(1, 0)![0], 2);
});

test('readers share a large entry that was read from the store, until a truncation removes it', () => {
  const cache = new RowCache(1_000);
  const bytes = Buffer.alloc(300_000, 1).subarray(5);
  cache.large.add(1, [
    { offset: 6, bytes: Buffer.alloc(10) },
    { offset: 7, bytes },
  ]);
  assert.ok(cache.get(1, 7)!.buffer === bytes.buffer && bytes.equals(cache.get(1, 7)!));
  assert.equal([cache.get(1, 6), cache.get(2, 7)], [undefined, undefined]);
  cache.removeFrom(1, 7);
  assert.is(cache.get(1, 7), undefined);
});

test.run();
