import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TimeSliceQueue, TimeSlicer, timeSlicing } from './time-sliced-reader.ts';

/** Computes until time-sliced work has used up this tick of the event loop. */
function useUpSlice(): void {
  const until = performance.now() + timeSlicing.sliceMs;
  while (performance.now() <= until) {
    // Only the time matters.
  }
}

test('work in a line of its own does not wait behind the reads', async () => {
  const order: string[] = [];
  const work = async (name: string, slicer: TimeSlicer) => {
    await slicer.giveWay();
    order.push(name);
  };

  await new TimeSlicer().giveWay();
  useUpSlice();
  const searches = [1, 2, 3].map(() => work('search', new TimeSlicer()));
  await Promise.all([...searches, work('rule', new TimeSlicer(undefined, new TimeSliceQueue()))]);

  assert.equal(order, ['rule', 'search', 'search', 'search']);
});

test.run();
