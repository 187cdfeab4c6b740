import { readFileSync } from 'node:fs';

export const killingSeedsFile = 'broker/test/mutants/killing-seeds.json';

/** Reads the simulator seed that last killed each mutant, by the mutant's name. */
export function readKillingSeeds(): Record<string, number | undefined> {
  return JSON.parse(readFileSync(killingSeedsFile, 'utf8'));
}
