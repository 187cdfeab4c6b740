import { atEndOfTick } from '../transport/timers.ts';

/** How long handlers may start one after another, before timers and sockets are served. */
const sliceMs = 100;
/**
 * When the first handler of this round of the event loop started. All workers of the process share
 * it.
 */
let sliceStart: number | undefined;

/**
 * Ends the slice. One that has overrun lasts for the rest of this round, so that no further handler
 * starts in it.
 */
function endSlice(): void {
  if (performance.now() - sliceStart! <= sliceMs) {
    sliceStart = undefined;
  } else {
    atEndOfTick(() => (sliceStart = undefined));
  }
}

function startInSlice(start: () => void): void {
  const now = performance.now();
  if (sliceStart === undefined) {
    atEndOfTick(endSlice);
  }
  sliceStart ??= now;
  if (now - sliceStart <= sliceMs) {
    start();
  }
  // The extra round lets acks and extensions leave first.
  else {
    atEndOfTick(() => startInOwnTick(start));
  }
}

/**
 * Calls `start` in a tick of the event loop of its own, so that a handler that blocks has ended
 * before the next one starts. Quick handlers start within one round of the loop, and so their acks
 * share a request.
 */
export function startInOwnTick(start: () => void): void {
  atEndOfTick(() => startInSlice(start));
}

/**
 * Calls `start` at once if no handler has started in this round of the loop, and otherwise in its
 * own tick.
 */
export function startInThisTick(start: () => void): void {
  if (sliceStart === undefined) {
    startInSlice(start);
  } else {
    startInOwnTick(start);
  }
}
