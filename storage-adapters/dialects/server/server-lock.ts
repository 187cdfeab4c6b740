import { setTimeout as sleep } from 'node:timers/promises';
import { StorageError } from '../../storage-adapter.ts';
import { standbyPollMs } from '../dialect.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { isRetryable, ServerError, toStorageError } from './server-errors.ts';

/**
 * How long a starting node tries to take the lock. The server keeps a killed process's session and
 * lock for a moment.
 */
const startWaitsMs = 3_000;
const startRetryDelayMs = 50;
/**
 * How long a standby leaves the lock alone after an outage. Only the holder knows which writes the
 * database had confirmed, so it must check the database first.
 */
const holderReturnsMs = 20_000;

/** The lock that keeps other nodes out of a database. It ends with the session that took it. */
export class ServerLock {
  readonly #server: DatabaseServer;
  /** The last session with which this process may have taken the lock. */
  #session: number | undefined;

  constructor(server: DatabaseServer) {
    this.#server = server;
  }

  /** Takes the lock for a store that is being opened. Rejects with `in_use`. */
  async take(connection: ServerConnection): Promise<void> {
    const giveUpAt = performance.now() + startWaitsMs;
    while (!(await this.#tryToTake(connection))) {
      if (performance.now() > giveUpAt) {
        throw new StorageError(
          'in_use',
          `${this.#server.location} is in use by another node; stop that node first`,
        );
      }
      await sleep(startRetryDelayMs);
    }
  }

  /** Takes the lock again after a broken connection. Rejects with a `temporary` ServerError. */
  async retake(connection: ServerConnection): Promise<void> {
    if (!(await this.#tryToTake(connection))) {
      throw new ServerError('temporary', `${this.#server.location} is locked by another session`);
    }
  }

  /**
   * Waits, as a standby, until the lock is free. It neither takes the lock nor ends a session.
   * `check` rejects for a database that the node could not use.
   *
   * If the holder crashes in a commit that waits for a database replica, its lock stays until that
   * replica responds.
   */
  async waitUntilFree(
    check: (connection: ServerConnection) => Promise<void>,
    onWaiting: (reason: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    for (let leftToHolderMs = 0; ; leftToHolderMs = holderReturnsMs) {
      let connection: ServerConnection | undefined;
      try {
        connection = await this.#server.connect(check);
        return await this.#watch(connection, leftToHolderMs, onWaiting, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!isRetryable(error)) {
          throw toStorageError(error);
        }
        onWaiting(error.message);
      } finally {
        await connection?.close();
      }
      await sleep(standbyPollMs, undefined, { signal });
    }
  }

  /** Watches the lock until it is free. Rejects when an outage begins. */
  async #watch(
    connection: ServerConnection,
    leftToHolderMs: number,
    onWaiting: (reason: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { location } = this.#server;
    const leftUntil = performance.now() + leftToHolderMs;
    for (;;) {
      // A read-only server is an outage too: the holder drops its session then.
      await this.#server.requirePrimary(connection);
      const holder = await this.#server.readLockHolder(connection);
      if (holder !== undefined) {
        onWaiting(`${location} is in use by another node`);
      } else if (performance.now() < leftUntil) {
        onWaiting(
          `${location} was unavailable, and its node has ${holderReturnsMs / 1000} s to return`,
        );
      } else {
        return;
      }
      await sleep(standbyPollMs, undefined, { signal });
    }
  }

  async #tryToTake(connection: ServerConnection): Promise<boolean> {
    const holder = await this.#server.readLockHolder(connection);
    if (holder === undefined) {
      this.#session = connection.session;
      return this.#server.takeLock(connection);
    }

    // The server may not have noticed that the last connection of this process broke.
    if (holder === this.#session) {
      await this.#server.endSession(connection, holder);
    }
    return false;
  }
}
