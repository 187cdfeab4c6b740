// A small machine, made of a large one: a process is stopped for most of each tenth of a second,
// as a container's CPU quota would stop it.
import { isMainThread, Worker, workerData } from 'node:worker_threads';

interface Plan {
  readonly throttledPid: number;
  readonly share: number;
  /** Its only element is the `phase`. */
  readonly state: Int32Array;
}

const periodMs = 100;
const phase = { running: 0, ending: 1, ended: 2 } as const;
const endingMsMax = 5_000;

/** Lets a process run for only `share` of the time, until the result is disposed of. */
export function throttle(pid: number, share: number): Disposable {
  const state = new Int32Array(new SharedArrayBuffer(4));
  const plan: Plan = { throttledPid: pid, share, state };
  // A thread of its own keeps the times while the caller is busy.
  new Worker(import.meta.filename, { workerData: plan }).unref();

  const end = () => {
    process.off('exit', end);
    Atomics.compareExchange(state, 0, phase.running, phase.ending);
    Atomics.notify(state, 0);
    Atomics.wait(state, 0, phase.ending, endingMsMax);
  };
  process.once('exit', end);
  return { [Symbol.dispose]: end };
}

export function throttleAll(processes: readonly { pid: number }[], share: number): Disposable {
  const stack = new DisposableStack();
  for (const { pid } of processes) {
    stack.use(throttle(pid, share));
  }
  return stack;
}

function stopAndContinue({ throttledPid, share, state }: Plan): void {
  const sleep = (ms: number) => Atomics.wait(state, 0, phase.running, ms);
  try {
    while (sleep(periodMs * share) === 'timed-out') {
      process.kill(throttledPid, 'SIGSTOP');
      sleep(periodMs * (1 - share));
      process.kill(throttledPid, 'SIGCONT');
    }
  } catch {
    // The process has ended.
  }

  Atomics.store(state, 0, phase.ended);
  Atomics.notify(state, 0);
}

if (!isMainThread && workerData?.throttledPid !== undefined) {
  stopAndContinue(workerData as Plan);
}
