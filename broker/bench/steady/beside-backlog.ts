// A program that sends small messages, and another one that fills or drains a backlog meanwhile.
import { once } from 'node:events';
import { extname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { queue } from '../bench-broker.ts';
import { Latency, measure } from '../harness/measure.ts';
import { type Contender, connectTo } from './contenders.ts';
import { sendAtRate, withWorker } from './load.ts';
import type { OtherWork } from './other-program.ts';

export const neighbourPerSecond = 500;
export const backlogQueue = 'backlog';
const otherProgram = new URL(`./other-program${extname(import.meta.filename)}`, import.meta.url);

export type BacklogWork = Omit<OtherWork, 'address' | 'queue'>;

/**
 * Connects the other program. The result starts its work, and returns the number of messages that
 * it has done.
 */
export async function prepareBacklogWork(
  { address }: Contender,
  work: BacklogWork,
): Promise<() => Promise<number>> {
  const workerData: OtherWork = { ...work, address, queue: backlogQueue };
  const thread = new Worker(otherProgram, { workerData });
  await once(thread, 'message');
  return async () => {
    thread.postMessage('start');
    const [[messages]] = await Promise.all([once(thread, 'message'), once(thread, 'exit')]);
    return messages;
  };
}

/** Measures the latency of small sends to another queue during `work`. */
export async function measureNeighbour(
  broker: Contender,
  { title, seconds }: { readonly title: string; readonly seconds: number },
  work: () => Promise<unknown>,
): Promise<{ latency: Latency; hasKeptUp: boolean }> {
  await using calls = await connectTo(broker.address, queue);
  const latency = new Latency();
  let hasKeptUp = false;

  await withWorker(calls, async (send) => {
    // Warms the client up.
    await sendAtRate(send, neighbourPerSecond, sleep(250 * seconds), new Latency());
    await measure(broker, title, async () => {
      hasKeptUp = await sendAtRate(send, neighbourPerSecond, work(), latency);
      return { messages: 1 };
    });
  });
  return { latency, hasKeptUp };
}
