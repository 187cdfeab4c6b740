import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

/** Swallows a full-disk error and rethrows all others. For writes that can be repeated later. */
export function ignoreFullDisk(error: unknown): void {
  if (!(error instanceof StorageError && error.code === 'full')) throw error;
}
