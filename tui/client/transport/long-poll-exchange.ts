import { pollHeader, pollPaths } from '../../../proto/http/paths.ts';
import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import type { RemoteNode } from '../nodes/remote-node.ts';
import { exchangeHttp, type HttpRequest, type HttpResponse } from './http-exchange.ts';
import { onAbort, sleep } from './timers.ts';

/**
 * How long an aborted poll waits for its response. The wait is shorter if the request to end the
 * poll fails, as behind a proxy that refuses its path.
 */
export const abortGraceMs = { usual: 3_000, afterFailure: 500 };
const askAgainMs = 100;

const processName = Math.random().toString(36).slice(2);
let polls = 0;

/**
 * Sends a receive request. When its signal aborts, asks the node to end the poll and still waits
 * for the response, which may already carry leased messages.
 * @throws (rejects with) ExchangeError
 */
export async function exchangeLongPoll(
  node: RemoteNode,
  request: HttpRequest,
): Promise<HttpResponse> {
  const id = `${processName}-${++polls}`;
  const over = new AbortController();
  const giveUp = () => over.abort(null);
  // This timer also runs in a test with a fake clock.
  const giveUpAfter = (ms: number) => AbortSignal.timeout(ms).addEventListener('abort', giveUp);
  let isSent = false;
  const end = () => {
    if (!isSent) {
      return giveUp();
    }
    giveUpAfter(abortGraceMs.usual);
    askToEnd(node, id, request, over.signal).catch(() => giveUpAfter(abortGraceMs.afterFailure));
  };
  const headers = { ...request.headers, [pollHeader]: id };
  const stopListening = request.signal && onAbort(request.signal, end);
  try {
    return await exchangeHttp(node.pool, {
      ...request,
      headers,
      signal: over.signal,
      onSent: () => (isSent = true),
    });
  } finally {
    stopListening?.();
    giveUp();
  }
}

/**
 * Asks until a node has ended the poll. The question may overtake the poll, or a load balancer may
 * give it to another node. Rejects if the request fails.
 */
async function askToEnd(
  { pool, address }: RemoteNode,
  id: string,
  poll: HttpRequest,
  signal: AbortSignal,
): Promise<void> {
  const { 'content-type': _, ...headers } = poll.headers;
  const path = address.prefix + pollPaths.one(id);
  for (;;) {
    const response = await exchangeHttp(pool, {
      method: 'DELETE',
      path,
      headers,
      body: null,
      timeoutMs: abortGraceMs.usual,
      signal,
    });
    if (response.status !== 200) {
      throw new Error(`The node responded with status ${response.status}.`);
    }
    if (JSON.parse(decodeUtf8(response.body)).ended) {
      return;
    }
    await sleep(askAgainMs, signal);
  }
}
