import type { Socket } from 'node:net';
import { clearInterval, setInterval } from 'node:timers';
import type { FastifyReply } from 'fastify';
import { type WebSocket, WebSocketServer } from 'ws';
import { callSocket, FrameError } from '../../../../proto/calls/call-frames.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { createPingResponder } from '../../web-socket-ping-responder.ts';
import { watchHeldInput } from './held-input.ts';

/**
 * How long a socket with open calls may be silent. A heartbeat then keeps proxies from closing it.
 */
const heartbeatMs = 3_000;
const closeStatus = { goingAway: 1001, protocolError: 1002 };

const upgrades = new WebSocketServer({
  noServer: true,
  clientTracking: false,
  autoPong: false,
  maxPayload: callSocket.messageBytesMax,
  maxFragments: callSocket.fragmentsMax,
  handleProtocols: () => callSocket.framesProtocol,
});
// With this listener, the library leaves the response to a wrong handshake to `acceptWebSocket`.
upgrades.on('wsClientError', () => {});

/**
 * Responds to an upgrade request with status 101, and takes its socket from Fastify. Throws
 * `invalid_request`.
 */
export function acceptWebSocket(reply: FastifyReply): WebSocket {
  const { raw, socket } = reply.request;
  let accepted: WebSocket | undefined;
  upgrades.handleUpgrade(raw, socket, Buffer.alloc(0), (webSocket) => {
    accepted = webSocket;
  });
  if (accepted === undefined) {
    reply.header('sec-websocket-version', '13');
    throw new BrokerError('invalid_request', {
      detail: 'This is not a WebSocket handshake of version 13.',
    });
  }

  // The response ends here, so that it does not count as an open request.
  reply.hijack().raw.detachSocket(socket);
  reply.raw.emit('close');
  return accepted;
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
 * The node's end of a WebSocket. It responds to pings, sends heartbeats and closes a silent socket.
 */
export class ServerWebSocket {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #options: WebSocketOptions;

  /** `socket` is the connection that carries `webSocket`. */
  constructor(webSocket: WebSocket, socket: Socket, options: WebSocketOptions) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#options = options;

    webSocket.on('message', (message: Buffer) => this.#take(message));
    webSocket.on(
      'ping',
      createPingResponder((data, done) => webSocket.pong(data, false, done)),
    );
    webSocket.on('error', () => this.#break());
    socket.on('end', () => socket.destroy());
    watchHeldInput(webSocket, socket, (heldBytes) => {
      if (this.#isOpen) {
        options.onRead(heldBytes);
      } else {
        this.#break();
      }
    });

    this.#watchSilence();
  }

  /** Writes a message. `done` gets the error of a closed socket. */
  write(message: Buffer, done?: (error?: Error | null) => void): void {
    this.#webSocket.send(message, done);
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
    this.#webSocket.close(closeStatus.goingAway);
    this.#socket.destroySoon();
  }

  terminate(): void {
    this.#webSocket.terminate();
  }

  get #isOpen(): boolean {
    return this.#webSocket.readyState === this.#webSocket.OPEN && this.#socket.writable;
  }

  #take(message: Buffer): void {
    if (!this.#isOpen) {
      return;
    }

    try {
      this.#options.onMessage(message);
    } catch (error) {
      if (!(error instanceof FrameError)) {
        throw error;
      }
      this.#webSocket.close(closeStatus.protocolError, error.message);
    }
  }

  /**
   * Ends the connection right after a close frame. The library would wait for the client, and a
   * client that does not read must not keep it open.
   */
  #break(): void {
    this.#socket.end().destroy();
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
        this.#webSocket.pong();
      }
    };

    const timer = setInterval(check, Math.min(heartbeatMs, idleMs / 2)).unref();
    socket.once('close', () => clearInterval(timer));
  }
}
