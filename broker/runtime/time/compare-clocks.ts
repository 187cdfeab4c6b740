/** A node's clocks, as its heartbeats report them. */
export interface ReportedClocks {
  /** The node's own time, in ms since 1970. Clocks that it has only received do not change it. */
  readonly clock: number;
  /**
   * The time of the node's machine. It differs from `clock` while the node does not follow its
   * machine.
   */
  readonly machineClock: number;
  /** Whether `clock` is confirmed. */
  readonly isConfirmed?: boolean | undefined;
  /** Whether `clock` was confirmed until the node received another confirmed time. */
  readonly isDisputed?: boolean | undefined;
}

/**
 * The clocks in a peer's last heartbeat. A delayed heartbeat makes them seem behind, and never
 * ahead.
 */
export interface PeerClock extends ReportedClocks {
  /** When the heartbeat arrived, by this node's monotonic clock. */
  readonly heardAt: number;
}

/** The allowed skew: clocks count as equal up to this difference. */
export const allowedSkewMs = 2_000;

export const clocksAgree = (a: number, b: number): boolean => Math.abs(a - b) <= allowedSkewMs;

/**
 * A peer's time minus this node's monotonic time. Running clocks are compared by such offsets,
 * which stand still.
 */
export const offsetOf = ({ clock, heardAt }: PeerClock): number => clock - heardAt;

export const machineOffsetOf = ({ machineClock, heardAt }: PeerClock): number =>
  machineClock - heardAt;

export const isMajority = (count: number, all: number): boolean => count * 2 > all;

/** Whether most nodes of the cluster, this one included, have the time with this offset. */
export function isSharedByMost(
  offset: number,
  peers: readonly PeerClock[],
  nodeCount: number,
): boolean {
  const sharing = peers.filter((peer) => clocksAgree(offsetOf(peer), offset));
  return isMajority(sharing.length + 1, nodeCount);
}

/**
 * Whether a peer has another time. A peer whose machine shows this time does not count, because the
 * nodes follow a common jump one after another.
 */
const contradicts = (peer: PeerClock, offset: number): boolean =>
  !clocksAgree(offsetOf(peer), offset) && !clocksAgree(machineOffsetOf(peer), offset);

/** Whether a peer has another time, which is confirmed or was so until a dispute. */
export const isRival = (peer: PeerClock, offset: number): boolean =>
  Boolean(peer.isConfirmed || peer.isDisputed) && contradicts(peer, offset);

/** Whether most nodes of the cluster have another time. */
export function isContradictedByMost(
  offset: number,
  peers: readonly PeerClock[],
  nodeCount: number,
): boolean {
  const others = peers.filter((peer) => contradicts(peer, offset));
  return isMajority(others.length, nodeCount);
}

/** Whether most nodes of the cluster have the time with this offset, or are about to follow it. */
export function isBackedByMost(
  offset: number,
  peers: readonly PeerClock[],
  nodeCount: number,
): boolean {
  const backing = peers.filter((peer) => !contradicts(peer, offset));
  return isMajority(backing.length + 1, nodeCount);
}

/** A peer whose time most nodes of the cluster have, without counting this node. */
export function peerOfMajority(
  peers: readonly PeerClock[],
  nodeCount: number,
): PeerClock | undefined {
  const sharing = (one: PeerClock) =>
    peers.filter((peer) => clocksAgree(offsetOf(peer), offsetOf(one)));
  return peers.find((peer) => isMajority(sharing(peer).length, nodeCount));
}

/** A peer whose time is confirmed, and has no rival among the other peers. */
export function confirmedPeer(peers: readonly PeerClock[]): PeerClock | undefined {
  return peers.find(
    (peer) => peer.isConfirmed && !peers.some((other) => isRival(other, offsetOf(peer))),
  );
}

/**
 * Whether a node may follow a jump of its machine's clock to this offset. It may if most of the
 * peers that it sees already use the new time, or if the jump `hasLasted` and most of the
 * machines, its own included, show it.
 */
export function isJumpShared(
  offset: number,
  peers: readonly PeerClock[],
  hasLasted: boolean,
): boolean {
  const nodes = peers.filter((peer) => clocksAgree(offsetOf(peer), offset));
  const machines = peers.filter((peer) => clocksAgree(machineOffsetOf(peer), offset));
  return (
    isMajority(nodes.length, peers.length) ||
    (hasLasted && isMajority(machines.length + 1, peers.length + 1))
  );
}
