import {
  type ConnectivityView,
  isSeenByPeer,
  isSoleCatalogReplica,
  outsidePeers,
} from './connectivity-view.ts';

/**
 * A node is cut off when its last proof of contact is older than this. It bounds the age of a
 * permission.
 */
export const cutOffMs = 8_000;
/**
 * The shorter wait of a node that has been left behind. Its clients should not wait while the other
 * nodes serve.
 */
const leftBehindMs = 2_500;
/**
 * A cut-off node ignores proofs for this long. After a freeze, old heartbeats still wait in its
 * sockets.
 */
const settleMs = 1_000;
/** The coordinator is asked for a proof when the last proof is older than this. */
const askAfterMs = 2_000;

/**
 * The reason why a node has no proof of contact.
 * - `noPeer`: it cannot both receive from and call any peer.
 * - `noCatalog`: the catalog's leader is out of reach, and may be committing entries.
 * - `behind`: a peer has more of the catalog.
 */
export type IsolationReason = 'noPeer' | 'noCatalog' | 'behind';

/**
 * Decides whether this node is cut off (docs/internals/replication.md, rule 40). A proof of contact
 * shows that the node's catalog was current at some time. It comes from the peers' heartbeats, or
 * from the coordinator.
 */
export class IsolationDetector {
  obstacle: IsolationReason = 'noPeer';
  /** The time of the newest proof that came from the peers, or from their absence. */
  #inContactAt = Number.NEGATIVE_INFINITY;
  /**
   * The last time at which the coordinator named this node as the catalog's leader. It counts while
   * the node leads.
   */
  #ledAt = Number.NEGATIVE_INFINITY;
  /**
   * The catalog position that peers had at some time. It becomes a proof when this node reaches it.
   */
  #target: { readonly at: number; readonly catalogEnd: number } | undefined;
  /**
   * The time at which the node noticed that it was left behind. A node that was frozen still gets
   * time to reconnect.
   */
  #leftBehindAt: number | undefined;
  /**
   * The time at which the node noticed that it is cut off. A node begins cut off, because its
   * catalog may be old.
   */
  #cutAt: number | undefined = Number.NEGATIVE_INFINITY;

  /**
   * Whether the node is cut off. The result is also correct directly after a freeze, before the
   * next `check`.
   */
  isCutOff(now: number): boolean {
    return this.#cutAt !== undefined || now - this.#provenAt > cutOffMs;
  }

  /**
   * Whether the node is cut off, or may soon be. It then cannot tell whether a silent peer is down.
   */
  doubtsItself(now: number): boolean {
    return this.#leftBehindAt !== undefined || this.isCutOff(now);
  }

  /** Whether the peers give no proof, so that the coordinator should be asked for one. */
  needsCoordinator(now: number): boolean {
    return this.#cutAt !== undefined || now - this.#provenAt > askAfterMs;
  }

  /**
   * Takes the response of the coordinator to a question that was asked at `askedAt`. `around`
   * includes that response.
   */
  coordinatorResponded(around: ConnectivityView, askedAt: number): void {
    if (around.others.length === 0) {
      this.#prove(askedAt);
    }
    if (around.catalog?.leader === around.self) {
      this.#ledAt = askedAt;
    }
  }

  check(around: ConnectivityView, now: number): void {
    if (around.catalog?.leader !== around.self) {
      this.#ledAt = Number.NEGATIVE_INFINITY;
    }
    this.#leftBehindAt = isLeftBehind(around) ? (this.#leftBehindAt ?? now) : undefined;
    const leftBehindForMs = now - Math.max(this.#leftBehindAt ?? now, this.#provenAt);
    if (now - this.#provenAt > cutOffMs || leftBehindForMs > leftBehindMs) {
      this.#cutAt ??= now;
    }
    const obstacle = obstacleIn(around);
    this.obstacle = obstacle ?? 'behind';
    if (obstacle === undefined) {
      this.#catchUp(around, now);
    } else if (around.others.length === 0 && isSoleCatalogReplica(around)) {
      this.#prove(now);
    }
    if (this.#cutAt === undefined || now - this.#provenAt > leftBehindMs) {
      return;
    }
    if (this.#provenAt >= this.#cutAt + settleMs) {
      this.#cutAt = undefined;
    }
  }

  #catchUp({ peers, catalogEnd }: ConnectivityView, now: number): void {
    const seen = [...peers.values()];
    const newest = {
      at: Math.max(...seen.filter(({ isCallable }) => isCallable).map(({ heardAt }) => heardAt)),
      catalogEnd: Math.max(...seen.map(({ reach }) => reach.catalogEnd)),
    };
    // A busy catalog is always a little ahead at some peer. So a target stays until it is reached,
    // or too old to help.
    if (this.#target === undefined || now - this.#target.at > cutOffMs) {
      this.#target = newest;
    }
    if (catalogEnd < this.#target.catalogEnd) {
      return;
    }
    this.#prove(this.#target.at);
    this.#target = undefined;
  }

  #prove(at: number): void {
    this.#inContactAt = Math.max(this.#inContactAt, at);
  }

  get #provenAt(): number {
    return Math.max(this.#inContactAt, this.#ledAt);
  }
}

/**
 * Whether the node receives from no peer, and has a second sign that the problem is its own. One
 * silent peer may just be down.
 */
function isLeftBehind(around: ConnectivityView): boolean {
  return outsidePeers(around).length === 0 && (around.others.length > 1 || around.isSessionOver);
}

function obstacleIn(around: ConnectivityView): IsolationReason | undefined {
  if (!outsidePeers(around).some(({ isCallable }) => isCallable)) {
    return 'noPeer';
  }
  return mayCommitUnseen(around) ? 'noCatalog' : undefined;
}

/**
 * Whether the catalog's leader has enough replicas to commit entries of which neither this node nor
 * its peers learn.
 */
function mayCommitUnseen(around: ConnectivityView): boolean {
  const { catalog, others, peers, overdue } = around;
  if (catalog?.leader === undefined) {
    return false;
  }
  const isSeen = (node: string) => peers.has(node) && !overdue?.includes(node);
  const isUnseen = (node: string) =>
    others.includes(node) && !isSeen(node) && !isSeenByPeer(around, node);
  return isUnseen(catalog.leader) && catalog.replicas.filter(isUnseen).length >= catalog.minInSync;
}
