import { limits } from '../../../proto/limits.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import { timeSlicing } from '../../runtime/queries/time-sliced-reader.ts';
import { RecordsDistrusted } from '../../runtime/recovery/cluster-admission.ts';
import { ModelCoordinator } from '../replication/model-coordinator.ts';
import { ModelNetwork } from '../replication/model-network.ts';
import { auditCluster, auditPlacement } from './checks/audit-cluster.ts';
import { auditStandalone, readyNow } from './checks/audit-standalone.ts';
import { ClusterChecker } from './checks/cluster-checker.ts';
import { CommittedHistory } from './checks/committed-history.ts';
import { Ledger } from './checks/ledger.ts';
import { TopicLedger } from './checks/topic-ledger.ts';
import { ClientCalls } from './client-calls.ts';
import { createClients } from './clients/create-clients.ts';
import { DeadToSetter } from './clients/dead-to-setter.ts';
import { Device } from './clients/device.ts';
import { Guest } from './clients/guest.ts';
import { Host } from './clients/host.ts';
import { LiveClient } from './clients/live-client.ts';
import { Postponer } from './clients/postponer.ts';
import { Retrier } from './clients/retrier.ts';
import { ScheduleClient } from './clients/schedule-client.ts';
import { drawClusterProfile } from './cluster-profile.ts';
import { diskMishapOf, forDiskMishap } from './failures/choose-disk-mishap.ts';
import { Disaster, otherPath } from './failures/disaster.ts';
import type { DiskMishap } from './failures/disk-mishap.ts';
import { FaultInjector } from './failures/fault-injector.ts';
import { causeOf, isExplained } from './failures/node-failures.ts';
import { slowDisks, slowDisksOf, withOnlySlowDisks } from './failures/slow-disks.ts';
import {
  forWrongClocks,
  setClocks,
  startWithWrongClock,
  wrongClockMsOf,
} from './machine-clocks.ts';
import { ModelPeerNetwork, type StreamMessage } from './model-peer-network.ts';
import { NaiveCatalog } from './models/naive-catalog.ts';
import { NaivePartition } from './models/naive-partition.ts';
import { NaivePermissions } from './models/naive-permissions.ts';
import { NaiveViolation } from './models/naive-violation.ts';
import { forMovesUnderLoad, movesUnderLoad, moveUnderLoad } from './moves-under-load.ts';
import { drawProfile, type Profile } from './profile.ts';
import { Random } from './random.ts';
import type { CommittedRow } from './simulated-disk.ts';
import { homePath, type NodeSurroundings, SimulatedNode } from './simulated-node.ts';
import type { SimulationOptions, SimulationReport } from './simulation-types.ts';
import { Trace } from './trace.ts';
import { VirtualTime } from './virtual-time.ts';
import { NameRegister, type Participant, type World } from './world.ts';

const startOfTime = 1_700_000_000_000;
/** Default timeout of a wait, in virtual time. */
const patienceMs = 120_000;

/**
 * Runs real nodes and their clients in virtual time, determined by one seed. Stops at the first
 * anomaly.
 */
export class Simulation {
  readonly profile: Profile;
  readonly time: VirtualTime;
  readonly nodes = new Map<string, SimulatedNode>();
  readonly ledger: Ledger;
  readonly models = new Map<number, NaivePartition>();
  readonly catalog = new NaiveCatalog();
  readonly permissions = new NaivePermissions(this.catalog);
  readonly history: CommittedHistory;
  readonly world: World;
  readonly clientCalls: ClientCalls;
  readonly #seed: number;
  /**
   * The error of one clock at its node's starts, or 0. Things may then happen that much late, but
   * not early.
   */
  readonly #wrongClockMs: number;
  readonly #random: Random;
  readonly #trace: Trace;
  readonly #onTraceLine: (line: string) => void;
  readonly #faults = new Map<string, number>();
  readonly #participants: Participant[] = [];
  readonly coordinator: ModelCoordinator;
  readonly coordinators: ReadonlyMap<string, ModelCoordinator>;
  readonly disaster: Disaster | undefined;
  readonly streams: ModelNetwork<StreamMessage>;
  readonly peers: ModelPeerNetwork;
  readonly #checker: ClusterChecker;
  readonly #injector: FaultInjector;
  /** The nodes that stay down until somebody starts them. */
  readonly keptDown = new Set<SimulatedNode>();
  /** Set by scenarios in which a running node misses a recovery. */
  mayDistrust = false;
  /** Whether slow disks are the only fault, so that no replica has a reason to come and go. */
  hasOnlySlowDisks: boolean;
  readonly #movesUnderLoad: boolean;
  readonly #diskMishap: DiskMishap | undefined;
  #restartsNodes = true;
  #isEnding = false;
  #steps = 0;

  constructor(seed: number, options: SimulationOptions = {}) {
    const {
      cluster = false,
      change = (drawn) =>
        this.#movesUnderLoad ? forMovesUnderLoad(drawn) : forDiskMishap(seed, options, drawn),
      traceLines = 400,
      onTraceLine = () => {},
    } = options;
    this.#seed = seed;
    this.#movesUnderLoad = movesUnderLoad(seed, options);
    this.#onTraceLine = onTraceLine;
    this.#trace = new Trace(traceLines);
    this.#random = new Random(seed);
    const slowness =
      cluster && !options.change && !options.diskMishap ? slowDisksOf(seed) : undefined;
    this.hasOnlySlowDisks = slowness === 'alone' && !options.disaster && !options.restores;
    const drawn = change((cluster ? drawClusterProfile : drawProfile)(this.#random.fork()));
    this.#wrongClockMs = wrongClockMsOf(seed, options);
    const profile = this.#wrongClockMs > 0 ? forWrongClocks(drawn) : drawn;
    this.profile = this.hasOnlySlowDisks ? withOnlySlowDisks(profile) : profile;
    this.time = new VirtualTime(startOfTime, this.#random.fork());
    for (let partition = 1; partition <= this.profile.partitions; partition++) {
      this.models.set(partition, new NaivePartition(2 * this.profile.skewMs + this.#wrongClockMs));
    }
    const report: Ledger['report'] = (kind, detail) => this.ledger.report(kind, detail);
    const clusterRules = {
      skewMs: 2 * (this.profile.skewMs + this.#wrongClockMs),
      earlyMs: 2 * this.profile.skewMs,
      leaderEpoch: (partition: number) =>
        this.coordinator.now.records.get(partition)?.record.leaderEpoch ?? 0,
    };
    this.ledger = new Ledger(this.models, this.profile.isStandalone ? undefined : clusterRules);
    this.history = new CommittedHistory({
      report,
      committed: (partition, rows) => this.#committed(partition, rows),
    });
    this.coordinator = new ModelCoordinator(
      this.time,
      this.#random.fork(),
      this.profile.coordinator,
      {},
      { changed: (...change) => this.#recordChanged(...change) },
    );
    const other = new ModelCoordinator(
      this.time,
      new Random(seed + 7),
      this.profile.coordinator,
      {},
      { changed() {} },
    );
    this.coordinators = new Map([
      [homePath, this.coordinator],
      [otherPath, other],
    ]);
    this.streams = new ModelNetwork(this.time, this.#random.fork(), this.profile.network);
    const count = (fault: string) => this.count(fault);
    this.peers = new ModelPeerNetwork(this.streams, this.#random.fork(), this.profile.calls, count);
    this.#checker = new ClusterChecker(this.nodes, this.history, report);
    this.#makeNodes(count);
    this.clientCalls = new ClientCalls(this.time, this.profile, {
      count,
      trace: (line) => this.trace(line),
    });
    this.#injector = new FaultInjector(this, this.#random.fork());
    this.world = this.#makeWorld(options.unique === true);
    const { disaster = seed % 4 === 0 && options.change === undefined && !options.deadTo } =
      options;
    const { restores = options.disaster === undefined && disaster && seed % 12 === 0 } = options;
    this.disaster =
      cluster && (disaster || restores)
        ? new Disaster(this, new Random(seed + 8), restores)
        : undefined;
    this.#diskMishap = diskMishapOf(seed, options, this);
    this.#addClients();
    if (slowness !== undefined) {
      const disks = [...this.nodes.values()].map(({ disk }) => disk);
      this.#participants.push({
        name: 'disks',
        run: () => slowDisks(this.world, new Random(seed + 48), disks, count),
      });
    }
    if (options.deadTo) {
      this.#participants.push(new DeadToSetter(this, new Random(seed + 32)));
    }
  }

  async run(): Promise<SimulationReport> {
    const onRejection = (reason: unknown) => {
      this.ledger.report(
        'broken invariant',
        reason instanceof Error ? (reason.stack ?? '') : String(reason),
      );
    };
    process.on('unhandledRejection', onRejection);
    const caps = { ...limits };
    // Simulated outages are short, and some runs of schedules should still count as missed.
    Object.assign(limits, this.profile.caps, { scheduleLateMsMax: 2_500 });
    // A seed repeats its run only if the machine's speed does not decide when a read gives way.
    const { sliceMs } = timeSlicing;
    timeSlicing.sliceMs = Number.POSITIVE_INFINITY;
    try {
      await this.#run();
    } finally {
      Object.assign(limits, caps);
      timeSlicing.sliceMs = sliceMs;
      process.off('unhandledRejection', onRejection);
    }
    return this.#report();
  }

  /** Whether the coordinator has a record for every partition. */
  isCreated(): boolean {
    return this.coordinator.now.records.size > this.profile.partitions;
  }

  /** Returns the state of a data partition on the node that the coordinator names as its leader. */
  readonly stateOf = (partition: number) => {
    const leader = this.profile.isStandalone
      ? 'n1'
      : this.coordinator.now.records.get(partition)?.record.leader;
    return leader === undefined
      ? undefined
      : this.nodes.get(leader)!.runtime?.runner(partition)?.log.state;
  };

  /** Whether the node is a replica of the partition, or the target of a move. */
  isReplica(node: string, partition: number): boolean {
    const { replicas = [], target = [] } =
      this.coordinator.now.records.get(partition)?.record ?? {};
    return this.profile.isStandalone || replicas.includes(node) || target.includes(node);
  }

  /**
   * Partition → highest offset below which a snapshot may have dropped the history on some node.
   */
  get movedAt(): ReadonlyMap<number, number> {
    const moved = new Map<number, number>();
    for (const { disk } of this.nodes.values()) {
      for (const [partition, offset] of disk.installedAt) {
        moved.set(partition, Math.max(offset, moved.get(partition) ?? 0));
      }
    }
    return moved;
  }

  /** Advances time until `isDone` returns true. Reports `stuck` after `atMostMs`. */
  async pass(
    what: string | (() => string),
    isDone: () => boolean,
    atMostMs = patienceMs,
  ): Promise<void> {
    const deadline = this.time.now + atMostMs;
    while (!isDone() && !this.#isOver) {
      if (this.time.isEmpty || this.time.now > deadline) {
        const nodes = [...this.nodes.values()]
          .filter(({ isUp }) => !isUp)
          .map(({ name }) => `${name} is not up`);
        const waited = typeof what === 'string' ? what : what();
        this.ledger.insist('stuck', [waited, ...nodes, ...this.#unserved()].join('; '));
        return;
      }
      await this.#step();
    }
  }

  async #step(): Promise<void> {
    try {
      this.time.step();
    } catch (error) {
      this.ledger.report(
        'broken invariant',
        error instanceof Error ? (error.stack ?? error.message) : String(error),
      );
    }
    this.#steps += 1;
    await nextTick();
    this.#check();
  }

  #check(): void {
    if (!this.disaster?.isLossy) {
      this.#checker.check();
    }
    for (const { name, runtime } of this.nodes.values()) {
      const [group] =
        runtime?.queueRunners.find(({ log }) => log.state.miscounted.size > 0)?.log.state
          .miscounted ?? [];
      if (group !== undefined) {
        this.ledger.insist('unfaithful log', `at ${name}, an entry contradicts ${group}`);
      }
    }
  }

  /** Advances time until `promise` settles. Returns undefined after a rejection or a timeout. */
  async wait<T>(what: string, promise: Promise<T>): Promise<T | undefined> {
    let isDone = false;
    let value: T | undefined;
    promise.then(
      (result) => {
        value = result;
        isDone = true;
      },
      (error) => {
        this.ledger.report(
          'unexpected error',
          `${what}: ${error instanceof Error ? error.stack : error}`,
        );
        isDone = true;
      },
    );
    await nextTick();
    await this.pass(what, () => isDone);
    return value;
  }

  get #isOver(): boolean {
    return this.ledger.anomalies.length > 0;
  }

  async #run(): Promise<void> {
    const { durationMs, isStandalone } = this.profile;
    const founders = [...this.nodes.values()].slice(
      0,
      this.profile.nodes - this.profile.latecomers,
    );
    for (const node of founders) {
      node.start();
    }
    // Faults also hit the first start of a standalone node.
    if (!isStandalone) {
      await this.pass('the cluster is created', () => this.isServing(founders));
    }
    const alive = new Set<Participant>();
    for (const participant of this.#participants) {
      alive.add(participant);
      participant.run().then(
        () => alive.delete(participant),
        (error) =>
          this.ledger.report('unexpected error', `${participant.name}: ${error?.stack ?? error}`),
      );
    }
    if (this.#movesUnderLoad) {
      await moveUnderLoad(this, new Random(this.#seed + 52));
    }
    for (const node of this.nodes.values()) {
      this.#keepRunning(node);
    }
    const end = this.time.now + durationMs;
    await this.pass('time itself', () => this.time.now >= end, durationMs + 60_000);
    this.#isEnding = true;
    this.#heal();
    await this.pass(
      () => `clients that finish: ${[...alive].map(({ name }) => name)}`,
      () => (this.disaster?.isLossy ? !alive.has(this.disaster) : alive.size === 0),
      2 * patienceMs,
    );
    if (!this.disaster?.isLossy) {
      await this.#diskMishap?.finish();
      await this.audit();
    } else if (!this.#isOver) {
      this.disaster.compareDisks();
      await auditPlacement(this);
    }
  }

  /** Compares all responses of the idle nodes with the log, then drains all messages. */
  async audit(): Promise<void> {
    await this.pass('partitions that are led', () => this.isServing());
    await this.#rest();
    // The standalone audit stops and starts the node itself.
    this.#restartsNodes = !this.profile.isStandalone;
    await (this.profile.isStandalone ? auditStandalone : auditCluster)(this, this.#random.fork());
    this.#checker.compareStates();
    if (this.#wrongClockMs > 0) {
      this.ledger.checkDates(this.profile.skewMs + 1);
    }
  }

  #heal(): void {
    this.trace('everything heals');
    this.streams.isHealed = true;
    this.clientCalls.isHealed = true;
    this.peers.isHealed = true;
    this.coordinator.isHealed = true;
    this.streams.mendAll();
    this.peers.closedPorts.clear();
    for (const node of this.nodes.values()) {
      node.disk.freeBytes = Number.POSITIVE_INFINITY;
      node.faults = {
        ...this.profile.storage,
        writeMs: 1,
        readMs: 1,
        slowRead: 0,
        failedAppend: 0,
      };
      node.disk.failsNext = false;
      node.resume();
      node.mendSession();
      this.coordinator.drain(node.name, false);
    }
  }

  /** Describes the partitions that lack a serving leader or an in-sync replica. */
  #unserved(): string[] {
    return [...this.coordinator.now.records].flatMap(([partition, { record }]) => {
      const { leader, leaderEpoch, inSync, replicas, target } = record;
      const who = `partition ${partition} of ${replicas}, led by ${leader} in ${leaderEpoch}`;
      if (target !== undefined) {
        return [`${who}, moves to ${target}`];
      }
      if (inSync.length < replicas.length) {
        return [`${who}, has ${inSync.map(({ node }) => node)} in sync`];
      }
      const { runtime } = leader === undefined ? { runtime: undefined } : this.nodes.get(leader)!;
      const runner = partition === 0 ? runtime?.catalog : runtime?.runner(partition);
      return runner?.isServing ? [] : [`${who}, is not served`];
    });
  }

  /**
   * Whether these nodes are up, and every partition has a serving leader and all replicas in sync.
   */
  isServing(nodes: readonly SimulatedNode[] = [...this.nodes.values()]): boolean {
    if (!this.profile.isStandalone && !this.isCreated()) {
      return false;
    }
    return nodes.every(({ isUp }) => isUp) && this.#unserved().length === 0;
  }

  /** Waits until leases have expired and scheduled messages are due. */
  async #rest(): Promise<void> {
    const until = this.time.now + 10_000 + this.#wrongClockMs;
    await this.pass('rest', () => this.time.now >= until);
  }

  /**
   * Restarts the node whenever it is down. This continues during a cluster's audit, which may find
   * a damaged disk.
   */
  async #keepRunning(node: SimulatedNode): Promise<void> {
    const random = this.#random.fork();
    while (!this.#isOver) {
      await this.time.wait(
        random.between(20, this.#isEnding || this.profile.isStandalone ? 300 : 3_000),
      );
      if (node.isDown && this.#restartsNodes && !this.keptDown.has(node)) {
        await node.start();
      }
    }
  }

  async #injectFaults(): Promise<void> {
    const random = this.#random.fork();
    const { faultEveryMs, faultWeights } = this.profile;
    if (faultEveryMs === 0 || !Object.values(faultWeights).some(Boolean)) {
      return;
    }
    while (!this.#isEnding) {
      await this.time.wait(random.between(1, 2 * faultEveryMs));
      if (this.#isEnding) {
        return;
      }
      const kind = random.weighted(faultWeights);
      const node = random.pick([...this.nodes.values()]);
      if (!(await this.#injector.inject(kind, node))) {
        continue;
      }
      this.count(kind);
      this.trace(`${kind} ${node.name}`);
    }
  }

  #makeNodes(count: (fault: string) => void): void {
    const { isStandalone, skewMs } = this.profile;
    const around: NodeSurroundings = {
      time: this.time,
      profile: this.profile,
      coordinators: this.coordinators,
      network: this.peers,
      failed: (node, error) => this.#failed(node, error),
      ends: () => this.#check(),
      started: ({ boots }) => {
        if (isStandalone) {
          this.ledger.nodeStarted(boots, this.time.now);
        }
      },
      // With a single replica, an entry is committed as soon as it is stored.
      stored: ({ name, disk }, partition, rows) => {
        if (isStandalone) {
          this.history.reached(name, partition, rows[0]!.offset, rows.at(-1)!.offset + 1, disk);
        }
      },
      truncated: () => {
        if (isStandalone) {
          this.ledger.report('unfaithful log', 'a standalone node truncated its log');
        }
      },
      count,
      trace: (line) => this.trace(line),
    };
    for (let index = 1; index <= this.profile.nodes; index++) {
      const name = `n${index}`;
      this.nodes.set(
        name,
        new SimulatedNode(name, this.#random.between(-skewMs, skewMs), this.#random.fork(), around),
      );
    }
  }

  #failed({ name, disk, path }: SimulatedNode, error: Error): void {
    this.trace(`${name} gives up: ${causeOf(error)}`);
    const isDistrust =
      error instanceof RecordsDistrusted &&
      (this.mayDistrust || this.disaster?.isUnderWay || path === otherPath);
    if (!isDistrust && !isExplained(error, disk)) {
      this.ledger.insist('broken invariant', `${name}: ${error.stack ?? error.message}`);
    }
  }

  #addClients(): void {
    const add = (participant: Participant) => this.#participants.push(participant);
    const generators = { ofQueues: this.#random.fork(), ofTopics: this.#random.fork() };
    createClients(this.world, this.profile, generators, add);
    add({ name: 'faults', run: () => this.#injectFaults() });
    // Clocks and guests have their own generators, so they do not shift the other draws of a seed.
    const machines = [...this.nodes.values()];
    const count = (fault: string) => this.count(fault);
    const changeClocks = this.#wrongClockMs > 0 ? startWithWrongClock : setClocks;
    add({
      name: 'clocks',
      run: () => changeClocks(this.world, new Random(this.#seed + 2), machines, count),
    });
    if (this.profile.topics) {
      add(new LiveClient(this, new Random(this.#seed + 3)));
    }
    const devices = this.profile.topics && !this.profile.retries ? [4, 5] : [];
    for (const n of devices) {
      add(new Device(`device-${n}`, this, new Random(this.#seed + n)));
    }
    if (this.#seed % 2 === 0) {
      add(new ScheduleClient(this, new Random(this.#seed + 6)));
    }
    if (this.profile.postpones) {
      add(new Postponer(this, new Random(this.#seed + 33)));
    }
    if (this.profile.retries) {
      add(new Retrier(this, new Random(this.#seed + 32)));
    }
    for (const mishap of [this.disaster, this.#diskMishap].filter((one) => one !== undefined)) {
      add(mishap);
    }
    if (this.profile.guests.length === 0) {
      return;
    }
    const random = new Random(this.#seed + 1);
    const guests = this.profile.guests.map(
      (name) => new Guest(name, this.world, this, random.fork()),
    );
    for (const one of [...guests, new Host(this.world, this, random.fork(), guests)]) {
      add(one);
    }
  }

  #makeWorld(hasUniqueIds: boolean): World {
    const random = this.#random.fork();
    const isEnding = () => this.#isEnding;
    const { profile } = this;
    return {
      time: wholeMilliseconds(this.time),
      ledger: this.ledger,
      actor: { user: 'simulated', admin: true },
      partitions: profile.partitions,
      hasUniqueIds,
      skewMs: this.profile.skewMs + this.#wrongClockMs,
      topicLedger: new TopicLedger(this.ledger, this.models, this.catalog),
      queues: new NameRegister(profile.queues, this.time),
      topics: new NameRegister(profile.topics?.topics.map(({ name }) => name) ?? [], this.time),
      subscriptions: new NameRegister(profile.topics?.subscriptions ?? [], this.time),
      readyNow: (group) => (profile.isStandalone ? readyNow(this, group) : new Set()),
      get isEnding() {
        return isEnding();
      },
      call: (what, work) =>
        this.clientCalls.call(what, work, random, random.pick([...this.nodes.values()])),
    };
  }

  #recordChanged(
    partition: number,
    before: VersionedRecord | undefined,
    after: VersionedRecord,
  ): void {
    const { leader, leaderEpoch, inSync, replicas, target } = after.record;
    const members = inSync.map(({ node }) => node);
    const moving = target === undefined ? '' : ` to ${target}`;
    this.trace(
      `record ${partition}: ${leader ?? 'nobody'} leads in ${leaderEpoch}, ${members} of ${replicas}${moving}`,
    );
    if (before?.record.leaderEpoch !== leaderEpoch) {
      this.count('leader change');
      this.ledger.leaderChanged(partition, leaderEpoch, this.time.now);
    }
    // Outdated records are untrue, and may even give an epoch to a second leader.
    if (
      this.disaster?.isUnderWay &&
      (this.disaster.isLossy || this.coordinator.now.history.recoveries === 0)
    ) {
      return;
    }
    this.#checker.recordChanged(partition, before, after);

    // A set that needs one of two slow nodes takes the faster one at each burst (rule 49).
    const faulty = replicas.filter((node) => this.nodes.get(node)!.disk.isFaulty);
    if (this.hasOnlySlowDisks && faulty.length < 2) {
      this.#checker.checkReturns(partition, after, this.time.now);
    }
  }

  #committed(partition: number, rows: readonly CommittedRow[]): void {
    const model = this.models.get(partition);
    this.trace(`partition ${partition} has ${rows[0]!.offset} … ${rows.at(-1)!.offset}`);
    if (this.#isOver) {
      return;
    }
    const hasWrongClock = [...this.nodes.values()].some((node) => node.wrongAtStartMs !== 0);
    const correctTime = hasWrongClock ? this.time.now + this.profile.skewMs : undefined;
    for (const { offset, bytes } of rows) {
      try {
        if (model === undefined) {
          this.catalog.applyBytes(offset, bytes);
        } else {
          model.applyBytes(offset, bytes, correctTime);
        }
        if (partition === 0) {
          this.permissions.applied(bytes);
        }
      } catch (error) {
        const kind = error instanceof NaiveViolation ? error.kind : 'unfaithful log';
        this.ledger.report(kind, `partition ${partition}, entry ${offset}: ${error}`);
        return;
      }
    }
  }

  trace(line: string): void {
    this.#onTraceLine(line);
    this.#trace.add(`${(this.time.now - startOfTime).toFixed(1)} ${line}`);
  }

  count(fault: string): void {
    this.#faults.set(fault, (this.#faults.get(fault) ?? 0) + 1);
  }

  #report(): SimulationReport {
    return {
      seed: this.#seed,
      steps: this.#steps,
      calls: this.clientCalls.count,
      checks: this.ledger.checks + this.history.checks + this.#checker.checks,
      entries: this.history.partitions.reduce(
        (sum, partition) => sum + this.history.log(partition).length,
        0,
      ),
      virtualMs: this.time.now - startOfTime,
      faults: this.#faults,
      anomalies: this.ledger.anomalies,
      sends: this.ledger.sendTotals(),
      traceHash: this.#trace.hash,
      trace: this.#trace.last,
    };
  }
}

/** Returns the time as clients see it, without fractions. */
function wholeMilliseconds(time: VirtualTime): World['time'] {
  return {
    get now() {
      return Math.floor(time.now);
    },
    plan: (...planned) => time.plan(...planned),
    wait: (delayMs) => time.wait(delayMs),
  };
}

/** Waits until all promise callbacks of the last event have run. */
function nextTick(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
