import * as schemas from '../../../../proto/http/queues.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListJson, toListQuery } from '../list-query.ts';
import { announceProcess } from './groups.ts';

const route = routeDefiner('queues');

/** The REST routes that create, list, change and delete queues. */
export const queueRoutes = [
  route('POST /v1/queues', 'createQueue', {
    summary: 'Create a queue',
    permission: 'any signed-in user, who becomes its owner',
    body: schemas.CreateQueue,
    responses: { 201: { description: 'Created', schema: schemas.Queue } },
    errors: [
      'invalid_name',
      'invalid_options',
      'forbidden_address',
      'queue_exists',
      'limit_reached',
      'quota_exceeded',
    ],
    handle: async ({ router }, { identity, body: { name, ...options } }) =>
      withInstants(await router.createQueue(identity, name, options)),
  }),

  route('GET /v1/queues', 'listQueues', {
    summary: 'List queues',
    description: 'The default order is by name, ascending. Other sort keys default to descending.',
    querystring: schemas.ListQueuesQuery,
    responses: { 200: { description: 'A page', schema: schemas.QueuePage } },
    errors: ['invalid_search', 'invalid_cursor'],
    handle: async ({ router }, { identity, query }) => {
      const { sort = 'name', order = sort === 'name' ? 'asc' : 'desc' } = query;
      return toListJson(
        'queues',
        await router.listQueues(identity, { ...toListQuery(query, identity), sort, order }),
      );
    },
  }),

  route('GET /v1/queues/:name', 'getQueue', {
    summary: 'A queue: options, counts, rates',
    responses: { 200: { description: 'The queue', schema: schemas.Queue } },
    handle: async ({ router }, { identity, params }, reply) => {
      announceProcess(reply);
      return withInstants(await router.getQueue(identity, params.name));
    },
  }),

  route('PATCH /v1/queues/:name', 'updateQueue', {
    summary: 'Change options of a queue',
    permission: 'the owner of the queue or an admin',
    body: schemas.QueueOptionsPatch,
    responses: { 200: { description: 'The updated queue', schema: schemas.Queue } },
    errors: ['invalid_options', 'forbidden_address', 'limit_reached', 'quota_exceeded'],
    handle: async ({ router }, { identity, params, body }) =>
      withInstants(await router.updateQueue(identity, params.name, body)),
  }),

  route('DELETE /v1/queues/:name', 'deleteQueue', {
    summary: 'Delete a queue',
    description:
      'Its messages are dropped. With `ifEmpty=true`, a queue that has messages is not deleted.',
    permission: 'the owner of the queue or an admin',
    querystring: schemas.DeleteQueueQuery,
    responses: { 204: { description: 'Deleted' } },
    errors: ['queue_not_empty'],
    handle: ({ router }, { identity, params, query: { ifEmpty = false } }) =>
      router.deleteQueue(identity, params.name, { ifEmpty }),
  }),
];
