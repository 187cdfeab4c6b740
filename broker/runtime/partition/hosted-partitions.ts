import { catalogPartition } from '../../../proto/partition-hash.ts';
import type { PartitionState } from '../../../storage-adapters/storage-adapter.ts';
import { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import { CatalogPartition } from '../../core/catalog/catalog-partition.ts';
import { GroupFold } from '../../core/group/group-fold.ts';
import type { Fold } from '../../core/log/fold.ts';
import { PartitionLog, type StoredLog } from '../../core/log/partition-log.ts';
import type { PartitionInput } from '../../core/partition/partition-input.ts';
import { QueuePartition } from '../../core/partition/queue-partition.ts';
import type { ReplicaInput } from '../../core/replica/replica-input.ts';
import type { ReplicaIdentity } from '../../core/replica/replica-machine.ts';
import type { Maintenance } from '../store/maintenance.ts';
import type { CatalogRunner, QueueRunner } from './partition-runner.ts';
import { PartitionRunner } from './partition-runner.ts';
import type { RunnerTools } from './runner-types.ts';

/** The runners of this node's partitions. Every node hosts the catalog. */
export class HostedPartitions {
  readonly catalog: CatalogRunner;
  /** The data partitions, in ascending order. */
  readonly data: QueueRunner[] = [];
  /** The counters of every leader's machine that this node has had. They are kept so that metrics never go down. */
  readonly totals: QueuePartition['totals'][] = [];
  readonly #runners = new Map<number, CatalogRunner | QueueRunner>();
  readonly #tools: RunnerTools;
  readonly #maintenance: Maintenance;

  constructor(tools: RunnerTools, maintenance: Maintenance) {
    this.#tools = tools;
    this.#maintenance = maintenance;
    const factory = {
      newLog: (stored: StoredLog) => this.#newLog(new CatalogFold(), stored),
      newMachine: (log: PartitionLog<CatalogFold>) => new CatalogPartition(log),
    };
    this.catalog = new PartitionRunner(catalogPartition, factory, tools);
  }

  get all(): readonly (CatalogRunner | QueueRunner)[] {
    return [this.catalog, ...this.data];
  }

  runnerOf(partition: number): CatalogRunner | QueueRunner | undefined {
    return this.#runners.get(partition);
  }

  dataRunner(partition: number): QueueRunner | undefined {
    return partition === catalogPartition ? undefined : (this.#runners.get(partition) as QueueRunner | undefined);
  }

  /** Recovers a partition from the store. Replication begins when its runner gets the partition's record. */
  async host(partition: number, identity: ReplicaIdentity, state: PartitionState | undefined): Promise<void> {
    if (this.#runners.has(partition)) return;
    const runner = partition === catalogPartition ? this.catalog : this.#dataRunner(partition);
    this.#runners.set(partition, runner);
    await runner.recover(state, identity);
    this.#maintenance.add(runner, runner.log.highWatermark);
    if (partition === catalogPartition) return;
    this.data.push(runner as QueueRunner);
    this.data.sort((a, b) => a.partition - b.partition);
  }

  tell(input: ReplicaInput): void {
    for (const runner of this.all) runner.tellReplica(input);
  }

  tick(now: number): void {
    for (const runner of this.all) runner.tick(now);
  }

  #dataRunner(partition: number): QueueRunner {
    const factory = {
      newLog: (stored: StoredLog) => this.#newLog(new GroupFold(), stored),
      newMachine: (log: PartitionLog<GroupFold>) => {
        const machine = new QueuePartition(log);
        this.totals.push(machine.totals);
        return machine;
      },
      firstInputs: (): readonly PartitionInput[] => this.#tools.feeds.watched(),
    };
    return new PartitionRunner(partition, factory, this.#tools);
  }

  #newLog<F extends Fold>(fold: F, stored: StoredLog): PartitionLog<F> {
    const log = new PartitionLog(fold, stored);
    this.#maintenance.prepare(log, stored.floor);
    return log;
  }
}
