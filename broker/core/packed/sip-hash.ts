/** A 128-bit SipHash key, split into 32-bit words to avoid BigInt on the hot path. */
export interface SipKey {
  readonly k0: readonly [low: number, high: number];
  readonly k1: readonly [low: number, high: number];
}

/**
 * Computes the 64-bit SipHash-2-4 MAC (Aumasson, Bernstein 2012). `words` is the input as pairs of
 * low and high 32 bits. The top byte of the last word must be the input's length modulo 256.
 */
export function sipHash(
  key: SipKey,
  words: ArrayLike<number>,
): readonly [low: number, high: number] {
  // One long function on purpose: the state stays in registers, which is three times as fast as in
  // an array.
  const [k0l, k0h] = key.k0;
  const [k1l, k1h] = key.k1;
  let v0l = k0l ^ 0x70736575;
  let v0h = k0h ^ 0x736f6d65;
  let v1l = k1l ^ 0x6e646f6d;
  let v1h = k1h ^ 0x646f7261;
  let v2l = k0l ^ 0x6e657261;
  let v2h = k0h ^ 0x6c796765;
  let v3l = k1l ^ 0x79746573;
  let v3h = k1h ^ 0x74656462;
  const rounds = words.length + 4;
  for (let i = 0; i < rounds; i++) {
    // Two rounds per word, with the word mixed in before and after. Then four final rounds.
    const isFirst = (i & 1) === 0;
    if (i < words.length && isFirst) {
      v3l ^= words[i]!;
      v3h ^= words[i + 1]!;
    } else if (i === words.length) {
      v2l ^= 0xff;
    }
    let low = (v0l + v1l) | 0;
    v0h = (v0h + v1h + carry(v0l, v1l, low)) | 0;
    v0l = low;
    let t = ((v1l << 13) | (v1h >>> 19)) ^ v0l;
    v1h = ((v1h << 13) | (v1l >>> 19)) ^ v0h;
    v1l = t;
    t = v0l;
    v0l = v0h;
    v0h = t;
    low = (v2l + v3l) | 0;
    v2h = (v2h + v3h + carry(v2l, v3l, low)) | 0;
    v2l = low;
    t = ((v3l << 16) | (v3h >>> 16)) ^ v2l;
    v3h = ((v3h << 16) | (v3l >>> 16)) ^ v2h;
    v3l = t;
    low = (v0l + v3l) | 0;
    v0h = (v0h + v3h + carry(v0l, v3l, low)) | 0;
    v0l = low;
    t = ((v3l << 21) | (v3h >>> 11)) ^ v0l;
    v3h = ((v3h << 21) | (v3l >>> 11)) ^ v0h;
    v3l = t;
    low = (v2l + v1l) | 0;
    v2h = (v2h + v1h + carry(v2l, v1l, low)) | 0;
    v2l = low;
    t = ((v1l << 17) | (v1h >>> 15)) ^ v2l;
    v1h = ((v1h << 17) | (v1l >>> 15)) ^ v2h;
    v1l = t;
    t = v2l;
    v2l = v2h;
    v2h = t;
    if (i < words.length && !isFirst) {
      v0l ^= words[i - 1]!;
      v0h ^= words[i]!;
    }
  }
  return [(v0l ^ v1l ^ v2l ^ v3l) >>> 0, (v0h ^ v1h ^ v2h ^ v3h) >>> 0];
}

/** The carry bit of the 32-bit addition `a + b = sum`. */
function carry(a: number, b: number, sum: number): number {
  // Uses the top bits. Comparing numbers above 2³¹ would cost four times the rest of the hash.
  return ((a & b) | ((a | b) & ~sum)) >>> 31;
}
