import type { EventLog } from './event-log.ts';
import { type OwnState, OwnWatch } from './own-watch.ts';
import { type PeerState, PeerWatch } from './peer-watch.ts';
import { PlacementWatch, type Records } from './placement-watch.ts';

export interface ClusterState extends PeerState {
  /** Records of all partitions; undefined unless this node is the controller. */
  readonly records: Records | undefined;
  /** The records as this node found them when it became the controller. */
  readonly firstRecords: Records | undefined;
}

/** Interval between two comparisons. */
const lookMs = 250;
/** A longer gap between two comparisons means that this process did not run. Its peers drop it after about as long. */
const pausedMs = 1_750;
/** After a pause, store, ZooKeeper and peers all seem to have timed out. They get this long to answer again. */
const graceMs = 3_000;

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
  #lookedAt: number | undefined;
  #graceUntil = Number.NEGATIVE_INFINITY;

  constructor(node: string, events: EventLog) {
    this.#node = node;
    this.#events = events;
    this.#own = new OwnWatch(events);
    this.#peers = new PeerWatch(node, events);
  }

  /** Reports the changes since the last comparison. `cluster` returns undefined on a single node. */
  tick(now: number, own: () => OwnState, cluster: () => ClusterState | undefined): void {
    const gapMs = this.#lookedAt === undefined ? lookMs : now - this.#lookedAt;
    if (gapMs < lookMs) return;
    this.#lookedAt = now;
    if (gapMs > pausedMs) {
      this.#events.note('node_paused', { seconds: Math.round(gapMs / 1_000) });
      this.#graceUntil = now + graceMs;
    }
    if (now < this.#graceUntil) return;
    this.#own.look(own(), now);
    const state = cluster();
    if (state === undefined) return;
    this.#peers.look(state, now);
    const { records, firstRecords, nodes, connected } = state;
    if (records === undefined || firstRecords === undefined) return;
    if (this.#placement?.firstRecords !== firstRecords)
      this.#placement = new PlacementWatch(this.#events, firstRecords);
    this.#placement.look(records, nodes, (node) => node === this.#node || connected.has(node), now);
  }
}
