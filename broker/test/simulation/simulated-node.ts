import { minFeatureLevel } from '../../../proto/log/feature-level.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import type { Coordinator } from '../../coordinator/coordinator.ts';
import { createStandaloneCoordinator } from '../../coordinator/standalone/standalone-coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { NodeRouter } from '../../router/node-router.ts';
import type { Router } from '../../router/router-interface.ts';
import { NodeRuntime, type RuntimeOptions } from '../../runtime/node-runtime.ts';
import { followMachineClock } from '../../runtime/time/follow-machine-clock.ts';
import { NodeClock } from '../../runtime/time/node-clock.ts';
import type { ModelCoordinator } from '../replication/model-coordinator.ts';
import { ModelCoordinatorClient } from '../replication/model-coordinator-client.ts';
import { machineClockOf } from './machine-clocks.ts';
import type { ModelPeerNetwork } from './model-peer-network.ts';
import { ProcessTime } from './process-time.ts';
import type { Profile } from './profile.ts';
import type { Random } from './random.ts';
import { type CommittedRow, type DiskCopy, emptyDisk, SimulatedDisk } from './simulated-disk.ts';
import { SimulatedStorage, type StorageFaults } from './simulated-storage.ts';
import type { VirtualTime } from './virtual-time.ts';
import { ResponseLost } from './world.ts';

export interface NodeSurroundings {
  readonly time: VirtualTime;
  readonly profile: Profile;
  /** The coordinators by path. The first holds the cluster. */
  readonly coordinators: ReadonlyMap<string, ModelCoordinator>;
  readonly network: ModelPeerNetwork;
  /** Called when the node has a fatal error. */
  failed(node: SimulatedNode, error: Error): void;
  /** Called just before a process ends, for a last check of its state. */
  ends(): void;
  started(node: SimulatedNode): void;
  stored(node: SimulatedNode, partition: number, rows: readonly CommittedRow[]): void;
  truncated(): void;
  count(fault: string): void;
  trace(line: string): void;
}

export const homePath = '/chasqui';

/** The runtime options that differ between a standalone node and a cluster member. */
type Surroundings = Pick<RuntimeOptions, 'coordinator' | 'cluster'>;

/** One run of the node's process. */
interface Boot {
  readonly process: ProcessTime;
  readonly storage: SimulatedStorage;
  readonly session: ModelCoordinatorClient;
  readonly clock: NodeClock;
  isStopping: boolean;
  readonly runtime: NodeRuntime;
  router: Router | undefined;
  /** Reject functions of the calls in progress. They run when the process dies. */
  readonly lost: Set<(reason: ResponseLost) => void>;
}

/** A real node with a simulated clock, store, network and process. */
export class SimulatedNode {
  readonly name: string;
  readonly disk: SimulatedDisk;
  boots = 0;
  /** The coordinator's path for the next start. */
  path = homePath;
  /** The node's zone from its next start on. */
  zone: string | undefined;
  /** How long the node keeps a retired replica, from its next start on. */
  keepMovedReplicasMs = 3_000;
  /**
   * The highest feature level that the node offers, from its next start on. Below the minimum, the
   * node stands for one of 0.9.0, which serves at such a level.
   */
  maxFeatureLevel: number | undefined;
  /** The release that the node reports, from its next start on. */
  version = '0.10.0';
  /** Returns the CPU time of the process, from its next start on. */
  cpuMs: (() => number) | undefined;
  /** Whether the last process recorded a failure of its store. */
  hasFailed = false;
  /**
   * Amount by which the machine's clock is ahead. A start resets it to `wrongAtStartMs`.
   */
  setAheadMs = 0;
  /** Amount by which the machine's clock is ahead from the next start on. */
  wrongAtStartMs = 0;
  /** Stands for the file into which the node writes its old replicas of revived partitions. */
  keepAside = async (partitions: readonly number[]): Promise<string> => {
    this.#around.count('old copies kept aside');
    return `the file of ${partitions}`;
  };
  faults: StorageFaults;
  readonly #random: Random;
  readonly #around: NodeSurroundings;
  /** Constant offset of this node's clock. */
  readonly #skewMs: number;
  /** The disk as it was before this process began. */
  #backup: DiskCopy | undefined;
  #boot: Boot | undefined;
  /**
   * The last process whose failure was reported. A failure during the start would otherwise be
   * reported twice.
   */
  #failedBoot: Boot | undefined;

  constructor(name: string, skewMs: number, random: Random, around: NodeSurroundings) {
    this.name = name;
    this.#skewMs = skewMs;
    this.#random = random;
    this.#around = around;
    this.faults = around.profile.storage;
    const store = new MemoryStorageAdapter();
    this.disk = new SimulatedDisk(store, {
      onCommit: (partition, rows) => around.stored(this, partition, rows),
      onTruncate: () => around.truncated(),
      onInstall: (partition) => around.trace(`${name} has partition ${partition} by snapshot`),
      onRenew: () => around.trace(`${name} takes a new storage id`),
    });
  }

  get runtime(): NodeRuntime | undefined {
    return this.#boot?.runtime;
  }

  /** Whether the node has started and is not stopping. */
  get isUp(): boolean {
    return this.#boot?.router !== undefined && !this.#boot.isStopping;
  }

  /** Whether the node has no process. */
  get isDown(): boolean {
    return this.#boot === undefined;
  }

  get isPaused(): boolean {
    return this.#boot?.process.isPaused ?? false;
  }

  /** Resolves with whether the node came up. With `isAlone` it runs standalone. */
  async start(isAlone = this.#around.profile.isStandalone): Promise<boolean> {
    this.boots += 1;
    this.#around.started(this);
    this.setAheadMs = this.wrongAtStartMs;
    if (this.#around.profile.faultWeights['old copy']) {
      this.#backup = this.disk.copy();
    }
    const boot = this.#newBoot(isAlone);
    this.#boot = boot;
    const died = new Promise<never>((_, reject) => boot.lost.add(reject));
    try {
      await Promise.race([boot.runtime.start(), died]);
      boot.router = new NodeRouter(boot.runtime, 'simulated');
      boot.runtime.restartLeaseGrace();
      this.#around.trace(`${this.name} is up`);
      return true;
    } catch (error) {
      this.#failedToStart(boot, error);
      return false;
    }
  }

  /** Kills the process. With `isNoticed`, its peers see the connections close. */
  crash(isNoticed = this.#random.chance(0.8)): void {
    const boot = this.#boot;
    if (boot === undefined) {
      return;
    }
    this.#around.ends();
    this.#boot = undefined;
    boot.process.die();
    boot.storage.crash();
    boot.session.die();
    this.#around.network.leave(this.name, isNoticed);
    for (const lose of boot.lost) {
      lose(new ResponseLost());
    }
  }

  /** Crashes the node and replaces its disk. Returns false if there is no old copy. */
  loseDisk(kind: 'wipe' | 'old copy'): boolean {
    const disk = kind === 'wipe' ? emptyDisk() : this.#backup;
    if (disk === undefined) {
      return false;
    }
    this.crash(false);
    this.disk.replace(disk);
    return true;
  }

  /** Shut down as on SIGTERM. */
  async stop(): Promise<void> {
    const boot = this.#boot;
    if (boot?.router === undefined || boot.isStopping || boot.process.isPaused) {
      return;
    }
    boot.isStopping = true;
    const died = new Promise<never>((_, reject) => boot.lost.add(reject));
    try {
      await Promise.race([boot.runtime.close(), died]);
    } catch (error) {
      if (!(error instanceof ResponseLost)) {
        this.#failed(boot, error);
      }
    }
    if (this.#boot === boot) {
      this.crash(true);
    }
  }

  pause(): void {
    this.#boot?.process.pause();
    this.#boot?.session.cut();
  }

  /** Stops the process for a moment. Its connection to the coordinator stays open. */
  async stall(ended: Promise<unknown>): Promise<void> {
    const process = this.#boot?.process;
    process?.pause(100);
    await ended;
    process?.resume();
  }

  resume(): void {
    const boot = this.#boot;
    if (boot === undefined || !boot.process.isPaused) {
      return;
    }
    boot.process.resume();
    boot.session.mend();
  }

  cutSession(): void {
    this.#boot?.session.cut();
  }

  mendSession(): void {
    if (!this.isPaused) {
      this.#boot?.session.mend();
    }
  }

  loseSession(): void {
    this.#boot?.session.expire();
    this.mendSession();
  }

  /** Rejects with `ResponseLost` when the process dies meanwhile, or is not there. */
  call<T>(work: (router: Router) => Promise<T>): Promise<T> {
    const boot = this.#boot;
    if (boot?.router === undefined) {
      return Promise.reject(new ResponseLost({ wasReceived: false }));
    }
    const { router } = boot;
    return new Promise<T>((resolve, reject) => {
      boot.lost.add(reject);
      boot.process.when(() => {
        work(router)
          .then(resolve, reject)
          .finally(() => boot.lost.delete(reject));
      });
    });
  }

  #newBoot(isAlone: boolean): Boot {
    const { time, coordinators, count } = this.#around;
    const process = new ProcessTime(time);
    const storage = new SimulatedStorage(
      this.disk,
      process,
      this.#random.fork(),
      () => this.faults,
      count,
    );
    const session = new ModelCoordinatorClient(this.name, coordinators.get(this.path)!, this.zone);
    const boot = {
      process,
      storage,
      session,
      clock: this.#clock(process, isAlone),
      isStopping: false,
      router: undefined,
      lost: new Set<(r: ResponseLost) => void>(),
    };
    const surroundings = isAlone
      ? { coordinator: createStandaloneCoordinator }
      : this.#clusterOf(boot);
    const whole: Boot = {
      ...boot,
      runtime: this.#makeRuntime(boot, surroundings, (error) => this.#failed(whole, error)),
    };
    followMachineClock(boot.clock, {
      record: (code) => this.#around.trace(`${this.name} reports ${code}`),
    });
    return whole;
  }

  #clusterOf({
    session,
    process,
    clock,
  }: Pick<Boot, 'session' | 'process' | 'clock'>): Surroundings {
    const { profile, network } = this.#around;
    const { copies, minInSync, partitions, controller } = profile;
    return {
      coordinator: () => heldCoordinator(session, process),
      cluster: {
        network: network.connect(
          this.name,
          process,
          () => ({
            ...clock.told,
            freeBytes: this.#boot?.runtime.freeBytes,
            reach: this.#boot?.runtime.connectivity.forHeartbeat,
            pace: this.#boot?.runtime.membership.speed.forHeartbeat,
          }),
          () => this.#boot?.runtime.membership.admission?.timeline.id ?? '',
        ),
        clock,
        address: this.name,
        coordinatorUrl: this.path,
        keepAside: (_storage, partitions) => this.keepAside(partitions),
        forgetFailure: this.hasFailed
          ? async () => void Object.assign(this, { hasFailed: false })
          : undefined,
        expectNodes: profile.nodes - profile.latecomers,
        keepMovedReplicasMs: this.keepMovedReplicasMs,
        controller,
        newCluster: () => ({ id: 'simulated', partitions, copies, minInSync }),
      },
    };
  }

  #makeRuntime(
    boot: Pick<Boot, 'storage' | 'clock'>,
    surroundings: Surroundings,
    onFailure: (error: Error) => void,
  ): NodeRuntime {
    const { profile } = this.#around;
    const { checkpointEntries, checkpointMs, historyBytes, historyMs, partitions, rowCacheBytes } =
      profile;
    const { version } = this;
    const runtime = new NodeRuntime({
      name: this.name,
      ...surroundings,
      storage: boot.storage,
      clock: boot.clock,
      about: () => ({ address: this.name, version, startedAt: 0 }),
      maintenance: {
        checkpointEntries,
        checkpointMs,
        history: { bytes: historyBytes, ms: historyMs },
        sweepOffsets: profile.topics?.sweepOffsets ?? 50,
      },
      rowCacheBytes,
      cpuMs: this.cpuMs,
      maxFeatureLevel: this.maxFeatureLevel,
      newCluster: () => ({ id: 'simulated', partitions, leaseSecret: new Uint8Array(16).fill(7) }),
      onFailure,
    });
    if (runtime.featureLevel.offered < minFeatureLevel) {
      runtime.featureLevel.raiseToMinimum = async () => true;
    }
    return runtime;
  }

  #clock(process: ProcessTime, isAlone: boolean): NodeClock {
    const aheadMs = () => this.#skewMs + this.setAheadMs;
    return new NodeClock(
      machineClockOf(process, aheadMs, () => process.isDead),
      !isAlone,
    );
  }

  #failedToStart(boot: Boot, error: unknown): void {
    if (error instanceof ResponseLost) {
      return;
    }
    const isFull =
      (error instanceof StorageError || error instanceof BrokerError) && /full/.test(error.code);
    if (isFull) {
      this.#around.count('start refused by a full disk');
    } else {
      this.#failed(boot, error);
    }
    if (this.#boot === boot) {
      this.crash(true);
    }
  }

  #failed(boot: Boot, reason: unknown): void {
    if (boot.process.isDead || this.#failedBoot === boot) {
      return;
    }
    this.#failedBoot = boot;
    this.hasFailed ||= reason instanceof StorageError && reason.code === 'corrupt';
    this.#around.failed(this, reason instanceof Error ? reason : new Error(String(reason)));
    // A real node also exits after a fatal error.
    this.#around.time.plan(0, () => {
      if (this.#boot === boot) {
        this.crash(true);
      }
    });
  }
}

/** Wraps a coordinator so that its callbacks wait while the process is paused. */
function heldCoordinator(coordinator: ModelCoordinatorClient, process: ProcessTime): Coordinator {
  const held =
    <Given extends unknown[]>(respond: (...given: Given) => void) =>
    (...given: Given): void =>
      process.when(() => respond(...given));
  return {
    recovery: {
      ...coordinator.recovery,
      inspect: (respond) => coordinator.recovery.inspect(held(respond)),
      stamp: (respond) => coordinator.recovery.stamp(held(respond)),
      announce: (announcement, report, respond) =>
        coordinator.recovery.announce(announcement, report, held(respond)),
    },
    open: (onEvent) => coordinator.open(held(onEvent)),
    close: () => coordinator.close(),
    register: (store, address, respond) => coordinator.register(store, address, held(respond)),
    poison: (storageId, respond) => coordinator.poison(storageId, held(respond)),
    setDraining: (node, isDraining, respond) =>
      coordinator.setDraining(node, isDraining, held(respond)),
    readCluster: (respond) => coordinator.readCluster(held(respond)),
    createCluster: (cluster, records, respond, history) =>
      coordinator.createCluster(cluster, records, held(respond), history),
    raiseReplicationFactor: (replicationFactor, respond) =>
      coordinator.raiseReplicationFactor(replicationFactor, held(respond)),
    replaceController: (controllerEpoch) => coordinator.replaceController(controllerEpoch),
    watch: (partition) => coordinator.watch(partition),
    read: (partition, isCurrent, respond) => coordinator.read(partition, isCurrent, held(respond)),
    readAll: (respond) => coordinator.readAll(held(respond)),
    readPlacement: (respond) => coordinator.readPlacement(held(respond)),
    propose: (partition, proposal, respond, controllerEpoch) =>
      coordinator.propose(partition, proposal, held(respond), controllerEpoch),
    checkVersion: (partition, version, respond) =>
      coordinator.checkVersion(partition, version, held(respond)),
  };
}
