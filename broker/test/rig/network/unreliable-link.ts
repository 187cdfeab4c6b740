import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/**
 * `blackHole` accepts connections and drops all data, like a dead link or a frozen server. `refuse`
 * closes new connections at once. `hold` buffers responses until they may pass.
 */
export type LinkState = 'pass' | 'blackHole' | 'refuse' | 'hold';

/** A TCP proxy for framed protocols. It can drop the link, truncate a response or replace one. */
export class UnreliableLink {
  #state: LinkState = 'pass';
  /** Responses buffered in the state `hold`. */
  #held: (() => void)[] = [];
  /** Connections that were made so far. */
  connections = 0;
  /** Bytes that the client has sent, in the order of its connections. */
  readonly sent: Buffer[] = [];
  #cutAfter: number | undefined;
  #loseResponseTo: ((request: Buffer) => boolean) | undefined;
  #rewrite: ((response: Buffer) => Buffer | undefined) | undefined;
  readonly #open = new Set<Socket>();
  readonly #targetPort: number;
  readonly #server = createServer((client) => this.#relay(client));

  constructor(targetPort: number) {
    this.#targetPort = targetPort;
  }

  get state(): LinkState {
    return this.#state;
  }

  set state(state: LinkState) {
    this.#state = state;
    if (state !== 'pass') {
      return;
    }
    for (const pass of this.#held) {
      pass();
    }
    this.#held = [];
  }

  get heldResponses(): number {
    return this.#held.length;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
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

  cutAll(): void {
    for (const socket of this.#open) {
      socket.destroy();
    }
  }

  /** Truncates the next response that is longer than `bytes`, then breaks the connection. */
  cutNextResponseAfter(bytes: number): void {
    this.#cutAfter = bytes;
  }

  /** Forwards the first matching request, then drops its response and the connection. */
  loseResponseTo(fits: (request: Buffer) => boolean): void {
    this.#loseResponseTo = fits;
  }

  /** Replaces the first response for which `rewrite` returns a buffer. */
  rewriteOneResponse(rewrite: (response: Buffer) => Buffer | undefined): void {
    this.#rewrite = rewrite;
  }

  /** Number of open sockets, counting both sides of the proxy. */
  get openSockets(): number {
    return this.#open.size;
  }

  #relay(client: Socket): void {
    this.connections += 1;
    if (this.state === 'refuse') {
      client.destroy();
      return;
    }
    const server = connect(this.#targetPort, '127.0.0.1');
    for (const socket of [client, server]) {
      this.#open.add(socket);
      socket.on('error', () => {}); // Only the close event matters.
      socket.on('close', () => this.#open.delete(socket));
    }
    client.on('data', (bytes: Buffer) => {
      if (this.state === 'blackHole') {
        return;
      }
      this.sent.push(bytes);
      if (this.#loseResponseTo?.(bytes)) {
        this.#loseResponseTo = undefined;
        this.#cutAfter = 0;
      }
      server.write(bytes);
    });
    server.on('data', (bytes: Buffer) => {
      if (this.state === 'hold') {
        this.#held.push(() => this.#passBack(bytes, client));
      } else if (this.state !== 'blackHole') {
        this.#passBack(bytes, client);
      }
    });
    client.on('close', () => server.destroy());
    server.on('close', () => {
      if (this.state !== 'blackHole') {
        client.destroy();
      }
    });
  }

  #passBack(bytes: Buffer, client: Socket): void {
    const cutAfter = this.#cutAfter;
    if (cutAfter !== undefined && bytes.length > cutAfter) {
      this.#cutAfter = undefined;
      client.write(bytes.subarray(0, cutAfter), () => client.destroy());
      return;
    }
    const other = this.#rewrite?.(bytes);
    if (other !== undefined) {
      this.#rewrite = undefined;
    }
    client.write(other ?? bytes);
  }
}
