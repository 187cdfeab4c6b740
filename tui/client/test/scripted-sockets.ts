import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import {
  type DecodedCallFrame,
  decodeCallFrame,
  encodeCallFrame,
  frameKinds,
} from '../../../proto/calls/call-frames.ts';
import { messagePaths, queuePaths, subscriptionPaths } from '../../../proto/http/paths.ts';

/** A script, as far as a socket can follow it. */
type Script = (asked: {
  method: string;
  path: string;
  headers: IncomingMessage['headers'];
  body: unknown;
}) => SocketResponse | Promise<SocketResponse>;
type SocketResponse = {
  status?: number;
  body?: unknown;
  text?: string;
  drop?: boolean;
  cut?: boolean;
};

/** The sockets of a scripted node. They carry sends and settles with JSON bodies. */
export class ScriptedSockets {
  calls = 0;
  readonly #script: Script;
  readonly #server = new WebSocketServer({ noServer: true });
  readonly #open = new Set<Duplex>();

  constructor(script: Script) {
    this.#script = script;
  }

  accept(request: IncomingMessage, socket: Duplex): void {
    this.#open.add(socket.on('close', () => this.#open.delete(socket)));
    this.#server.handleUpgrade(request, socket, Buffer.alloc(0), (webSocket) => {
      const headers = { authorization: request.headers.authorization };
      webSocket.on('error', () => {});
      webSocket.on('message', (message: Buffer) => {
        const frame = decodeCallFrame(message);
        if (frame.kind === frameKinds.token) {
          headers.authorization = `Bearer ${frame.body}`;
        } else if (frame.kind === frameKinds.echo) {
          respond(socket, frame, 200, frame.body);
        } else {
          void this.#call(webSocket, socket, frame, { ...headers });
        }
      });
    });
  }

  cut(): void {
    for (const socket of this.#open) {
      drop(socket);
    }
  }

  async #call(
    webSocket: WebSocket,
    socket: Duplex,
    frame: DecodedCallFrame,
    headers: IncomingMessage['headers'],
  ): Promise<void> {
    this.calls += 1;
    const asked = {
      method: 'POST',
      path: pathOf(frame),
      headers,
      body: JSON.parse(String(frame.body)),
    };
    const scripted = await this.#script(asked);
    if (webSocket.readyState !== webSocket.OPEN) {
      return;
    }
    if (scripted.drop || scripted.cut) {
      drop(socket);
    } else {
      respond(
        socket,
        frame,
        scripted.status ?? 200,
        scripted.text ?? JSON.stringify(scripted.body),
      );
    }
  }
}

function pathOf({ head: { queue, subscription } }: DecodedCallFrame): string {
  if (queue !== undefined) {
    return queuePaths.settle(queue);
  }
  return subscription === undefined ? messagePaths.all : subscriptionPaths.settle(subscription);
}

function respond(
  socket: Duplex,
  { id }: DecodedCallFrame,
  status: number,
  body: string | Buffer,
): void {
  socket.write(encodeCallFrame('node', frameKinds.answer, id, '', body, status));
}

/**
 * Loses the open calls of a socket. It is retired first, or its client would stay with REST for a
 * minute.
 */
function drop(socket: Duplex): void {
  socket.write(encodeCallFrame('node', frameKinds.retire, 0));
  socket.destroy();
}
