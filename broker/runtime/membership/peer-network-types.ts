import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { LivePeer } from '../../core/cluster/connectivity/connectivity-view.ts';
import type { NodeReport } from '../../core/cluster/controller/controller-view.ts';
import type { Heartbeat } from '../../core/cluster/node-health/stall-and-flap-detector.ts';
import type { CommittedLog } from '../../core/cluster/replica/diverged-replicas.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import type { StoreLatency } from '../../core/cluster/replica/slow-store-detector.ts';
import type { PartitionInput } from '../../core/partition/input-and-effect-types.ts';
import type { EventPosition } from '../events/event-log.ts';
import type { RequestInputs } from '../partition/partition-runner.ts';
import type { PartitionQuery, TrafficSpan } from '../queries/partition-query-types.ts';
import type { SnapshotChunk } from '../store/snapshot.ts';
import type { PeerClock } from '../time/compare-clocks.ts';
import type { WatchRequest } from '../waiting/backlog-watch-protocol.ts';
import type { PeerReply } from './peer-reply.ts';

/**
 * Asks another node for newly published messages, without consuming them. Exactly one of `queue`,
 * `subscription`, `topic` and `filter` is set.
 */
interface PeerFeedQuery {
  readonly queue?: string | undefined;
  readonly subscription?: string | undefined;
  readonly topic?: string | undefined;
  readonly filter?: string | undefined;
  readonly cursor: string | undefined;
  readonly waitMs: number;
}

/**
 * An MQTT client that has connected to a node: its `user/client`, its network address and the time
 * in ms.
 */
export interface NewMqttConnection {
  readonly name: string;
  readonly from: string;
  readonly at: number;
  /**
   * The client's token, if it has one. The response lists the positions of the connections whose
   * token was refused.
   */
  readonly claimant?: Actor | undefined;
}

/**
 * Asks a node for the names (`user/client`) of its MQTT connections, for facts about some, or to
 * close them.
 */
export type ClientsQuery =
  | {
      readonly what: 'names';
      readonly user: string | undefined;
      readonly receives?: string | undefined;
    }
  | {
      readonly what: 'deliveries';
      readonly user: string | undefined;
      readonly names: [];
      readonly span: TrafficSpan;
    }
  /** Asks for the symptoms of clients. */
  | {
      readonly what: 'symptoms';
      readonly user: string | undefined;
      readonly client: string | undefined;
      readonly names: [];
    }
  /** Asks for the refused programs of one queue or subscription. */
  | {
      readonly what: 'refusals';
      readonly user: string | undefined;
      readonly target: { readonly kind: 'queue' | 'subscription'; readonly name: string };
      readonly names: [];
    }
  | { readonly what: 'facts' | 'disconnect'; readonly names: readonly string[] };

/**
 * A call from one node to another. Calls and responses are plain data, and their property names are
 * part of the wire format.
 */
export type PeerCall =
  /** Forwards a request, such as a publish or an ack, to a partition's leader on another node. */
  | {
      readonly type: 'request';
      readonly partition: number;
      readonly input: RequestInputs<PartitionInput>;
    }
  /** Forwards a read-only query to a partition's leader. */
  | { readonly type: 'query'; readonly partition: number; readonly query: PartitionQuery }
  /** Asks the leader of the catalog to append an entry. The result is its offset. */
  | { readonly type: 'appendToCatalog'; readonly entry: IEntry }
  /**
   * Asks the catalog's leader to append encoded entries about MQTT sessions. The result is the last
   * offset.
   */
  | { readonly type: 'appendClientEntries'; readonly entries: readonly Uint8Array[] }
  | { readonly type: 'clients'; readonly question: ClientsQuery }
  /**
   * Tells a node that these MQTT clients have connected elsewhere, so that it closes their old
   * connections.
   */
  | { readonly type: 'takeOver'; readonly connections: readonly NewMqttConnection[] }
  /** Asks the leader of the catalog for its commit position, confirmed after the call arrived. */
  | { readonly type: 'catalogEnd' }
  /**
   * Tells a leader that the caller is about to delete its retired replica. The result is the
   * version of the partition's record, confirmed after the call arrived.
   */
  | ({ readonly type: 'releaseReplica'; readonly partition: number } & CommittedLog)
  /** Waits for notices of backlogs in the partitions that a node leads. */
  | { readonly type: 'watch'; readonly request: WatchRequest }
  /** Asks a node for the partitions that it leads, and in which a group has no backlog. */
  | { readonly type: 'emptyPartitions'; readonly group: number }
  /** Tests whether calls to a node work. */
  | { readonly type: 'ping' }
  /** Waits until a partition's leader has applied the catalog up to this offset. */
  | { readonly type: 'obey'; readonly partition: number; readonly catalogOffset: number }
  /** Sends a node's periodic health report to the cluster controller. */
  | { readonly type: 'report'; readonly report: NodeReport }
  /**
   * Asks a node for its status. With `events`, the result includes its operational events after
   * that position.
   */
  | { readonly type: 'describe'; readonly events?: EventPosition }
  /** Tells a node that the caller stops on purpose. */
  | { readonly type: 'stopping' }
  /**
   * Asks a node for new messages in the partitions that it leads. The cursor of the result is valid
   * at that node only.
   */
  | { readonly type: 'feed'; readonly actor: Actor; readonly query: PeerFeedQuery }
  /** Asks a leader to write its leases to the log before the planned leader change with this id. */
  | { readonly type: 'handOver'; readonly partition: number; readonly change: string }
  /** Tells a leader that the caller has given up the planned leader change with this id. */
  | { readonly type: 'cancelHandOver'; readonly partition: number; readonly change: string };

export type PeerResponse = PeerReply | object | number | undefined;

/** A node's handlers for incoming peer traffic. */
export interface PeerHandlers {
  /**
   * Handles a replication message. Messages arrive in order, or are lost together with the
   * connection.
   */
  receive(from: string, partition: number, message: PeerMessage): void;
  connected(node: string): void;
  /**
   * Called when the replication stream to `node` has ended. Messages in flight may be lost in both
   * directions.
   */
  disconnected(node: string): void;
  /** Called repeatedly while a long message occupies the replication stream to `node`. */
  busy?(node: string): void;
  /**
   * Handles a call. A `BrokerError` is passed on to the caller. `signal` aborts when the caller
   * stops waiting.
   */
  answer(from: string, call: PeerCall, signal: AbortSignal): Promise<PeerResponse>;
  /** Streams a snapshot for a follower that is too far behind to catch up from the log. */
  snapshot(partition: number, follower: string): AsyncIterable<SnapshotChunk>;
}

/** The other node could not be asked, or did not respond. */
export class PeerUnreachable extends Error {
  override readonly name = 'PeerUnreachable';
  /** The call may have reached the node and taken effect. */
  readonly mayHaveArrived: boolean;

  constructor(node: string, mayHaveArrived: boolean, cause?: unknown) {
    super(
      `Node ${node} ${mayHaveArrived ? 'did not respond' : 'cannot be reached'}.`,
      cause === undefined ? {} : { cause },
    );
    this.mayHaveArrived = mayHaveArrived;
  }
}

/** A peer's clocks, free disk space, connectivity and health, from its last heartbeat. */
export interface PeerVitals extends PeerClock, LivePeer, Heartbeat {
  /** Free space in the node's store, if known. */
  readonly freeBytes: number | undefined;
  /** The speed of the node's store. Undefined until the node has written to it. */
  readonly pace?: StoreLatency | undefined;
}

/**
 * The connections between the nodes of a cluster, seen from one of them. Nodes are known by their
 * names.
 */
export interface PeerNetwork {
  /** The last heartbeat of each connected node. */
  readonly vitals: ReadonlyMap<string, PeerVitals>;
  open(end: PeerHandlers): void;
  /**
   * Stops all traffic with other nodes. Resolves when the responses to finished calls have been
   * sent.
   */
  close(): Promise<void>;
  /** Makes this node wait `factor` times as long as usual before it gives up on a peer. */
  setTimerFactor(factor: number): void;
  /** Sets the peers, as a map from node name to address. */
  know(nodes: ReadonlyMap<string, string>): void;
  /**
   * Sends a replication message on the stream that all partitions share. Drops it if there is no
   * connection.
   */
  send(to: string, partition: number, message: PeerMessage): void;
  /**
   * Calls another node and returns its response. Rejects with that node's `BrokerError`, or with
   * `PeerUnreachable`.
   */
  call(to: string, call: PeerCall, signal?: AbortSignal): Promise<PeerResponse>;
  /** Fetches a snapshot of a partition. Throws `PeerUnreachable` if the transfer breaks. */
  snapshot(from: string, partition: number): AsyncIterable<SnapshotChunk>;
  /**
   * Whether another process responds at `address` under this node's name, in the given cluster and
   * timeline.
   */
  hasTwinAt?(address: string, clusterId: string, timelineId: string): Promise<boolean>;
}
