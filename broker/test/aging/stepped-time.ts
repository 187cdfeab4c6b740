// Loaded into a node's process with `--import`. It lets the test step the node's time, and weigh
// its memory.
import { isMainThread } from 'node:worker_threads';
import { machineClock } from '../../runtime/time/clock.ts';

/** A request of the test. The node responds to each with its `Memory`. */
export interface Step {
  readonly byMs: number;
  /** Whether the garbage is collected before the response. */
  readonly collects?: boolean;
}

/** The bytes of a node's objects, and of its buffers outside the heap. */
export interface Memory {
  readonly heap: number;
  readonly buffers: number;
}

interface Timer {
  readonly intervalMs: number;
  readonly callback: () => void;
  dueAt: number;
}

const real = { ...machineClock };
const timers = new Set<Timer>();
/** The sum of all steps. A restarted node continues from the steps of its predecessor. */
let aheadMs = Number(process.env.STEPPED_MS ?? 0);

function fire(timer: Timer): void {
  timer.dueAt = machineClock.steady() + timer.intervalMs;
  timer.callback();
}

function every(intervalMs: number, callback: () => void): () => void {
  const timer = { intervalMs, callback, dueAt: machineClock.steady() + intervalMs };
  const stop = real.every(intervalMs, () => fire(timer));
  timers.add(timer);
  return () => {
    timers.delete(timer);
    stop();
  };
}

/** Moves both clocks. Each timer that has become due fires once, as on a machine that wakes up. */
function step({ byMs, collects }: Step): Memory {
  aheadMs += byMs;
  for (const timer of [...timers]) {
    if (timers.has(timer) && timer.dueAt <= machineClock.steady()) {
      fire(timer);
    }
  }
  // V8 frees buffers in the background. The second collection waits for that.
  if (collects) {
    for (let round = 0; round < 2; round++) {
      gc!();
    }
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { heap: heapUsed, buffers: arrayBuffers };
}

if (isMainThread) {
  Object.assign(machineClock, {
    date: () => real.date() + aheadMs,
    steady: () => real.steady() + aheadMs,
    every,
  });
  process.on('message', (request: Step) => process.send!(step(request)));
}
