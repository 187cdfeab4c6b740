import { once } from 'node:events';
import { createServer, request as httpRequest } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/**
 * Runs `body` with a proxy that loses the first response to each write, after the node has done the
 * work. `lost` lists these calls by method, path and body. With `reads`, it loses the first
 * response to each read too.
 */
export async function withLostResponses(
  node: string,
  body: (url: string, lost: Set<string>) => Promise<void>,
  { reads = false } = {},
) {
  const lost = new Set<string>();
  const proxy = createServer(async (request, response) => {
    const { method, headers, url } = request;
    const content = await buffer(request);
    const [upstreamResponse] = await once(
      httpRequest(node + url, { method, headers }).end(content),
      'response',
    );
    const responseBody = await buffer(upstreamResponse);
    const write = `${method} ${url} ${content}`;
    if ((method === 'GET' && !reads) || lost.has(write)) {
      return void response
        .writeHead(upstreamResponse.statusCode, upstreamResponse.headers)
        .end(responseBody);
    }
    lost.add(write);
    response.destroy();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    await body(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, lost);
  } finally {
    proxy.close().closeAllConnections();
  }
}
