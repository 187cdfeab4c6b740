import {
  type ConnectivityView,
  isSeenByPeer,
  isSoleCatalogReplica,
  outsidePeers,
} from './connectivity-view.ts';

/**
 * A link counts as broken after this time. Until then, the peer may be starting, or others may not
 * have missed it yet.
 */
const brokenAfterMs = 2_500;
/**
 * A peer counts as present if its last heartbeat is younger than this. A leader needs longer to
 * call a silent follower failed, so it knows by then whether it has any peer left.
 */
const presentMs = 1_000;
/** The time that the other nodes get to replace a catalog leader that has lost all its peers. */
const othersFirstMs = 6_000;

/** The partitions in which a leader may remove failed replicas from the in-sync set. */
export type ShrinkScope = 'all' | 'catalog' | 'none';

/**
 * Finds this node's broken links, and their consequences for leaders
 * (docs/internals/replication.md, rules 41 and 42).
 */
export class LinkMonitor {
  /** The peers that are known to run, and that this node cannot receive from or cannot call. */
  broken: readonly string[] = [];
  /** The nodes that should not lead, because some node that serves clients cannot reach them. */
  mustNotLead: ReadonlySet<string> = new Set();
  shrinkScope: ShrinkScope = 'all';
  /** Peer → since when only other nodes receive its heartbeats. */
  #bridgedSince = new Map<string, number>();
  #hadPeerAt = Number.NEGATIVE_INFINITY;

  /** `timerFactor` lengthens the waits for other nodes. */
  check(around: ConnectivityView, now: number, timerFactor = 1): void {
    const { self, others, peers } = around;
    const bridged = others.filter((node) => !peers.has(node) && isSeenByPeer(around, node));
    this.#bridgedSince = new Map(
      bridged.map((node) => [node, this.#bridgedSince.get(node) ?? now]),
    );
    const unseen = bridged.filter(
      (node) => now - this.#bridgedSince.get(node)! >= brokenAfterMs * timerFactor,
    );
    const uncallable = [...peers].filter(([, { isCallable }]) => !isCallable).map(([node]) => node);
    // A node that cannot call the controller gets its complaint there through its peers.
    const uncallableForPeers = [...peers.values()].flatMap(({ reach }) => reach.uncallable);
    this.broken = [...unseen, ...uncallable];
    this.mustNotLead = new Set([
      ...this.broken,
      ...uncallableForPeers,
      ...(unseen.length > 0 ? [self] : []),
    ]);
    this.shrinkScope = this.#mayShrink(around, now, timerFactor);
  }

  /**
   * A node without a peer is about to be cut off, unless it leads the catalog. If it became the
   * only in-sync replica of other partitions, no node could serve them. So it must first make sure
   * of the catalog.
   */
  #mayShrink(around: ConnectivityView, now: number, timerFactor: number): ShrinkScope {
    const { others } = around;
    const hasPeer = outsidePeers(around).some(({ heardAt }) => now - heardAt < presentMs);
    if (hasPeer) {
      this.#hadPeerAt = now;
    }
    if (hasPeer || others.length === 0 || isSoleCatalogReplica(around)) {
      return 'all';
    }
    const hasWaited = now - this.#hadPeerAt > othersFirstMs * timerFactor;
    return others.length === 1 || hasWaited ? 'catalog' : 'none';
  }
}
