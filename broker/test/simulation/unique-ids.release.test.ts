import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NaiveQueue } from './models/naive-queue.ts';
import { Simulation } from './simulation.ts';

for (const cluster of [false, true]) {
  test(`under faults, ${cluster ? 'a cluster' : 'a node'} holds each unique id, and replaces only waiting messages`, async () => {
    const queues: NaiveQueue[] = [];
    for (let seed = 1; seed <= (cluster ? 4 : 10); seed++) {
      const simulation = new Simulation(seed, { cluster, unique: true });
      const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--unique --from ${seed} --seeds 1 --trace`;
      assert.equal((await simulation.run()).anomalies, [], `repeat with: ${repeat}`);
      for (const model of simulation.models.values()) {
        queues.push(...model.queues.values());
      }
    }
    const seen = countEvents(queues);
    assert.ok(
      seen.replaced > 20 && !Object.values(seen).includes(0),
      `too little happened: ${JSON.stringify(seen)}`,
    );
  });
}

function countEvents(queues: readonly NaiveQueue[]) {
  const messages = queues.flatMap((queue) => queue.messages);
  return {
    replaced: messages.filter(({ replacedAt }) => replacedAt).length,
    behind: messages.filter(
      ({ unique, dueAt, publishedAt }) => unique?.metHolder && dueAt === publishedAt,
    ).length,
    deleted: messages.filter(({ dedupId, reason }) => dedupId && reason === 'deleted').length,
    limitedQueues: queues.filter(({ maxLeasedPerKey }) => maxLeasedPerKey > 0).length,
  };
}

test.run();
