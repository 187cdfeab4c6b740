import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { LogRow } from '../../../storage-adapters/storage-adapter.ts';
import { recoveryEpochAbove } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { RuntimeRig } from './with-runtime.ts';

/** The rows of each partition's log, by partition. */
export type LogBackup = readonly (readonly LogRow[])[];

/** Copies the logs of a runtime that has pruned nothing. */
export function backUp({ storage, runtime }: RuntimeRig): Promise<LogBackup> {
  const all = { rows: 1_000_000, bytes: 2 ** 30 };
  const read = (_: unknown, partition: number) =>
    storage.read(partition, 0, Number.MAX_SAFE_INTEGER, all);
  return Promise.all(Array.from({ length: runtime.cluster.partitions + 1 }, read));
}

/**
 * Builds a store from a backup. Its epochs jump as in a recovery, unless it stands for an unnoticed
 * old disk image.
 */
export async function restore(
  backup: LogBackup,
  how: 'recovered' | 'unnoticed',
): Promise<MemoryStorageAdapter> {
  const storage = new MemoryStorageAdapter();
  await storage.open();
  for (const [partition, rows] of backup.entries()) {
    for (const { offset: baseOffset, leaderEpoch, stream, bytes, crc } of rows) {
      const content = { streams: [stream], entries: [bytes], crcs: [crc] };
      await storage.append([{ partition, baseOffset, leaderEpoch, ...content }]);
    }
    if (how === 'unnoticed') {
      continue;
    }
    const leaderEpoch = recoveryEpochAbove(rows.at(-1)!.leaderEpoch);
    await storage.append([
      { partition, baseOffset: rows.length, leaderEpoch, streams: [], entries: [], crcs: [] },
    ]);
  }
  await storage.close();
  return storage;
}
