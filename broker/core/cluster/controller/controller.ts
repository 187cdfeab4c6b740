import type { VersionedRecord } from '../replica/partition-record.ts';
import {
  type ControllerDecision,
  type ControllerSettings,
  type ControllerView,
  controllerSettings,
  type LeaderChanges,
  type NodeReport,
  type Suspicion,
} from './controller-view.ts';
import { PausedReplicaTimers } from './paused-replica-timers.ts';
import { reconcile } from './reconcile.ts';
import { earlierSuspicions } from './suspected-nodes.ts';
import type { Zones } from './zones.ts';

/** Two leader changes, or two suspicions, are in a row if less than this time is between them. */
const disturbanceMs = 60_000;

/**
 * The cluster controller: collects partition assignments, live nodes and their reports, and decides
 * on leaders and replicas. It stores nothing: a new controller reads the coordinator and restarts
 * all timeouts.
 */
export class Controller {
  #cluster: ControllerView['cluster'];
  readonly #settings: ControllerSettings;
  /**
   * `<process identity>:<controller epoch>`, the prefix that makes the ids of this controller's
   * proposals unique.
   */
  readonly #name: string;
  readonly #known = {
    records: new Map<number, VersionedRecord>(),
    reports: new Map<string, NodeReport>(),
    freeBytes: new Map<string, number>(),
    replicaBytes: new Map<number, number>(),
    lastSeen: new Map<string, number>(),
    liveSince: new Map<string, number>(),
    drainingSince: new Map<string, number>(),
    leadership: new Map<number, LeaderChanges>(),
    suspicions: new Map<number, readonly Suspicion[]>(),
    movingSince: new Map<number, number>(),
    movedAt: Number.NEGATIVE_INFINITY,
    chosenAt: new Map<number, number>(),
  };
  readonly #pauses = new PausedReplicaTimers();
  #nodes: ControllerView['nodes'] = new Map();
  #zones: Zones = new Map();
  #rounds = 0;

  constructor(
    name: string,
    cluster: ControllerView['cluster'],
    settings: ControllerSettings = controllerSettings,
  ) {
    this.#name = name;
    this.#cluster = cluster;
    this.#settings = settings;
  }

  get records(): ReadonlyMap<number, VersionedRecord> {
    return this.#known.records;
  }

  /**
   * Remembers a partition's leader and replicas as read from the coordinator, unless a newer
   * version is known.
   */
  recordRead(partition: number, versioned: VersionedRecord, now: number): void {
    const known = this.#known.records.get(partition);
    if (known !== undefined && known.version >= versioned.version) {
      return;
    }
    this.#known.records.set(partition, versioned);

    const wasMoving = known?.record.target !== undefined;
    const isMoving = versioned.record.target !== undefined;
    if (isMoving && !wasMoving) {
      this.#known.movingSince.set(partition, now);
    }
    if (wasMoving && !isMoving) {
      this.#known.movedAt = now;
    }

    if (known === undefined || known.record.leaderEpoch === versioned.record.leaderEpoch) {
      return;
    }
    const before = this.#known.leadership.get(partition);
    const inARow = before !== undefined && now - before.at < disturbanceMs ? before.inARow + 1 : 0;
    this.#known.leadership.set(partition, { at: now, inARow });

    // Only the controller and `cluster lead` change a leader.
    if (!versioned.record.nonce.startsWith(`${this.#name}:`)) {
      this.#known.chosenAt.set(partition, now);
    }
  }

  clusterRead(cluster: ControllerView['cluster']): void {
    this.#cluster = cluster;
  }

  nodesRead(nodes: ControllerView['nodes'], zones: Zones, now: number): void {
    for (const node of this.#nodes.keys()) {
      if (!nodes.has(node)) {
        this.#known.lastSeen.set(node, now);
      }
    }
    for (const [node, { incarnation }] of nodes) {
      this.#known.lastSeen.delete(node);
      if (this.#nodes.get(node)?.incarnation === incarnation) {
        continue;
      }
      // The report of the node's earlier process is void: the disk may have been replaced by an
      // older copy.
      this.#known.reports.delete(node);
      this.#known.liveSince.set(node, now);
    }
    this.#nodes = nodes;
    this.#zones = zones;
  }

  /** Remembers which nodes are draining. `nodes` has the live nodes and the nodes that are down. */
  drainsRead(nodes: ReadonlyMap<string, { readonly isDraining: boolean }>, now: number): void {
    const before = this.#known.drainingSince;
    const draining = [...nodes.keys()].filter((node) => nodes.get(node)!.isDraining);
    this.#known.drainingSince = new Map(draining.map((node) => [node, before.get(node) ?? now]));
  }

  reported(node: string, report: NodeReport): void {
    const { reports, freeBytes, replicaBytes } = this.#known;
    reports.set(node, report);

    if (report.freeBytes === undefined) {
      freeBytes.delete(node);
    } else {
      freeBytes.set(node, report.freeBytes);
    }
    for (const [partition, bytes] of report.replicaBytes ?? []) {
      replicaBytes.set(partition, bytes);
    }
  }

  /**
   * Returns the leader and replica changes to propose. Call it only once all partitions and nodes
   * have been read.
   */
  decide(now: number): ControllerDecision[] {
    this.#noticeMissing(now);
    this.#rounds += 1;
    const observed = {
      ...this.#known,
      cluster: this.#cluster,
      settings: this.#settings,
      nodes: this.#nodes,
      zones: this.#zones,
      nonce: `${this.#name}:${this.#rounds}`,
    };
    const view = { ...observed, pausedSince: this.#pauses.update(observed, now) };
    const decisions = reconcile(view, now);

    for (const { partition, reason } of decisions) {
      if (reason === 'suspicion') {
        this.#countSuspicion(view, partition, now);
      }
    }
    return decisions;
  }

  /** Increases a partition's election backoff. Repeated proposals in one epoch count once. */
  #countSuspicion(view: ControllerView, partition: number, now: number): void {
    const earlier = earlierSuspicions(view, partition);
    const isInARow = earlier.some(({ at }) => now - at < disturbanceMs);
    const suspicion = { at: now, record: view.records.get(partition)!.record };
    this.#known.suspicions.set(partition, isInARow ? [...earlier, suspicion] : [suspicion]);
  }

  /** Starts counting the downtime for nodes that were already down when this controller began. */
  #noticeMissing(now: number): void {
    for (const { record } of this.#known.records.values()) {
      for (const node of record.replicas) {
        if (!this.#nodes.has(node) && !this.#known.lastSeen.has(node)) {
          this.#known.lastSeen.set(node, now);
        }
      }
    }
  }
}
