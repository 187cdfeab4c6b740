import type { FastifyInstance } from 'fastify';
import { identityHeader } from '../../../proto/http/broker-identity-header.ts';

const preflightHeaders = {
  'access-control-allow-methods': 'GET, POST, PUT, PATCH, DELETE',
  'access-control-allow-headers':
    'authorization, content-type, idempotency-key, last-event-id, x-request-id, traceparent, tracestate, baggage',
  // Two hours, the most that Chromium accepts.
  'access-control-max-age': '7200',
};

/**
 * Lets the pages of these origins call the REST API (CORS). Call it before other hooks are added,
 * so that a page can read their errors too. Cookies are not allowed, because every call carries its
 * own token.
 */
export function allowOrigins(app: FastifyInstance, origins: readonly string[] = []): void {
  if (origins.length === 0) {
    return;
  }
  app.addHook('onRequest', ({ url, method, headers }, reply, done) => {
    if (!url.startsWith('/v1/') && url !== '/readyz') {
      return done();
    }
    reply.header('vary', 'origin');
    if (headers.origin === undefined || !origins.includes(headers.origin)) {
      return done();
    }
    reply.header('access-control-allow-origin', headers.origin);
    if (method === 'OPTIONS' && headers['access-control-request-method'] !== undefined) {
      reply.code(204).headers(preflightHeaders).send();
      return;
    }
    reply.header(
      'access-control-expose-headers',
      `date, retry-after, x-request-id, ${identityHeader}`,
    );
    done();
  });
}
