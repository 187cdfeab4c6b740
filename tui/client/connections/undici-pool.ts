import type { Socket } from 'node:net';
import * as tls from 'node:tls';
// Imported by file name, because Bun replaces plain `undici` with its own incomplete version.
import { type buildConnector, Pool, ProxyAgent } from 'undici/index.js';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import { certificatesOf } from '../../../proto/shared/text/pem-text.ts';
import {
  AdaptiveTimeoutConnectors,
  type Connector,
  connectTimeoutMs,
} from './adaptive-timeout-connectors.ts';
import type { NodeRoute, OpenPool } from './connection-pool-types.ts';
import { proxyFor } from './env-proxy.ts';
import { type OpenConnections, RestPool } from './rest-pool.ts';
import { SocketPool } from './socket-pool.ts';
import { upgradeToWebSocket } from './websocket-upgrade.ts';

/**
 * Opens connections with undici. `ca` is a PEM certificate to trust in addition to the CAs that
 * Node trusts.
 */
export function undiciPools(ca?: string, transport: 'auto' | 'rest' = 'auto'): OpenPool {
  // A proxy that offers HTTP/2 would get it, and the upgrade to a WebSocket needs HTTP/1.1.
  const http1 = { timeout: connectTimeoutMs.usual, allowH2: false };
  const connect = {
    ...http1,
    ...(ca !== undefined &&
      trusting([...tls.getCACertificates(), certificatesOf(String(ca)) ?? ca])),
  };
  // undici's timeouts are off because long-polls are silent for up to a minute. The transport sets
  // its own deadlines.
  const options = { connect, allowH2: false, headersTimeout: 0, bodyTimeout: 0 };
  const proxied = {
    ...options,
    requestTls: connect,
    proxyTls: http1,
    proxyTunnel: false,
  };
  return (path) => {
    const uri = proxyFor(path.origin);
    const connectors = new AdaptiveTimeoutConnectors(connect);
    const sockets = new Set<Socket>();
    const open: OpenConnections = (own) =>
      uri
        ? new ProxyAgent({ ...proxied, ...own, uri })
        : new Pool(path.origin, {
            ...options,
            ...own,
            connect: connectorOf(path, connectors.build(), sockets),
          });
    const rest = new RestPool(path, open, () => pool.renew(performance.now()));
    rest.proxy = uri && new URL(uri).host;
    // undici goes on connecting after `destroy`. An address that drops packets would then keep the
    // process alive for seconds.
    rest.onDestroy = () => {
      for (const socket of sockets) {
        socket.destroy(new Error('the client was closed'));
      }
    };
    const openSocket = (token: string) =>
      upgradeToWebSocket(new URL(path.origin + path.prefix + callSocket.path), connectors, token);
    const pool: RestPool | SocketPool =
      transport === 'rest' || uri ? rest : new SocketPool(rest, openSocket);
    return pool;
  };
}

/** Builds a connector that keeps its open sockets in `sockets`, and reports when one closes. */
function connectorOf(
  path: NodeRoute,
  connect: Connector,
  sockets: Set<Socket>,
): buildConnector.connector {
  return (target, callback) => {
    const socket = connect(target, callback);
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      path.onDisconnect?.();
    });
  };
}

/**
 * The TLS options for these CAs. Without one secure context, each new connection would parse them
 * all, for up to 60 ms.
 */
const trusting = (ca: string[]) => ({ ca, secureContext: tls.createSecureContext({ ca }) });
