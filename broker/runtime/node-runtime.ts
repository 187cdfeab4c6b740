import {
  type BrokerIdentity,
  standaloneTimeline,
} from '../../proto/http/broker-identity-header.ts';
import { isLowOnSpace } from '../../proto/limits.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
  type StorageStats,
} from '../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { ClusterIdentity } from '../core/catalog/catalog-contents.ts';
import { replicaSettings } from '../core/cluster/replica/replica-settings.ts';
import type { HistoryLimits } from '../core/log/retention-sampler.ts';
import { AdmissionQueues } from './admission-queue.ts';
import { CatalogClient } from './catalog/catalog-client.ts';
import { DefinitionCopier } from './catalog/definition-copier.ts';
import { FeatureLevel } from './catalog/feature-level.ts';
import { LeaseRevoker } from './catalog/lease-revoker.ts';
import { SealedQueueReopener } from './catalog/sealed-queue-reopener.ts';
import { UnusedTopicCleaner } from './catalog/unused-topic-cleaner.ts';
import { ChangeWatchers } from './change-watchers.ts';
import { DeadLetterBurstMonitor } from './events/dead-letter-burst-monitor.ts';
import { EventDetector, type LocalNodeState } from './events/event-detector.ts';
import { EventLog } from './events/event-log.ts';
import { FeedHub } from './feed/feed-hub.ts';
import type { Connectivity } from './membership/connectivity.ts';
import { handlePeerCall } from './membership/handle-peer-call.ts';
import type { BaseNodeOptions } from './membership/join-cluster.ts';
import { Membership } from './membership/membership.ts';
import {
  describeNode,
  type NodeDescription,
  type NodeInfo,
} from './membership/node-description.ts';
import { NodeHealth } from './node-health/node-health.ts';
import type { NodeHooks } from './node-hooks.ts';
import { NodeMemory } from './node-memory.ts';
import { HostedPartitions } from './partition/hosted-partitions.ts';
import { cancelHandOversOf, saveLeases, stepDownEverywhere } from './partition/leader-handover.ts';
import type { CatalogRunner, QueueRunner } from './partition/partition-runner.ts';
import type { PartitionQuery, QueryResultOf } from './queries/partition-query-types.ts';
import { querySourceOf } from './queries/query-source.ts';
import { runQuery } from './queries/run-query.ts';
import { RecordsDistrusted } from './recovery/cluster-admission.ts';
import { Scheduler } from './schedules/scheduler.ts';
import { Startup } from './startup.ts';
import { partitionStats, refusingSends } from './stats/hosted-partition-metrics.ts';
import { findLargestDiskUsage } from './stats/largest-disk-usage.ts';
import { ignoreUnavailable, isLossOfStore, ReplicaTrouble } from './store/classify-store-errors.ts';
import { DiskSpaceMonitor } from './store/disk-space-monitor.ts';
import { EarlyTrimReporter } from './store/early-trim-reporter.ts';
import { ignoreFullDisk, Journal } from './store/group-commit-journal.ts';
import { Maintenance, type MaintenanceSettings } from './store/maintenance.ts';
import type { SnapshotChunk } from './store/snapshot.ts';
import { SyncLatencyMeter } from './store/sync-latency-meter.ts';
import { type After, afterOn } from './time/clock.ts';
import { TickPlanner } from './time/tick-planner.ts';
import { calmMs, restMs, Ticker } from './time/ticker.ts';
import { BacklogNotifier } from './waiting/backlog-notifier.ts';
import { BacklogWatch } from './waiting/backlog-watch.ts';

export interface RuntimeOptions extends BaseNodeOptions {
  /** Returns the facts that this node reports about itself. */
  readonly about: () => NodeInfo;
  readonly maintenance: MaintenanceSettings;
  /** The cluster's feature level does not rise above this. */
  readonly maxFeatureLevel?: number | undefined;
  /** Memory for the newest entries, so that consumers who keep up never read from disk. */
  readonly rowCacheBytes?: number;
  /** Returns the id and settings for a new cluster. An existing cluster keeps its own. */
  readonly newCluster: () => ClusterIdentity;
  /** Called when the store has failed or an invariant is broken. The node then stops responding. */
  readonly onFailure: (error: Error) => void;
  /** The log of events for operators. Defaults to a new one. */
  readonly events?: EventLog;
  /**
   * Returns the total time that the node's thread has spent working. Without it, the thread counts
   * as idle.
   */
  readonly busyMs?: () => number;
  /** Returns the CPU time of the process. Without it, background work counts as free. */
  readonly cpuMs?: (() => number) | undefined;
  /** Reports the duration and size of each group commit to the store, for metrics. */
  readonly onJournalWritten?: ((seconds: number, bytes: number) => void) | undefined;
}

/** A snapshot of a node's metrics. */
export type NodeStats = NodeRuntime['stats'];

/** The lifecycle of a node over one store: start, timers, shutdown and failure. */
export class NodeRuntime {
  readonly definitions: DefinitionCopier;
  readonly featureLevel: FeatureLevel;
  readonly catalogClient: CatalogClient = new CatalogClient(this);
  readonly leaseRevoker = new LeaseRevoker(this);
  readonly unusedTopicCleaner: UnusedTopicCleaner = new UnusedTopicCleaner(this);
  readonly lines = new AdmissionQueues();
  readonly memory: NodeMemory = new NodeMemory(
    () => this.catalog.log.state,
    (delayMs, callback) => this.after(delayMs, callback),
  );
  readonly backlogs: BacklogWatch = new BacklogWatch(this);
  readonly notices: BacklogNotifier = new BacklogNotifier(this);
  readonly feeds: FeedHub;
  readonly hooks: Readonly<NodeHooks> = {};
  readonly membership: Membership;
  readonly health: NodeHealth;
  readonly events: EventLog;
  /** A one-shot timer on the node's clock. */
  readonly after: After;
  readonly #options: RuntimeOptions;
  readonly #hosted: HostedPartitions;
  readonly #journal: Journal;
  readonly #maintenance: Maintenance;
  readonly #earlyTrimReporter: EarlyTrimReporter;
  readonly #diskSpaceMonitor: DiskSpaceMonitor;
  readonly #eventDetector: EventDetector;
  readonly #activityMonitor: DeadLetterBurstMonitor;
  readonly #sealedQueueReopener: SealedQueueReopener;
  readonly #scheduler: Scheduler = new Scheduler(this);
  readonly #watchers = new ChangeWatchers();
  readonly #ticker: Ticker;
  readonly #tickPlanner: TickPlanner;
  readonly #startup: Startup;
  #cluster: ClusterIdentity | undefined;
  #fullPeers = 0;
  #failure: Error | undefined;
  #failureRecorded: Promise<void> | undefined;
  #state: 'starting' | 'serving' | 'stopping' | 'failed' = 'starting';
  /** A counter of changes in any partition. Long polls of statistics wait for it to rise. */
  version = 0;

  constructor(options: RuntimeOptions) {
    this.#options = options;
    const { storage, clock, name, cluster } = options;
    this.after = afterOn(clock);
    this.#ticker = new Ticker(clock, cluster === undefined ? restMs : calmMs, (lateMs) => {
      this.#tick(lateMs);
      this.#tickPlanner.afterTick();
    });
    this.featureLevel = new FeatureLevel(this, options.maxFeatureLevel);
    this.events = options.events ?? new EventLog(name, clock);
    this.#eventDetector = new EventDetector(name, this.events);
    this.#activityMonitor = new DeadLetterBurstMonitor(this.events);
    this.feeds = new FeedHub(clock, this.memory, (input) => {
      for (const runner of this.#hosted.data) {
        runner.notify(input);
      }
    });
    this.#earlyTrimReporter = new EarlyTrimReporter(this.events);
    this.#maintenance = new Maintenance(storage, clock, options.maintenance, {
      // The catalog may be stale on a cut-off node, and empty during a snapshot. Its limits might
      // then delete too much.
      limits: () =>
        this.connectivity.isCutOff || !this.catalog.log.state.cluster
          ? undefined
          : this.historyLimits,
      neededFrom: (partition) => this.#hosted.neededFrom(partition),
      hasLowMember: (partition) => this.#hosted.hasLowMember(partition),
      trimmedEarly: (trim) => this.#earlyTrimReporter.record(trim, this.steadyNow),
    });
    const onFailure = (error: Error) => this.#fail(error);
    const syncs = new SyncLatencyMeter(clock, options.busyMs);
    const onWritten = (seconds: number, bytes: number) => {
      options.onJournalWritten?.(seconds, bytes);
      this.#tickPlanner.afterWrite(bytes);
    };
    this.#journal = new Journal(storage, onFailure, onWritten, syncs);
    this.#diskSpaceMonitor = new DiskSpaceMonitor(storage, this.#journal);
    this.#hosted = new HostedPartitions({
      storage,
      clock,
      rowCacheBytes: options.rowCacheBytes,
      network: cluster?.network,
      replicaSettings: cluster?.replica ?? replicaSettings,
      journal: this.#journal,
      maintenance: this.#maintenance,
      space: this.#diskSpaceMonitor,
      feeds: this.feeds,
      notices: this.notices,
      coordinator: () => this.membership.coordinator,
      outage: () => this.outage,
      onChange: (partition) => this.#changed(partition),
      // The free space is reported every second, also to idle partitions.
      onInput: (partition, type) => type === 'room' || this.#tickPlanner.afterInput(partition),
      onLoaded: (partition) => this.hooks.partitionLoaded?.(partition),
      onDiverged: (partition, { leader, from, entries }) =>
        this.events.record('replica_diverged', { partition, leader, entries, offset: from }),
      onFull: () => this.#startup.diskIsFull(),
      onFailure,
    });
    this.#tickPlanner = new TickPlanner(this, this.#hosted, this.#ticker);
    this.definitions = new DefinitionCopier(this.#hosted, () => this.cluster.partitions, clock);
    this.#sealedQueueReopener = new SealedQueueReopener(this.#hosted, (entry) =>
      this.catalogClient.append(entry),
    );
    this.membership = new Membership({
      ...options,
      hosted: this.#hosted,
      syncs,
      after: this.after,
      events: this.events,
      handleCall: (call, signal) => handlePeerCall(this, name, call, signal),
      partitions: () => this.cluster.partitions,
      onNews: () => this.#ticker.wake(),
      onFailure,
    });
    this.health = new NodeHealth(this, {
      ...options,
      syncs,
      diskSpaceMonitor: this.#diskSpaceMonitor,
    });
    this.#startup = new Startup(this, {
      hosted: this.#hosted,
      newCluster: options.newCluster,
      isStarting: () => this.#state === 'starting',
      changed: () => this.#changed(),
    });
  }

  /**
   * Opens the store, joins the cluster and recovers the partitions. Rejects with `StorageError` or
   * `BrokerError`.
   */
  async start(): Promise<void> {
    const { storage } = this.#options;
    const identity = await storage.open();
    try {
      await this.#start(identity);
    } catch (error) {
      const reason = this.#failure ?? error;
      // From here on, the results and errors of running reads and writes are ignored.
      this.#abort();
      await this.#recordFailure(reason);
      await this.membership.close();
      await storage.close();
      throw reason;
    }
  }

  /** Gives workers the whole grace period after a crash, counted from now. */
  restartLeaseGrace(): void {
    for (const runner of this.#hosted.data) {
      runner.notify({ type: 'restartGrace' });
    }
  }

  /** Lets the runtime call the router or the webhooks. */
  addHooks(hooks: NodeHooks): void {
    Object.assign(this.hooks, hooks);
  }

  get name(): string {
    return this.#options.name;
  }

  get connectivity(): Connectivity {
    return this.membership.connectivity;
  }

  get description(): NodeDescription {
    const featureLevel = this.featureLevel.offered;
    const reach = {
      isCutOff: this.connectivity.isCutOff,
      unreachable: this.health.unexplained(this.connectivity.unreachable()),
    };
    const { freeBytes, disk, spaceUnknown } = this.storageStats;
    const capacity = { freeBytes, disk, spaceUnknown, usedUpBudgets: this.memory.usedUp };
    const retired = this.membership.retired?.partitions ?? [];
    return describeNode(this.#hosted, {
      ...this.#options.about(),
      ...reach,
      ...capacity,
      isOverloaded: this.lines.sends.isOverloaded,
      lacksCoordinator: this.#state === 'serving' && !this.membership.isReachable,
      expiries: this.hooks.expiries?.() ?? [],
      // A starting node has not read the records yet.
      movedReplicas: this.#state === 'starting' ? undefined : retired.length,
      featureLevel,
    });
  }

  get stats() {
    return {
      ...partitionStats(this.#hosted, this.membership.replicationFactor),
      isReady: this.#state === 'serving' && !this.connectivity.isCutOff && !this.isStoreUnavailable,
      brokenLinks: this.connectivity.brokenLinks.length,
      healthProblems: this.health.problems,
      isCoordinatorReachable: this.membership.isReachable,
      coordinatorServers: this.membership.coordinatorServers ?? [],
      refusingSends: refusingSends(this.#hosted, this.membership, this.freeBytes),
      scheduleRuns: this.#scheduler.runs,
      earlyTrims: this.#earlyTrimReporter.count,
      journal: this.#journal,
      storage: this.storageStats,
    };
  }

  /** State of this node and of the partitions that it leads, for events and warnings. */
  get localNodeState(): LocalNodeState {
    return {
      isCoordinatorReachable: this.membership.isReachable,
      isStoreUnavailable: this.isStoreUnavailable,
      isOverloaded: this.lines.sends.isOverloaded,
      // The event names the largest backlog, which a starting node does not know yet.
      isDiskFull: this.#state !== 'starting' && this.#diskSpaceMonitor.isFull,
      findLargestPart: () => findLargestDiskUsage(this.#hosted.data.map(({ log }) => log.state)),
      freeBytes: this.freeBytes,
      clockAheadMs: this.membership.clocks.wrong.get(this.name),
      refusing:
        this.#state === 'serving'
          ? refusingSends(this.#hosted, this.membership, this.freeBytes).copies
          : 0,
      isLeader: this.#hosted.data.some(({ leading }) => leading !== undefined),
      fetched: this.#hosted.fetched,
      fetching: this.#hosted.fetching,
      miscounted: this.#hosted.data.flatMap(({ log }) => [...log.state.miscounted]),
    };
  }

  get catalog(): CatalogRunner {
    return this.#hosted.catalog;
  }

  /** The cluster's id and settings. */
  get cluster(): ClusterIdentity {
    // Cached, because a snapshot in progress can leave the catalog empty.
    this.#cluster ??= this.catalog.log.state.cluster;
    return this.#cluster!;
  }

  get brokerIdentity(): BrokerIdentity {
    const timeline = this.membership.admission?.timeline.id ?? standaloneTimeline;
    return { cluster: this.cluster.id, timeline, level: this.featureLevel.current };
  }

  /**
   * The age and size of each data partition's history: an admin's settings, or else the defaults.
   */
  get historyLimits(): HistoryLimits {
    const { historyMs, historyBytes } = this.catalog.log.state.settings;
    const { ms, bytes } = this.#options.maintenance.history;
    return { ms: historyMs ?? ms, bytes: historyBytes ?? bytes };
  }

  get queueRunners(): readonly QueueRunner[] {
    return this.#hosted.data;
  }

  get inFlightBytes(): number {
    return this.#journal.inFlightBytes;
  }

  get storage(): StorageAdapter {
    return this.#options.storage;
  }

  /**
   * The store's last measured size and free space, cached so that callers never wait for the store.
   */
  get storageStats(): StorageStats {
    return this.#diskSpaceMonitor.stats;
  }

  /** Whether the store has stopped responding. Sends and settlements wait for it. */
  get isStoreUnavailable(): boolean {
    const isOverloaded = this.lines.sends.isOverloaded;
    return (
      this.outage !== undefined ||
      this.#diskSpaceMonitor.isUnavailable(this.steadyNow, isOverloaded)
    );
  }

  /**
   * The reason why the store's database server is unavailable. Undefined while it responds. The
   * node waits for it without a limit, so it must refuse the work that would pile up.
   */
  get outage(): string | undefined {
    return this.storage.outage;
  }

  /** The store's free disk space, or undefined if unknown. */
  get freeBytes(): number | undefined {
    return this.#diskSpaceMonitor.freeBytes;
  }

  /** The date, ms since 1970. */
  get now(): number {
    return this.#options.clock.now();
  }

  /**
   * The latest date that has certainly passed. It is before `now` while the node's clock is not
   * confirmed.
   */
  get earliest(): number {
    return this.#options.clock.earliest();
  }

  /** Monotonic time for spans, in ms. */
  get steadyNow(): number {
    return this.#options.clock.steady();
  }

  /** The CPU time that the node's process has used, in ms. */
  get cpuMs(): number {
    return this.#options.cpuMs?.() ?? 0;
  }

  /** Why the node does not serve; undefined when it does. */
  get notServing(): string | undefined {
    return this.#state === 'serving' ? undefined : `the node is ${this.#state}`;
  }

  /** Whether the node is stopping, or has failed. */
  get isEnding(): boolean {
    return this.#state === 'stopping' || this.hasFailed;
  }

  /** The running nodes whose response a starting node needs to raise the feature level. */
  get awaitedPeers(): readonly string[] {
    return this.#startup.awaitedPeers;
  }

  /** Whether the store has failed or an invariant is broken. The node then stops responding. */
  get hasFailed(): boolean {
    return this.#state === 'failed';
  }

  /** The object that drives this node's replica of a data partition, if the node hosts one. */
  runner(partition: number): QueueRunner | undefined {
    return this.#hosted.dataRunner(partition);
  }

  /**
   * Runs a query about a partition that this node leads. Rejects with `BrokerError` or
   * `StorageError`. Damage found in the store stops a cluster node. A standalone node goes on with
   * the readable data.
   */
  async query<Q extends PartitionQuery>(
    runner: QueueRunner,
    query: Q,
    signal?: AbortSignal,
  ): Promise<QueryResultOf<Q>> {
    const { machine } = runner;
    const { isAlone } = this.membership;
    try {
      const result = await runQuery(querySourceOf(runner, this, signal), query);
      if (runner.machine === machine) {
        return result;
      }
    } catch (error) {
      const isClosed = error instanceof StorageError && error.code === 'closed';
      if (!isAlone && isLossOfStore(error)) {
        this.#fail(error);
      } else if (runner.machine === machine && !isClosed) {
        throw error;
      }
    }
    // The node lost the leadership or is stopping, so the log may have been truncated or replaced
    // during the read.
    throw new BrokerError(isAlone ? 'shutting_down' : 'partition_unavailable');
  }

  /** Streams a snapshot of a partition. Its pruning pauses until the stream ends. */
  async *snapshot(partition: number, follower?: string): AsyncGenerator<SnapshotChunk> {
    try {
      yield* this.#hosted.snapshot(partition, follower);
    } catch (error) {
      if (isLossOfStore(error)) {
        this.#fail(error);
      }
      throw error;
    }
  }

  /**
   * Calls back once, when any partition changes or the node stops. With `partition`, changes of the
   * other data partitions do not count. Returns a function that cancels the wait.
   */
  onChange(callback: () => void, partition?: number): () => void {
    return this.#watchers.add(callback, partition);
  }

  /**
   * Shuts down: hands over the leases, responds to the open requests, and writes a last checkpoint.
   */
  async close(): Promise<void> {
    this.#ticker.stop();
    if (this.#state !== 'failed') {
      this.#state = 'stopping';
      const { isAlone, calls, nodes } = this.membership;
      if (isAlone) {
        saveLeases(this.#hosted);
      } else {
        await Promise.all([
          calls.announceStop(nodes.keys()),
          stepDownEverywhere(this, this.#hosted),
        ]);
      }
      // Finish the pending writes first. Refusing them would make their senders send again.
      await this.#journal.drained();
      for (const runner of this.#hosted.all) {
        runner.retire('shutting_down');
      }
      this.#changed();
      this.#endWaits();
      // Leave the cluster first, so that other nodes lead while the last checkpoint is written.
      const flushed = this.membership.admission?.flush();
      const left = this.membership.close();
      await flushed?.catch(ignoreUnavailable);
      await this.#maintenance.finish().catch(ignoreFullDisk).catch(ignoreUnavailable);
      await left;
    } else {
      await this.membership.close();
    }
    await this.#options.storage.close();
  }

  async #start(identity: StorageIdentity): Promise<void> {
    this.#ticker.start();
    this.#options.cluster?.network.open({
      receive: (from, partition, message) => {
        this.membership.clocks.onPeerHeartbeat();
        this.#hosted.runnerOf(partition)?.receive(from, message);
      },
      connected: (node) => this.membership.connected(node),
      disconnected: (node) => {
        this.membership.disconnected(node);
        cancelHandOversOf(this, this.#hosted, node);
      },
      busy: (node) => this.#hosted.notify({ type: 'busy', node }),
      answer: (from, call, signal) => handlePeerCall(this, from, call, signal),
      snapshot: (partition, follower) => this.snapshot(partition, follower),
    });
    await this.membership.join(identity);
    // A follower's first hello must have its free space.
    await this.#checkDiskSpace();
    const hasPeers = () => this.membership.nodes.size > 1;
    await Promise.all([this.membership.clocks.start(hasPeers), this.#startup.openPartitions()]);
    await this.connectivity.start(() => this.#state === 'starting');
    this.#reportFreeSpace();
    this.#startup.mustBeStarting();
    this.#state = 'serving';
    this.#ticker.wake();
    this.#changed();
  }

  #tick(lateMs: number): void {
    const { steadyNow } = this;
    this.connectivity.check();
    this.membership.clocks.check();
    for (const runner of this.#hosted.all) {
      runner.tick(steadyNow);
    }
    this.membership.speed.checkCpu(steadyNow, lateMs);
    this.membership.tick(steadyNow, this.#diskSpaceMonitor);
    this.notices.tick(steadyNow);
    this.backlogs.tick(steadyNow);
    this.#eventDetector.tick(
      steadyNow,
      () => this.localNodeState,
      () => this.membership.clusterState,
      (peer) => this.connectivity.mayBlameNetworkFor(peer),
    );
    // A starting follower already copies entries.
    if (this.#hosted.data.length > 0 || this.#state === 'serving') {
      this.#checkDiskSpace().catch((error) => {
        if (this.#state === 'serving') {
          this.#fail(error);
        }
      });
    }
    if (this.#state !== 'serving') {
      return;
    }
    this.membership.retired?.tick(steadyNow);
    this.leaseRevoker.tick(this.#hosted.data);
    this.#maintenance
      .tick(steadyNow)
      ?.catch(ignoreFullDisk)
      .catch((error) => this.#fail(error));
    this.definitions.tick(steadyNow);
    this.memory.tick(this.#hosted.data, steadyNow);
    this.featureLevel.tick(steadyNow).catch((error) => this.#fail(error));
    this.#sealedQueueReopener.tick(steadyNow, this.now);
    this.unusedTopicCleaner.tick(steadyNow);
    this.#activityMonitor.tick(this.#hosted.data, steadyNow, this.now, this.health.calmMs);
    this.#scheduler.tick();
    this.feeds.tick();
    this.hooks.tickSessions?.();
    this.hooks.tickQuotas?.();
    this.hooks.tickFormerFilters?.();
    this.hooks.tickIncidents?.();
    for (const runner of this.#hosted.data) {
      if (runner.isServing) {
        this.hooks.moveDeadLetters?.(runner);
      }
    }
  }

  async #checkDiskSpace(): Promise<void> {
    const measured = await this.#diskSpaceMonitor.measure(this.steadyNow);

    // A small disk of a follower may fill up between two measurements of a large one here.
    const { fullPeers } = this.membership;
    if (measured !== undefined || fullPeers !== this.#fullPeers) {
      this.#fullPeers = fullPeers;
      this.#reportFreeSpace();
    }
  }

  #reportFreeSpace(): void {
    // Under a flood, megabytes wait for the disk at any time.
    const freeBytes = this.freeBytes && Math.max(0, this.freeBytes - this.inFlightBytes);
    const ownBytes = freeBytes ?? Number.POSITIVE_INFINITY;
    this.#maintenance.isLowOnSpace = isLowOnSpace(freeBytes);

    const { deletionFreesSpace } = this.#diskSpaceMonitor;
    for (const runner of this.#hosted.data) {
      runner.notifyReplica({ type: 'space', freeBytes, deletionFreesSpace });
      runner.notify({
        type: 'room',
        freeBytes: this.membership.freeSpaceFor(runner.partition, ownBytes),
      });
    }
  }

  #changed(changedPartition?: number): void {
    this.version += 1;
    this.#tickPlanner.afterChange(changedPartition);
    this.definitions.catalogMoved();
    this.membership.leaders.stirred(
      (partition) => this.#hosted.runnerOf(partition)?.isServing === true,
    );
    this.#watchers.wake(changedPartition);
    if (this.#state === 'starting') {
      this.#startup.createCluster();
    }
  }

  #fail(error: Error): void {
    if (this.#state === 'failed') {
      return;
    }
    this.#failure = error;
    this.#abort();
    this.#recordFailure(error).then(() => this.#options.onFailure(error));
  }

  #abort(): void {
    this.#state = 'failed';
    this.#ticker.stop();
    const later = this.#failure instanceof RecordsDistrusted ? 'shutting_down' : 'storage_failed';
    // Pending writes may or may not be on disk. Only an idempotent retry can find out.
    for (const runner of this.#hosted.all) {
      runner.close('outcome_unknown', later);
    }
    this.#changed();
    this.#endWaits();
  }

  #endWaits(): void {
    this.feeds.closeAll();
    this.notices.close();
    this.backlogs.close();
  }

  /**
   * Prepares for exit after a fatal error. A store that lost data is marked as failed at the
   * coordinator. A store that contradicts the cluster saves its records and commit positions, so
   * that the next process judges alike (rules 4 and 32).
   */
  #recordFailure(error: unknown): Promise<void> {
    const { membership } = this;
    const isQuarantine = error instanceof ReplicaTrouble && error.kind === 'quarantine';
    if (!membership.isAlone && isLossOfStore(error)) {
      this.#failureRecorded ??= membership.poison();
    } else if (isQuarantine || error instanceof RecordsDistrusted) {
      // No checkpoint: it would wait for a running snapshot, and hold up a recovery.
      this.#failureRecorded ??= membership.admission?.flush().catch(() => {});
    }
    return this.#failureRecorded ?? Promise.resolve();
  }
}
