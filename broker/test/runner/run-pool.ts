import { cpus } from 'node:os';

export interface PoolSize {
  /** Number of jobs that run at once, however busy the machine is. */
  readonly min: number;
  readonly max: number;
}

const sampleMs = 200;
/** Another job starts when at least this many cores were idle during the last sample. */
const idleCoresMin = 0.2;

/** Returns a function that reports how many cores were idle, on average, since its previous call. */
function idleCoreMeter(): () => number {
  const sample = () => ({ at: performance.now(), idleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0) });
  let last = sample();
  return () => {
    const before = last;
    last = sample();
    return (last.idleMs - before.idleMs) / (last.at - before.at);
  };
}

/**
 * Starts the jobs in order. Runs more than `min` at once only while cores are idle: some test files compute and others wait for
 * timeouts, so a fixed number would either waste the machine or overload it.
 */
export function runPool(
  jobs: readonly (() => Promise<void>)[],
  { min, max }: PoolSize,
  idleCores = idleCoreMeter(),
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const waiting = [...jobs];
  let running = 0;
  const fillTo = (count: number) => {
    for (const job of waiting.splice(0, Math.max(0, count - running))) {
      running += 1;
      job().then(() => {
        running -= 1;
        fillTo(min);
      }, reject);
    }
    if (running === 0) resolve();
  };
  const sampler = setInterval(() => {
    if (idleCores() >= idleCoresMin) fillTo(Math.min(running + 1, max));
  }, sampleMs);
  fillTo(min);
  return promise.finally(() => clearInterval(sampler));
}
