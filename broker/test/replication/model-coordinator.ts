import type {
  AbsentNodes,
  ClusterRecord,
  ControllerSeat,
  RegisteredNode,
  RegisteredNodes,
  RegistrationOutcome,
} from '../../coordinator/coordinator.ts';
import { mayRegister } from '../../core/cluster/controller/expected-nodes.ts';
import { firstTimeline, type Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { RecoveryChange } from '../../core/cluster/recovery/plan-recovery.ts';
import type {
  CoordinatorView,
  NodeAnnouncement,
  RecoveryRequest,
} from '../../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../../core/cluster/recovery/store-report-types.ts';
import {
  ownerOfForeignStore,
  type RegisteredStore,
  reasonForNewStorageId,
  type StoreIdentity,
} from '../../core/cluster/replica/check-store-identity.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import { withReplicationFactor } from '../../core/cluster/replica/raise-replication-factor.ts';
import type { Proposal } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { Random } from '../simulation/random.ts';
import type { VirtualTime } from '../simulation/virtual-time.ts';

export interface CoordinatorFaults {
  readonly delayMs: number;
  /** Probability that a read is served by a server that is behind. */
  readonly staleRead: number;
  /** Probability that the response to a change is lost. */
  readonly lostResponse: number;
  readonly sessionTimeoutMs: number;
}

export interface CoordinatorState {
  /** The number of changes so far. */
  readonly sequence: number;
  readonly cluster: ClusterRecord | undefined;
  readonly records: ReadonlyMap<number, VersionedRecord>;
  readonly nodes: RegisteredNodes;
  readonly stores: ReadonlyMap<string, RegisteredStore>;
  /** The nodes that have ever registered, were drained, or were missing at a recovery. */
  readonly known: ReadonlySet<string>;
  readonly draining: ReadonlySet<string>;
  /** The zone that each node last registered with. */
  readonly zones: ReadonlyMap<string, string | undefined>;
  readonly seat: ControllerSeat | undefined;
  readonly controllerEpoch: number;
  readonly history: Timeline;
  readonly stamps: ReadonlyMap<string, number>;
}

/** The known nodes that are not registered. */
export function absentNodes({ nodes, known, draining, zones }: CoordinatorState): AbsentNodes {
  const absent = [...known].filter((node) => !nodes.has(node));
  const describe = (node: string) => {
    const zone = zones.get(node);
    return { isDraining: draining.has(node), ...(zone && { zone }) };
  };
  return new Map(absent.map((node) => [node, describe(node)]));
}

/** The facts with which a process registers. */
export interface Registration {
  readonly store: StoreIdentity;
  readonly address: string;
  readonly zone: string | undefined;
}

/** A value that ends with the session of its `owner`. */
type Ephemeral<T> = T & { readonly owner: object };

/** The subject of a watch. A number stands for that partition's record. */
export type Topic = number | 'cluster' | 'nodes' | 'controller' | 'placement' | 'recovery';

export interface CoordinatorWatch {
  changed(partition: number, before: VersionedRecord | undefined, after: VersionedRecord): void;
}

/** The most changes that a stale server may lack. */
const statesBehind = 4;

/**
 * ZooKeeper as far as the protocol can see it: one order of changes, sessions, stale reads, lost
 * responses.
 */
export class ModelCoordinator {
  readonly time: VirtualTime;
  readonly random: Random;
  faults: CoordinatorFaults;
  readonly #watch: CoordinatorWatch;
  readonly clients = new Set<{
    readonly node: string;
    expire(): void;
    notice(topic: Topic, sequence: number): void;
  }>();
  /** The recent states, newest last. */
  #history: CoordinatorState[];
  /** Turns off all faults. */
  isHealed = false;
  /** The state of a new coordinator. */
  readonly empty: CoordinatorState;
  /**
   * Whether the replication factor was ever raised. Until then no client reads the settings again,
   * as they cannot have changed.
   */
  wasRaised = false;
  /** The number of records that `readAll` and `readPlacement` of all clients have fetched. */
  recordReads = 0;
  readonly announced = new Map<
    string,
    Ephemeral<{ announcement: NodeAnnouncement; report: StoreReport | undefined }>
  >();
  #request: Ephemeral<{ request: RecoveryRequest }> | undefined;

  constructor(
    time: VirtualTime,
    random: Random,
    faults: CoordinatorFaults,
    initial: Partial<Pick<CoordinatorState, 'cluster' | 'records'>>,
    watch: CoordinatorWatch,
  ) {
    this.time = time;
    this.random = random;
    this.faults = faults;
    this.#watch = watch;
    this.#history = [
      {
        sequence: 0,
        cluster: undefined,
        records: new Map(),
        nodes: new Map(),
        stores: new Map(),
        known: new Set(),
        draining: new Set(),
        zones: new Map(),
        seat: undefined,
        controllerEpoch: 0,
        history: firstTimeline,
        stamps: new Map(),
        ...initial,
      },
    ];
    this.empty = this.now;
  }

  /** The true state, which clients may not have seen yet. */
  get now(): CoordinatorState {
    return this.#history.at(-1)!;
  }

  /** Reads the state. It may be stale, but never older than sequence `from`. */
  readState(from: number, isCurrent: boolean): CoordinatorState {
    const newest = this.#history.length - 1;
    if (isCurrent || this.isHealed || !this.random.chance(this.faults.staleRead)) {
      return this.now;
    }
    const oldest = this.#history.findIndex(({ sequence }) => sequence >= from);
    return this.#history[this.random.between(Math.max(0, oldest), newest)]!;
  }

  delay(): number {
    return this.isHealed ? 1 : this.random.next() * this.faults.delayMs;
  }

  register(
    node: string,
    { store, address, zone }: Registration,
    incarnation: string,
  ): RegistrationOutcome {
    const { stores, nodes, draining } = this.now;
    const owner = ownerOfForeignStore(store, node, stores);
    if (owner !== undefined) {
      return { type: 'foreignStore', node: owner };
    }
    if (!mayRegister(node, nodes, absentNodes(this.now))) {
      return { type: 'full' };
    }
    const reason = reasonForNewStorageId(store, stores.get(node));
    if (reason !== undefined) {
      return { type: 'newStorageId', reason };
    }
    const by = nodes.get(node);
    if (by !== undefined && by.storageId !== store.storageId) {
      return { type: 'taken', by };
    }
    if (by !== undefined) {
      this.expire(node, by.incarnation);
    }
    const { storageId, bootSequence } = store;
    const boot = store.boots?.at(-1);
    const registered: RegisteredStore = { storageId, bootSequence, boot, isPoisoned: false };
    this.#change({ stores: new Map(this.now.stores).set(node, registered) }, []);
    this.#enter(node, {
      incarnation,
      storageId,
      address,
      isDraining: draining.has(node),
      ...(zone && { zone }),
    });
    return { type: 'registered', incarnation };
  }

  /** Registers a process in a new session. Returns the reason if that is refused. */
  registerAgain(
    node: string,
    { store, address, zone }: Registration,
    incarnation: string,
  ): string | undefined {
    const registered = this.now.stores.get(node);
    const { storageId, bootSequence } = store;
    if (registered?.storageId !== storageId || registered.bootSequence !== bootSequence) {
      return `store ${registered?.storageId} is registered, opened ${registered?.bootSequence} times`;
    }
    if (registered.isPoisoned) {
      return 'the store was given up';
    }
    this.#enter(node, {
      incarnation,
      storageId,
      address,
      isDraining: this.now.draining.has(node),
      ...(zone && { zone }),
    });
    return undefined;
  }

  poison(node: string, storageId: string): void {
    const store = this.now.stores.get(node);
    if (store?.storageId !== storageId) {
      return;
    }
    this.#change(
      { stores: new Map(this.now.stores).set(node, { ...store, isPoisoned: true }) },
      [],
    );
  }

  /** Ends the session of an incarnation. */
  expire(node: string, incarnation: string): void {
    if (this.now.nodes.get(node)?.incarnation !== incarnation) {
      return;
    }
    const nodes = new Map(this.now.nodes);
    nodes.delete(node);
    const { seat } = this.now;
    if (seat?.incarnation !== incarnation) {
      this.#change({ nodes }, ['nodes']);
    } else {
      this.#change({ nodes, seat: undefined }, ['nodes', 'controller']);
    }
  }

  /** Tries to make a node the controller. `from` is the epoch of the controller to replace. */
  takeSeat(node: string, incarnation: string, from?: number): void {
    const { seat, nodes, controllerEpoch } = this.now;
    if (seat?.controllerEpoch !== from || nodes.get(node)?.incarnation !== incarnation) {
      return;
    }
    const next = controllerEpoch + 1;
    this.#change({ seat: { node, incarnation, controllerEpoch: next }, controllerEpoch: next }, [
      'controller',
    ]);
  }

  drain(node: string, isDraining: boolean): void {
    const draining = new Set(this.now.draining);
    if (isDraining) {
      draining.add(node);
    } else {
      draining.delete(node);
    }
    const live = this.now.nodes.get(node);
    const nodes =
      live === undefined
        ? this.now.nodes
        : new Map(this.now.nodes).set(node, { ...live, isDraining });
    const known = new Set(this.now.known).add(node);
    this.#change({ draining, nodes, known }, ['nodes']);
  }

  createCluster(
    cluster: ClusterRecord,
    records: ReadonlyMap<number, PartitionRecord>,
    history = firstTimeline,
  ): 'done' | 'refused' {
    if (this.now.cluster !== undefined) {
      return 'refused';
    }
    this.#change({ cluster, history }, []);
    for (const [partition, record] of records) {
      this.propose(partition, { version: 0, record, alive: [] }, undefined);
    }
    return 'done';
  }

  raiseReplicationFactor(replicationFactor: number): 'done' | 'refused' {
    const { cluster } = this.now;
    if (cluster === undefined) {
      return 'refused';
    }
    this.wasRaised = true;
    this.#change({ cluster: withReplicationFactor(cluster, replicationFactor) }, ['cluster']);
    return 'done';
  }

  propose(
    partition: number,
    { version, record, alive }: Proposal,
    controllerEpoch: number | undefined,
  ): 'done' | 'refused' {
    const { records, nodes } = this.now;
    const before = records.get(partition);
    if (version !== (before?.version ?? 0)) {
      return 'refused';
    }
    if (controllerEpoch !== undefined && controllerEpoch !== this.now.controllerEpoch) {
      return 'refused';
    }
    if (alive.some(({ node, incarnation }) => nodes.get(node)?.incarnation !== incarnation)) {
      return 'refused';
    }
    const after = { version: version + 1, record };
    const isPlacement = before?.record.replicas.join() !== record.replicas.join();
    const topics: Topic[] = isPlacement ? [partition, 'placement'] : [partition];
    this.#change({ records: new Map(records).set(partition, after) }, topics);
    this.#watch.changed(partition, before, after);
    return 'done';
  }

  get view(): CoordinatorView {
    const announcements = [...this.announced.values()].map(({ announcement }) => announcement);
    return { ...this.now, announcements, request: this.#request?.request };
  }

  stamp(node: string, incarnation: string | undefined): number | undefined {
    const { nodes, stamps } = this.now;
    if (incarnation === undefined || nodes.get(node)?.incarnation !== incarnation) {
      return undefined;
    }
    const stamp = (stamps.get(node) ?? 0) + 1;
    this.#change({ stamps: new Map(stamps).set(node, stamp) }, []);
    return stamp;
  }

  request(request: RecoveryRequest, owner: object): void {
    this.#request = { request, owner };
    this.#change({}, ['recovery']);
  }

  /** Removes the request and the announcement of a session that has ended. */
  removeEphemerals(owner: object): void {
    for (const [node, announced] of this.announced) {
      if (announced.owner === owner) {
        this.announced.delete(node);
      }
    }
    if (this.#request?.owner !== owner) {
      return;
    }
    this.#request = undefined;
    this.#change({}, ['recovery']);
  }

  /** Whether `recover` would carry out this change now. */
  accepts({ request, records }: RecoveryChange): boolean {
    const versionOf = (partition: number) => this.now.records.get(partition)?.version ?? 0;
    const isCurrent = [...records].every(
      ([partition, { version }]) => version === versionOf(partition),
    );
    return isCurrent && this.#request?.request.id === request.id;
  }

  recover(change: RecoveryChange): 'done' | 'refused' {
    if (!this.accepts(change)) {
      return 'refused';
    }
    const { request, cluster, history, records, expected } = change;
    this.#request = undefined;
    const { nodes, controllerEpoch } = this.now;
    const forgotten = {
      cluster,
      nodes: new Map(),
      stores: new Map(),
      known: new Set([...this.now.known, ...expected]),
      seat: undefined,
      controllerEpoch: controllerEpoch + 1,
    };
    const isWhole = request.partitions === undefined;
    this.#change({ history, ...(isWhole && forgotten) }, [
      'recovery',
      'cluster',
      'placement',
      'nodes',
      'controller',
    ]);
    for (const [partition, versioned] of records) {
      this.propose(partition, { ...versioned, alive: [] }, undefined);
    }
    this.#history = [this.now];
    for (const client of this.clients) {
      if (isWhole && nodes.has(client.node)) {
        client.expire();
      }
    }
    return 'done';
  }

  /** Restores a backup of the coordinator's data, which ends every session. */
  restore({
    cluster,
    records,
    stores,
    known,
    draining,
    zones,
    history,
    stamps,
  }: CoordinatorState): void {
    this.#change({ cluster, records, stores, known, draining, zones, history, stamps }, []);
    this.#history = [this.now];
    for (const client of this.clients) {
      client.expire();
    }
  }

  #enter(node: string, live: RegisteredNode): void {
    const nodes = new Map(this.now.nodes).set(node, live);
    const zones = new Map(this.now.zones).set(node, live.zone);
    this.#change({ nodes, zones, known: new Set(this.now.known).add(node) }, ['nodes']);
  }

  #change(changes: Partial<CoordinatorState>, topics: readonly Topic[]): void {
    const sequence = this.now.sequence + 1;
    this.#history.push({ ...this.now, ...changes, sequence });
    if (this.#history.length > statesBehind + 1) {
      this.#history.shift();
    }
    for (const client of this.clients) {
      for (const topic of topics) {
        client.notice(topic, sequence);
      }
    }
  }
}
