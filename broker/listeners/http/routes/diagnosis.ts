import { BrokerCauses, BrokerCausesQuery } from '../../../../proto/http/broker-causes.ts';
import { BrokerIncidents, BrokerIncidentsQuery } from '../../../../proto/http/incidents.ts';
import { routeDefiner } from '../define-route.ts';
import { disconnectSignalOf } from '../disconnect-signal.ts';

const route = routeDefiner('cluster');

export const diagnosisRoutes = [
  route('GET /v1/why', 'brokerCauses', {
    summary: 'List the causes of all problems',
    description:
      'The worst cause comes first, with its totals and the queues and subscriptions that it affects most. The response covers what you may see, and names the errors only of messages that you may read. It also works while nodes are down.',
    querystring: BrokerCausesQuery,
    responses: {
      200: {
        description: 'The causes. The list is empty if nothing is wrong',
        schema: BrokerCauses,
      },
    },
    handle: ({ router }, { identity, query }, reply) =>
      router.causes(identity, query, disconnectSignalOf(reply)),
  }),

  route('GET /v1/incidents', 'brokerIncidents', {
    summary: 'List incidents: periods in which queues and subscriptions were late or failed',
    description:
      'The response covers what you may see, and has values and errors only of messages that you may read. It also works while nodes are down.',
    querystring: BrokerIncidentsQuery,
    responses: { 200: { description: 'The incidents', schema: BrokerIncidents } },
    handle: ({ router }, { identity, query }, reply) =>
      router.overview.brokerIncidents(identity, query, disconnectSignalOf(reply)),
  }),
];
