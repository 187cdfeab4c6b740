import type { Logger } from 'pino';
import { BrokerError } from '../../core/broker-error.ts';

/** A group may be deleted, a leader may move, and the node may stop at any step. */
const expectedCodes = [
  'queue_not_found',
  'subscription_not_found',
  'topic_not_found',
  'partition_unavailable',
  'outcome_unknown',
  'shutting_down',
];
const logIntervalMs = 60_000;

/** Counts the examiner's own failures, and logs at most one per minute for each kind of task. */
export class ExaminerErrorLog {
  count = 0;
  log: Pick<Logger, 'error'> | undefined;
  readonly #loggedAt = new Map<string, number>();

  record(task: string, error: unknown, steadyNow: number): void {
    if (error instanceof BrokerError && expectedCodes.includes(error.code)) {
      return;
    }

    this.count += 1;
    if (steadyNow - (this.#loggedAt.get(task) ?? Number.NEGATIVE_INFINITY) >= logIntervalMs) {
      this.#loggedAt.set(task, steadyNow);
      this.log?.error({ task, ...withoutText(error), failures: this.count }, 'the examiner failed');
    }
  }
}

/** The class and the stack frames of an error. Its text may hold values of messages. */
function withoutText(error: unknown) {
  if (!(error instanceof Error)) {
    return { class: typeof error };
  }

  // A text of several lines may look like frames.
  const lines = (error.stack ?? '').split('\n').slice(error.message.split('\n').length);
  const frames = lines.map((line) => line.trim()).filter((line) => line.startsWith('at '));
  return { class: error.constructor.name, frames };
}
