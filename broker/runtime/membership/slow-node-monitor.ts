import { CpuStarvationDetector } from '../../core/cluster/node-health/cpu-starvation-detector.ts';
import {
  needsFreshTimes,
  type SlowStore,
  SlowStoreDetector,
  type StoreLatency,
  slowestOf,
  type TimedSync,
} from '../../core/cluster/replica/slow-store-detector.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { SyncLatencyMeter } from '../store/sync-latency-meter.ts';
import type { BaseNodeOptions } from './join-cluster.ts';

/** The interval between the test writes to an idle store. */
const testWriteMs = 500;
/** The time that a write to a healthy store may take on a starved node. */
const starvedSyncMs = 1_000;

const isSameSet = (one: ReadonlySet<string>, other: ReadonlySet<string>): boolean =>
  one.size === other.size && [...one].every((node) => other.has(node));

interface SlowNodeMonitorDependencies extends Pick<BaseNodeOptions, 'name' | 'cluster'> {
  readonly hosted: Pick<HostedPartitions, 'fetching' | 'notifySlowNodes' | 'setTimerFactor'>;
  /** Returns the CPU time of the process. Without it, the node never counts as starved. */
  readonly cpuMs?: (() => number) | undefined;
  readonly syncs: SyncLatencyMeter;
  /** The registered nodes. */
  nodes(): ReadonlyMap<string, unknown>;
  /**
   * Makes a small synced write that changes nothing. Undefined if the node is not ready for that.
   * Never rejects.
   */
  testWrite(): Promise<void> | undefined;
}

/**
 * The speed of this node's CPU and of the stores of all nodes, and the nodes that are slow
 * (docs/internals/replication.md, rules 48 to 51, and 62).
 */
export class SlowNodeMonitor {
  /**
   * The slow nodes, this one included. A silent peer keeps its last verdict, so a new
   * link changes nothing.
   */
  slowNodes: ReadonlySet<string> = new Set();
  readonly cpu = new CpuStarvationDetector();
  #slowest: ReadonlySet<string> = new Set();
  readonly #tools: SlowNodeMonitorDependencies;
  readonly #watch = new SlowStoreDetector();

  constructor(tools: SlowNodeMonitorDependencies) {
    this.#tools = tools;
  }

  /** The facts for this node's next heartbeat. Undefined before the first write. */
  get forHeartbeat(): StoreLatency | undefined {
    const sync = this.#tools.syncs.typical;
    return sync && { syncMs: Math.ceil(sync.ms), isSlow: this.#watch.isSlow };
  }

  /** The facts about this node's store. Undefined unless it counts as slow. */
  get own(): SlowStore | undefined {
    return this.#watch.slowStore;
  }

  /** The nodes that should give up leading. If all nodes are slow, only the slowest do. */
  get mustNotLead(): ReadonlySet<string> {
    return this.slowNodes.size === this.#tools.nodes().size ? this.#slowest : this.slowNodes;
  }

  /** The store latency of this node and of each connected peer. */
  get all(): ReadonlyMap<string, StoreLatency> {
    const { name, cluster } = this.#tools;
    const all = new Map<string, StoreLatency>();
    for (const [node, { pace }] of cluster?.network.vitals ?? []) {
      if (pace !== undefined) {
        all.set(node, pace);
      }
    }
    const { forHeartbeat } = this;
    return forHeartbeat === undefined ? all : all.set(name, forHeartbeat);
  }

  /** Judges this node's CPU anew, and adapts the failure timers. Call it at each tick. */
  checkCpu(now: number, lateMs: number): void {
    const { cluster, hosted, cpuMs } = this.#tools;
    if (cluster === undefined || cpuMs === undefined) {
      return;
    }

    const before = this.cpu.timerFactor;
    this.cpu.tick(cpuMs(), now, lateMs);

    const { timerFactor } = this.cpu;
    if (timerFactor !== before) {
      cluster.network.setTimerFactor(timerFactor);
      hosted.setTimerFactor(timerFactor);
    }
  }

  /** Judges this node's store anew, and notifies the replicas when the slow nodes have changed. */
  checkStore(now: number): void {
    const { name, cluster, syncs, hosted } = this.#tools;
    if (cluster === undefined) {
      return;
    }
    const { all } = this;
    const peersMs = [...all].filter(([node]) => node !== name).map(([, { syncMs }]) => syncMs);
    const own = this.#typicalSync;
    // The timed writes wait behind those of a snapshot, whose bytes are not counted.
    if (own !== undefined && hosted.fetching === 0) {
      this.#watch.check(own, peersMs, now);
    }
    this.#updateSlowNodes(all, cluster.network.vitals);
    const isRested = syncs.restedMs >= testWriteMs * this.cpu.timerFactor;
    if (isRested && needsFreshTimes([...all.values()])) {
      this.#testWrite();
    }
  }

  /** A typical write to this node's store, without the time that it may have waited for the CPU. */
  get #typicalSync(): TimedSync | undefined {
    const sync = this.#tools.syncs.typical;
    if (sync === undefined || !this.cpu.isStarved) {
      return sync;
    }

    const ms = Math.max(sync.ms - starvedSyncMs, 0);
    return { ...sync, ms, idleMs: sync.idleMs - starvedSyncMs };
  }

  #updateSlowNodes(
    all: ReadonlyMap<string, StoreLatency>,
    reported: ReadonlyMap<string, unknown>,
  ): void {
    const before = this.slowNodes;
    const isSlow = (node: string) =>
      all.get(node)?.isSlow ?? (!reported.has(node) && before.has(node));
    const slow = new Set([...this.#tools.nodes().keys()].filter(isSlow));
    const slowest = slowestOf(all);
    if (isSameSet(slow, before) && isSameSet(slowest, this.#slowest)) {
      return;
    }

    this.slowNodes = slow;
    this.#slowest = slowest;
    this.#tools.hosted.notifySlowNodes(slow, slowest);
  }

  #testWrite(): void {
    const written = this.#tools.testWrite();
    if (written !== undefined) {
      void written.then(this.#tools.syncs.begin(0));
    }
  }
}
