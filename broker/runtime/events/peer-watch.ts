import type { ControllerSeat, RegisteredNodes } from '../../cluster/coordinator.ts';
import { Condition } from './condition.ts';
import type { EventLog } from './event-log.ts';

/** The cluster at one moment, as any node sees it. */
export interface PeerState {
  readonly nodes: RegisteredNodes;
  /** Nodes that there is a connection to. */
  readonly connected: ReadonlySet<string>;
  readonly seat: ControllerSeat | undefined;
}

interface KnownPeer {
  /** Id of the node's process. */
  readonly process: string;
  readonly silent: Condition;
  /** The peer was connected at some time. A peer that is still connecting is not reported as down. */
  wasReached: boolean;
  /** Number of outages so far. It gives each outage its own event id. */
  losses: number;
}

/** A peer is reported as down after this long without a connection. A peer that stops on purpose unregisters sooner. */
const lostMs = 1_000;

/** Reports peers that join, stop or fail, and controller changes. Every node reports them, with the same event ids. */
export class PeerWatch {
  readonly #own: string;
  readonly #events: EventLog;
  #peers: Map<string, KnownPeer> | undefined;
  #controller: string | undefined;

  constructor(own: string, events: EventLog) {
    this.#own = own;
    this.#events = events;
  }

  look({ nodes, connected, seat }: PeerState, now: number): void {
    // The state at the start is not an event.
    const isFirst = this.#peers === undefined;
    this.#peers ??= new Map();
    for (const [peer, { incarnation }] of nodes) {
      const process = processOf(incarnation);
      if (peer === this.#own || this.#peers.get(peer)?.process === process) continue;
      this.#peers.set(peer, { process, silent: new Condition(lostMs), wasReached: false, losses: 0 });
      if (!isFirst) this.#events.note('node_joined', { peer }, process);
    }
    for (const [peer, known] of this.#peers) this.#lookAt(peer, known, { nodes, connected }, now);
    this.#lookAtSeat(seat);
  }

  #lookAt(peer: string, known: KnownPeer, { nodes, connected }: Omit<PeerState, 'seat'>, now: number): void {
    known.wasReached ||= connected.has(peer);
    const change = known.silent.look(known.wasReached && !connected.has(peer), now);
    if (change === undefined) return;
    if (change === 'began') known.losses += 1;
    const occurrence = `${known.process}:${known.losses}`;
    if (change === 'ended') this.#events.note('node_back', { peer }, occurrence);
    else if (nodes.has(peer)) this.#events.note('node_down', { peer }, occurrence);
    else {
      this.#events.note('node_left', { peer }, occurrence);
      this.#peers!.delete(peer);
    }
  }

  #lookAtSeat(seat: ControllerSeat | undefined): void {
    if (seat === undefined || seat.node === this.#controller) return;
    const isFirst = this.#controller === undefined;
    this.#controller = seat.node;
    if (isFirst && seat.node !== this.#own) return;
    this.#events.note('controller_changed', { peer: seat.node }, String(seat.controllerEpoch));
  }
}

/**
 * Strips the session number from an incarnation. The number changes after a ZooKeeper outage, but the process stays the
 * same.
 */
const processOf = (incarnation: string): string => incarnation.slice(0, incarnation.lastIndexOf('-'));
