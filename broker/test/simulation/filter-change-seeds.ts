import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withFilterChanges } from './filter-change-profile.ts';
import { lastWidening } from './models/naive-filter.ts';
import { Simulation } from './simulation.ts';

/** Registers a test that runs the seeds `from` to `to` with changing filters. */
export function testFilterChanges(from: number, to: number, cluster: boolean): void {
  test(`changes of filters lose and double no message on a ${cluster ? 'cluster' : 'standalone node'}, in seeds ${from} to ${to}`, async () => {
    let hasWidened = false;
    for (let seed = from; seed <= to; seed++) {
      const simulation = new Simulation(seed, { cluster, change: withFilterChanges });
      const { anomalies } = await simulation.run();
      const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--filters --from ${seed} --seeds 1 --trace`;
      assert.equal(anomalies, [], `repeat with: ${repeat}`);

      const groups = simulation.models.values().flatMap(({ queues }) => queues.values());
      hasWidened ||= groups.some(({ filterSets }) => lastWidening(filterSets) > 0);
    }
    assert.ok(hasWidened, 'no subscription gained a filter');
  });
}
