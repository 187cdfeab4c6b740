import type { QueueClient } from '../resources/queue-client.ts';
import type { WorkOptions } from '../worker/work-options.ts';
import { ScriptedQueue } from './scripted-queue.ts';
import { withClient } from './with-client.ts';
import { type AdvanceClock, withClock } from './with-clock.ts';

export interface WorkerRig {
  readonly queue: ScriptedQueue;
  readonly jobs: QueueClient;
  /** Options for `work` that connect it to `stop` and `errors`. */
  readonly options: Pick<WorkOptions, 'signal' | 'onError'>;
  readonly errors: unknown[];
  readonly pass: AdvanceClock;
  stop(): void;
}

/** A scripted queue `jobs` and its handle, in virtual time. */
export function withWorker(action: (rig: WorkerRig) => Promise<void>): Promise<void> {
  const queue = new ScriptedQueue('jobs');
  const aborter = new AbortController();
  const errors: unknown[] = [];
  const options = { signal: aborter.signal, onError: (error: unknown) => errors.push(error) };
  return withClock((pass) =>
    withClient(queue.script, ({ client }) =>
      action({
        queue,
        jobs: client.queue('jobs'),
        options,
        errors,
        pass,
        stop: () => aborter.abort(),
      }),
    ),
  );
}
