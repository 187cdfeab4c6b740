import type { NodeProblem } from '../../../../proto/shared/diagnosis/cluster/node-problems.ts';
import {
  explainedMs,
  type OutageSeries,
  outageMsMin,
  RepeatedOutages,
} from './repeated-outages.ts';

/**
 * A link may still fail this long after a stall, because the peer has given the connection up
 * meanwhile.
 */
const afterStallMs = 3_000;
/** A peer counts as calm if it has not paused for this long. */
const calmMs = 30_000;
/** A peer is forgotten after a silence of this length. */
const forgetMs = 600_000;

/** The facts about its own health that a node sends with each heartbeat. */
export interface PeerHealth {
  /** The time since the node's start, or since the end of its last stall. */
  readonly runningMs: number;
  readonly problems: readonly NodeProblem[];
}

/** The last heartbeat of a connected peer. */
export interface Heartbeat {
  readonly heardAt: number;
  readonly health: PeerHealth;
}

/** The state of this node's process at one moment. */
export interface ProcessState {
  readonly isServing: boolean;
  /** The total time in which the process has run, or has waited for a free CPU. */
  readonly runnableMs: number;
}

interface Peer extends Heartbeat {
  /** Whether the peer is still connected. */
  isSeen: boolean;
  readonly outages: RepeatedOutages;
}

/**
 * Finds out whether this node keeps stalling, and which of its links come and go.
 *
 * A stall is a gap between two checks. If the process was frozen, the stall always counts. If it
 * was working or waiting for a CPU, the cluster may just be busy. Such a stall counts only while
 * the peers have none.
 *
 * To a peer, a stall, a restart and a dead link all look the same: the heartbeats stop. So an
 * outage is judged when it is over. The link is at fault only if the processes at both ends ran all
 * the time, which their heartbeats show.
 */
export class StallAndFlapDetector {
  readonly #self: string;
  readonly #checkMs: number;
  readonly #stalls = new RepeatedOutages();
  readonly #peers = new Map<string, Peer>();
  #checkedAt: number;
  #runningSince: number;
  #runnableMs = 0;

  /**
   * `checkMs` is the interval at which `check` is called. A later call means that the process has
   * paused.
   */
  constructor(self: string, checkMs: number, now: number) {
    this.#self = self;
    this.#checkMs = checkMs;
    this.#checkedAt = now;
    this.#runningSince = now;
  }

  /**
   * The stalls of a node that does not serve yet are normal, because it loads its code and its
   * data.
   */
  check(
    heartbeats: ReadonlyMap<string, Heartbeat>,
    { isServing, runnableMs }: ProcessState,
    now: number,
  ): void {
    if (this.#hasPaused(now)) {
      const isSuspect = this.#isSuspect(now - this.#checkedAt, runnableMs - this.#runnableMs);
      if (isServing && isSuspect) {
        this.#stalls.add(this.#checkedAt + this.#checkMs, now);
      }
      this.#runningSince = now;
    }
    this.#checkedAt = now;
    this.#runnableMs = runnableMs;
    for (const [name, heartbeat] of heartbeats) {
      this.#receiveHeartbeat(name, heartbeat);
    }
    for (const [name, peer] of this.#peers) {
      peer.isSeen = heartbeats.has(name);
      if (!peer.isSeen && now - peer.heardAt > forgetMs) {
        this.#peers.delete(name);
      }
    }
  }

  /**
   * The time since this node's start or last stall. It is also correct directly after a stall,
   * before the next `check`.
   */
  runningMs(now: number): number {
    return this.#hasPaused(now) ? 0 : Math.floor(now - this.#runningSince);
  }

  /** This node's repeated stalls, and its links that come and go. */
  problems(now: number): NodeProblem[] {
    const stalls = this.#stalls.seriesAt(now);
    const problems: NodeProblem[] = stalls ? [{ kind: 'node_pauses', ...stalls }] : [];
    for (const [name, peer] of this.#peers) {
      const series = peer.outages.seriesAt(now);
      if (series && now - peer.heardAt < explainedMs(series)) {
        problems.push({ kind: 'link_flaps', peer: name, ...series });
      }
    }
    return problems;
  }

  /**
   * The problems that each peer has reported. Those of a silent peer count only while it is
   * expected back.
   */
  peerProblems(now: number): Map<string, readonly NodeProblem[]> {
    const known = [...this.#peers].filter(
      ([name, { isSeen }]) => isSeen || this.isIntermittent(name, now),
    );
    return new Map(known.map(([name, { health }]) => [name, health.problems]));
  }

  /** Whether a series of stalls or link outages would explain that a peer does not respond now. */
  isIntermittent(name: string, now: number): boolean {
    const peer = this.#peers.get(name);
    if (peer === undefined) {
      return false;
    }
    const ofPeer = peer.health.problems.filter(
      ({ kind, peer: end }) => kind === 'node_pauses' || end === this.#self,
    );
    const all = [
      this.#stalls.seriesAt(now),
      peer.outages.seriesAt(now),
      ...(ofPeer as OutageSeries[]),
    ];
    return all.some((series) => series !== undefined && now - peer.heardAt < explainedMs(series));
  }

  #hasPaused(now: number): boolean {
    return now - this.#checkedAt - this.#checkMs >= outageMsMin;
  }

  /**
   * Whether a stall is more than the load that all nodes bear. `busyMs` is the part of it that the
   * node wanted to run.
   */
  #isSuspect(stallMs: number, busyMs: number): boolean {
    const wasFrozen = stallMs - Math.max(busyMs, this.#checkMs) >= outageMsMin;
    const peers = [...this.#peers.values()].filter(({ isSeen }) => isSeen);
    return (
      wasFrozen || (peers.length > 0 && peers.every(({ health }) => health.runningMs > calmMs))
    );
  }

  #receiveHeartbeat(name: string, { heardAt, health }: Heartbeat): void {
    const known = this.#peers.get(name);
    const outages = known?.outages ?? new RepeatedOutages();
    this.#peers.set(name, { heardAt, health, isSeen: true, outages });
    if (known === undefined || known.isSeen) {
      return;
    }
    const bothRanMs = Math.min(heardAt - this.#runningSince, health.runningMs);
    if (bothRanMs > heardAt - known.heardAt + afterStallMs) {
      outages.add(known.heardAt, heardAt);
    }
  }
}
