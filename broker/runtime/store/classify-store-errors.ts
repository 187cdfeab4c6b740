import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

/**
 * The error with which a replica stops its node: its store has lost entries, or contradicts the
 * cluster.
 */
export class ReplicaTrouble extends Error {
  override readonly name = 'ReplicaTrouble';
  readonly kind: 'rotateStorage' | 'quarantine';

  constructor(kind: 'rotateStorage' | 'quarantine', partition: number, reason: string) {
    super(`Partition ${partition}: ${reason}.`);
    this.kind = kind;
  }
}

/**
 * Whether the store may have lost entries that it acknowledged (docs/internals/replication.md,
 * rules 22 to 24).
 */
export function isLossOfStore(error: unknown): error is StorageError | ReplicaTrouble {
  if (error instanceof ReplicaTrouble) {
    return error.kind === 'rotateStorage';
  }
  return error instanceof StorageError && ['failed', 'doubtful', 'corrupt'].includes(error.code);
}

/** Whether a store cannot be used, although it has lost nothing. */
export function isUnavailable(error: unknown): error is StorageError {
  return error instanceof StorageError && error.code === 'unavailable';
}

/** Swallows the error of an unavailable store, for writes that a stopping node can do without. */
export function ignoreUnavailable(error: unknown): void {
  if (!isUnavailable(error)) {
    throw error;
  }
}
