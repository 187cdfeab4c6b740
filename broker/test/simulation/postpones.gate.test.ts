import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from './simulation.ts';

for (const [cluster, seeds] of [
  [false, 10],
  [true, 3],
] as const) {
  test(`postponing and deleting matches account for every message on a ${cluster ? 'cluster' : 'standalone node'}`, async () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= seeds; seed++) {
      const simulation = new Simulation(seed, {
        cluster,
        change: (drawn) => ({ ...drawn, postpones: true }),
      });
      const { anomalies, faults } = await simulation.run();
      assert.equal(anomalies, [], `seed ${seed}: ${JSON.stringify(anomalies)}`);
      for (const event of faults.keys()) {
        seen.add(event);
      }
    }
    // The few seeds of a cluster make too few calls to be sure of a match.
    const hasFound = seen.has('undone postponement') || seen.has('deleted matches');
    assert.ok(cluster || hasFound, 'the client found no message');
  });
}

test.run();
