import { Type } from 'typebox';
import { Health } from '../../../../proto/http/cluster.ts';
import { clusterPaths } from '../../../../proto/http/paths.ts';
import { Stats, StatsQuery } from '../../../../proto/http/queues.ts';
import { exact, ListQuery } from '../../../../proto/http/shared.ts';
import { limits } from '../../../../proto/limits.ts';
import { invalidField } from '../../../router/input-checks.ts';
import type { StatsQuery as RouterStatsQuery } from '../../../router/router.ts';
import { brokerErrors, describeRoute } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { toInstant, withInstants } from '../instant.ts';
import { checkMatch } from '../list-query.ts';
import { authenticateIfGiven, identityOf } from '../request-hooks.ts';

const open = { permission: 'anyone', needsToken: false, errors: [] } as const;

const healthzSchema = describeRoute('operations', {
  ...open,
  operationId: 'healthz',
  summary: 'Check that the process is alive',
  answers: { 200: { description: 'The check passed', schema: Health } },
});

const readyzSchema = describeRoute('operations', {
  ...open,
  operationId: 'readyz',
  summary: 'Check that the node is ready',
  answers: {
    200: { description: 'The check passed', schema: Health },
    503: { description: 'Not ready; `reason` says why', schema: Health },
  },
});

/** Adds the health checks for supervisors and load balancers. They also answer during shutdown. */
export function healthRoutes(app: HttpApp, { router, waiting }: HttpEdge): void {
  app.get('/healthz', { schema: healthzSchema }, () => ({ status: 'ok' as const }));

  app.get('/readyz', { schema: readyzSchema }, (_request, reply) => {
    const reason = waiting.ended ? 'the node is shutting down' : router.notReadyReason();
    const warning = router.warning();
    if (reason === undefined) return reply.send({ status: 'ok', warning });
    return reply.code(503).send({ status: 'unavailable', reason });
  });
}

const metricsSchema = describeRoute('operations', {
  operationId: 'metrics',
  summary: 'Metrics of the node and its queues, for Prometheus',
  description:
    'A queue or subscription has its own metrics if it is among the busiest, or has waiting messages and no consumers. `match` adds others by name.',
  permission: 'anyone; private queues appear by name only for a token that may see them',
  needsToken: 'optional',
  querystring: exact({ match: ListQuery.match }),
  errors: [],
  answers: {
    200: {
      description: 'The Prometheus text format; docs/metrics.md lists all metrics',
      schema: Type.String({ examples: ['chasqui_ready 1\nchasqui_messages_accepted_total 1240\n'] }),
      contentType: 'text/plain',
    },
  },
});

export function metricsRoute(app: HttpApp, { metrics, auth }: HttpEdge): void {
  const checkToken = authenticateIfGiven(auth);
  const onRequest: typeof checkToken = async function (request, reply) {
    // A monitor may send a password that is meant for a proxy.
    if (/^bearer /i.test(request.headers.authorization ?? '')) await checkToken.call(this, request, reply);
  };
  app.get(clusterPaths.metrics, { schema: metricsSchema, onRequest }, async ({ identity, query: { match } }, reply) => {
    checkMatch(match);
    const { contentType, text } = await metrics.page({ caller: identity ?? undefined, match });
    return reply.header('content-type', contentType).send(text);
  });
}

function toStatsQuery(query: StatsQuery): RouterStatsQuery {
  const { names = [], cursor, limit = limits.pageLimitDefault, waitMs = 0 } = query;
  const scope = query.scope ?? (names.length === 0 ? 'top' : 'names');
  if (scope === 'top' && names.length > 0) {
    throw invalidField('/query/names', 'does not go with scope=top');
  }
  return { scope, names, limit, cursor, waitMs };
}

const statsSchema = describeRoute('cluster', {
  operationId: 'stats',
  summary: 'Poll queue depths and rates',
  description:
    'The deepest queues, or those that `names` lists. With the `cursor` of the last answer the call waits up to `waitMs` until something changed. Unknown names are left out.',
  querystring: StatsQuery,
  answers: { 200: { description: 'The current statistics', schema: Stats } },
  errors: ['invalid_name', 'invalid_cursor', ...brokerErrors],
});

export function statsRoutes(app: HttpApp, { router, waiting, programs }: HttpEdge): void {
  app.get('/v1/stats', { schema: statsSchema }, async (request, reply): Promise<Stats> => {
    const identity = identityOf(request);
    const query = toStatsQuery(request.query);
    using call = waiting.begin(reply, identity, query.waitMs);
    const { cursor, at, node, queues } = await router.stats(identity, query, call.signal);
    const shown = { ...node, programs: programs.countOthers(request) };
    return { cursor, at: toInstant(at), node: shown, queues: queues.map(withInstants) };
  });
}
