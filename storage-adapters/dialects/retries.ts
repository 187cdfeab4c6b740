import { setTimeout as pause } from 'node:timers/promises';
import { StorageError } from '../storage-adapter.ts';
import type { StorageOptions } from './dialect.ts';
import { hasKind, isRetryable, type ServerError, storageError } from './server-errors.ts';

/** How long a `storage` command waits for the database: enough for a restart or a switch-over. */
const commandWaitsMs = 30_000;
/**
 * How long a call must fail to count as an outage. A deadlock or one reconnect takes less. A
 * stopping node waits no longer than this.
 */
const outageMs = 2_000;
const pauseMsMax = 500;

/**
 * Retries temporary database failures. Only the writer's failures count as an outage, because a
 * node refuses sends during one.
 */
export class Retries {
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
    { mayPass = mayPassWhileOpen, isRead = false } = {},
  ): Promise<T> {
    const startedAt = performance.now();
    try {
      for (
        let pauseMs = 5;
        this.#givenUp === undefined;
        pauseMs = Math.min(2 * pauseMs, pauseMsMax)
      ) {
        try {
          return await attempt();
        } catch (error) {
          if (!mayPass(error)) {
            throw storageError(error);
          }
          const waitedMs = performance.now() - startedAt;
          this.#endIfOverdue(error, waitedMs);
          if (waitedMs >= outageMs && !isRead) {
            this.#noteOutage(attempt, error);
          }
        }
        await pause(pauseMs);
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
      this.#givenUp ??= storageError(error);
      throw this.#givenUp;
    }
  }

  #noteOutage(attempt: () => unknown, { message }: ServerError): void {
    if (this.outage === undefined) {
      this.#options.onOutage?.(message);
    }
    this.outage = message;
    this.#waiting.add(attempt);
  }
}

/**
 * Whether an open store waits after this error. It also waits for a missing database, so that it
 * can check the copy that an operator puts in its place.
 */
export function mayPassWhileOpen(error: unknown): error is ServerError {
  return isRetryable(error) || hasKind(error, 'missing');
}
