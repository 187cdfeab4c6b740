import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startBroker } from '../../bench/bench-broker.ts';
import { crowd } from '../../bench/overload/crowd.ts';
import { flood } from '../../bench/overload/flood.ts';
import { surge } from '../../bench/overload/surge.ts';
import type { Scale } from '../../bench/question.ts';
import { chasqui } from '../../bench/steady/contenders.ts';

async function startNode(stack: AsyncDisposableStack) {
  return { name: 'Chasqui', ...(await chasqui({} as Scale, startBroker)(stack)) };
}

// Other tests take a changing part of the machine, so the goal of 0.8 is left to the benchmark.
test('a node with a quarter of a core keeps doing jobs at twice its capacity, and recovers', async () => {
  await using stack = new AsyncDisposableStack();
  const figures = await flood(await startNode(stack), 0.25, 30);
  assert.ok(figures.flooded > 0.3 * figures.capacity, JSON.stringify(figures));
  assert.ok(figures.recoverySeconds! < 30, JSON.stringify(figures));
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
  const figures = await surge(await startNode(stack), 0.25);
  assert.ok(figures.confirmed > 0 && figures.jobs > 0, JSON.stringify(figures));
  assert.ok(figures.unknownShare < 0.1, JSON.stringify(figures));
  assert.type(figures.recoverySeconds, 'number');
});

test.run();
