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
  assert.is(cache.bytes, 10 * batchBytes);
  assert.is(cache.get(0, 0), undefined);
  assert.is(cache.get(49 % 3, 49)?.[0], 49);
});

test('a small batch counts with the objects around it, which take some hundred bytes', () => {
  const cache = new RowCache(30_000);
  for (let offset = 0; offset < 200; offset++) {
    cache.add(1, offset, [entry(1, 10)]);
  }
  assert.is(cache.get(1, 99), undefined);
});

test('entries that were never stored are forgotten with their bytes', () => {
  const cache = new RowCache(10_000);
  cache.add(1, 0, [entry(1)]);
  cache.add(1, 1, [entry(2)]);
  cache.removeFrom(1, 1);
  assert.is(cache.get(1, 1), undefined);
  assert.is(cache.bytes, batchBytes);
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

test('a removed chunk is not subtracted again when it is evicted', () => {
  const cache = new RowCache(4 * batchBytes);
  for (let round = 0; round < 50; round++) {
    cache.add(1, round, [entry(1)]);
    cache.add(2, round, [entry(2)]);
    if (round % 2 === 0) {
      cache.removeFrom(2, round);
    }
    assert.ok(
      cache.bytes <= 4 * batchBytes && cache.bytes >= Math.min(3, round) * batchBytes,
      `${cache.bytes} bytes`,
    );
    assert.is(cache.get(2, round)?.[0], round % 2 === 0 ? undefined : 2);
    assert.is(cache.get(1, round)?.[0], 1);
  }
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
