import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { closeSync, openSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { LookupFunction } from 'node:net';
import { devNull } from 'node:os';
import type { Duplex } from 'node:stream';
import { limits } from '../../proto/limits.ts';
import { webhookTimeoutText } from '../../proto/shared/diagnosis/format-text.ts';
import type { After } from '../runtime/time/clock.ts';
import { type AddressGuard, addressIn } from '../webhook-security/address-guard.ts';

type Resolver = (hostname: string) => Promise<LookupAddress[]>;

interface Post {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** The time for the whole request, from the DNS lookup to the end of the response. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * The result of a request. `error` never contains the URL or text from the target. `body` is a
 * refusal's start, and `location` the address of a redirect.
 */
export type TargetResponse =
  | {
      readonly status: number;
      readonly retryAfter?: string | undefined;
      readonly body?: string;
      readonly location?: string;
    }
  | { readonly error: string; readonly wasConnected: boolean }
  /** The node could not open a connection. That says nothing about the target. */
  | { readonly isOutOfFiles: true };

/** An idle connection is closed after this time. Many servers close theirs after 5 s. */
const idleMs = 4_000;
/**
 * The part of a refusal's body that is kept. It has space for a whole repeated secret, which can
 * then be hidden.
 */
const keptBytesMax = 2 * limits.webhookHeaderBytesMax;

const errorTexts: Readonly<Record<string, string>> = {
  FORBIDDEN_ADDRESS: 'its address is not public, and --webhook-allow does not list it',
  TIMEOUT: webhookTimeoutText,
  ENOTFOUND: 'its name is not in DNS',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection closed without an answer',
};

const isOutOfFiles = (code?: string) => code === 'EMFILE' || code === 'ENFILE';
const errorWith = (code: string) => Object.assign(new Error(code), { code });
const failure = (code: string, wasConnected: boolean): TargetResponse =>
  isOutOfFiles(code) ? { isOutOfFiles: true } : { error: errorTexts[code] ?? code, wasConnected };

/**
 * The error of opening a file, if the node has none left. The system's resolver then says that a
 * name is unknown.
 */
function outOfFiles(): Error | undefined {
  try {
    closeSync(openSync(devNull, 'r'));
  } catch (error) {
    if (isOutOfFiles((error as NodeJS.ErrnoException).code)) {
      return error as Error;
    }
  }
  return undefined;
}

/**
 * Sends the requests of webhooks. It connects only to addresses that the guard allows, and follows
 * no redirect.
 */
export class WebhookClient {
  readonly #guard: AddressGuard;
  readonly #after: After;
  readonly #agents: { readonly http: http.Agent; readonly https: https.Agent };
  readonly #connectionsMax: number;
  /** The open connections, including idle ones. */
  readonly #connections = new Set<Duplex>();

  /**
   * The caller keeps its open requests within `connectionsMax`. The client closes idle connections
   * to free a slot.
   */
  constructor(
    guard: AddressGuard,
    after: After,
    connectionsMax: number,
    resolve: Resolver = (name) => lookup(name, { all: true }),
  ) {
    this.#guard = guard;
    this.#after = after;
    this.#connectionsMax = connectionsMax;
    // The socket connects to exactly the checked addresses, so a second DNS response cannot change
    // them.
    const checkedLookup: LookupFunction = (hostname, _options, done) => {
      resolve(hostname).then(
        (found) => {
          const allowed = found.filter(({ address }) => guard.allows(address));
          done(allowed.length === 0 ? errorWith('FORBIDDEN_ADDRESS') : null, allowed);
        },
        (error) => done(outOfFiles() ?? error, []),
      );
    };
    const options = {
      keepAlive: true,
      timeout: idleMs,
      autoSelectFamily: true,
      lookup: checkedLookup,
    };
    this.#agents = { http: new http.Agent(options), https: new https.Agent(options) };
    for (const agent of Object.values(this.#agents)) {
      this.#limitConnections(agent);
    }
  }

  get connections(): number {
    return this.#connections.size;
  }

  /** Sends a POST request. A network failure resolves with an `error`. */
  async post(post: Post): Promise<TargetResponse> {
    // Node.js does not look up a host that is an IP address.
    const address = addressIn(post.url);
    if (address !== undefined && !this.#guard.allows(address)) {
      return failure('FORBIDDEN_ADDRESS', false);
    }
    let request: http.ClientRequest;
    const stopTimer = this.#after(post.timeoutMs, () => request.destroy(errorWith('TIMEOUT')));
    try {
      request = this.#open(post);
      const response = await exchange(request, post.body);
      // The target may have closed an idle connection at the moment when it was reused.
      if (
        !request.reusedSocket ||
        !('error' in response) ||
        response.error !== errorTexts.ECONNRESET
      ) {
        return response;
      }
      request = this.#open(post);
      return await exchange(request, post.body);
    } finally {
      stopTimer();
    }
  }

  close(): void {
    for (const agent of Object.values(this.#agents)) {
      agent.destroy();
    }
  }

  #limitConnections(agent: http.Agent): void {
    const connect = agent.createConnection.bind(agent);
    agent.createConnection = (...given) => {
      if (this.#connections.size >= this.#connectionsMax) {
        this.#freeSlot();
      }
      const socket = connect(...given)!;
      this.#connections.add(socket);
      return socket.once('close', () => this.#connections.delete(socket));
    };
  }

  /** Closes an idle connection, unless another connection is closing already. */
  #freeSlot(): void {
    const idle = () =>
      Object.values(this.#agents).flatMap(({ freeSockets }) => Object.values(freeSockets).flat());
    const socket =
      [...this.#connections].find(({ destroyed }) => destroyed) ??
      idle().find((one) => !one!.destroyed);
    if (socket !== undefined) {
      this.#connections.delete(socket.destroy());
    }
  }

  #open({ url, headers, signal }: Post): http.ClientRequest {
    const options = { method: 'POST', headers, signal };
    return url.protocol === 'https:'
      ? https.request(url, { ...options, agent: this.#agents.https })
      : http.request(url, { ...options, agent: this.#agents.http });
  }
}

/**
 * Sends the body, and resolves when the request has ended. The status counts even if the response
 * is cut off.
 */
async function exchange(request: http.ClientRequest, body: Uint8Array): Promise<TargetResponse> {
  let result: TargetResponse | undefined;
  let wasConnected = false;
  const kept: Buffer[] = [];
  request.on('socket', (socket) => {
    wasConnected = request.reusedSocket;
    if (wasConnected) {
      return;
    }
    socket.once(request.protocol === 'https:' ? 'secureConnect' : 'connect', () => {
      wasConnected = true;
    });
  });
  request.on('error', ({ code = 'request failed' }: NodeJS.ErrnoException) => {
    result ??= failure(code, wasConnected);
  });
  request.on('response', (response) => {
    const status = response.statusCode!;
    const { 'retry-after': retryAfter, location } = response.headers;
    const isRedirect = status >= 300 && status < 400;
    result = { status, retryAfter, ...(isRedirect && location && { location }) };

    let bytes = 0;
    response.on('data', (chunk: Buffer) => {
      if (status >= 300 && bytes < keptBytesMax) {
        kept.push(chunk.subarray(0, keptBytesMax - bytes));
      }
      bytes += chunk.length;
      if (bytes > limits.webhookResponseBytesMax) {
        request.destroy();
      }
    });
  });
  request.end(body);
  await new Promise((resolve) => request.on('close', resolve));
  return {
    ...(result ?? failure('ECONNRESET', wasConnected)),
    ...(kept[0] && { body: String(Buffer.concat(kept)) }),
  };
}
