import type { LeaderEpochStart } from '../../log/epoch-starts.ts';
import type { MemberMetadata } from './member-metadata.ts';
import type { StoredLogEnd } from './store-admission.ts';

/** A node's description of its store, for a recovery. */
export interface StoreReport {
  readonly node: string;
  readonly storageId: string;
  readonly note: MemberMetadata;
  /** The cluster that the store belongs to. Undefined for an empty store. */
  readonly cluster: { readonly id: string; readonly partitions: number } | undefined;
  readonly copies: readonly ReplicaReport[];
}

/** A store's replica of one partition. */
export interface ReplicaReport extends StoredLogEnd {
  readonly epochs: readonly ReportedEpoch[];
  /** The entries below this offset are known to be committed. */
  readonly committed: number;
  /** Undefined if the replica is damaged. */
  readonly content: ReplicaContent | undefined;
}

export interface ReportedEpoch extends LeaderEpochStart {
  /**
   * The checksum of the epoch's first entry, which tells two epochs with one number apart. Only the
   * newest have it.
   */
  readonly crc?: number | undefined;
}

/** The result of applying all entries of a replica. */
export interface ReplicaContent {
  readonly definitions: readonly ReportedDefinition[];
  /** In the catalog: the MQTT sessions that queue messages. */
  readonly sessions?: readonly ReportedDefinition[];
  /** In a data partition: the catalog offset up to which its definitions are complete. */
  readonly catalogApplied: number;
  /** In a data partition: the highest catalog offset that its state refers to. */
  readonly catalogSeen: number;
}

/** A queue, topic, subscription, schedule or MQTT session. */
export interface ReportedDefinition {
  readonly id: number;
  readonly kind: string;
  readonly name: string;
  /** In the catalog: the partitions that host it. */
  readonly partitions?: readonly number[];
}
