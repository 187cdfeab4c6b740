import { refuseAnyOptions } from '../unknown-option-checks.ts';

/**
 * What a worker is doing. `polling`: it takes messages whenever it can run another job. `paused`:
 * `pause()` was called, or `concurrency` + 10 abandoned handlers still run.
 * `unreachable`: no node responds. `stopped`: it takes no more messages, but its last jobs may
 * still run.
 */
export type WorkerState = 'polling' | 'paused' | 'unreachable' | 'stopped';

export interface WorkerControls {
  /** The current state of the worker, such as `polling` or `paused`. */
  readonly state: WorkerState;
  /** The number of running handler calls, including abandoned ones. */
  readonly running: number;
  /**
   * How many handler calls run at once. Lowering it does not interrupt running calls.
   * @throws ChasquiError `invalid_request` when it is set out of range.
   */
  concurrency: number;
  /** Takes no more messages until `resume()`. Running jobs and other workers continue. */
  pause(): void;
  /** Takes messages again after `pause()`. */
  resume(): void;
  /**
   * Takes no more messages, and resolves when the running jobs have ended and are acked. It aborts
   * them only after `stopGraceMs`, if that option is set. Inside a handler of this worker, it
   * resolves at once. It also waits for `onDone` and `onDead`, except the one that called it:
   * within `stopGraceMs`, or else for five seconds.
   */
  stop(): Promise<void>;
}

/**
 * A running worker. As a promise, it resolves when the worker has stopped and its jobs have ended.
 */
export interface WorkerHandle extends Promise<void>, WorkerControls {}

/** Creates a worker and runs it. If `create` throws, the handle rejects. */
export function startWorker(create: () => WorkerControls & { run(): Promise<void> }): WorkerHandle {
  let worker: WorkerControls = {
    state: 'stopped',
    running: 0,
    concurrency: 0,
    pause() {},
    resume() {},
    async stop() {},
  };
  const run = async () => {
    const created = create();
    worker = created;
    await created.run();
  };
  const stop = async (...given: unknown[]) => {
    refuseAnyOptions(given, 'stop()', 'work(handler, { stopGraceMs }), and then stop()');
    await worker.stop();
  };

  return Object.defineProperties(run(), {
    state: { get: () => worker.state },
    running: { get: () => worker.running },
    concurrency: {
      get: () => worker.concurrency,
      set: (value: number) => (worker.concurrency = value),
    },
    pause: { value: withoutOptions('pause()', () => worker.pause()), writable: true },
    stop: { value: stop, writable: true },
    resume: { value: withoutOptions('resume()', () => worker.resume()), writable: true },
  }) as WorkerHandle;
}

function withoutOptions(call: string, action: () => void) {
  return (...given: unknown[]) => {
    refuseAnyOptions(given, call);
    action();
  };
}
