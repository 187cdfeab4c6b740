import * as fc from 'fast-check';
import protobuf from 'protobufjs/minimal.js';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StringCachingReader } from './string-caching-reader.ts';
import './protobuf-setup.ts';

test('a string decodes correctly whatever the cache holds', async () => {
  const text = fc.oneof(
    fc.constantFrom('', 'ann', 'bob', 'application/json', 'é', 'éab'),
    fc.string({ unit: 'grapheme' }),
  );
  const number = fc.oneof(fc.nat(300), fc.maxSafeNat());
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, number), { maxLength: 20 }), (written) => {
      const writer = protobuf.Writer.create();
      for (const [word, value] of written) {
        writer.string(word).uint64(value);
      }
      const reader = new StringCachingReader(writer.finish());
      assert.equal(
        written.map(() => [reader.stringVerify(), reader.uint64()]),
        written.map(([word, value]) => [word, value]),
      );
      assert.is(reader.pos, reader.len);
    }),
  );
});

test('invalid UTF-8 is refused, even if a cached string has the same character codes', () => {
  const read = (bytes: Uint8Array) =>
    new StringCachingReader(Buffer.from([bytes.length, ...bytes])).stringVerify();
  for (let code = 0x80; code < 0x100; code++) {
    const text = `${String.fromCharCode(code)}a`;
    assert.is(read(Buffer.from(text)), text);
    assert.throws(() => read(Buffer.from(text, 'latin1')));
  }
});

test('a truncated string is refused', () => {
  const whole = protobuf.Writer.create().string('a word').uint64(Number.MAX_SAFE_INTEGER).finish();
  for (let length = 0; length < whole.length; length++) {
    const reader = new StringCachingReader(whole.subarray(0, length));
    assert.throws(() => [reader.stringVerify(), reader.uint64()], /index out of range/);
  }
});

test.run();
