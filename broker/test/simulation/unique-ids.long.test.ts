import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from './simulation.ts';

for (const cluster of [false, true]) {
  test(`under faults, ${cluster ? 'a cluster' : 'a node'} holds each unique id, and replaces only waiting messages`, async () => {
    const seen = { replaced: 0, behind: 0 };
    for (let seed = 1; seed <= (cluster ? 4 : 10); seed++) {
      const simulation = new Simulation(seed, { cluster, unique: true });
      const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--unique --from ${seed} --seeds 1 --trace`;
      assert.equal((await simulation.run()).anomalies, [], `repeat with: ${repeat}`);
      const queues = [...simulation.models.values()].flatMap(({ queues }) => [...queues.values()]);
      for (const { replacedAt, unique, dueAt, publishedAt } of queues.flatMap(({ messages }) => messages)) {
        if (replacedAt) seen.replaced += 1;
        if (unique?.metHolder && dueAt === publishedAt) seen.behind += 1;
      }
    }
    assert.ok(seen.replaced > 20 && seen.behind > 0, `too little happened: ${JSON.stringify(seen)}`);
  });
}

test.run();
