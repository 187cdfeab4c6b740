import type { ClusterRecord, Timeline } from '../core/cluster/recovery/cluster-timeline.ts';
import type { RecoveryChange } from '../core/cluster/recovery/plan-recovery.ts';
import type {
  CoordinatorView,
  NodeAnnouncement,
  RecoveryRequest,
} from '../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../core/cluster/recovery/store-report-types.ts';
import type { StoreIdentity } from '../core/cluster/replica/check-store-identity.ts';
import type { PartitionRecord, VersionedRecord } from '../core/cluster/replica/partition-record.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../core/cluster/replica/replica-inputs-and-effects.ts';

export type { ClusterRecord };

/** A running broker process that has registered as a member of the cluster. */
export interface RegisteredNode {
  /**
   * The unique id of one process in one coordinator session:
   * `<storageId>-<bootSequence>-<session number>`.
   */
  readonly incarnation: string;
  readonly storageId: string;
  /** Address for connections from other nodes. */
  readonly address: string;
  /** The node's `--zone`. Absent if it has none. */
  readonly zone?: string;
  /** An operator asked to move the node's leaders and replicas elsewhere. */
  readonly isDraining: boolean;
}

export type RegisteredNodes = ReadonlyMap<string, RegisteredNode>;

/** The nodes that are not registered now, but once were, or were missing at a recovery. */
export type AbsentNodes = ReadonlyMap<string, Pick<RegisteredNode, 'isDraining' | 'zone'>>;

/**
 * The node that is the controller. There is one at a time, and each successor has a higher
 * `controllerEpoch`.
 */
export interface ControllerSeat {
  readonly node: string;
  readonly incarnation: string;
  readonly controllerEpoch: number;
}

export type RegistrationOutcome =
  | { readonly type: 'registered'; readonly incarnation: string }
  /**
   * Registration was refused, because the node's store may have lost acknowledged entries. The node
   * must save a new storage id and register the store as a new one.
   */
  | { readonly type: 'newStorageId'; readonly reason: string }
  /**
   * Registration was refused: a running process with another store has this node name. Try again
   * later.
   */
  | { readonly type: 'taken'; readonly by: RegisteredNode }
  /**
   * Registration was refused without any change: the store belongs to the named node and holds its
   * replicas.
   */
  | { readonly type: 'foreignStore'; readonly node: string }
  /** Registration was refused without any change: the cluster has reached its limit of nodes. */
  | { readonly type: 'full' };

/**
 * State of the session with the coordinator. `suspended`: no response for a while, so the session
 * may have ended unnoticed. `expired`: the session and its registration are gone. A new session
 * starts automatically, and the `registered` event then comes before `reachable`.
 */
export type SessionState = 'reachable' | 'suspended' | 'expired';

/**
 * A change at the coordinator. Events may be slightly stale. Quick changes may be merged, but the
 * last one always arrives.
 */
export type CoordinatorEvent =
  | { readonly type: 'session'; readonly state: SessionState }
  /**
   * This process has rejoined in a new coordinator session, with the id `incarnation`. It is not
   * the controller.
   */
  | { readonly type: 'registered'; readonly incarnation: string }
  /**
   * This process must stop: another process has registered under its name, or its store was marked
   * as failed.
   */
  | { readonly type: 'superseded'; readonly reason: string }
  /**
   * The guard has refused the coordinator's state after a reconnect. The coordinator is not used
   * any more.
   */
  | { readonly type: 'distrusted' }
  /** The cluster's settings. Sent after its replication factor rose, and at other times too. */
  | { readonly type: 'cluster'; readonly cluster: ClusterRecord }
  /** A recovery was requested, carried out or cancelled. */
  | { readonly type: 'recovery' }
  /**
   * A watched partition's leader and replicas. Sent when the watch starts, after each change and
   * after a reconnect.
   */
  | { readonly type: 'record'; readonly partition: number; readonly versioned: VersionedRecord }
  /**
   * The event that partitions were created or replicas moved. The node must call
   * `readPlacement` to learn which partitions it hosts.
   */
  | { readonly type: 'placement' }
  | { readonly type: 'nodes'; readonly nodes: RegisteredNodes; readonly absent?: AbsentNodes }
  /** The controller has changed. While there is none, every registered node tries to become it. */
  | { readonly type: 'controller'; readonly seat: ControllerSeat | undefined };

/** One server of a replicated coordinator. */
export interface CoordinatorServer {
  /** `host:port`. */
  readonly address: string;
  /** Whether the server responded to its last check, and was part of a majority. */
  readonly isUp: boolean;
}

export type OnOutcome = (outcome: ProposalOutcome) => void;

/**
 * The coordination service of a cluster, such as ZooKeeper. It stores the live nodes and each
 * partition's leader and replicas, with compare-and-set. Responses and events are asynchronous and
 * ordered. None arrives after `close`.
 *
 * While the coordinator is unreachable, `read` and `readAll` may never call back. The events
 * `record`, `nodes`, `cluster`, `controller` and `placement` are repeated when it is back. Every
 * other callback is called exactly once.
 */
export interface Coordinator {
  /** Undefined for a single node, whose records cannot be lost. */
  readonly recovery?: RecoveryCalls;
  /**
   * The coordinator's servers as this node sees them. Undefined unless there are several, and they
   * were checked.
   */
  readonly servers?: readonly CoordinatorServer[] | undefined;
  /** The nodes' announcements as last read. They may be slightly stale, and cause no event. */
  readonly announcements?: readonly NodeAnnouncement[];

  /**
   * Connects to the cluster coordinator; `onEvent` gets its events. Call it once, before any other
   * method.
   */
  open(onEvent: (event: CoordinatorEvent) => void): void;
  /**
   * Ends the coordinator session, so that other nodes see this node leave without waiting for a
   * timeout.
   */
  close(): void;

  /**
   * Registers this node as a live cluster member at `address`, unless its store may have lost data.
   * Retries until it gets a response, and again in each new coordinator session. Replaces any
   * earlier process of this store, which is dead.
   */
  register(
    store: StoreIdentity,
    address: string,
    callback: (outcome: RegistrationOutcome) => void,
  ): void;
  /**
   * Marks a store as failed for good, and retries until that succeeds. The process stops
   * afterwards.
   */
  poison(storageId: string, callback: () => void): void;
  /**
   * Starts or cancels moving a node's leaders and replicas to other nodes. The setting survives
   * restarts.
   */
  setDraining(node: string, isDraining: boolean, callback: OnOutcome): void;
  /**
   * Locks out nodes whose release does not support feature level `level`: they cannot join, and
   * running ones stop. The level never falls. A single node's coordinator omits this method.
   */
  fenceOlderNodes?(level: number, callback: OnOutcome): void;

  /** Reads the cluster's settings, and retries until it gets a response. */
  readCluster(callback: (cluster: ClusterRecord | undefined) => void): void;
  /**
   * Atomically stores a new cluster's settings, unless a cluster exists. `records` gives each
   * partition's leader and replicas if this node already has data, and `timeline` names that data.
   * Otherwise the controller assigns them.
   */
  createCluster(
    cluster: ClusterRecord,
    records: ReadonlyMap<number, PartitionRecord>,
    callback: OnOutcome,
    timeline?: Timeline,
  ): void;
  /**
   * Raises the replication factor in the cluster's settings, by `withReplicationFactor`. The
   * response is `done` if it is at least that high afterwards. A single node's coordinator omits
   * this method.
   */
  raiseReplicationFactor?(replicationFactor: number, callback: OnOutcome): void;

  /**
   * Makes this node the controller in place of the one of this epoch, whose later writes fail. Does
   * nothing if the controller has already changed. The `controller` event shows the result.
   */
  replaceController(controllerEpoch: number): void;

  /**
   * Subscribes to changes of a partition's leader and replicas (`record` events). A second call has
   * no effect.
   */
  watch(partition: number): void;
  /**
   * Reads a partition's leader and replicas; undefined if none are stored. `isCurrent` rules out a
   * stale result.
   */
  read(
    partition: number,
    isCurrent: boolean,
    callback: (versioned: VersionedRecord | undefined) => void,
  ): void;
  /** Reads the leader and replicas of every partition. The result may be stale. */
  readAll(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void;
  /**
   * Responds like `readAll`, but fetches only the records that have changed since the last call,
   * and retries until it gets a response. The result includes every change that an event has
   * reported.
   */
  readPlacement(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void;
  /**
   * Changes a partition's leader and replicas by compare-and-set. The stored version must equal
   * `proposal.version` (0: none yet), the processes in `proposal.alive` must be registered, and
   * `controllerEpoch`, if given, must be current. `callback` gets `done`, `refused` or `unknown`.
   */
  propose(
    partition: number,
    proposal: Proposal,
    callback: OnOutcome,
    controllerEpoch?: number,
  ): void;
  /**
   * Checks that the record of a partition's leader and replicas had this version at some moment
   * during the call. Responds with false if that is unknown.
   */
  checkVersion(partition: number, version: number, callback: (isCurrent: boolean) => void): void;
}

/**
 * Begins a check of the coordinator's state, before that is read. The returned function says
 * whether to trust it.
 */
export type CoordinatorGuard = () => (view: CoordinatorView) => boolean;

/**
 * The calls that notice and repair a loss of the coordinator's data (docs/internals/replication.md,
 * rules 31 to 39).
 */
export interface RecoveryCalls {
  /** Reads the coordinator's whole state, and retries until it gets a response. */
  inspect(callback: (view: CoordinatorView) => void): void;
  /** Sets the check that runs after each reconnect, before any other use of the coordinator. */
  guard(guard: CoordinatorGuard): void;
  /**
   * Raises this node's stamp, if this process is registered. Responds with the new value, or
   * undefined if unknown.
   */
  stamp(callback: (stamp: number | undefined) => void): void;
  /**
   * Publishes this node's announcement and report until its session ends. Without an announcement,
   * removes both.
   */
  announce(
    announcement: NodeAnnouncement | undefined,
    report: StoreReport | undefined,
    callback: OnOutcome,
  ): void;

  /**
   * Publishes an operator's request until this session ends. It replaces the request of any other
   * session.
   */
  request(request: RecoveryRequest, callback: OnOutcome): void;
  /** Reads the reports that were written for a request, and retries until it gets a response. */
  readReports(request: RecoveryRequest, callback: (reports: readonly StoreReport[]) => void): void;
  /**
   * Atomically writes a recovery and ends its request. It is refused if the request is gone or a
   * record has changed. It locks out releases below the lowest feature level. A recovery of the
   * whole cluster also ends all registrations, and adds the nodes that it expects to the absent
   * ones.
   */
  recover(change: RecoveryChange, callback: OnOutcome): void;
}
