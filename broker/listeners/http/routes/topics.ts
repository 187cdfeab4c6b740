import type { Static } from 'typebox';
import { PurgeResult } from '../../../../proto/http/queues.ts';
import {
  CreateTopic,
  ListNamesQuery,
  ReadTopicQuery,
  Topic,
  TopicMessages,
  TopicOptionsPatch,
  TopicPage,
} from '../../../../proto/http/topics.ts';
import { limits } from '../../../../proto/limits.ts';
import { invalidField } from '../../../router/input-checks.ts';
import type { ReadTopic } from '../../../router/router.ts';
import { brokerErrors, describeRoute, GroupParams, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { toListNames, toListPlace } from '../list-query.ts';
import { topicMessagesJson } from '../message-json.ts';
import { identityOf } from '../request-hooks.ts';

const owner = 'the owner of the topic or an admin';
const tag = 'topics';

const schemas = {
  create: describeRoute(tag, {
    operationId: 'createTopic',
    summary: 'Create a topic',
    permission: 'any signed-in user, who becomes its owner',
    body: CreateTopic,
    answers: { 201: { description: 'Created', schema: Topic } },
    errors: ['invalid_name', 'topic_exists', 'limit_reached', ...writeErrors],
  }),
  list: describeRoute(tag, {
    operationId: 'listTopics',
    summary: 'List topics by name',
    querystring: ListNamesQuery,
    answers: { 200: { description: 'A page', schema: TopicPage } },
    errors: ['invalid_cursor', ...brokerErrors],
  }),
  get: describeRoute(tag, {
    operationId: 'getTopic',
    summary: 'A topic: options, partitions, rate',
    params: GroupParams,
    answers: { 200: { description: 'The topic', schema: Topic } },
    errors: ['invalid_name', 'topic_not_found', ...brokerErrors],
  }),
  update: describeRoute(tag, {
    operationId: 'updateTopic',
    summary: 'Change options of a topic',
    permission: owner,
    params: GroupParams,
    body: TopicOptionsPatch,
    answers: { 200: { description: 'The updated topic', schema: Topic } },
    errors: ['invalid_name', 'topic_not_found', ...writeErrors],
  }),
  delete: describeRoute(tag, {
    operationId: 'deleteTopic',
    summary: 'Delete a topic and its messages',
    description:
      'Refused while the filter of a subscription names this topic. Subscriptions whose filter begins with a wildcard keep their messages.',
    permission: owner,
    params: GroupParams,
    answers: { 204: { description: 'Deleted' } },
    errors: ['invalid_name', 'topic_not_found', 'topic_in_use', ...writeErrors],
  }),
  purge: describeRoute(tag, {
    operationId: 'purgeTopic',
    summary: 'Drop all retained messages of a topic',
    description:
      'The messages can no longer be read from the topic or replayed to a subscription. Subscriptions keep the messages that they have. If a subscription is being filled or moved, the purge waits for it.',
    permission: owner,
    params: GroupParams,
    answers: { 200: { description: 'The number of dropped messages', schema: PurgeResult } },
    errors: ['invalid_name', 'topic_not_found', ...writeErrors],
  }),
  read: describeRoute(tag, {
    operationId: 'readTopic',
    summary: 'Read the retained messages of a topic',
    description: `Reads in order within each partition, or newest first with \`order=newest\`. Nothing is consumed. A page has at most ${limits.browsePayloadsMax} messages. Continue while there is a cursor, even after an empty page.`,
    params: GroupParams,
    querystring: ReadTopicQuery,
    answers: { 200: { description: 'A page', schema: TopicMessages } },
    errors: ['invalid_name', 'topic_not_found', 'invalid_filter', 'invalid_search', 'invalid_cursor', ...brokerErrors],
  }),
};

function toReadTopic(query: Static<typeof ReadTopicQuery>): ReadTopic {
  const { from, order = 'oldest', filter, search, limit, cursor } = query;
  if (order === 'newest' && (from ?? search ?? cursor) !== undefined)
    throw invalidField('/query/order', 'newest goes with none of from, search and cursor');
  return {
    order,
    from: from === undefined ? { offset: 0 } : toStart(from),
    filter,
    search,
    limit: Math.min(limit ?? limits.browsePayloadsMax, limits.browsePayloadsMax),
    ...(cursor === undefined ? {} : { cursor }),
  };
}

function toStart(from: string): ReadTopic['from'] {
  if (/^\d{1,15}$/.test(from)) return { offset: Number(from) };
  const time = /^\d{4}-\d\d-\d\dT/.test(from) ? Date.parse(from) : Number.NaN;
  if (Number.isNaN(time)) throw invalidField('/query/from', 'is no offset and no instant');
  return { time };
}

/** Adds the routes that manage and read topics. Publishing is in `send.ts`. */
export function topicRoutes(app: HttpApp, { router }: HttpEdge): void {
  app.post('/v1/topics', { schema: schemas.create }, async (request, reply) => {
    const { name, ...options } = request.body;
    return reply.code(201).send(withInstants(await router.topics.create(identityOf(request), name, options)));
  });

  app.get('/v1/topics', { schema: schemas.list }, async (request) => {
    const identity = identityOf(request);
    const { items, ...page } = await router.topics.list(identity, toListNames(request.query, identity));
    return { topics: items.map(withInstants), ...toListPlace(page) };
  });

  app.get('/v1/topics/:name', { schema: schemas.get }, async (request) =>
    withInstants(await router.topics.get(identityOf(request), request.params.name)),
  );

  app.patch('/v1/topics/:name', { schema: schemas.update }, async (request) =>
    withInstants(await router.topics.update(identityOf(request), request.params.name, request.body)),
  );

  app.delete('/v1/topics/:name', { schema: schemas.delete }, async (request, reply) => {
    await router.topics.delete(identityOf(request), request.params.name);
    return reply.code(204).send();
  });

  app.post('/v1/topics/:name/purge', { schema: schemas.purge }, (request) =>
    router.topics.purge(identityOf(request), request.params.name),
  );

  app.get('/v1/topics/:name/messages', { schema: schemas.read }, async (request, reply) => {
    const page = await router.topics.read(identityOf(request), request.params.name, toReadTopic(request.query));
    return reply.type('application/json').send(topicMessagesJson(page, request.query.payloadText));
  });
}
