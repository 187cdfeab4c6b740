import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sipHash } from './sip-hash.ts';

const key = { k0: [0x03020100, 0x07060504], k1: [0x0b0a0908, 0x0f0e0d0c] } as const;

test('the tag of fifteen bytes is the one that the paper prints', () => {
  assert.equal(
    sipHash(key, [0x03020100, 0x07060504, 0x0b0a0908, 0x0f0e0d0c]),
    [0x49be45e5, 0xa129ca61],
  );
});

test('the tag of an empty message equals the reference vector', () => {
  assert.equal(sipHash(key, [0, 0]), [0xdd0e0e31, 0x726fdb47]);
});

test('one bit of the message or of the key changes the tag', () => {
  const words = [1, 2, 3, 4];
  assert.not.equal(sipHash(key, words), sipHash(key, [1, 2, 3, 5]));
  assert.not.equal(sipHash(key, words), sipHash({ ...key, k0: [0x03020101, 0x07060504] }, words));
});

test('the tag of any message is the one that arithmetic with whole 64-bit numbers gives', async () => {
  const word = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
  const pairs = fc.array(fc.tuple(word, word), { minLength: 1, maxLength: 10 });
  await fc.assert(
    fc.property(fc.tuple(word, word), fc.tuple(word, word), pairs, (k0, k1, message) => {
      assert.equal(sipHash({ k0, k1 }, message.flat()), plainSipHash(k0, k1, message));
    }),
  );
});

type Pair = readonly [low: number, high: number];

const bits = (value: bigint) => BigInt.asUintN(64, value);
const whole = ([low, high]: Pair) => bits((BigInt(high) << 32n) | BigInt(low >>> 0));
const rotate = (value: bigint, by: bigint) => bits((value << by) | (value >> (64n - by)));

/** SipHash with 64-bit arithmetic, as in the paper. */
function plainSipHash(k0: Pair, k1: Pair, message: readonly Pair[]): Pair {
  let a = whole(k0) ^ 0x736f6d6570736575n;
  let b = whole(k1) ^ 0x646f72616e646f6dn;
  let c = whole(k0) ^ 0x6c7967656e657261n;
  let d = whole(k1) ^ 0x7465646279746573n;
  const round = () => {
    a = bits(a + b);
    c = bits(c + d);
    b = rotate(b, 13n) ^ a;
    d = rotate(d, 16n) ^ c;
    a = bits(rotate(a, 32n) + d);
    c = bits(c + b);
    b = rotate(b, 17n) ^ c;
    d = rotate(d, 21n) ^ a;
    c = rotate(c, 32n);
  };
  for (const word of message.map(whole)) {
    d ^= word;
    for (let i = 0; i < 2; i++) {
      round();
    }
    a ^= word;
  }
  c ^= 0xffn;
  for (let i = 0; i < 4; i++) {
    round();
  }
  const tag = a ^ b ^ c ^ d;
  return [Number(tag & 0xffffffffn), Number(tag >> 32n)];
}

test.run();
