import type { FastifyReply } from 'fastify';
import { Type } from 'typebox';
import { EventsHeaders, EventsQuery } from '../../../../proto/http/events.ts';
import { limits } from '../../../../proto/limits.ts';
import { apiExamples } from '../api-examples.ts';
import { brokerErrors, describeRoute, type GroupKind, GroupParams } from '../describe-route.ts';
import type { StreamOptions } from '../events/event-stream.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { identityOf } from '../request-hooks.ts';

const seconds = (ms: number): string => `${ms / 1000} s`;

const description = [
  'Server-sent events (`text/event-stream`). Each event is one message: `id` is the message id, and `data` is a `Delivery` as one line of JSON. At most `max` messages are in flight. More follow as they are settled or their leases expire. An idle stream sends comments as heartbeats.',
  `The last event is \`end\`. Its \`data\` has a \`code\` and a \`detail\` (\`shutting_down\`, \`token_expired\`, …). A consumer that stops reading does not block others: its unsent messages are released after ${seconds(limits.streamPatienceMs)}, and it is disconnected after ${seconds(limits.streamStallMs)}.`,
  '**A broken connection loses nothing.** Unsent messages go to the next consumer at once, without counting an attempt. Sent messages stay leased: you can still settle them, or they are redelivered when the lease expires. To resume before that, reconnect to the same node with the same `consumer` and `Last-Event-ID`. The messages after that event are sent again at once.',
  `**With \`ack=true\`** a message is acked ${seconds(limits.streamAckMs)} after it was sent, or once \`max / 2\` more messages have followed. \`Last-Event-ID\` acks all messages up to that event. A connection that fails unnoticed can then lose messages. If every message counts, settle them yourself.`,
].join('\n\n');

const Events = Type.String({
  examples: [`retry: 1000\n\nid: 7-1234\ndata: ${JSON.stringify(apiExamples.Deliveries.messages[0])}\n\n`],
});

const eventsSchema = ({ noun, Noun, tag, notFound }: GroupKind) =>
  describeRoute(tag, {
    operationId: `follow${Noun}`,
    summary: `Stream the messages of a ${noun}`,
    description,
    params: GroupParams,
    querystring: EventsQuery,
    headers: EventsHeaders,
    answers: {
      200: { description: 'An endless stream of events', schema: Events, contentType: 'text/event-stream' },
    },
    errors: ['invalid_name', notFound, 'limit_reached', ...brokerErrors],
  });

/** Response headers of a stream. The connection is not reused, so no request queues behind it. Proxies must not buffer. */
const streamHeaders = { 'content-type': 'text/event-stream', connection: 'close', 'x-accel-buffering': 'no' };

async function follow(
  { waiting, streams, log, clock }: HttpEdge,
  reply: FastifyReply,
  options: StreamOptions,
  lastEventId: string | undefined,
): Promise<FastifyReply> {
  using call = waiting.begin(reply, options.identity, Number.POSITIVE_INFINITY);
  const context = { edge: { log, clock }, options, raw: reply.raw, signal: call.signal };
  const stream = await streams.begin(context, lastEventId);
  try {
    // Receive before the headers are sent, so that an unknown group still gets a normal error response.
    const first = stream.capacity > 0 ? await stream.receive(0) : [];
    reply.hijack();
    await stream.run({ ...reply.getHeaders(), ...streamHeaders }, first);
  } finally {
    streams.end(stream);
  }
  return reply;
}

/** Adds the route that pushes messages as server-sent events. */
export function eventRoutes(app: HttpApp, edge: HttpEdge, kind: GroupKind): void {
  const calls = edge.router[kind.tag];
  const schema = eventsSchema(kind);

  app.get(`/v1/${kind.tag}/:name/events`, { schema, exposeHeadRoute: false }, (request, reply) => {
    const identity = identityOf(request);
    const { ack: autoAck = false, max = limits.streamInFlightDefault, consumer = identity.user } = request.query;
    const { name: group } = request.params;
    const options = { ...request.query, path: `${kind.tag}/${group}`, group, calls, identity, autoAck, max, consumer };
    return follow(edge, reply, options, request.headers['last-event-id']);
  });
}
