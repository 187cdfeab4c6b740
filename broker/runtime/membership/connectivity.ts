import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { joinWords } from '../../../proto/shared/text/join-words.ts';
import type { Coordinator } from '../../coordinator/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import {
  type ConnectivityView,
  isSeenByPeer,
  type PeerConnectivity,
  relayPeerTo,
} from '../../core/cluster/connectivity/connectivity-view.ts';
import { cutOffMs, IsolationDetector } from '../../core/cluster/connectivity/isolation-detector.ts';
import { LinkMonitor } from '../../core/cluster/connectivity/link-monitor.ts';
import { zoneMatesOf, zonesOf } from '../../core/cluster/controller/zones.ts';
import type { EventLog } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import { type After, sleepOn } from '../time/clock.ts';
import type { BaseNodeOptions } from './join-cluster.ts';
import type { LeaderCache } from './leader-cache.ts';
import type { SlowNodeMonitor } from './slow-node-monitor.ts';

/** The shortest time between two requests to the coordinator for a proof of contact. */
const askMs = 1_000;
const startPollMs = 10;
/** The silence after which a node with enough CPU has given up on a peer. */
const overdueMs = 1_800;

interface ConnectivityDependencies extends Pick<BaseNodeOptions, 'name' | 'clock' | 'cluster'> {
  readonly membership: {
    readonly nodes: ReadonlyMap<string, { readonly zone?: string }>;
    readonly leaders: LeaderCache;
    readonly speed: Pick<SlowNodeMonitor, 'cpu'>;
    readonly coordinator: Coordinator;
    readonly isReachable: boolean;
    readonly isSessionOver: boolean;
  };
  readonly hosted: HostedPartitions;
  readonly events: EventLog;
  readonly after: After;
}

/** The state "cut off", as listeners see it. */
export type ClusterContact = Pick<Connectivity, 'isCutOff' | 'mustBeInContact' | 'onCutOff'>;

/**
 * This node's contact with its cluster: whether it is cut off, and which of its links are broken
 * (docs/internals/replication.md, rules 40 to 42). A single node is never cut off.
 */
export class Connectivity {
  readonly #tools: ConnectivityDependencies;
  readonly #links = new LinkMonitor();
  readonly #watch = new IsolationDetector();
  readonly #listeners = new Set<() => void>();
  #stage: 'idle' | 'starting' | 'watching' = 'idle';
  /** The peers that were seen at the last `check`. */
  #peers: ConnectivityView['peers'] = new Map();
  #askedAt = Number.NEGATIVE_INFINITY;
  /** When the current cut was reported. */
  #cutAt: number | undefined;
  #reportedLinks: readonly string[] = [];

  constructor(tools: ConnectivityDependencies) {
    this.#tools = tools;
  }

  get isCutOff(): boolean {
    return this.#stage === 'watching' && this.#lacksContact(this.#tools.clock.steady());
  }

  #lacksContact(now: number): boolean {
    return this.#watch.isCutOff(now) || this.#tools.hosted.catalog.hasDiverged;
  }

  /** The reason why the node refuses work, or undefined unless it is cut off. */
  get reason(): string | undefined {
    return this.isCutOff ? `the node is cut off: ${this.#cause}` : undefined;
  }

  /** The facts for this node's next heartbeat. */
  get forHeartbeat(): PeerConnectivity {
    const overdue = this.#overdue;
    const heard = [...this.#peers.keys()].filter((node) => !overdue.includes(node));
    const uncallable = heard.filter((node) => !this.#peers.get(node)!.isCallable);

    // The peers would be cut off for ever if they waited for the entries of a diverged catalog.
    const { log, hasDiverged } = this.#tools.hosted.catalog;
    return { catalogEnd: hasDiverged ? 0 : log.highWatermark, heard, uncallable };
  }

  /** The nodes that the controller should not let lead, as far as this node knows. */
  get mustNotLead(): ReadonlySet<string> {
    const { mustNotLead } = this.#links;
    const { name, membership, clock } = this.#tools;
    const now = clock.steady();
    // One long stall can cut a starved node off. It is back before its leaders could have moved.
    const maySoonReturn = membership.speed.cpu.isStarved && now - (this.#cutAt ?? now) < cutOffMs;
    return this.isCutOff && !maySoonReturn ? new Set([...mustNotLead, name]) : mustNotLead;
  }

  /** The peers that are known to run, and that this node cannot reach. */
  get brokenLinks(): readonly string[] {
    return this.#links.broken;
  }

  /** The registered peers that this node cannot see or cannot call. They may also be down. */
  unreachable(): string[] {
    const { others, peers } = this.#around;
    return others.filter((node) => !peers.get(node)?.isCallable).sort();
  }

  /** Whether the network may be the reason why this node does not see `node`. */
  mayBlameNetworkFor(node: string): boolean {
    return this.#watch.doubtsItself(this.#tools.clock.steady()) || this.isSeenByPeer(node);
  }

  /** Whether one of this node's peers sees `node`, which is therefore running. */
  isSeenByPeer(node: string): boolean {
    return isSeenByPeer(this.#around, node);
  }

  /** A peer that can call `node`, if this node's own link to it is broken. */
  detourTo(node: string): string | undefined {
    return this.#links.broken.includes(node) ? relayPeerTo(this.#around, node) : undefined;
  }

  /**
   * Throws if the node is cut off. The code is `shutting_down`, because all released SDKs then try
   * another node.
   */
  mustBeInContact(): void {
    if (!this.isCutOff) {
      return;
    }
    const detail = `Node ${this.#tools.name} is cut off: ${this.#cause}. Use another node.`;
    throw new BrokerError('shutting_down', { detail, retryAfterMs: 1_000 });
  }

  /** Calls back each time that the node becomes cut off. Returns a function that unsubscribes. */
  onCutOff(callback: () => void): () => void {
    this.#listeners.add(callback);
    return () => this.#listeners.delete(callback);
  }

  /**
   * Waits until a starting node has caught up with its peers' catalog. If that takes long, the node
   * starts cut off.
   */
  async start(isStarting: () => boolean): Promise<void> {
    const { cluster, clock, after } = this.#tools;
    if (cluster === undefined) {
      return;
    }
    this.#stage = 'starting';
    const deadline = clock.steady() + cutOffMs;
    for (this.check(); this.#watch.isCutOff(clock.steady()); this.check()) {
      if (!isStarting() || clock.steady() > deadline) {
        break;
      }
      await sleepOn(after, startPollMs);
    }
    this.#stage = 'watching';
  }

  /**
   * Judges the node's contact anew. Call it at each tick, and before replicas learn of a lost peer.
   */
  check(): void {
    const { cluster, clock, hosted, membership } = this.#tools;
    if (cluster === undefined) {
      return;
    }
    const now = clock.steady();
    this.#peers = cluster.network.vitals;
    const around = this.#around;
    this.#links.check(around, now, membership.speed.cpu.timerFactor);
    hosted.limitShrinking(this.#links.shrinkScope);
    if (this.#stage === 'idle') {
      return;
    }
    this.#watch.check(around, now);
    if (this.#watch.needsCoordinator(now)) {
      this.#askCoordinator(now);
    }
    if (this.#stage === 'starting') {
      return;
    }
    this.#reportLinks();
    this.#reportCut(now);
  }

  get #around(): ConnectivityView {
    const { name, membership, hosted } = this.#tools;
    return {
      self: name,
      others: [...membership.nodes.keys()].filter((node) => node !== name),
      zoneMates: zoneMatesOf(name, [...membership.nodes.keys()], zonesOf(membership.nodes)),
      peers: this.#peers,
      overdue: this.#overdue,
      catalog: membership.leaders.record(catalogPartition)?.record,
      catalogEnd: hosted.catalog.log.highWatermark,
      isSessionOver: membership.isSessionOver,
    };
  }

  /** The peers for which a starved node still waits, but which it must not claim to see. */
  get #overdue(): string[] {
    const { membership, clock } = this.#tools;
    if (!membership.speed.cpu.isStarved) {
      return [];
    }

    const silent = [...this.#peers].filter(
      ([, { heardAt }]) => clock.steady() - heardAt > overdueMs,
    );
    return silent.map(([node]) => node);
  }

  get #cause(): string {
    if (this.#tools.hosted.catalog.hasDiverged) {
      return "its replica of the catalog has confirmed changes that the catalog's leader lacks";
    }

    const { isReachable } = this.#tools.membership;
    const lost = [...this.unreachable(), ...(isReachable ? [] : ['ZooKeeper'])];
    const cut = lost.length === 0 ? [] : [`it cannot reach ${joinWords(lost)}`];
    const isOutdated = this.#watch.obstacle !== 'noPeer' || cut.length === 0;
    return [...cut, ...(isOutdated ? ['its replica of the catalog may be out of date'] : [])].join(
      ', and ',
    );
  }

  #askCoordinator(now: number): void {
    const { coordinator, leaders, isReachable } = this.#tools.membership;
    if (!isReachable || now - this.#askedAt < askMs) {
      return;
    }
    this.#askedAt = now;
    coordinator.read(catalogPartition, true, (versioned) => {
      if (versioned !== undefined) {
        leaders.learn(catalogPartition, versioned);
      }
      this.#watch.coordinatorResponded(this.#around, now);
    });
  }

  #reportLinks(): void {
    const { events } = this.#tools;
    const { broken } = this.#links;
    for (const peer of broken) {
      if (!this.#reportedLinks.includes(peer)) {
        events.record('link_broken', { peer });
      }
    }
    const mended = this.#reportedLinks.filter((peer) => !broken.includes(peer));
    for (const peer of mended) {
      if (this.#peers.get(peer)?.isCallable) {
        events.record('link_works', { peer });
      }
    }
    this.#reportedLinks = broken;
  }

  #reportCut(now: number): void {
    const { events, hosted } = this.#tools;
    if (this.#lacksContact(now) === (this.#cutAt !== undefined)) {
      return;
    }
    if (this.#cutAt !== undefined) {
      events.record('cut_off_ended', { seconds: Math.round((now - this.#cutAt) / 1_000) });
      this.#cutAt = undefined;
      return;
    }
    this.#cutAt = now;
    events.record('cut_off', { reason: this.#cause });
    for (const listener of [...this.#listeners]) {
      listener();
    }
    for (const runner of hosted.all) {
      runner.giveUpRequests();
    }
  }
}
