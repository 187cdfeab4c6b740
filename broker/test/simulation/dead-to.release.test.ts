import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { Simulation } from './simulation.ts';

const seeds = isFullMatrix ? { node: 40, cluster: 10 } : { node: 12, cluster: 5 };

for (const cluster of [false, true]) {
  test(`under faults, ${cluster ? 'a cluster' : 'a node'} moves each dead letter once, in the order of its key`, async () => {
    let moved = 0;
    for (let seed = 1; seed <= (cluster ? seeds.cluster : seeds.node); seed++) {
      const { anomalies, faults } = await new Simulation(seed, { cluster, deadTo: true }).run();
      const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--dead-to --from ${seed} --seeds 1 --trace`;
      assert.equal(anomalies, [], `repeat with: ${repeat}`);
      moved += faults.get('dead letter moved') ?? 0;
    }
    assert.ok(moved > 20, `only ${moved} letters moved`);
  });
}

test.run();
