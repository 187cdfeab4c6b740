import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { healthyQueues, incidentsWithCulprit } from './queue-plans.ts';
import { shareOf } from './random-queues.ts';
import { simulate } from './simulated-queue.ts';

test('each simulated job is ready, runs or has finished, also across a failover', () => {
  const addsUp = shareOf(5, (random) => {
    const { jobs, ready, running, events } = simulate(healthyQueues['a failover']!(random));
    return (
      jobs.length ===
      ready.length + running.length + events.filter(({ type }) => type === 'finished').length
    );
  });
  assert.is(addsUp, 1);
});

test('a simulated flood leaves more messages waiting than a steady load', () => {
  const isLonger = shareOf(5, (random) => {
    const flooded = simulate(incidentsWithCulprit['a flood that goes on']!(random));
    return flooded.ready.length > simulate(healthyQueues['a steady load']!(random)).ready.length;
  });
  assert.is(isLonger, 1);
});

test.run();
