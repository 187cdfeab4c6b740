import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sinks, sources, workers } from './traffic.ts';

/** Headroom for the varying send rate and for a busy machine. */
const margin = 1.5;

test('demo consumers keep up with demo producers', () => {
  const queues = sources.filter(({ queue }) => queue !== undefined);
  assert.is(queues.length, 3);
  for (const { perSecond, queue } of queues) {
    const { workMs } = sinks.find(({ name }) => name === queue)!;
    assert.ok((workers * 1_000) / workMs >= perSecond * margin, queue);
  }
});

test.run();
