import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { ReceivedMessage } from '../receive/received-message.ts';
import type { CheckedWorkOptions } from './work-options.ts';

/**
 * The abandoned handlers beyond `concurrency` at which a worker pauses. A job that hangs in each of
 * its attempts stays below it, and a service that hangs for all jobs gets no flood of calls.
 */
const spareAbandoned = 10;
/** The most handlers of one job that count. An ordered queue gives a job far more attempts. */
const countedPerJob = limits.maxAttemptsDefault;

/** The handlers that still run, although their worker no longer waits for them. */
export class AbandonedHandlers {
  /** The first message of each handler, oldest first. */
  readonly #messages = new Set<ReceivedMessage>();
  readonly #onEnd: () => void;
  #isPauseReported = false;

  /** `onEnd` is called after a handler has ended. */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  get count(): number {
    return this.#messages.size;
  }

  /** Whether a worker with this concurrency must pause. */
  areTooManyFor(concurrency: number): boolean {
    const max = concurrency + spareAbandoned;
    if (this.count < max) {
      return false;
    }
    const jobs = [...Map.groupBy(this.#messages, ({ id }) => id).values()];
    return sumOf(jobs, ({ length }) => Math.min(length, countedPerJob)) >= max;
  }

  /** Counts the handler of `messages` until `ended` resolves. */
  add(ended: Promise<unknown>, messages: readonly ReceivedMessage[]): void {
    this.#messages.add(messages[0]!);
    void ended.then(() => {
      for (const message of messages) {
        void ReceivedMessage.releaseIfCancelled(message);
      }
      this.#messages.delete(messages[0]!);
      this.#onEnd();
    });
  }

  /** Reports each pause once. Call it after each change of the count or the concurrency. */
  reportNewPause(concurrency: number, onError: CheckedWorkOptions['onError']): void {
    const wasReported = this.#isPauseReported;
    this.#isPauseReported = this.areTooManyFor(concurrency);
    if (wasReported || !this.#isPauseReported) {
      return;
    }

    const detail = `The worker takes no messages until an abandoned handler ends (${this.count} still running). Restart the process if they hang, and pass the handler's signal to everything that it awaits.`;
    onError(new ChasquiError('limit_reached', { detail }), [...this.#messages].at(-1)!);
  }
}
