import { catalogPartition, partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { PartitionState, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type {
  ReplicaContent,
  ReplicaReport,
} from '../../core/cluster/recovery/store-report-types.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { PartitionLog } from '../../core/log/partition-log.ts';
import { hostingPartitionsOf } from '../../core/routing/hosting-partitions.ts';
import { storedRows } from '../store/read-stored-log.ts';
import { ignoreDamage, logEndOf, type MemberStore } from './store-with-member-metadata.ts';

/** The number of a log's newest epochs whose first entry is compared between replicas. */
const checkedEpochs = 16;

/** Reads a whole replica, and describes it for a recovery. Its log must not be pruned meanwhile. */
export async function reportReplica(
  store: MemberStore,
  state: PartitionState,
): Promise<ReplicaReport> {
  const read = await readReplica(store.storage, state).catch(ignoreDamage);
  return {
    ...logEndOf(state),
    epochs: state.epochs.map((epoch) => ({ ...epoch, crc: read?.crcs.get(epoch.startOffset) })),
    committed: Math.max(store.committed(state), read?.checkpointed ?? 0),
    content: read?.content,
  };
}

/**
 * Checks every row, and applies every entry: if the replica wins, its uncommitted entries are
 * committed too.
 */
async function readReplica(storage: StorageAdapter, state: PartitionState) {
  const { partition, epochs } = state;
  const log = new PartitionLog(
    partition === catalogPartition ? new CatalogState() : new DataPartitionState(),
  );
  const checkpoint = await storage.loadCheckpoint(partition, 'newest');
  if (checkpoint !== undefined) {
    log.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
  }
  const starts = new Set(epochs.slice(-checkedEpochs).map(({ startOffset }) => startOffset));
  const crcs = new Map<number, number>();
  for await (const rows of storedRows(storage, state)) {
    for (const { offset, crc, bytes } of rows) {
      if (starts.has(offset)) {
        crcs.set(offset, crc);
      }
      if (offset === log.highWatermark) {
        log.replay(offset, bytes);
      }
    }
  }
  const { state: replayed, highWatermark } = log;
  if (highWatermark < state.end) {
    return undefined;
  }
  const content =
    replayed instanceof DataPartitionState
      ? contentOfPartition(replayed)
      : contentOfCatalog(replayed);
  return { crcs, content, checkpointed: checkpoint?.offset ?? 0 };
}

function contentOfCatalog(state: CatalogState): ReplicaContent {
  const count = state.cluster?.partitions ?? 0;
  const definitions = Array.from(state.definitions(), (record) => {
    const partitions =
      record.kind === 'schedule'
        ? [partitionOfQueue(record.queue, count)]
        : hostingPartitionsOf(record, (name) => state.topics.get(name), count);
    return { id: record.id, kind: record.kind, name: record.name, partitions };
  });
  const sessions = [...state.clients.values()]
    .filter(({ partitions }) => partitions.length > 0)
    .map(({ id, name, partitions }) => ({ id, kind: 'MQTT session', name, partitions }));
  return { definitions, sessions, catalogApplied: 0, catalogSeen: 0 };
}

function contentOfPartition({
  groups,
  topics,
  schedules,
  inboxes,
  catalogApplied,
}: DataPartitionState): ReplicaContent {
  const all = [
    ...Array.from(
      groups.values(),
      (one) => [one.isSubscription ? 'subscription' : 'queue', one.definition] as const,
    ),
    ...Array.from(topics.values(), ({ definition }) => ['topic', definition] as const),
    ...Array.from(schedules.byId.values(), ({ definition }) => ['schedule', definition] as const),
  ];
  let catalogSeen = catalogApplied;
  for (const [, { catalogOffset }] of all) {
    catalogSeen = Math.max(catalogSeen, catalogOffset);
  }
  for (const { version, epoch } of inboxes.bySession.values()) {
    catalogSeen = Math.max(catalogSeen, version, epoch);
  }
  return {
    definitions: all.map(([kind, { id, name }]) => ({ id, kind, name })),
    catalogApplied,
    catalogSeen,
  };
}
