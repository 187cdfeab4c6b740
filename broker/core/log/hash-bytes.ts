const offsetBasis = 0x811c9dc5;

/**
 * 32-bit FNV-1a, for comparing states. Not cryptographic. Pass an earlier result as `seed` to chain
 * pieces.
 */
export function hashBytes(bytes: Uint8Array, seed: number = offsetBasis): number {
  let hash = seed;
  for (const byte of bytes) {
    hash = Math.imul(hash ^ byte, 0x01000193);
  }
  return hash >>> 0;
}

/** Mixes an integer in [0, 2^53) into the 32-bit FNV-1a hash `seed`, and returns the new hash. */
export function hashNumber(value: number, seed: number = offsetBasis): number {
  let hash = seed;
  let rest = value;
  for (let byte = 0; byte < 8; byte++) {
    hash = Math.imul(hash ^ (rest % 256), 0x01000193);
    rest = Math.floor(rest / 256);
  }
  return hash >>> 0;
}
