import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeUtf8 } from '../../bytes.ts';
import { parseExactJson, stringifyExactJson } from './exact-json.ts';

const parsed = (text: string) => parseExactJson(encodeUtf8(text));

test('an integer keeps its digits at any position of a text', async () => {
  const integer = fc.bigInt({ min: -(10n ** 25n), max: 10n ** 25n });
  const shortest = fc.constantFrom(9007199254740993n, -9007199254740993n);
  const before = fc.oneof(
    fc.string({ maxLength: 600, size: 'max' }),
    fc.array(fc.nat(), { maxLength: 99, size: 'max' }),
  );
  await fc.assert(
    fc.property(before, fc.oneof(integer, shortest), (pad, id) => {
      for (const value of [id, [1, pad, id], { pad, order: { id } }]) {
        const text = stringifyExactJson(value);
        assert.is(stringifyExactJson(parsed(text)), text);
      }
    }),
  );
});

test('a number that JavaScript has written stays a number', async () => {
  const large = fc.double({ min: 2 ** 52, max: 1e22, noNaN: true });
  await fc.assert(
    fc.property(large, (number) => {
      assert.equal(parsed(JSON.stringify([number, -number])), [number, -number]);
    }),
  );
});

test('only integers become a bigint', () => {
  const text = '[-0,"1234567890123456789",1234567890123456789.5,1234567890123456789e0]';
  assert.equal(parsed(text), JSON.parse(text));
});

test('an integer that is too long for a quick bigint keeps its digits as raw JSON', () => {
  const digits = '7'.repeat(100_001);
  assert.is(typeof parsed(digits.slice(1)), 'bigint');
  assert.is(JSON.stringify(parsed(digits)), digits);
});

test.run();
