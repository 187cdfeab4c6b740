import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import { failureText } from '../receive/failure-text.ts';
import type { ReceiveOptions } from '../receive/fetcher.ts';
import { type ReceivedMessage, requireIntegerInRange } from '../receive/received-message.ts';
import { type Backoff, checkedBackoff } from '../transport/backoff.ts';
import { knownOptions, type MethodUsage } from '../unknown-option-checks.ts';

export interface WorkOptions extends ReceiveOptions {
  /** How many handler calls run at once; default 1. */
  readonly concurrency?: number | undefined;
  /**
   * The maximum number of messages to fetch ahead. The worker fetches ahead only while its handlers
   * are quick. Set it if the broker is far away or a cluster. The default of 0 leaves waiting
   * messages to other workers.
   */
  readonly prefetch?: number | undefined;
  /**
   * Exponential backoff for a failed message, unless it or its queue has a retry delay. Default:
   * from 1 s up to 5 min.
   */
  readonly backoff?: Backoff | undefined;
  /**
   * Stores the handler's return value as the message's result: a JSON value or bytes, up to 64 KiB.
   * Any other value makes the message a dead letter. For queues only.
   */
  readonly results?: boolean | undefined;
  /**
   * Timeout of one handler call, in ms. Then the handler's signal is aborted and the attempt fails.
   * A handler that still runs five seconds later is abandoned, and the worker goes on without it.
   * Default: no limit.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How long running handlers may continue after a stop, in ms. After that time, their signal is
   * aborted and their messages are released. By default the signal is aborted at once, and only a
   * handler that has not taken it may still finish its job. A stop waits for `onDone` and `onDead`
   * within this time too, and by default for five seconds.
   */
  readonly stopGraceMs?: number | undefined;
  /**
   * Called when a handler fails or a settlement fails. After a failed settlement the message is
   * delivered again. Default: prints the error with `console.error`.
   */
  readonly onError?: ((error: unknown, message: ReceivedMessage) => void) | undefined;
  /**
   * Called when the node has confirmed the ack of a job. `result` is the handler's return value.
   */
  readonly onDone?: ((message: ReceivedMessage, result: unknown) => void) | undefined;
  /**
   * Called when the node has confirmed that a job's failure made it a dead letter, and never for a
   * job that will run again. A job that dies without its worker, as after a crash in its last
   * attempt, calls nothing: use `deadTo` for that.
   */
  readonly onDead?: ((message: ReceivedMessage, error: unknown) => void) | undefined;
}

export interface WorkBatchOptions extends Omit<WorkOptions, 'results' | 'waitMs'> {
  /** The maximum number of messages in a batch, up to 500; default 10. */
  readonly size?: number | undefined;
  /** How long the first message waits for its batch to fill, in ms; default 0. */
  readonly waitMs?: number | undefined;
}

export interface CheckedWorkOptions extends WorkOptions {
  /** Never throws. */
  readonly onError: (error: unknown, message: ReceivedMessage) => void;
}

const sharedOptions = {
  signal: true,
  concurrency: true,
  timeoutMs: true,
  stopGraceMs: true,
  onError: true,
  onDone: true,
  onDead: true,
  backoff: true,
  prefetch: true,
  leaseMs: true,
  waitMs: true,
  consumer: true,
  retryForMs: true,
} as const;

const updateFor = (name: string) =>
  Object.hasOwn(groupOptions, name) ? `update({ ${name} })` : undefined;

export const workUsage: MethodUsage<WorkOptions> = {
  call: 'work(handler, …)',
  takes: { ...sharedOptions, results: true },
  instead: (name) => (name === 'size' ? 'workBatch(handler, { size })' : updateFor(name)),
};
export const workBatchUsage: MethodUsage<WorkBatchOptions> = {
  call: 'workBatch(handler, …)',
  takes: { ...sharedOptions, size: true },
  instead: (name) => (name === 'results' ? 'message.ack({ result })' : updateFor(name)),
};

/** Checks the options of a worker. @throws ChasquiError `invalid_request` */
export function checkWorkOptions<Options extends WorkOptions>(
  given: Options,
  usage: MethodUsage<Options>,
): CheckedWorkOptions {
  const options: WorkOptions = knownOptions(given, usage);
  requireIntegerInRange('concurrency', options.concurrency ?? 1, 1, limits.leasedMax);
  requireIntegerInRange('prefetch', options.prefetch ?? 0, 0, limits.leasedMax - 1);
  requireIntegerInRange('timeoutMs', options.timeoutMs ?? 1, 1, limits.delayMsMax);
  requireIntegerInRange('stopGraceMs', options.stopGraceMs ?? 0, 0, limits.delayMsMax);

  const report = async (error: unknown, message: ReceivedMessage) =>
    (options.onError ?? print)(error, message);
  const done = async (message: ReceivedMessage, result: unknown) =>
    options.onDone!(message, result);
  const dead = async (message: ReceivedMessage, error: unknown) => options.onDead!(message, error);
  return {
    ...options,
    // JavaScript programs write null for "none" too.
    timeoutMs: options.timeoutMs ?? undefined,
    stopGraceMs: options.stopGraceMs ?? undefined,
    backoff: checkedBackoff(options.backoff),
    onError: (error, message) =>
      void report(error, message).catch((own) => print(own, message, 'onError threw ')),
    onDone:
      options.onDone &&
      ((message, result) =>
        done(message, result).catch((own) => print(own, message, 'onDone threw '))),
    onDead:
      options.onDead &&
      ((message, error) =>
        dead(message, error).catch((own) => print(own, message, 'onDead threw '))),
  };
}

function print(error: unknown, { group, id, attempt }: ReceivedMessage, lead = ''): void {
  // An error may quote a payload, which must neither steer the terminal nor forge a line of the
  // log.
  const text = failureText(error).replace(/\n *|\p{Cc}/gu, (found) =>
    found[0] === '\n' ? '\n  ' : '\ufffd',
  );
  console.error(`chasqui: ${group} ${id}, attempt ${attempt}: ${lead}${text}`);
}
