import * as assert from 'uvu/assert';
import { type ReplicaProfileName, replicaProfiles } from './replica-profile.ts';
import { ReplicaSimulation } from './replica-simulation.ts';

/** Fails on any violation. Returns the number of elections. */
export function runReplicaSeed(seed: number, profile: ReplicaProfileName): number {
  const { violation, checks, elections } = new ReplicaSimulation(seed, {
    change: replicaProfiles[profile],
  }).run();
  const repeat = `npm run simulate-replicas -- --from ${seed} --seeds 1 --profile '${profile}' --trace`;
  assert.is(violation, undefined, `seed ${seed}; repeat with: ${repeat}\n${violation?.message}`);
  assert.ok(checks > 0, `seed ${seed} checked nothing`);
  return elections;
}
