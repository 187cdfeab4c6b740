import { writeSync } from 'node:fs';
import { emptySlice, retainedSummary, sampleBatch } from '../conformance/sample-rows.ts';
import { openStorage } from '../open-storage.ts';

// A program that prunes partition 1, makes one more write of the kind that its second argument
// names, and waits.
const adapter = openStorage(process.argv[2]!);
await adapter.open();
await adapter.append([1, 2].map((partition) => sampleBatch({ partition, from: 0, count: 10 })));
await adapter.beginInstall(3);
await adapter.saveCheckpointSlice(1, 5, [{ group: 1, state: Uint8Array.of(1) }], []);
await adapter.completeCheckpoint(1, 5, Uint8Array.of(1));
await adapter.prune(1, { ...emptySlice, rows: [0, 1, 2], floor: 5 });

const epochs = [{ leaderEpoch: 1, startOffset: 0 }];
const manifest = { floor: 4, end: 4, currentEpoch: 1, epochs, retained: retainedSummary([]) };
const writes: Record<string, () => unknown> = {
  nothing: () => {},
  append: () => adapter.append([sampleBatch({ partition: 2, from: 10 })]),
  epoch: () => adapter.append([sampleBatch({ partition: 2, from: 10, count: 0, leaderEpoch: 2 })]),
  truncate: () => adapter.truncate(2, 7),
  snapshot: () =>
    adapter.finishInstall(3, manifest, { offset: 4, header: Uint8Array.of(1), parts: [] }, []),
  removal: () => adapter.removePartition(2),
  storageId: () => adapter.renewStorageId(),
};
await writes[process.argv[3]!]!();
writeSync(1, 'written\n');
process.stdin.resume().on('end', () => process.exit());
