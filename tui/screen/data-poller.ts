/**
 * The latest response to a repeated request. After an error, `value` is still the last good
 * response.
 */
export interface PollResult<T> {
  readonly value: T | undefined;
  readonly error?: unknown;
  /** Whether the first response, or the first one since a refresh, is still missing. */
  readonly isLoading?: boolean;
  /** Whether the response came by itself, and not after an action of the user. */
  readonly isUnasked?: boolean;
}

/** The options that a poll passes to the SDK. */
export interface PollCall {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

export type PollFetch<T> = (call: PollCall) => Promise<T>;

export interface PollOptions {
  /** The interval between requests. The default is one second. */
  readonly everyMs?: number;
  /**
   * The delay before the first request, so that moving through a list does not fetch details of
   * every row.
   */
  readonly delayMs?: number;
  /**
   * If set, the request is repeated only after this value has changed, after an error, or on a
   * refresh.
   */
  readonly version?: string;
  /** Whether a busy node may need long for the response. The request then gets a minute. */
  readonly isSlow?: boolean;
}

interface Poll {
  fetch: PollFetch<unknown>;
  options: PollOptions;
  reading: PollResult<unknown>;
  isUsed: boolean;
  fetchedVersion?: string | undefined;
  request?: AbortController;
  /** The timer of the next request. Undefined while one is running. */
  timer?: NodeJS.Timeout | undefined;
}

const timeouts = { usualMs: 10_000, slowMs: 60_000 };
/**
 * The time without a key or a message after which the screen rests, and the least interval of its
 * polls then.
 */
const restAfterMs = 5_000;
const restingEveryMs = 2_000;
/** The delay of the first requests after a rest. The frame for the key comes first. */
const wakeMs = 100;

/**
 * Keeps the data on the screen current. A pane reads its data while it is drawn. The first read of
 * a key starts a poll, and the first frame that does not read the key ends it. So panes start and
 * stop nothing, and hidden ones cost nothing.
 */
export class DataPoller {
  readonly #polls = new Map<string, Poll>();
  readonly #onResponse: (wasAwaited: boolean) => void;
  #isStopped = false;
  #busyAt = Date.now();

  constructor(onResponse: (wasAwaited: boolean) => void) {
    this.#onResponse = onResponse;
  }

  /**
   * Returns the latest response. `key` must contain everything that makes the request a different
   * one.
   */
  read<T>(key: string, fetch: PollFetch<T>, options: PollOptions = {}): PollResult<T> {
    let poll = this.#polls.get(key);
    if (poll === undefined) {
      poll = { fetch, options, reading: { value: undefined, isLoading: true }, isUsed: true };
      this.#polls.set(key, poll);
      this.#schedule(poll, options.delayMs ?? 0);
    }
    Object.assign(poll, { fetch, options, isUsed: true });
    return poll.reading as PollResult<T>;
  }

  /** Whether nothing has happened for a while, so that polls and frames come less often. */
  get isResting(): boolean {
    return Date.now() - this.#busyAt > restAfterMs;
  }

  /** Records a key, a message or an error. */
  wake(): void {
    const sleepers = this.isResting
      ? [...this.#polls.values()].filter(({ timer }) => timer !== undefined)
      : [];
    this.#busyAt = Date.now();
    for (const poll of sleepers) {
      clearTimeout(poll.timer);
      this.#schedule(poll, wakeMs);
    }
  }

  isLoading(keyPrefix = ''): boolean {
    return [...this.#polls].some(
      ([key, { reading: polled }]) => polled.isLoading && key.startsWith(keyPrefix),
    );
  }

  /**
   * Repeats all requests now. Responses that are on their way are dropped, because they may predate
   * a change.
   */
  refresh(): void {
    for (const poll of this.#polls.values()) {
      cancel(poll);
      poll.reading = { ...poll.reading, isLoading: true };
      this.#schedule(poll, 0);
    }
  }

  /** Draws a frame, and ends the polls that it did not read. */
  track<T>(draw: () => T): T {
    for (const poll of this.#polls.values()) {
      poll.isUsed = false;
    }
    const frame = draw();
    for (const [key, poll] of this.#polls) {
      if (poll.isUsed) {
        continue;
      }
      cancel(poll);
      this.#polls.delete(key);
    }
    return frame;
  }

  stop(): void {
    this.#isStopped = true;
    for (const poll of this.#polls.values()) {
      cancel(poll);
    }
  }

  #schedule(poll: Poll, ms: number): void {
    if (!this.#isStopped) {
      poll.timer = setTimeout(() => void this.#run(poll), ms);
    }
  }

  async #run(poll: Poll): Promise<void> {
    poll.timer = undefined;
    const { version, everyMs: wantedMs = 1_000, isSlow } = poll.options;
    const { value, error, isLoading = false } = poll.reading;
    const isDue =
      version === undefined || version !== poll.fetchedVersion || isLoading || error !== undefined;
    if (isDue) {
      poll.request = new AbortController();
      const { signal } = poll.request;
      const timeoutMs = isSlow ? timeouts.slowMs : timeouts.usualMs;
      const polled = await poll.fetch({ signal, timeoutMs }).then(
        (response) => ({ value: response, isUnasked: !isLoading }),
        (failure: unknown) => ({ value, error: failure }),
      );
      if (signal.aborted) {
        return;
      }
      if ('error' in polled) {
        this.wake();
      }
      poll.reading = polled;
      poll.fetchedVersion = version;
    }
    const everyMs = this.isResting ? Math.max(wantedMs, restingEveryMs) : wantedMs;
    // All polls run on the same beat, so their responses share one frame.
    this.#schedule(poll, everyMs - (Date.now() % everyMs) + 20);
    if (isDue) {
      this.#onResponse(isLoading);
    }
  }
}

function cancel({ request, timer }: Poll): void {
  request?.abort();
  clearTimeout(timer);
}
