import type { Static } from 'typebox';
import {
  CreateQueue,
  DeleteQueueQuery,
  ListQueuesQuery,
  Queue,
  QueueOptionsPatch,
  QueuePage,
} from '../../../../proto/http/queues.ts';
import type { Identity } from '../../../auth/auth.ts';
import type { ListQueues } from '../../../router/router.ts';
import { brokerErrors, describeRoute, GroupParams, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { toListGroups, toListPlace } from '../list-query.ts';
import { identityOf } from '../request-hooks.ts';

function toListQueues(query: Static<typeof ListQueuesQuery>, identity: Identity): ListQueues {
  const { sort = 'name', order = sort === 'name' ? 'asc' : 'desc' } = query;
  return { ...toListGroups(query, identity), sort, order };
}

const createQueueSchema = describeRoute('queues', {
  operationId: 'createQueue',
  summary: 'Create a queue',
  permission: 'any signed-in user, who becomes its owner',
  body: CreateQueue,
  answers: { 201: { description: 'Created', schema: Queue } },
  errors: ['invalid_name', 'invalid_options', 'queue_exists', 'limit_reached', ...writeErrors],
});

const listQueuesSchema = describeRoute('queues', {
  operationId: 'listQueues',
  summary: 'List queues',
  description: 'The default order is by name, ascending. Other sort keys default to descending.',
  querystring: ListQueuesQuery,
  answers: { 200: { description: 'A page', schema: QueuePage } },
  errors: ['invalid_cursor', ...brokerErrors],
});

const getQueueSchema = describeRoute('queues', {
  operationId: 'getQueue',
  summary: 'A queue: options, counts, rates',
  params: GroupParams,
  answers: { 200: { description: 'The queue', schema: Queue } },
  errors: ['invalid_name', 'queue_not_found', ...brokerErrors],
});

const updateQueueSchema = describeRoute('queues', {
  operationId: 'updateQueue',
  summary: 'Change options of a queue',
  permission: 'the owner of the queue or an admin',
  params: GroupParams,
  body: QueueOptionsPatch,
  answers: { 200: { description: 'The updated queue', schema: Queue } },
  errors: ['invalid_name', 'invalid_options', 'queue_not_found', ...writeErrors],
});

const deleteQueueSchema = describeRoute('queues', {
  operationId: 'deleteQueue',
  summary: 'Delete a queue',
  description: 'Its messages are dropped. With `ifEmpty=true`, a queue that has messages is not deleted.',
  permission: 'the owner of the queue or an admin',
  params: GroupParams,
  querystring: DeleteQueueQuery,
  answers: { 204: { description: 'Deleted' } },
  errors: ['invalid_name', 'queue_not_found', 'queue_not_empty', ...writeErrors],
});

/** Adds the routes that create, list, change and delete queues. `group.ts` has the routes for their messages. */
export function queueRoutes(app: HttpApp, { router }: HttpEdge): void {
  app.post('/v1/queues', { schema: createQueueSchema }, async (request, reply) => {
    const { name, ...options } = request.body;
    return reply.code(201).send(withInstants(await router.createQueue(identityOf(request), name, options)));
  });

  app.get('/v1/queues', { schema: listQueuesSchema }, async (request): Promise<QueuePage> => {
    const identity = identityOf(request);
    const { items, ...page } = await router.listQueues(identity, toListQueues(request.query, identity));
    return { queues: items.map(withInstants), ...toListPlace(page) };
  });

  app.get('/v1/queues/:name', { schema: getQueueSchema }, async (request) =>
    withInstants(await router.getQueue(identityOf(request), request.params.name)),
  );

  app.patch('/v1/queues/:name', { schema: updateQueueSchema }, async (request) =>
    withInstants(await router.updateQueue(identityOf(request), request.params.name, request.body)),
  );

  app.delete('/v1/queues/:name', { schema: deleteQueueSchema }, async (request, reply) => {
    const ifEmpty = request.query.ifEmpty ?? false;
    await router.deleteQueue(identityOf(request), request.params.name, { ifEmpty });
    return reply.code(204).send();
  });
}
