import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import {
  readServerTls,
  requireTls,
  serverUrlOf,
  toListenAddress,
  toListenError,
} from '../address-and-tls-setup.ts';
import type { Listener, ListenerContext, TlsFiles } from '../listener.ts';
import { buildApp } from './app.ts';

/** Serves the application that `build` returns, with TLS if `files` are given. */
export async function openHttpListener(
  url: URL,
  context: ListenerContext,
  files?: TlsFiles,
  build = buildApp,
) {
  const at = toListenAddress(url, context);
  const app = build(context, files && readServerTls(files));
  const handshakes = files && new PendingHandshakes(app.server as Server);
  try {
    await app.listen({ ...at, listenTextResolver: () => '' });
  } catch (error) {
    await app.close();
    throw toListenError(error as NodeJS.ErrnoException, at);
  }
  const renewTls = files && (() => (app.server as Server).setSecureContext(readServerTls(files)));
  return {
    address: serverUrlOf(app.server, url),
    close: (deadlineMs: number) => {
      handshakes?.close();
      // Fastify waits for every response, so connections still open at the deadline are cut.
      const timer = setTimeout(() => app.server.closeAllConnections(), deadlineMs);
      return app.close().finally(() => clearTimeout(timer));
    },
    ...(renewTls === undefined ? {} : { renewTls }),
  };
}

/** The REST API without encryption. */
export const httpListener: Listener = {
  scheme: 'http',
  open: (url, context) => openHttpListener(url, context),
};

/** The REST API over TLS. */
export const httpsListener: Listener = {
  scheme: 'https',
  open: async (url, context) => openHttpListener(url, context, requireTls(url, context)),
};

/**
 * Tracks connections whose TLS handshake is unfinished. `closeAllConnections()` misses them, so
 * `close()` would hang.
 */
class PendingHandshakes {
  readonly #sockets = new Map<string, Socket>();
  #isClosed = false;

  constructor(server: Server) {
    server.on('connection', (socket: Socket) => {
      if (this.#isClosed) {
        socket.destroy();
      }
      const name = nameOf(socket);
      this.#sockets.set(name, socket);
      socket.once('close', () => this.#sockets.delete(name));
    });
    server.on('secureConnection', (socket: Socket) => this.#sockets.delete(nameOf(socket)));
  }

  /**
   * Drops connections still in the TLS handshake. They carried no request, so clients can safely
   * use another node.
   */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) {
      socket.destroy();
    }
  }
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress}:${remotePort}`;
