import { setTimeout as pause } from 'node:timers/promises';
import { StorageError } from '../storage-adapter.ts';
import { ServerTrouble } from './database-server.ts';

/**
 * How long the node waits for its database: enough for a restart or a planned switch-over. Then the node stops. In a cluster
 * other nodes take over, and a single node is restarted by its supervisor.
 */
const patienceMs = 30_000;
const pauseMsMax = 500;
/** Shorter failures, such as a deadlock or one broken connection, are not reported. */
const awayMs = 500;

/** Retries failures that may pass. All sessions of a store share one instance, so each outage is reported once. */
export class Patience {
  readonly #place: string;
  readonly #onOutage: (reason: string) => void;
  /** Attempts that have been failing for longer than `awayMs`. */
  readonly #waiting = new Set<() => unknown>();

  /** `onOutage` is called once when an outage begins. */
  constructor(place: string, onOutage: (reason: string) => void = () => {}) {
    this.#place = place;
    this.#onOutage = onOutage;
  }

  /** Retries `attempt` until it succeeds or the time is up. Then rejects with a StorageError for the last failure. */
  async run<T>(attempt: () => Promise<T>): Promise<T> {
    let failingSince: number | undefined;
    try {
      for (let pauseMs = 5; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
        try {
          return await attempt();
        } catch (error) {
          if (!isPassing(error)) throw storageError(error);
          failingSince ??= performance.now();
          this.#judge(attempt, error, performance.now() - failingSince);
        }
        await pause(pauseMs);
      }
    } finally {
      this.#waiting.delete(attempt);
    }
  }

  #judge(attempt: () => unknown, error: ServerTrouble, failedMs: number): void {
    const { message } = error;
    if (failedMs > patienceMs) {
      const sentence = `${this.#place} did not come back within ${patienceMs / 1000} s: ${message}`;
      throw new StorageError('failed', sentence, error);
    }
    if (failedMs < awayMs || this.#waiting.has(attempt)) return;
    if (this.#waiting.size === 0) this.#onOutage(message);
    this.#waiting.add(attempt);
  }
}

function isPassing(error: unknown): error is ServerTrouble {
  return error instanceof ServerTrouble && (error.kind === 'lost' || error.kind === 'passing');
}

export function storageError(error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  const isFull = error instanceof ServerTrouble && error.kind === 'full';
  return new StorageError(isFull ? 'full' : 'failed', error instanceof Error ? error.message : String(error), error);
}
