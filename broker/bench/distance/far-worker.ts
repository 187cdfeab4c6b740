// The rows of `distance` in which the relay is between a worker and its node.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { queue } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { median } from '../harness/measure.ts';
import { type Checkout, queueCalls } from '../rivals/chasqui.ts';
import { fill, sqlite, startNode } from './compared-programs.ts';
import { startRelay } from './relay.ts';
import { type Cell, fewRounds, inOrderOf, type Results } from './results.ts';

const delayMs = 60;
const concurrency = 10;
const handlerMs = 1;
const prefetch = 250;

export async function measureFarWorker(
  checkouts: readonly Checkout[],
  scale: Scale,
  results: Results,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const title = `a worker ${delayMs} ms away`;
  const sides = [];
  for (const checkout of checkouts) {
    const cell: Cell = { title, program: checkout.name, store: sqlite };
    if (results.wants(cell)) {
      scale.logProgress(`${title}, ${cell.program}`);
      const work = await startFarWorker(checkout, scale, stack);
      sides.push({ cell, work, plain: [] as number[], prefetching: [] as number[] });
    }
  }

  for (let round = 0; round < fewRounds(scale); round++) {
    for (const { work, plain, prefetching } of inOrderOf(round, sides)) {
      plain.push(await work(0));
      prefetching.push(await work(prefetch));
    }
  }

  for (const { cell, plain, prefetching } of sides) {
    results.add(cell, [
      { unit: 'jobs/s without prefetch', value: median(plain) },
      { unit: `jobs/s with prefetch ${prefetch}`, value: median(prefetching) },
      { unit: 'with : without', value: median(prefetching) / median(plain) },
    ]);
  }
}

/** Starts a node. The returned function runs a worker once, and gives its jobs per second. */
async function startFarWorker(checkout: Checkout, scale: Scale, stack: AsyncDisposableStack) {
  const { broker, client, connect } = await startNode(checkout, stack, undefined);
  const relay = stack.use(await startRelay(Number(new URL(broker.url).port)));
  const near = queueCalls(client, queue);
  const far = queueCalls(await connect(`http://${relay.host}`), queue);
  relay.delay(delayMs);

  // A run has several round trips at any scale. Each brings at most the jobs that a worker holds.
  const runMs = Math.max(scale.seconds * 500, 5 * delayMs);
  const leadInMs = runMs / 4;
  const trips = Math.ceil((leadInMs + runMs) / delayMs);

  return async (prefetch: number) => {
    await fill(near, trips * (concurrency + prefetch));

    let handled = 0;
    const handle = () => sleep(handlerMs).then(() => handled++);
    const stop = await far.work!({ concurrency, prefetch, handle });
    await waitUntil('the worker has its first job', () => handled > 0);
    await sleep(leadInMs);

    const handledBefore = handled;
    await sleep(runMs);
    const perSecond = ((handled - handledBefore) * 1_000) / runMs;

    await stop();
    await near.purge!();
    return perSecond;
  };
}
