// Shortens 32-bit floats. A decoder widens them to 64 bits, which adds digits that the sender never
// meant: 21.4 becomes 21.399999618530273.
//
// CBOR's 16-bit floats stay as they are. Encoders use them for exact values such as 300.25, whose
// shortest decimal would be wrong.

/** The shortest decimal that rounds to the same 32-bit float. */
export function shortestFloat(float: number): number {
  for (let digits = 1; digits <= 9; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) {
      return short;
    }
  }
  return float;
}

/**
 * The sizes of the floats in one payload, which the libraries for MessagePack and CBOR do not
 * report. A value that occurs in both sizes counts as the larger.
 */
export class FloatSizes {
  readonly #bits = new Map<number, 32 | 64>();

  add(float: number, bits: 32 | 64): void {
    if (bits > (this.#bits.get(float) ?? 0)) {
      this.#bits.set(float, bits);
    }
  }

  /** Shortens a 32-bit float. A whole number keeps its digits, because it may be an id. */
  shorten(value: number): number {
    const isShort = this.#bits.get(value) === 32 && !Number.isSafeInteger(value);
    return isShort ? shortestFloat(value) : value;
  }
}
