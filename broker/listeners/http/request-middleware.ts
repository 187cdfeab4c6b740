import { randomUUID } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify';
import { limits } from '../../../proto/limits.ts';
import type { Auth, Identity } from '../../auth/auth-interface.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { auditedFields } from '../audited-fields.ts';
import type { ListenerContext } from '../listener.ts';
import type { LongPolls } from './long-polls.ts';
import { isSmallBody } from './settle-call-rate-limit.ts';
import type { ListenerClock } from './sse/consumer-stream.ts';
import type { EventStreamRegistry } from './sse/event-stream-registry.ts';
import type { FeedViewerLimiter } from './sse/feed-viewer-limiter.ts';

const requestIdForm = /^[\x20-\x7e]{1,128}$/;

/**
 * The caller's `X-Request-Id` when it is 1 to 128 printable ASCII characters, otherwise a fresh
 * one.
 */
export function requestIdOf(given: unknown): string {
  return typeof given === 'string' && requestIdForm.test(given) ? given : randomUUID();
}

/**
 * How long a closing listener keeps idle connections open. A request already on its way is then
 * refused cleanly. After a connection reset, its client would not know whether the request took
 * effect.
 */
const lingerMs = 250;

/**
 * The routes that a cut-off node still serves: the operator logs in there, and reads its status.
 */
const statusRoutes = new Set([
  '/v1/cluster',
  '/v1/cluster/events',
  '/v1/sessions',
  '/v1/sessions/refresh',
  '/v1/me',
]);

/** Adds the common response headers, and ends calls and connections when the listener closes. */
export function addLifecycleHooks(
  app: FastifyInstance,
  waiting: LongPolls,
  afterLinger = () => {},
): void {
  app.addHook('onRequest', (request, reply, done) => {
    reply.header('x-request-id', request.id).header('cache-control', 'no-store');
    // Refuse before the body is read.
    if (request.raw.rawHeaders.length > limits.requestHeadersMax * 2) {
      throw new BrokerError('headers_too_large');
    }
    if (request.is404) {
      throw new BrokerError('route_not_found');
    }
    const { url = '' } = request.routeOptions;
    const isExempt = !waiting.ended && statusRoutes.has(url) && request.method !== 'DELETE';
    if (url.startsWith('/v1/') && !isExempt) {
      waiting.mustTakeWork();
    }
    done();
  });
  // A keep-alive connection would delay the shutdown until its idle timeout.
  app.addHook('onSend', (_request, reply, _payload, done) => {
    if (waiting.ended) {
      reply.header('connection', 'close');
    }
    done();
  });
  app.addHook('preClose', async () => {
    waiting.endAll();
    // Not the global timer: a node must also close in a test that has fake timers.
    if ((await connectionsOf(app)) > 0) {
      await sleep(lingerMs);
    }
    afterLinger();
  });
}

export function measureRequests(app: FastifyInstance, metrics: ListenerContext['metrics']): void {
  app.addHook('onResponse', ({ method, routeOptions }, { statusCode, elapsedTime }, done) => {
    metrics.answered(method, routeOptions.url ?? '', statusCode, elapsedTime / 1000);
    done();
  });
}

function connectionsOf({ server }: FastifyInstance): Promise<number> {
  return new Promise((resolve) => server.getConnections((_error, count = 0) => resolve(count)));
}

declare module 'fastify' {
  interface FastifyRequest {
    /** The caller. Null if the request has no token, or its route takes none. */
    identity: Identity | null;
    /** The ids of the messages that the request has dropped, for the audit log. */
    droppedIds?: readonly string[];
  }
  interface FastifyContextConfig {
    /** The fields that the schema of the route's body names. The audit log shows no others. */
    readonly bodyFields?: readonly string[];
  }
}

/** The token of an Authorization header. Undefined if the header has another form. */
export const bearerToken = (authorization: string): string | undefined =>
  /^Bearer +([^\s]+)$/i.exec(authorization)?.[1];

/**
 * Returns the caller that a token names. It waits only if the token may be newer than the catalog.
 */
export function identifyByToken(
  auth: Auth,
  token: string | undefined,
  mayBeHeartbeat = false,
): Identity | Promise<Identity> {
  if (token === undefined) {
    throw new BrokerError('unauthenticated', {
      detail: 'The Authorization header is not "Bearer" and a token.',
    });
  }
  try {
    return auth.verify(token, { mayBeHeartbeat });
  } catch (error) {
    if (error instanceof BrokerError && error.code === 'invalid_token') {
      return auth.verifyAnew(token);
    }
    throw error;
  }
}

/** The services that route handlers use. */
export interface RouteContext extends Pick<ListenerContext, 'router' | 'auth' | 'log' | 'metrics'> {
  readonly waiting: LongPolls;
  readonly streams: EventStreamRegistry;
  readonly viewers: FeedViewerLimiter;
  readonly clock: ListenerClock & { earliest(): number };
  readonly programs: ClientProgramCounter;
}

/** One REST endpoint: its method, path, schemas, authentication rule and handler. */
export interface RestRoute {
  readonly options: Omit<RouteOptions, 'handler'>;
  /** The HTTP status of a successful response, unless the handler sets another. */
  readonly status: number;
  /**
   * Whether the route needs a bearer token. `optional` and `ifBearer` check a token if one is sent.
   * Other Authorization schemes, such as Basic, are refused by `optional` and ignored by
   * `ifBearer`.
   */
  readonly token: 'required' | 'optional' | 'ifBearer' | 'none';
  /** Whether the route takes heartbeats, which the rate limit leaves to its handler. */
  readonly takesHeartbeats?: boolean | undefined;
  /** Identifies a caller that sent no Authorization header, or throws. */
  readonly identifyByUrl?:
    | ((edge: RouteContext, request: FastifyRequest) => Promise<Identity>)
    | undefined;
  /** Returns the response body. A `Buffer` is JSON that is already serialised. */
  handle(edge: RouteContext, request: FastifyRequest, reply: FastifyReply): unknown;
}

export function addRoute(app: FastifyInstance, edge: RouteContext, route: RestRoute): void {
  const { options, status, token, takesHeartbeats, identifyByUrl, handle } = route;
  // This hook runs before the body is read, so an anonymous caller cannot make the node parse
  // anything.
  const onRequest = async (request: FastifyRequest, reply: FastifyReply) => {
    const { authorization } = request.headers;
    if (token === 'none' || (token === 'ifBearer' && !/^bearer /i.test(authorization ?? ''))) {
      return;
    }
    if (authorization !== undefined) {
      const mayBeHeartbeat = takesHeartbeats && isSmallBody(request.headers);
      request.identity = await identifyByToken(
        edge.auth,
        bearerToken(authorization),
        mayBeHeartbeat,
      );
    } else if (identifyByUrl !== undefined) {
      request.identity = await identifyByUrl(edge, request);
    } else if (token === 'required') {
      throw new BrokerError('unauthenticated');
    }
    if (token === 'required') {
      edge.programs.record(request, reply);
    }
  };
  const handler = async (request: FastifyRequest, reply: FastifyReply) => {
    // A caller can delay its body until after the key of its token is replaced.
    if (request.identity?.isKeyReplaced) {
      throw new BrokerError('invalid_token');
    }
    const body = await handle(edge, request, reply.code(status));
    if (Buffer.isBuffer(body)) {
      reply.type('application/json');
    }
    return reply.sent ? undefined : reply.send(body);
  };
  app.route({ ...options, onRequest, handler });
}

/** How long after its last request a client program still counts as using this node. */
const recentMs = 10_000;

/**
 * Once this many client programs are tracked as users of this node, the idle ones are forgotten.
 */
const rememberedMax = 10_000;

interface Calls {
  /** The number of a client's pending requests, such as long-polls. */
  open: number;
  endedAt: number;
  sockets: number;
}

/**
 * Counts the programs that use this node, by address and user agent. Each SDK process has a unique
 * user agent.
 */
export class ClientProgramCounter {
  readonly #calls = new Map<string, Calls>();

  record(request: FastifyRequest, reply: FastifyReply): void {
    const calls = this.#callsOf(request);
    calls.open += 1;
    reply.raw.once('close', () => {
      calls.open -= 1;
      calls.endedAt = performance.now();
    });
  }

  /**
   * Returns the counts of the program that opened a socket. They stay valid until the socket
   * closes.
   */
  keep(request: FastifyRequest, socket: EventEmitter): Calls {
    const calls = this.#callsOf(request);
    calls.sockets += 1;
    socket.once('close', () => (calls.sockets -= 1));
    return calls;
  }

  #callsOf(request: FastifyRequest): Calls {
    const program = programOf(request);
    if (!this.#calls.has(program)) {
      if (this.#calls.size >= rememberedMax) {
        this.#forgetIdle();
      }
      this.#calls.set(program, { open: 0, endedAt: 0, sockets: 0 });
    }
    return this.#calls.get(program)!;
  }

  /** The number of client programs that recently used this node, without the caller. */
  countOthers(caller: FastifyRequest): number {
    this.#forgetIdle();
    const own = programOf(caller);
    return [...this.#calls].filter(([program, calls]) => program !== own && !isIdle(calls)).length;
  }

  #forgetIdle(): void {
    for (const [program, calls] of this.#calls) {
      if (isIdle(calls) && calls.sockets === 0) {
        this.#calls.delete(program);
      }
    }
  }
}

const isIdle = ({ open, endedAt }: Calls): boolean =>
  open === 0 && endedAt < performance.now() - recentMs;
const programOf = ({ headers, ip }: FastifyRequest): string => `${ip} ${headers['user-agent']}`;

/** Operations that are too frequent for the audit log: message traffic and session upkeep. */
const traffic = /^(send|publish|receive|endPoll|settle|wait|refresh|createFeedTicket)/;

/** Whether the audit log records the requests to a route. */
export const isAudited = (method: string, operationId: string): boolean =>
  method !== 'GET' && method !== 'HEAD' && !traffic.test(operationId);

/**
 * Writes the audit log: log-ins, log-outs, and each attempted change with its user. Passwords are
 * left out. Failures without a token are skipped, because a stranger could flood the log; `auth`
 * logs failed log-ins.
 */
export function addAuditLog(app: FastifyInstance, log: ListenerContext['log']): void {
  // The hook `onResponse` would miss a change whose client has closed the connection.
  app.addHook('onSend', (request, { statusCode: status }, _payload, done) => {
    const { method, identity, routeOptions, id: requestId } = request;
    const audit = (routeOptions.schema as { readonly operationId?: string } | undefined)
      ?.operationId;
    const counts = identity !== null || status < 400;
    if (audit !== undefined && isAudited(method, audit) && counts) {
      const { target, change } = describeChange(request);
      const token = identity?.token && { token: identity.token.name, tokenId: identity.token.id };
      const what = audit === 'logIn' ? { from: request.ip } : change;
      const dropped = request.droppedIds?.length ? { dropped: request.droppedIds } : {};
      log.info(
        { audit, by: identity?.user, ...token, on: target, ...what, ...dropped, status, requestId },
        'audit',
      );
    }
    done();
  });
}

/**
 * Splits the known fields of a request into the name of its target and the others, for the audit
 * log.
 */
function describeChange(request: FastifyRequest): {
  readonly target: unknown;
  readonly change: object;
} {
  const { params, body, routeOptions } = request;
  const given = {
    ...auditedFields(body, routeOptions.config.bodyFields ?? []),
    ...auditedFields(params, Object.keys(params as object)),
  };
  const key = ['name', 'partition', 'username'].find((name) => name in given) ?? '';
  const { [key]: target, ...change } = given;
  return { target, change: Object.keys(change).length === 0 ? {} : { change } };
}
