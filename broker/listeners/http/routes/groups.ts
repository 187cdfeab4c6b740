import type { FastifyReply } from 'fastify';
import { Type } from 'typebox';
import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import { exactObject, QueueName } from '../../../../proto/http/common-schemas.ts';
import { EventsHeaders, EventsQuery } from '../../../../proto/http/event-stream.ts';
import { FinishedPage, FinishedQuery } from '../../../../proto/http/finished-messages.ts';
import { ComparedVerdict, WhyQuery } from '../../../../proto/http/group-diagnosis.ts';
import { IncidentList } from '../../../../proto/http/incidents.ts';
import * as schemas from '../../../../proto/http/messages.ts';
import { pollHeader, takesProcessHeader } from '../../../../proto/http/paths.ts';
import {
  ConsumerList,
  PurgeRequest,
  PurgeResult,
  WorkerList,
} from '../../../../proto/http/queues.ts';
import { limits } from '../../../../proto/limits.ts';
import { browsePageJson, finishedPageJson } from '../bodies/message-json.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { MessageId, routeDefiner } from '../define-route.ts';
import { disconnectSignalOf } from '../disconnect-signal.ts';
import { messageLimit } from '../list-query.ts';
import { apiExamples } from '../openapi/api-examples.ts';
import type { RestRoute, RouteContext } from '../request-middleware.ts';
import { countReserved, readWithinBudget, responseBytesMax } from '../reserve-response-memory.ts';
import { consumerOf, type ReceiveCall, receive, settle } from '../send-receive-settle.ts';
import type { StreamOptions } from '../sse/consumer-stream.ts';
import { streamHeaders } from '../sse/event-format.ts';

/**
 * The names with which each shared REST route is generated twice: for queues and for subscriptions.
 */
export const groupKinds = [
  { noun: 'queue', Noun: 'Queue', tag: 'queues' },
  { noun: 'subscription', Noun: 'Subscription', tag: 'subscriptions' },
] as const;
export type GroupRouteNames = (typeof groupKinds)[number];

/** The names for a route that topics have too. */
export const namedKinds = [...groupKinds, { noun: 'topic', Noun: 'Topic', tag: 'topics' }] as const;

/** The users who may consume a queue or subscription, as a phrase for the API reference. */
export const consumersOf = (noun: string): string =>
  `the owner of the ${noun}, an admin or a user with a grant; any signed-in user if it is shared`;

const seconds = (ms: number): string => `${ms / 1000} s`;

const streamDescription = [
  'Push delivery as server-sent events (`text/event-stream`). Each event is one message: `id` is the message id, and `data` is a `Delivery` as one line of JSON. At most `max` messages are in flight, which provides backpressure. More follow as they are settled or their leases expire. An idle stream sends comments as heartbeats.',
  `The last event is \`end\`. Its \`data\` has a \`code\` and a \`detail\` (\`shutting_down\`, \`token_expired\`, …). A consumer that stops reading does not block others: its unsent messages are released after ${seconds(limits.streamPatienceMs)}, and it is disconnected after ${seconds(limits.streamStallMs)}.`,
  '**A broken connection loses nothing.** Unsent messages go to the next consumer at once, without counting an attempt. Sent messages stay leased: you can still settle them, or they are redelivered when the lease expires. To resume before that, reconnect to the same node with the same `consumer` and `Last-Event-ID`. The messages after that event are sent again at once.',
  `**With \`ack=true\`** a message is acked ${seconds(limits.streamAckMs)} after it was sent, or once \`max / 2\` more messages have followed. \`Last-Event-ID\` acks all messages up to that event. A connection that fails unnoticed can then lose messages. If every message counts, settle them yourself.`,
].join('\n\n');

const Events = Type.String({
  examples: [
    `retry: 1000\n\nid: 7-1234\ndata: ${JSON.stringify(apiExamples.Deliveries.messages[0])}\n\n`,
  ],
});

/** The routes that queues and subscriptions have in common. */
export const groupRoutes = [consumerRoutes, browseRoutes, messageRoutes, deliveryRoutes].flatMap(
  (of) => groupKinds.flatMap(of),
);

/** The routes that consumers use. */
function consumerRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  return [
    route(`POST /v1/${tag}/:name/receive`, `receiveFrom${Noun}`, {
      summary: `Receive messages from a ${noun}`,
      permission: consumersOf(noun),
      description:
        'Pull delivery with long polling: waits up to `waitMs` for at least one message. An empty list means that none arrived in time, that the session or token is no longer valid, or that the node is shutting down. If the consumer disconnects before the response is sent, its messages go to the next consumer without counting an attempt. To stop without losing a response that is in flight, use `DELETE /v1/polls/{id}`.',
      body: schemas.ReceiveRequest,
      responses: {
        200: {
          description:
            'At most `max` messages, leased to the caller. Other consumers do not get them during the lease (the visibility timeout)',
          schema: schemas.Deliveries,
        },
      },
      errors: ['limit_reached'],
      writes: false,
      handle: async (edge, { identity, params, headers, body }, reply) => {
        const pollId = (headers[pollHeader] ?? headers['x-request-id'])?.toString();
        using reservation = edge.router.memory.answers.open(identity.user);
        const call: ReceiveCall = {
          identity,
          body,
          groups: tag,
          name: params.name,
          pollId,
          reservation,
        };
        announceProcess(reply);
        onUnsent(reply, () => call.onLeave?.());

        const response = await receive(edge, call);
        return countReserved(edge, identity.user, reply, response.body as Buffer);
      },
    }),

    route(`POST /v1/${tag}/:name/settle`, `settle${Noun}`, {
      summary: `Settle messages of a ${noun}: ack, nack, reject, extend, release`,
      description:
        'One outcome per lease, in the order ack, nack, reject, extend, release, ackWithResult. Only queues take results. A lease that is no longer valid gets `stale_lease` and changes nothing for the others. See `late` for an exception.',
      permission: 'the holder of the leases',
      body: schemas.SettleRequest,
      takesHeartbeats: true,
      responses: { 200: { description: 'A result per lease', schema: schemas.SettleResults } },
      errors: noun === 'queue' ? ['result_too_large', 'batch_too_large'] : [],
      handle: async (edge, { identity, params, body }) => {
        const response = await settle(edge, { identity, body, groups: tag, name: params.name });
        return response.body;
      },
    }),

    route(`GET /v1/${tag}/:name/events`, `follow${Noun}`, {
      summary: `Stream the messages of a ${noun}`,
      permission: consumersOf(noun),
      description: streamDescription,
      querystring: EventsQuery,
      headers: EventsHeaders,
      responses: {
        200: {
          description: 'An endless stream of events',
          schema: Events,
          contentType: 'text/event-stream',
        },
      },
      errors: ['limit_reached'],
      options: { exposeHeadRoute: false },
      handle: (edge, { identity, params, query, headers }, reply) => {
        const {
          ack: autoAck = false,
          max = limits.streamInFlightDefault,
          consumer = identity.user,
        } = query;
        const group = params.name;
        const from = {
          path: `${tag}/${group}`,
          identity,
          group,
          source: consumerOf(edge, tag, identity, group),
        };
        return follow(
          edge,
          reply,
          { ...query, ...from, autoAck, max, consumer },
          headers['last-event-id'],
        );
      },
    }),
  ];
}

/** The routes that list stored messages. */
function browseRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  return [
    route(`GET /v1/${tag}/:name/messages`, `browse${Noun}`, {
      summary: `Browse the messages of a ${noun} without consuming them`,
      permission: consumersOf(noun),
      description: `Selects messages by \`state\` (default \`ready\`) and by content (\`search\`). A page has at most ${limits.browsePayloadsMax} messages. Continue while there is a cursor, even after an empty page. Finished messages are at \`GET /v1/${tag}/{name}/finished\`.`,
      querystring: schemas.BrowseQuery,
      responses: { 200: { description: 'A page', schema: schemas.BrowsePage } },
      errors: ['invalid_search', 'invalid_cursor'],
      handle: (
        edge,
        { identity, params, query: { state = 'ready', limit, payloadText, ...rest } },
        reply,
      ) => {
        const query = { ...rest, state, limit: messageLimit(limit), withErrors: true };
        const read = async (signal: AbortSignal) =>
          browsePageJson(
            await edge.router[tag].browse(identity, params.name, query, signal),
            payloadText,
          );
        return readWithinBudget({ edge, identity, reply }, responseBytesMax.page, read);
      },
    }),

    route(`GET /v1/${tag}/:name/finished`, `browseFinishedOf${Noun}`, {
      summary: `Browse the finished messages of a ${noun}`,
      permission: consumersOf(noun),
      description:
        'Lists the acked, expired and dropped messages with their results, newest first within each partition. `since` says how far back the history goes. Continue while there is a cursor, even after an empty page.',
      querystring: FinishedQuery,
      responses: { 200: { description: 'A page', schema: FinishedPage } },
      errors: ['invalid_search', 'invalid_cursor'],
      handle: (edge, { identity, params, query: { limit, payloadText, ...rest } }, reply) => {
        const query = { ...rest, limit: messageLimit(limit) };
        const read = async (signal: AbortSignal) =>
          finishedPageJson(
            await edge.router[tag].finished(identity, params.name, query, signal),
            payloadText,
          );
        return readWithinBudget({ edge, identity, reply }, responseBytesMax.page, read);
      },
    }),
  ];
}

/** The routes that take back, drop and redrive stored messages. */
function messageRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  const owner = `the owner of the ${noun} or an admin`;
  const busy: ErrorCode[] =
    noun === 'queue' ? ['limit_reached'] : ['limit_reached', 'seek_in_progress'];
  return [
    route(`POST /v1/${tag}/:name/messages/:id/take-back`, `takeBack${Noun}Message`, {
      summary: `Take a message of a ${noun} back from its consumer`,
      description:
        'Ends the lease as a failed attempt: the message is retried, or becomes a dead letter. The consumer may still finish its work, but neither a late ack nor an SQS handle settles the message.',
      permission: owner,
      params: exactObject({ name: QueueName, id: MessageId }),
      body: schemas.TakeBackRequest,
      responses: { 200: { description: 'Taken back', schema: schemas.TakeBackResult } },
      errors: ['invalid_message_id', 'message_not_found', 'not_leased', 'limit_reached'],
      handle: async ({ router }, { identity, params, body }) =>
        withInstants(await router[tag].takeBack(identity, params.name, params.id, body.attempt)),
    }),

    route(`DELETE /v1/${tag}/:name/messages/:id`, `delete${Noun}Message`, {
      summary: `Drop one message of a ${noun}`,
      permission: owner,
      params: exactObject({ name: QueueName, id: MessageId }),
      responses: { 204: { description: 'Dropped' } },
      errors: ['invalid_message_id', 'message_not_found', 'message_gone'],
      handle: ({ router }, { identity, params }) =>
        router[tag].deleteMessage(identity, params.name, params.id),
    }),

    route(`POST /v1/${tag}/:name/redrive`, `redrive${Noun}`, {
      summary: `Redrive the dead letters of a ${noun}`,
      description:
        'Redrives the dead letters in `ids`, or all of them. They are ready at once, even if they were not due yet.',
      permission: owner,
      body: schemas.RedriveRequest,
      responses: { 200: { description: 'The number of messages', schema: schemas.RedriveResult } },
      errors: ['invalid_message_id', 'message_not_found', 'not_dead', ...busy],
      handle: ({ router }, { identity, params, body }) =>
        router[tag].redrive(identity, params.name, body.ids),
    }),

    route(`POST /v1/${tag}/:name/retry`, `retry${Noun}`, {
      summary: `Make retrying messages of a ${noun} ready now`,
      description:
        'Applies to the messages in `ids` that wait for a retry, or to all of them. Key order and attempts are kept.',
      permission: owner,
      body: schemas.RetryRequest,
      responses: { 200: { description: 'The number of messages', schema: schemas.RetryResult } },
      errors: ['invalid_message_id', 'message_not_found'],
      handle: ({ router }, { identity, params, body }) =>
        router[tag].retry(identity, params.name, body),
    }),

    route(`POST /v1/${tag}/:name/purge`, `purge${Noun}`, {
      summary: `Drop all messages of a ${noun}`,
      permission: owner,
      body: PurgeRequest,
      responses: { 200: { description: 'The number of messages', schema: PurgeResult } },
      handle: ({ router }, { identity, params, body }) =>
        router[tag].purge(identity, params.name, body.scope ?? 'waiting'),
    }),
  ];
}

/** The routes that list consumers, and pause and resume delivery. */
function deliveryRoutes({ noun, Noun, tag }: GroupRouteNames): RestRoute[] {
  const route = routeDefiner(tag);
  const owner = `the owner of the ${noun} or an admin`;
  return [
    route(`GET /v1/${tag}/:name/why`, `explain${Noun}`, {
      summary: `Explain why a ${noun} is stuck`,
      description:
        'Also works while the partition has no leader. Errors and keys are shown only to callers who may read the messages.',
      querystring: WhyQuery,
      responses: {
        200: { description: 'At least one finding, worst first', schema: ComparedVerdict },
      },
      handle: ({ router }, { identity, params, query }, reply) =>
        router.overview.why(identity, noun, params.name, query, disconnectSignalOf(reply)),
    }),

    route(`GET /v1/${tag}/:name/incidents`, `list${Noun}Incidents`, {
      summary: `List incidents: periods in which a ${noun} was late or failed`,
      description: `A ${noun} keeps its last ${limits.incidentsKept} incidents, for three days. Values and errors are shown only to callers who may read the messages.`,
      responses: { 200: { description: 'The incidents', schema: IncidentList } },
      handle: async ({ router }, { identity, params }) => ({
        incidents: await router.overview.incidents(identity, noun, params.name),
      }),
    }),

    route(`GET /v1/${tag}/:name/consumers`, `list${Noun}Consumers`, {
      summary: `List the consumers of a ${noun}`,
      responses: {
        200: { description: 'Consumers that wait or have leases', schema: ConsumerList },
      },
      handle: async ({ router }, { identity, params }) => ({
        consumers: (await router[tag].consumers(identity, params.name)).map(withInstants),
      }),
    }),

    route(`GET /v1/${tag}/:name/workers`, `list${Noun}Workers`, {
      summary: `List the workers of a ${noun}, including those that have left`,
      permission: consumersOf(noun),
      description:
        'Each process of a consumer is one worker. The counts reset when the leader changes.',
      responses: {
        200: { description: 'The workers, most failures first', schema: WorkerList },
      },
      handle: async ({ router }, { identity, params }) => ({
        workers: (await router[tag].workers(identity, params.name)).map(withInstants),
      }),
    }),

    route(`POST /v1/${tag}/:name/pause`, `pause${Noun}`, {
      permission: owner,
      summary: `Pause delivery from a ${noun}`,
      description: 'Sending and settling still work. Consumers wait.',
      responses: { 204: { description: 'Paused' } },
      handle: ({ router }, { identity, params }) => router[tag].pause(identity, params.name, true),
    }),

    route(`POST /v1/${tag}/:name/resume`, `resume${Noun}`, {
      permission: owner,
      summary: `Resume delivery from a ${noun}`,
      description: 'Ends a pause, and all holds that workers have asked for.',
      responses: { 204: { description: 'Resumed' } },
      handle: ({ router }, { identity, params }) => router[tag].pause(identity, params.name, false),
    }),
  ];
}

/**
 * Tells a worker that it may name its process. A worker asks for the options of its group before
 * its first receive.
 */
export function announceProcess(reply: FastifyReply): void {
  reply.header(takesProcessHeader.name, takesProcessHeader.value);
}

/** Calls `callback` if the connection closes before the whole HTTP response was flushed. */
function onUnsent({ raw }: FastifyReply, callback: () => void): void {
  raw.once('close', callback).once('finish', () => raw.off('close', callback));
}

/**
 * Pushes messages to a consumer as server-sent events, resuming after `lastEventId`. Resolves when
 * the stream ends.
 */
async function follow(
  edge: RouteContext,
  reply: FastifyReply,
  options: StreamOptions,
  lastEventId?: string,
) {
  const { waiting, streams } = edge;
  using call = waiting.begin(reply, options.identity, Number.POSITIVE_INFINITY);
  const stream = await streams.begin(
    { edge, options, raw: reply.raw, signal: call.signal },
    lastEventId,
  );
  try {
    // Receive before the headers are sent, so that an unknown group still gets a normal error
    // response.
    const first = stream.capacity > 0 ? await stream.receive(0) : [];
    reply.hijack();
    await stream.run({ ...reply.getHeaders(), ...streamHeaders }, first);
  } finally {
    stream.releaseReservation();
    streams.end(stream);
  }
}
