export interface ReplicaSettings {
  /** The time between a leader's heartbeats. */
  readonly heartbeatMs: number;
  /** The time between heartbeats of an idle partition. Long, to save CPU: the nodes watch each other anyway. */
  readonly restingMs: number;
  /** How long a member may leave a message unanswered before it counts as failing. */
  readonly suspectMs: number;
  /** How long a member that answers may lag. This bounds how long one slow member can stall commits. */
  readonly lagMaxMs: number;
  /** How long a confirm round waits for a member before it asks the coordinator. */
  readonly confirmMs: number;
  /** How long commits may stall before the leader asks to be replaced. */
  readonly stuckMs: number;
  /** How long a follower waits for an answer before it repeats its hello. */
  readonly helloMs: number;
  /** The most unacknowledged bytes in flight to one follower. */
  readonly windowBytes: number;
  /** The window after a hello. It grows while acknowledgements come quickly. */
  readonly firstWindowBytes: number;
}

export const replicaSettings: ReplicaSettings = {
  heartbeatMs: 300,
  restingMs: 5_000,
  suspectMs: 1_500,
  lagMaxMs: 4_000,
  confirmMs: 400,
  stuckMs: 6_000,
  helloMs: 500,
  windowBytes: 8 * 1024 * 1024,
  firstWindowBytes: 256 * 1024,
};
