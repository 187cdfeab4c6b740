export type ReplicaSettings = Readonly<typeof replicaSettings>;

export const replicaSettings = {
  /** The time between a leader's heartbeats. */
  heartbeatMs: 300,
  /**
   * The time between heartbeats of an idle partition. Long, to save CPU: the nodes watch each other
   * anyway.
   */
  restingMs: 5_000,
  /** How long a follower may leave a message without a response before it counts as failing. */
  suspectMs: 1_500,
  /**
   * How long a responsive follower may lag and stay in sync. This bounds how long a slow one can
   * stall commits.
   */
  lagMaxMs: 4_000,
  /**
   * How long a leader waits for followers to confirm that it still leads, before it asks the
   * coordinator.
   */
  confirmMs: 400,
  /** How long commits may stall before the leader asks to be replaced. */
  stuckMs: 6_000,
  /** How long a follower waits for the leader's response before it repeats its handshake. */
  helloMs: 500,
  /** The lag from which commits wait for a follower, so that it can join the in-sync set. */
  closeMs: 1_000,
  /** How long a leader keeps entries for a follower whose remaining bytes do not fall. */
  catchUpStallMs: 300_000,
  /** The most unacknowledged bytes in flight to one follower. */
  windowBytes: 8 * 1024 * 1024,
  /**
   * The initial limit of unacknowledged bytes to a follower. It grows while acknowledgements come
   * quickly.
   */
  firstWindowBytes: 256 * 1024,
};

/** Multiplies the timeouts after which a follower or a leader counts as failed. */
export function withLongerReplicaTimers(
  settings: ReplicaSettings,
  factor: number,
): ReplicaSettings {
  return {
    ...settings,
    suspectMs: factor * settings.suspectMs,
    lagMaxMs: factor * settings.lagMaxMs,
    stuckMs: factor * settings.stuckMs,
  };
}

/**
 * Multiplies those timeouts, and the delays before a question is repeated. A repeated handshake
 * voids the response to the last one, so slow nodes would never finish any.
 */
export function forSlowResponses(settings: ReplicaSettings, factor: number): ReplicaSettings {
  return {
    ...withLongerReplicaTimers(settings, factor),
    helloMs: factor * settings.helloMs,
    confirmMs: factor * settings.confirmMs,
  };
}

/**
 * How long a request waits to learn whether it committed after its leader stepped down. Short,
 * because clients have their own timeouts and can look up the outcome.
 */
export const undecidedMs = 2_000;
