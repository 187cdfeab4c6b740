import { limits } from '../../../proto/limits.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { ChasquiError, shareInstanceOf } from '../chasqui-error.ts';
import { failureText } from '../receive/failure-text.ts';
import type { LeaseHeartbeat } from '../receive/lease-heartbeat.ts';
import { type Prefetcher, releaseAll } from '../receive/prefetcher.ts';
import { ReceivedMessage, requireIntegerInRange } from '../receive/received-message.ts';
import type { Settler } from '../receive/settler.ts';
import type { AckOptions } from '../resources/job-result-encoding.ts';
import { releaseTimeoutMs } from '../resources/receive-settle-browse-calls.ts';
import { invalidFieldError } from '../send/encode-json.ts';
import { traceJob } from '../tracing.ts';
import { type Backoff, backoffMs } from '../transport/backoff.ts';
import {
  atEndOfTick,
  callAfter,
  eitherSignal,
  keepProcessAlive,
  onAbort,
  sleep,
} from '../transport/timers.ts';
import { AbandonedHandlers } from './abandoned-handlers.ts';
import { startInOwnTick, startInThisTick } from './handler-time-slicing.ts';
import { interruptionError, JobContext, type JobOutcome, JobRun } from './job-run.ts';
import { PrefetchSizer, staleMs } from './prefetch-sizer.ts';
import { callbackGraceMs, RunningCallbacks } from './running-callbacks.ts';
import type { CheckedWorkOptions } from './work-options.ts';
import type { WorkerControls, WorkerState } from './worker-handle.ts';

export type { WorkOptions } from './work-options.ts';

/**
 * Processes one message. Return to ack it, throw to retry it with backoff, or throw `Reject` to
 * make it a dead letter. The return value is ignored, unless the option `results` is set. `signal`
 * fires at the timeout, at a stop, at a cancel, or when the lease is lost. Its `reason.kind` says
 * which. A handler that takes `signal`, and returns after it has fired, may have left its work
 * undone, so its message is not acked. Call `message.ack()` if the work is done. A cancel inside
 * the handler itself does not fire the signal, and nor does an ack of its own lease.
 */
export type Handler<Payload = unknown> = (
  message: ReceivedMessage<Payload>,
  context: { readonly signal: AbortSignal },
) => unknown;

/**
 * Processes several messages. If the handler returns, all messages are acked. If it throws, all of
 * them fail. The exception is any message that it has passed to `fail`.
 */
export type BatchHandler<Payload = unknown> = (
  messages: ReceivedMessage<Payload>[],
  context: {
    readonly signal: AbortSignal;
    /** Fails one message of the batch, as if a handler of that message had thrown `error`. */
    fail(this: void, message: ReceivedMessage, error: unknown): void;
  },
) => unknown;

export interface WorkerParts {
  readonly prefetcher: Prefetcher;
  readonly leaseMs: number;
  readonly settler: Settler;
  /** The most messages to fetch ahead. */
  readonly prefetch: number;
}

export interface WorkerOptions extends CheckedWorkOptions {
  readonly signal: AbortSignal;
  /** Fires when the client closes. */
  readonly closing: AbortSignal;
  /** Closing the client calls each of these functions, and waits for it. */
  readonly leaving: Set<() => Promise<void>>;
  /** Prepares the worker's calls. Resolves with undefined if `signal` aborts first. */
  readonly open: (signal: AbortSignal) => Promise<WorkerParts | undefined>;
  readonly isUnreachable: () => boolean;
  /**
   * The most messages for one call of the handler, how long the first waits for the others, and
   * whether the handler gets `fail`. Without that, its context is valid as the options of a call.
   */
  readonly batch: { readonly size: number; readonly waitMs: number; readonly hasFail: boolean };
  /**
   * Whether the worker also prefetches by the speed of its handlers, as `PrefetchSizer` explains.
   */
  readonly worksAhead: boolean;
}

export const nackBackoff: Backoff = { baseMs: 1_000, maxMs: 300_000 };
/**
 * The most acks for each slot of a worker that the node has not confirmed yet. A crash of the node
 * repeats their jobs.
 */
const unconfirmedPerSlot = 16;
const endOfPoll = new Error('The worker has ended its poll.');
const fullDiskBackoff: Backoff = { baseMs: 100, maxMs: 5_000 };

/** Runs a handler on several messages at a time until the signal aborts. */
export class Worker implements WorkerControls {
  readonly #handler: BatchHandler;
  readonly #options: WorkerOptions;
  #parts: WorkerParts | undefined;
  #concurrency: number;
  readonly #waiting: ReceivedMessage[] = [];
  /** Undefined unless the option `worksAhead` is set. */
  readonly #ahead: PrefetchSizer | undefined;
  /**
   * The number of slots that are taken: by a running handler, or by a job whose settlement has not
   * left.
   */
  #taken = 0;
  /** The running jobs, by their first message. */
  readonly #jobs = new HighChurnMap<ReceivedMessage, JobRun>();
  /** The number of acks without a response. */
  #unconfirmed = 0;
  /** The number of jobs that wait for their tick of the event loop. */
  #starting = 0;
  /** The number of calls of the handler that have not ended and are not abandoned. */
  #calls = 0;
  readonly #abandoned = new AbandonedHandlers(() => {
    this.#reportAbandoned();
    this.#goOn();
  });
  #isPausedByProgram = false;
  #stopping = false;
  /** Aborts when the worker stops taking messages. */
  readonly #taking = new AbortController();
  /** Whether a stop has begun that will abort the running jobs. */
  #willInterrupt = false;
  readonly #callbacks: RunningCallbacks;
  /** Resolves when the worker has stopped and its jobs have ended. */
  #jobsEnded: Promise<void> | undefined;
  /** Resolves when the callbacks of these jobs have ended too, or their time is up. */
  #ended: Promise<void> | undefined;
  /** Ends the open poll. */
  #poll = new AbortController();
  /** Whether the stop has reached the handlers, which it does after the grace time. */
  #isInterrupted = false;
  #cancelGrace: (() => void) | undefined;
  #cancelBatchWait: (() => void) | undefined;
  /**
   * Whether the last fetch returned a message that probably crashes consumers. The worker then
   * handles one message at a time.
   */
  #oneByOne = false;
  /** Frees the slots of the acks that left in this tick. */
  readonly #leftAcks: (() => void)[] = [];
  /** Wakes the worker's fetch loop when it has capacity for another message. */
  #wake: () => void = () => {};

  constructor(handler: BatchHandler, options: WorkerOptions) {
    this.#handler = handler;
    this.#options = options;
    this.#concurrency = options.concurrency ?? 1;
    this.#callbacks = new RunningCallbacks(options.closing);
    if (options.worksAhead) {
      this.#ahead = new PrefetchSizer(this.#waiting, () => void this.#releaseWaiting());
    }
  }

  get state(): WorkerState {
    if (this.#stopping) {
      return 'stopped';
    }
    if (this.#isPaused) {
      return 'paused';
    }
    return this.#options.isUnreachable() ? 'unreachable' : 'polling';
  }

  get running(): number {
    return this.#calls + this.#abandoned.count;
  }

  get concurrency(): number {
    return this.#concurrency;
  }

  set concurrency(value: number) {
    if (value === this.#concurrency) {
      return;
    }
    this.#concurrency = requireIntegerInRange('concurrency', value, 1, limits.leasedMax);
    this.#replan();
    this.#reportAbandoned();
  }

  pause(): void {
    this.#isPausedByProgram = true;
    this.#replan();
  }

  resume(): void {
    this.#isPausedByProgram = false;
    this.#goOn();
  }

  async stop(): Promise<void> {
    if (this.#options.stopGraceMs === undefined) {
      this.#stopTaking();
    } else if (!this.#stopping) {
      this.#stop(undefined);
    }

    // A handler or a callback would wait for itself.
    if ([...this.#jobs.values()].some(({ isCaller }) => isCaller)) {
      return;
    }
    if (RunningCallbacks.recordStop()) {
      await this.#jobsEnded;
      await this.#callbacks.othersEnded();
    } else {
      await this.#ended;
    }
  }

  /**
   * Works until it is stopped. Then releases prefetched messages and waits for the running
   * handlers, their acks and their callbacks.
   * @throws ChasquiError
   */
  run(): Promise<void> {
    const { leaving } = this.#options;
    const leave = () => this.#ended!;
    leaving.add(leave);
    // A paused worker has no open call that would keep the process alive.
    const releaseProcess = keepProcessAlive();

    const jobs = this.#work();
    this.#jobsEnded = jobs.catch(() => {});
    const work = jobs.finally(async () => {
      await this.#waitForCallbacks();
      leaving.delete(leave);
      releaseProcess();
    });

    // The caller of `work` gets the error. `stop()` and `close()` only wait for the end.
    this.#ended = work.catch(() => {});
    return work;
  }

  async #work(): Promise<void> {
    const { signal, open } = this.#options;
    const stopListening = onAbort(signal, () => this.#stop(signal.reason));

    try {
      this.#parts = await open(eitherSignal(signal, this.#taking.signal));
      this.#parts?.prefetcher.releaseWhenHeld(this.#waiting);
      while (this.#parts !== undefined && !this.#stopping) {
        await this.#round(this.#parts);
      }
    } finally {
      if (!this.#stopping) {
        this.#stop(signal.reason);
      }

      await this.#releaseWaiting();
      while (this.#taken > 0) {
        await this.#untilWoken();
      }
      await this.#parts?.settler.finish();
      stopListening();
    }
  }

  async #waitForCallbacks(): Promise<void> {
    this.#cancelGrace ??= callAfter(callbackGraceMs, () => this.#callbacks.giveUp());
    await this.#callbacks.allEnded();
    this.#cancelGrace();
  }

  #stopTaking(): void {
    if (!this.#stopping) {
      this.#parts?.settler.hurry();
    }
    this.#stopping = true;
    this.#taking.abort();
    this.#cancelBatchWait?.();
    this.#replan();
  }

  /** Stops taking messages, and aborts the running jobs after the grace time. */
  #stop(cause: unknown): void {
    if (this.#willInterrupt) {
      return;
    }
    this.#willInterrupt = true;
    this.#stopTaking();

    const { stopGraceMs, timeoutMs } = this.#options;
    const reason = interruptionError('stop', 'The worker stopped before the job was done.', cause);
    const interrupt = () => {
      this.#isInterrupted = true;
      if (stopGraceMs !== undefined) {
        this.#parts?.settler.hurry(releaseTimeoutMs);
        this.#callbacks.giveUp();
      }
      for (const job of this.#jobs.values()) {
        if (stopGraceMs !== undefined) {
          job.expire(reason);
        } else {
          job.stop(reason, timeoutMs === undefined ? cause : reason);
        }
      }
    };

    if (stopGraceMs === undefined) {
      interrupt();
    } else {
      this.#cancelGrace = callAfter(stopGraceMs, interrupt);
    }
  }

  /** Ends the open poll, which asks for a number of messages that no longer fits. */
  #replan(): void {
    this.#poll.abort(endOfPoll);
    this.#poll = new AbortController();
    this.#goOn();
  }

  #goOn(): void {
    this.#startWaiting();
    this.#wake();
  }

  get #heartbeat(): LeaseHeartbeat {
    return this.#parts!.settler.heartbeat;
  }

  get #isPaused(): boolean {
    return this.#isPausedByProgram || this.#abandoned.areTooManyFor(this.#concurrency);
  }

  #untilWoken(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  #releaseWaiting(): Promise<void> {
    this.#ahead?.stopWatching();
    for (const message of this.#waiting) {
      this.#heartbeat.drop(message);
    }
    return releaseAll(this.#waiting.splice(0));
  }

  async #round({ prefetcher, leaseMs, settler, prefetch }: WorkerParts): Promise<void> {
    if (this.#isPaused && this.#waiting.length > 0) {
      return this.#releaseWaiting();
    }

    const { batch } = this.#options;
    const slots = this.#oneByOne ? 1 - this.#taken : (this.#concurrency - this.#taken) * batch.size;
    const free = Math.max(0, slots - this.#waiting.length);
    const freeWithPrefetch = this.#oneByOne ? free : slots + prefetch - this.#waiting.length;

    const usualSize = prefetcher.sizeOf(free, freeWithPrefetch);
    const lacking = this.#ahead?.lacking(usualSize);
    const size = Math.max(usualSize, prefetcher.sizeOf(free, freeWithPrefetch, lacking ?? 0));
    if (this.#isPaused || size <= 0) {
      return this.#untilWoken();
    }

    // A poll that works ahead must not stay open until the jobs that sized it are long past.
    const until = size > usualSize ? performance.now() + staleMs : undefined;
    const fetched = await prefetcher.fetch(free, size, this.#poll.signal, until);
    const messages = fetched.filter((one) => !this.#heartbeat.adopt(one) && !settler.adopt(one));

    this.#oneByOne = messages.some(({ alone }) => alone);
    if (this.#oneByOne && messages.length + this.#taken + this.#waiting.length > 1) {
      await releaseAll(messages.splice(0));
    }

    for (const message of messages) {
      this.#heartbeat.hold(message, leaseMs);
      this.#waiting.push(message);
    }
    if (lacking !== undefined && messages.length > free) {
      this.#ahead?.watch();
    }

    // Among several jobs, one that starts early would be acked alone.
    const plan = this.#waiting.length <= batch.size ? startInThisTick : startInOwnTick;
    this.#startWaiting(this.#isDue, plan);
  }

  get #mayStart(): boolean {
    return this.#taken < this.#concurrency && !this.#stopping && !this.#isPaused;
  }

  /** Whether a batch that is not full starts without a wait. */
  get #isDue(): boolean {
    return this.#oneByOne || this.#options.batch.waitMs === 0;
  }

  /** Plans a job for each full batch, and for the rest if it is due. */
  #startWaiting(isDue = this.#isDue, plan = startInOwnTick): void {
    const { size, waitMs } = this.#options.batch;
    while (this.#mayStart && this.#taken + this.#starting < this.#concurrency) {
      const left = this.#waiting.length - this.#starting * size;
      if (left <= 0) {
        return;
      }
      if (left < size && !isDue) {
        this.#cancelBatchWait ??= callAfter(waitMs, () => {
          this.#cancelBatchWait = undefined;
          this.#startWaiting(true);
        });
        return;
      }

      this.#cancelBatchWait?.();
      this.#cancelBatchWait = undefined;
      this.#starting += 1;
      plan(this.#start);
    }
  }

  readonly #start = (): void => {
    this.#starting -= 1;
    const next = this.#mayStart ? this.#waiting.splice(0, this.#options.batch.size) : [];
    const messages = next.filter((message) => this.#heartbeat.holds(message));
    if (messages.length > 0) {
      void this.#takeSlot(messages);
    } else {
      this.#goOn();
    }
  };

  async #takeSlot(messages: readonly ReceivedMessage[]): Promise<void> {
    this.#taken += 1;
    const startedAt = this.#ahead?.started(this.#taken / this.#concurrency);
    try {
      await this.#handle(messages);
    } finally {
      this.#taken -= 1;
      this.#ahead?.ended(startedAt!, this.#taken / this.#concurrency);
      this.#goOn();
    }
  }

  async #handle(messages: readonly ReceivedMessage[]): Promise<void> {
    const job = new JobRun(messages, this.#options.closing);
    this.#jobs.set(messages[0]!, job);
    // A batch is aborted only when none of its messages is left to work on.
    const onLost = (reason: unknown) => {
      if (!messages.some((message) => !message.settled && this.#heartbeat.holds(message))) {
        job.aborter.abort(reason);
      }
    };
    for (const message of messages) {
      this.#heartbeat.hold(message, this.#parts!.leaseMs, onLost);
    }

    const failed: JobOutcome[] = [];
    const fail = (message: ReceivedMessage, error: unknown) => {
      if (!messages.includes(message)) {
        throw invalidFieldError('/message', 'is not in this batch: write fail(message, error)');
      }
      failed[messages.indexOf(message)] = { error };
    };
    const context = new JobContext(job, this.#options.batch.hasFail ? fail : undefined);

    const trace = traceJob(messages);
    const call = () => this.#handler([...messages], context);
    this.#calls += 1;
    const end = await job.run(
      trace === undefined ? call : () => trace.run(call),
      this.#options.timeoutMs,
    );
    this.#calls -= 1;

    const endings = messages.map((message, index) => {
      const ownEnd = failed[index] ?? this.#outcomeOf(message, end, job);
      if ('error' in ownEnd) {
        trace?.fail(index, ownEnd.error);
      }
      return this.#conclude(message, ownEnd, job);
    });
    trace?.end();
    if (end.abandoned !== undefined) {
      this.#abandoned.add(end.abandoned, messages);
      this.#reportAbandoned();
    }

    // The ack of a result may wait for disk space. Until it is done, a stop must reach it.
    if (!this.#options.results) {
      this.#jobs.delete(messages[0]!);
    }
    for (const ending of endings) {
      await ending;
    }
    this.#jobs.delete(messages[0]!);
  }

  /** The outcome of a job for one of its messages. */
  #outcomeOf(message: ReceivedMessage, end: JobOutcome, job: JobRun): JobOutcome {
    // A Reject counts even when it is late: a retry would repeat what must not be repeated.
    if (message.settled || end.error instanceof Reject) {
      return end;
    }
    if (job.overdue !== undefined) {
      return { error: job.overdue };
    }
    if ('error' in end) {
      return end;
    }

    const error = job.reasonToDistrustReturn(message, this.#heartbeat.holds(message));
    return error === undefined ? end : { error };
  }

  /** Tells the program when abandoned handlers begin to pause the worker. */
  #reportAbandoned(): void {
    if (!this.#stopping) {
      this.#abandoned.reportNewPause(this.#concurrency, this.#options.onError);
    }
  }

  /** Reports a failure, and settles the message unless the handler has done so. */
  #conclude(message: ReceivedMessage, end: JobOutcome, job: JobRun): Promise<void> | undefined {
    const report = (error: unknown) => this.#options.onError(error, message);
    if ('error' in end) {
      report(end.error);
    } else if (this.#options.results && !message.settled) {
      const acked = ackWithResult(message, end, job.aborter.signal, report).catch(report);
      return acked.then(() => this.#settle(message, end, job, report));
    }
    return this.#settle(message, end, job, report);
  }

  #settle(
    message: ReceivedMessage,
    end: JobOutcome,
    { overdue, isAbandoned }: JobRun,
    report: (error: unknown) => void,
  ) {
    const { onDone, onDead, backoff } = this.#options;
    const isHeld = this.#heartbeat.drop(message);
    // A handler that gives up because of the stop costs the message no attempt.
    const isFree =
      this.#isInterrupted && overdue?.kind !== 'timeout' && !(end.error instanceof Reject);

    let settling: Promise<void> | undefined;
    if (!message.settled && !('error' in end)) {
      settling = this.#ack(message, report);
    } else if (!message.settled && isHeld) {
      const givingBack = isFree ? message.release() : settleFailure(message, end.error, backoff);
      settling = givingBack.catch(report);
    } else if (!isAbandoned) {
      void ReceivedMessage.releaseIfCancelled(message);
    }

    if (onDone) {
      const isDone = ReceivedMessage.endsAs(message, 'acked');
      void this.#callbacks.call(isDone, () => onDone(message, end.result));
    }
    if (onDead) {
      const isDead = ReceivedMessage.endsAs(message, 'dead');
      void this.#callbacks.call(isDead, () => onDead(message, causeOfDeath(message, end)));
    }
    return settling;
  }

  /**
   * Acks a message. Resolves as soon as the ack has left, so that the next job need not wait for
   * the node's disk.
   */
  #ack(message: ReceivedMessage, report: (error: unknown) => void): Promise<void> {
    return new Promise((resolve) => {
      this.#unconfirmed += 1;
      const unconfirmedMax = unconfirmedPerSlot * this.#concurrency * this.#options.batch.size;
      const mayGoOn = this.#unconfirmed <= unconfirmedMax;

      const onResponse = () => {
        resolve();
        this.#unconfirmed -= 1;
      };
      // The ack is written by the end of this tick. A prefetched job must not start before, because
      // it may crash.
      const onSent = () => (this.#waiting.length > 0 ? this.#freeSoon(resolve) : resolve());

      const mayWait = this.#options.onDone === undefined;
      const acked = mayGoOn
        ? ReceivedMessage.ackForWorker(message, onSent, mayWait)
        : message.ack();
      acked.then(onResponse, (error) => {
        report(error);
        onResponse();
      });
    });
  }

  /** Frees a slot in the next tick. Slots that are freed together are refilled by one fetch. */
  #freeSoon(free: () => void): void {
    this.#leftAcks.push(free);
    if (this.#leftAcks.length > 1) {
      return;
    }

    atEndOfTick(() => {
      for (const one of this.#leftAcks.splice(0)) {
        one();
      }
    });
  }
}

/**
 * The error that a handler has thrown. If it has settled the message itself, an error with the text
 * that it gave.
 */
function causeOfDeath(message: ReceivedMessage, end: JobOutcome): unknown {
  return 'error' in end
    ? end.error
    : new Error(ReceivedMessage.failureOf(message) ?? 'The handler gave no reason.');
}

/**
 * Makes a message a dead letter if `error` is a `Reject`. Otherwise the message is retried after a
 * delay.
 */
export function settleFailure(
  message: ReceivedMessage,
  error: unknown,
  backoff = nackBackoff,
): Promise<void> {
  if (error instanceof Reject) {
    return message.reject(error.message);
  }
  const delayMs =
    message.retryPauseMs ?? Math.min(backoffMs(backoff, message.attempt), limits.delayMsMax);
  return message.nack({ delayMs, error: failureText(error) });
}

/**
 * Acks a message with a result. If the result is invalid, the message becomes a dead letter and the
 * error is thrown: a retry would repeat the work and fail again, and a plain ack would hide the
 * loss from the sender.
 *
 * If the node's disk is full, it calls `onFullDisk` once and retries. When `signal` aborts, it
 * releases the message and returns false.
 */
export async function ackWithResult(
  message: ReceivedMessage,
  options: AckOptions,
  signal: AbortSignal,
  onFullDisk: (error: ChasquiError) => void,
): Promise<boolean> {
  for (let tries = 1; ; tries++) {
    try {
      await message.ack(options);
      return true;
    } catch (error) {
      if (!message.settled) {
        await message.reject(
          `The work is done, but its result is invalid. ${(error as Error).message}`,
        );
      }
      if (!(error instanceof ChasquiError) || error.code !== 'storage_full') {
        throw error;
      }
      if (tries === 1) {
        onFullDisk(error);
      }
    }

    await sleep(backoffMs(fullDiskBackoff, tries), signal).catch(() => {});
    if (signal.aborted) {
      return message.release().then(() => false);
    }
  }
}

/** Throw this from a `work` handler to make the message a dead letter at once, with this reason. */
export class Reject extends Error {
  static {
    shareInstanceOf(Reject, 'chasqui.Reject');
  }

  constructor(reason: string, options: { cause?: unknown } = {}) {
    super(reason, options);
    this.name = 'Reject';
  }
}
