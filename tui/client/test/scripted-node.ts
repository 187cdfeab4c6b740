import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { packedBatchType } from '../../../proto/calls/packed-batch-media-types.ts';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { identityHeader } from '../../../proto/http/broker-identity-header.ts';
import { clusterPaths, pollHeader, pollPaths } from '../../../proto/http/paths.ts';
import { ScriptedSockets } from './scripted-sockets.ts';

export interface ScriptedRequest {
  readonly method: string;
  /** The path, including the query. */
  readonly path: string;
  readonly headers: IncomingMessage['headers'];
  // biome-ignore lint/suspicious/noExplicitAny: tests look into bodies of every shape
  readonly body: any;
}

export interface ScriptedResponse {
  readonly status?: number;
  readonly body?: unknown;
  /** A raw body that is not JSON. */
  readonly text?: string;
  readonly headers?: Record<string, string>;
  /** The connection is cut after the request was read. */
  readonly drop?: boolean;
  /** The connection is cut in the middle of the response. */
  readonly cut?: boolean;
  /** The body follows the headers when this is fulfilled. */
  readonly bodyAfter?: Promise<void>;
}

export type Script = (asked: ScriptedRequest) => ScriptedResponse | Promise<ScriptedResponse>;

/** The response to `GET /v1/cluster`, without the partition count. */
export interface ReportedCluster {
  readonly id?: string;
  readonly nodes: readonly {
    readonly name?: string;
    readonly address: string;
    readonly advertised?: string | undefined;
    readonly live: boolean;
    readonly draining?: boolean;
  }[];
  readonly partitions?: readonly { readonly partition: number; readonly leader: string }[];
}

/**
 * An HTTP server that responds by script. It ends polls and handles discovery requests itself,
 * reporting 32 partitions. It refuses packed batches as a proxy may, so a script gets the sends as
 * JSON, one request at a time.
 */
export class ScriptedNode {
  /** All requests in order, except discovery requests. */
  readonly asked: ScriptedRequest[] = [];
  /** The discovery requests. */
  readonly askedWho: ScriptedRequest[] = [];
  /** The number of requests for a socket. */
  upgrades = 0;
  /** Whether such a request gets no response, as from a proxy that cannot carry a socket. */
  hangsAtUpgrades = false;
  script: Script;
  /** The identity in each response. Without one, a proxy seems to have removed it. */
  identity: string | undefined;
  /** The headers of each request for `/healthz`. */
  readonly probes: ScriptedRequest['headers'][] = [];
  /** The node's sockets, once `offerSocket` was called. */
  #sockets: ScriptedSockets | undefined;
  readonly #reportCluster: () => ReportedCluster | ScriptedResponse;
  /** Ends a poll that the script has not responded to yet, by the path that asks for it. */
  readonly #polls = new Map<string, () => void>();
  readonly #hanging: { destroy(): void }[] = [];
  #server: Server | undefined;
  #url = '';

  constructor(
    script: Script,
    reportCluster: () => ReportedCluster | ScriptedResponse = () => ({ nodes: [] }),
  ) {
    this.script = script;
    this.#reportCluster = reportCluster;
  }

  /** The current or last address. */
  get url(): string {
    return this.#url;
  }

  get isUp(): boolean {
    return this.#server !== undefined;
  }

  /** The number of calls that came on a socket. */
  get socketCalls(): number {
    return this.#sockets?.calls ?? 0;
  }

  /** Announces the socket from now on. Its calls reach the script in their REST form. */
  offerSocket(): void {
    this.#sockets ??= new ScriptedSockets((asked) => {
      this.asked.push(asked);
      return this.script(asked);
    });
  }

  /** The requests to this path. */
  askedOf(path: string): readonly ScriptedRequest[] {
    return [...this.asked, ...this.askedWho].filter((one) => one.path === path);
  }

  /** Starts again on the same port. */
  restart(): Promise<void> {
    return this.start(Number(new URL(this.#url).port));
  }

  /** Listens on `onPort`, or on a new free port. */
  async start(onPort?: number): Promise<void> {
    const port = onPort ?? (await freePorts(1))[0]!;
    const server = createServer((request, response) => void this.#respond(request, response));
    server.on('upgrade', (request, socket) => {
      this.upgrades++;
      socket.on('error', () => {});
      if (this.#sockets !== undefined) {
        this.#sockets.accept(request, socket);
      } else if (this.hangsAtUpgrades) {
        this.#hanging.push(socket);
      } else {
        socket.end('HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n', () => socket.destroy());
      }
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    this.#server = server;
    this.#url = `http://127.0.0.1:${port}`;
  }

  /** Stops like a killed process: cuts connections and refuses new ones. */
  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    server?.closeAllConnections();
    this.#sockets?.cut();
    for (const socket of this.#hanging.splice(0)) {
      socket.destroy();
    }
    await new Promise((resolve) => (server === undefined ? resolve(0) : server.close(resolve)));
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    try {
      for await (const chunk of request) {
        chunks.push(chunk as Buffer);
      }
    } catch {
      return; // Cut by `stop`.
    }
    const text = Buffer.concat(chunks).toString();
    const { method = '', url: path = '', headers } = request;
    if (this.identity !== undefined) {
      response.setHeader(identityHeader, this.identity);
    }
    // The client probes its connections beside a long-poll, at times that no script can foresee.
    if (path === clusterPaths.healthz) {
      this.probes.push(headers);
      return reply(request, response, { status: 204 });
    }
    if (headers['content-type'] === packedBatchType) {
      return reply(request, response, { status: 415 });
    }
    const one: ScriptedRequest = {
      method,
      path,
      headers,
      body: text === '' ? undefined : JSON.parse(text),
    };
    if (path.startsWith(pollPaths.one(''))) {
      this.#polls.get(path)?.();
      return reply(request, response, { body: { ended: this.#polls.has(path) } });
    }
    if (this.#sockets !== undefined) {
      response.setHeader(callSocket.protocolsHeader, callSocket.framesProtocol);
    }
    const isWho = path === clusterPaths.cluster;
    (isWho ? this.askedWho : this.asked).push(one);
    await reply(request, response, isWho ? this.#who() : await this.#unlessEnded(one));
  }

  #unlessEnded(asked: ScriptedRequest): Promise<ScriptedResponse> {
    const id = asked.headers[pollHeader];
    return new Promise((resolve, reject) => {
      if (id !== undefined) {
        this.#polls.set(pollPaths.one(String(id)), () => resolve({ body: { messages: [] } }));
      }
      Promise.resolve(this.script(asked)).then(resolve, reject);
    });
  }

  #who(): ScriptedResponse {
    const reported = this.#reportCluster();
    return 'nodes' in reported ? { body: { partitionCount: 32, ...reported } } : reported;
  }
}

export async function withScriptedNode(
  script: Script,
  action: (node: ScriptedNode) => Promise<void>,
): Promise<void> {
  const node = new ScriptedNode(script);
  await node.start();
  try {
    await action(node);
  } finally {
    await node.stop();
  }
}

async function reply(
  request: IncomingMessage,
  response: ServerResponse,
  scripted: ScriptedResponse,
): Promise<void> {
  const {
    status = 200,
    body,
    text = body === undefined ? '' : JSON.stringify(body),
    headers = {},
    bodyAfter,
    drop,
    cut,
  } = scripted;
  if (drop) {
    request.socket.destroy();
    return;
  }

  const length = cut ? { 'content-length': String(Buffer.byteLength(text)) } : {};
  response.writeHead(status, { 'content-type': 'application/json', ...length, ...headers });
  if (cut) {
    response.write(text.slice(0, text.length / 2), () => request.socket.destroy());
    return;
  }
  if (bodyAfter !== undefined) {
    response.flushHeaders();
    await bodyAfter;
  }
  response.end(text);
}

/** An error response in a node's format. */
export function problem(code: ErrorCode, more: Record<string, unknown> = {}): ScriptedResponse {
  const { status, sentence } = errorCatalogue[code];
  const body = {
    type: 'about:blank',
    title: sentence,
    status,
    code,
    requestId: 'request-1',
    ...more,
  };
  return { status, body, headers: { 'content-type': 'application/problem+json' } };
}
