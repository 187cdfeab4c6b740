import type { ReadOperation, ReadResult } from '../queries/read-operation.ts';
import type { WriteOperation } from '../queries/store-writer.ts';
import type { StorageAdapter, StorageIdentity, StorageStats } from '../storage-adapter.ts';

/**
 * Connects to one kind of database, locks it and runs the statements from `queries/` on it. The
 * dialect also converts errors to StorageErrors: only it knows which errors roll a transaction back
 * and which leave its outcome unknown.
 */
export interface Dialect extends Pick<StorageAdapter, 'outage' | 'waitForLock' | 'forgetLoss'> {
  readonly supports: Omit<StorageAdapter['supports'], 'durable'>;
  /**
   * Memory into which one append at a time may be packed. The dialect no longer reads it once the
   * write has ended.
   */
  readonly appendBuffer?: SharedArrayBuffer;
  /**
   * Locks the database, checks durability, migrates, records this start and drops work that a crash
   * interrupted.
   */
  open(): Promise<StorageIdentity>;
  /** Waits for running calls, then closes the database and releases its exclusive lock. */
  close(): Promise<void>;
  /**
   * Runs one transaction, which is durable when it resolves, as far as `StorageAdapter` asks for
   * that. Calls commit in call order. The buffers in `transfer` may be detached. Resolves to the
   * rest of the operation if that needs another transaction.
   */
  write(
    operation: WriteOperation,
    transfer: readonly ArrayBuffer[],
  ): Promise<WriteOperation | undefined>;
  /** Runs a read that sees all writes completed before the call. */
  read(operation: ReadOperation): Promise<ReadResult>;
  stats(): Promise<StorageStats>;
}

export interface StorageOptions {
  /**
   * Accepts a database server whose settings may lose confirmed writes. `stats` then reports them.
   */
  readonly acceptWeakDurability?: boolean;
  /** Fails with `invalid` instead of creating a new store. */
  readonly mustExist?: boolean;
  /**
   * Changes nothing in the store, not even its count of starts. Writes fail. Plugins' stores ignore
   * this.
   */
  readonly readOnly?: boolean;
  /**
   * Makes calls wait for a database server without a limit, until this signal aborts. Without it,
   * they wait for 30 s.
   */
  readonly waitsUntil?: AbortSignal;
  /** Makes `open` wait for a database server too, instead of failing at once. */
  readonly waitsAtStart?: boolean;
  /** Called once at the start of each outage of the database server. */
  readonly onOutage?: (reason: string) => void;
  /** Called by `open` if the database server has a binary log. `notice` says what it keeps. */
  readonly onBinaryLog?: (notice: string) => void;
}

/** The interval at which a standby polls the store's lock. */
export const standbyPollMs = 250;
