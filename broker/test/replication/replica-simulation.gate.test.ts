import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReplicaProfileName } from './replica-profile.ts';
import { runReplicaSeed } from './replica-seed.ts';
import { ReplicaSimulation } from './replica-simulation.ts';

const seedsOf: Record<ReplicaProfileName, number> = {
  any: 100,
  'torn cluster': 25,
  restarts: 25,
  grows: 25,
  moves: 25,
  deaf: 25,
  'low on space': 25,
  'old disk': 25,
};

for (const [name, seeds] of Object.entries(seedsOf) as [ReplicaProfileName, number][]) {
  test(`${seeds} seeds of simulated replicas lose nothing and come to rest (${name})`, () => {
    const elections = Array.from({ length: seeds }, (_, index) => runReplicaSeed(index + 1, name));
    assert.ok(Math.max(...elections) > (name === 'old disk' ? 0 : 3), 'leaders change');
  });
}

test('the same seed gives the same run, and another seed a different one', () => {
  const hashOf = (seed: number) => new ReplicaSimulation(seed).run().traceHash;
  assert.is(hashOf(7), hashOf(7));
  assert.is.not(hashOf(7), hashOf(8));
});

test.run();
