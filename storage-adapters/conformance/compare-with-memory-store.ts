import * as fc from 'fast-check';
import { test as uvuTest } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../memory-storage-adapter.ts';
import type { StorageAdapter, StorageIdentity } from '../storage-adapter.ts';
import { contentsOf, StepGenerator, type StepSeed, seeds } from './random-steps.ts';
import { OpenStore, type RegisterTest, type StoreKind } from './suite-harness.ts';

const partitionsOfRun = 3;
const writeKinds = ['append', 'truncate', 'checkpoint', 'prune', 'install', 'remove'];

interface Options {
  /**
   * The least number of random sequences of operations. More follow while a kind of write has
   * rarely succeeded.
   */
  readonly runs: number;
  readonly test?: RegisterTest;
}

const outcome = (call: Promise<unknown>) =>
  call.then(
    (value) => ({ value }),
    (error: { code: string; message: string }) => ({ code: error.code, message: error.message }),
  );

/**
 * Replaces the random ids of the processes that opened a store by ordinals, so that two stores can
 * be compared.
 */
function indexesOf(seen: string[], { boots }: StorageIdentity): number[] {
  return boots.map((name) => (seen.includes(name) ? seen.indexOf(name) : seen.push(name) - 1));
}

async function assertSameContents(
  one: StorageAdapter,
  other: StorageAdapter,
  base: number,
): Promise<void> {
  for (let partition = base; partition < base + partitionsOfRun; partition++) {
    assert.equal(await contentsOf(other, partition), await contentsOf(one, partition));
  }
}

/**
 * Runs random sequences of operations on the store and on the memory adapter, and compares the
 * results.
 */
export function registerSameResults(kind: StoreKind, { runs, test = uvuTest }: Options): void {
  test(`${kind.name}: any sequence of operations gives the same results, errors and contents as the reference`, () =>
    kind.open(async (data) => {
      const memory = new MemoryStorageAdapter();
      const reference = await OpenStore.on({ createAdapter: () => memory });
      const store = await OpenStore.on(data);
      try {
        await compare(reference, store, runs);
      } finally {
        await store.adapter.close();
      }
    }));
}

async function compare(reference: OpenStore, store: OpenStore, runs: number): Promise<void> {
  let base = 0;
  const seen = { reference: [] as string[], store: [] as string[] };
  const accepted = new Map<string, number>();
  // The comparison proves little unless every kind of write succeeds often.
  const rareKinds = () => writeKinds.filter((kind) => (accepted.get(kind) ?? 0) < runs / 6);
  const compareSequence = async (sequence: readonly StepSeed[], restarts: boolean) => {
    base += partitionsOfRun;
    const maker = new StepGenerator(base);
    for (const seed of sequence) {
      const step = maker.make(seed);
      const expected = await outcome(step.call(reference.adapter));
      assert.equal(await outcome(step.call(store.adapter)), expected, step.text);
      if ('code' in expected) {
        continue;
      }
      step.succeeded?.();
      accepted.set(seed.kind, (accepted.get(seed.kind) ?? 0) + 1);
    }
    await assertSameContents(reference.adapter, store.adapter, base);
    if (!restarts || base % 4 > 0) {
      return;
    }
    await Promise.all([reference.reopen(), store.reopen()]);
    assert.equal(store.identity.partitions, reference.identity.partitions);
    const indexes = indexesOf(seen.reference, reference.identity);
    assert.equal(indexesOf(seen.store, store.identity), indexes);
    await assertSameContents(reference.adapter, store.adapter, base);
  };
  let passed = 0;
  let hasFailed = false;
  const property = fc.property(seeds, fc.boolean(), async (sequence, restarts) => {
    // After a failure, fast-check shrinks the sequence, and each of these calls must run.
    if (!hasFailed && passed >= runs && rareKinds().length === 0) {
      return;
    }
    await compareSequence(sequence, restarts).catch((error) => {
      hasFailed = true;
      throw error;
    });
    passed += 1;
  });
  await fc.assert(property, { numRuns: runs * 10 });
  assert.equal(rareKinds(), [], `accepted writes: ${[...accepted].join(' ')}`);
}
