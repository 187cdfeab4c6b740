import { limits } from '../../proto/limits.ts';

export type PeerSettings = Readonly<Record<keyof typeof peerSettings, number>>;

/** Timeouts and limits of the connections between nodes. Only tests change them. */
export const peerSettings = {
  heartbeatMs: 300,
  /** A peer counts as down after this many missed heartbeats. */
  missedHeartbeatsMax: 5,
  /** The time between two pings that test whether calls to a peer work. */
  probeMs: 1_000,
  /** Calls to a peer count as failing after this many of those intervals without a response. */
  missedProbesMax: 4,
  /** The time between two of gRPC's keepalive pings. */
  keepaliveMs: 10_000,
  /** A caller closes its connection if such a ping gets no response within this time. */
  keepaliveResponseMs: 5_000,
  /**
   * The same for a connection that may carry a snapshot, and so for all that a node accepts. On a
   * slow link, a ping waits behind the buffered data.
   */
  snapshotKeepaliveResponseMs: 60_000,
  /** Timeout for connecting to another node, and for the handshake of a replication stream. */
  connectMs: 1_500,
  /**
   * First delay before reconnecting to a peer. It doubles up to `retryMsMax`; jitter takes up to
   * half of it off.
   */
  retryMsMin: 50,
  retryMsMax: 1_000,
  /** Longest delay between connection attempts while this node or the peer is not ready yet. */
  soonMsMax: 100,
  /**
   * Limit of the bytes that wait to be sent to one peer. Above it the replication stream is
   * restarted. It equals the most that a node may have appended and not yet synced. With less, a
   * follower that catches up (8 MiB per partition at once) would cause restart after restart.
   * A call stream with so many bytes of unsent responses reads no further requests.
   */
  bufferedBytesMax: limits.inFlightBytesMax,
  /**
   * Limit of the replication bytes queued inside gRPC. The rest is held back, so that heartbeats
   * can overtake it.
   */
  writtenBytesMax: 1024 * 1024,
  /**
   * On a fast link, short replication messages are joined up to this size, and a longer message is
   * split into parts.
   */
  pieceBytesMax: 256 * 1024,
  /**
   * The same size on any other link. Each part counts as a heartbeat, so a slow link is not taken
   * for a dead one. A part must pass well within the heartbeats' timeout, also while the
   * connections to several peers compete for the link.
   */
  partBytesMin: 16 * 1024,
  /**
   * Small parts cost CPU time, so parts grow on a link that has proved fast: to this share of the
   * bytes that it took in the last heartbeat interval, and at most to `pieceBytesMax`.
   */
  partShare: 1 / 16,
  /** Size limit of a replication message after its pieces are reassembled. */
  messageBytesMax: 32 * 1024 * 1024,
  /**
   * Size limit of a request or response between nodes. The largest batch of messages fits, with its
   * headers.
   */
  callBytesMax: 16 * 1024 * 1024,
  /** A longer request or response travels in parts of this size, which shorter ones overtake. */
  callPartBytes: 64 * 1024,
  /** The most frames with such parts that may be on their way on a fast link. */
  unconfirmedFramesMax: 16,
  /** Fewer such frames are sent ahead if the peer confirms one later than this. */
  slowConfirmationMs: 500,
  /** Limit of the bytes of the pending requests to one peer: twice what a leader may accept. */
  openCallBytesMax: 2 * limits.inFlightBytesMax,
  /** Requests up to this size, such as acks and receives, are limited only by their number. */
  smallCallBytesMax: 4 * 1024,
  callMs: 30_000,
  /** Timeout of a search or a comparison, which also ends when its client leaves. */
  readMs: limits.connectionIdleMs,
  /**
   * A receive request forwarded to another node times out this long after its long-poll time has
   * passed.
   */
  receiveMarginMs: 10_000,
  /** How long a cancelled call to another node still accepts its response. */
  lateResponseMs: 2_000,
  /** How long a stopping node still sends finished responses, and its peers still wait for them. */
  partingMs: 500,
  /** Limit of open calls to one peer, and of open calls from it. */
  callsPerPeerMax: limits.waitersPerGroupMax,
  snapshotsPerPeerMax: 8,
  /** A snapshot transfer between nodes fails when no data arrives for this long. */
  snapshotIdleMs: 20_000,
  /** Size limit of one piece of a snapshot. The state of a single queue can be large. */
  snapshotPieceBytesMax: 256 * 1024 * 1024,
  /** While this many nodes have open calls, only registered nodes may begin to call. */
  peersMax: limits.nodesMax - 1,
  /**
   * Limit of incoming connections. Each peer needs one each for the stream, calls and pings, and
   * one per snapshot.
   */
  connectionsMax: 1_000,
  /**
   * A new connection from another node is closed unless its first gRPC call arrives within this
   * time.
   */
  introductionMs: 5_000,
};

/** Multiplies the timeouts after which a peer or a connection counts as failed or slow. */
export function withLongerPeerTimers(settings: PeerSettings, factor: number): PeerSettings {
  return {
    ...settings,
    missedHeartbeatsMax: factor * settings.missedHeartbeatsMax,
    missedProbesMax: factor * settings.missedProbesMax,
    keepaliveResponseMs: factor * settings.keepaliveResponseMs,
    slowConfirmationMs: factor * settings.slowConfirmationMs,
    connectMs: factor * settings.connectMs,
    introductionMs: factor * settings.introductionMs,
  };
}
