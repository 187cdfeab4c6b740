import { type IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { callSocket, socketPaths } from '../../../proto/call-socket.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { addRoute, type HttpEdge, type Route } from './request-handling.ts';
import { parts, SocketCalls, type SocketRoute } from './socket-calls.ts';

/** The heap that an open socket takes, roughly. */
const socketBytes = 24_000;

const asksForSocket = ({ url, headers }: IncomingMessage): boolean =>
  url === callSocket.path &&
  (headers['sec-websocket-protocol'] ?? '').split(',').some((one) => one.trim() === callSocket.protocol);

/** Offers the SDK a WebSocket for its frequent calls, and keeps the open sockets of a listener. */
export class CallSockets {
  readonly #open = new Set<SocketCalls>();
  readonly #edge: HttpEdge;
  readonly #idleMs: number;
  readonly #carried: Route[] = [];
  #routes: ReadonlyMap<string, SocketRoute> | undefined;
  /**
   * Whether Node can choose the requests to upgrade, as it does from 24.9 on. Otherwise it would also upgrade the REST
   * requests of clients that offer HTTP/2, such as Java's.
   */
  readonly #isOffered: boolean;

  constructor(app: FastifyInstance, edge: HttpEdge, idleMs: number) {
    this.#edge = edge;
    this.#idleMs = idleMs;
    this.#isOffered = 'shouldUpgradeCallback' in app.server;
    if (!this.#isOffered) return;
    Object.assign(app.server, { shouldUpgradeCallback: asksForSocket });
    // The request takes the usual way through the hooks, so a refusal is an ordinary error response.
    app.server.on('upgrade', (request, socket: Socket) => {
      const response = new ServerResponse(request);
      response.assignSocket(socket.on('error', () => {}));
      app.routing(
        request,
        response.on('finish', () => socket.destroySoon()),
      );
    });
    // Node does not count upgraded connections among those that it closes.
    const { closeAllConnections } = app.server;
    app.server.closeAllConnections = () => {
      this.each('terminate');
      closeAllConnections.call(app.server);
    };
    edge.waiting.closing.addEventListener('abort', () => this.each('retire'));
  }

  /** Returns the route. If the socket carries it, its answers offer the socket. */
  offerAt(route: Route): Route {
    const { method, url } = route.options;
    if (!this.#isOffered || method !== 'POST' || !socketPaths.test(url)) return route;
    this.#carried.push(route);
    const handle: Route['handle'] = (edge, request, reply) =>
      route.handle(edge, request, reply.header(callSocket.offerHeader, callSocket.protocol));
    return { ...route, handle };
  }

  addRoute(app: FastifyInstance): void {
    const options = { method: 'GET', url: callSocket.path, schema: { hide: true }, exposeHeadRoute: false } as const;
    const handle: Route['handle'] = (_edge, request, reply) => this.#upgrade(request, reply);
    addRoute(app, this.#edge, { options, status: 101, token: 'required', handle });
  }

  each(action: 'retire' | 'close' | 'terminate'): void {
    for (const calls of this.#open) calls[action]();
  }

  async #upgrade(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const { raw, socket, identity } = request;
    const edge = this.#edge;
    if (!(raw as { upgrade?: boolean }).upgrade) {
      const detail = `This path takes only a WebSocket with the protocol ${callSocket.protocol}. A proxy must pass on the header Upgrade.`;
      throw new BrokerError('invalid_request', { detail });
    }
    const { WebSocketServer } = await import('ws');
    if (edge.waiting.ended || socket.destroyed) throw new BrokerError('shutting_down');
    const memory = edge.router.memory.connections.hold(identity!.user, socketBytes, 'too_many_requests');
    socket.once('close', () => memory[Symbol.dispose]());
    this.#routes ??= new Map(this.#carried.map((route) => [route.options.url, withValidators(route, request)]));
    // The response ends here, so that it does not count as an open request.
    reply.hijack().raw.detachSocket(socket);
    reply.raw.emit('close');
    const options = { noServer: true, clientTracking: false, autoPong: false, maxPayload: callSocket.messageBytesMax };
    const server = new WebSocketServer({ ...options, handleProtocols: () => callSocket.protocol });
    server.handleUpgrade(raw, socket, Buffer.alloc(0), (webSocket) => {
      const calls = new SocketCalls(webSocket, request, { edge, routes: this.#routes!, idleMs: this.#idleMs });
      this.#open.add(calls);
      webSocket.once('close', () => this.#open.delete(calls));
    });
  }
}

function withValidators(route: Route, request: FastifyRequest): SocketRoute {
  const schemas = route.options.schema as Partial<Record<(typeof parts)[number], Record<string, unknown>>>;
  const used = parts.filter((part) => schemas[part] !== undefined);
  const validators = used.map((part) => [part, request.compileValidationSchema(schemas[part]!, part)]);
  return { ...route, validators: Object.fromEntries(validators) };
}
