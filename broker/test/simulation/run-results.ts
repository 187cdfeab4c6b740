// Runs the simulator with results and kept ids, and compares them with the model. Queues share
// partitions with short histories, so their neighbours' traffic prunes their messages.
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { ResultWaiter, resultOf } from './clients/result-waiter.ts';
import type { Profile } from './profile.ts';
import { Random } from './random.ts';
import { Simulation } from './simulation.ts';

const timeOptions: Partial<GroupOptions>[] = [{}, { keepResultsMs: 1_500 }, { keepResultsMs: 1e6 }];

const lowLimits = [{ queueResultsMax: 2 }, {}, { partitionResultsMax: 3 }];

/** Odd seeds have unique jobs, and two in three seeds reach a limit of results. */
function withResults(profile: Profile, seed: number): Profile {
  const moreOptions = (random: Random) => ({
    ...random.pick(timeOptions),
    keepAckedIds: seed % 2 === 1 && random.chance(0.7),
  });
  return {
    ...profile,
    topics: undefined,
    caps: { ...profile.caps, ...lowLimits[seed % 3] },
    consumers: profile.consumers.map((habits) => ({ ...habits, resultOf })),
    administrators: profile.administrators.map((habits) => ({ ...habits, moreOptions })),
  };
}

/** Runs the seeds from 1 on. Returns the kinds of responses and removals that occurred. */
export async function runResults(cluster: boolean, seeds: number): Promise<Set<string>> {
  const seen = new Map<string, number>();
  for (let seed = 1; seed <= seeds; seed++) {
    const change = (profile: Profile) => withResults(profile, seed);
    const simulation = new Simulation(seed, { cluster, unique: seed % 2 === 1, change });
    for (const index of [0, 1, 2]) {
      void new ResultWaiter(simulation, new Random(seed * 3 + index), seen).run();
    }

    const { anomalies } = await simulation.run();
    assert.equal(anomalies, [], `seed ${seed}`);

    for (const { results } of simulation.models.values()) {
      // The log does not have the history's age, so the model could not check it.
      const isEarly = results.leastDefaultAgeMs < simulation.profile.historyMs;
      assert.not(isEarly, `seed ${seed}: a result expires before the history's age`);
      if (results.takers.size > 0) {
        seen.set('replaced kept id', results.takers.size);
      }
    }
  }
  return new Set(seen.keys());
}
