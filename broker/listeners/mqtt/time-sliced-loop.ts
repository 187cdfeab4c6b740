import { setImmediate as nextTurn } from 'node:timers/promises';

/** The most steps and milliseconds that one loop takes in a tick of the event loop. */
export const timeSliceMax = { steps: 500, ms: 10 };

/**
 * Runs `step` for one item after another, and lets other work in between. The first steps run
 * before it returns.
 */
export async function forEachTimeSliced<T>(
  items: Iterable<T>,
  step: (item: T) => unknown,
): Promise<void> {
  let steps = 0;
  let began = performance.now();
  for (const item of items) {
    if (
      steps === timeSliceMax.steps ||
      (steps > 0 && performance.now() - began > timeSliceMax.ms)
    ) {
      await nextTurn();
      steps = 0;
      began = performance.now();
    }
    steps += 1;
    const work = step(item);
    if (work instanceof Promise) {
      await work;
    }
  }
}
