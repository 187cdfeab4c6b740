import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startBroker } from '../../bench/bench-broker.ts';
import type { Scale } from '../../bench/harness/benchmark.ts';
import { crowd } from '../../bench/overload/crowd.ts';
import { flood } from '../../bench/overload/flood.ts';
import { surge } from '../../bench/overload/surge.ts';
import { chasqui } from '../../bench/steady/contenders.ts';

async function startNode(stack: AsyncDisposableStack) {
  return { name: 'Chasqui', ...(await chasqui({} as Scale, startBroker)(stack)) };
}

// Other tests take a changing part of the machine, so the goal of 0.8 is left to the benchmark.
test('a node with a quarter of a core keeps doing jobs at twice its capacity, and recovers', async () => {
  await using stack = new AsyncDisposableStack();
  const stats = await flood(await startNode(stack), 0.25, 30);
  assert.ok(stats.flooded > 0.3 * stats.capacity, JSON.stringify(stats));
  assert.ok(stats.recoverySeconds! < 30, JSON.stringify(stats));
});

test('a node with a quarter of a core serves 100 workers that start at once, and again after a crash', async () => {
  await using stack = new AsyncDisposableStack();
  const { startSeconds, restartSeconds, endedWorkers } = (await crowd(
    await startNode(stack),
    0.25,
  ))!;
  assert.equal([typeof startSeconds, typeof restartSeconds, endedWorkers], ['number', 'number', 0]);
});

test('a node with a quarter of a core keeps responding to clients that connect during a flood', async () => {
  await using stack = new AsyncDisposableStack();
  const stats = await surge(await startNode(stack), 0.25);
  assert.ok(stats.confirmed > 0 && stats.jobs > 0, JSON.stringify(stats));
  assert.ok(stats.unknownShare < 0.1, JSON.stringify(stats));
  assert.type(stats.recoverySeconds, 'number');
});

test.run();
