import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchedTask } from './batched-task.ts';

const nextTick = () => new Promise(setImmediate);

/** A batcher whose batches end when the test says so. */
function heldBatches() {
  const batches: string[] = [];
  let running = Promise.withResolvers<void>();
  const work = async (items: string[]) => {
    batches.push(items.join(''));
    running = Promise.withResolvers();
    await running.promise;
    return items.map((item) => item.toUpperCase());
  };
  const finish = async (error?: Error) => {
    await nextTick();
    if (error === undefined) {
      running.resolve();
    } else {
      running.reject(error);
    }
    await nextTick();
  };
  return {
    batched: new BatchedTask(work, { itemsMax: 3, bytesMax: 10, defer: queueMicrotask }),
    batches,
    finish,
  };
}

test('items that arrive during a run share the next batch, and each gets its own result', async () => {
  const { batched, batches, finish } = heldBatches();
  const results = [batched.add('a'), batched.add('b')];
  await nextTick();
  results.push(batched.add('c'), batched.add('d'));
  await nextTick();
  assert.equal(batches, ['ab']);
  await finish();
  await finish();
  assert.equal(batches, ['ab', 'cd']);
  assert.equal(await Promise.all(results), ['A', 'B', 'C', 'D']);
});

test('a batch keeps to its limits, and an oversized item goes alone', async () => {
  const { batched, batches, finish } = heldBatches();
  for (const [item, bytes] of Object.entries({ a: 1, b: 1, c: 1, d: 5, e: 5, f: 1, g: 11, h: 1 })) {
    batched.push(item, bytes);
  }
  for (let round = 0; round < 5; round++) {
    await finish();
  }
  assert.equal(batches, ['abc', 'de', 'f', 'g', 'h']);
});

test('a failed batch rejects its own items, and the next batch still runs', async () => {
  const { batched, finish } = heldBatches();
  const results = Promise.allSettled([...'abcd'].map((item) => batched.add(item)));
  await finish(new Error('failed'));
  await finish();
  const statuses = (await results).map(({ status }) => status);
  assert.equal(statuses, ['rejected', 'rejected', 'rejected', 'fulfilled']);
});

test('only items that are in no batch yet can be removed', async () => {
  const { batched, batches, finish } = heldBatches();
  for (const item of 'abcdef') {
    batched.push(item, 0);
  }
  await nextTick();
  const removed = batched.remove((item) => 'be'.includes(item));
  await finish();
  assert.equal([...removed, ...batches], ['e', 'abc', 'df']);
});

test.run();
