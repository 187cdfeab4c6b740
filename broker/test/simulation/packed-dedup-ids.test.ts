import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { Simulation } from './simulation.ts';

// Simulated producers use only five ids.
const { from } = limits.packedDedupIds;
test.before(() => void Object.assign(limits.packedDedupIds, { from: 1 }));
test.after(() => void Object.assign(limits.packedDedupIds, { from }));

for (const cluster of [false, true]) {
  test(`a simulated ${cluster ? 'cluster' : 'standalone node'} with packed dedup ids shows no anomaly`, async () => {
    let entries = 0;
    for (const seed of cluster ? [2] : [1, 9]) {
      const simulation = new Simulation(seed, { cluster });
      assert.equal((await simulation.run()).anomalies, []);
      for (const { dedupEntries } of simulation.models.values()) entries += dedupEntries;
    }
    assert.ok(entries > 0, 'no partition packed its ids');
  });
}

test.run();
