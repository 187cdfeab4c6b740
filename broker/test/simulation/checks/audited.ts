import type { GroupFold } from '../../../core/group/group-fold.ts';
import type { ClientCalls } from '../client-calls.ts';
import type { Ledger } from '../ledger.ts';
import type { NaiveCatalog } from '../naive-catalog.ts';
import type { NaivePartition } from '../naive-partition.ts';
import type { Profile } from '../profile.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { World } from '../world.ts';
import type { CommittedHistory } from './committed-history.ts';

/** A simulation at rest, one node or several, for those who look at everything that is in it. */
export interface Audited {
  readonly world: World;
  readonly ledger: Ledger;
  readonly models: ReadonlyMap<number, NaivePartition>;
  readonly catalog: NaiveCatalog;
  readonly time: { readonly now: number };
  /** Partition → where the history begins that a snapshot brought along. */
  readonly movedAt: ReadonlyMap<number, number>;
  /** What whoever leads a partition knows of its groups. */
  foldOf(partition: number): GroupFold | undefined;
  /** Lets time pass until `isDone`; reports `stuck` when it never is. */
  pass(what: string | (() => string), isDone: () => boolean): Promise<void>;
  /** Lets time pass until `promise` is settled; its value, or undefined when that never happened. */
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
