import { History, HistoryQuery } from '../../../../proto/http/chart-history.ts';
import { routeDefiner } from '../define-route.ts';

const facts = {
  querystring: HistoryQuery,
  responses: { 200: { description: 'A value for each step, oldest first', schema: History } },
};

/** The routes for the chart data of queues, subscriptions, topics and the whole broker. */
export const chartRoutes = [
  ...(['queue', 'subscription', 'topic'] as const).map((kind) =>
    routeDefiner(`${kind}s`)(`GET /v1/${kind}s/:name/history`, `${kind}History`, {
      ...facts,
      summary: `The chart data of a ${kind}`,
      handle: ({ router }, { identity, query, params: { name } }) =>
        router.overview.history(identity, query, { kind, name }),
    }),
  ),
  routeDefiner('cluster')('GET /v1/history', 'history', {
    ...facts,
    summary: 'The chart data of the whole broker',
    description: 'The sums cover what you may see. A message to a topic counts once in `in`.',
    handle: ({ router }, { identity, query }) => router.overview.history(identity, query),
  }),
];
