import assert from 'node:assert/strict';
import {
  type PartitionState,
  type StorageAdapter,
  StorageError,
  type StorageErrorCode,
  type StorageIdentity,
} from '../storage-adapter.ts';

/** The kind of store under test. */
export interface StoreKind {
  readonly name: string;
  /** Runs `body` with a new, unopened store, then deletes the store. */
  open(body: (data: StoreData) => Promise<void>): Promise<void>;
  /**
   * When the store detects damage. Default: when the damaged row is read, and other rows stay
   * readable. `at the start`: `open` fails. `untested` leaves out the damage tests.
   */
  readonly findsDamage?: 'at the start' | 'untested';
}

/** Registers one test with a test runner. */
export type RegisterTest = (name: string, body: () => Promise<void>) => void;

export interface TestRunner {
  readonly test: RegisterTest;
  /** Registers a function that runs after all tests. */
  readonly after: (cleanUp: () => Promise<void>) => void;
}

/** Creates any number of adapters for the same stored data. */
export interface AdapterSource {
  createAdapter(): StorageAdapter;
}

export interface StoreData extends AdapterSource {
  /**
   * Flips one bit wherever the closed store holds exactly these bytes. Returns the number of
   * occurrences.
   */
  flipBit?(bytes: Uint8Array): Promise<number>;
}

/** An open store that can be closed and opened again, by another adapter on the same data. */
export class OpenStore {
  adapter: StorageAdapter;
  identity: StorageIdentity;
  readonly #data: AdapterSource;

  private constructor(data: AdapterSource, adapter: StorageAdapter, identity: StorageIdentity) {
    this.#data = data;
    this.adapter = adapter;
    this.identity = identity;
  }

  static async on(data: AdapterSource): Promise<OpenStore> {
    const adapter = data.createAdapter();
    return new OpenStore(data, adapter, await adapter.open());
  }

  /** Closes the store, runs `meanwhile`, and opens the store with a new adapter. */
  async reopen(meanwhile?: () => Promise<void>): Promise<StorageAdapter> {
    await this.adapter.close();
    await meanwhile?.();
    this.adapter = this.#data.createAdapter();
    this.identity = await this.adapter.open();
    return this.adapter;
  }

  /** The partition's state as the last `open` reported it, or an empty state. */
  state(partition: number): PartitionState {
    const found = this.identity.partitions.find((state) => state.partition === partition);
    return found ?? { partition, floor: 0, end: 0, currentEpoch: 0, epochs: [] };
  }
}

/**
 * Registers store tests. Most tests share one open store and use separate partitions, because
 * opening a store takes longer than a test.
 */
export class Suite {
  readonly kind: StoreKind;
  readonly #test: RegisterTest;
  #shared: Promise<OpenStore> | undefined;
  #release: (() => void) | undefined;
  #finished: Promise<void> | undefined;
  #lastPartition = 0;

  constructor(kind: StoreKind, { test, after }: TestRunner) {
    this.kind = kind;
    this.#test = test;
    after(() => this.#close());
  }

  /** Registers a test that gets the shared store and an unused partition. */
  test(
    sentence: string,
    body: (adapter: StorageAdapter, partition: number) => Promise<void>,
  ): void {
    this.#test(`${this.kind.name}: ${sentence}`, async () => {
      this.#shared ??= this.#openShared();
      const { adapter } = await this.#shared;
      this.#lastPartition += 1;
      await body(adapter, this.#lastPartition);
    });
  }

  /**
   * Registers a test that gets its own store. `damage` closes the store, flips a bit of these bytes
   * and reopens it.
   */
  testStore(
    sentence: string,
    body: (
      store: OpenStore,
      damage: (bytes: Uint8Array) => Promise<StorageAdapter>,
    ) => Promise<void>,
  ): void {
    this.#test(`${this.kind.name}: ${sentence}`, () =>
      this.kind.open(async (data) => {
        const store = await OpenStore.on(data);
        const flip = async (bytes: Uint8Array) => {
          assert.ok(
            data.flipBit,
            "pass flipBit next to createAdapter, or set findsDamage: 'untested'",
          );
          assert.ok((await data.flipBit(bytes)) > 0, 'the bytes are in the store');
        };
        try {
          await body(store, (bytes) => store.reopen(() => flip(bytes)));
        } finally {
          await store.adapter.close();
        }
      }),
    );
  }

  #openShared(): Promise<OpenStore> {
    return new Promise((resolve, reject) => {
      this.#finished = this.kind.open(async (data) => {
        const store = await OpenStore.on(data);
        await new Promise<void>((release) => {
          this.#release = release;
          resolve(store);
        });
        await store.adapter.close();
      });
      this.#finished.catch(reject);
    });
  }

  async #close(): Promise<void> {
    this.#release?.();
    await this.#finished;
  }
}

export async function assertCode(call: Promise<unknown>, code: StorageErrorCode): Promise<void> {
  const outcome = await call.then(
    () => 'no error',
    (error: unknown) => error,
  );
  assert.ok(outcome instanceof StorageError, `expected ${code}, got ${String(outcome)}`);
  assert.equal((outcome as StorageError).code, code, String(outcome));
}
