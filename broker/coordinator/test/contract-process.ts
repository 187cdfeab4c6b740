import * as assert from 'uvu/assert';
import type { CoordinatorView } from '../../core/cluster/recovery/store-admission.ts';
import type { StoreIdentity } from '../../core/cluster/replica/check-store-identity.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type { ProposalOutcome } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type {
  ClusterRecord,
  Coordinator,
  CoordinatorEvent,
  RegisteredNode,
  RegistrationOutcome,
} from '../coordinator.ts';

/** Waits in real or simulated time until the condition holds, or fails. */
export type Until = (what: string, condition: () => boolean) => Promise<void>;

type EventOf<T extends CoordinatorEvent['type']> = Extract<CoordinatorEvent, { type: T }>;

/** A process that uses a coordinator, and records its events. */
export class ContractProcess {
  readonly node: string;
  readonly coordinator: Coordinator;
  readonly events: CoordinatorEvent[] = [];
  readonly #until: Until;

  constructor(node: string, coordinator: Coordinator, until: Until) {
    this.node = node;
    this.coordinator = coordinator;
    this.#until = until;
  }

  open(): this {
    this.coordinator.open((event) => this.events.push(event));
    assert.is(this.events.length, 0, 'notified within the call');
    return this;
  }

  /** Resolves with a call's response, and checks that it comes once and asynchronously. */
  async ask<T>(what: string, call: (callback: (value: T) => void) => void): Promise<T> {
    const results: T[] = [];
    call((value) => results.push(value));
    assert.is(results.length, 0, `${what}: responded within the call`);
    await this.#until(what, () => results.length > 0);
    assert.is(results.length, 1, `${what}: responded twice`);
    return results[0]!;
  }

  register(store: StoreIdentity): Promise<RegistrationOutcome> {
    const address = `${this.node}:7000`;
    return this.ask('the registration gets a response', (callback) =>
      this.coordinator.register(store, address, callback),
    );
  }

  /** Registers with a new store, and resolves with the incarnation. */
  async join(storageId: string = `store-of-${this.node}`): Promise<string> {
    const outcome = await this.register({ storageId, bootSequence: 1, isNew: false });
    if (outcome.type !== 'registered') {
      throw new Error(`${this.node} is not registered: ${outcome.type}`);
    }
    return outcome.incarnation;
  }

  /** Registers with a new store, and resolves with the kind of the outcome. */
  async tryToJoin(): Promise<RegistrationOutcome['type']> {
    const store = { storageId: `new-store-of-${this.node}`, bootSequence: 1, isNew: true };
    return (await this.register(store)).type;
  }

  /** Makes the nodes `down-0`, `down-1` and so on known, by a drain that is then cancelled. */
  async addDownNodes(count: number): Promise<void> {
    const names = Array.from({ length: count }, (_, index) => `down-${index}`);
    for (const isDraining of [true, false]) {
      await Promise.all(names.map((name) => this.setDraining(name, isDraining)));
    }
  }

  propose(
    partition: number,
    version: number,
    change: Partial<PartitionRecord>,
    {
      alive = {},
      controllerEpoch,
    }: { alive?: Record<string, string>; controllerEpoch?: number } = {},
  ): Promise<ProposalOutcome> {
    const living = Object.entries(alive).map(([node, incarnation]) => ({ node, incarnation }));
    const proposal = { version, record: sampleRecord(change), alive: living };
    return this.ask('the proposal gets a response', (callback) =>
      this.coordinator.propose(partition, proposal, callback, controllerEpoch),
    );
  }

  read(partition: number): Promise<VersionedRecord | undefined> {
    return this.ask('the read gets a response', (callback) =>
      this.coordinator.read(partition, true, callback),
    );
  }

  readAll(): Promise<ReadonlyMap<number, VersionedRecord>> {
    return this.ask('all are read', (callback) => this.coordinator.readAll(callback));
  }

  readPlacement(): Promise<ReadonlyMap<number, VersionedRecord>> {
    return this.ask('the placement is read', (callback) =>
      this.coordinator.readPlacement(callback),
    );
  }

  inspect(): Promise<CoordinatorView> {
    return this.ask('the state is read', (callback) =>
      this.coordinator.recovery!.inspect(callback),
    );
  }

  readCluster(): Promise<ClusterRecord | undefined> {
    return this.ask('the cluster is read', (callback) => this.coordinator.readCluster(callback));
  }

  create(
    cluster: ClusterRecord,
    records: ReadonlyMap<number, PartitionRecord>,
  ): Promise<ProposalOutcome> {
    return this.ask('the cluster is made', (callback) =>
      this.coordinator.createCluster(cluster, records, callback),
    );
  }

  checkVersion(partition: number, version: number): Promise<boolean> {
    return this.ask('it is checked', (callback) =>
      this.coordinator.checkVersion(partition, version, callback),
    );
  }

  setDraining(node: string, isDraining: boolean): Promise<ProposalOutcome> {
    return this.ask('it is said', (callback) =>
      this.coordinator.setDraining(node, isDraining, callback),
    );
  }

  eventsOf<T extends CoordinatorEvent['type']>(type: T): EventOf<T>[] {
    return this.events.filter((event): event is EventOf<T> => event.type === type);
  }

  last<T extends CoordinatorEvent['type']>(type: T): EventOf<T> | undefined {
    return this.eventsOf(type).at(-1);
  }

  /** Returns the versions in the `record` events of a partition. */
  versions(partition: number): number[] {
    return this.eventsOf('record')
      .filter((event) => event.partition === partition)
      .map(({ versioned }) => versioned.version);
  }

  sees(node: string): RegisteredNode | undefined {
    return this.last('nodes')?.nodes.get(node);
  }
}

export function sampleRecord(change: Partial<PartitionRecord> = {}): PartitionRecord {
  return {
    leader: 'a',
    leaderIncarnation: 'store-of-a-1-1',
    leaderEpoch: 1,
    inSync: [{ node: 'a', storageId: 'store-of-a' }],
    replicas: ['a', 'b'],
    target: undefined,
    minInSync: 1,
    minInSyncWanted: 2,
    nonce: 'first',
    ...change,
  };
}

export const sampleCluster: ClusterRecord = { id: 'c1', partitions: 3, copies: 3, minInSync: 2 };
