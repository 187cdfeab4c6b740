import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Pace, PacedLine, pacing } from './paced-reader.ts';

/** Computes until paced work has used up this turn of the event loop. */
function useUpTurn(): void {
  const until = performance.now() + pacing.turnMs;
  while (performance.now() <= until) {
    // Only the time matters.
  }
}

test('work in a line of its own does not wait behind the reads', async () => {
  const order: string[] = [];
  const work = async (name: string, pace: Pace) => {
    await pace.giveWay();
    order.push(name);
  };

  await new Pace().giveWay();
  useUpTurn();
  const searches = [1, 2, 3].map(() => work('search', new Pace()));
  await Promise.all([...searches, work('rule', new Pace(undefined, new PacedLine()))]);

  assert.equal(order, ['rule', 'search', 'search', 'search']);
});

test.run();
