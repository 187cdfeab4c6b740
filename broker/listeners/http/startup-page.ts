import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { identityHeader, identityText } from '../../../proto/http/broker-identity-header.ts';
import {
  datedResponses,
  readServerTls,
  requireTls,
  toListenAddress,
  toListenError,
} from '../address-and-tls-setup.ts';
import type { ListenerContext } from '../listener.ts';
import { hideAddresses } from './hide-addresses.ts';

/** How long a closed page still responds on its open connections. */
const lastResponsesMs = 1_000;

/**
 * Responds at a REST address while a starting node waits for its cluster or its store. The node is
 * alive, so that no supervisor restarts it, and every other response says why it is not ready.
 * Resolves with a function that frees the address.
 */
export async function openStartupPage(
  url: URL,
  context: Pick<ListenerContext, 'insecure' | 'tls' | 'now'>,
  reason: () => string,
): Promise<() => void> {
  const at = toListenAddress(url, context);
  const respond: RequestListener = ({ url: target = '' }, response) => {
    const [path] = target.split('?');
    // Clients recognise a node by this header.
    response.setHeader(identityHeader, identityText({ cluster: '' }));
    const send = (status: number, type: string, body: object) =>
      response
        .writeHead(status, { 'content-type': type, connection: 'close' })
        .end(JSON.stringify(body));
    // Clients try another node after this code.
    const code = 'shutting_down';
    const { status, sentence: title } = errorCatalogue[code];
    // The node cannot check a token yet, so every caller is a stranger.
    const shownReason = hideAddresses(reason());
    if (path === '/healthz') {
      send(200, 'application/json', { status: 'ok' });
    } else if (path === '/readyz') {
      send(status, 'application/json', {
        status: 'unavailable',
        reason: shownReason,
        waiting: true,
      });
    } else {
      send(status, 'application/problem+json', {
        type: 'about:blank',
        title,
        status,
        code,
        detail: shownReason,
      });
    }
  };
  const options = { ServerResponse: datedResponses(context.now) };
  const tls = url.protocol === 'https:' && readServerTls(requireTls(url, context));
  // A response before the end of a large body would reach its sender as a broken connection.
  const respondAtEnd: RequestListener = (request, response) =>
    request.resume().on('end', () => respond(request, response));
  const server = tls
    ? createSecureServer({ ...options, ...tls }, respondAtEnd)
    : createServer(options, respondAtEnd);
  const sockets = new Set<{ destroy(): void }>();
  server.on('connection', (socket) =>
    sockets.add(socket.once('close', () => sockets.delete(socket))),
  );
  await once(server.listen(at), 'listening').catch((error) =>
    Promise.reject(toListenError(error, at)),
  );
  const dropSockets = () => {
    for (const socket of sockets) {
      socket.destroy();
    }
  };
  return () => {
    server.close();
    setTimeout(dropSockets, lastResponsesMs).unref();
  };
}
