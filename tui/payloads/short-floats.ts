// Shortens floats of 16 and 32 bits. A decoder widens them to 64 bits, which adds digits that the
// sender never meant: 21.4 becomes 21.399999618530273.

type FloatBits = 16 | 32 | 64;

/** The shortest decimal that rounds to the same float of this size. */
export function shortestFloat(float: number, bits: 16 | 32): number {
  const round = bits === 16 ? Math.f16round : Math.fround;
  for (let digits = 1; digits <= 9; digits++) {
    const short = Number(float.toPrecision(digits));
    if (round(short) === float) {
      return short;
    }
  }
  return float;
}

/**
 * The sizes of the floats in one payload, which the libraries for MessagePack and CBOR do not
 * report. A value that occurs in several sizes counts as the largest.
 */
export class FloatSizes {
  readonly #bits = new Map<number, FloatBits>();

  add(float: number, bits: FloatBits): void {
    if (bits > (this.#bits.get(float) ?? 0)) {
      this.#bits.set(float, bits);
    }
  }

  /**
   * Shortens a small float, and returns any other number as it is. Whole numbers and sixteenths
   * stay too: many encoders store an exact 300.25 in 16 bits, and 300.3 would be wrong.
   */
  shorten(value: number): number {
    const bits = this.#bits.get(value) ?? 64;
    return bits === 64 || Number.isSafeInteger(16 * value) ? value : shortestFloat(value, bits);
  }
}
