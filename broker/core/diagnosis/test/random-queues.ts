import * as fc from 'fast-check';

export type Random = () => number;

/**
 * Runs `test` with `runs` seeded sources of numbers in [0, 1). Returns the share of the runs in
 * which it returned true.
 */
export function shareOf(runs: number, test: (random: Random) => boolean): number {
  const random = randomFrom(fc.readConfigureGlobal().seed ?? 1);
  const seeds = Array.from({ length: runs }, () => between(random, 0, 2 ** 32 - 1));
  return seeds.filter((seed) => test(randomFrom(seed))).length / runs;
}

function randomFrom(seed: number): Random {
  let state = seed;
  return () => {
    state = (state + 0x9e3779b9) | 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
    const again = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    return ((again ^ (again >>> 16)) >>> 0) / 2 ** 32;
  };
}

export const between = (random: Random, low: number, high: number): number =>
  low + Math.floor(random() * (high - low + 1));
