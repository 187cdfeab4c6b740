// The calls with which a node learns where subscriptions have a backlog. `backlog-watch.ts`
// explains the whole. The property names are part of the wire format.
import type { WorkerIdentity } from '../../../proto/shared/diagnosis/worker-name.ts';

/** The stand-in for a backlog that cannot be counted. It is so large that every receive asks. */
export const unknownBacklog = 2 ** 30;

/** The interval at which a leader repeats all notices. No watch call is open for longer. */
export const repeatMs = 10_000;

/** A subscription that a node watches. */
export interface WatchedGroup {
  readonly group: number;
  /** An empty list ends the watch of this subscription. */
  readonly partitions: readonly number[];
  /** The worker of each receive that waits at the node. */
  readonly workers: readonly WorkerIdentity[];
}

/** A node's long poll for the notices of all partitions that another node leads. */
export interface WatchRequest {
  readonly serial: number;
  /** The serial of the last call that got a response. With 0, the watch starts anew. */
  readonly follows: number;
  /** The subscriptions that have changed since that call. */
  readonly groups: readonly WatchedGroup[];
  /** The subscriptions whose notices in that call's response found no waiting receive. */
  readonly declined: readonly number[];
}

/** The news that a subscription has messages in a partition. */
export interface BacklogNotice {
  readonly group: number;
  readonly partition: number;
  readonly backlog: number;
  /** The number of receives that wait at other nodes than the notified one. */
  readonly rivals: number;
}

export interface WatchResponse {
  /** The partitions for which the node sends notices. */
  readonly led: readonly number[];
  readonly notices: readonly BacklogNotice[];
}
