import type { Socket } from 'node:net';
import { callSocket } from '../../../proto/calls/call-frames.ts';
import { userAgent } from '../transport/http-exchange.ts';
import type { AdaptiveTimeoutConnectors } from './adaptive-timeout-connectors.ts';
import { CallSocket } from './call-socket.ts';

/** How long the upgrade, and the echo after it, may stall. */
const stallMs = 60_000;

/**
 * Opens a WebSocket at `url`. `connectors` are those of the REST connections, so certificates get
 * the same checks.
 * @throws (rejects with) Error if the connection fails, or the server does not grant the upgrade.
 */
export async function upgradeToWebSocket(
  url: URL,
  connectors: AdaptiveTimeoutConnectors,
  token: string,
): Promise<CallSocket> {
  // Most commands open no socket, and start sooner without the library.
  const { WebSocket } = await import('ws');
  const socket = await connect(url, connectors);
  const { promise, resolve, reject } = Promise.withResolvers<CallSocket>();
  try {
    const webSocket = new WebSocket(url, callSocket.framesProtocol, {
      createConnection: () => socket,
      headers: { authorization: `Bearer ${token}`, 'user-agent': userAgent },
      handshakeTimeout: stallMs,
      perMessageDeflate: false,
      maxPayload: callSocket.messageBytesMax,
      maxFragments: callSocket.fragmentsMax,
    });
    webSocket.on('error', reject);
    webSocket.once('open', () => {
      socket.setTimeout(stallMs, () => socket.destroy());
      resolve(new CallSocket(webSocket, socket, token));
    });
    return await promise;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function connect(url: URL, connectors: AdaptiveTimeoutConnectors): Promise<Socket> {
  const { protocol, host, port } = url;
  const hostname = url.hostname.replace(/^\[|\]$/g, '');
  return new Promise((resolve, reject) => {
    const socket = connectors.build()({ protocol, host, port, hostname }, (...[error]) =>
      error === null ? resolve(socket) : reject(error),
    );
    socket.unref();
  });
}
