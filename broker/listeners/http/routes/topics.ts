import { ExplainQuery, RouteExplanation } from '../../../../proto/http/explain-route.ts';
import { PurgeResult } from '../../../../proto/http/queues.ts';
import * as schemas from '../../../../proto/http/topics.ts';
import { limits } from '../../../../proto/limits.ts';
import { parseTime } from '../../../../proto/shared/text/parse-time.ts';
import { filterHint } from '../../../../proto/shared/text/topics/topic-relative-filter.ts';
import { invalidField } from '../../../router/input-checks.ts';
import type { SearchedPage } from '../../../router/lists/list-types.ts';
import type { ReadTopic } from '../../../router/topics/topic-types.ts';
import { topicMessagesJson } from '../bodies/message-json.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { messageLimit, toListJson, toListQuery } from '../list-query.ts';
import { readWithinBudget, responseBytesMax } from '../reserve-response-memory.ts';

const route = routeDefiner('topics');
const owner = 'the owner of the topic or an admin';

/** The REST routes that manage topics and read their messages. */
export const topicRoutes = [
  route('POST /v1/topics', 'createTopic', {
    summary: 'Create a topic',
    description:
      'If MQTT clients have created the topic automatically, its first user or an admin adopts it with its messages. Only an admin creates `@mqtt`. On a closed broker, other users need a grant with the `admin` permission on the name.',
    permission: 'any signed-in user, who becomes its owner',
    body: schemas.CreateTopic,
    responses: { 201: { description: 'Created', schema: schemas.Topic } },
    errors: ['invalid_name', 'topic_exists', 'limit_reached', 'quota_exceeded'],
    handle: async ({ router }, { identity, body: { name, ...options } }) =>
      withInstants(await router.topics.create(identity, name, options)),
  }),

  route('GET /v1/topics', 'listTopics', {
    summary: 'List topics',
    querystring: schemas.ListNamesQuery,
    responses: { 200: { description: 'A page', schema: schemas.TopicPage } },
    errors: ['invalid_search', 'invalid_cursor'],
    handle: async ({ router }, { identity, query }) =>
      toListJson('topics', await router.topics.list(identity, toListQuery(query, identity))),
  }),

  route('GET /v1/topics/:name', 'getTopic', {
    summary: 'A topic: options, partitions, rate',
    responses: { 200: { description: 'The topic', schema: schemas.Topic } },
    handle: async ({ router }, { identity, params }) =>
      withInstants(await router.topics.get(identity, params.name)),
  }),

  route('PATCH /v1/topics/:name', 'updateTopic', {
    summary: 'Change options of a topic',
    permission: owner,
    body: schemas.TopicOptionsPatch,
    responses: { 200: { description: 'The updated topic', schema: schemas.Topic } },
    handle: async ({ router }, { identity, params, body }) =>
      withInstants(await router.topics.update(identity, params.name, body)),
  }),

  route('DELETE /v1/topics/:name', 'deleteTopic', {
    summary: 'Delete a topic and its messages',
    description:
      "Refused while the filter of a subscription names this topic, unless `withSubscriptions` is true. Only the logged-in owner or an admin may delete other users' subscriptions that way: no token and no grant allows it. A subscription whose owner may no longer read the topic is always deleted with it. Subscriptions whose filter begins with a wildcard stay, and keep their messages.",
    permission: owner,
    querystring: schemas.DeleteTopicQuery,
    responses: { 204: { description: 'Deleted' } },
    errors: ['topic_in_use'],
    handle: ({ router }, { identity, params, query }) =>
      router.topics.delete(identity, params.name, query),
  }),

  route('GET /v1/topics/:name/deletion', 'previewTopicDeletion', {
    summary: 'Count the subscriptions that would be deleted with a topic',
    description: 'Nothing is deleted.',
    permission: owner,
    responses: { 200: { description: 'The preview', schema: schemas.TopicDeletion } },
    handle: ({ router }, { identity, params }) =>
      router.topics.previewDeletion(identity, params.name),
  }),

  route('POST /v1/topics/:name/purge', 'purgeTopic', {
    summary: 'Drop all messages of a topic, including the retained ones',
    description:
      'The messages can no longer be read from the topic or replayed to a subscription. Subscriptions keep the messages that they have. If a subscription is being filled or moved, the purge waits for it.',
    permission: owner,
    responses: { 200: { description: 'The number of dropped messages', schema: PurgeResult } },
    handle: ({ router }, { identity, params }) => router.topics.purge(identity, params.name),
  }),

  route('GET /v1/topics/:name/messages', 'readTopic', {
    summary: 'Read the messages of a topic',
    description: `Reads in order within each partition, or newest first with \`order=newest\`. Nothing is consumed. A page has at most ${limits.browsePayloadsMax} messages. Continue while there is a cursor, even after an empty page.`,
    querystring: schemas.ReadTopicQuery,
    responses: { 200: { description: 'A page', schema: schemas.TopicMessages } },
    errors: ['invalid_filter', 'invalid_search', 'invalid_cursor'],
    handle: (edge, { identity, params, query }, reply) =>
      readWithinBudget({ edge, identity, reply }, responseBytesMax.page, async (signal) => {
        const page = await edge.router.topics.read(
          identity,
          params.name,
          toReadTopic(query),
          signal,
        );
        return topicMessagesJson(withHint(page, params.name, query.filter), query.payloadText);
      }),
  }),

  route('GET /v1/retained', 'readRetained', {
    summary: 'Read the retained message of each address that matches a filter',
    description: `Sorted by address within each topic and partition. A page has at most ${limits.browsePayloadsMax} messages. Continue while there is a cursor, even after an empty page.`,
    querystring: schemas.RetainedQuery,
    responses: { 200: { description: 'A page', schema: schemas.TopicMessages } },
    errors: ['invalid_filter', 'invalid_cursor', 'topic_not_found'],
    handle: (edge, { identity, query: { payloadText, ...query } }, reply) =>
      readWithinBudget({ edge, identity, reply }, responseBytesMax.page, async () => {
        const page = await edge.router.topics.latest(identity, {
          ...query,
          limit: messageLimit(query.limit),
        });
        return topicMessagesJson(
          withHint({ ...page, looked: undefined }, 'TOPIC', query.filter),
          payloadText,
        );
      }),
  }),

  route('GET /v1/addresses', 'listAddresses', {
    summary: 'List the addresses of all topics as a tree, with their latest messages',
    description:
      'Only addresses that the caller may read. While `incomplete` is `reading`, a later call finds more.',
    querystring: schemas.AddressesQuery,
    responses: {
      200: { description: 'A page of the rows of the tree', schema: schemas.AddressPage },
    },
    errors: ['invalid_cursor', 'topic_not_found'],
    handle: ({ router }, { identity, query }) => router.topics.addresses(identity, query),
  }),

  route('GET /v1/route', 'explainRoute', {
    summary:
      'Explain which subscribers would get a message to an address, and why others would not',
    description:
      'Nothing is published. Subscriptions and MQTT clients that the caller may not see are only counted.',
    querystring: ExplainQuery,
    responses: { 200: { description: 'The explanation', schema: RouteExplanation } },
    errors: ['invalid_address'],
    handle: ({ router }, { identity, query }) => router.explainRoute(identity, query),
  }),
];

function toReadTopic({
  from,
  order = 'oldest',
  filter,
  payloadText: _,
  ...rest
}: schemas.ReadTopicQuery): ReadTopic {
  if (order === 'newest' && (from ?? rest.search ?? rest.cursor) !== undefined) {
    throw invalidField(
      '/query/order',
      'cannot be newest together with from, search or cursor: leave those out',
    );
  }
  return { ...rest, order, from: toStart(from ?? '0'), filter, limit: messageLimit(rest.limit) };
}

function toStart(from: string): ReadTopic['from'] {
  if (/^\d{1,15}$/.test(from)) {
    return { offset: Number(from) };
  }
  const time = parseTime(from);
  if (Number.isNaN(time)) {
    throw invalidField(
      '/query/from',
      'is neither an offset nor a valid time: write one like 2030-01-31T12:00:00Z',
    );
  }
  return { time };
}

/** Adds advice about the filter to a last page that is empty. */
function withHint<Item>(page: SearchedPage<Item>, topic: string, filter: string | undefined) {
  const isEmpty = page.items.length === 0 && page.cursor === undefined;
  return isEmpty ? { ...page, hint: filterHint(topic, filter) } : page;
}
