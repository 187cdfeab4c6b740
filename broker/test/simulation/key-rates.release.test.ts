import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Profile } from './profile.ts';
import type { Random } from './random.ts';
import { Simulation } from './simulation.ts';

const moreOptions = (random: Random) =>
  ({ fairBy: 'key', ratePerKey: random.pick(['1/s', '1/2s', '2/3s']) }) as const;

const withKeyRates = (profile: Profile): Profile => ({
  ...profile,
  administrators: profile.administrators.map((habits) => ({ ...habits, moreOptions })),
});

for (const cluster of [false, true]) {
  test(`under faults, ${cluster ? 'a cluster' : 'a node'} keeps the rate of each key, and delivers all messages`, async () => {
    let limitedMessages = 0;
    for (let seed = 1; seed <= (cluster ? 4 : 10); seed++) {
      const simulation = new Simulation(seed, { cluster, change: withKeyRates });
      assert.equal((await simulation.run()).anomalies, [], `seed ${seed}`);

      const queues = [...simulation.models.values()].flatMap((model) => [...model.queues.values()]);
      for (const { messages } of queues.filter(({ ratePerKey }) => ratePerKey)) {
        limitedMessages += messages.filter(({ key }) => key).length;
      }
    }
    assert.ok(limitedMessages > 50, `only ${limitedMessages} messages had a limit`);
  });
}

test.run();
