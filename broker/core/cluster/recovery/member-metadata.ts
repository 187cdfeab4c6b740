import type { VersionedRecord } from '../replica/partition-record.ts';
import { type ClusterRecord, firstTimeline, type Timeline } from './cluster-timeline.ts';

/**
 * A store's own copy of what the coordinator knows about its cluster. It shows when the coordinator
 * has lost data, and a recovery rebuilds the records from it. It is stored as JSON
 * (docs/internals/format.md).
 */
export interface MemberMetadata {
  /**
   * The URL of the coordinator at which the store last joined. Undefined if the store is no member
   * of a cluster.
   */
  readonly place: string | undefined;
  readonly cluster: ClusterRecord | undefined;
  readonly history: Timeline;
  /** The node name, storage id and boot sequence with which the store last joined. */
  readonly node: string;
  readonly storageId: string;
  readonly bootSequence: number;
  /**
   * The last value that the coordinator confirmed for this node's stamp
   * (docs/internals/replication.md, rule 33).
   */
  readonly stamp: number;
  /** The newest record of each partition that this node has seen. */
  readonly records: Readonly<Record<number, VersionedRecord>>;
  /**
   * Storage id → the boot sequence of its last registered process. It reveals an older copy of
   * another store.
   */
  readonly boots: Readonly<Record<string, number>>;
  /** The nodes that were absent and not drained. Those that hold no replica are in no record. */
  readonly missingNodes?: readonly string[];
  /** The partitions whose replica may be damaged or incomplete, and has not been replaced yet. */
  readonly doubtful: readonly number[];
  /** Whether the store is a backup that no node of a cluster has opened yet. */
  readonly isBackup: boolean;
  /**
   * When the backup was made, in ms since 1970. It is kept until the store's replicas are replaced
   * or chosen.
   */
  readonly backupAt?: number | undefined;
  /**
   * A random id of the store's content, made for its first report to a recovery. Joining a cluster
   * clears it.
   */
  readonly token: string | undefined;
}

/** The metadata of a store that has none. */
export const emptyMetadata: MemberMetadata = {
  place: undefined,
  cluster: undefined,
  history: firstTimeline,
  node: '',
  storageId: '',
  bootSequence: 0,
  stamp: 0,
  records: {},
  boots: {},
  doubtful: [],
  isBackup: false,
  token: undefined,
};

/**
 * Whether a store was restored or has failed, and still has only the replicas from then. The result
 * stays the same when its node registers under the new storage id.
 */
export function isRestored(store: {
  readonly storageId: string;
  readonly note: MemberMetadata;
  readonly copies: readonly { readonly partition: number; readonly end: number }[];
}): boolean {
  const { storageId, doubtful } = store.note;
  // A store of an older release has no metadata to compare with.
  if (storageId === '') {
    return false;
  }
  const held = store.copies.filter(({ end }) => end > 0);
  return (
    storageId !== store.storageId ||
    (held.length > 0 && held.every(({ partition }) => doubtful.includes(partition)))
  );
}

/** Returns the record with the highest epoch and version of each partition. */
export function newestRecords(
  sources: readonly Iterable<readonly [number | string, VersionedRecord]>[],
): Map<number, VersionedRecord> {
  const newest = new Map<number, VersionedRecord>();
  for (const [key, versioned] of sources.flatMap((source) => [...source])) {
    const known = newest.get(Number(key));
    if (known === undefined || isNewerRecord(versioned, known)) {
      newest.set(Number(key), versioned);
    }
  }
  return newest;
}

function isNewerRecord(one: VersionedRecord, other: VersionedRecord): boolean {
  return (one.record.leaderEpoch - other.record.leaderEpoch || one.version - other.version) > 0;
}
