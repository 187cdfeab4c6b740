import { setTimeout as sleep } from 'node:timers/promises';
import { queuePaths } from '../../../../proto/http/paths.ts';
import { type SendStats, sendStats, type TimedSend } from '../../rig/neighbour.ts';
import type { ClusterClient } from './cluster-client.ts';

const queue = 'neighbour';
const everyMs = 100;
const sendsMax = 50;
const timeoutMs = 30_000;

/** Measures the latency of one small send every 100 ms while other clients load the cluster. */
export async function measureNeighbour(client: ClusterClient): Promise<SendStats> {
  await client.insist({ method: 'POST', path: queuePaths.all, body: { name: queue }, timeoutMs });
  const ask = { method: 'POST', path: queuePaths.messages(queue), timeoutMs } as const;
  const send = async (): Promise<TimedSend> => {
    const at = performance.now();
    await client.insist({ ...ask, body: { messages: [{ payload: 'a small message' }] } });
    return { at, ms: performance.now() - at, isConfirmed: true };
  };
  const sends: Promise<TimedSend>[] = [];
  while (sends.length < sendsMax) {
    sends.push(send());
    await sleep(everyMs);
  }
  return sendStats(await Promise.all(sends));
}
