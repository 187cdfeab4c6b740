import { setTimeout as sleep } from 'node:timers/promises';
import { StorageError } from '../../storage-adapter.ts';
import type { StorageOptions } from '../dialect.ts';
import { hasKind, isRetryable, type ServerError, toStorageError } from './server-errors.ts';

/** How long a `storage` command waits for the database: enough for a restart or a switch-over. */
const commandWaitsMs = 30_000;
/**
 * How long a call must fail to count as an outage. A deadlock or one reconnect takes less. A
 * stopping node waits no longer than this.
 */
const outageMs = 2_000;
/** How long a call is retried for errors with unlisted codes: enough for a failover. */
const unlistedWaitsMs = 60_000;
const backoffMsMax = 500;

/** The time for which one call has been failing. */
class Wait {
  totalMs = 0;
  /** The part that has ended in unlisted errors. An outage with a known cause does not count. */
  unlistedMs = 0;
  readonly #startedAt = performance.now();

  addFailure(error: unknown): void {
    const attemptMs = performance.now() - this.#startedAt - this.totalMs;
    this.totalMs += attemptMs;
    if (hasKind(error, 'unlisted')) {
      this.unlistedMs += attemptMs;
    }
  }
}

/**
 * Retries temporary database failures. Only the writer's failures count as an outage, because a
 * node refuses sends during one.
 */
export class OutageRetrier {
  /** The latest error of the current outage. Undefined if there is no outage. */
  outage: string | undefined;
  readonly #options: StorageOptions;
  /** The calls that have been failing long enough to count as an outage. */
  readonly #waiting = new Set<() => unknown>();
  /** Set when a stopping node has given up one call. All other calls then fail at once. */
  #givenUp: StorageError | undefined;

  constructor(options: StorageOptions) {
    this.#options = options;
  }

  /**
   * Retries `attempt` until it succeeds. Rejects with a StorageError if `mayPass` rejects an error,
   * or when the wait ends.
   */
  async run<T>(
    attempt: () => Promise<T>,
    { mayPass = isRetryableWhileOpen, isRead = false } = {},
  ): Promise<T> {
    const wait = new Wait();
    try {
      for (
        let backoffMs = 5;
        this.#givenUp === undefined;
        backoffMs = Math.min(2 * backoffMs, backoffMsMax)
      ) {
        try {
          return await attempt();
        } catch (error) {
          wait.addFailure(error);
          if (!mayPass(error) || wait.unlistedMs > unlistedWaitsMs) {
            throw toStorageError(error);
          }
          this.#endIfOverdue(error, wait.totalMs);
          if (wait.totalMs >= outageMs && !isRead) {
            this.#recordOutage(attempt, error);
          }
        }
        await sleep(backoffMs);
      }
      throw this.#givenUp;
    } finally {
      this.#waiting.delete(attempt);
      if (this.#waiting.size === 0) {
        this.outage = undefined;
      }
    }
  }

  #endIfOverdue(error: ServerError, waitedMs: number): void {
    const { waitsUntil } = this.#options;
    if (waitsUntil === undefined && waitedMs > commandWaitsMs) {
      const sentence = `the database did not come back within ${commandWaitsMs / 1000} s: ${error.message}`;
      throw new StorageError('unavailable', sentence, error);
    }
    if (waitsUntil?.aborted && waitedMs >= outageMs) {
      this.#givenUp ??= toStorageError(error);
      throw this.#givenUp;
    }
  }

  #recordOutage(attempt: () => unknown, { message }: ServerError): void {
    if (this.outage === undefined) {
      this.#options.onOutage?.(message);
    }
    this.outage = message;
    this.#waiting.add(attempt);
  }
}

/**
 * Whether this error is known to mean an outage for an open store. A missing database counts, so
 * that the store can check the copy that an operator puts in its place.
 */
export function isOutage(error: unknown): error is ServerError {
  return isRetryable(error) || hasKind(error, 'missing');
}

/** Whether an open store retries after this error. A failover may cause an unlisted one. */
export function isRetryableWhileOpen(error: unknown): error is ServerError {
  return isOutage(error) || hasKind(error, 'unlisted');
}
