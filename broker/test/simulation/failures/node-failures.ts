import { StorageError } from '../../../../storage-adapters/storage-adapter.ts';
import { ReplicaTrouble } from '../../../runtime/store/classify-store-errors.ts';
import type { SimulatedDisk } from '../simulated-disk.ts';

export function causeOf(error: Error): string {
  if (error instanceof ReplicaTrouble) {
    return error.kind;
  }
  return error instanceof StorageError ? error.code : error.message;
}

/** Whether an injected disk fault explains the error. */
export function isExplained(error: Error, disk: SimulatedDisk): boolean {
  if (error instanceof ReplicaTrouble) {
    return error.kind === 'rotateStorage' && disk.hasLost;
  }
  if (!(error instanceof StorageError)) {
    return false;
  }
  return error.code === 'failed' || (error.code === 'corrupt' && disk.isDamaged);
}
