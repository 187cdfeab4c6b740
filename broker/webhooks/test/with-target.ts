import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { waitUntil } from '../../test/rig/wait-until.ts';

export const secret = `whsec_${Buffer.alloc(32, 'first').toString('base64')}`;
export const otherSecret = `whsec_${Buffer.alloc(24, 'second').toString('base64')}`;

export interface Received {
  readonly path: string;
  readonly headers: Record<string, string>;
  readonly body: Buffer;
  /** When the request arrived, in monotonic ms. */
  readonly at: number;
  readonly response: http.ServerResponse;
}

/** An HTTP server on loopback that records the requests of webhooks. */
export class Target {
  readonly requests: Received[] = [];
  connections = 0;
  /** The most requests that were open at the same time. */
  mostOpen = 0;
  /** Chooses the status for a request. With undefined, the test responds. */
  respond: (request: Received) => number | undefined = () => 204;
  url = '';
  port = 0;
  readonly #server = http.createServer((request, response) =>
    this.#record(request, response).catch(() => {}),
  );

  async listen(host: string, port: number): Promise<void> {
    this.#server.on('connection', () => this.connections++);
    await once(this.#server.listen(port, host), 'listening');
    this.port = (this.#server.address() as AddressInfo).port;
    this.url = `http://${host}:${this.port}/hook`;
  }

  get open(): Received[] {
    return this.requests.filter(({ response }) => !response.writableEnded && !response.destroyed);
  }

  get bodies(): string[] {
    return this.requests.map(({ body }) => String(body));
  }

  async received(count: number): Promise<Received[]> {
    await waitUntil(`the target has ${count} requests`, () => this.requests.length >= count);
    return this.requests;
  }

  close(): Promise<unknown> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    return closed;
  }

  async #record(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const headers = request.headers as Record<string, string>;
    const received = {
      path: request.url!,
      headers,
      body: await buffer(request),
      at: performance.now(),
      response,
    };
    this.requests.push(received);
    this.mostOpen = Math.max(this.mostOpen, this.open.length);
    const status = this.respond(received);
    if (status !== undefined) {
      response.writeHead(status).end();
    }
  }
}

export async function withTarget<T>(
  body: (target: Target) => Promise<T>,
  host = '127.0.0.1',
  port = 0,
): Promise<T> {
  const target = new Target();
  await target.listen(host, port);
  try {
    return await body(target);
  } finally {
    await target.close();
  }
}
