import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { Health } from '../../../../proto/http/cluster.ts';
import { exactObject, ListQuery } from '../../../../proto/http/common-schemas.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { routeDefiner } from '../define-route.ts';
import { hideAddresses } from '../hide-addresses.ts';
import { checkMatch } from '../list-query.ts';

const route = routeDefiner('operations');
const open = { permission: 'anyone', token: 'none' } as const;
const OpenApi = Type.Record(Type.String(), Type.Unknown(), { examples: [{ openapi: '3.1.0' }] });
/** The serialised OpenAPI document of each listener. It is large, and anyone may ask for it. */
const documents = new WeakMap<FastifyInstance, Buffer>();

/** The HTTP routes for supervisors, load balancers and tools. They also respond during shutdown. */
export const monitoringRoutes = [
  route('GET /healthz', 'healthz', {
    ...open,
    summary: 'Check that the process is alive',
    responses: { 200: { description: 'The check passed', schema: Health } },
    handle: () => ({ status: 'ok' }),
  }),

  route('GET /readyz', 'readyz', {
    ...open,
    summary: 'Check that the node is ready',
    responses: {
      200: { description: 'The check passed', schema: Health },
      503: { description: 'Not ready; `reason` says why, without addresses', schema: Health },
    },
    handle: ({ router, waiting }, _request, reply) => {
      const reason = waiting.ended ? 'the node is shutting down' : router.notReadyReason();
      if (reason === undefined) {
        return { status: 'ok', warning: router.warning() };
      }
      reply.code(503);
      return { status: 'unavailable', reason: hideAddresses(reason) };
    },
  }),

  route('GET /metrics', 'metrics', {
    summary: 'Metrics of the node and its queues, for Prometheus',
    description:
      'A queue or subscription has its own metrics if it is among the busiest, or has waiting messages and no consumers. `match` adds others by name.',
    permission:
      'anyone for the sums; a token for the other metrics, and for the names that it may see',
    // Prometheus may send a password that is meant for a proxy.
    token: 'ifBearer',
    querystring: exactObject({ match: ListQuery.match }),
    responses: {
      200: {
        description: 'The Prometheus text format; docs/codes.md#metrics lists all metrics',
        schema: Type.String({
          examples: ['chasqui_ready 1\nchasqui_messages_accepted_total 1240\n'],
        }),
        contentType: 'text/plain',
      },
    },
    handle: async ({ metrics }, { identity, query: { match } }, reply) => {
      checkMatch(match);
      if (match !== undefined && identity === null) {
        throw new BrokerError('unauthenticated', {
          detail: 'The parameter match needs a token. See docs/production.md#alerts.',
        });
      }
      const { contentType, text } = await metrics.page({ caller: identity ?? undefined, match });
      reply.type(contentType);
      return text;
    },
  }),

  route('GET /openapi.json', 'openapi', {
    summary: 'This document',
    permission: 'anyone',
    token: 'none',
    responses: { 200: { description: 'OpenAPI 3.1', schema: OpenApi } },
    handle: (_edge, { server }) => {
      return documents.getOrInsertComputed(server, () =>
        Buffer.from(JSON.stringify(server.swagger())),
      );
    },
  }),
];
