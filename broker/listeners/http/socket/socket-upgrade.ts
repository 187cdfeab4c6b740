import { type IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { callSocket } from '../../../../proto/calls/websocket-framing.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { addRoute, type RestRoute, type RouteContext } from '../request-middleware.ts';
import { type CallSchemas, compileSchemas, SocketCalls } from './socket-calls.ts';
import { acceptWebSocket } from './web-socket.ts';

/** The heap that an open socket takes, roughly. */
const socketBytes = 24_000;

/** Matches the routes whose calls the socket carries. */
const socketPaths = /^\/v1\/(messages|(queues|subscriptions)\/:name\/(receive|settle))$/;
const offer = { [callSocket.protocolsHeader]: callSocket.framesProtocol };

function asksForSocket({ url, headers }: IncomingMessage): boolean {
  const asked = (headers['sec-websocket-protocol'] ?? '').split(',');
  return url === callSocket.path && asked.some((name) => name.trim() === callSocket.framesProtocol);
}

/** Offers the SDK a WebSocket for its frequent calls, and keeps the open sockets of a listener. */
export class SocketRegistry {
  readonly #open = new Set<SocketCalls>();
  readonly #edge: RouteContext;
  readonly #idleMs: number;
  #schemas: CallSchemas | undefined;
  /**
   * Whether Node can choose the requests to upgrade, as it does from 24.9 on. Otherwise it would
   * also upgrade the REST requests of clients that offer HTTP/2, such as Java's.
   */
  readonly #isOffered: boolean;

  constructor(app: FastifyInstance, edge: RouteContext, idleMs: number) {
    this.#edge = edge;
    this.#idleMs = idleMs;
    this.#isOffered = 'shouldUpgradeCallback' in app.server;
    if (!this.#isOffered) {
      return;
    }

    Object.assign(app.server, { shouldUpgradeCallback: asksForSocket });

    // The request takes the usual way through the hooks, so a refusal is an ordinary error
    // response.
    app.server.on('upgrade', (request, socket: Socket) => {
      const response = new ServerResponse(request);
      socket.on('error', () => {});
      response.assignSocket(socket);
      response.on('finish', () => socket.destroySoon());
      app.routing(request, response);
    });

    // Node does not count upgraded connections among those that it closes.
    const { closeAllConnections } = app.server;
    app.server.closeAllConnections = () => {
      this.each('terminate');
      closeAllConnections.call(app.server);
    };

    edge.waiting.closing.addEventListener('abort', () => this.each('retire'));
  }

  /** Returns the route. If the socket carries it, its responses offer the socket. */
  offerAt(route: RestRoute): RestRoute {
    const { method, url } = route.options;
    if (!this.#isOffered || method !== 'POST' || !socketPaths.test(url)) {
      return route;
    }

    const handle: RestRoute['handle'] = (edge, request, reply) =>
      route.handle(edge, request, reply.headers(offer));
    return { ...route, handle };
  }

  addRoute(app: FastifyInstance): void {
    const options = {
      method: 'GET',
      url: callSocket.path,
      schema: { hide: true },
      exposeHeadRoute: false,
    } as const;
    const handle: RestRoute['handle'] = (_edge, request, reply) => this.#upgrade(request, reply);
    addRoute(app, this.#edge, { options, status: 101, token: 'required', handle });
  }

  each(action: 'retire' | 'close' | 'terminate'): void {
    for (const calls of this.#open) {
      calls[action]();
    }
  }

  #upgrade(request: FastifyRequest, reply: FastifyReply): void {
    const { raw, socket, identity } = request;
    const edge = this.#edge;
    if (!(raw as { upgrade?: boolean }).upgrade) {
      const detail = `This path takes only a WebSocket with the protocol ${callSocket.framesProtocol}. A proxy must pass on the header Upgrade.`;
      throw new BrokerError('invalid_request', { detail });
    }
    if (edge.waiting.ended || socket.destroyed) {
      throw new BrokerError('shutting_down');
    }

    const memory = edge.router.memory.connections.hold(
      identity!.user,
      socketBytes,
      'too_many_requests',
    );
    socket.once('close', () => memory[Symbol.dispose]());

    this.#schemas ??= compileSchemas(request);
    acceptWebSocket(reply, callSocket.framesProtocol);
    const calls = new SocketCalls(request, { edge, schemas: this.#schemas, idleMs: this.#idleMs });
    this.#open.add(calls);
    socket.once('close', () => this.#open.delete(calls));
  }
}
