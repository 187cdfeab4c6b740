import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { clearInterval, setInterval } from 'node:timers';
import type { FastifyReply } from 'fastify';
import {
  acceptKeyOf,
  buildWebSocketFrame,
  callSocket,
  FrameError,
  opcodes,
  WebSocketReader,
} from '../../../../proto/calls/websocket-framing.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { createPingResponder } from '../../web-socket-ping-responder.ts';

/**
 * How long a socket with open calls may be silent. A heartbeat then keeps proxies from closing it.
 */
const heartbeatMs = 3_000;
const closeStatus = { normal: 1000, goingAway: 1001, protocolError: 1002, notText: 1007 };

/**
 * Responds to an upgrade request with status 101, and takes its socket from Fastify. Throws
 * `invalid_request`.
 */
export function acceptWebSocket(reply: FastifyReply, protocol: string): void {
  const { headers, socket } = reply.request;
  const { upgrade = '', 'sec-websocket-key': key = '', 'sec-websocket-version': version } = headers;
  const isHandshake =
    upgrade.toLowerCase() === 'websocket' && version === '13' && /^[+/0-9A-Za-z]{22}==$/.test(key);
  if (!isHandshake) {
    reply.header('sec-websocket-version', '13');
    throw new BrokerError('invalid_request', {
      detail: 'This is not a WebSocket handshake of version 13.',
    });
  }

  // The response ends here, so that it does not count as an open request.
  reply.hijack().raw.detachSocket(socket);
  reply.raw.emit('close');

  const accept = acceptKeyOf(key, createHash);
  const lines = ['HTTP/1.1 101 Switching Protocols', 'Upgrade: websocket', 'Connection: Upgrade'];
  lines.push(`Sec-WebSocket-Accept: ${accept}`, `Sec-WebSocket-Protocol: ${protocol}`);
  socket.setTimeout(0).setNoDelay();
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
}

/**
 * The status of the response to a close frame. RFC 6455 reserves some numbers, which no frame
 * may carry.
 */
function closeResponseStatus(payload: Buffer): number {
  if (payload.length === 0) {
    return closeStatus.normal;
  }

  const status = payload.length === 1 ? 0 : payload.readUInt16BE();
  const isDefined = status >= 1000 && status <= 1014 && (status < 1004 || status > 1006);
  const isForApplications = status >= 3000 && status <= 4999;
  if (!isDefined && !isForApplications) {
    return closeStatus.protocolError;
  }
  return isUtf8(payload.subarray(2)) ? closeStatus.normal : closeStatus.notText;
}

interface WebSocketOptions {
  /** How long the client may write nothing, in ms. */
  readonly idleMs: number;
  /** Takes a message. A `FrameError` closes the socket. */
  onMessage(message: Buffer): void;
  /**
   * Called after each chunk of input, with the bytes that the node keeps of an unfinished message.
   */
  onRead(heldBytes: number): void;
  /** Whether the client waits for a response, and so needs heartbeats. */
  isAwaited(): boolean;
}

/**
 * The node's end of a WebSocket. It responds to control frames, sends heartbeats and closes a
 * silent socket.
 */
export class ServerWebSocket {
  readonly #socket: Socket;
  readonly #options: WebSocketOptions;
  readonly #respondToPing = createPingResponder((data, done) =>
    this.write(buildWebSocketFrame('node', opcodes.pong, '', data), done),
  );

  constructor(socket: Socket, options: WebSocketOptions) {
    this.#socket = socket;
    this.#options = options;

    const reader = new WebSocketReader('client', callSocket.messageBytesMax, (opcode, data) =>
      this.#take(opcode, data),
    );
    socket.on('end', () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      try {
        if (socket.writable) {
          reader.read(chunk);
        }
        options.onRead(reader.heldBytes);
      } catch (error) {
        if (!(error instanceof FrameError)) {
          throw error;
        }
        this.#break(error.status, error.message);
      }
    });

    this.#watchSilence();
  }

  /** Writes a frame, or a piece of one. `done` gets the error of a closed socket. */
  write(frame: Uint8Array, done?: (error?: Error | null) => void): void {
    if (this.#socket.writable) {
      this.#socket.write(frame, done);
    } else {
      done?.(new Error('The socket is closed.'));
    }
  }

  /** Holds back the writes of this tick of the event loop, so that they leave together. */
  gatherWrites(): void {
    if (this.#socket.writableCorked) {
      return;
    }
    this.#socket.cork();
    process.nextTick(() => this.#socket.uncork());
  }

  /** Closes the socket after its pending writes, for a clean stop of the node. */
  close(): void {
    this.#writeClose(closeStatus.goingAway, '');
    this.#socket.destroySoon();
  }

  terminate(): void {
    this.#socket.destroy();
  }

  #take(opcode: number, payload: Buffer): void {
    if (!this.#socket.writable || opcode === opcodes.pong) {
      return;
    }
    if (opcode === opcodes.text && !isUtf8(payload)) {
      throw new FrameError('a text is not UTF-8', closeStatus.notText);
    }

    if (opcode === opcodes.close) {
      this.#break(closeResponseStatus(payload), '');
    } else if (opcode === opcodes.ping) {
      this.#respondToPing(payload);
    } else {
      this.#options.onMessage(payload);
    }
  }

  /** Closes the socket at once. A client that does not read must not keep it open. */
  #break(status: number, reason: string): void {
    this.#writeClose(status, reason);
    this.#socket.end().destroy();
  }

  #writeClose(status: number, reason: string): void {
    const payload = Buffer.from(`00${reason}`);
    payload.writeUInt16BE(status);
    this.write(buildWebSocketFrame('node', opcodes.close, '', payload));
  }

  /** The socket's own timeout would cost time in each read and write. */
  #watchSilence(): void {
    const socket = this.#socket;
    const { idleMs, isAwaited } = this.#options;
    let position = socket.bytesRead;
    let movedAt = performance.now();

    const check = () => {
      if (socket.bytesRead !== position || socket.isPaused()) {
        movedAt = performance.now();
      }
      position = socket.bytesRead;

      if (performance.now() - movedAt >= idleMs) {
        this.terminate();
      } else if (isAwaited() && socket.writableLength === 0) {
        this.write(buildWebSocketFrame('node', opcodes.pong, '', ''));
      }
    };

    const timer = setInterval(check, Math.min(heartbeatMs, idleMs / 2)).unref();
    socket.once('close', () => clearInterval(timer));
  }
}
