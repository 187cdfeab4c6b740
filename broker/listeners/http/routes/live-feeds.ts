import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import {
  FeedHeaders,
  FeedPage,
  FeedQuery,
  FeedTicket,
  FeedTicketRequest,
  LatestMessages,
  LatestQuery,
} from '../../../../proto/http/feeds.ts';
import { limits } from '../../../../proto/limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { parseTime } from '../../../../proto/shared/text/parse-time.ts';
import type { Identity } from '../../../auth/auth-interface.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { FeedOf } from '../../../router/feed/feed-types.ts';
import { invalidField } from '../../../router/input-checks.ts';
import { feedPageJson, latestMessagesJson } from '../bodies/message-json.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { apiExamples } from '../openapi/api-examples.ts';
import type { RouteContext } from '../request-middleware.ts';
import {
  pollWithinBudget,
  readWithinBudget,
  responseBytesMax,
} from '../reserve-response-memory.ts';
import { streamFeed } from '../sse/feed-stream.ts';

const route = routeDefiner('messages');
const keptSeconds = limits.feedKeepMs / 1000;
const watchers = 'a user who may watch the queue, subscription or topic';
const notFound = ['queue_not_found', 'subscription_not_found', 'topic_not_found'] as const;

const Events = Type.String({
  examples: [`id: f1-17\ndata: ${JSON.stringify(apiExamples.FeedPage.messages[0])}\n\n`],
});

/** The routes that watch new messages without consuming them. */
export const feedRoutes = [
  route('GET /v1/feed', 'feed', {
    summary: 'Watch new messages without consuming them',
    permission: watchers,
    description: [
      'Returns the messages that arrive after the first call. Give exactly one of `queue`, `subscription`, `topic` and `filter`. A topic means the filter `<topic>/#`. The first call returns at once. Each response has the `cursor` for the next call, which waits up to `waitMs` for a message (long polling; 20 seconds at most in a cluster). The same cursor gives the same messages again. A `ticket` may replace the token.',
      `Between two calls the node keeps up to ${limits.feedMessagesMax} messages. Older ones are skipped and counted in \`dropped\`. After ${keptSeconds} s without a call the node forgets the feed. The next response then starts a new feed and sets \`gap\`.`,
      'An empty list means that nothing came in time, that the session or token is no longer valid, or that the node is shutting down.',
      'With `Accept: text/event-stream` the response is a stream of server-sent events. Each message is an event. A `gap` event reports missing messages, a `position` event only carries an id, and an `end` event has the error that ended the stream. To resume, send the last id in `Last-Event-ID` or as `cursor`. With `waitMs`, the stream ends after that time.',
    ].join('\n\n'),
    querystring: FeedQuery,
    headers: FeedHeaders,
    responses: {
      200: {
        description: 'The new messages',
        schema: FeedPage,
        others: { 'text/event-stream': { schema: Events } },
      },
    },
    errors: ['invalid_name', 'invalid_filter', 'invalid_cursor', 'limit_reached', ...notFound],
    identifyByUrl: identifyByTicket,
    handle: async (edge, request, reply) => {
      const { identity, headers } = request;
      const { cursor, waitMs: requestedMs, payloadText, ticket, ...of } = request.query;
      const feed = exactlyOne(of, '/query');
      const viewer = { identity, feed, hasTicket: ticket !== undefined };
      if (wantsEvents(request)) {
        const lastEventId = headers['last-event-id'] || cursor || undefined;
        return streamFeed(edge, reply, {
          ...viewer,
          isNew: lastEventId === undefined,
          lastEventId,
          waitMs: requestedMs,
          payloadText,
        });
      }
      // The first call never waits. Browsers delay a GET while another tab waits for the same URL,
      // so it would miss messages.
      const waitMs = cursor === undefined ? 0 : (requestedMs ?? 0);
      using call = edge.viewers.begin(reply, { ...viewer, isNew: cursor === undefined }, waitMs);
      return await pollWithinBudget(
        { edge, identity, reply },
        {
          waitMs,
          poll: (ms) => edge.router.feed(identity, { ...feed, cursor, waitMs: ms }, call.signal),
          bytesOf: ({ messages }) => sumOf(messages, ({ payload }) => payload.length),
          toJson: (page) => feedPageJson(page, payloadText),
        },
      );
    },
  }),

  route('GET /v1/feed/latest', 'latestMessages', {
    summary: 'List the latest messages of all queues and topics, or of one',
    permission: 'a user who may read the messages of the queue, subscription or topic',
    description: [
      'Returns the newest message first. Give at most one of `queue`, `subscription` and `topic`. You see a message if you may browse the messages of its queue or topic. It may have been consumed or deleted since it was sent.',
      'The list is shorter than `limit` if its payloads reach 1 MiB. Without a name, it covers the last 2,000 log entries of each reachable partition. For a queue or subscription, it ends where about 16,000 entries of others lie between two finished messages; the list of finished messages has no such limit.',
    ].join('\n\n'),
    querystring: LatestQuery,
    responses: { 200: { description: 'The latest messages', schema: LatestMessages } },
    errors: ['invalid_name', ...notFound],
    handle: (edge, { identity, query: { since, limit = 20, payloadText, ...of } }, reply) => {
      if (Object.keys(of).length > 1) {
        throw invalidField('/query', 'takes only one of queue, subscription and topic');
      }
      const from = since === undefined ? 0 : parseTime(since);
      if (Number.isNaN(from)) {
        throw invalidField('/query/since', 'is not a valid time');
      }
      const read = async (signal: AbortSignal) =>
        latestMessagesJson(
          await edge.router.latest(identity, { ...of, since: from, limit }, signal),
          payloadText,
        );
      return readWithinBudget({ edge, identity, reply }, responseBytesMax.message, read);
    },
  }),

  route('POST /v1/feed/tickets', 'createFeedTicket', {
    summary: 'Get a ticket for one feed',
    permission: watchers,
    description: `A visitor's page needs no token if it puts a ticket into the URL of \`GET /v1/feed\`. Give exactly one of \`queue\`, \`subscription\`, \`topic\` and \`filter\`, as in that URL. The ticket opens that feed for ${limits.feedTicketMs / 1000} s, and nothing else. An open stream lasts until your token, session or permission ends.`,
    body: FeedTicketRequest,
    writes: false,
    responses: { 201: { description: 'The ticket', schema: FeedTicket } },
    errors: ['invalid_name', 'invalid_filter', 'limit_reached', ...notFound],
    handle: async ({ router, auth, waiting }, { identity, body }, reply) => {
      const feed = exactlyOne(body, '/body');
      using call = waiting.begin(reply, identity, 0);
      // EventSource hides the errors of the stream's request, so a wrong name or a missing
      // permission is reported here.
      await router.feed(identity, { ...feed, cursor: undefined, waitMs: 0 }, call.signal);
      return withInstants(auth.feedTickets.issue(identity, feed));
    },
  }),
];

function exactlyOne(feed: FeedOf, path: string): FeedOf {
  if (Object.keys(feed).length === 1) {
    return feed;
  }
  throw invalidField(path, 'needs one of queue, subscription, topic and filter');
}

/** Whether the caller asks for server-sent events, and does not take JSON. */
function wantsEvents({
  method,
  headers: { accept = '' },
}: Pick<FastifyRequest, 'method' | 'headers'>): boolean {
  return (
    method === 'GET' && /text\/event-stream/i.test(accept) && !/application\/json/i.test(accept)
  );
}

/** Identifies a caller without a token. The query is not validated yet. */
async function identifyByTicket(
  { auth }: RouteContext,
  request: FastifyRequest,
): Promise<Identity> {
  const { ticket, ...feed } = request.query as FeedOf & { readonly ticket?: unknown };
  if (typeof ticket !== 'string') {
    throw new BrokerError('unauthenticated');
  }
  return auth.feedTickets.verify(ticket, feed);
}
