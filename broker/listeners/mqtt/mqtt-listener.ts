import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import * as tls from 'node:tls';
import { createWebSocketStream, WebSocketServer } from 'ws';
import { systemAfter, withinTime } from '../../runtime/time/clock.ts';
import {
  datedResponses,
  readServerTls,
  requireTls,
  serverUrlOf,
  toListenAddress,
  toListenError,
} from '../address-and-tls-setup.ts';
import type { ListenerContext, OpenListener } from '../listener.ts';
import { createPingResponder } from '../web-socket-ping-responder.ts';
import type { MqttTransport, RemoteEnd } from './connection.ts';
import { certifiedUserOf } from './log-in.ts';
import { mqttLimits } from './mqtt-limits.ts';
import type { MqttService } from './mqtt-service.ts';
import { MqttError, protocolError } from './packets/packet.ts';

/**
 * The options of client sockets. TCP keep-alive finds dead clients that have turned MQTT's keep
 * alive off.
 */
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 120_000 };
/**
 * The number of connections that may wait to be accepted. After a restart, all devices come at
 * once.
 */
const backlog = 16_384;
/** The time that clients get to close their sockets when the node stops. */
const goodbyeMs = 500;
/**
 * The longest time for which TLS sessions with client certificates resume. Only a full handshake
 * checks their CAs.
 */
const resumeMs = 3_600_000;

/** Listens on an `mqtt:`, `mqtts:`, `ws:` or `wss:` address. Rejects with `ListenError`. */
export async function openMqttListener(
  url: URL,
  context: ListenerContext,
  service: MqttService,
): Promise<OpenListener> {
  const transport = url.protocol.slice(0, -1) as MqttTransport;
  const isWebSocket = transport === 'ws' || transport === 'wss';
  const hasFallback = url.search === '?fallback';
  const at = toListenAddress(
    hasFallback ? new URL(url.href.replace(url.search, '')) : url,
    context,
  );
  const files = transport === 'mqtts' || transport === 'wss' ? requireTls(url, context) : undefined;
  const { clientCa } = service.context;
  // A client without a certificate may have a password, and an invalid certificate gets its reason
  // in CONNACK.
  const asking = { requestCert: clientCa !== undefined, rejectUnauthorized: false };
  const secure = files && {
    ...readServerTls(files, clientCa),
    ...asking,
    handshakeTimeout: mqttLimits.connectMs,
  };
  const server = isWebSocket
    ? createWebServer(service, secure, context)
    : createTcpServer(service, secure);
  // The margin lets the service refuse a client with a reason code.
  server.maxConnections = mqttLimits.nodeConnectionsMax + 1_000;
  const sockets = new Set<net.Socket>();
  server.on('connection', (socket: net.Socket) =>
    sockets.add(socket.on('close', () => sockets.delete(socket))),
  );
  server.on('tlsClientError', (_, socket: net.Socket) => socket.destroy());
  await listen(server, at.host, [at.port, ...(hasFallback ? fallbackPorts(at.port) : [])]).catch(
    (error) => Promise.reject(toListenError(error, at)),
  );
  server.on('error', (err) =>
    context.log.warn({ err }, 'an MQTT connection could not be accepted'),
  );
  const endSessions = () => (server as tls.Server).setTicketKeys(randomBytes(48));
  const ending =
    files && clientCa !== undefined ? setInterval(endSessions, resumeMs).unref() : undefined;
  return {
    address: serverUrlOf(server, url),
    async close(deadlineMs) {
      clearInterval(ending);
      const closed = new Promise((resolve) => server.close(resolve));
      await service.close(deadlineMs);
      await withinTime(systemAfter, Math.min(goodbyeMs, deadlineMs), closed);
      for (const socket of sockets) {
        socket.destroy();
      }
      await closed;
    },
    ...(files && {
      renewTls: () => (server as tls.Server).setSecureContext(readServerTls(files, clientCa)),
    }),
  };
}

/**
 * The ports to try if the wanted one is taken. Fixed steps give a node the same port at each start,
 * and 0 is any free port.
 */
const fallbackPorts = (wanted: number): number[] =>
  [10, 20, 30].map((step) => (wanted + step) % 0x10000).concat(0);

/** Listens on the first of the ports that is free. */
async function listen(
  server: net.Server,
  host: string,
  [port, ...others]: readonly number[],
): Promise<void> {
  await once(server.listen({ host, port, backlog }), 'listening').catch((error) => {
    if (error.code !== 'EADDRINUSE' || others.length === 0) {
      throw error;
    }
    return listen(server, host, others);
  });
}

function peerOf(socket: net.Socket, transport: MqttTransport): RemoteEnd {
  const { remoteAddress = '', remotePort: port = 0 } = socket;
  const ip = remoteAddress.replace(/^::ffff:(?=\d+\.)/, '');
  return { transport, ip, port, certifiedUser: certifiedUserOf(socket) };
}

function createTcpServer(service: MqttService, secure: tls.TlsOptions | undefined): net.Server {
  const accept = (socket: net.Socket) =>
    service.accept(socket, peerOf(socket, secure ? 'mqtts' : 'mqtt'));
  return secure
    ? tls.createServer({ ...socketOptions, ...secure }, accept)
    : net.createServer(socketOptions, accept);
}

/** The header of a client's WebSocket ping or pong. */
const controlHeadBytes = 6;

/**
 * Creates a server that takes MQTT over WebSocket on every path, because clients differ: `/`,
 * `/mqtt`, `/ws`.
 */
function createWebServer(
  service: MqttService,
  secure: tls.TlsOptions | undefined,
  { trustedProxies = [], now }: ListenerContext,
): net.Server {
  const isProxy = isAmong(trustedProxies);
  const { connectMs, connectBytesMax, packetBytesMax } = mqttLimits;
  const options = {
    ...socketOptions,
    headersTimeout: connectMs,
    requestTimeout: connectMs,
    connectionsCheckingInterval: 2_000,
    ServerResponse: datedResponses(now),
  };
  const server = secure
    ? https.createServer({ ...options, ...secure })
    : http.createServer(options);
  const upgrades = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    autoPong: false,
    // One frame may hold several packets.
    maxPayload: 2 * packetBytesMax,
    handleProtocols: (offered) => ['mqtt', 'mqttv3.1'].find((name) => offered.has(name)) ?? false,
  });
  server.setTimeout(connectMs);
  server.on('request', (_, response: http.ServerResponse) => {
    response
      .writeHead(426, { upgrade: 'websocket', connection: 'close' })
      .end('This address speaks MQTT over WebSocket.\n');
  });
  server.on('upgrade', (request: http.IncomingMessage, socket: net.Socket, head: Buffer) =>
    upgrades.handleUpgrade(request, socket, head, (webSocket) => {
      // This listener comes first, so that the content of a text frame is never handled.
      webSocket.on(
        'message',
        (_, isBinary) =>
          isBinary || connection.close(protocolError('MQTT needs binary WebSocket frames.')),
      );
      webSocket.on(
        'ping',
        createPingResponder((data, done) => webSocket.pong(data, false, done)),
      );
      const peer = peerOf(socket, secure ? 'wss' : 'ws');
      const hops = [
        ...String(request.headers['x-forwarded-for'] ?? '')
          .split(',')
          .map((hop) => hop.trim()),
        peer.ip,
      ];
      const ip = hops.findLast((hop) => !isProxy(hop)) ?? '';
      const connection = service.accept(createWebSocketStream(webSocket), {
        ...peer,
        ip: net.isIP(ip) ? ip : peer.ip,
        origin: foreignOrigin(request),
        // A proxy's certificate says nothing about the clients behind it.
        ...(isProxy(peer.ip) && { certifiedUser: undefined }),
      });
      connection.carrier = socket;
      socket.prependListener('data', ({ length }: Buffer) => connection.countFramed(length));
      webSocket.prependListener('message', () => connection.countFramed(-Number.MAX_SAFE_INTEGER));
      for (const event of ['ping', 'pong']) {
        webSocket.on(event, ({ length }: Buffer) =>
          connection.countFramed(-length - controlHeadBytes),
        );
      }
      // The library collects a whole frame before it passes it on, so the limit before CONNECT is
      // checked here.
      socket.on('data', () => {
        if (connection.isAccepted || socket.bytesRead <= 2 * connectBytesMax) {
          return;
        }
        connection.close(
          new MqttError('packetTooLarge', `CONNECT may have ${connectBytesMax} bytes.`),
        );
        socket.destroy();
      });
    }),
  );
  return server;
}

/** Returns a test for IP addresses. A range is an address, or a network such as `10.0.0.0/8`. */
function isAmong(ranges: readonly string[]): (ip: string) => boolean {
  const familyOf = (ip: string) => (net.isIPv6(ip) ? 'ipv6' : 'ipv4');
  const list = new net.BlockList();
  for (const [ip = '', bits] of ranges.map((range) => range.split('/'))) {
    if (bits === undefined) {
      list.addAddress(ip, familyOf(ip));
    } else {
      list.addSubnet(ip, Number(bits), familyOf(ip));
    }
  }
  return (ip) => list.check(ip, familyOf(ip));
}

/**
 * The origin of the web page behind a request. Some libraries, such as paho, send the broker's own
 * address, where there is no page. That is believed only for an IP address or localhost, because a
 * hostile site can point its own name at the broker.
 */
function foreignOrigin({ headers: { origin, host } }: http.IncomingMessage): string | undefined {
  const url = URL.parse(origin ?? '');
  const isOwn =
    url !== null &&
    url.host === host &&
    (url.hostname === 'localhost' || net.isIP(url.hostname.replace(/^\[|\]$/g, '')) !== 0);
  return isOwn ? undefined : origin;
}
