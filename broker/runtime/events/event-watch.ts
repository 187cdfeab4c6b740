import type { RegisteredNodes } from '../../cluster/coordinator.ts';
import type { EventLog } from './event-log.ts';
import { type OwnState, OwnWatch } from './own-watch.ts';
import { type PeerState, PeerWatch } from './peer-watch.ts';
import { PlacementWatch, type Records } from './placement-watch.ts';

export interface ClusterState extends PeerState {
  readonly nodes: RegisteredNodes;
  /** Records of all partitions; undefined unless this node is the controller. */
  readonly records: Records | undefined;
}

/** Interval between two comparisons. */
const lookMs = 250;

/**
 * Finds events by comparing the state of node and cluster with the previous one. So code that notices trouble need not
 * remember to report it, nothing is reported twice, and an election is one line.
 */
export class EventWatch {
  readonly #node: string;
  readonly #events: EventLog;
  readonly #own: OwnWatch;
  readonly #peers: PeerWatch;
  #placement: PlacementWatch | undefined;
  #lookedAt = Number.NEGATIVE_INFINITY;

  constructor(node: string, events: EventLog) {
    this.#node = node;
    this.#events = events;
    this.#own = new OwnWatch(events);
    this.#peers = new PeerWatch(node, events);
  }

  /** Reports the changes since the last comparison. `cluster` returns undefined on a single node. */
  tick(now: number, own: () => OwnState, cluster: () => ClusterState | undefined): void {
    if (Math.abs(now - this.#lookedAt) < lookMs) return;
    this.#lookedAt = now;
    this.#own.look(own(), now);
    const state = cluster();
    if (state === undefined) return;
    this.#peers.look(state, now);
    if (state.records === undefined) this.#placement = undefined;
    else {
      this.#placement ??= new PlacementWatch(this.#events);
      const isUp = (node: string) => node === this.#node || state.connected.has(node);
      this.#placement.look(state.records, state.nodes, isUp, now);
    }
  }
}
