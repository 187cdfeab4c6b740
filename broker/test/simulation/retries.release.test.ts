import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from './simulation.ts';

for (const [cluster, seeds] of [
  [false, 12],
  [true, 4],
] as const) {
  test(`early retries keep every message and the key order on a ${cluster ? 'cluster' : 'standalone node'}`, async () => {
    let retries = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const simulation = new Simulation(seed, {
        cluster,
        change: (drawn) => ({ ...drawn, retries: true }),
      });
      const { anomalies, faults } = await simulation.run();
      assert.equal(anomalies, [], `seed ${seed}: ${JSON.stringify(anomalies)}`);
      retries += faults.get('retry') ?? 0;
    }
    assert.ok(retries > 0, 'no retry found a message');
  });
}

test.run();
