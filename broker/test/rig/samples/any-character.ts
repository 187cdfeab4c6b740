import * as fc from 'fast-check';

/**
 * Any Unicode character, as the `unit` of `fc.string`. The built-in unit `binary` first builds a
 * map of a million entries.
 */
export const anyCharacter: fc.Arbitrary<string> = fc
  .oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))
  .map((codePoint) => String.fromCodePoint(codePoint));
