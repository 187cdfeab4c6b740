import { Controller } from '../core/cluster/controller/controller.ts';
import { ControllerFailover } from '../core/cluster/controller/controller-failover.ts';
import type {
  ControllerDecision,
  ControllerSettings,
  NodeReport,
} from '../core/cluster/controller/controller-view.ts';
import { peerGroups, type Zones, zonesOf } from '../core/cluster/controller/zones.ts';
import type { VersionedRecord } from '../core/cluster/replica/partition-record.ts';
import type { ProposalOutcome } from '../core/cluster/replica/replica-inputs-and-effects.ts';
import type {
  AbsentNodes,
  ClusterRecord,
  ControllerSeat,
  Coordinator,
  CoordinatorEvent,
  RegisteredNodes,
  SessionState,
} from './coordinator.ts';

/** Sends a proposal to the coordinator, and calls back with its outcome. */
export type Propose = (callback: (outcome: ProposalOutcome) => void) => void;

export interface ControllerDriverOptions {
  readonly coordinator: Coordinator;
  readonly cluster: ClusterRecord;
  readonly settings?: ControllerSettings | undefined;
  /**
   * Asks a partition's outgoing leader to log its consumers' leases. Calls `propose` when done,
   * or after a timeout.
   */
  readonly handOver?: (decision: ControllerDecision, propose: Propose) => void;
  /**
   * Whether this node may take the role from a controller that it cannot reach. Default: always.
   */
  readonly mayReplace?: (controller: string) => boolean;
  readonly decided?: (decision: ControllerDecision) => void;
}

interface OwnSeat {
  readonly controller: Controller;
  readonly controllerEpoch: number;
  /**
   * True once the new controller has read the leader and replicas of every partition, and may
   * decide.
   */
  isReady: boolean;
  firstRecords?: ReadonlyMap<number, VersionedRecord>;
  /**
   * Partitions whose proposed change of leader or replicas the coordinator has not responded to
   * yet.
   */
  readonly asked: Set<number>;
}

/**
 * For this long after a change in the cluster, the controller checks leaders and replicas at every
 * timer tick.
 */
const busyMs = 10_000;
/**
 * Interval between the controller's checks while nothing changes. An idle cluster should cost
 * almost no CPU.
 */
const calmMs = 1_000;

/**
 * Runs the `Controller`, which assigns leaders and replicas, while this node has that role (the
 * "seat") and the coordinator responds. On other nodes it only waits to replace a controller that
 * is unreachable or slow.
 */
export class ControllerDriver {
  readonly #options: ControllerDriverOptions;
  readonly #watch = new ControllerFailover();
  #incarnation: string | undefined;
  #isReachable = true;
  #cluster: ClusterRecord;
  #nodes: RegisteredNodes = new Map();
  /** The live nodes and the nodes that are down. */
  #allNodes: AbsentNodes = new Map();
  #zones: Zones = new Map();
  #occupied: ControllerSeat | undefined;
  /**
   * The state of this node's term as cluster controller. Undefined while it is not the controller.
   */
  #seat: OwnSeat | undefined;
  /** The current time, as passed with the last timer tick or coordinator event. */
  #now = 0;
  #changedAt = 0;
  #decidedAt = 0;

  constructor(options: ControllerDriverOptions) {
    this.#options = options;
    this.#cluster = options.cluster;
  }

  /** Whether the cluster has not changed lately, and no node has reported trouble. */
  get isCalm(): boolean {
    return this.#now - this.#changedAt > busyMs;
  }

  get hasSeat(): boolean {
    return this.#seat !== undefined;
  }

  /**
   * Each partition's leader and replicas; undefined unless this node is the controller and has read
   * them.
   */
  get records(): ReadonlyMap<number, VersionedRecord> | undefined {
    return this.#seat?.isReady ? this.#seat.controller.records : undefined;
  }

  /** Each partition's leader and replicas as this node found them when it became the controller. */
  get firstRecords(): ReadonlyMap<number, VersionedRecord> | undefined {
    return this.#seat?.firstRecords;
  }

  /**
   * Sets `incarnation`, the id under which this process joined the cluster, so that it can
   * recognise its own election as controller. Call it after the first registration only.
   */
  registered(incarnation: string, now: number): void {
    this.#now = now;
    this.#incarnation = incarnation;
    this.#checkSeat();
  }

  handleEvent(event: CoordinatorEvent, now: number): void {
    this.#now = now;
    this.#changedAt = now;
    switch (event.type) {
      case 'session':
        this.#session(event.state);
        return;
      case 'registered':
        this.registered(event.incarnation, now);
        return;
      case 'controller':
        this.#occupied = event.seat;
        this.#checkSeat();
        return;
      case 'nodes':
        this.#nodes = event.nodes;
        this.#allNodes = new Map([...event.nodes, ...(event.absent ?? [])]);
        this.#zones = zonesOf(this.#allNodes);
        this.#seat?.controller.nodesRead(event.nodes, this.#zones, now);
        this.#seat?.controller.drainsRead(this.#allNodes, now);
        return;
      case 'cluster':
        this.#cluster = event.cluster;
        this.#seat?.controller.clusterRead(event.cluster);
        return;
      case 'record':
        this.#seat?.controller.recordRead(event.partition, event.versioned, now);
        return;
    }
  }

  connected(node: string): void {
    this.#watch.connected(node);
  }

  disconnected(node: string, now: number): void {
    this.#changedAt = now;
    this.#watch.disconnected(node, now);
  }

  reported(node: string, report: NodeReport): void {
    if (reportsTrouble(report)) {
      this.#changedAt = report.at;
    }
    this.#seat?.controller.reported(node, report);
  }

  /**
   * Proposes the leader and replica changes that are due. Call it periodically and after
   * coordinator events.
   */
  tick(now: number, slowNodes: ReadonlySet<string> = new Set()): void {
    this.#now = now;
    const seat = this.#seat;
    if (!this.#isReachable) {
      return;
    }
    if (seat === undefined) {
      this.#replaceLost(now);
      this.#relieveSlow(slowNodes, now);
    }
    if (!seat?.isReady) {
      return;
    }
    if (this.isCalm && now - this.#decidedAt < calmMs) {
      return;
    }
    this.#decidedAt = now;
    const { handOver } = this.#options;
    for (const decision of seat.controller.decide(now)) {
      this.#changedAt = now;
      if (seat.asked.has(decision.partition)) {
        continue;
      }
      seat.asked.add(decision.partition);
      if (decision.handsOver === undefined || handOver === undefined) {
        this.#propose(seat, decision);
      } else {
        handOver(decision, (callback) => this.#propose(seat, decision, callback));
      }
    }
  }

  #replaceLost(now: number): void {
    const controller = this.#occupied;
    if (controller === undefined || !this.#nodes.has(controller.node)) {
      return;
    }
    if (this.#options.mayReplace?.(controller.node) === false) {
      return;
    }
    const [self = ''] =
      [...this.#nodes].find(([, { incarnation }]) => incarnation === this.#incarnation) ?? [];
    const others = peerGroups(self, [...this.#nodes.keys()], this.#zones);
    if (this.#watch.shouldReplace(controller.node, others, now)) {
      this.#options.coordinator.replaceController(controller.controllerEpoch);
    }
  }

  /**
   * Takes the role from a controller whose store is slow, unless this node's is too
   * (docs/internals/replication.md, rule 50).
   */
  #relieveSlow(slowNodes: ReadonlySet<string>, now: number): void {
    const controller = this.#occupied;
    if (controller === undefined || !slowNodes.has(controller.node)) {
      return;
    }
    const isSlowToo = [...slowNodes].some(
      (node) => this.#nodes.get(node)?.incarnation === this.#incarnation,
    );
    if (isSlowToo || !this.#watch.shouldRelieve(controller.node, now)) {
      return;
    }
    this.#options.coordinator.replaceController(controller.controllerEpoch);
  }

  #session(state: SessionState): void {
    this.#isReachable = state === 'reachable';
    if (state === 'expired') {
      this.#seat = undefined;
    }
    if (state === 'reachable' && this.#seat?.isReady === false) {
      this.#readAll(this.#seat);
    }
  }

  #checkSeat(): void {
    const occupied = this.#occupied;
    const isMine = occupied !== undefined && occupied.incarnation === this.#incarnation;
    if (isMine && this.#seat?.controllerEpoch === occupied.controllerEpoch) {
      return;
    }
    this.#seat = undefined;
    if (!isMine) {
      return;
    }
    const { coordinator, settings } = this.#options;
    const cluster = this.#cluster;
    const { controllerEpoch, incarnation } = occupied;
    const controller = new Controller(`${incarnation}:${controllerEpoch}`, cluster, settings);
    this.#seat = { controller, controllerEpoch, isReady: false, asked: new Set() };
    controller.nodesRead(this.#nodes, this.#zones, this.#now);
    controller.drainsRead(this.#allNodes, this.#now);
    for (let partition = 0; partition <= cluster.partitions; partition++) {
      coordinator.watch(partition);
    }
    this.#readAll(this.#seat);
  }

  /**
   * Loads each partition's leader and replicas before the controller decides: an unread one would
   * look missing.
   */
  #readAll(seat: OwnSeat): void {
    this.#options.coordinator.readAll((records) => {
      for (const [partition, versioned] of records) {
        seat.controller.recordRead(partition, versioned, this.#now);
      }
      seat.isReady = true;
      seat.firstRecords ??= records;
    });
  }

  /**
   * Asks the coordinator to store a partition's new leader or replicas. Fails if the controller was
   * replaced.
   */
  #propose(
    { controller, controllerEpoch, asked }: OwnSeat,
    decision: ControllerDecision,
    onOutcome?: (outcome: ProposalOutcome) => void,
  ): void {
    const { partition, proposal } = decision;
    const { coordinator, decided } = this.#options;
    const learn = (versioned: VersionedRecord | undefined) => {
      if (versioned !== undefined) {
        controller.recordRead(partition, versioned, this.#now);
      }
    };
    const callback = (outcome: ProposalOutcome) => {
      asked.delete(partition);
      onOutcome?.(outcome);
      if (outcome === 'done') {
        learn({ version: proposal.version + 1, record: proposal.record });
      } else {
        coordinator.read(partition, true, learn);
      }
    };
    decided?.(decision);
    coordinator.propose(partition, proposal, callback, controllerEpoch);
  }
}

/** Whether a report may give the controller a reason to act. */
export function reportsTrouble({
  unreachable,
  cannotCommit,
  mustNotLead,
  isFull,
}: NodeReport): boolean {
  return [unreachable, cannotCommit, mustNotLead].some((set) => set?.size) || isFull === true;
}
