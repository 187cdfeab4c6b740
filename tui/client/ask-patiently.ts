import { ChasquiError } from './chasqui-error.ts';
import { isOpen, isPassingRefusal } from './retry-rules.ts';

/** The clock and the cancellation state of a long job. Tests supply their own. */
export interface Pause {
  readonly now: () => number;
  /** Waits for `ms`. Returns early when the job is cancelled. */
  readonly wait: (ms: number) => Promise<void>;
  readonly isWanted: () => boolean;
}

/** How long to retry: enough time to restart a node or ZooKeeper. */
const patienceMs = 600_000;
const againMs = 1_000;

/**
 * Retries an idempotent step of a long job, so that an unattended job survives an outage. `isAgain` tells the step that
 * an earlier try may have succeeded. Rejects with the last error.
 */
export async function askPatiently<T>(pause: Pause, ask: (isAgain: boolean) => Promise<T>): Promise<T> {
  const until = pause.now() + patienceMs;
  for (let isAgain = false; ; ) {
    try {
      return await ask(isAgain);
    } catch (error) {
      if (!isPassing(error) || pause.now() >= until) throw error;
      isAgain ||= isOpen(error);
      await rest(pause);
      if (!pause.isWanted()) throw error;
    }
  }
}

function isPassing(error: unknown): error is ChasquiError {
  return error instanceof ChasquiError && (isOpen(error) || isPassingRefusal(error));
}

async function rest({ now, wait, isWanted }: Pause): Promise<void> {
  const notBefore = now() + againMs;
  while (isWanted() && now() < notBefore) await wait(notBefore - now());
}
