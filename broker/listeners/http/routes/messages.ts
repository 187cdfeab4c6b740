import { FeedPage, FeedQuery } from '../../../../proto/http/feeds.ts';
import { MessageStatus, MessageStatusQuery } from '../../../../proto/http/messages.ts';
import { exact } from '../../../../proto/http/shared.ts';
import { limits } from '../../../../proto/limits.ts';
import { invalidField } from '../../../router/input-checks.ts';
import { MessageId, routesOf } from '../describe-route.ts';
import { feedPageJson, messageStatusJson } from '../message-json.ts';

const route = routesOf('messages');
const keptSeconds = limits.feedKeepMs / 1000;
const notFound = ['queue_not_found', 'subscription_not_found', 'topic_not_found'] as const;

/** The routes that look at messages without consuming them: by id, or as a live feed. */
export const messageRoutes = [
  route('GET /v1/messages/:id', 'getMessage', {
    summary: 'A message and its state in each group',
    params: exact({ id: MessageId }),
    querystring: MessageStatusQuery,
    answers: { 200: { description: 'The message', schema: MessageStatus } },
    errors: ['invalid_message_id', 'message_not_found', 'message_gone'],
    handle: async ({ router }, { identity, params, query: { history = false, payloadText } }) =>
      messageStatusJson(await router.messageStatus(identity, params.id, { history }), payloadText),
  }),

  route('GET /v1/feed', 'feed', {
    summary: 'Watch new messages without consuming them',
    description: [
      'Returns the messages that arrive after the first call. Give exactly one of `queue`, `subscription`, `topic` and `filter`. A topic means the filter `<topic>/#`. The first call is answered at once. Each answer has the `cursor` for the next call, which waits up to `waitMs` for a message (two seconds at most in a cluster). The same cursor gives the same messages again.',
      `Between two calls the node keeps up to ${limits.feedMessagesMax} messages. Older ones are skipped and counted in \`dropped\`. After ${keptSeconds} s without a call the node forgets the feed. The next answer then starts a new feed and sets \`gap\`.`,
      'An empty list means that nothing came in time, that the session or token ended, or that the node is shutting down.',
    ].join('\n\n'),
    querystring: FeedQuery,
    answers: { 200: { description: 'The new messages', schema: FeedPage } },
    errors: ['invalid_name', 'invalid_filter', 'invalid_cursor', 'limit_reached', ...notFound],
    handle: async ({ router, waiting }, { identity, query }, reply) => {
      const { cursor, waitMs: requestedMs = 0, payloadText, ...of } = query;
      if (Object.keys(of).length !== 1) {
        throw invalidField('/query', 'needs one of queue, subscription, topic and filter');
      }
      // The first call never waits. Browsers delay a GET while another tab waits for the same URL, so it would miss
      // messages.
      const waitMs = cursor === undefined ? 0 : requestedMs;
      using call = waiting.begin(reply, identity, waitMs);
      return feedPageJson(await router.feed(identity, { ...of, cursor, waitMs }, call.signal), payloadText);
    },
  }),
];
