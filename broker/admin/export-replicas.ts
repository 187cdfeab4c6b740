import { existsSync, renameSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import { syncDirectory } from '../../storage-adapters/dialects/sqlite-connection.ts';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import { type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { copyPartition } from './copy-store.ts';

/**
 * Copies the catalog and some partitions of an open store into a new SQLite file in the directory
 * `data`, and returns its path. A single node can start on that file. It appears only when it is
 * complete and synced.
 */
export async function exportReplicas(
  source: StorageAdapter,
  partitions: readonly number[],
  data: string,
  now: Date,
): Promise<string> {
  const file = resolve(data, `old-copies-${now.toISOString().replace(/[-:]|\.\d+/g, '')}.db`);
  if (existsSync(file)) {
    throw new StorageError('invalid', `There is a file at ${file} already.`);
  }
  const draft = resolve(data, 'old-copies.unfinished');
  const removeDraft = () => {
    for (const part of ['', '-wal', '-shm', '.lock']) {
      rmSync(`${draft}${part}`, { force: true });
    }
  };
  removeDraft(); // A killed node may have left one.
  try {
    await writeReplicas(source, [catalogPartition, ...partitions], draft);
    // SQLite keeps its log beside the file if it could not merge it, as on a full disk.
    if (existsSync(`${draft}-wal`)) {
      throw new StorageError('full', `${draft} could not be completed.`);
    }
    renameSync(draft, file);
    syncDirectory(data);
  } finally {
    removeDraft();
  }
  return file;
}

async function writeReplicas(
  source: StorageAdapter,
  partitions: readonly number[],
  path: string,
): Promise<void> {
  const target = openStorage(`sqlite:${path}`);
  await target.open();
  try {
    for (const partition of partitions) {
      const state = await source.readState(partition);
      if (state !== undefined) {
        await copyPartition(source, target, state);
      }
    }
  } finally {
    await target.close();
  }
}
