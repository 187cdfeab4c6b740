import { limits } from '../../proto/limits.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
  type StorageStats,
} from '../../storage-adapters/storage-adapter.ts';
import type { Coordinator } from '../cluster/coordinator.ts';
import type { PeerCall, PeerNetwork } from '../cluster/peer-network.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { ClusterRecord } from '../core/catalog/catalog-fold.ts';
import type { StoredLog } from '../core/log/partition-log.ts';
import { Definitions } from './catalog/definitions.ts';
import { FeatureLevel } from './catalog/feature-level.ts';
import { LostRights } from './catalog/lost-rights.ts';
import { OldSeals } from './catalog/old-seals.ts';
import { SharedCatalog } from './catalog/shared-catalog.ts';
import { countOf } from './count-of.ts';
import { EventLog } from './events/event-log.ts';
import { EventWatch } from './events/event-watch.ts';
import type { OwnState } from './events/own-watch.ts';
import { FeedHub } from './feed/feed-hub.ts';
import { type NodeFigures, partitionFigures } from './figures/node-figures.ts';
import { refusingSends } from './figures/refusing-sends.ts';
import { answerPeer } from './membership/answer-peer.ts';
import type { ClusterOptions } from './membership/enter-cluster.ts';
import { Membership } from './membership/membership.ts';
import { describeNode, type NodeAbout, type NodeDescription } from './membership/node-description.ts';
import { FollowerReads } from './partition/follower-reads.ts';
import { HostedPartitions } from './partition/hosted-partitions.ts';
import type { CatalogRunner, QueueRunner } from './partition/partition-runner.ts';
import { ReplicaTrouble } from './partition/replica-trouble.ts';
import type { RunnerTools } from './partition/runner-types.ts';
import { answerQuery } from './queries/answer-query.ts';
import type { AnswerOf, PartitionQuery } from './queries/partition-query.ts';
import { querySourceOf } from './queries/query-source.ts';
import { ignoreFullDisk } from './store/ignore-full-disk.ts';
import { Journal } from './store/journal.ts';
import { Maintenance, type MaintenanceSettings } from './store/maintenance.ts';
import { ReadAhead } from './store/read-ahead.ts';
import { RoomWatch } from './store/room-watch.ts';
import { RowCache } from './store/row-cache.ts';
import { serveSnapshot } from './store/serve-snapshot.ts';
import { exportSnapshot, type SnapshotChunk, takeSnapshot } from './store/snapshot.ts';
import type { Clock } from './time/clock.ts';
import { type After, afterOn, withinTime } from './time/within-time.ts';

export interface RuntimeOptions {
  /** Of this node. */
  readonly name: string;
  readonly storage: StorageAdapter;
  /** What this node shares with others, or has for itself. `partitions`: how many the catalog says there are. */
  readonly coordinator: (name: string, identity: StorageIdentity, partitions: () => number) => Coordinator;
  /** The others; undefined: there are none, and this node leads everything. */
  readonly cluster?: ClusterOptions;
  readonly clock: Clock;
  /** What others are told of this node. */
  readonly about: () => NodeAbout;
  readonly maintenance: MaintenanceSettings;
  /** The cluster's feature level does not rise above this. */
  readonly maxFeatureLevel?: number | undefined;
  /** Memory for the newest entries, so that consumers who keep up never read from disk. */
  readonly rowCacheBytes?: number;
  /** What the catalog of a new cluster begins with; an existing one keeps what it has. */
  readonly birth: () => ClusterRecord;
  /** The storage failed or an invariant broke: nothing may be answered any more. */
  readonly onFailure: (error: Error) => void;
  /** Where the node reports what operators must know; its own where nothing else reports to it. */
  readonly events?: EventLog;
  /** Hears how long each transaction of the store took, s. */
  readonly onJournalWritten?: ((seconds: number, bytes: number) => void) | undefined;
}

const tickMs = 50;
const rowCacheBytesDefault = 16 * 1024 * 1024;
const readAheadBytesMax = 4 * 1024 * 1024;
/** A node that stops does not wait longer for its leases to be known to others. */
const handOverMs = 1_000;
/** Nor for others to acknowledge what it has written. */
const answerMs = 1_000;

/** What a node hosts over one store: recovery, the passing of time, shutdown. */
export class NodeRuntime {
  readonly definitions: Definitions;
  readonly featureLevel: FeatureLevel;
  readonly sharedCatalog: SharedCatalog = new SharedCatalog(this);
  readonly lostRights = new LostRights(this);
  /** Those who look at what comes in. */
  readonly feeds: FeedHub;
  /** What came in where this node leads, for another one. The router has a say in who may see it. */
  answerFeed: (call: Extract<PeerCall, { type: 'feed' }>, signal: AbortSignal) => Promise<object> = () =>
    Promise.reject(new BrokerError('shutting_down'));
  readonly membership: Membership;
  readonly events: EventLog;
  readonly #options: RuntimeOptions;
  readonly #hosted: HostedPartitions;
  readonly #tools: RunnerTools;
  readonly #maintenance: Maintenance;
  readonly #roomWatch: RoomWatch;
  readonly #eventWatch: EventWatch;
  readonly #oldSeals: OldSeals;
  readonly #watchers = new Set<() => void>();
  #stopTicking = () => {};
  #refuseStart: ((reason: Error) => void) | undefined;
  /** Why a node alone cannot begin. */
  #startRefusal: Error | undefined;
  #isBearing = false;
  /** Partitions that are being copied anew from another node, and those that were. */
  #fetching = 0;
  #fetched = 0;
  #cluster: ClusterRecord | undefined;
  /** Why it failed. */
  #failure: Error | undefined;
  #leftWord: Promise<void> | undefined;
  #state: 'starting' | 'serving' | 'stopping' | 'failed' = 'starting';
  /** Raised with every change of any partition: long-polls of statistics wait for it. */
  version = 0;

  constructor(options: RuntimeOptions) {
    this.#options = options;
    const { storage, clock, name } = options;
    this.after = afterOn(clock);
    this.featureLevel = new FeatureLevel(this, options.maxFeatureLevel);
    this.events = options.events ?? new EventLog(name, clock);
    this.#eventWatch = new EventWatch(name, this.events);
    this.feeds = new FeedHub(clock, (input) => {
      for (const runner of this.#hosted.data) runner.tell(input);
    });
    this.#maintenance = new Maintenance(storage, clock, options.maintenance);
    this.#tools = this.#makeTools();
    this.#roomWatch = new RoomWatch(storage, this.#tools.journal);
    this.#hosted = new HostedPartitions(this.#tools, this.#maintenance);
    this.definitions = new Definitions(this.#hosted, () => this.cluster.partitions, clock);
    this.#oldSeals = new OldSeals(this.#hosted, (entry) => this.sharedCatalog.append(entry));
    const { coordinator, cluster } = options;
    this.membership = new Membership({
      ...{ name, storage, coordinator, cluster, clock },
      hosted: this.#hosted,
      after: this.after,
      answer: (call, signal) => answerPeer(this, name, call, signal),
      partitions: () => this.cluster.partitions,
      onFailure: (error) => this.#fail(error),
    });
  }

  /** Resolves with a runtime that serves. Rejects as `start` does. */
  static async open(options: RuntimeOptions): Promise<NodeRuntime> {
    const runtime = new NodeRuntime(options);
    await runtime.start();
    return runtime;
  }

  /** Once. Opens the store, takes part in the cluster, serves what it is to serve. Rejects with `StorageError`, `BrokerError`. */
  async start(): Promise<void> {
    const { storage } = this.#options;
    const identity = await storage.open();
    try {
      await this.#start(identity);
    } catch (error) {
      const reason = this.#failure ?? error;
      // What is still being read or written for it is nobody's business any more, nor how that ends.
      this.#endAll();
      await this.#leaveWord(reason);
      await this.membership.close();
      await storage.close();
      throw reason;
    }
  }

  get name(): string {
    return this.#options.name;
  }

  get description(): NodeDescription {
    const featureLevel = this.featureLevel.offered;
    return describeNode(this.#hosted, { ...this.#options.about(), freeBytes: this.freeBytes, featureLevel });
  }

  get figures(): NodeFigures {
    const { journal } = this.#tools;
    return {
      ...partitionFigures(this.#hosted),
      isReady: this.#state === 'serving',
      isCoordinatorReachable: this.membership.isReachable,
      refusingSends: refusingSends(this.#hosted, this.membership, this.freeBytes),
      journal,
      storage: this.storageStats,
    };
  }

  get catalog(): CatalogRunner {
    return this.#hosted.catalog;
  }

  /** Once it is known it stays so, also while a snapshot is on its way that takes the place of this node's catalog. */
  get cluster(): ClusterRecord {
    this.#cluster ??= this.catalog.log.fold.cluster;
    return this.#cluster!;
  }

  get queueRunners(): readonly QueueRunner[] {
    return this.#hosted.data;
  }

  get inFlightBytes(): number {
    return this.#tools.journal.inFlightBytes;
  }

  get storage(): StorageAdapter {
    return this.#options.storage;
  }

  /** Last known figures of the store, so callers never wait for it. */
  get storageStats(): StorageStats {
    return this.#roomWatch.stats;
  }

  /** The store does not answer: sends and settlements wait for it. */
  get isStoreAway(): boolean {
    return this.#roomWatch.isAway(this.steadyNow);
  }

  /** In the store; undefined where nobody knows. */
  get freeBytes(): number | undefined {
    return this.#roomWatch.freeBytes;
  }

  /** The date, ms since 1970. */
  get now(): number {
    return this.#options.clock.now();
  }

  /** Monotonic time for spans, in ms. */
  get steadyNow(): number {
    return this.#options.clock.steady();
  }

  /** Why the node does not serve; undefined when it does. */
  get notServing(): string | undefined {
    return this.#state === 'serving' ? undefined : `the node is ${this.#state}`;
  }

  /** The store failed or an invariant broke; the node answers nothing any more. */
  get hasFailed(): boolean {
    return this.#state === 'failed';
  }

  /** Of a data partition that this node has a replica of. */
  runner(partition: number): QueueRunner | undefined {
    return this.#hosted.dataRunner(partition);
  }

  /**
   * Of a partition that is led here. Rejects with `BrokerError`, or with what the store said. A store that is found to be
   * damaged is given up where others have what it held; alone, a node goes on with what can still be read.
   */
  async query<Q extends PartitionQuery>(runner: QueueRunner, query: Q): Promise<AnswerOf<Q>> {
    const { machine } = runner;
    const { isAlone } = this.membership;
    try {
      const answer = await answerQuery(querySourceOf(runner, this), query);
      if (runner.machine === machine) return answer;
    } catch (error) {
      const isClosed = error instanceof StorageError && error.code === 'closed';
      if (!isAlone && isLossOfStore(error)) this.#fail(error);
      else if (runner.machine === machine && !isClosed) throw error;
    }
    // It leads no more, or the node stops: what was read may have been cut or replaced by then.
    throw new BrokerError(isAlone ? 'shutting_down' : 'partition_unavailable');
  }

  /** Makes the leases of a partition that is led here known to its next leader; resolves with their number. */
  async handOver(partition: number): Promise<number> {
    const runner = this.runner(partition);
    return runner === undefined ? 0 : countOf(await runner.request({ type: 'handOver' }));
  }

  /** Hands `use` the snapshot of one partition as of now, while nothing is pruned. */
  async withSnapshot<T>(partition: number, use: (chunks: AsyncGenerator<SnapshotChunk>) => Promise<T>): Promise<T> {
    const log = this.#hosted.runnerOf(partition)?.log;
    if (log === undefined) throw new BrokerError('internal', { detail: `There is no partition ${partition}.` });
    return this.#maintenance.pause(() => use(exportSnapshot(this.storage, partition, log)));
  }

  /** Calls back once, when `delayMs` are over; returns the way to call it off. */
  readonly after: After;

  /** Calls back with the next change, or when the node stops; returns the way to stop waiting. */
  onChange(callback: () => void): () => void {
    this.#watchers.add(callback);
    return () => this.#watchers.delete(callback);
  }

  /** Answers whoever waits, keeps everything that was promised, writes a last checkpoint. */
  async close(): Promise<void> {
    this.#stopTicking();
    if (this.#state !== 'failed') {
      this.#state = 'stopping';
      await this.#handAllOver();
      await this.#answerAll();
      // First what was handed in: to call it refused would make its sender send it again.
      await this.#tools.journal.drained();
      for (const runner of this.#hosted.all) runner.retire('shutting_down');
      this.#changed();
      this.feeds.closeAll();
      // At once: others lead what was led here while the last checkpoint is written.
      const parted = this.membership.close();
      await this.#maintenance.finish().catch(ignoreFullDisk);
      await parted;
    } else await this.membership.close();
    await this.#options.storage.close();
  }

  async #start(identity: StorageIdentity): Promise<void> {
    this.#stopTicking = this.#options.clock.every(tickMs, () => this.#tick());
    if (this.#options.cluster !== undefined) this.#openNetwork(this.#options.cluster.network);
    await this.membership.join(identity);
    await Promise.all([this.membership.compareClocks(), this.#hostAll()]);
    await this.#tellRoom();
    this.#mustBeStarting();
    this.#state = 'serving';
    this.#changed();
  }

  async #hostAll(): Promise<void> {
    await this.membership.hostCatalog();
    // Alone, a node knows the whole catalog when it leads it; among others it catches up when it meets an unknown name.
    const { isAlone } = this.membership;
    await this.#until(() => this.cluster !== undefined && (!isAlone || this.catalog.isServing));
    await this.membership.hostPlaced();
    if (isAlone) {
      await this.#until(() => this.#hosted.data.every(({ isServing }) => isServing));
      await this.featureLevel.tick(this.steadyNow);
      await this.definitions.catchUp();
    }
  }

  /** Whoever leads next goes on with the leases of this node, which is about to go. */
  async #handAllOver(): Promise<void> {
    if (this.membership.isAlone) return;
    const led = this.#hosted.data.filter(({ isServing }) => isServing);
    const handedOver = Promise.allSettled(led.map(({ partition }) => this.handOver(partition)));
    await withinTime(this.after, handOverMs, (answer) => handedOver.then(answer));
  }

  /** Who has asked for something hears what became of it, not that nobody knows: as long as others acknowledge it soon. */
  async #answerAll(): Promise<void> {
    if (this.membership.isAlone) return;
    const runners = this.#hosted.all;
    for (const runner of runners) runner.refuseMore();
    const isOwing = () => this.#state === 'stopping' && runners.some((runner) => runner.owesAnswers);
    await withinTime<void>(this.after, answerMs, async (answer) => {
      while (isOwing()) await new Promise<void>((resolve) => this.onChange(resolve));
      answer();
    });
  }

  #makeTools(): RunnerTools {
    const { storage, clock, rowCacheBytes = rowCacheBytesDefault, cluster } = this.#options;
    const onFailure = (error: Error) => this.#fail(error);
    return {
      storage,
      clock,
      onFailure,
      journal: new Journal(storage, onFailure, this.#options.onJournalWritten),
      cache: new RowCache(rowCacheBytes),
      readAhead: new ReadAhead(storage, readAheadBytesMax),
      followerReads: new FollowerReads(clock),
      feeds: this.feeds,
      coordinator: () => this.membership.coordinator,
      send: (to, partition, message) => cluster?.network.send(to, partition, message),
      install: (from, partition) => this.#install(from, partition),
      onFull: () => this.#full(),
      onChange: () => this.#changed(),
      onInstalled: (partition) => {
        const runner = this.#hosted.runnerOf(partition)!;
        this.#maintenance.add(runner, runner.log.highWatermark);
      },
    };
  }

  /** State of this node and of the partitions that it leads, for events and warnings. */
  get ownState(): OwnState {
    return {
      isCoordinatorReachable: this.membership.isReachable,
      isStoreAway: this.isStoreAway,
      isDiskFull: this.#roomWatch.isFull,
      freeBytes: this.freeBytes,
      isClockOff: this.membership.isClockOff,
      refusing: this.#state === 'serving' ? refusingSends(this.#hosted, this.membership, this.freeBytes).copies : 0,
      fetched: this.#fetched,
      fetching: this.#fetching,
    };
  }

  #openNetwork(network: PeerNetwork): void {
    network.open({
      receive: (from, partition, message) => this.#hosted.runnerOf(partition)?.receive(from, message),
      connected: (node) => this.membership.connected(node),
      disconnected: (node) => this.membership.disconnected(node),
      answer: (from, call, signal) => answerPeer(this, from, call, signal),
      snapshot: (partition) => this.#snapshot(partition),
    });
  }

  async *#snapshot(partition: number): AsyncGenerator<SnapshotChunk> {
    const runner = this.#hosted.runnerOf(partition);
    if (!runner?.isRecovered) throw new BrokerError('partition_unavailable');
    try {
      const { followerReads } = this.#tools;
      yield* serveSnapshot(partition, runner.log, this.#options.storage, this.#maintenance, followerReads, this.after);
    } catch (error) {
      if (isLossOfStore(error)) this.#fail(error);
      throw error;
    }
  }

  async #install(from: string, partition: number): Promise<StoredLog> {
    this.#fetching += 1;
    try {
      await this.#maintenance.remove(this.#hosted.runnerOf(partition)!);
      const installed = await takeSnapshot(
        this.storage,
        partition,
        this.#options.cluster!.network.snapshot(from, partition),
      );
      if (installed !== undefined) this.#fetched += 1;
      return installed;
    } finally {
      this.#fetching -= 1;
    }
  }

  /** Resolves when it is so. Rejects when the disk is too full for that, or the node cannot go on. */
  async #until(isSo: () => boolean): Promise<void> {
    while (!isSo()) {
      this.#mustBeStarting();
      if (this.#startRefusal !== undefined) throw this.#startRefusal;
      await new Promise<void>((resolve, reject) => {
        this.#refuseStart = reject;
        this.onChange(resolve);
      });
    }
    this.#refuseStart = undefined;
    this.#startRefusal = undefined;
  }

  /** It may have failed meanwhile, or be told to stop. */
  #mustBeStarting(): void {
    if (this.#state !== 'starting') throw new BrokerError('storage_failed');
  }

  /** A node alone that cannot even begin says so, and does not wait for room. */
  #full(): void {
    if (!this.membership.isAlone) return;
    // It may come before anybody waits.
    this.#startRefusal = new StorageError('full', 'The store has no room for the first entry of a leader.');
    this.#refuseStart?.(this.#startRefusal);
  }

  #tick(): void {
    const { steadyNow } = this;
    this.#hosted.tick(steadyNow);
    this.membership.tick(steadyNow, this.#roomWatch.isFull);
    this.#eventWatch.tick(
      steadyNow,
      () => this.ownState,
      () => this.membership.clusterState,
    );
    if (this.#state !== 'serving') return;
    this.lostRights.tick(this.#hosted.data);
    this.#maintenance
      .run()
      .catch(ignoreFullDisk)
      .catch((error) => this.#fail(error));
    this.#tellRoom().catch((error) => {
      if (this.#state === 'serving') this.#fail(error);
    });
    this.definitions.tick(steadyNow);
    this.featureLevel.tick(steadyNow).catch((error) => this.#fail(error));
    this.#oldSeals.tick(steadyNow, this.now);
    this.feeds.tick();
  }

  /** Whoever leads the catalog of a new cluster writes its first entry. */
  #bear(): void {
    const { isServing, log } = this.catalog;
    if (!isServing || log.fold.cluster !== undefined || this.#isBearing) return;
    this.#isBearing = true;
    const clusterDefined = { ...this.#options.birth(), ...this.membership.clusterIdentity };
    this.catalog.request({ type: 'append', entry: { clusterDefined } }).then(() => {
      this.#isBearing = false;
    });
  }

  async #tellRoom(): Promise<void> {
    const freeBytes = await this.#roomWatch.measure(this.steadyNow);
    if (freeBytes === undefined) return;
    this.#maintenance.isShortOfRoom = freeBytes < 2 * limits.freeBytesReserve;
    for (const runner of this.#hosted.data) {
      runner.tell({ type: 'room', freeBytes: this.membership.roomFor(runner.partition, freeBytes) });
    }
  }

  #changed(): void {
    this.version += 1;
    this.definitions.catalogMoved();
    this.membership.leaders.stirred((partition) => this.#hosted.runnerOf(partition)?.isServing === true);
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    for (const watcher of watchers) watcher();
    if (this.#state === 'starting') this.#bear();
  }

  #fail(error: Error): void {
    if (this.#state === 'failed') return;
    this.#failure = error;
    this.#endAll();
    this.#leaveWord(error).then(() => this.#options.onFailure(error));
  }

  #endAll(): void {
    this.#state = 'failed';
    this.#stopTicking();
    // What was handed in may be on the disk or not: only a retry with the same identity can tell.
    for (const runner of this.#hosted.all) runner.close('outcome_unknown', 'storage_failed');
    this.#changed();
    this.feeds.closeAll();
  }

  /** Resolves when those know what happened who must: the others, or the next process here. */
  #leaveWord(error: unknown): Promise<void> {
    const isLoss = !this.membership.isAlone && isLossOfStore(error);
    if (isLoss) this.#leftWord ??= this.membership.poison();
    // What a checkpoint covers is committed for certain: the next process will not drop it either (reliability.md §2.4).
    else if (isQuarantine(error)) this.#leftWord ??= this.#maintenance.checkpointAll().catch(() => {});
    return this.#leftWord ?? Promise.resolve();
  }
}

/** Others must not rely any more on what this store acknowledged (reliability.md §2.9). */
function isLossOfStore(error: unknown): error is StorageError | ReplicaTrouble {
  if (error instanceof ReplicaTrouble) return error.kind === 'rotateStorage';
  return error instanceof StorageError && ['failed', 'doubtful', 'corrupt'].includes(error.code);
}

/** A leader wants committed entries to be dropped. */
function isQuarantine(error: unknown): boolean {
  return error instanceof ReplicaTrouble && error.kind === 'quarantine';
}
