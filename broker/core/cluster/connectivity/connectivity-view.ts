import type { PartitionRecord } from '../replica/partition-record.ts';

/** The facts about its own connectivity that a node sends with each heartbeat. */
export interface PeerConnectivity {
  /** The offset up to which the node has applied the catalog. */
  readonly catalogEnd: number;
  /** The peers whose heartbeats the node gets. */
  readonly heard: readonly string[];
  /** The peers that the node receives from, but cannot call. */
  readonly uncallable: readonly string[];
}

/** A peer whose heartbeats arrive. */
export interface LivePeer {
  /** The time of its last heartbeat, by the monotonic clock. */
  readonly heardAt: number;
  /** Whether calls to the peer get responses. They use another connection than the heartbeats. */
  readonly isCallable: boolean;
  readonly reach: PeerConnectivity;
}

/** A node's knowledge of its cluster at one moment. */
export interface ConnectivityView {
  readonly self: string;
  /** The other registered nodes, as the coordinator last listed them. */
  readonly others: readonly string[];
  /**
   * The others in this node's zone, if there are three or more zones. They would be cut off
   * together with it.
   */
  readonly zoneMates?: readonly string[];
  readonly peers: ReadonlyMap<string, LivePeer>;
  /** The silent peers that are still connected only because this node is starved of CPU. */
  readonly overdue?: readonly string[];
  /** The last known leader and replicas of the catalog. */
  readonly catalog: PartitionRecord | undefined;
  /** The offset up to which this node has applied the catalog. */
  readonly catalogEnd: number;
  /** Whether the session with the coordinator has expired, and no new one has begun. */
  readonly isSessionOver: boolean;
}

/** Whether one of this node's peers says that it receives from `node`. */
export function isSeenByPeer({ peers }: ConnectivityView, node: string): boolean {
  return [...peers.values()].some(({ reach }) => reach.heard.includes(node));
}

/** A peer that this node can call, and that says that it can call `node`. */
export function relayPeerTo({ peers }: ConnectivityView, node: string): string | undefined {
  for (const [peer, { isCallable, reach }] of peers) {
    if (isCallable && reach.heard.includes(node) && !reach.uncallable.includes(node)) {
      return peer;
    }
  }
  return undefined;
}

/**
 * Whether this node is the catalog's only in-sync replica, so that no other node can become its
 * leader.
 */
export function isSoleCatalogReplica({ self, catalog }: ConnectivityView): boolean {
  return catalog?.leader === self && catalog.inSync.length === 1;
}

/**
 * The live peers that show contact with the cluster: all but the zone mates
 * (docs/internals/replication.md, rule 45).
 */
export function outsidePeers({ peers, zoneMates = [] }: ConnectivityView) {
  return [...peers].filter(([node]) => !zoneMates.includes(node)).map(([, peer]) => peer);
}
