import { setTimeout as sleep } from 'node:timers/promises';
import { clusterPaths, queuePaths } from '../../../../proto/http/paths.ts';
import { type RestRequest, request } from '../cluster/cluster-client.ts';
import type { ProgramContext } from './program.ts';

const timeoutMs = 10_000;
/** A load balancer takes a node out when its health check gets no response in this time. */
const healthCheckMs = 1_000;

export const sendTo = (queue: string): RestRequest => ({
  method: 'POST',
  path: queuePaths.messages(queue),
  body: { messages: [{ payload: {} }] },
  timeoutMs,
});

/**
 * Sends to each queue, and lists the queues, through every node. Like the callers behind a load
 * balancer, they need nothing of a node that fails `/readyz`.
 */
export function startRestCalls({ nodes, queues, token, track, repeat }: ProgramContext): void {
  const asks: RestRequest[] = [
    ...queues.map(sendTo),
    { method: 'GET', path: queuePaths.all, timeoutMs },
  ];
  for (const { name, url } of nodes) {
    const calls = asks.map((ask) => ({
      ask,
      progress: track('REST', `${ask.method} ${ask.path} through ${name}`),
    }));
    const call = async ({ ask, progress }: (typeof calls)[number]) => {
      const response = await request(url, ask, token).catch((error: unknown) =>
        progress.failed(error),
      );
      if (response === undefined) {
        return;
      }
      if (response.status < 300) {
        progress.succeeded();
      } else {
        progress.failed(`${response.status} ${response.body.code}`);
      }
    };
    repeat(async () => {
      if (await isReady(url)) {
        await Promise.all(calls.map(call));
      } else {
        for (const { progress } of calls) {
          progress.succeeded();
        }
      }
    });
  }
}

async function isReady(url: string): Promise<boolean> {
  const check = { method: 'GET', path: clusterPaths.readyz, timeoutMs: healthCheckMs } as const;
  // The request's own timeout does not end a connection attempt that gets no response.
  const response = await Promise.race([
    request(url, check).catch(() => undefined),
    sleep(healthCheckMs),
  ]);
  return response?.status === 200;
}
