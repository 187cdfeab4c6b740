import { ChasquiError } from '../chasqui-error.ts';
import { isTemporaryRefusal, mayHaveHappened } from '../transport/retry-rules.ts';

/** The clock and the cancellation state of a long job. Tests supply their own. */
export interface JobClock {
  readonly now: () => number;
  /** Waits for `ms`. Returns early when the job is cancelled. */
  readonly wait: (ms: number) => Promise<void>;
  readonly isWanted: () => boolean;
}

/**
 * How long a long job, such as a redrive, retries a failed step: enough time to restart a node or
 * ZooKeeper.
 */
const patienceMs = 600_000;
const againMs = 1_000;

/**
 * Retries an idempotent step of a long job, so that an unattended job survives an outage. `isAgain`
 * tells the step that an earlier try may have succeeded. Rejects with the last error.
 */
export async function retryDuringOutage<T>(
  clock: JobClock,
  ask: (isAgain: boolean) => Promise<T>,
): Promise<T> {
  const until = clock.now() + patienceMs;
  for (let isAgain = false; ;) {
    try {
      return await ask(isAgain);
    } catch (error) {
      if (!isTemporary(error) || clock.now() >= until) {
        throw error;
      }
      isAgain ||= mayHaveHappened(error);
      await waitUntil(clock, clock.now() + againMs);
      if (!clock.isWanted()) {
        throw error;
      }
    }
  }
}

function isTemporary(error: unknown): error is ChasquiError {
  return error instanceof ChasquiError && (mayHaveHappened(error) || isTemporaryRefusal(error));
}

/** Waits until the clock shows `time`, or the job is cancelled. */
export async function waitUntil({ now, wait, isWanted }: JobClock, time: number): Promise<void> {
  while (isWanted() && now() < time) {
    await wait(time - now());
  }
}
