import { randomUUID } from 'node:crypto';
import { HighChurnMap } from '../proto/shared/high-churn-map.ts';
import type { Dialect } from './dialects/dialect.ts';
import { packBatches } from './log-segment.ts';
import {
  checkAscending,
  checkBatch,
  checkInteger,
  checkLimit,
  checkManifest,
  checkPartition,
  checkRange,
  invalid,
} from './partition-rules.ts';
import type { ReadKind, ReadOperation, ReadResult } from './queries/read-operation.ts';
import type { WriteOperation } from './queries/store-writer.ts';
import {
  type AppendBatch,
  type Checkpoint,
  type CheckpointPart,
  type IndexBlock,
  type LogRow,
  type PartitionState,
  type PruneSlice,
  type ReadLimit,
  type SnapshotManifest,
  type StorageAdapter,
  StorageError,
  type StorageErrorCode,
  type StorageIdentity,
  type StorageStats,
} from './storage-adapter.ts';

/**
 * The adapter's life cycle: closed → opening → open → closing → closed. Only `open` accepts calls.
 * After a call ends in `failed`, or a write finds corruption, the contents are unknown and all
 * calls fail until it is closed.
 */
type Phase = 'closed' | 'opening' | 'open' | 'closing';

const fatalForWrites = ['failed', 'unavailable', 'doubtful', 'corrupt'] as const;
/**
 * The read errors that make the whole store unusable. Corruption is not one: other rows may still
 * be readable.
 */
const fatalForReads = ['failed', 'unavailable', 'doubtful'] as const;

/**
 * A store in an SQL database. Knex builds its `statements/`, the `queries/` combine them, and the
 * dialect runs them.
 */
export class KnexStorageAdapter implements StorageAdapter {
  readonly supports: StorageAdapter['supports'];
  readonly #dialect: Dialect;
  /**
   * Memory that appends share with the dialect's thread. A new buffer for each append would keep
   * the garbage collectors of both threads busy. Undefined while an append uses it.
   */
  #appendBuffer: SharedArrayBuffer | undefined;
  #phase: Phase = 'closed';
  #transition: Promise<unknown> = Promise.resolve();
  #failure: StorageError | undefined;
  readonly #calls = new HighChurnMap<object, Promise<unknown>>();

  constructor(dialect: Dialect) {
    this.#dialect = dialect;
    this.#appendBuffer = dialect.appendBuffer;
    this.supports = { durable: true, ...dialect.supports };
  }

  get outage(): string | undefined {
    return this.#dialect.outage;
  }

  async waitForLock(onWaiting: (reason: string) => void, signal: AbortSignal): Promise<void> {
    await this.#dialect.waitForLock?.(onWaiting, signal);
  }

  async open(): Promise<StorageIdentity> {
    if (this.#phase !== 'closed') {
      throw invalid('the store is already open');
    }

    this.#phase = 'opening';
    this.#failure = undefined;
    const opening = this.#dialect.open();
    this.#transition = opening.catch(() => {});

    try {
      const identity = await opening;
      this.#phase = 'open';
      return identity;
    } catch (error) {
      this.#phase = 'closed';
      throw error;
    }
  }

  async close(): Promise<void> {
    if (this.#phase === 'opening') {
      await this.#transition;
    }
    if (this.#phase === 'open') {
      this.#phase = 'closing';
      this.#transition = Promise.allSettled(this.#calls.values()).then(async () => {
        await this.#dialect.close();
        this.#phase = 'closed';
      });
    }
    await this.#transition;
  }

  async renewStorageId(): Promise<string> {
    const storageId = randomUUID();
    await this.#write({ kind: 'renewStorageId', storageId });
    return storageId;
  }

  async forgetOlderBoots(): Promise<void> {
    await this.#write({ kind: 'forgetOlderBoots' });
  }

  async forgetLoss(): Promise<void> {
    await this.#call(async () => this.#dialect.forgetLoss?.(), fatalForWrites);
  }

  async readState(partition: number): Promise<PartitionState | undefined> {
    checkPartition(partition);
    return this.#read({ kind: 'state', partition });
  }

  async append(batches: readonly AppendBatch[]): Promise<void> {
    for (const batch of batches) {
      checkBatch(batch);
    }

    const appendBuffer = this.#appendBuffer;
    const packed = packBatches(batches, appendBuffer);
    // Shared memory needs no transfer to the dialect's thread.
    const { buffer } = packed.bytes;
    const transfer = buffer instanceof ArrayBuffer ? [buffer] : [];

    this.#appendBuffer = undefined;
    try {
      await this.#write({ kind: 'append', packed }, transfer);
    } finally {
      this.#appendBuffer ??= appendBuffer;
    }
  }

  async truncate(partition: number, end: number): Promise<void> {
    await this.#write({ kind: 'truncate', partition, end });
  }

  async read(partition: number, from: number, until: number, limit: ReadLimit): Promise<LogRow[]> {
    checkRange(from, until);
    checkLimit(limit);
    return this.#read({ kind: 'range', partition, from, until, limit });
  }

  async readOffsets(
    partition: number,
    offsets: readonly number[],
    limit: ReadLimit,
  ): Promise<LogRow[]> {
    checkAscending(offsets);
    checkLimit(limit);
    return this.#read({ kind: 'offsets', partition, offsets, limit });
  }

  async readStreams(
    partition: number,
    from: number,
    until: number,
    rows: number,
  ): Promise<ReadResult<'streams'>> {
    checkRange(from, until);
    checkLimit({ rows, bytes: 0 });
    return this.#read({ kind: 'streams', partition, from, until, rows });
  }

  async saveCheckpointSlice(
    partition: number,
    offset: number,
    parts: readonly CheckpointPart[],
    blocks: readonly IndexBlock[],
  ): Promise<void> {
    await this.#write({ kind: 'saveCheckpointSlice', partition, offset, parts, blocks });
  }

  async completeCheckpoint(partition: number, offset: number, header: Uint8Array): Promise<void> {
    await this.#write({ kind: 'completeCheckpoint', partition, offset, header });
  }

  async loadCheckpoint(
    partition: number,
    which: 'newest' | 'previous',
  ): Promise<Checkpoint | undefined> {
    return this.#read({ kind: 'checkpoint', partition, which });
  }

  async readBlocks(
    partition: number,
    group: number,
    lane: number,
    from: number,
    limit: number,
  ): Promise<IndexBlock[]> {
    checkInteger('from', from);
    checkLimit({ rows: limit, bytes: 0 });
    return this.#read({ kind: 'blocks', partition, group, lane, from, limit });
  }

  async prune(partition: number, slice: PruneSlice): Promise<void> {
    await this.#write({ kind: 'prune', partition, slice });
  }

  async readRetained(partition: number, from: number, limit: ReadLimit): Promise<LogRow[]> {
    checkInteger('from', from);
    checkLimit(limit);
    return this.#read({ kind: 'retained', partition, from, limit });
  }

  async beginInstall(partition: number): Promise<void> {
    await this.#write({ kind: 'beginInstall', partition });
  }

  async installRows(partition: number, rows: readonly LogRow[]): Promise<void> {
    await this.#write({ kind: 'installRows', partition, rows });
  }

  async finishInstall(
    partition: number,
    manifest: SnapshotManifest,
    checkpoint: Checkpoint,
    blocks: readonly IndexBlock[],
  ): Promise<void> {
    checkPartition(partition);
    checkManifest(manifest, checkpoint);

    const { floor, end } = manifest;
    // This scan is long, so a reader does it. The writer only compares the result.
    const [retained, complete] = await Promise.all([
      this.#read({ kind: 'summary', partition, from: 0, until: floor }),
      this.#read({ kind: 'summary', partition, from: floor, until: end }),
    ]);

    const found = { retained, complete: complete.rows };
    await this.#write({ kind: 'finishInstall', partition, manifest, checkpoint, blocks, found });
  }

  async removePartition(partition: number): Promise<void> {
    await this.#write({ kind: 'removePartition', partition });
  }

  async stats(): Promise<StorageStats> {
    return this.#call(() => this.#dialect.stats());
  }

  #read<Kind extends ReadKind>(
    operation: ReadOperation & { kind: Kind },
  ): Promise<ReadResult<Kind>> {
    return this.#call(
      () => this.#dialect.read(operation) as Promise<ReadResult<Kind>>,
      fatalForReads,
    );
  }

  /**
   * Runs a store write. A long one takes several transactions, and other writes may run between
   * them. The buffers in `transfer` may be moved to a worker thread.
   */
  #write(operation: WriteOperation, transfer: readonly ArrayBuffer[] = []): Promise<void> {
    if ('partition' in operation) {
      checkPartition(operation.partition);
    }

    return this.#call(async () => {
      let rest = await this.#dialect.write(operation, transfer);
      while (rest !== undefined) {
        rest = await this.#dialect.write(rest, []);
      }
    }, fatalForWrites);
  }

  /** Runs a call on the open store. After an error with a `fatal` code, all later calls fail. */
  async #call<Result>(
    action: () => Promise<Result>,
    fatal: readonly StorageErrorCode[] = [],
  ): Promise<Result> {
    if (this.#phase !== 'open') {
      throw new StorageError('closed', 'the store is not open');
    }
    if (this.#failure !== undefined) {
      const code = this.#failure.code === 'unavailable' ? 'unavailable' : 'failed';
      throw new StorageError(code, this.#failure.message, this.#failure);
    }

    const call = action();
    this.#calls.set(call, call);
    try {
      return await call;
    } catch (error) {
      if (error instanceof StorageError && fatal.includes(error.code)) {
        this.#failure ??= error;
      }
      throw error;
    } finally {
      this.#calls.delete(call);
    }
  }
}
