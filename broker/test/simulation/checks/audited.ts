import type { DataPartitionState } from '../../../core/groups/data-partition-state.ts';
import type { ClientCalls } from '../client-calls.ts';
import type { NaiveCatalog } from '../models/naive-catalog.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import type { Profile } from '../profile.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { World } from '../world.ts';
import type { CommittedHistory } from './committed-history.ts';
import type { Ledger } from './ledger.ts';

/** The view of an idle simulation that audits use. */
export interface Audited {
  readonly world: World;
  readonly ledger: Ledger;
  readonly models: ReadonlyMap<number, NaivePartition>;
  readonly catalog: NaiveCatalog;
  readonly time: { readonly now: number };
  /** Partition → first offset of the history that is known to survive snapshots. */
  readonly movedAt: ReadonlyMap<number, number>;
  /** Returns the state of the partition's leader. */
  stateOf(partition: number): DataPartitionState | undefined;
  /** Advances time until `isDone` returns true. Reports `stuck` after a timeout. */
  pass(what: string | (() => string), isDone: () => boolean): Promise<void>;
  /** Advances time until `promise` settles. Returns undefined after a rejection or a timeout. */
  wait<T>(what: string, promise: Promise<T>): Promise<T | undefined>;
}

/** The view of a simulation for audits that also inspect nodes and disks. */
export interface AuditedCluster extends Audited {
  readonly profile: Profile;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly history: CommittedHistory;
  readonly clientCalls: ClientCalls;
  isReplica(node: string, partition: number): boolean;
  count(fault: string): void;
}
