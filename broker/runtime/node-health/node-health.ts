import {
  type HealthProblem,
  healthProblemsOf,
  isDelayedBy,
  type NodeProblem,
} from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import {
  type PeerHealth,
  StallAndFlapDetector,
} from '../../core/cluster/node-health/stall-and-flap-detector.ts';
import { StoreMonitor } from '../../core/cluster/node-health/store-monitor.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { BaseNodeOptions } from '../membership/join-cluster.ts';
import type { Membership } from '../membership/membership.ts';
import type { DiskSpaceMonitor } from '../store/disk-space-monitor.ts';
import type { SyncLatencyMeter } from '../store/sync-latency-meter.ts';
import { calmMs, restMs } from '../time/ticker.ts';
import { runnableMs } from './thread-runnable-time.ts';

interface HealthDependencies extends Pick<BaseNodeOptions, 'name' | 'clock' | 'cluster'> {
  readonly syncs: Pick<SyncLatencyMeter, 'typical' | 'restedMs' | 'lastStall'>;
  readonly diskSpaceMonitor: Pick<DiskSpaceMonitor, 'waitedMs'>;
}

interface WatchedNode {
  readonly membership: Membership;
  readonly notServing: string | undefined;
  readonly outage: string | undefined;
}

/**
 * The problems of this node and of its peers: stores, clocks, pauses and links. They are only
 * shown.
 */
export class NodeHealth {
  /** The problems of the whole cluster at the last check. */
  problems: readonly HealthProblem[] = [];
  readonly #node: WatchedNode;
  readonly #tools: HealthDependencies;
  readonly #checkIntervalMs: number;
  readonly #outages: StallAndFlapDetector;
  readonly #store = new StoreMonitor();
  /** The functions that end the waits of `unlessStoreHangs`. */
  readonly #readers = new Set<(nothing: undefined) => void>();
  /** The problems that this node has found in itself, and reports to its peers. */
  #own: readonly NodeProblem[] = [];
  #byNode: ReadonlyMap<string, readonly NodeProblem[]> = new Map();

  constructor(node: WatchedNode, tools: HealthDependencies) {
    this.#node = node;
    this.#tools = tools;
    this.#checkIntervalMs = tools.cluster === undefined ? restMs : calmMs;
    this.#outages = new StallAndFlapDetector(
      tools.name,
      this.#checkIntervalMs,
      tools.clock.steady(),
    );
  }

  /**
   * Starts the checks. They run on the node's slow timer, whose lateness shows a pause. Returns a
   * function that stops them.
   */
  watch(): () => void {
    return this.#tools.clock.everyShared(this.#checkIntervalMs, () => this.#check());
  }

  /** The facts for this node's next heartbeat. */
  get forHeartbeat(): PeerHealth {
    return { runningMs: this.#outages.runningMs(this.#tools.clock.steady()), problems: this.#own };
  }

  /** The time since this node's process or its store last stalled, or since its start. */
  get calmMs(): number {
    const { clock, syncs } = this.#tools;
    const now = clock.steady();
    const storeStalledAt = syncs.lastStall?.endedAt ?? Number.NEGATIVE_INFINITY;
    return Math.min(this.#outages.runningMs(now), now - storeStalledAt);
  }

  /** Runs `read`, but resolves with undefined as soon as the store counts as hung. */
  async unlessStoreHangs<T>(read: () => Promise<T>): Promise<T | undefined> {
    if (this.#isStoreHung) {
      return undefined;
    }
    const { promise: hung, resolve } = Promise.withResolvers<undefined>();
    this.#readers.add(resolve);
    try {
      return await Promise.race([read(), hung]);
    } finally {
      this.#readers.delete(resolve);
    }
  }

  /**
   * The fields that the cluster's status adds to a node. A node that is down for another reason has
   * none.
   */
  about({ name, live, stopped }: { name: string; live: boolean; stopped?: boolean }) {
    const intermittent = !live && !stopped && this.#isIntermittent(name);
    const problems = this.#byNode.get(name) ?? [];
    if (!live && !intermittent) {
      return {};
    }
    return { ...(problems.length > 0 && { problems }), ...(intermittent && { intermittent }) };
  }

  /** Leaves out the silent peers whose silence is one of a series of pauses or link outages. */
  unexplained(silent: readonly string[]): string[] {
    return silent.filter((peer) => !this.#isIntermittent(peer));
  }

  /** The health problem for which the sends and acks of a partition wait, if there is one. */
  delaying(record: PartitionRecord | undefined): HealthProblem | undefined {
    if (record === undefined || this.problems.length === 0) {
      return undefined;
    }
    const inSync = record.inSync.map(({ node }) => node);
    return this.problems.find((problem) => isDelayedBy(problem, record.replicas, inSync));
  }

  get #isStoreHung(): boolean {
    return this.#own.some(({ kind }) => kind === 'store_hung');
  }

  #isIntermittent(peer: string): boolean {
    return this.#outages.isIntermittent(peer, this.#tools.clock.steady());
  }

  #check(): void {
    const { name, clock, cluster } = this.#tools;
    const now = clock.steady();
    const state = { isServing: this.#node.notServing === undefined, runnableMs: runnableMs() };
    this.#outages.check(cluster?.network.vitals ?? new Map(), state, now);
    this.#own = this.#findOwnProblems(now);
    const reported = [[name, this.#own] as const, ...this.#outages.peerProblems(now)];
    const nodes = reported.map(([node, report]) => ({
      name: node,
      problems: [...report, ...this.#clockProblems(node)],
    }));
    this.#byNode = new Map(nodes.map((node) => [node.name, node.problems]));
    this.problems = healthProblemsOf(nodes);
    if (this.#isStoreHung) {
      for (const giveUp of this.#readers) {
        giveUp(undefined);
      }
    }
  }

  #findOwnProblems(now: number): NodeProblem[] {
    const { typical, restedMs, lastStall } = this.#tools.syncs;
    const waitedMs = this.#tools.diskSpaceMonitor.waitedMs(now);
    const compared = this.#node.membership.speed.own;
    const { outage } = this.#node;
    const state = { waitedMs, outage, typical, restedMs, lastStall, compared };
    const ofStore = this.#store.check(state, this.#outages.runningMs(now), now);
    const ofOutages = this.#outages.problems(now);
    // The writes of a node that keeps pausing look slow.
    const isExplained =
      ofStore?.kind === 'store_slow' && ofOutages.some(({ kind }) => kind === 'node_pauses');
    return ofStore === undefined || isExplained ? ofOutages : [ofStore, ...ofOutages];
  }

  /** Each node judges all clocks itself, so heartbeats need not carry these problems. */
  #clockProblems(node: string): NodeProblem[] {
    const { wrong, dispute } = this.#node.membership.clocks;
    const aheadMs = wrong.get(node);
    if (aheadMs !== undefined) {
      return [{ kind: 'clock_wrong', aheadMs: Math.round(aheadMs) }];
    }
    if (dispute === undefined || node !== this.#tools.name) {
      return [];
    }
    const peers = dispute.nodes.filter((peer) => peer !== node);
    return peers.map((peer) => ({
      kind: 'clocks_differ',
      peer,
      apartMs: Math.round(dispute.byMs),
    }));
  }
}
