import { type Clock, type MachineClock, machineClock } from './clock.ts';
import {
  clocksAgree,
  confirmedPeer,
  isBackedByMost,
  isContradictedByMost,
  isJumpShared,
  isRival,
  isSharedByMost,
  offsetOf,
  type PeerClock,
  peerOfMajority,
  type ReportedClocks,
} from './compare-clocks.ts';
import { SharedTimers } from './shared-timers.ts';

/** The node ignores a difference up to this between its own time and the system clock. */
const jitterMs = 100;
/**
 * The node ignores a change up to this in a peer's time, because the delay of heartbeats varies.
 */
const peerJitterMs = 500;
/**
 * How long a jump of the system clock must last before a node follows it, unless most peers already
 * have. A wrong clock is often corrected within seconds.
 */
const lastingMs = 60_000;
/**
 * How long heartbeats must show another time before a node takes it. After a stall, a node first
 * reads old ones.
 */
const steadyOfferMs = 2_000;
/** A node that can commit alone trusts its own time when it has seen no peer for this long. */
const aloneMs = 60_000;

/**
 * The node's reaction to a jump of the machine's clock, which is `byMs` ahead of the node's time.
 */
export interface ClockReaction {
  readonly type: 'jumped' | 'returned' | 'followed';
  readonly byMs: number;
}

/** The facts about a cluster by which a node judges its time. */
export interface ClockContext {
  /** The peers that the node sees, by name. */
  readonly peers: ReadonlyMap<string, PeerClock>;
  /** The number of nodes in the cluster, running or not. Infinite while that is unknown. */
  readonly nodeCount: number;
  readonly canCommitAlone: boolean;
  /** Above 1 on a starved node, which may read its heartbeats late for a long time. */
  readonly timerFactor?: number | undefined;
}

/**
 * The time of a node (docs/internals/replication.md, rule 30).
 *
 * Messages expire and come due by dates, and neither can be undone. A node takes its first time
 * from its machine, so one machine that starts an hour ahead could expire an hour of messages.
 *
 * The simple solution is to refuse a node whose clock differs from the running nodes. It fails
 * after an outage, because the wrong node may be the first to start, and would then keep the right
 * ones out. Waiting for a majority fails too: a cluster can serve with one node of three, or with
 * two nodes that disagree.
 *
 * So no node is refused, and none waits. A node knows instead how uncertain its time is:
 *
 * - Its time is confirmed once most nodes have it, and until most contradict it. Then `now` and
 *   `earliest` are equal.
 * - Before that, the true time lies between the earliest and the latest clock that the node sees,
 *   because only one of them is wrong. `now` is the latest, and dates everything. `earliest`
 *   decides whether a date has passed. A date can then be too late, and can pass too late, but
 *   never too early. While the node has seen nobody, no date has passed.
 * - An unconfirmed node takes the time of the majority, or of a confirmed peer. From then on it is
 *   as good as any other node: it may lead, and its machine's clock is only a warning.
 * - Two confirmed times can differ, for example after a machine was frozen with its clocks. Without
 *   a majority, nothing shows which is right. So both nodes become unconfirmed, and each remembers
 *   the other as its *rival*. They are confirmed again when they agree, or by a majority. Neither
 *   takes the other's time, or the node that noticed first would lose.
 *
 * Between these decisions the time advances with the monotonic clock. `follow` moves it to the
 * machine's clock, but after a jump only if the other machines agree. Leases and retry delays are
 * durations, and must not wait for any of this. A leader measures them by `now`, and shifts them
 * whenever `setBy` changes.
 */
export class NodeClock implements Clock {
  readonly #machine: MachineClock;
  readonly #sharedTimers: SharedTimers;
  /** The node's own time minus monotonic time. */
  #own: number;
  #isConfirmed: boolean;
  /** How far the latest clock that an unconfirmed node has seen is ahead of its own time. */
  #aheadMs = 0;
  /**
   * How far the earliest clock that an unconfirmed node has seen is behind its own time. Infinite
   * before the first.
   */
  #behindMs: number;
  /** The names of the peers whose confirmed time has cost this node its confirmation. */
  readonly #rivals = new Set<string>();
  /** The peers at the last `compare`. */
  #peers: readonly PeerClock[] = [];
  /** When the node last seen a peer, or else when it started, in monotonic time. */
  #peerSeenAt: number;
  /** Whether the node needs no peer to decide its time. */
  #decidesAlone: boolean;
  /**
   * A difference to the system clock that the node has not followed: its size, and when it was
   * seen.
   */
  #jump: { readonly byMs: number; readonly since: number } | undefined;
  /**
   * The time of other nodes that this one is about to take: its offset, and when it was first
   * seen.
   */
  #offer: { readonly offset: number; readonly since: number } | undefined;

  /** A single node trusts its machine's clock at the start. A member of a cluster does not. */
  constructor(machine = machineClock, isMember = false) {
    this.#machine = machine;
    this.#sharedTimers = new SharedTimers(machine);
    this.#own = this.#machineOffset;
    this.#isConfirmed = !isMember;
    this.#decidesAlone = !isMember;
    this.#behindMs = isMember ? Number.POSITIVE_INFINITY : 0;
    this.#peerSeenAt = machine.steady();
  }

  get setBy(): number {
    return this.#own + this.#aheadMs;
  }

  get doubtMs(): number {
    return this.#aheadMs + this.#behindMs;
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  /** The clocks for this node's next heartbeat. */
  get told(): ReportedClocks {
    const clock = Math.floor(this.steady() + this.#own);
    return {
      clock,
      machineClock: this.machineNow(),
      isConfirmed: this.#isConfirmed,
      isDisputed: this.#isDisputed,
    };
  }

  now(): number {
    return Math.floor(this.#machine.steady() + this.setBy);
  }

  earliest(): number {
    return Math.max(0, this.now() - this.doubtMs);
  }

  steady(): number {
    return this.#machine.steady();
  }

  /** Time of the machine's clock, right or wrong. */
  machineNow(): number {
    return this.#machine.date();
  }

  every(intervalMs: number, callback: () => void): () => void {
    return this.#machine.every(intervalMs, callback);
  }

  everyShared(intervalMs: number, callback: () => void): () => void {
    return this.#sharedTimers.every(intervalMs, callback);
  }

  /** Judges the node's time by the clocks of its cluster. A member calls it at each tick. */
  compare({ peers: byName, nodeCount, canCommitAlone, timerFactor = 1 }: ClockContext): void {
    const peers = [...byName.values()];
    this.#peers = peers;
    if (peers.length > 0) {
      this.#peerSeenAt = this.steady();
    }

    const isContradicted = isContradictedByMost(this.#own, peers, nodeCount);
    if (isSharedByMost(this.#own, peers, nodeCount)) {
      this.#confirm();
    } else if (this.#isConfirmed || this.#isDisputed) {
      this.#updateRivals(byName, nodeCount);
      this.#isConfirmed = !isContradicted && !this.#isDisputed;
    }

    const trustedPeer = isContradicted || this.#isDisputed ? undefined : confirmedPeer(peers);
    if (this.#isConfirmed) {
      this.#offer = undefined;
    } else {
      this.#takeTimeOf(peerOfMajority(peers, nodeCount) ?? trustedPeer, timerFactor);
    }

    this.#updateDoubt(nodeCount, canCommitAlone);
  }

  /**
   * Adjusts the node's time to the system clock, and reports jumps. Call it once a second. A small
   * step is followed at once. A jump is followed when most peers use the new time, or when it has
   * lasted and most system clocks agree.
   */
  follow(): ClockReaction | undefined {
    const offset = this.#machineOffset;
    const byMs = offset - this.#own;
    const jump = this.#jump;

    if (clocksAgree(offset, this.#own)) {
      if (Math.abs(byMs) > jitterMs) {
        this.#own = offset;
      }
      this.#jump = undefined;
      return jump && { type: 'returned', byMs: jump.byMs };
    }

    const isNewJump = jump === undefined || !clocksAgree(byMs, jump.byMs);
    if (isNewJump) {
      this.#jump = { byMs, since: this.steady() };
      return { type: 'jumped', byMs };
    }

    if (this.#peers.length === 0 && !this.#decidesAlone) {
      return undefined;
    }
    const hasLasted = this.steady() - jump.since >= lastingMs;
    if (!isJumpShared(offset, this.#peers, hasLasted)) {
      return undefined;
    }

    this.#own = offset;
    this.#jump = undefined;
    if (!this.#isConfirmed) {
      this.#measureDoubt();
    }
    return { type: 'followed', byMs };
  }

  get #machineOffset(): number {
    return Math.ceil(this.#machine.date() - this.#machine.steady());
  }

  get #isDisputed(): boolean {
    return this.#rivals.size > 0;
  }

  #confirm(): void {
    this.#isConfirmed = true;
    this.#rivals.clear();
  }

  /** Records new rivals. A rival stays one until it agrees, also while it is not seen. */
  #updateRivals(peers: ReadonlyMap<string, PeerClock>, nodeCount: number): void {
    const isBacked = isBackedByMost(this.#own, this.#peers, nodeCount);
    for (const [name, peer] of peers) {
      if (clocksAgree(offsetOf(peer), this.#own)) {
        this.#rivals.delete(name);
      } else if (!isBacked && isRival(peer, this.#own)) {
        this.#rivals.add(name);
      }
    }
  }

  /**
   * Takes the time of a peer that is known to be right, once its heartbeats have shown it for a
   * while.
   */
  #takeTimeOf(peer: PeerClock | undefined, timerFactor: number): void {
    const before = this.#offer;
    this.#offer = undefined;
    if (peer === undefined) {
      return;
    }

    const reported = { offset: offsetOf(peer), since: peer.heardAt };
    if (clocksAgree(reported.offset, this.#own)) {
      this.#confirm();
      return;
    }

    const isSameOffer = before !== undefined && clocksAgree(before.offset, reported.offset);
    const { offset, since } = isSameOffer ? before : reported;
    // The latest reading is the one with the least delay.
    this.#offer = { offset: Math.max(offset, reported.offset), since };
    if (peer.heardAt - since < steadyOfferMs * timerFactor) {
      return;
    }

    this.#own = Math.ceil(this.#offer.offset);
    this.#confirm();

    // The machine's clock has not jumped, so `follow` must not report that.
    const byMs = this.#machineOffset - this.#own;
    this.#jump = clocksAgree(byMs, 0) ? undefined : { byMs, since: this.steady() };
  }

  /** Ends the doubt if the node can trust its own time, and otherwise measures it anew. */
  #updateDoubt(nodeCount: number, canCommitAlone: boolean): void {
    const isLongAlone = canCommitAlone && this.steady() - this.#peerSeenAt >= aloneMs;
    this.#decidesAlone = nodeCount === 1 || (isLongAlone && !this.#isConfirmed);

    if (this.#isConfirmed || this.#decidesAlone) {
      this.#endDoubt();
    } else if (this.#peers.length > 0) {
      this.#measureDoubt();
    }
  }

  #measureDoubt(): void {
    const leads = this.#peers.map((peer) => Math.round(offsetOf(peer) - this.#own));
    const differing = leads.filter((lead) => !clocksAgree(lead, 0));
    const aheadMs = Math.max(0, ...differing);
    const behindMs = Math.max(0, ...differing.map((lead) => -lead));

    this.#aheadMs = withoutJitter(this.#aheadMs, aheadMs);
    this.#behindMs = withoutJitter(this.#behindMs, behindMs);
  }

  #endDoubt(): void {
    this.#aheadMs = 0;
    this.#behindMs = 0;
  }
}

function withoutJitter(before: number, measured: number): number {
  return Math.abs(measured - before) > peerJitterMs ? measured : before;
}
