import { setTimeout as sleep } from 'node:timers/promises';
import { patienceMs } from '../wait-until.ts';

export interface RestResponse {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: tests look into responses of every shape
  readonly body: any;
}

/**
 * The errors of a cluster between two leaders. They say that nothing was done, and that the client
 * should try again.
 */
const tryAgainCodes = ['catalog_unavailable', 'partition_unavailable', 'not_enough_replicas'];

/**
 * Sends a REST request, and resolves with the response, whatever its status. Like the SDK, it asks
 * again while the cluster changes a leader: on a busy machine that can happen at any time.
 */
export async function requestWithRetries(
  method: string,
  url: string,
  body?: unknown,
  token?: string,
): Promise<RestResponse> {
  const headers = {
    'content-type': 'application/json',
    ...(token && { authorization: `Bearer ${token}` }),
  };
  const request = { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) };
  const deadline = performance.now() + patienceMs;
  for (;;) {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(patienceMs) });
    const text = await response.text();
    const result = { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
    if (!tryAgainCodes.includes(result.body?.code) || performance.now() > deadline) {
      return result;
    }
    await sleep(100);
  }
}
