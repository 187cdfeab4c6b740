import { once } from 'node:events';
import {
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket, WebSocketServer } from 'ws';

/** A proxy that reads HTTP and WebSocket messages, and has the faults of real gateways. */
export class Gateway {
  /** The gateway's own response to every request. Open calls and sockets go on. */
  ownResponse: { readonly status: number; readonly text?: string } | undefined;
  /** Limits `ownResponse` to the REST requests whose path matches. */
  interceptedPaths = /^/;
  /** The delay of each request, response and message. */
  delayMs = 0;
  bodyBytesMax = Number.POSITIVE_INFINITY;
  /** A larger message, whether in one frame or several, closes its socket. */
  messageBytesMax = Number.POSITIVE_INFINITY;
  /** Whether sockets lose their messages and heartbeats. */
  dropsMessages = false;
  /** All connections are cut in place of every so many responses. */
  cutEvery = Number.POSITIVE_INFINITY;
  /**
   * The numbers of granted upgrades, of messages passed to clients, of the gateway's own responses,
   * and of probes.
   */
  readonly seen = { upgrades: 0, messages: 0, refusals: 0, probes: 0 };
  #responses = 0;
  readonly #node: string;
  readonly #clients = new Set<Socket>();
  readonly #silent = new WeakSet<Socket>();
  readonly #upstreams = new Set<() => void>();
  readonly #server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    this.#forward(request, response).catch(
      () => this.#silent.has(request.socket) || response.destroy(),
    );
  });

  constructor(node: string) {
    this.#node = node;
    this.#server.on('connection', (socket) =>
      this.#clients.add(socket.on('close', () => this.#clients.delete(socket))),
    );
    this.#server.on('upgrade', (request, socket: Socket) => this.#upgrade(request, socket));
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Breaks every open connection. */
  cut(): void {
    for (const socket of this.#clients) {
      socket.destroy();
    }
  }

  /**
   * Forgets every open connection without notifying its client, as a NAT does at a restart. New
   * connections work.
   */
  goSilent(): void {
    for (const socket of this.#clients) {
      this.#silent.add(socket);
    }
    for (const end of this.#upstreams) {
      end();
    }
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
  }

  close(): void {
    this.#server.close();
    this.cut();
  }

  async #forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, headers, url, socket } = request;
    const body = await buffer(request);
    if (this.delayMs > 0) {
      await sleep(this.delayMs);
    }
    if (this.#silent.has(socket) || socket.destroyed) {
      return;
    }
    const fixed = this.interceptedPaths.test(url!) ? this.ownResponse : undefined;
    const own = fixed ?? (body.length > this.bodyBytesMax ? { status: 413, text: '' } : undefined);
    if (own !== undefined) {
      this.seen.refusals += 1;
      return void response.writeHead(own.status).end(own.text ?? '404 page not found');
    }
    const upstream = httpRequest(this.#node + url, { method, headers }).on('error', () => {});
    const end = () => void upstream.destroy();
    this.#upstreams.add(end);
    response.on('close', end);
    try {
      const [upstreamResponse] = await once(upstream.end(body), 'response');
      const responseBody = await buffer(upstreamResponse);
      if (this.delayMs > 0) {
        await sleep(this.delayMs);
      }
      if (url === '/healthz') {
        this.seen.probes += 1;
      }
      if (++this.#responses % this.cutEvery === 0) {
        this.cut();
      } else if (!this.#silent.has(socket)) {
        response.writeHead(upstreamResponse.statusCode, upstreamResponse.headers).end(responseBody);
      }
    } finally {
      this.#upstreams.delete(end);
    }
  }

  #upgrade(request: IncomingMessage, socket: Socket): void {
    socket.on('error', () => {});
    if (this.#silent.has(socket)) {
      return;
    }
    if (this.ownResponse !== undefined) {
      return void socket.end('HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n');
    }
    const { authorization = '', 'sec-websocket-protocol': protocol } = request.headers;
    const upstream = new WebSocket(this.#node + request.url, protocol, {
      headers: { authorization },
    });
    const end = () => upstream.terminate();
    this.#upstreams.add(end);
    socket.on('close', end);
    upstream.on('error', () => {});
    upstream.on('close', () => {
      this.#upstreams.delete(end);
      if (!this.#silent.has(socket)) {
        void sleep(this.delayMs).then(() => socket.destroySoon());
      }
    });
    const relay = (client: WebSocket) => this.#relay(socket, client, upstream);
    upstream.on('open', () =>
      new WebSocketServer({ noServer: true }).handleUpgrade(
        request,
        socket,
        Buffer.alloc(0),
        relay,
      ),
    );
  }

  #relay(socket: Socket, client: WebSocket, upstream: WebSocket): void {
    this.seen.upgrades += 1;
    const passes = () => !this.dropsMessages && !this.#silent.has(socket);
    const passTo = (send: (message: Buffer) => void) => async (message: Buffer) => {
      if (message.length > this.messageBytesMax) {
        return void socket.destroy();
      }
      if (this.delayMs > 0) {
        await sleep(this.delayMs);
      }
      if (passes()) {
        send(message);
      }
    };
    const toClient = (message: Buffer) => {
      if (++this.#responses % this.cutEvery === 0) {
        return this.cut();
      }
      this.seen.messages += 1;
      client.send(message);
    };
    client
      .on('error', () => {})
      .on(
        'message',
        passTo((message) => upstream.send(message)),
      );
    upstream.on('message', passTo(toClient)).on('pong', () => passes() && client.pong());
  }
}

/** Runs `body` with a gateway in front of the node at `node`. */
export async function withGateway(
  node: string,
  body: (gateway: Gateway) => Promise<void>,
): Promise<void> {
  const gateway = new Gateway(node);
  await gateway.listen();
  try {
    await body(gateway);
  } finally {
    gateway.close();
  }
}
