import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import type { RegistrationOutcome } from '../../coordinator/coordinator.ts';
import {
  StandaloneCoordinator,
  type StandaloneOptions,
} from '../../coordinator/standalone/standalone-coordinator.ts';
import {
  type RegisteredStore,
  reasonForNewStorageId,
  type StoreIdentity,
} from '../../core/cluster/replica/check-store-identity.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { settled } from '../test/runner-rig.ts';
import { TestClock, withRuntime } from '../test/with-runtime.ts';
import { Membership, type MembershipOptions } from './membership.ts';

/** Remembers the registered store across restarts, as ZooKeeper does. */
class Registry {
  registered: RegisteredStore | undefined;

  /** Registers the store, or returns why it needs a new id. */
  register(store: StoreIdentity): string | undefined {
    const reason = reasonForNewStorageId(store, this.registered);
    if (reason !== undefined) {
      return reason;
    }
    const { storageId, bootSequence } = store;
    this.registered = { storageId, bootSequence, boot: store.boots?.at(-1), isPoisoned: false };
    return undefined;
  }

  readonly coordinator = (
    node: string,
    { partitions: stored }: StorageIdentity,
    partitions: () => number,
  ) => {
    const storedEpochs = new Map(
      stored.map(({ partition, currentEpoch }) => [partition, currentEpoch]),
    );
    return new RememberingCoordinator(this, {
      node,
      partitions,
      storedEpochs,
      later: queueMicrotask,
    });
  };
}

class RememberingCoordinator extends StandaloneCoordinator {
  readonly #registry: Registry;

  constructor(registry: Registry, options: StandaloneOptions) {
    super(options);
    this.#registry = registry;
  }

  override register(
    store: StoreIdentity,
    address: string,
    callback: (outcome: RegistrationOutcome) => void,
  ): void {
    const reason = this.#registry.register(store);
    if (reason === undefined) {
      super.register(store, address, callback);
    } else {
      queueMicrotask(() => callback({ type: 'newStorageId', reason }));
    }
  }
}

/** A node that starts, registers and stops. */
async function register(storage: StorageAdapter, { coordinator }: Registry): Promise<void> {
  await withRuntime(async () => {}, { storage, coordinator });
}

/** A process that ends before it can register. */
async function openOnly(storage: StorageAdapter): Promise<StorageIdentity> {
  const identity = await storage.open();
  await storage.close();
  return identity;
}

test('an older copy of a store gets a new id, however often it was opened', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'store.db');
    const backup = join(directory, 'backup.db');
    const storage = openStorage(`sqlite:${path}`);
    const registry = new Registry();
    await register(storage, registry);
    copyFileSync(path, backup);
    await register(storage, registry);
    const { storageId } = registry.registered!;
    copyFileSync(backup, path);
    for (let i = 0; i < 3; i++) {
      assert.is((await openOnly(storage)).storageId, storageId);
    }
    await register(storage, registry);
    assert.is.not(registry.registered!.storageId, storageId);
    assert.is((await openOnly(storage)).storageId, registry.registered!.storageId);
  }));

test('a store keeps its id if its process died before the response to its registration', async () => {
  const storage = new MemoryStorageAdapter();
  const registry = new Registry();
  await register(storage, registry);
  const unregistered = await openOnly(storage);
  assert.is(registry.register({ ...unregistered, isNew: false }), undefined);
  await openOnly(storage);
  await register(storage, registry);
  assert.is(registry.registered!.storageId, unregistered.storageId);
});

test('a store forgets earlier processes once the node has registered', async () => {
  const storage = new MemoryStorageAdapter();
  const registry = new Registry();
  for (let i = 0; i < 3; i++) {
    await openOnly(storage);
  }
  await register(storage, registry);
  assert.equal((await openOnly(storage)).boots.slice(0, -1), [registry.registered!.boot]);
});

/** A store whose disk can be full at the write that follows registration. */
class CrampedStorage extends MemoryStorageAdapter {
  isCramped = true;

  override async forgetOlderBoots(): Promise<void> {
    if (this.isCramped) {
      throw new StorageError('full', 'no room');
    }
    return super.forgetOlderBoots();
  }
}

test('a node with a full disk serves, and forgets earlier processes at its next start', async () => {
  const storage = new CrampedStorage();
  const registry = new Registry();
  for (let i = 0; i < 3; i++) {
    await register(storage, registry);
  }
  assert.is((await openOnly(storage)).boots.length, 4);
  storage.isCramped = false;
  const { storageId } = registry.registered!;
  await register(storage, registry);
  assert.is((await openOnly(storage)).boots.length, 2);
  assert.is(registry.registered!.storageId, storageId);
});

test('a replica is opened once, even for concurrent callers', async () => {
  const reads: PromiseWithResolvers<undefined>[] = [];
  const storage = {
    readState: () => {
      reads.push(Promise.withResolvers());
      return reads.at(-1)!.promise;
    },
    forgetOlderBoots: async () => {},
  };
  let hosted = 0;
  const runner = { notifyReplica: () => {} };
  const coordinator = {
    open: () => {},
    register: (
      _store: object,
      _address: string,
      callback: (outcome: RegistrationOutcome) => void,
    ) => callback({ type: 'registered', incarnation: 'a-1' }),
    read: (_partition: number, _isCurrent: boolean, callback: (record: undefined) => void) =>
      callback(undefined),
    watch: () => {},
  };
  const membership = new Membership({
    name: 'a',
    storage,
    coordinator: () => coordinator,
    cluster: undefined,
    clock: new TestClock(),
    hosted: {
      closed: { replicas: 0 },
      runnerOf: () => (hosted > 0 ? runner : undefined),
      host: async () => {
        hosted += 1;
      },
      notify: () => {},
    },
    after: () => () => {},
  } as unknown as MembershipOptions);
  await membership.join({
    storageId: 's',
    bootSequence: 1,
    boots: ['b'],
    partitions: [],
  } as unknown as StorageIdentity);
  const both = [membership.replicas.openCatalog(), membership.replicas.openCatalog()];
  await settled();
  for (const read of reads) {
    read.resolve(undefined);
  }
  await Promise.all(both);
  assert.equal([reads.length, hosted], [1, 1]);
});

test.run();
