// The program of a thread that fills or drains a queue, so that its work does not delay the sends
// that are measured.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { inFlight, keepSending } from '../harness/traffic.ts';
import { type Address, connectTo } from './contenders.ts';
import { payload, usualWorker } from './load.ts';

export interface OtherWork {
  readonly address: Address;
  readonly queue: string;
  readonly kind: 'fill' | 'drain';
  readonly messages: number;
  /** The longest time for draining. */
  readonly seconds?: number;
}

const { address, queue, kind, messages, seconds = 3_600 } = workerData as OtherWork;

await using calls = await connectTo(address, queue);

async function fill(): Promise<number> {
  return (await keepSending(() => calls.send(payload), { inFlight, messages })).messages;
}

async function drain(): Promise<number> {
  const all = Promise.withResolvers<void>();
  let handled = 0;
  const stop = await calls.work!({
    ...usualWorker,
    handle: () => ++handled === messages && all.resolve(),
  });
  await Promise.race([all.promise, sleep(seconds * 1_000, undefined, { ref: false })]);
  await stop();
  return handled;
}

parentPort!.postMessage('connected');
await once(parentPort!, 'message');
parentPort!.postMessage(await (kind === 'fill' ? fill() : drain()));
