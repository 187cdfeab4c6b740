import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * The proxy's treatment of responses. `swallow` drops them and keeps the connection open. `cut`
 * breaks the connection at the first byte, after the server did the work.
 */
export type Fate = 'pass' | 'swallow' | 'cut';

/** The proxy's treatment of requests. `hold` stops reading, which blocks the sender. */
export type RequestFate = 'pass' | 'swallow' | 'hold';

/** A TCP proxy that can drop, cut and delay responses, and drop or hold requests. */
export class FaultProxy {
  responses: Fate = 'pass';
  #requests: RequestFate = 'pass';
  /** Delay of every response chunk. */
  delayMs = 0;
  /** New connections are closed at once. */
  refusing = false;
  /** The server does not learn that a client has gone, as when the client's machine dies. */
  hidesCloses = false;
  /** Connections made so far. */
  connections = 0;
  #next: Fate | undefined;
  /** Number of chunks that pass before the next cut. */
  #untilCut = Number.POSITIVE_INFINITY;
  #awaited: { readonly text: string; readonly replacement: string | undefined } | undefined;
  readonly #open = new Set<Socket>();
  readonly #clients = new Set<Socket>();
  /** The server that new connections go to. */
  target: URL;
  /** The servers that the next connections go to instead, one each. */
  nextTargets: URL[] = [];
  readonly #server = createServer({ noDelay: true }, (client) => this.#relay(client));

  constructor(target: string) {
    this.target = new URL(target);
  }

  /** `http://127.0.0.1:PORT` */
  get address(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Overrides `responses` for the next chunk only. */
  once(fate: Fate): void {
    this.#next = fate;
  }

  /** Breaks a connection after this many response chunks. */
  cutAfter(chunks: number): void {
    this.#untilCut = chunks;
  }

  /** Drops the next request that contains `text`, and all later ones of its connection. */
  silenceAt(text: string): void {
    this.#awaited = { text, replacement: undefined };
  }

  /** Replaces `text` in the next request that contains it. Spaces keep the request's length. */
  replaceOnce(text: string, replacement: string): void {
    this.#awaited = { text, replacement: replacement.padEnd(text.length) };
  }

  /** Whether the request for `silenceAt` or `replaceOnce` has come. */
  get hasMatched(): boolean {
    return this.#awaited === undefined;
  }

  set requests(fate: RequestFate) {
    this.#requests = fate;
    for (const client of this.#clients) {
      if (fate === 'hold') {
        client.pause();
      } else {
        client.resume();
      }
    }
  }

  /** Breaks every open connection. */
  cutAll(): void {
    for (const socket of this.#open) {
      socket.destroy();
    }
  }

  /** Sends a TCP reset on every open connection, as after a crash. */
  resetAll(): void {
    for (const socket of this.#open) {
      socket.resetAndDestroy();
    }
  }

  async listen(): Promise<void> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
  }

  async close(): Promise<void> {
    this.#server.close();
    this.cutAll();
    await once(this.#server, 'close');
  }

  #relay(client: Socket): void {
    this.connections += 1;
    if (this.refusing) {
      client.destroy();
      return;
    }
    const { hostname, port } = this.nextTargets.shift() ?? this.target;
    const upstream = connect({ host: hostname, port: Number(port), noDelay: true });
    for (const socket of [client, upstream]) {
      this.#open.add(socket);
      socket.on('error', () => {}); // Only the close event matters.
      socket.on('close', () => this.#open.delete(socket));
    }
    // A connection that has lost bytes loses all that follow: no network leaves holes in a stream.
    let isLosing = this.#requests === 'swallow';
    client.on('data', (chunk: Buffer) => {
      if (this.#awaited !== undefined && chunk.includes(this.#awaited.text)) {
        const { text, replacement } = this.#awaited;
        this.#awaited = undefined;
        chunk.write(replacement ?? text, chunk.indexOf(text));
        isLosing ||= replacement === undefined;
      }
      isLosing ||= this.#requests === 'swallow';
      if (!isLosing) {
        upstream.write(chunk);
      }
    });
    this.#clients.add(client);
    client.on('close', () => {
      this.#clients.delete(client);
      if (!this.hidesCloses) {
        upstream.destroy();
      }
    });
    if (this.#requests === 'hold') {
      client.pause();
    }
    this.#passBack(upstream, client);
  }

  #passBack(upstream: Socket, client: Socket): void {
    let earlier = Promise.resolve();
    let swallowed = false;
    upstream.on('data', (chunk) => {
      if (--this.#untilCut === 0) {
        this.#next = 'cut';
      }
      const fate = this.#next ?? this.responses;
      this.#next = undefined;
      if (fate === 'cut') {
        client.destroy();
      }
      if (fate === 'swallow') {
        swallowed = true;
      }
      if (fate !== 'pass') {
        return;
      }
      const { delayMs } = this;
      earlier = earlier
        .then(() => (delayMs > 0 ? sleep(delayMs) : undefined))
        .then(() => void client.write(chunk));
    });
    upstream.on('close', async () => {
      await earlier;
      if (!swallowed) {
        client.end();
      }
    });
  }
}

/** Runs `body` with a proxy in front of `target` (`http://HOST:PORT`). */
export async function withProxy<T>(
  target: string,
  body: (proxy: FaultProxy) => Promise<T>,
): Promise<T> {
  const proxy = new FaultProxy(target);
  await proxy.listen();
  try {
    return await body(proxy);
  } finally {
    await proxy.close();
  }
}
