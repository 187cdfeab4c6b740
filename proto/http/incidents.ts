import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { Counter, component, exactObject, oneOf, optionalInteger } from './common-schemas.ts';
import { incidentFields } from './group-diagnosis.ts';

/** `GET /v1/queues/{name}/incidents` */
export const IncidentList = component('IncidentList', {
  incidents: Type.Array(exactObject(incidentFields), {
    description: 'The newest first. Those without `until` are ongoing',
  }),
});

/** `GET /v1/incidents` */
export const BrokerIncidentsQuery = exactObject({
  limit: optionalInteger({
    minimum: 1,
    maximum: limits.pageLimitMax,
    description: `The maximum number of incidents to list. Default ${limits.incidentsListed}`,
  }),
});
export type BrokerIncidentsQuery = Static<typeof BrokerIncidentsQuery>;

const group = exactObject({ kind: oneOf(['queue', 'subscription']), name: Type.String() });

export const BrokerIncidents = component('BrokerIncidents', {
  incidents: Type.Array(exactObject({ group, ...incidentFields }), {
    description: 'The newest first. Those without `until` are ongoing',
  }),
  total: { ...Counter, description: 'All incidents that you may see, listed or not' },
  missingPartitions: {
    ...Counter,
    description: 'The partitions that did not respond. Their incidents are not counted',
  },
});
