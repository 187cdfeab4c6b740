import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';
import {
  packedBatchType,
  receiptRunsType,
} from '../../../../proto/calls/packed-batch-media-types.ts';
import { exactObject, QueueName } from '../../../../proto/http/common-schemas.ts';
import {
  CopyRequest,
  CopyResults,
  CorrectRequest,
  CorrectResult,
  PackedResults,
  PublishToTopic,
  SendMessages,
  SendResults,
  SendToQueue,
} from '../../../../proto/http/messages.ts';
import { limits } from '../../../../proto/limits.ts';
import type { Identity } from '../../../auth/auth-interface.ts';
import { invalidField } from '../../../router/input-checks.ts';
import {
  type BatchTarget,
  type BodyMessage,
  toMessagesToSend,
} from '../bodies/messages-to-send.ts';
import { MessageId, routeDefiner } from '../define-route.ts';
import { restOrigin } from '../report-refusals.ts';
import type { RouteContext } from '../request-middleware.ts';
import { isPacked, send } from '../send-receive-settle.ts';

const route = routeDefiner('messages');

export const SendHeaders = Type.Object({
  'idempotency-key': Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: limits.idempotencyKeyLengthMax,
      pattern: '^[\\x20-\\x7e]*$',
      description:
        'Makes the send idempotent. A retry with the same key and body returns the receipts of the first, so it is safe after `outcome_unknown`. Not with producerId',
    }),
  ),
  traceparent: Type.Optional(
    Type.String({
      description:
        'W3C Trace Context. It is added to each message that has no traceparent header, and reaches the consumer',
    }),
  ),
  tracestate: Type.Optional(
    Type.String({ description: 'Added with traceparent, if it has at most 1 KiB' }),
  ),
  baggage: Type.Optional(
    Type.String({ description: 'Added with traceparent, if it has at most 1 KiB' }),
  ),
});

interface SendRequest {
  readonly identity: Identity;
  readonly ip: string;
  readonly body: SendMessages;
  readonly headers: Static<typeof SendHeaders>;
}

const description = [
  'Returns one result per message, in order. The status is 201 if all were accepted, and 207 if some were. If none was, the response is the error of the first message, with `results` for all.',
  'A JSON `payload` is stored byte for byte, including digits, inner white space and repeated names. To keep white space around it too, send `payloadBase64` with `contentType: application/json`.',
  'With `producerId` and a `sequence` per message, a retry never creates a duplicate.',
  `The SDK sends a packed form of this body (\`${packedBatchType}\`), which docs/programs.md#packed-batches describes.`,
].join('\n\n');

const destinationErrors = [
  'invalid_name',
  'queue_not_found',
  'topic_not_found',
  'invalid_address',
] as const;
const limitErrors = [
  'payload_too_large',
  'batch_too_large',
  'limit_reached',
  'queue_full',
  'quota_exceeded',
] as const;
const retryErrors = [
  'idempotency_key_reused',
  'sequence_early',
  'sequence_gap',
  'sequence_stale',
  'unknown_producer',
] as const;

const examples = [{ results: [{ partition: 7, offset: 1234, copies: 2, count: 500 }] }];
const others = { [receiptRunsType]: { schema: { ...PackedResults, examples } } };

const facts = {
  description,
  headers: SendHeaders,
  responses: {
    201: { description: 'All were accepted', schema: SendResults, others },
    207: { description: 'Some were accepted', schema: SendResults, others },
  },
  errors: [...destinationErrors, ...limitErrors, ...retryErrors, 'expires_before_due'],
} as const;

/**
 * The REST routes that publish messages. They need a body parser that keeps payloads as raw bytes.
 */
export const sendRoutes = [
  // One call serves many queues. With thousands of queues, a call per queue would mean one request
  // per message.
  route('POST /v1/messages', 'sendMessages', {
    ...facts,
    summary: 'Send a batch to any number of queues and topics',
    body: SendMessages,
    handle: sendByRest,
  }),

  route('POST /v1/queues/:name/messages', 'sendToQueue', {
    ...facts,
    summary: 'Send a batch to a queue',
    body: SendToQueue,
    handle: (edge, request, reply) =>
      sendByRest(edge, request, reply, { queue: request.params.name }),
  }),

  route('POST /v1/topics/:name/messages', 'publishToTopic', {
    ...facts,
    summary: 'Publish a batch to a topic',
    body: PublishToTopic,
    handle: (edge, request, reply) =>
      sendByRest(edge, request, reply, { topic: request.params.name }),
  }),

  route('POST /v1/queues/:name/messages/:id/correct', 'correctQueueMessage', {
    summary: 'Replace a waiting message or a dead letter with a corrected one',
    description:
      'Stores the new message and drops the original in one step, or does nothing. A full queue refuses it instead of dropping another message. Without `ttlMs`, it expires when a waiting original would have. A unique job keeps its dedup id unless another job has that, and its sender may still replace and cancel it.',
    permission: 'the owner of the queue or an admin, with permission to send',
    params: exactObject({ name: QueueName, id: MessageId }),
    headers: Type.Pick(SendHeaders, ['idempotency-key']),
    body: CorrectRequest,
    responses: { 201: { description: 'Corrected', schema: CorrectResult } },
    errors: [
      ...limitErrors,
      'invalid_message_id',
      'message_not_found',
      'message_gone',
      'expires_before_due',
      'idempotency_key_reused',
    ],
    handle: ({ router, clock }, { identity, params, headers, body }) => {
      const target = { queue: params.name };
      const context = { target, now: clock.now(), earliest: clock.earliest() };
      const [message, other] = toMessagesToSend(body.messages as readonly BodyMessage[], context);
      if (other !== undefined) {
        throw invalidField('messages', 'has more than one message');
      }

      return router.correct(identity, {
        id: params.id,
        message: message!,
        idempotencyKey: headers['idempotency-key'],
      });
    },
  }),

  route('POST /v1/queues/:name/copy', 'sendCopies', {
    summary: 'Copy unfinished messages to another queue',
    description:
      'The middle step of a move: receive the messages first, and ack them afterwards. A unique job that returns to its own queue gets its dedup id back if that is free. Repeating the call stores nothing twice. An id without an unfinished message gets the result `message_gone`.',
    permission: 'a user who may receive from the queue, and send to the other one',
    body: CopyRequest,
    responses: { 200: { description: 'One result for each id, in order', schema: CopyResults } },
    errors: ['invalid_message_id'],
    handle: async ({ router }, { identity, params, body }) => ({
      results: await router.copy(identity, params.name, body),
    }),
  }),
];

async function sendByRest(
  edge: RouteContext,
  request: SendRequest,
  reply: FastifyReply,
  target?: BatchTarget,
) {
  const { identity, body, headers } = request;
  const response = await send(edge, {
    identity,
    origin: restOrigin(request),
    body,
    target,
    idempotencyKey: headers['idempotency-key'],
    trace: headers,
    isAdmitted: isPacked(body),
  });

  if (isPacked(body)) {
    reply.type(receiptRunsType);
  }
  reply.code(response.status);
  return response.body;
}
