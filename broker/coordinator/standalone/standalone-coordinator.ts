import type { StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import { assert } from '../../core/assert.ts';
import type { StoreIdentity } from '../../core/cluster/replica/check-store-identity.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type { Proposal } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type {
  ClusterRecord,
  Coordinator,
  CoordinatorEvent,
  OnOutcome,
  RegisteredNode,
  RegistrationOutcome,
} from '../coordinator.ts';

export interface StandaloneOptions {
  readonly node: string;
  /** Returns the number of data partitions. Call it only after the node has loaded its catalog. */
  readonly partitions: () => number;
  /** Partition → highest leader epoch in the store. */
  readonly storedEpochs: ReadonlyMap<number, number>;
  /** Runs a callback asynchronously. Callbacks run in the order of the calls. */
  readonly later: (happen: () => void) => void;
}

/**
 * The in-memory coordinator of a single node, which leads every partition. It derives leader epochs
 * from the store, so it saves nothing. There is no controller: a leader that resigns is elected
 * again at once.
 */
export class StandaloneCoordinator implements Coordinator {
  readonly #options: StandaloneOptions;
  readonly #records = new Map<number, VersionedRecord>();
  readonly #watched = new Set<number>();
  #self: RegisteredNode | undefined;
  #onEvent: ((event: CoordinatorEvent) => void) | undefined;

  constructor(options: StandaloneOptions) {
    this.#options = options;
  }

  open(onEvent: (event: CoordinatorEvent) => void): void {
    this.#onEvent = onEvent;
    this.#emit({ type: 'session', state: 'reachable' });
    this.#emit({ type: 'controller', seat: undefined });
  }

  close(): void {
    this.#onEvent = undefined;
  }

  register(
    { storageId, bootSequence }: StoreIdentity,
    address: string,
    callback: (o: RegistrationOutcome) => void,
  ): void {
    const incarnation = `${storageId}-${bootSequence}-1`;
    this.#self = { incarnation, storageId, address, isDraining: false };
    this.#respond(() => callback({ type: 'registered', incarnation }));
    this.#emit({ type: 'placement' });
    this.#emit({ type: 'nodes', nodes: new Map([[this.#options.node, this.#self]]) });
  }

  /**
   * Only calls `callback`. A single node records that its store has failed locally, not at a
   * coordinator.
   */
  poison(_storageId: string, callback: () => void): void {
    this.#respond(callback);
  }

  setDraining(_node: string, _isDraining: boolean, callback: OnOutcome): void {
    this.#respond(() => callback('refused'));
  }

  readCluster(callback: (cluster: ClusterRecord | undefined) => void): void {
    const { partitions } = this.#options;
    this.#respond(() =>
      callback({ id: 'standalone', partitions: partitions(), copies: 1, minInSync: 1 }),
    );
  }

  createCluster(
    _: ClusterRecord,
    __: ReadonlyMap<number, PartitionRecord>,
    callback: OnOutcome,
  ): void {
    this.#respond(() => callback('refused'));
  }

  replaceController(): void {}

  watch(partition: number): void {
    if (this.#watched.has(partition)) {
      return;
    }
    this.#watched.add(partition);
    this.#emitRecord(partition);
  }

  read(
    partition: number,
    _isCurrent: boolean,
    callback: (versioned: VersionedRecord | undefined) => void,
  ): void {
    this.#respond(() => callback(this.#recordOf(partition)));
  }

  readAll(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    this.#respond(() => {
      const all = Array.from(
        { length: this.#options.partitions() + 1 },
        (_, partition) => partition,
      );
      callback(new Map(all.map((partition) => [partition, this.#recordOf(partition)])));
    });
  }

  readPlacement(callback: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    this.readAll(callback);
  }

  propose(
    partition: number,
    { version, record, alive }: Proposal,
    callback: OnOutcome,
    controllerEpoch?: number,
  ): void {
    const isAlive = alive.every(
      ({ node, incarnation }) =>
        node === this.#options.node && incarnation === this.#self?.incarnation,
    );
    if (
      controllerEpoch !== undefined ||
      !isAlive ||
      this.#recordOf(partition).version !== version
    ) {
      this.#respond(() => callback('refused'));
      return;
    }
    this.#change(partition, record);
    this.#respond(() => callback('done'));
    if (record.leader === undefined) {
      this.#respond(() => this.#electAgain(partition));
    }
  }

  checkVersion(partition: number, version: number, callback: (isCurrent: boolean) => void): void {
    const isCurrent = this.#recordOf(partition).version === version;
    this.#respond(() => callback(isCurrent));
  }

  /**
   * Returns a partition's leader and replicas. At first this process leads, in the epoch after the
   * stored one.
   */
  #recordOf(partition: number): VersionedRecord {
    const known = this.#records.get(partition);
    if (known !== undefined) {
      return known;
    }
    assert(this.#self !== undefined, 'a record is asked for before the node is registered');
    const { node, storedEpochs } = this.#options;
    const { incarnation, storageId } = this.#self;
    const record: PartitionRecord = {
      leader: node,
      leaderIncarnation: incarnation,
      leaderEpoch: (storedEpochs.get(partition) ?? 0) + 1,
      inSync: [{ node, storageId }],
      replicas: [node],
      target: undefined,
      minInSync: 1,
      minInSyncWanted: 1,
      nonce: 'standalone',
    };
    const versioned = { version: 1, record };
    this.#records.set(partition, versioned);
    return versioned;
  }

  #electAgain(partition: number): void {
    const { record } = this.#recordOf(partition);
    if (record.leader !== undefined) {
      return;
    }
    assert(this.#self !== undefined, 'a record without a node');
    const { incarnation } = this.#self;
    const leaderEpoch = record.leaderEpoch + 1;
    this.#change(partition, {
      ...record,
      leader: this.#options.node,
      leaderIncarnation: incarnation,
      leaderEpoch,
    });
  }

  #change(partition: number, record: PartitionRecord): void {
    this.#records.set(partition, { version: this.#recordOf(partition).version + 1, record });
    if (this.#watched.has(partition)) {
      this.#emitRecord(partition);
    }
  }

  /**
   * Emits an event with a partition's leader and replicas. They are read at delivery, so they are
   * never stale.
   */
  #emitRecord(partition: number): void {
    this.#respond(() =>
      this.#onEvent?.({ type: 'record', partition, versioned: this.#recordOf(partition) }),
    );
  }

  #emit(event: CoordinatorEvent): void {
    this.#respond(() => this.#onEvent?.(event));
  }

  #respond(happen: () => void): void {
    this.#options.later(() => {
      if (this.#onEvent !== undefined) {
        happen();
      }
    });
  }
}

/**
 * Creates the coordinator of a single node. `partitions` returns the number of data partitions once
 * the catalog is read.
 */
export function createStandaloneCoordinator(
  node: string,
  identity: StorageIdentity,
  partitions: () => number,
): StandaloneCoordinator {
  const storedEpochs = new Map(
    identity.partitions.map(({ partition, currentEpoch }) => [partition, currentEpoch]),
  );
  return new StandaloneCoordinator({ node, partitions, storedEpochs, later: queueMicrotask });
}
