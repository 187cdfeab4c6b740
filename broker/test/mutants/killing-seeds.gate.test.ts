// Runs each simulator seed that kills a mutant, without the mutant.
import { test } from 'uvu';
import { runReplicaSeed } from '../replication/replica-seed.ts';
import { runSeed } from '../simulation/seed-tests.ts';
import { readKillingSeeds } from './killing-seeds.ts';
import { mutants } from './mutant-table.ts';

const seeds = readKillingSeeds();
const runs = new Map<string, () => unknown>();

for (const { name, killer } of mutants) {
  const seed = seeds[name];
  if (!('simulator' in killer) || seed === undefined) {
    continue;
  }

  const { simulator, profile = 'any' } = killer;
  if (simulator === 'replicas') {
    runs.set(`seed ${seed} (replicas, ${profile})`, () => runReplicaSeed(seed, profile));
  } else {
    runs.set(`seed ${seed} (${simulator})`, () => runSeed(seed, simulator === 'cluster'));
  }
}

for (const [title, run] of runs) {
  test(`the simulation with ${title} shows no anomaly`, async () => {
    await run();
  });
}

test.run();
