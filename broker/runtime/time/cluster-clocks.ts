import { joinWords } from '../../../proto/shared/text/join-words.ts';
import type { EventLog } from '../events/event-log.ts';
import { type After, sleepOn } from './clock.ts';
import {
  clocksAgree,
  isMajority,
  machineOffsetOf,
  offsetOf,
  type PeerClock,
} from './compare-clocks.ts';
import { formatClockSpan } from './format-clock-gap.ts';
import type { NodeClock } from './node-clock.ts';

/** How long a difference between clocks must last before it is reported. */
const reportAfterMs = 5_000;
/** How long a starting node waits for the confirmation of its time before it takes clients. */
const startMs = 5_000;
const startPollMs = 50;

export interface ClockDependencies {
  readonly name: string;
  /**
   * The node's clock and the peers that it sees. Undefined on a single node, which has nothing to
   * compare.
   */
  readonly cluster:
    | {
        readonly clock: NodeClock;
        readonly network: { readonly vitals: ReadonlyMap<string, PeerClock> };
      }
    | undefined;
  readonly events: Pick<EventLog, 'record'>;
  readonly after: After;
  /** Returns the nodes of the cluster, running or not. Undefined until this node has joined. */
  members(): ReadonlySet<string> | undefined;
  canCommitAlone(): boolean;
  timerFactor?(): number;
}

/** Nodes whose clocks differ, while no majority decides between them. */
export interface ClockDispute {
  /** This node and the peers that differ from it, sorted. */
  readonly nodes: readonly string[];
  readonly byMs: number;
}

/** A machine's clock that differs from the cluster's time, and since when in monotonic time. */
interface Gap {
  readonly aheadMs: number;
  readonly since: number;
}

/** Shows a node's clock the clocks of its peers, and finds the machines whose clocks are wrong. */
export class ClusterClocks {
  /**
   * Node name → how far its machine's clock is ahead of the cluster's time, in ms. A node that
   * stops stays listed.
   */
  wrong: ReadonlyMap<string, number> = new Map();
  dispute: ClockDispute | undefined;
  readonly #tools: ClockDependencies;
  readonly #gaps = new Map<string, Gap>();
  #disputedSince: number | undefined;

  constructor(tools: ClockDependencies) {
    this.#tools = tools;
  }

  /** Compares the clocks anew. Call it at each tick. */
  check(): void {
    const { cluster, members: readMembers, canCommitAlone } = this.#tools;
    if (cluster === undefined) {
      return;
    }
    const { clock, network } = cluster;
    const peers = network.vitals;
    const members = readMembers();
    const nodeCount = members?.size ?? Number.POSITIVE_INFINITY;
    const timerFactor = this.#tools.timerFactor?.() ?? 1;
    clock.compare({ peers, nodeCount, canCommitAlone: canCommitAlone(), timerFactor });
    if (members === undefined) {
      return;
    }
    this.#findWrong(clock, peers, members);
    this.#findDispute(clock, peers, timerFactor);
  }

  /**
   * Compares the clocks at once if the node has received none yet. A leader must not date an entry
   * before that.
   */
  onPeerHeartbeat(): void {
    if (this.#tools.cluster?.clock.doubtMs === Number.POSITIVE_INFINITY) {
      this.check();
    }
  }

  /**
   * Gives a starting node some seconds to have its time confirmed, as long as other nodes are
   * registered.
   */
  async start(hasPeers: () => boolean): Promise<void> {
    const clock = this.#tools.cluster?.clock;
    if (clock === undefined) {
      return;
    }
    const deadline = clock.steady() + startMs;
    this.check();
    while (!clock.isConfirmed && hasPeers() && clock.steady() < deadline) {
      await sleepOn(this.#tools.after, startPollMs);
    }
  }

  #findWrong(
    clock: NodeClock,
    peers: ReadonlyMap<string, PeerClock>,
    members: ReadonlySet<string>,
  ): void {
    const now = clock.steady();
    const gaps = this.#gaps;
    const measured = clock.isConfirmed ? this.#measure(clock, peers) : undefined;
    for (const [node, aheadMs] of measured ?? []) {
      if (clocksAgree(aheadMs, 0)) {
        gaps.delete(node);
      } else {
        gaps.set(node, { aheadMs, since: gaps.get(node)?.since ?? now });
      }
    }
    for (const node of gaps.keys()) {
      // The last heartbeat before a cut may have been delayed.
      const isProven = measured?.has(node) || this.wrong.has(node);
      if (!isProven || !members.has(node)) {
        gaps.delete(node);
      }
    }
    // If most machines were set, the nodes will follow them.
    const isKnown = clock.isConfirmed && !isMajority(gaps.size, members.size);
    const lasting = isKnown
      ? [...gaps].filter(([, { since }]) => now - since >= reportAfterMs)
      : [];
    this.wrong = new Map(lasting.map(([node, { aheadMs }]) => [node, aheadMs]));
  }

  /** How far each machine's clock is ahead of this node's confirmed time. */
  #measure(clock: NodeClock, peers: ReadonlyMap<string, PeerClock>): Map<string, number> {
    const measured = new Map([[this.#tools.name, clock.machineNow() - clock.now()]]);
    for (const [node, peer] of peers) {
      // A confirmed peer has the right time itself, so the delay of its heartbeats plays no part.
      const correctOffset = peer.isConfirmed ? offsetOf(peer) : clock.setBy;
      measured.set(node, Math.round(machineOffsetOf(peer) - correctOffset));
    }
    return measured;
  }

  #findDispute(clock: NodeClock, peers: ReadonlyMap<string, PeerClock>, timerFactor: number): void {
    const { name, events } = this.#tools;
    const now = clock.steady();
    const { doubtMs } = clock;
    const isDisputed = doubtMs > 0 && Number.isFinite(doubtMs);
    if (!isDisputed) {
      if (this.dispute !== undefined) {
        events.record('clock_undisputed', {});
      }
      this.dispute = undefined;
      this.#disputedSince = undefined;
      return;
    }
    this.#disputedSince ??= now;
    const own = clock.told.clock - now;
    const differing = [...peers]
      .filter(([, peer]) => !clocksAgree(offsetOf(peer), own))
      .map(([node]) => node);
    if (now - this.#disputedSince < reportAfterMs * timerFactor || differing.length === 0) {
      return;
    }
    const nodes = [name, ...differing].sort();
    if (this.dispute === undefined) {
      events.record('clock_disputed', {
        nodes: joinWords(nodes),
        gap: formatClockSpan(doubtMs),
      });
    }
    this.dispute = { nodes, byMs: doubtMs };
  }
}
