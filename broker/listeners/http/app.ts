import type { ServerOptions } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import Fastify, {
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  type HTTPMethods,
} from 'fastify';
import { identityHeader, identityText } from '../../../proto/http/broker-identity-header.ts';
import { limits } from '../../../proto/limits.ts';
import { datedResponses } from '../address-and-tls-setup.ts';
import type { ListenerContext } from '../listener.ts';
import { acceptPackedBatches } from './bodies/packed-batch.ts';
import {
  buildExactValidator,
  ignoreContentTypeParameters,
  keepOnePayloadText,
  keepPayloadText,
  limitUploads,
  parseJsonBodies,
} from './bodies/request-body.ts';
import { allowOrigins } from './cors.ts';
import { handleErrors, respondToBrokenRequest, sendFailure } from './error-responses.ts';
import { LongPolls } from './long-polls.ts';
import { describeApi } from './openapi/api-document.ts';
import { addReferencePages } from './openapi/reference-pages.ts';
import { type PayerOf, PipelinedRequests } from './pipelined-requests.ts';
import { failedCallOf, recordFailure } from './report-refusals.ts';
import {
  addAuditLog,
  addLifecycleHooks,
  addRoute,
  ClientProgramCounter,
  measureRequests,
  type RouteContext,
  requestIdOf,
} from './request-middleware.ts';
import { chartRoutes } from './routes/charts.ts';
import { clusterRoutes } from './routes/cluster.ts';
import { diagnosisRoutes } from './routes/diagnosis.ts';
import { definitionRoutes } from './routes/get-definition.ts';
import { grantAndTokenRoutes } from './routes/grants-and-tokens.ts';
import { groupRoutes } from './routes/groups.ts';
import { jobRoutes } from './routes/jobs.ts';
import { feedRoutes } from './routes/live-feeds.ts';
import { messageRoutes } from './routes/message-status.ts';
import { monitoringRoutes } from './routes/monitoring.ts';
import { mqttClientRoutes } from './routes/mqtt-clients.ts';
import { queueRoutes } from './routes/queues.ts';
import { scheduleRoutes } from './routes/schedules.ts';
import { searchMatchRoutes } from './routes/search-matches.ts';
import { sendRoutes } from './routes/send.ts';
import { subscriptionRoutes } from './routes/subscriptions.ts';
import { topicRoutes } from './routes/topics.ts';
import { updatePreviewRoutes } from './routes/update-previews.ts';
import { userRoutes } from './routes/users-and-sessions.ts';
import { SocketRegistry } from './socket/socket-upgrade.ts';
import { EventStreamRegistry } from './sse/event-stream-registry.ts';
import { FeedViewerLimiter } from './sse/feed-viewer-limiter.ts';
import { staggerReads } from './stagger-reads.ts';
import { limitResponses } from './unsent-responses.ts';

type AppContext =
  | 'router'
  | 'auth'
  | 'log'
  | 'version'
  | 'brokerIdentity'
  | 'metrics'
  | 'trustedProxies'
  | 'now'
  | 'earliest'
  | 'steady';

interface AppOptions
  extends Pick<ListenerContext, AppContext | 'allowedOrigins' | 'httpKeepAliveMs'> {
  /** The idle timeout of a connection. Default: `limits.connectionIdleMs`. */
  readonly idleMs?: number;
}

/**
 * Length limit of a path parameter: Node's longest URL, so that an overlong name gets
 * `invalid_name`, not a 404.
 */
const paramLengthMax = 16 * 1024;

/** The timeout for the TLS handshake, and for the headers of a request. */
const handshakeMs = 10_000;

/**
 * Creates the server of a listener, and counts its requests and responses in the node's memory
 * budgets.
 */
export function createFastify(
  tls: SecureContextOptions | undefined,
  {
    trustedProxies = [],
    idleMs = limits.connectionIdleMs,
    httpKeepAliveMs = 72_000,
    router,
    now,
  }: AppOptions,
  payerOf: PayerOf,
): FastifyInstance {
  const pipelined = new PipelinedRequests(router.memory, datedResponses(now));
  const { ServerResponse } = pipelined;
  const server = {
    headersTimeout: handshakeMs,
    connectionsCheckingInterval: 2_000,
    ServerResponse,
  } as ServerOptions;
  const app: FastifyInstance = Fastify({
    // Fastify would log every request. The error handler logs the failures.
    logger: false,
    genReqId: ({ headers }) => requestIdOf(headers['x-request-id']),
    requestIdHeader: false,
    trustProxy: trustedProxies.length > 0 && [...trustedProxies],
    bodyLimit: limits.bodyBytesMax,
    // Limits only the upload of a request, not the time until its response.
    requestTimeout: 30_000,
    connectionTimeout: idleMs,
    keepAliveTimeout: httpKeepAliveMs,
    maxRequestsPerSocket: limits.requestsPerConnectionMax,
    // The cast keeps one app type for both: an HTTPS server has the interface of an HTTP server.
    ...(tls === undefined
      ? { http: server }
      : ({ https: { ...server, ...tls, handshakeTimeout: handshakeMs } } as object)),
    routerOptions: { maxParamLength: paramLengthMax },
    return503OnClosing: false,
    // A node that is short of CPU must not fail its start.
    pluginTimeout: 0,
    frameworkErrors: (_error, request, reply) => {
      reply.header('x-request-id', request.id);
      sendFailure(reply, { code: 'invalid_request', detail: 'The path cannot be decoded.' });
    },
    clientErrorHandler: respondToBrokenRequest,
    schemaController: {
      // Without a serializer of its own, Fastify would load one that is never used.
      compilersFactory: {
        buildValidator: buildExactValidator,
        buildSerializer: () => () => JSON.stringify,
      },
    },
  });
  app.server.maxConnections = limits.connectionsMax;
  pipelined.serializeReads(app, payerOf);
  ignoreContentTypeParameters(app);
  limitUploads(app, router.memory.uploads, payerOf);
  limitResponses(app, router.memory.answers, payerOf);
  return app;
}

const routes = [
  userRoutes,
  grantAndTokenRoutes,
  queueRoutes,
  jobRoutes,
  topicRoutes,
  definitionRoutes,
  updatePreviewRoutes,
  subscriptionRoutes,
  groupRoutes,
  searchMatchRoutes,
  chartRoutes,
  messageRoutes,
  feedRoutes,
  mqttClientRoutes,
  clusterRoutes,
  diagnosisRoutes,
  monitoringRoutes,
].flat();

/**
 * Builds the HTTP application without opening a socket. Its handlers only convert between JSON and
 * router calls.
 */
export function buildApp(options: AppOptions, tls?: SecureContextOptions): FastifyInstance {
  const {
    router,
    auth,
    log,
    version,
    metrics,
    now = Date.now,
    earliest = now,
    steady = now,
  } = options;
  const app = createFastify(tls, options, ({ identity }) => identity?.user ?? '');
  const waiting = new LongPolls({
    auth,
    now,
    earliest,
    budget: router.memory.connections,
    contact: router.contact,
  });
  const clock = { now, earliest, steady };
  const streams = new EventStreamRegistry(clock);
  const edge: RouteContext = {
    router,
    auth,
    log,
    metrics,
    clock,
    waiting,
    streams,
    viewers: new FeedViewerLimiter(waiting),
    programs: new ClientProgramCounter(),
  };
  allowOrigins(app, options.allowedOrigins);
  showIdentity(app, options);
  handleErrors(app, log, metrics, (request, code) =>
    recordFailure(edge, failedCallOf(request), code),
  );
  measureRequests(app, metrics);
  addAuditLog(app, log);
  app.setSerializerCompiler(() => JSON.stringify);
  parseJsonBodies(app);
  staggerReads(app);
  const sockets = new SocketRegistry(app, edge, options.idleMs ?? limits.connectionIdleMs);
  addLifecycleHooks(app, waiting, () => sockets.each('close'));
  app.decorateRequest('identity', null);
  describeApi(app, version);
  const refuseOthers = refuseOtherMethods(app);
  // Routes are added in plugins, because those load after the OpenAPI generator. Each plugin has
  // its own body parser.
  app.register(async (scope) => {
    keepPayloadText(scope);
    acceptPackedBatches(scope, edge.router);
    for (const route of sendRoutes) {
      addRoute(scope, edge, sockets.offerAt(route));
    }
  });
  app.register(async (scope) => {
    keepOnePayloadText(scope);
    for (const route of scheduleRoutes) {
      addRoute(scope, edge, route);
    }
  });
  app.register(async (scope) => {
    for (const route of routes) {
      addRoute(scope, edge, sockets.offerAt(route));
    }
    sockets.addRoute(scope);
    addReferencePages(scope);

    // In one tick, all this work would hold up a small node's heartbeats for seconds.
    await nextTurn();
    refuseOthers(scope);
    await nextTurn();
  });
  return app;
}

const allMethods: readonly HTTPMethods[] = [
  'DELETE',
  'GET',
  'HEAD',
  'OPTIONS',
  'PATCH',
  'POST',
  'PUT',
];

/**
 * Responds to unsupported methods with 405 and an `Allow` header. Call it before the first route,
 * and call its result after the last one. These routes are left out of the OpenAPI document.
 */
function refuseOtherMethods(app: FastifyInstance): (app: FastifyInstance) => void {
  const methodsOf = new Map<string, Set<string>>();
  app.addHook('onRoute', ({ path, method }) => {
    const methods = methodsOf.getOrInsert(path, new Set());
    for (const one of [method].flat()) {
      methods.add(one);
    }
  });
  return (late) => {
    for (const [url, methods] of [...methodsOf]) {
      const allow = [...methods].sort().join(', ');
      const refuse = (_request: FastifyRequest, reply: FastifyReply) =>
        sendFailure(reply.header('allow', allow), { code: 'method_not_allowed' });
      late.route({
        url,
        method: allMethods.filter((method) => !methods.has(method)),
        schema: { hide: true },
        // Refuse before the body is read.
        onRequest: async (request, reply) => refuse(request, reply),
        handler: refuse,
      });
    }
  };
}

/** Names the broker in every response, so that a client notices when an address leads elsewhere. */
function showIdentity(app: FastifyInstance, { brokerIdentity }: AppOptions): void {
  if (brokerIdentity === undefined) {
    return;
  }
  app.addHook('onRequest', (_request, reply, done) => {
    reply.header(identityHeader, identityText(brokerIdentity()));
    done();
  });
}
