import { createHash, randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { acceptKeyOf, callSocket } from '../../../proto/calls/websocket-framing.ts';
import { userAgent } from '../transport/http-exchange.ts';
import type { AdaptiveTimeoutConnectors } from './adaptive-timeout-connectors.ts';
import { CallSocket } from './call-socket.ts';

/** How long the upgrade and the echo after it may stall. */
const stallMs = 60_000;
const responseBytesMax = 16_384;
/**
 * All sockets read into this buffer, which saves an allocation for each read. No reader keeps a
 * part of it. A frame that lies across the end of a read is copied, so the buffer holds many parts.
 */
const readBuffer = Buffer.allocUnsafe(32 * callSocket.partBytes);

/**
 * Opens a WebSocket at `url`. `connectors` are those of the REST connections, so certificates get
 * the same checks.
 * @throws (rejects with) Error if the connection fails, or the server does not grant the upgrade.
 */
export function upgradeToWebSocket(
  url: URL,
  connectors: AdaptiveTimeoutConnectors,
  token: string,
): Promise<CallSocket> {
  return new Promise((resolve, reject) => {
    if (!/^[\x21-\x7e]+$/.test(token)) {
      throw new Error('A header cannot hold this token.');
    }

    const key = randomBytes(16).toString('base64');
    let socket: Socket;
    let calls: CallSocket | undefined;
    let response = '';

    const readResponse = (chunk: Buffer) => {
      response += chunk.toString('latin1');
      const end = response.indexOf('\r\n\r\n');
      if (end < 0 && response.length < responseBytesMax) {
        return;
      }
      if (end < 0 || !isGranted(response.slice(0, end), key)) {
        socket.destroy();
        return;
      }

      calls = new CallSocket(socket, token);
      resolve(calls);
      calls.read(Buffer.from(response.slice(end + 4), 'latin1'));
    };

    const callback = (size: number) => {
      if (calls === undefined) {
        readResponse(readBuffer.subarray(0, size));
      } else {
        calls.read(readBuffer.subarray(0, size));
      }
      return true;
    };

    const connect = connectors.build({ onread: { buffer: readBuffer, callback } });
    const { protocol, host, hostname, port } = url;
    const withoutBrackets = hostname.replace(/^\[|\]$/g, '');
    connect({ protocol, host, port, hostname: withoutBrackets }, (error, connected) => {
      if (error !== null) {
        reject(error);
        return;
      }

      socket = connected.setTimeout(stallMs, () => socket.destroy());
      socket.once('close', () => reject(new Error('The upgrade was not granted.')));
      socket.write(requestOf(url, key, token));
    }).unref();
  });
}

function requestOf({ host, pathname }: URL, key: string, token: string): string {
  const lines = [
    `GET ${pathname} HTTP/1.1`,
    `host: ${host}`,
    'connection: upgrade',
    'upgrade: websocket',
    `authorization: Bearer ${token}`,
    `user-agent: ${userAgent}`,
    `sec-websocket-key: ${key}`,
    'sec-websocket-version: 13',
    `sec-websocket-protocol: ${callSocket.framesProtocol}`,
  ];
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/** Checks the response to an upgrade, as section 4.1 of RFC 6455 demands. */
function isGranted(response: string, key: string): boolean {
  const header = (name: string) => new RegExp(`^${name}:(.*)`, 'im').exec(response)?.[1]?.trim();
  const accept = acceptKeyOf(key, createHash);
  return (
    /^HTTP\/1\.1 101\b/.test(response) &&
    header('upgrade')?.toLowerCase() === 'websocket' &&
    /(^|,)\s*upgrade\s*(,|$)/i.test(header('connection') ?? '') &&
    header('sec-websocket-accept') === accept &&
    header('sec-websocket-protocol') === callSocket.framesProtocol &&
    !header('sec-websocket-extensions')
  );
}
