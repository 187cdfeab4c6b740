import { assert } from '../../core/assert.ts';
import type { Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { NodeAnnouncement } from '../../core/cluster/recovery/store-admission.ts';
import type { StoreIdentity } from '../../core/cluster/replica/check-store-identity.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import { withReplicationFactor } from '../../core/cluster/replica/raise-replication-factor.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type {
  ClusterRecord,
  Coordinator,
  CoordinatorEvent,
  CoordinatorGuard,
  OnOutcome,
  RecoveryCalls,
  RegistrationOutcome,
} from '../coordinator.ts';
import {
  absentNodes,
  readAndWatch,
  readNodes,
  readRecord,
  readRecords,
  registeredNodes,
  versionedRecord,
} from './cluster-reads.ts';
import {
  clusterChanges,
  emptyData,
  proposalChanges,
  seatChanges,
  seatRemoval,
  writeChange,
} from './cluster-transactions.ts';
import { EnsembleMonitor } from './ensemble-monitor.ts';
import { NodeRegistration, type OwnRegistration } from './node-registration.ts';
import type { ZooKeeperLocation } from './parse-zookeeper-url.ts';
import { RecordCache } from './record-cache.ts';
import { RecoveryZnodes } from './recovery-znodes.ts';
import { WatchedRead } from './watched-read.ts';
import { decodeCluster, decodeSeat, encodeContents } from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths, znodePaths } from './znode-paths.ts';
import { deferInOrder, ZooKeeperRefusal, ZooKeeperUnreachable } from './znode-types-and-errors.ts';
import { type SessionChange, ZooKeeperSession } from './zookeeper-session.ts';

export interface ZooKeeperOptions extends ZooKeeperLocation {
  readonly node: string;
  readonly zone?: string | undefined;
  /** The secret that all nodes share. Without it, the znodes can be neither read nor changed. */
  readonly secret: string;
  readonly sessionTimeoutMs?: number;
  /** The time from the last move until all records are read again. Only tests change it. */
  readonly recheckMs?: number | undefined;
  /** Whether to check all servers regularly, if there are several. */
  readonly watchesEnsemble?: boolean;
  /** Called at a permanent error, such as a wrong secret or a znode with foreign content. */
  readonly onFailure: (error: Error) => void;
}

/** Default ZooKeeper session timeout, far above the longest stall of the event loop. */
export const sessionTimeoutMs = 10_000;
/**
 * Interval at which all watched znodes are read again. This only guards against bugs in ZooKeeper
 * or its client.
 */
const reconcileMs = 30_000;

/**
 * The cluster coordinator on ZooKeeper. Reads may be stale, so only conditional writes guarantee
 * consistency.
 *
 * It keeps this process registered across ZooKeeper sessions. In a new session it registers again
 * before it emits other events. It watches the cluster's settings, nodes, controller, placement and
 * partition records, and emits an event when one has changed.
 */
export class ZooKeeperCoordinator implements Coordinator {
  announcements: readonly NodeAnnouncement[] = [];
  readonly #options: ZooKeeperOptions;
  readonly #paths: ZnodePaths;
  readonly #registration: NodeRegistration;
  readonly #recovery: RecoveryZnodes;
  readonly #ensemble: EnsembleMonitor;
  #guard: CoordinatorGuard | undefined;
  /** The listener for coordinator events. Undefined before `open` and after `close`. */
  #onEvent: ((event: CoordinatorEvent) => void) | undefined;
  /** The ZooKeeper watches, by subject: for example the node list or one partition. */
  readonly #watches = new Map<string, WatchedRead>();
  /**
   * The last reported value of each ZooKeeper watch, so that an unchanged value causes no second
   * event.
   */
  readonly #lastEmitted = new Map<string, string | number>();
  /** The current ZooKeeper session. `open` starts the first one. */
  #session!: ZooKeeperSession;
  #sessionNumber = 1;
  #registered: OwnRegistration | undefined;
  /** The id under which this process is registered in the current ZooKeeper session. */
  #incarnation: string | undefined;
  /**
   * Counts ZooKeeper session state changes, so that code can notice a disconnect that happened
   * during an `await`.
   */
  #stateChanges = 0;
  #isReady = false;
  #isReportedReachable = false;
  /** Callbacks that resume calls to ZooKeeper when it is connected again. */
  readonly #waiting = new Set<() => void>();
  #reconcileTimer: NodeJS.Timeout | undefined;
  /**
   * Each partition's leader and replicas as last seen, to detect whether a proposed change moves
   * replicas.
   */
  readonly #known = new Map<number, VersionedRecord>();
  readonly #cache = new RecordCache((partition, changed) => this.#fetch(partition, changed));
  /** Runs from the last move until the cached records are read again. */
  #recheckTimer: NodeJS.Timeout | undefined;

  constructor(options: ZooKeeperOptions) {
    assert(isSegment(options.node), `a node is called "${options.node}"`);
    assert(options.secret !== '', 'there is no secret for ZooKeeper');
    this.#options = options;
    this.#paths = znodePaths(options.path);
    this.#registration = new NodeRegistration(this.#paths, options.node, options.zone);
    this.#recovery = new RecoveryZnodes(this.#paths, options.node);
    this.#ensemble = new EnsembleMonitor(options.servers);
  }

  get servers(): Coordinator['servers'] {
    return this.#ensemble.servers;
  }

  readonly recovery: RecoveryCalls = {
    inspect: (callback) => this.#insist((session) => this.#recovery.inspect(session), callback),
    guard: (guard) => {
      this.#guard = guard;
    },
    stamp: (callback) => {
      const incarnation = this.#isReady ? this.#incarnation : undefined;
      const stamp = async () =>
        incarnation ? this.#recovery.stamp(this.#session, incarnation) : undefined;
      this.#respond(stamp().catch(this.#failed), (value) => callback(value ?? undefined));
    },
    announce: (announcement, report, callback) =>
      this.#insist((session) => this.#recovery.announce(session, announcement, report), callback),
    request: (request, callback) =>
      this.#insist((session) => this.#recovery.request(session, request), callback),
    readReports: (request, callback) =>
      this.#insist((session) => this.#recovery.readReports(session, request), callback),
    recover: (change, callback) =>
      this.#attempt((session) => this.#recovery.recover(session, change), callback),
  };

  open(onEvent: (event: CoordinatorEvent) => void): void {
    assert(this.#session === undefined, 'the coordinator is opened twice');
    this.#onEvent = onEvent;
    this.#session = this.#newSession();
    // The settings come first, so that a new controller has them before it decides.
    this.#watches.set(
      'cluster',
      new WatchedRead((changed) => this.#readSettings(changed), this.#failed),
    );
    this.#watches.set(
      'nodes',
      new WatchedRead((changed) => this.#readNodes(changed), this.#failed),
    );
    this.#watches.set(
      'controller',
      new WatchedRead((changed) => this.#readSeat(changed), this.#failed),
    );
    this.#watches.set(
      'placement',
      new WatchedRead((changed) => this.#watchPlacement(changed), this.#failed),
    );
    this.#watches.set(
      'recovery',
      new WatchedRead((changed) => this.#readRecovery(changed), this.#failed),
    );
    this.#watches.set(
      'announcements',
      new WatchedRead((changed) => this.#readAnnouncements(changed), this.#failed),
    );
    if (this.#options.watchesEnsemble && this.#options.servers.length > 1) {
      void this.#ensemble.start();
    }
    this.#reconcileTimer = setInterval(() => {
      if (this.#isReady) {
        this.#refreshWatches();
      }
    }, reconcileMs);
  }

  close(): void {
    this.#onEvent = undefined;
    this.#stateChanges += 1;
    clearInterval(this.#reconcileTimer);
    clearTimeout(this.#recheckTimer);
    this.#ensemble.close();
    this.#session?.close();
  }

  register(
    store: StoreIdentity,
    address: string,
    callback: (outcome: RegistrationOutcome) => void,
  ): void {
    const own = { store, address };
    // A response always belongs to the current session, because an ended session rejects all its
    // open requests.
    const registered = this.#retry(async (session) => {
      const outcome = await this.#registration.register(session, own, this.#incarnationOf(own));
      if (outcome.type === 'registered') {
        this.#registered = own;
        this.#incarnation = outcome.incarnation;
        this.#refreshWatches();
      }
      return outcome;
    });
    this.#respond(registered, callback);
  }

  poison(storageId: string, callback: () => void): void {
    this.#insist((session) => this.#registration.poison(session, storageId), callback);
  }

  setDraining(node: string, isDraining: boolean, callback: OnOutcome): void {
    this.#attempt(async (session) => {
      if (!isSegment(node)) {
        return 'refused';
      }
      await this.#registration.setDraining(session, node, isDraining);
      return 'done';
    }, callback);
  }

  fenceOlderNodes(level: number, callback: OnOutcome): void {
    const path = this.#paths.node(levelFence);
    const data = Buffer.from(String(level));
    this.#attempt(async (session) => {
      // A change is refused when another node has written the fence meanwhile.
      for (let tries = 0; tries < 2; tries++) {
        const fence = await this.#readCurrent(session, path);
        if (Number(fence?.data.toString()) >= level) {
          return 'done';
        }
        if ((await session.change([writeChange(path, data, fence?.version)])) === 'done') {
          return 'done';
        }
      }
      return 'refused';
    }, callback);
  }

  readCluster(callback: (cluster: ClusterRecord | undefined) => void): void {
    const path = this.#paths.cluster;
    const read = this.#retry(async (session) => {
      const znode = await this.#readCurrent(session, path);
      return znode && decodeCluster(path, znode.data);
    });
    this.#respond(read, callback);
  }

  createCluster(
    cluster: ClusterRecord,
    records: ReadonlyMap<number, PartitionRecord>,
    callback: OnOutcome,
    timeline?: Timeline,
  ): void {
    this.#attempt(
      (session) => session.change(clusterChanges(this.#paths, cluster, records, timeline)),
      callback,
    );
  }

  raiseReplicationFactor(replicationFactor: number, callback: OnOutcome): void {
    const path = this.#paths.cluster;
    this.#attempt(async (session) => {
      const znode = await this.#readCurrent(session, path);
      if (znode === undefined) {
        return 'refused';
      }
      const raised = withReplicationFactor(decodeCluster(path, znode.data), replicationFactor);
      return session.change([writeChange(path, encodeContents(raised), znode.version)]);
    }, callback);
  }

  replaceController(controllerEpoch: number): void {
    if (this.#incarnation === undefined) {
      return;
    }
    const seat = {
      node: this.#options.node,
      incarnation: this.#incarnation,
      controllerEpoch: controllerEpoch + 1,
    };
    const changes = [
      ...seatRemoval(this.#paths, controllerEpoch),
      ...seatChanges(this.#paths, seat),
    ];
    this.#session.change(changes).catch(this.#failed);
  }

  watch(partition: number): void {
    if (this.#watches.has(`record ${partition}`)) {
      return;
    }
    const watched = new WatchedRead(
      (changed) => this.#readRecord(partition, changed),
      this.#failed,
    );
    this.#watches.set(`record ${partition}`, watched);
    watched.refresh();
  }

  read(
    partition: number,
    isCurrent: boolean,
    callback: (versioned: VersionedRecord | undefined) => void,
  ): void {
    const path = this.#paths.partition(partition);
    const read = isCurrent ? this.#readCurrent(this.#session, path) : this.#session.read(path);
    const versioned = read.then(
      (znode) => znode && this.#learn(partition, versionedRecord(path, znode)),
    );
    this.#respond(versioned, callback);
  }

  readAll(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    const read = (partition: number) => this.#fetch(partition);
    this.#respond(readRecords(this.#session, this.#paths, read), callback);
  }

  readPlacement(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    const read = (partition: number) => this.#cache.get(partition);
    this.#insist((session) => readRecords(session, this.#paths, read), callback);
  }

  propose(
    partition: number,
    proposal: Proposal,
    callback: OnOutcome,
    controllerEpoch?: number,
  ): void {
    const { version, record } = proposal;
    const known = this.#known.get(partition);
    const before = known?.version === version ? known.record : undefined;
    const changes = proposalChanges(this.#paths, partition, proposal, before, controllerEpoch);
    this.#attempt(async (session) => {
      const outcome = await session.change(changes);
      if (outcome === 'done') {
        this.#learn(partition, { version: version + 1, record });
      }
      return outcome;
    }, callback);
  }

  checkVersion(partition: number, version: number, callback: (isCurrent: boolean) => void): void {
    const check = {
      type: 'check',
      path: this.#paths.partition(partition),
      version: version - 1,
    } as const;
    // Record version 0 would become znode version -1, which matches any version.
    const isPossible = version > 0;
    this.#attempt(
      (session) => (isPossible ? session.change([check]) : Promise.resolve('refused')),
      (outcome) => callback(outcome === 'done'),
    );
  }

  /**
   * Runs `work` once ZooKeeper is connected, and runs it again whenever a lost connection makes it
   * fail.
   */
  async #retry<T>(work: (session: ZooKeeperSession) => Promise<T>): Promise<T> {
    for (;;) {
      if (!this.#isReady) {
        await new Promise<void>((resolve) => this.#waiting.add(resolve));
      }
      try {
        return await work(this.#session);
      } catch (error) {
        if (!(error instanceof ZooKeeperUnreachable)) {
          throw error;
        }
      }
    }
  }

  #insist<T>(work: (session: ZooKeeperSession) => Promise<T>, callback: (value: T) => void): void {
    this.#respond(this.#retry(work), callback);
  }

  #refreshWatches(): void {
    for (const watched of this.#watches.values()) {
      watched.refresh();
    }
  }

  async #readSettings(changed: () => void): Promise<void> {
    const path = this.#paths.cluster;
    const znode = await readAndWatch(this.#session, path, changed);
    if (znode === undefined) {
      return;
    }
    this.#emitIfNew('cluster', znode.data.toString(), {
      type: 'cluster',
      cluster: decodeCluster(path, znode.data),
    });
  }

  async #readNodes(changed: () => void): Promise<void> {
    const own = this.#incarnation;
    const readings = await readNodes(this.#session, this.#paths, changed);
    const nodes = registeredNodes(readings);
    const absent = absentNodes(readings, nodes);
    this.#emitIfNew('nodes', JSON.stringify([...nodes, ...absent]), {
      type: 'nodes',
      nodes,
      absent,
    });
    // A read that began before this process registered proves nothing.
    if (
      own === undefined ||
      own !== this.#incarnation ||
      readings.get(this.#options.node)?.live.has(own)
    ) {
      return;
    }
    // Another process replaced the registration, or an operator deleted it. Registering again in a
    // new session shows whether this process may continue.
    this.#session.close();
    this.#onSessionChange('expired');
  }

  /**
   * Reads from ZooKeeper which node is the controller, and tries to become it if there is none.
   * `changed` is called when the controller changes.
   */
  async #readSeat(changed: () => void): Promise<void> {
    const paths = this.#paths;
    const { node } = this.#options;
    const znode = await readAndWatch(this.#session, paths.seat, changed);
    const seat = znode && decodeSeat(paths.seat, znode.data);
    this.#emitIfNew('controller', JSON.stringify(seat ?? null), { type: 'controller', seat });
    const incarnation = this.#incarnation;
    if (seat !== undefined || incarnation === undefined) {
      return;
    }
    const epoch = await this.#session.read(paths.controllerEpoch);
    if (epoch === undefined) {
      return;
    }
    await this.#session.change(
      seatChanges(paths, { node, incarnation, controllerEpoch: epoch.version + 1 }),
    );
  }

  async #watchPlacement(changed: () => void): Promise<void> {
    const znode = await readAndWatch(this.#session, this.#paths.placement, changed);
    if (znode === undefined) {
      return;
    }
    const before = this.#lastEmitted.get('placement') ?? znode.version;
    if (before !== znode.version) {
      this.#recheckLater();
    }
    this.#emitIfNew('placement', znode.version, { type: 'placement' });
  }

  /** Has all records read again once the moves pause, in case a bug has lost a notification. */
  #recheckLater(): void {
    const recheck = () => {
      this.#cache.clear();
      this.#emit({ type: 'placement' });
    };
    clearTimeout(this.#recheckTimer);
    this.#recheckTimer = setTimeout(recheck, this.#options.recheckMs ?? reconcileMs).unref();
  }

  async #readRecovery(changed: () => void): Promise<void> {
    const [requests, timeline] = await Promise.all([
      this.#session.children(this.#paths.requests, changed),
      readAndWatch(this.#session, this.#paths.history, changed),
    ]);
    if (this.#guard !== undefined) {
      this.#emitIfNew('recovery', `${requests} ${timeline?.version}`, { type: 'recovery' });
    }
  }

  async #readAnnouncements(changed: () => void): Promise<void> {
    this.announcements = await this.#recovery.announcements(this.#session, changed);
  }

  async #readRecord(partition: number, changed: () => void): Promise<void> {
    const path = this.#paths.partition(partition);
    const znode = await readAndWatch(this.#session, path, changed);
    if (znode === undefined) {
      return;
    }
    const versioned = this.#learn(partition, versionedRecord(path, znode));
    this.#emitIfNew(`record ${partition}`, versioned.version, {
      type: 'record',
      partition,
      versioned,
    });
  }

  #emitIfNew(subject: string, value: string | number, event: CoordinatorEvent): void {
    if (this.#lastEmitted.get(subject) === value) {
      return;
    }
    this.#lastEmitted.set(subject, value);
    this.#emit(event);
  }

  #incarnationOf({ store }: OwnRegistration): string {
    return `${store.storageId}-${store.bootSequence}-${this.#sessionNumber}`;
  }

  #newSession(): ZooKeeperSession {
    const { servers, secret, sessionTimeoutMs: timeoutMs = sessionTimeoutMs } = this.#options;
    const onChange = (news: SessionChange) => {
      if (session === this.#session && this.#onEvent !== undefined) {
        this.#onSessionChange(news);
      }
    };
    const session = new ZooKeeperSession({
      servers,
      secret,
      timeoutMs,
      heartbeatPath: this.#paths.base,
      onChange,
    });
    return session;
  }

  #onSessionChange(news: SessionChange): void {
    this.#stateChanges += 1;
    this.#isReady = false;
    // Watches end with their connection.
    this.#cache.clear();
    if (news === 'reachable') {
      this.#becomeReady(this.#stateChanges).catch(this.#failed);
      return;
    }
    if (news === 'expired') {
      this.#emit({ type: 'session', state: 'expired' });
      this.#incarnation = undefined;
      this.#sessionNumber += 1;
      this.#session = this.#newSession();
    } else if (this.#isReportedReachable) {
      this.#emit({ type: 'session', state: 'suspended' });
    }
    this.#isReportedReachable = false;
  }

  /**
   * Sets up a new ZooKeeper connection: creates missing znodes, asks the guard, registers this node
   * again if needed, and resumes calls and watches. Gives up if the count of session state changes
   * no longer equals `change`.
   */
  async #becomeReady(change: number): Promise<void> {
    const session = this.#session;
    const trusts = this.#guard?.();
    await this.#prepare(session);
    if (trusts !== undefined && !trusts(await this.#recovery.inspect(session))) {
      this.#emit({ type: 'distrusted' });
      return;
    }
    const registered = this.#registered;
    if (registered !== undefined && this.#incarnation === undefined) {
      const incarnation = this.#incarnationOf(registered);
      const reason = await this.#registration.registerAgain(session, registered, incarnation);
      if (change !== this.#stateChanges) {
        return;
      }
      if (reason !== undefined) {
        this.#emit({ type: 'superseded', reason });
        return;
      }
      this.#incarnation = incarnation;
      this.#emit({ type: 'registered', incarnation });
    }
    if (change !== this.#stateChanges) {
      return;
    }
    this.#isReady = true;
    this.#isReportedReachable = true;
    this.#emit({ type: 'session', state: 'reachable' });
    for (const wake of this.#waiting) {
      wake();
    }
    this.#waiting.clear();
    // After a reconnect, all events are emitted again, also for unchanged values.
    this.#lastEmitted.clear();
    this.#refreshWatches();
  }

  /** Creates the znodes that every cluster needs. Other nodes may do so at the same time. */
  async #prepare(session: ZooKeeperSession): Promise<void> {
    const { directories, controllerEpoch, placement } = this.#paths;
    // Later reads must be at least as new as this connection.
    await session.catchUp();
    for (const path of [...directories, controllerEpoch, placement]) {
      if (await session.exists(path)) {
        continue;
      }
      const outcome = await session.change([writeChange(path, emptyData)]);
      const isThere = outcome === 'done' || (await session.exists(path));
      if (!isThere) {
        throw new ZooKeeperRefusal(`the znode ${path} cannot be made`);
      }
    }
  }

  /** Reads a znode, including every write that ZooKeeper committed before this call. */
  async #readCurrent(
    session: ZooKeeperSession,
    path: string,
  ): ReturnType<ZooKeeperSession['read']> {
    // Both requests are sent at once, so they use the same connection.
    const [, znode] = await Promise.all([session.catchUp(), session.read(path)]);
    return znode;
  }

  /** Tries a write once. The outcome is `unknown` if ZooKeeper does not respond. */
  #attempt(
    change: (session: ZooKeeperSession) => Promise<ProposalOutcome>,
    callback: OnOutcome,
  ): void {
    const outcome = change(this.#session).catch((error: unknown): ProposalOutcome => {
      this.#failed(error);
      return 'unknown';
    });
    this.#respond(outcome, callback);
  }

  /**
   * Passes the result of a ZooKeeper request to `callback`. Never calls it if the request fails.
   */
  #respond<T>(result: Promise<T>, callback: (value: T) => void): void {
    // After a lost connection, events repeat the cluster's state instead.
    result.then((value) => this.#later(() => callback(value)), this.#failed);
  }

  #emit(event: CoordinatorEvent): void {
    this.#later(() => this.#onEvent?.(event));
  }

  async #fetch(partition: number, changed?: () => void): Promise<VersionedRecord | undefined> {
    const versioned = await readRecord(this.#session, this.#paths, partition, changed);
    return versioned && this.#learn(partition, versioned);
  }

  #learn(partition: number, versioned: VersionedRecord): VersionedRecord {
    this.#known.set(partition, versioned);
    return versioned;
  }

  #later(happen: () => void): void {
    deferInOrder(() => {
      if (this.#onEvent !== undefined) {
        happen();
      }
    });
  }

  readonly #failed = (error: unknown): void => {
    if (error instanceof ZooKeeperUnreachable || this.#onEvent === undefined) {
      return;
    }
    this.#options.onFailure(error instanceof Error ? error : new Error(String(error)));
  };
}
