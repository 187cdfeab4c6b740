import { type StorageAdapter, StorageError, type StorageIdentity } from '../../../storage-adapters/storage-adapter.ts';
import type { Coordinator, RegistrationOutcome } from '../../cluster/coordinator.ts';
import type { StoreIdentity } from '../../core/replica/store-identity.ts';
import type { Clock } from '../time/clock.ts';
import type { After } from '../time/within-time.ts';

/** A name that is taken by another store is tried again: the process that had it may be dead, and its session not over yet. */
const takenAgainMs = 500;
const takenMs = 30_000;

export interface RegistrationTools {
  readonly name: string;
  /** Where the others reach this node; '' when there are none. */
  readonly address: string;
  readonly storage: StorageAdapter;
  readonly coordinator: Coordinator;
  readonly clock: Clock;
  readonly after: After;
}

export interface Registered {
  readonly incarnation: string;
  readonly storageId: string;
  /** The store has another id now: what it holds may be damaged, or less than was acknowledged from it. */
  readonly isDoubtful: boolean;
}

/** Makes the node and its store known. Rejects with `StorageError` (`in_use`) where either is not this node's. */
export async function registerNode(
  { storageId, bootSequence, boots }: StorageIdentity,
  tools: RegistrationTools,
): Promise<Registered> {
  let store: StoreIdentity = { storageId, bootSequence, boots, isNew: false };
  for (;;) {
    const outcome = await registration(store, tools);
    switch (outcome.type) {
      case 'registered':
        return { incarnation: outcome.incarnation, storageId: store.storageId, isDoubtful: store.isNew ?? false };
      case 'newStorageId':
        store = { ...store, storageId: await tools.storage.renewStorageId(), isNew: true };
        break;
      case 'foreignStore':
        throw new StorageError(
          'in_use',
          `The store is that of node ${outcome.node}: start it with --node ${outcome.node}, or give another --data.`,
        );
      case 'taken':
        throw new StorageError('in_use', `A node at ${outcome.by.address} is called ${tools.name}, too.`);
    }
  }
}

async function registration(
  store: StoreIdentity,
  { address, coordinator, clock, after }: RegistrationTools,
): Promise<RegistrationOutcome> {
  const deadline = clock.steady() + takenMs;
  for (;;) {
    const outcome = await new Promise<RegistrationOutcome>((resolve) => coordinator.register(store, address, resolve));
    if (outcome.type !== 'taken' || clock.steady() >= deadline) return outcome;
    await new Promise<void>((resolve) => after(takenAgainMs, resolve));
  }
}
