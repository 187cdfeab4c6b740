import { FeedPage, FeedQuery } from '../../../../proto/http/feeds.ts';
import { MessageStatus, MessageStatusQuery } from '../../../../proto/http/messages.ts';
import { feedPaths } from '../../../../proto/http/paths.ts';
import { limits } from '../../../../proto/limits.ts';
import { invalidField } from '../../../router/input-checks.ts';
import { brokerErrors, describeRoute, MessageParams } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { feedPageJson, messageStatusJson } from '../message-json.ts';
import { identityOf } from '../request-hooks.ts';

const getMessageSchema = describeRoute('messages', {
  operationId: 'getMessage',
  summary: 'A message and its state in each group',
  params: MessageParams,
  querystring: MessageStatusQuery,
  answers: { 200: { description: 'The message', schema: MessageStatus } },
  errors: ['invalid_message_id', 'message_not_found', 'message_gone', ...brokerErrors],
});

const keptSeconds = limits.feedKeepMs / 1000;

const feedSchema = describeRoute('messages', {
  operationId: 'feed',
  summary: 'Watch new messages without consuming them',
  description: [
    'Returns the messages that arrive after the first call. Give exactly one of `queue`, `subscription`, `topic` and `filter`. A topic means the filter `<topic>/#`. The first call is answered at once. Each answer has the `cursor` for the next call, which waits up to `waitMs` for a message (two seconds at most in a cluster). The same cursor gives the same messages again.',
    `Between two calls the node keeps up to ${limits.feedMessagesMax} messages. Older ones are skipped and counted in \`dropped\`. After ${keptSeconds} s without a call the node forgets the feed. The next answer then starts a new feed and sets \`gap\`.`,
    'An empty list means that nothing came in time, that the session or token ended, or that the node is shutting down.',
  ].join('\n\n'),
  querystring: FeedQuery,
  answers: { 200: { description: 'The new messages', schema: FeedPage } },
  errors: [
    ...(['invalid_name', 'invalid_filter', 'invalid_cursor', 'limit_reached'] as const),
    ...(['queue_not_found', 'subscription_not_found', 'topic_not_found', ...brokerErrors] as const),
  ],
});

/** Adds the routes that look at messages without consuming them: by id, or as a live feed. */
export function messageRoutes(app: HttpApp, { router, waiting }: HttpEdge): void {
  app.get('/v1/messages/:id', { schema: getMessageSchema }, async (request, reply) => {
    const { history = false, payloadText } = request.query;
    const status = await router.messageStatus(identityOf(request), request.params.id, { history });
    return reply.type('application/json').send(messageStatusJson(status, payloadText));
  });

  app.get(feedPaths.feed, { schema: feedSchema }, async (request, reply) => {
    const identity = identityOf(request);
    const { cursor, waitMs: requestedMs = 0, payloadText, ...of } = request.query;
    if (Object.keys(of).length !== 1) {
      throw invalidField('/query', 'needs one of queue, subscription, topic and filter');
    }
    // The first call never waits. Browsers delay a GET while another tab waits for the same URL, so it would miss
    // messages.
    const waitMs = cursor === undefined ? 0 : requestedMs;
    using call = waiting.begin(reply, identity, waitMs);
    const view = await router.feed(identity, { ...of, cursor, waitMs }, call.signal);
    return reply.type('application/json').send(feedPageJson(view, payloadText));
  });
}
