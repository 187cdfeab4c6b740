import * as schemas from '../../../../proto/http/mqtt-clients.ts';
import type { ClientView } from '../../../router/mqtt/client-types.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListJson, toListQuery } from '../list-query.ts';

const route = routeDefiner('clients');
const ofOne = {
  permission: 'an admin, or the user of the client; not with a service token',
  params: schemas.ClientParams,
  errors: ['client_not_found'],
} as const;

const toJson = (view: ClientView) => ({
  ...withInstants(view),
  problems: view.problems.map(withInstants),
});

/** The REST routes that show and manage the MQTT clients of all nodes. */
export const mqttClientRoutes = [
  route('GET /v1/clients', 'listClients', {
    summary: 'List the MQTT clients that are connected or have a session',
    permission:
      'any signed-in user for their own clients, an admin for all; not with a service token',
    querystring: schemas.ListClientsQuery,
    responses: { 200: { description: 'A page', schema: schemas.MqttClientPage } },
    errors: ['invalid_cursor'],
    async handle(
      { router },
      { identity, query: { client, connected, search, receives, ...query } },
    ) {
      const filters = { client, connected, search, receives };
      const page = await router.clients.list(identity, {
        ...toListQuery(query, identity),
        ...filters,
      });
      return { ...toListJson('clients', page, toJson), downNodes: page.downNodes };
    },
  }),

  route('GET /v1/clients/:username/:client', 'getClient', {
    ...ofOne,
    summary: 'An MQTT client: connection, filters, counts, and why it gets no messages',
    description:
      'Unlike in a list, `why` also compares the filters with the latest messages of their topics.',
    responses: { 200: { description: 'The client', schema: schemas.MqttClient } },
    handle: async ({ router }, { identity, params }) =>
      toJson(await router.clients.get(identity, params.username, params.client)),
  }),

  route('POST /v1/clients/:username/:client/disconnect', 'disconnectClient', {
    ...ofOne,
    summary: 'Close the connection of an MQTT client',
    description:
      'Its will is published, and a persistent session stays. The client may connect again.',
    responses: {
      200: { description: 'Whether it was connected', schema: schemas.DisconnectResult },
    },
    handle: async ({ router }, { identity, params }) => ({
      disconnected: await router.clients.disconnect(identity, params.username, params.client),
    }),
  }),

  route('DELETE /v1/clients/:username/:client', 'deleteClient', {
    ...ofOne,
    summary:
      'Disconnect an MQTT client, and delete its session with its filters and waiting messages',
    responses: { 204: { description: 'Deleted' } },
    handle: ({ router }, { identity, params }) =>
      router.clients.remove(identity, params.username, params.client),
  }),
];
