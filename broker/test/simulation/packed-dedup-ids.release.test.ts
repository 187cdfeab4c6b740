import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { Simulation } from './simulation.ts';

/**
 * Runs a simulation in which partitions pack their first id, because simulated producers use only
 * five.
 */
async function runPacked(simulation: Simulation) {
  const { from } = limits.packedDedupIds;
  Object.assign(limits.packedDedupIds, { from: 1 });
  return simulation.run().finally(() => Object.assign(limits.packedDedupIds, { from }));
}

for (const cluster of [false, true]) {
  test(`a simulated ${cluster ? 'cluster' : 'standalone node'} with packed dedup ids shows no anomaly`, async () => {
    let entries = 0;
    for (const seed of cluster ? [2] : [1, 9]) {
      const simulation = new Simulation(seed, { cluster });
      assert.equal((await runPacked(simulation)).anomalies, []);
      for (const { dedupEntries } of simulation.models.values()) {
        entries += dedupEntries;
      }
    }
    assert.ok(entries > 0, 'no partition packed its ids');
  });
}

test.run();
