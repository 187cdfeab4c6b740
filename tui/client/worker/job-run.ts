import { ChasquiError } from '../chasqui-error.ts';
import { ReceivedMessage } from '../receive/received-message.ts';
import { callAfter } from '../transport/timers.ts';
import { AsyncContextTracker } from './async-context-tracker.ts';

/** The reason of a handler's signal. `cancelled` means that the message was deleted. */
export interface Interruption extends Error {
  readonly kind: 'timeout' | 'stop' | 'lease_lost' | 'cancelled';
}

export function interruptionError(
  kind: 'timeout' | 'stop',
  message: string,
  cause?: unknown,
): Interruption {
  const name = kind === 'timeout' ? 'TimeoutError' : 'AbortError';
  // The stack would show only a timer of the SDK.
  return Object.assign(new Error(message, { cause }), { name, kind, stack: `${name}: ${message}` });
}

/** The error of a lease whose message was deleted. */
export function cancellationError(): ChasquiError & Interruption {
  const error = new ChasquiError('stale_lease', { detail: 'The job was cancelled.' });
  return Object.assign(error, { kind: 'cancelled' as const, stack: String(error) });
}

/** The error of a lease that has ended for another reason. */
export function lostLeaseError(cause?: unknown): Interruption {
  return Object.assign(new ChasquiError('stale_lease', { cause }), { kind: 'lease_lost' as const });
}

/** How long a handler may take to end once its time is up. Then the worker abandons it. */
export const abandonMs = 5_000;

/** How a handler ended. An abandoned handler still runs, until the promise resolves. */
export type JobOutcome = { result?: unknown; error?: unknown; abandoned?: Promise<unknown> };

const caller = new AsyncContextTracker<JobRun>();

/** One call of a handler, with its signal and its time limit. */
export class JobRun {
  readonly aborter = new AbortController();
  /** Set when the handler's time is up. Its return then acks nothing. */
  overdue: Interruption | undefined;
  /** Set when a stop from outside the handler has fired its signal. */
  #stopped: Interruption | undefined;
  /** Starts the last wait for the handler. Undefined once the handler has ended. */
  #abandonSoon: (() => void) | undefined;
  /** Whether the handler has taken its signal. It may then return early when the signal fires. */
  hasSignal = false;
  /** Whether the worker has stopped waiting for the handler, which still runs. */
  isAbandoned = false;
  readonly #closing: AbortSignal;
  readonly #messages: readonly ReceivedMessage[];

  /** `closing` is the signal of the job's client. */
  constructor(messages: readonly ReceivedMessage[], closing: AbortSignal) {
    this.#messages = messages;
    this.#closing = closing;
  }

  /** The messages of the caller, if it is a running handler. */
  static messagesOfCaller(): readonly ReceivedMessage[] {
    const job = caller.current;
    return job?.isCaller ? job.#messages : [];
  }

  /** Runs `action` as a part of no handler, whichever handler has led to it. */
  static outside(action: () => void): void {
    caller.callAs(undefined, action);
  }

  /** Whether the caller is a running handler of the client that has the signal `closing`. */
  static isCallerOf(closing: AbortSignal): boolean {
    const job = caller.current;
    return job !== undefined && job.#closing === closing && job.isCaller;
  }

  /** Whether the caller is this job's running handler. */
  get isCaller(): boolean {
    return caller.current === this && this.#abandonSoon !== undefined;
  }

  /** Fires the signal, and gives the handler `abandonMs` to end. */
  expire(reason: Interruption): void {
    if (this.overdue === undefined && this.#abandonSoon !== undefined) {
      this.overdue = reason;
      this.#abandonSoon();
    }
    this.aborter.abort(reason);
  }

  /** Fires the signal with `signalReason` because the worker stops, but sets no time limit. */
  stop(reason: Interruption, signalReason: unknown): void {
    // A handler that stops its own worker knows how far its work has come.
    if (this.#abandonSoon !== undefined && !this.isCaller) {
      this.#stopped = reason;
    }
    this.aborter.abort(signalReason);
  }

  /**
   * The reason why the handler's return must not ack a message, if there is one. A handler whose
   * signal has fired may have left its work undone.
   */
  reasonToDistrustReturn(message: ReceivedMessage, isLeased: boolean): Error | undefined {
    if (isLeased) {
      return this.hasSignal ? this.#stopped : undefined;
    }

    const { signal } = this.aborter;
    const reason =
      this.hasSignal && signal.aborted ? signal.reason : ReceivedMessage.abortReasonOf(message);
    if (reason === undefined) {
      return undefined;
    }
    return reason?.code === 'stale_lease' ? reason : new ChasquiError('stale_lease');
  }

  /** Calls the handler. Resolves when it has ended or is abandoned, and never rejects. */
  run(handler: () => unknown, timeoutMs: number | undefined): Promise<JobOutcome> {
    return new Promise((resolve) => {
      const timeOut = () =>
        this.expire(interruptionError('timeout', `The job took longer than ${timeoutMs} ms.`));
      const until = timeoutMs && performance.now() + timeoutMs;
      const cancels = timeoutMs === undefined ? [] : [callAfter(timeoutMs, timeOut)];
      const finish = (end: JobOutcome) => {
        // A handler that blocks the event loop ends before its timer can fire.
        if (until && performance.now() > until) {
          timeOut();
        }
        this.#abandonSoon = undefined;
        this.isAbandoned = end.abandoned !== undefined;
        for (const cancel of cancels) {
          cancel();
        }
        resolve(end);
      };
      this.#abandonSoon = () =>
        cancels.push(callAfter(abandonMs, () => finish({ abandoned: ended })));
      const ended = endOf(() => caller.callAs(this, handler), finish);
    });
  }
}

/** The second argument of a handler. It records in its job whether the handler takes the signal. */
export class JobContext {
  /**
   * The property `signal`. It is an own property, so that a spread copies it. A getter for each job
   * would be slow.
   */
  static readonly #signal = {
    get(this: JobContext) {
      this.#job.hasSignal = true;
      return this.#job.aborter.signal;
    },
    enumerable: true,
  };
  declare readonly signal: AbortSignal;
  declare readonly fail: (message: ReceivedMessage, error: unknown) => void;
  readonly #job: JobRun;

  constructor(job: JobRun, fail: JobContext['fail'] | undefined) {
    this.#job = job;
    if (fail !== undefined) {
      this.fail = fail;
    }
    Object.defineProperty(this, 'signal', JobContext.#signal);
  }
}

async function endOf(handler: () => unknown, finish: (end: JobOutcome) => void): Promise<void> {
  try {
    finish({ result: await handler() });
  } catch (error) {
    finish({ error });
  }
}
