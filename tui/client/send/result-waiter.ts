import type { Refused } from '../../../proto/http/messages.ts';
import { messagePaths } from '../../../proto/http/paths.ts';
import type {
  EndsRequest,
  MessageEnd,
  MessageEnds,
} from '../../../proto/http/wait-for-result-schemas.ts';
import { limits } from '../../../proto/limits.ts';
import { randomId } from '../../../proto/shared/bytes.ts';
import { stringifyExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import { ChasquiError, closedError, errorOfItem } from '../chasqui-error.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import { RetryBudget, type RetryBudgetOptions } from '../transport/retry-budget.ts';
import { atEndOfTick, callAfter, onAbort } from '../transport/timers.ts';

export interface WaitOptions {
  /** Cancels the wait. It then rejects with the signal's reason. The message is not affected. */
  readonly signal?: AbortSignal | undefined;
  /** How long to wait, in ms. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /**
   * Called with each new progress that the wait sees, and the message's id. If it fails, the wait
   * rejects.
   */
  readonly onProgress?: ((progress: unknown, id: string) => void) | undefined;
}

/** The options of a wait for a message that this client has just sent. */
export interface DigestWaitOptions extends WaitOptions {
  readonly digest?: string | undefined;
  /** Whether the send was a duplicate, so that the message may be another sender's. */
  readonly isDuplicate?: boolean | undefined;
}

/**
 * A poll without callers stops after this time. Stopping at once would close a connection that the
 * next wait needs.
 */
const idleMs = 200;

interface Caller extends Pick<DigestWaitOptions, 'onProgress' | 'isDuplicate'> {
  /** The last progress that the caller got, as JSON. */
  progress?: string;
  /** The digest of the awaited message, from its sender or else from the first response. */
  digest: string | undefined;
  resolve(end: MessageEnd): void;
  reject(this: void, error: unknown): void;
}

/**
 * Waits until messages are acked, dead, expired or dropped. Concurrent waits share long-polls,
 * which survive outages.
 */
export class ResultWaiter {
  readonly #calls: AuthorizedCalls;
  readonly #options: RetryBudgetOptions;
  readonly #polls = new Set<SharedPoll>();

  /** `options.signal` aborts when the client closes. */
  constructor(calls: AuthorizedCalls, options: RetryBudgetOptions) {
    this.#calls = calls;
    this.#options = options;
    const close = () => {
      for (const poll of this.#polls) {
        poll.stop(closedError());
      }
    };
    options.signal.addEventListener('abort', close, { once: true });
  }

  /** Resolves when the message has ended. Its result is always in `resultBase64`. */
  wait(id: string, options: DigestWaitOptions = {}): Promise<MessageEnd> {
    const {
      digest,
      isDuplicate,
      signal,
      timeoutMs = Number.POSITIVE_INFINITY,
      onProgress,
    } = options;
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      if (this.#options.signal.aborted) {
        throw closedError();
      }
      const poll = this.#pollFor(id);
      const withCleanup =
        <T>(settle: (value: T) => void) =>
        (value: T) => {
          stopTimer?.();
          stopListening?.();
          poll.remove(id, caller);
          settle(value);
        };
      const caller = {
        digest,
        isDuplicate,
        onProgress,
        resolve: withCleanup(resolve),
        reject: withCleanup(reject),
      };
      const stopTimer = Number.isFinite(timeoutMs)
        ? callAfter(timeoutMs, () => caller.reject(timedOut(id)))
        : undefined;
      const stopListening = signal && onAbort(signal, () => caller.reject(signal.reason));
      poll.add(id, caller);
    });
  }

  #pollFor(id: string): SharedPoll {
    // Checked here, because one invalid id would fail the other waits of its poll.
    const [, digits, offset] = /^(0|[1-9]\d{0,6})-(0|[1-9]\d{0,15})$/.exec(id) ?? [];
    if (!Number.isSafeInteger(Number(offset))) {
      throw new ChasquiError('invalid_message_id');
    }
    const partition = Number(digits);
    for (const poll of this.#polls) {
      if (poll.partition === partition && poll.hasCapacity) {
        return poll;
      }
    }
    const poll: SharedPoll = new SharedPoll(this.#calls, partition, this.#options, () =>
      this.#polls.delete(poll),
    );
    this.#polls.add(poll);
    return poll;
  }
}

function timedOut(id: string): ChasquiError {
  const detail = `Message ${id} has not ended in time. It stays in its queue unless it expires, as a request does. You can wait for it again.`;
  return new ChasquiError('timed_out', { detail, about: `message ${id}` });
}

/**
 * The error of a refused wait. A node denies that a hidden message exists, but a receipt has proved
 * that it does.
 */
function refusalOf(
  { isDuplicate, digest }: Caller,
  id: string,
  error: Refused['error'],
): ChasquiError {
  const about = `message ${id}`;
  if (!isDuplicate || digest !== undefined || error.code !== 'message_not_found') {
    return errorOfItem(error, about);
  }
  const detail = `Another sender's job ${id} has this dedup id, so nothing was sent. Reading its result needs the consume permission.`;
  return new ChasquiError('forbidden', { detail, about });
}

function replaced(id: string): ChasquiError {
  const detail = `Message ${id} was lost in a restore or recovery, and another message has its id. Send it again.`;
  return new ChasquiError('message_not_found', { detail, about: `message ${id}` });
}

/**
 * The long-poll for up to 500 messages of one partition. New ids start a second call with all ids,
 * and the node then ends the first. So at most two calls are open, and no connection is closed.
 */
class SharedPoll {
  readonly partition: number;
  readonly #calls: AuthorizedCalls;
  readonly #callers = new Map<string, Set<Caller>>();
  /** The ids of each open call. */
  readonly #open = new Set<ReadonlySet<string>>();
  readonly #waiter = randomId();
  readonly #stopping = new AbortController();
  readonly #signal = this.#stopping.signal;
  readonly #onStop: () => void;
  readonly #retries: RetryBudget;
  #isPlanned = false;
  /** Whether the next call must not wait, because a caller lacks its digest. */
  #needsDigests = false;
  #cancelStop = () => {};

  constructor(
    calls: AuthorizedCalls,
    partition: number,
    options: RetryBudgetOptions,
    onStop: () => void,
  ) {
    this.partition = partition;
    this.#calls = calls;
    this.#onStop = onStop;
    this.#retries = new RetryBudget({
      ...options,
      signal: this.#signal,
      retryForMs: Number.POSITIVE_INFINITY,
    });
  }

  get hasCapacity(): boolean {
    return this.#callers.size < limits.endsPerCallMax;
  }

  add(id: string, caller: Caller): void {
    this.#cancelStop();
    this.#callers.set(id, (this.#callers.get(id) ?? new Set()).add(caller));
    this.#needsDigests ||= caller.digest === undefined;
    this.#plan();
  }

  remove(id: string, caller: Caller): void {
    const callers = this.#callers.get(id);
    if (!callers?.delete(caller)) {
      return;
    }
    if (callers.size === 0) {
      this.#callers.delete(id);
    }
    if (this.#callers.size === 0) {
      this.#cancelStop = callAfter(idleMs, () => this.stop(undefined));
    }
  }

  /** Cancels the open calls, and rejects the callers with `error`. */
  stop(error: unknown): void {
    for (const callers of this.#callers.values()) {
      for (const caller of callers) {
        caller.reject(error);
      }
    }
    this.#cancelStop();
    this.#stopping.abort();
    this.#onStop();
  }

  /** Starts a call at the end of this tick of the event loop, unless an open one has all ids. */
  #plan(): void {
    if (this.#isPlanned) {
      return;
    }
    this.#isPlanned = true;
    atEndOfTick(() => {
      this.#isPlanned = false;
      const ids = [...this.#callers.keys()];
      const isCovered =
        !this.#needsDigests && [...this.#open].some((asked) => ids.every((id) => asked.has(id)));
      if (ids.length > 0 && !isCovered && this.#open.size < 2) {
        void this.#call(ids);
      }
    });
  }

  async #call(ids: string[]): Promise<void> {
    const asked = new Set(ids);
    this.#open.add(asked);
    const isForDigests = this.#needsDigests;
    this.#needsDigests = false;
    try {
      const {
        ends,
        refused,
        digests = {},
        progress = {},
      } = await this.#ask(ids, isForDigests ? 0 : this.#waitMs);
      this.#retries.recordResponse();
      for (const [id, digest] of Object.entries(digests)) {
        this.#compare(id, digest);
      }
      for (const [id, value] of Object.entries(progress)) {
        this.#showProgress(id, value);
      }
      for (const end of ends) {
        for (const caller of this.#callers.get(end.id) ?? []) {
          caller.resolve(end);
        }
      }
      for (const { id, error } of refused) {
        for (const caller of this.#callers.get(id) ?? []) {
          caller.reject(refusalOf(caller, id, error));
        }
      }
    } catch (error) {
      this.#needsDigests ||= isForDigests;
      if (!this.#signal.aborted) {
        await this.#retries.backOffAfter(error).catch((final) => this.stop(final));
      }
    }
    this.#open.delete(asked);
    this.#plan();
  }

  /**
   * The length of a call's wait. A new progress does not end the wait, so it is short while a
   * caller wants progress.
   */
  get #waitMs(): number {
    const callers = [...this.#callers.values()].flatMap((set) => [...set]);
    return callers.some(({ onProgress }) => onProgress)
      ? limits.progressEveryMs
      : limits.waitMsDefault;
  }

  #showProgress(id: string, value: unknown): void {
    const json = stringifyExactJson(value);
    for (const caller of this.#callers.get(id) ?? []) {
      const show = async () => caller.onProgress?.(value, id);
      if (caller.progress !== json) {
        show().catch(caller.reject);
      }
      caller.progress = json;
    }
  }

  /** Rejects the callers that wait for an earlier message with this id. */
  #compare(id: string, digest: string): void {
    for (const caller of this.#callers.get(id) ?? []) {
      caller.digest ??= digest;
      if (caller.digest !== digest) {
        caller.reject(replaced(id));
      }
    }
  }

  #ask(ids: string[], longestMs: number): Promise<MessageEnds> {
    const place = { partition: this.partition };
    const call = {
      method: 'POST',
      path: messagePaths.ends,
      repeatable: true,
      place,
      signal: this.#signal,
    } as const;
    const callFor = (waitMs: number) => {
      const body: EndsRequest = { ids, waitMs, waiter: this.#waiter, base64: true };
      return { ...call, body: JSON.stringify(body), resultField: 'ends' };
    };
    // An empty response returns to the caller at once, because the next call may need other ids.
    return this.#calls.poll(longestMs, callFor, () => false);
  }
}
