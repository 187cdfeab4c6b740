import { lacksDiskSpace } from '../../../proto/limits.ts';
import { StorageError, type StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import {
  ControllerDriver,
  type Propose,
  reportsTrouble,
} from '../../coordinator/controller-driver.ts';
import type {
  AbsentNodes,
  ClusterRecord,
  ControllerSeat,
  Coordinator,
  CoordinatorEvent,
  RegisteredNodes,
} from '../../coordinator/coordinator.ts';
import { assert } from '../../core/assert.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type {
  ControllerDecision,
  NodeReport,
} from '../../core/cluster/controller/controller-view.ts';
import { missingNodes, wantedReplicaCount } from '../../core/cluster/controller/expected-nodes.ts';
import { writableBytes } from '../../core/cluster/replica/partition-disk-space.ts';
import {
  type PartitionRecord,
  remainingMembers,
  type VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import { CoalescedTask } from '../coalesced-task.ts';
import type { ClusterState } from '../events/event-detector.ts';
import type { EventLog } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import { ClusterAdmission, RecordsDistrusted } from '../recovery/cluster-admission.ts';
import { MemberStore } from '../recovery/store-with-member-metadata.ts';
import { waitTextsByNode } from '../recovery/wait-reason-text.ts';
import type { DiskSpaceMonitor } from '../store/disk-space-monitor.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';
import type { SyncLatencyMeter } from '../store/sync-latency-meter.ts';
import { type After, withinTime } from '../time/clock.ts';
import { ClusterClocks } from '../time/cluster-clocks.ts';
import { Connectivity } from './connectivity.ts';
import { setDraining } from './drain-node.ts';
import {
  type BaseNodeOptions,
  type ClusterOptions,
  joinCluster,
  registerNode,
} from './join-cluster.ts';
import { LeaderCache } from './leader-cache.ts';
import { moveLeader } from './move-leader.ts';
import { type ClusterDescription, type NodeDescription, nodeReport } from './node-description.ts';
import { withinNodeLimit } from './node-limit.ts';
import { fenceOlderNodes, offeredLevels } from './offered-feature-levels.ts';
import { PeerCalls } from './peer-call-client.ts';
import { PeerInfoCache } from './peer-info-cache.ts';
import type { PeerCall, PeerResponse } from './peer-network-types.ts';
import { prepareStandaloneStore } from './prepare-standalone-store.ts';
import { ReplicaOpener } from './replica-opener.ts';
import { ReplicationFactor } from './replication-factor.ts';
import { RetiredReplicas } from './retired-replicas.ts';
import { SlowNodeMonitor } from './slow-node-monitor.ts';

export interface MembershipOptions extends BaseNodeOptions {
  readonly hosted: HostedPartitions;
  readonly syncs: SyncLatencyMeter;
  readonly cpuMs?: (() => number) | undefined;
  /** Handles a call that this node makes to itself. */
  handleCall(call: PeerCall, signal: AbortSignal): Promise<PeerResponse>;
  readonly after: After;
  readonly events: EventLog;
  /** Number of data partitions. Available once the catalog has been read. */
  readonly partitions: () => number;
  /** Called when the cluster or a link has changed, or a node has reported trouble. */
  readonly onNews: () => void;
  readonly onFailure: (error: Error) => void;
}

type OwnSpace = Pick<DiskSpaceMonitor, 'isFull' | 'freeBytes'>;

/** The shortest interval between two reports. Each slow tick may send one. */
const reportMs = 250;
/** The interval between reports without news. The controller forgets a report after 2 s. */
const calmReportMs = 800;
/** For this long after trouble or a change in the cluster, every report counts as news. */
const newsMs = 3_000;
/** A lost peer is reported to the controller after this time. */
const reconnectMs = 100;
/** The time after joining in which a starved node opens its first connections. */
const firstConnectMs = 15_000;
/** How long a request waits for the records of all partitions. The read itself continues. */
const readAllMs = 1_000;
const decideMs = 100;
/** How long a node tries to mark its failed store at the coordinator. */
const poisonMs = 3_000;
/** Timeout for reading one partition's leader and replicas from the coordinator. */
const readMs = 500;

/**
 * A node's membership of its cluster: its session with the coordinator, and what it knows of its
 * peers. A single node is a cluster of one.
 */
export class Membership {
  readonly leaders: LeaderCache;
  readonly calls: PeerCalls;
  readonly peerInfo: PeerInfoCache;
  readonly replicas: ReplicaOpener;
  readonly connectivity: Connectivity;
  readonly speed: SlowNodeMonitor;
  readonly clocks: ClusterClocks;
  readonly replication = new ReplicationFactor();
  /** The random id of this run of the node. */
  process = '';
  /** Whether the coordinator responds. */
  isReachable = true;
  /** Whether the session with the coordinator has expired, and no new one has begun. */
  isSessionOver = false;
  /** Undefined on a single node. */
  admission: ClusterAdmission | undefined;
  /** Undefined on a single node. */
  retired: RetiredReplicas | undefined;
  /**
   * Runs elections and replica placement whenever this node is the cluster controller. Undefined on
   * a single node.
   */
  #controller: ControllerDriver | undefined;
  #seat: ControllerSeat | undefined;
  #isClosed = false;
  readonly #options: MembershipOptions;
  readonly #connected = new Set<string>();
  readonly #wereConnected = new Set<string>();
  /** The time by which even a starved node should have reached all its peers. */
  #connectedBy = Number.POSITIVE_INFINITY;
  #coordinator: Coordinator | undefined;
  #incarnation = '';
  #storageId = '';
  #store: MemberStore | undefined;
  #nodes: RegisteredNodes = new Map();
  #absent: AbsentNodes = new Map();
  #cluster: ClusterRecord | undefined;
  /** Counts the proposals that operators have caused at this node, to give each a unique id. */
  #proposals = 0;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #reportSentAt = Number.NEGATIVE_INFINITY;
  #newsAt = Number.NEGATIVE_INFINITY;
  #decidedAt = Number.NEGATIVE_INFINITY;
  /** Callbacks that wait for the next event of the coordinator. */
  readonly #waiting = new Set<() => void>();
  /** Gets every partition's record, one read at a time (docs/internals/replication.md, rule 55). */
  readonly #placement = new CoalescedTask<ReadonlyMap<number, VersionedRecord>>(
    () => new Promise((resolve) => this.coordinator.readPlacement(resolve)),
  );

  constructor(options: MembershipOptions) {
    this.#options = options;
    const { name, clock, cluster, after, hosted, handleCall } = options;
    this.leaders = new LeaderCache({ read: (...call) => this.coordinator.read(...call) }, () =>
      clock.steady(),
    );
    const isServing = (partition: number) => hosted.runnerOf(partition)?.isServing === true;
    this.calls = new PeerCalls({
      name,
      leaders: this.leaders,
      network: cluster?.network,
      after,
      isServing,
      answer: handleCall,
    });
    this.peerInfo = new PeerInfoCache(this.calls);
    this.connectivity = new Connectivity({ ...options, membership: this });
    this.speed = new SlowNodeMonitor({
      ...options,
      nodes: () => this.#nodes,
      testWrite: () => this.admission?.testWrite(),
    });
    this.clocks = new ClusterClocks({
      ...options,
      cluster,
      timerFactor: () => this.speed.cpu.timerFactor,
      members: () => this.#members,
      canCommitAlone: () => hosted.all.some((runner) => runner.commitsAlone),
    });
    this.replicas = new ReplicaOpener({
      ...options,
      leaders: this.leaders,
      calls: this.calls,
      connected: this.#connected,
      store: () => this.#store,
      registration: () => ({ storageId: this.#storageId, incarnation: this.#incarnation }),
      watch: (partition) => this.coordinator.watch(partition),
      read: (partition) => this.#read(partition),
      readAll: () => this.#placement.run(),
      isClosed: () => this.#isClosed,
    });
  }

  get coordinator(): Coordinator {
    assert(
      this.#coordinator !== undefined,
      'the coordinator is asked before the node has registered',
    );
    return this.#coordinator;
  }

  get coordinatorServers(): Coordinator['servers'] {
    return this.#coordinator?.servers;
  }

  get nodes(): RegisteredNodes {
    return this.#nodes;
  }

  /** The reason why each unregistered node waits, if it runs. */
  get waitingPeers(): ReadonlyMap<string, string> {
    const announcements = (this.isReachable && this.#coordinator?.announcements) || [];
    return waitTextsByNode(announcements.filter(({ node }) => !this.#nodes.has(node)));
  }

  get replicationFactor(): number {
    return wantedReplicaCount(this.replication.settings.copies, this.#nodes, this.#absent);
  }

  /** The id of this node's store. Empty until the node has joined. */
  get storageId(): string {
    return this.#storageId;
  }

  /**
   * The cluster's id and partition count from the coordinator. The catalog of a new cluster must
   * use the same.
   */
  get clusterIdentity(): { id: string; partitions: number } | undefined {
    return this.#cluster && { id: this.#cluster.id, partitions: this.#cluster.partitions };
  }

  /**
   * State of the cluster for the event log; undefined for a single node, and before the cluster
   * exists.
   */
  get clusterState(): ClusterState | undefined {
    if (this.isAlone || this.#cluster === undefined) {
      return undefined;
    }
    const records = this.isReachable ? this.#controller?.records : undefined;
    const firstRecords = this.#controller?.firstRecords;
    const { stopped } = this.peerInfo;
    return {
      nodes: this.#nodes,
      connected: this.#connected,
      stopped,
      seat: this.#seat,
      records,
      firstRecords,
    };
  }

  get isAlone(): boolean {
    return this.#options.cluster === undefined;
  }

  /** Whether no election and no failure detection needs fast ticks. */
  get isCalm(): boolean {
    const { clock } = this.#options;
    const hasNews = clock.steady() - this.#newsAt <= newsMs || !this.#controller?.isCalm;
    const hasTrouble = !this.isReachable || this.speed.cpu.isSuspected || clock.doubtMs > 0;
    return this.isAlone || (!hasNews && !hasTrouble);
  }

  /**
   * Registers this node with the coordinator. A cluster node then waits until the cluster has
   * formed.
   */
  async join(opened: StorageIdentity): Promise<void> {
    const { name, coordinator: newCoordinator, partitions, cluster, storage } = this.#options;
    const identity =
      cluster === undefined ? await prepareStandaloneStore(opened, this.#options) : opened;
    this.#storageId = identity.storageId;
    this.process = identity.boots.at(-1)!;
    this.#coordinator = newCoordinator(name, identity, partitions);
    this.#coordinator.open((event) => this.#onEvent(event));
    const isKnown = await (cluster === undefined
      ? this.#joinAlone(identity)
      : this.#joinCluster(identity, cluster));
    // Until now the coordinator knew the store by an earlier process. On a full disk the next start
    // forgets it.
    if (isKnown && identity.boots.length > 1) {
      await storage.forgetOlderBoots().catch(ignoreFullDisk);
    }
  }

  async #joinAlone(identity: StorageIdentity): Promise<boolean> {
    await this.#register(identity, identity.storageId, () =>
      this.#options.storage.renewStorageId(),
    );
    return true;
  }

  /**
   * Resolves with whether a coordinator that forgets this process's registration would be noticed.
   */
  async #joinCluster(identity: StorageIdentity, cluster: ClusterOptions): Promise<boolean> {
    const { coordinator } = this;
    const { storage } = this.#options;
    const hasFailed = cluster.forgetFailure !== undefined || identity.loss !== undefined;
    const store = await MemberStore.open(storage, identity, hasFailed);
    await cluster.forgetFailure?.();
    await storage.forgetLoss?.();

    const known = {
      records: this.leaders.all,
      nodes: () => this.#nodes,
      missingNodes: () => missingNodes(this.#absent),
      replicaSettings: () => this.replication.settings,
    };
    const admission = new ClusterAdmission({
      ...this.#options,
      ...cluster,
      ...known,
      identity,
      store,
      calls: coordinator.recovery!,
    });
    this.#store = store;
    this.admission = admission;
    this.retired = new RetiredReplicas({
      ...this.#options,
      keepMs: cluster.keepMovedReplicasMs,
      store,
      admission,
      membership: this,
      // The store closes under a running deletion.
      onFailure: (error) => this.#isClosed || this.#options.onFailure(error),
    });
    await withinNodeLimit(store, coordinator, cluster.expectNodes, async () => {
      await admission.enter();
      await this.#register(identity, store.storageId, () => store.renew());
    });
    const entry = {
      ...this.#options,
      store,
      admission,
      coordinator,
      liveNodes: () => this.#nodes.size,
    };
    const record = await joinCluster({ ...entry, news: this.#nextEvent }, cluster);
    this.replication.joined(record);
    const isStamped = await admission.joined();
    this.#cluster = record;
    this.#connectedBy = this.#options.clock.steady() + firstConnectMs;
    this.#startController({ ...record, ...this.replication.settings });
    return isStamped;
  }

  /** Registers under `id`, which differs from the opened store's if this process has renewed it. */
  async #register(
    opened: StorageIdentity,
    id: string,
    renew: () => Promise<string>,
  ): Promise<void> {
    const store = {
      storageId: id,
      bootSequence: opened.bootSequence,
      boots: opened.boots,
      isNew: id !== opened.storageId,
    };
    const { incarnation, storageId } = await registerNode(
      store,
      this.coordinator,
      this.#options,
      renew,
    );
    this.#incarnation = incarnation;
    this.#storageId = storageId;
  }

  /**
   * Reads every partition's leader and replicas from the coordinator; undefined after a timeout.
   */
  #readAll(): Promise<ReadonlyMap<number, VersionedRecord> | undefined> {
    return withinTime(this.#options.after, readAllMs, this.#placement.run());
  }

  connected(node: string): void {
    this.#options.onNews();
    this.#connected.add(node);
    this.#wereConnected.add(node);
    this.peerInfo.connected(node);
    this.#controller?.connected(node);
    this.#options.hosted.notify({ type: 'connected', node });
  }

  disconnected(node: string): void {
    this.#options.onNews();
    this.#connected.delete(node);
    this.peerInfo.disconnected(node);
    const now = this.#options.clock.steady();
    this.#controller?.disconnected(node, now);
    this.connectivity.check();
    this.#options.hosted.notify({ type: 'disconnected', node });
    // Elections wait for reports, so report soon. The short delay lets a peer reconnect first.
    this.#reportedAt = Math.min(this.#reportedAt, now - reportMs + reconnectMs);
  }

  /** Collects the descriptions of all nodes. `own` is this node's. */
  async describe(own: NodeDescription): Promise<ClusterDescription> {
    const { name } = this.#options;
    const others = [...this.#nodes].filter(([node]) => node !== name);
    const nodes = others.map(async ([node, { isDraining, zone }]) => {
      return { name: node, isDraining, zone, description: await this.peerInfo.describe(node) };
    });
    const { isDraining = false, zone } = this.#nodes.get(name) ?? {};
    return {
      coordinator: this.isAlone ? 'standalone' : 'zookeeper',
      isReachable: this.isReachable,
      coordinatorServers: this.coordinatorServers,
      peerInfo: this.peerInfo,
      controller: this.#seat?.node,
      featureLevel: this.#options.hosted.catalog.log.state.featureLevel,
      copies: this.replicationFactor,
      absent: this.#absent,
      waiting: this.waitingPeers,
      nodes: [{ name, isDraining, zone, description: own }, ...(await Promise.all(nodes))],
      bridged: this.connectivity.brokenLinks,
      remembered: (partition) => this.remembered(partition),
    };
  }

  /** Asks each other registered node for its description; undefined if it does not respond. */
  async describePeers(): Promise<ReadonlyMap<string, NodeDescription | undefined>> {
    const peers = [...this.#nodes.keys()].filter((node) => node !== this.#options.name).sort();
    const asked = peers.map(async (node) => [node, await this.calls.describe(node)] as const);
    return new Map(await Promise.all(asked));
  }

  /** A partition's last known record, without the members whose stores were given up. */
  remembered(partition: number): PartitionRecord | undefined {
    const record = this.leaders.record(partition)?.record;
    return record && { ...record, inSync: remainingMembers(record, this.#nodes) };
  }

  /**
   * Asks every node for the feature level that it offers; undefined for a node that does not
   * respond.
   */
  async featureLevels(): Promise<ReadonlyMap<string, number | undefined>> {
    const records = await this.#readAll();
    return offeredLevels([this.#options.name, ...this.#nodes.keys()], records, this.calls);
  }

  fenceOlderNodes(level: number): Promise<void> {
    return fenceOlderNodes(this.coordinator, level);
  }

  /** Starts or cancels the drain of a node. Rejects with `BrokerError`. */
  async setDraining(node: string, isDraining: boolean): Promise<void> {
    if (this.isAlone) {
      throw new BrokerError('node_alone');
    }
    await setDraining(node, isDraining, {
      nodes: this.#nodes,
      absent: this.#absent,
      coordinator: this.coordinator,
      readAll: () => this.#readAll(),
      nonce: this.#nonce,
    });
  }

  readonly #nonce = (): string => `${this.#incarnation}:moves:${this.#proposals++}`;

  /**
   * Makes `node` the leader and the preferred replica of a partition. Rejects with `BrokerError`.
   */
  async moveLeader(partition: number, node: string): Promise<void> {
    const { coordinator } = this;
    if (this.isAlone) {
      throw new BrokerError('node_alone');
    }
    if (partition > this.#cluster!.partitions) {
      throw new BrokerError('partition_not_found');
    }
    await moveLeader(node, {
      nodes: () => this.#nodes,
      read: () => this.#read(partition),
      handOver: (leader, proposal) =>
        this.calls.handOver(leader, partition, proposal, (callback) =>
          coordinator.propose(partition, proposal, callback),
        ),
      nonce: this.#nonce,
    });
  }

  /**
   * Passes a node's report to the controller: to the one that runs here, or to another node if the
   * caller asks.
   */
  reported(caller: string, report: NodeReport): void {
    const { name, clock } = this.#options;
    const { origin } = report;
    const node =
      origin === undefined
        ? caller
        : [...this.#nodes].find(([, one]) => one.incarnation === origin)?.[0];
    // The report of a process that has left is void.
    if (node === undefined) {
      return;
    }
    const controller = this.#seat?.node ?? name;
    // Only the first receiver relays, so that a report cannot circle between nodes that disagree
    // about the controller.
    const mustRelay = origin !== undefined && node === caller && controller !== name;
    if (mustRelay) {
      this.#sendReport(controller, report);
    } else {
      this.#controller?.reported(node, { ...report, at: clock.steady() });
    }
    if (reportsTrouble(report)) {
      this.#options.onNews();
    }
  }

  /**
   * Returns the disk space that a partition led here can use on its replicas. `own` is this node's
   * free space.
   */
  readonly freeSpaceFor = (partition: number, own: number): number => {
    const known = this.leaders.record(partition);
    const vitals = this.#options.cluster?.network.vitals;
    if (known === undefined || vitals === undefined) {
      return own;
    }
    const freeOf = (node: string) => vitals.get(node)?.freeBytes ?? Number.POSITIVE_INFINITY;
    const { inSync } = known.record;
    const mustKeepAll =
      this.#options.hosted.runnerOf(partition)?.leading?.mayRemoveMembers === false;
    const minInSync = mustKeepAll ? inSync.length : known.record.minInSync;
    return writableBytes(
      own,
      this.#options.name,
      { inSync: inSync.map(({ node }) => node), minInSync },
      freeOf,
    );
  };

  /**
   * The number of peers whose last heartbeat says that they are below the minimum of free space.
   */
  get fullPeers(): number {
    const peers = [...(this.#options.cluster?.network.vitals.values() ?? [])];
    return peers.filter(({ freeBytes }) => freeBytes !== undefined && lacksDiskSpace(freeBytes))
      .length;
  }

  /** Runs the cluster controller's timers, and sends it this node's health report when due. */
  tick(now: number, space: OwnSpace): void {
    this.admission?.tick(now);
    this.peerInfo.tick(now);
    if (now - this.#decidedAt >= decideMs * this.speed.cpu.timerFactor) {
      this.#decidedAt = now;
      this.speed.checkStore(now);
      this.#controller?.tick(now, this.speed.slowNodes);
    }
    if (!this.isAlone && now - this.#reportedAt >= reportMs) {
      this.#reportedAt = now;
      this.#report(now, space);
    }
  }

  #report(now: number, { isFull, freeBytes }: OwnSpace): void {
    const seat = this.#seat;
    if (seat === undefined) {
      return;
    }
    const others = [...this.#nodes.keys()].filter((node) => node !== this.#options.name);
    const unreachable = new Set(others.filter((node) => this.#isUnreachable(node, now)));
    const mustNotLead = new Set([...this.connectivity.mustNotLead, ...this.speed.mustNotLead]);
    const health = { at: now, unreachable, isFull, freeBytes, mustNotLead };
    const report = nodeReport(this.#options.hosted, health);

    if (reportsTrouble(report)) {
      this.#newsAt = now;
    }
    if (now - this.#newsAt > newsMs && now - this.#reportSentAt < calmReportMs) {
      return;
    }

    this.#reportSentAt = now;
    // While the link is broken, a peer takes the report (docs/internals/replication.md, rule 3).
    const relay = this.connectivity.detourTo(seat.node);
    if (relay === undefined) {
      this.#sendReport(seat.node, report);
    } else {
      this.#sendReport(relay, { ...report, origin: this.#incarnation });
    }
  }

  /** Whether to complain of a peer. A starved node first gives its handshakes time to finish. */
  #isUnreachable(node: string, now: number): boolean {
    const isConnecting =
      this.speed.cpu.isStarved && !this.#wereConnected.has(node) && now < this.#connectedBy;
    return !this.#connected.has(node) && !isConnecting;
  }

  #sendReport(to: string, report: NodeReport): void {
    // A lost report is replaced by the next one.
    this.calls.ask(to, { type: 'report', report }).catch(() => undefined);
  }

  /**
   * Marks this node's store as failed at the coordinator. Resolves when that is done, or after a
   * timeout.
   */
  async poison(): Promise<void> {
    const coordinator = this.#coordinator;
    if (coordinator !== undefined) {
      await withinTime<void>(this.#options.after, poisonMs, (resolve) =>
        coordinator.poison(this.#storageId, resolve),
      );
    }
  }

  /** Leaves the cluster at once. Resolves when finished responses have been sent to the peers. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.admission?.close();
    this.#coordinator?.close();
    await this.#options.cluster?.network.close();
  }

  /**
   * The registered and the missing nodes. Undefined until this node has joined, because more may be
   * about to.
   */
  get #members(): ReadonlySet<string> | undefined {
    if (this.#cluster === undefined || this.#nodes.size + this.#absent.size === 0) {
      return undefined;
    }
    return new Set([this.#options.name, ...this.#nodes.keys(), ...missingNodes(this.#absent)]);
  }

  /** Resolves with the next event of the coordinator. */
  readonly #nextEvent = (): Promise<void> => new Promise((resolve) => this.#waiting.add(resolve));

  /** Starts the driver that acts as the controller whenever this node is chosen. */
  #startController(cluster: ClusterRecord): void {
    const { clock, cluster: options } = this.#options;
    const handOver = ({ partition, handsOver, proposal }: ControllerDecision, propose: Propose) => {
      void this.calls.handOver(handsOver!, partition, proposal, propose);
    };
    const settings = options?.controller;
    // Across one broken link, the two nodes would take the role from each other for ever.
    const mayReplace = (controller: string) =>
      !this.connectivity.isCutOff && !this.connectivity.isSeenByPeer(controller);
    const { coordinator } = this;
    this.#controller = new ControllerDriver({
      coordinator,
      cluster,
      handOver,
      mayReplace,
      settings,
    });
    const now = clock.steady();
    this.#controller.registered(this.#incarnation, now);
    this.#controller.handleEvent({ type: 'nodes', nodes: this.#nodes, absent: this.#absent }, now);
    this.#controller.handleEvent({ type: 'controller', seat: this.#seat }, now);
  }

  #read(partition: number): Promise<VersionedRecord | undefined> {
    return withinTime<VersionedRecord | undefined>(this.#options.after, readMs, (resolve) =>
      this.coordinator.read(partition, true, resolve),
    );
  }

  #onEvent(event: CoordinatorEvent): void {
    const { hosted, onFailure } = this.#options;
    const now = this.#options.clock.steady();
    this.#newsAt = now;
    this.#options.onNews();
    this.#controller?.handleEvent(event, now);
    this.admission?.handleEvent(event);
    switch (event.type) {
      case 'record': {
        const { partition, versioned } = event;
        this.leaders.learn(partition, versioned);
        hosted.runnerOf(partition)?.notifyReplica({ type: 'record', versioned, isCurrent: false });
        break;
      }
      case 'session':
        this.isReachable = event.state === 'reachable';
        this.isSessionOver = event.state === 'expired';
        hosted.notify({ type: 'coordinator', isReachable: event.state === 'reachable' });
        break;
      case 'registered':
        this.#incarnation = event.incarnation;
        hosted.notify({ type: 'registered', incarnation: event.incarnation });
        break;
      case 'superseded':
        // Before the store is stamped, a coordinator that has lost the registration looks like
        // another process.
        onFailure(
          this.admission?.isStamped === false
            ? new RecordsDistrusted()
            : new StorageError('in_use', event.reason),
        );
        break;
      case 'cluster':
        this.replication.update(event.cluster);
        break;
      case 'placement':
        this.replicas.openNewlyPlaced();
        break;
      case 'nodes':
        this.#nodes = event.nodes;
        this.#absent = event.absent ?? new Map();
        this.#options.cluster?.network.know(
          new Map([...event.nodes].map(([node, { address }]) => [node, address])),
        );
        break;
      case 'controller':
        this.#seat = event.seat;
        // Report at once: a new controller needs the log ends before it can elect.
        this.#reportedAt = Number.NEGATIVE_INFINITY;
        break;
    }
    for (const wake of this.#waiting) {
      wake();
    }
    this.#waiting.clear();
  }
}
