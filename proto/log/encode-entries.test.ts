import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { copyWithMargins, encodeEntries } from './encode-entries.ts';
import { Entry } from './protobuf-types.ts';

test('a kept entry pins no unrelated memory', () => {
  const kept: Uint8Array[] = [];
  for (let timestamp = 1; timestamp <= 1_000; timestamp++) {
    kept.push(...encodeEntries([{ timestamp, message: { payload: Buffer.from('hello') } }]));
    Buffer.allocUnsafe(10_000);
  }
  const memory = [...new Set(kept.map(({ buffer }) => buffer))].reduce(
    (sum, { byteLength }) => sum + byteLength,
    0,
  );
  assert.ok(memory <= 2 * 64 * 1024, `${memory} bytes`);
  assert.equal(
    kept.map((entry) => Entry.decode(entry).timestamp),
    Array.from(kept, (_, index) => index + 1),
  );
});

test('entries have the bytes that the generated encoder writes', () => {
  const message = {
    stream: 7,
    payload: Buffer.alloc(300, 1),
    key: 'größe',
    headers: [{ name: 'a', value: 'b' }],
  };
  const entries = [
    { timestamp: 1_800_000_000_000, message },
    { message },
    { timestamp: 5, message: {} },
    { timestamp: 5, purged: {} },
  ];
  const large = [32_767, 32_768, 2 ** 21 - 1, 2 ** 21].map((size) => Buffer.alloc(size, 'abc'));
  const largeEntries = large.flatMap((payload) => [
    { timestamp: 5, message: { ...message, payload } },
    { message: { payload } },
  ]);

  for (const batch of [entries, [...entries, ...largeEntries]]) {
    for (const [index, bytes] of encodeEntries(batch).entries()) {
      assert.is(Buffer.compare(bytes, Entry.encode(batch[index]!).finish()), 0, `entry ${index}`);
    }
  }
});

test('an entry is written around a payload with margins once, and only if its fields fit', () => {
  const payload = copyWithMargins(Buffer.alloc(100_000, 'abc'));
  const keys = ['k'.repeat(2_000), 'first', 'other'];
  const entries = keys.map((key) => ({
    timestamp: 1_800_000_000_000,
    message: { stream: 2 ** 40, payload, key },
  }));
  const expected = entries.map((entry) => Buffer.from(Entry.encode(entry).finish()));

  const encoded = encodeEntries(entries);

  assert.equal(
    encoded.map(({ buffer }) => buffer === payload.buffer),
    [false, true, false],
  );
  assert.ok(expected.every((bytes, index) => bytes.equals(encoded[index]!)));
});

test.run();
