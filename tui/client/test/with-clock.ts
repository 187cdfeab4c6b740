import { mock } from 'node:test';
import { longPatienceMs } from '../../../broker/test/rig/wait-until.ts';
import { nextTick, sleep, unlessAborted } from '../transport/timers.ts';

/** Advances the virtual clock. Callbacks and promises run after each step. */
export type AdvanceClock = (ms: number) => Promise<void>;

const stepMs = 5;

/** Stands for a delay inside `withClock`. Resolves once `pass` has advanced the clock by `ms`. */
export const takeTime = (ms: number): Promise<void> => sleep(ms);

/**
 * Runs `body` with virtual time in this process: global timers, `Date` and `performance.now()`
 * advance only in `pass`. Sockets stay real, so no timeout ends while a test waits for them. Create
 * and close clients and nodes inside `body`.
 */
export async function withClock(body: (pass: AdvanceClock) => Promise<void>): Promise<void> {
  // `waitUntil` cannot give up while the clock stands still.
  const stuck = AbortSignal.timeout(longPatienceMs);
  const start = Date.now();
  const steadyStart = Math.ceil(performance.now());
  mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'], now: start });
  performance.now = () => steadyStart + (Date.now() - start);
  const pass: AdvanceClock = async (ms) => {
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      mock.timers.tick(Math.min(stepMs, leftMs));
      await nextTick();
    }
  };
  try {
    await unlessAborted(body(pass), stuck);
  } finally {
    Reflect.deleteProperty(performance, 'now');
    mock.timers.reset();
  }
}
