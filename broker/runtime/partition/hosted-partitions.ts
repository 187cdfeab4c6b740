import { createHmac, randomInt } from 'node:crypto';
import { isLowOnSpace, limits } from '../../../proto/limits.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { ReplicaCatchUp } from '../../../proto/shared/replica-catch-up.ts';
import type { PartitionState } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { CatalogLeader } from '../../core/catalog/catalog-leader.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { ShrinkScope } from '../../core/cluster/connectivity/link-monitor.ts';
import type { ReplicaInput } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { ReplicaIdentity } from '../../core/cluster/replica/replica-machine.ts';
import { forSlowResponses } from '../../core/cluster/replica/replica-settings.ts';
import { senderRuleFor } from '../../core/dedup/sender-tables.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { PartitionLog, type StoredLog } from '../../core/log/partition-log.ts';
import type { StateMachine } from '../../core/log/state-machine.ts';
import type { PartitionInput } from '../../core/partition/input-and-effect-types.ts';
import { PartitionLeader } from '../../core/partition/partition-leader.ts';
import { ChartedPartitionState } from '../charts/partition-charts.ts';
import type { PeerNetwork } from '../membership/peer-network-types.ts';
import type { DiskSpaceMonitor } from '../store/disk-space-monitor.ts';
import type { Maintenance } from '../store/maintenance.ts';
import { ReadAhead } from '../store/read-ahead.ts';
import { type InstalledLog, receiveSnapshot } from '../store/receive-snapshot.ts';
import { RowCache } from '../store/row-cache.ts';
import type { SnapshotChunk } from '../store/snapshot.ts';
import { afterOn } from '../time/clock.ts';
import { FollowerReadThrottle } from './follower-read-throttle.ts';
import { type CatalogRunner, PartitionRunner, type QueueRunner } from './partition-runner.ts';
import type { RunnerDependencies } from './partition-runner-interfaces.ts';
import { sendSnapshot } from './send-snapshot.ts';

/** Draws a term nonce of 48 bits. Every number in this range takes seven bytes. */
const drawTermNonce = () => randomInt(2 ** 42, 2 ** 48);

interface HostOptions
  extends Omit<
    RunnerDependencies,
    'cache' | 'readAhead' | 'followerReadThrottle' | 'send' | 'install'
  > {
  readonly maintenance: Maintenance;
  readonly space: DiskSpaceMonitor;
  readonly network: PeerNetwork | undefined;
  readonly rowCacheBytes: number | undefined;
}

const rowCacheBytesDefault = 16 * 1024 * 1024;
const readAheadBytesMax = 4 * 1024 * 1024;

/**
 * The partition replicas on this node, with the caches that they share. Every node hosts the
 * catalog.
 */
export class HostedPartitions {
  readonly catalog: CatalogRunner;
  /** The data partitions, in ascending order. */
  readonly data: QueueRunner[] = [];
  /**
   * Message counters, one set for each term as a partition's leader. Old sets are kept so that
   * metrics never go down.
   */
  readonly totals: PartitionLeader['totals'][] = [];
  /** The number of replicas that were closed since the start, and their deliveries. */
  readonly closed = { replicas: 0, delivered: 0, redelivered: 0 };
  /** The number of snapshots being fetched now. */
  fetching = 0;
  /** The number of snapshots fetched since the start. */
  fetched = 0;
  readonly #runners = new Map<number, CatalogRunner | QueueRunner>();
  readonly #tools: RunnerDependencies;
  readonly #maintenance: Maintenance;
  readonly #space: DiskSpaceMonitor;
  readonly #network: PeerNetwork | undefined;
  #shrinkScope: ShrinkScope = 'all';
  #settings: ReplicaInput;
  #slowNodes: ReplicaInput = { type: 'slowNodes', nodes: new Set(), slowest: new Set() };

  constructor({
    maintenance,
    space,
    network,
    rowCacheBytes = rowCacheBytesDefault,
    ...tools
  }: HostOptions) {
    this.#tools = {
      ...tools,
      cache: new RowCache(rowCacheBytes),
      readAhead: new ReadAhead(tools.storage, tools.clock, readAheadBytesMax),
      followerReadThrottle: new FollowerReadThrottle(tools.clock),
      send: (to, partition, message) => network?.send(to, partition, message),
      install: (from, partition) => this.#install(network!, from, partition),
      onLoaded: (partition, checkpointOffset) => {
        maintenance.add(this.runnerOf(partition)!, checkpointOffset);
        tools.onLoaded(partition, checkpointOffset);
      },
    };
    this.#maintenance = maintenance;
    this.#space = space;
    this.#network = network;
    this.#settings = { type: 'settings', settings: tools.replicaSettings };

    const factory = {
      newLog: (stored: StoredLog) => this.#newLog(new CatalogState(), stored),
      newMachine: (log: PartitionLog<CatalogState>) => new CatalogLeader(log),
    };
    this.catalog = new PartitionRunner(catalogPartition, factory, this.#tools);
  }

  get all(): readonly (CatalogRunner | QueueRunner)[] {
    return [this.catalog, ...this.data];
  }

  runnerOf(partition: number): CatalogRunner | QueueRunner | undefined {
    return this.#runners.get(partition);
  }

  dataRunner(partition: number): QueueRunner | undefined {
    if (partition === catalogPartition) {
      return undefined;
    }
    return this.#runners.get(partition) as QueueRunner | undefined;
  }

  /**
   * Recovers a partition from the store. Replication begins once it learns its leader and replicas.
   */
  async host(
    partition: number,
    identity: ReplicaIdentity,
    state: PartitionState | undefined,
  ): Promise<void> {
    if (this.#runners.has(partition)) {
      return;
    }

    const runner = partition === catalogPartition ? this.catalog : this.#newDataRunner(partition);
    this.#runners.set(partition, runner);
    await runner.recover(state, identity);

    this.#notifyMayShrink(runner);
    runner.notifyReplica(this.#slowNodes);
    runner.notifyReplica(this.#settings);

    if (partition !== catalogPartition) {
      const { freeBytes, deletionFreesSpace } = this.#space;
      runner.notifyReplica({ type: 'space', freeBytes, deletionFreesSpace });
      this.data.push(runner as QueueRunner);
      this.data.sort((a, b) => a.partition - b.partition);
    }
  }

  /** Stops a replica that is at rest. Resolves when nothing uses its stored log any more. */
  async stop(runner: QueueRunner): Promise<void> {
    runner.close('partition_unavailable', 'partition_unavailable');
    await this.#maintenance.remove(runner);
  }

  /** Frees the memory of a stopped replica. Its partition can then be hosted again. */
  unload(runner: QueueRunner): void {
    this.#runners.delete(runner.partition);
    this.data.splice(this.data.indexOf(runner), 1);
    this.#tools.cache.removeFrom(runner.partition, 0);

    this.closed.replicas += 1;
    this.closed.delivered += runner.delivered;
    this.closed.redelivered += runner.redelivered.total;
  }

  notify(input: ReplicaInput): void {
    for (const runner of this.all) {
      runner.notifyReplica(input);
    }
  }

  /** Makes all replicas wait `factor` times as long as usual for each other. */
  setTimerFactor(factor: number): void {
    const settings = forSlowResponses(this.#tools.replicaSettings, factor);
    this.#settings = { type: 'settings', settings };
    this.notify(this.#settings);
  }

  /** Sets the nodes that leaders should not wait for. */
  notifySlowNodes(nodes: ReadonlySet<string>, slowest: ReadonlySet<string>): void {
    this.#slowNodes = { type: 'slowNodes', nodes, slowest };
    this.notify(this.#slowNodes);
  }

  /** Sets the partitions whose leaders may remove failed replicas from the in-sync set. */
  limitShrinking(shrinkScope: ShrinkScope): void {
    if (shrinkScope === this.#shrinkScope) {
      return;
    }
    this.#shrinkScope = shrinkScope;
    for (const runner of this.all) {
      this.#notifyMayShrink(runner);
    }
  }

  #notifyMayShrink(runner: CatalogRunner | QueueRunner): void {
    const mayShrink =
      this.#shrinkScope === 'all' || (this.#shrinkScope === 'catalog' && runner === this.catalog);
    runner.notifyReplica({ type: 'mayShrink', mayShrink });
  }

  /** Runs `work` while no log is checkpointed or pruned. */
  withoutPruning<T>(work: () => Promise<T>): Promise<T> {
    return this.#maintenance.pause(work);
  }

  /** The progress of each replica outside the in-sync set. Empty unless this node is the leader. */
  catchUps(partition: number): ReplicaCatchUp[] {
    return this.runnerOf(partition)?.leading?.catchUpTracker.progress ?? [];
  }

  /** The offset from which this leader keeps its log for followers that catch up, or infinity. */
  neededFrom(partition: number): number {
    const leading = this.runnerOf(partition)?.leading;
    const vitals = this.#network?.vitals;
    if (leading === undefined || vitals === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    return leading.catchUpTracker.neededFrom((node) => vitals.has(node));
  }

  /** Whether this node leads a partition, and another member of it is low on space. */
  hasLowMember(partition: number): boolean {
    const vitals = this.#network?.vitals;
    const members = this.runnerOf(partition)?.leading?.view.record.inSync ?? [];
    return members.some(({ node }) => isLowOnSpace(vitals?.get(node)?.freeBytes));
  }

  /** Streams a partition's snapshot. That partition is not pruned meanwhile. */
  async *snapshot(partition: number, follower?: string): AsyncGenerator<SnapshotChunk> {
    const runner = this.runnerOf(partition);
    if (!runner?.isRecovered) {
      throw new BrokerError('partition_unavailable');
    }

    yield* sendSnapshot(runner, follower, this.#maintenance, this.#tools);
  }

  async #install(
    network: PeerNetwork,
    from: string,
    partition: number,
  ): Promise<InstalledLog | undefined> {
    const { storage, clock } = this.#tools;
    const runner = this.runnerOf(partition)!;

    this.fetching += 1;
    try {
      await this.#maintenance.remove(runner);

      const chunks = network.snapshot(from, partition);
      const stored = await this.#space.reservingFreedSpace(() =>
        receiveSnapshot(storage, partition, chunks, this.#space, afterOn(clock)),
      );
      if (stored !== undefined && stored.end > 0) {
        this.fetched += 1;
      }
      return stored;
    } finally {
      this.fetching -= 1;
    }
  }

  #newDataRunner(partition: number): QueueRunner {
    const dedupRule = (ids: number) => {
      const { cluster } = this.catalog.log.state;
      const { from, max } = limits.packedDedupIds;
      if (ids < from || cluster === undefined) {
        return undefined;
      }
      return {
        key: createHmac('sha256', cluster.leaseSecret).update('chasqui dedup ids').digest(),
        idsMax: max,
      };
    };

    const senderRule = () => {
      const { cluster } = this.catalog.log.state;
      return cluster && senderRuleFor(cluster.partitions);
    };

    const factory = {
      newLog: (stored: StoredLog) =>
        this.#newLog<DataPartitionState>(new ChartedPartitionState(), stored),
      newMachine: (log: PartitionLog<DataPartitionState>) => {
        const machine = new PartitionLeader(log, {
          dedupRule,
          senderRule,
          drawTermNonce,
          catalog: () => this.catalog.log,
          watchers: this.#tools.notices,
        });
        this.totals.push(machine.totals);
        return machine;
      },
      firstInputs: (): readonly PartitionInput[] => this.#tools.feeds.watched(),
    };
    return new PartitionRunner(partition, factory, this.#tools);
  }

  #newLog<F extends StateMachine>(state: F, stored: StoredLog): PartitionLog<F> {
    const log = new PartitionLog(state, stored);
    this.#maintenance.prepare(log, stored.floor);
    return log;
  }
}
