import { setTimeout as sleep } from 'node:timers/promises';
import { SqliteDialect } from '../../../../storage-adapters/dialects/sqlite-dialect.ts';
import { KnexStorageAdapter } from '../../../../storage-adapters/knex-storage-adapter.ts';
import type { AppendBatch } from '../../../../storage-adapters/storage-adapter.ts';

/**
 * A SQLite store that delays each append. A kill can then expose a node that responds before the
 * commit. On a fast disk the commit would finish before the response leaves the process.
 */
export class SlowCommits extends KnexStorageAdapter {
  readonly #delayMs: number;
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string, delayMs: number) {
    super(new SqliteDialect(path));
    this.#delayMs = delayMs;
  }

  /** Appends are queued, so they commit in call order. */
  override append(batches: readonly AppendBatch[]): Promise<void> {
    const appended = this.#last.then(() => sleep(this.#delayMs)).then(() => super.append(batches));
    this.#last = appended.catch(() => undefined);
    return appended;
  }
}
