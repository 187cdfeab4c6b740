import { limits } from '../../proto/limits.ts';

export type PeerSettings = Readonly<Record<keyof typeof peerSettings, number>>;

/** Timeouts and limits of the connections between nodes. Only tests change them. */
export const peerSettings = {
  heartbeatMs: 300,
  /** A peer counts as down after this many missed heartbeats. */
  missedHeartbeatsMax: 5,
  /** Timeout for a connection, and for the handshake of a stream. */
  connectMs: 1_500,
  /** First pause before reconnecting to a peer. It doubles up to `retryMsMax`; jitter takes up to half of it off. */
  retryMsMin: 50,
  retryMsMax: 1_000,
  /** Longest pause between connection attempts while this node or the peer is not ready yet. */
  soonMsMax: 100,
  /**
   * Limit of the bytes that wait to be sent to one peer. Above it the stream is restarted. A follower that catches up gets
   * 8 MiB of each partition at once, so a lower limit would restart the stream again and again. The value is the most that
   * a node may have appended and not yet synced.
   */
  bufferedBytesMax: limits.inFlightBytesMax,
  /** Limit of the bytes queued inside gRPC. The rest waits in the outbox, where a heartbeat can overtake it. */
  writtenBytesMax: 1024 * 1024,
  /**
   * Longer replication messages are split into pieces of this size. Each piece counts as a heartbeat, so a slow link is
   * not taken for a dead one.
   */
  pieceBytesMax: 256 * 1024,
  /** Size limit of a replication message after its pieces are reassembled. */
  messageBytesMax: 32 * 1024 * 1024,
  /** Size limit of a call or an answer. A full batch fits, with its headers. */
  callBytesMax: 16 * 1024 * 1024,
  callMs: 30_000,
  /** A receive request forwarded to another node times out this long after its long-poll time has passed. */
  receiveMarginMs: 10_000,
  /** How long a cancelled call to another node still accepts its answer. */
  lateAnswerMs: 2_000,
  /** How long a stopping node still sends finished answers, and its peers still wait for them. */
  partingMs: 500,
  /** Limit of open calls to one peer, and of open calls from it. */
  callsPerPeerMax: limits.waitersPerGroupMax,
  snapshotsPerPeerMax: 8,
  /** A snapshot fails when no data arrives for this long. */
  snapshotIdleMs: 20_000,
  /** Size limit of one piece of a snapshot. The state of a single queue can be large. */
  snapshotPieceBytesMax: 256 * 1024 * 1024,
  peersMax: 64,
  /** Limit of incoming connections. Each peer needs one for the stream, one for calls and one for each snapshot. */
  connectionsMax: 1_000,
  /** A connection is closed if no call arrives on it within this time. */
  introductionMs: 5_000,
};
