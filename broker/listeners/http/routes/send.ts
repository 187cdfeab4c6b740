import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';
import {
  type OutgoingJson,
  PublishToTopic,
  SendMessages,
  SendResults,
  SendToQueue,
} from '../../../../proto/http/messages.ts';
import { limits } from '../../../../proto/limits.ts';
import { checkSendIdentity } from '../../../router/input-checks.ts';
import { identityOf } from '../authenticate.ts';
import { countRefusals } from '../count-refusals.ts';
import { describeRoute, shared, writeErrors } from '../describe-route.ts';
import { sendFailure } from '../error-handler.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { keepPayloadText } from '../json-body.ts';
import { type BatchTarget, type IncomingMessage, toOutgoing } from '../outgoing-messages.ts';
import { GroupParams } from '../route-params.ts';
import { sendAnswer } from '../send-answer.ts';

const SendHeaders = Type.Object({
  'idempotency-key': Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: limits.idempotencyKeyLengthMax,
      pattern: '^[\\x20-\\x7e]*$',
      description: 'A retry with the same key and body is answered with the receipts of the first. Not with producerId',
    }),
  ),
  traceparent: Type.Optional(
    Type.String({
      description: 'W3C Trace Context. Messages without a header of this name get it, and bring it to their receivers',
    }),
  ),
});

interface SendBody {
  readonly messages: readonly OutgoingJson[];
  readonly producerId?: string;
}

const description = [
  'One result per message, in order: 201 when all were accepted, 207 when some were; when none was, the status and code of the first refusal, with `results` for each.',
  'The text of a JSON `payload` is stored as it stands in the request: digits, spaces between its parts and repeated names stay. White space around it does not belong to it; to keep that too, send `payloadBase64` with `contentType: application/json`.',
  '`sequence` and `producerId` belong together: retries under them never double.',
].join('\n\n');

const facts = {
  tag: 'messages',
  permission: 'any signed-in user',
  description,
  headers: SendHeaders,
  answers: {
    201: { description: 'All were accepted', schema: shared(SendResults) },
    207: { description: 'Some were accepted', schema: shared(SendResults) },
  },
  errors: [
    ...([
      'invalid_name',
      'queue_not_found',
      'topic_not_found',
      'invalid_address',
      'payload_too_large',
      'batch_too_large',
      'limit_reached',
      'queue_full',
    ] as const),
    'expires_before_due' as const,
    ...(['idempotency_key_reused', 'sequence_gap', 'sequence_stale', 'unknown_producer'] as const),
    ...writeErrors,
  ],
} as const;

const sendMessagesSchema = describeRoute({
  ...facts,
  operationId: 'sendMessages',
  summary: 'Send a batch to any number of queues',
  body: shared(SendMessages),
});

const sendToQueueSchema = describeRoute({
  ...facts,
  operationId: 'sendToQueue',
  summary: 'Send a batch to a queue',
  params: GroupParams,
  body: shared(SendToQueue),
});

const publishSchema = describeRoute({
  ...facts,
  operationId: 'publishToTopic',
  summary: 'Publish a batch to a topic',
  params: GroupParams,
  body: shared(PublishToTopic),
});

/** Publishing: to one queue, to one topic, or one batch to any number of them. Needs a scope of its own, for how bodies are read. */
export function sendRoutes(app: HttpApp, { router, clock, metrics }: HttpEdge): void {
  keepPayloadText(app);

  const send = async (
    reply: FastifyReply,
    body: SendBody,
    { target, headers }: { target: BatchTarget; headers: Static<typeof SendHeaders> },
  ): Promise<FastifyReply> => {
    const { producerId } = body;
    const idempotencyKey = headers['idempotency-key'];
    const identity = { ...(producerId && { producerId }), ...(idempotencyKey && { idempotencyKey }) };
    checkSendIdentity(identity, body.messages);
    const incoming = body.messages as readonly IncomingMessage[];
    const messages = toOutgoing(incoming, { target, now: clock.now(), traceparent: headers.traceparent });
    const results = await router.send(identityOf(reply.request), messages, identity);
    const answer = sendAnswer(results);
    if ('code' in answer || answer.status === 207) countRefusals(metrics, results);
    if ('code' in answer) {
      metrics.refused(answer.code);
      return sendFailure(reply, answer);
    }
    return reply.code(answer.status).send({ results: answer.results });
  };

  app.post('/v1/messages', { schema: sendMessagesSchema }, (request, reply) =>
    send(reply, request.body, { target: undefined, headers: request.headers }),
  );

  app.post('/v1/queues/:name/messages', { schema: sendToQueueSchema }, (request, reply) =>
    send(reply, request.body, { target: { queue: request.params.name }, headers: request.headers }),
  );

  app.post('/v1/topics/:name/messages', { schema: publishSchema }, (request, reply) =>
    send(reply, request.body, { target: { topic: request.params.name }, headers: request.headers }),
  );
}
