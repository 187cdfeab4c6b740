import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { Counter, component, exact, oneOf, optionalInteger } from './shared.ts';
import { incidentFields } from './why.ts';

/** `GET /v1/queues/{name}/incidents` */
export const IncidentList = component('IncidentList', {
  incidents: Type.Array(exact(incidentFields), {
    description: 'The newest first. Those without `until` are ongoing',
  }),
});

/** `GET /v1/incidents` */
export const BrokerIncidentsQuery = exact({
  limit: optionalInteger({
    minimum: 1,
    maximum: limits.pageLimitMax,
    description: `The maximum number of incidents to list. Default ${limits.incidentsListed}`,
  }),
});
export type BrokerIncidentsQuery = Static<typeof BrokerIncidentsQuery>;

const group = exact({ kind: oneOf(['queue', 'subscription']), name: Type.String() });

export const BrokerIncidents = component('BrokerIncidents', {
  incidents: Type.Array(exact({ group, ...incidentFields }), {
    description: 'The newest first. Those without `until` are ongoing',
  }),
  total: { ...Counter, description: 'All incidents that you may see, listed or not' },
  missingPartitions: {
    ...Counter,
    description: 'The partitions that did not respond. Their incidents are not counted',
  },
});
