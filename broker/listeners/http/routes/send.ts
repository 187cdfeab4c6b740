import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';
import {
  type OutgoingJson,
  PackedResults,
  PublishToTopic,
  SendMessages,
  SendResults,
  SendToQueue,
} from '../../../../proto/http/messages.ts';
import { isJsonContent } from '../../../../proto/json-text.ts';
import { limits } from '../../../../proto/limits.ts';
import { deliveryOptionsOf } from '../../../../proto/options.ts';
import { packedBatchType, receiptRunsType } from '../../../../proto/packed-batch.ts';
import { type TraceName, traceHeadersOf } from '../../../../proto/trace-headers.ts';
import { parseTime } from '../../../../proto/typed-time.ts';
import type { Identity } from '../../../auth/auth.ts';
import { checkSendIdentity, contentTypeFault, issuesMax, MessageBatch } from '../../../router/input-checks.ts';
import type { OutgoingMessage, SendResult } from '../../../router/messages/message-types.ts';
import { routesOf } from '../describe-route.ts';
import { RefusedBatch } from '../error-responses.ts';
import { toRuns } from '../packed-body.ts';
import type { HttpEdge } from '../request-handling.ts';

const route = routesOf('messages');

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
      description:
        'W3C Trace Context. It is added to each message that has no traceparent header, and reaches the consumer',
    }),
  ),
  tracestate: Type.Optional(Type.String({ description: 'Added with traceparent, if it has at most 1 KiB' })),
  baggage: Type.Optional(Type.String({ description: 'Added with traceparent, if it has at most 1 KiB' })),
});

interface SendRequest {
  readonly identity: Identity;
  readonly body: SendMessages;
  readonly headers: Static<typeof SendHeaders>;
}

const description = [
  'Returns one result per message, in order. The status is 201 if all were accepted, and 207 if some were. If none was, the answer is the error of the first message, with `results` for all.',
  'A JSON `payload` is stored byte for byte, including digits, inner white space and repeated names. To keep white space around it too, send `payloadBase64` with `contentType: application/json`.',
  'With `producerId` and a `sequence` per message, a retry never creates a duplicate.',
  `The SDK sends a packed form of this body (\`${packedBatchType}\`), which docs/programs.md describes.`,
].join('\n\n');

const destinationErrors = ['invalid_name', 'queue_not_found', 'topic_not_found', 'invalid_address'] as const;
const limitErrors = ['payload_too_large', 'batch_too_large', 'limit_reached', 'queue_full', 'quota_exceeded'] as const;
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
  answers: {
    201: { description: 'All were accepted', schema: SendResults, others },
    207: { description: 'Some were accepted', schema: SendResults, others },
  },
  errors: [...destinationErrors, ...limitErrors, ...retryErrors, 'expires_before_due'],
} as const;

/** The REST routes that publish messages. They need a body parser that keeps payloads as raw bytes. */
export const sendRoutes = [
  // One call serves many queues. With thousands of queues, a call per queue would mean one request per message.
  route('POST /v1/messages', 'sendMessages', {
    ...facts,
    summary: 'Send a batch to any number of queues and topics',
    body: SendMessages,
    handle: send,
  }),

  route('POST /v1/queues/:name/messages', 'sendToQueue', {
    ...facts,
    summary: 'Send a batch to a queue',
    body: SendToQueue,
    handle: (edge, request, reply) => send(edge, request, reply, { queue: request.params.name }),
  }),

  route('POST /v1/topics/:name/messages', 'publishToTopic', {
    ...facts,
    summary: 'Publish a batch to a topic',
    body: PublishToTopic,
    handle: (edge, request, reply) => send(edge, request, reply, { topic: request.params.name }),
  }),
];

async function send(edge: HttpEdge, request: SendRequest, reply: FastifyReply, target?: BatchTarget) {
  const { router, clock, metrics } = edge;
  const { body, headers } = request;
  const { producerId, decidedBelow } = body;
  const idempotencyKey = headers['idempotency-key'];
  const identity = {
    ...(producerId && { producerId }),
    ...(idempotencyKey && { idempotencyKey }),
    ...(decidedBelow && { decidedBelow }),
  };
  checkSendIdentity(identity, body.messages);
  const incoming = body.messages as readonly IncomingMessage[];
  const messages = toOutgoing(incoming, { target, now: clock.now(), trace: headers });
  const results = await router.send(request.identity, messages, identity);
  const isPacked = Array.isArray(incoming[0]!.payload);
  const json = isPacked ? toRuns(results) : results.map(toResultJson);
  const refusals = results.filter((result) => 'error' in result);
  for (const { error } of refusals) metrics.refusedItems(error.code, 1);
  if (refusals.length === results.length) throw new RefusedBatch({ ...refusals[0]!.error, results: json });
  if (refusals.length > 0) reply.code(207);
  if (isPacked) reply.type(receiptRunsType);
  return { results: json };
}

/** Converts the result of sending one message for the response. `duplicate` is left out unless it is true. */
function toResultJson(result: SendResult) {
  if ('error' in result || result.duplicate) return result;
  return { id: result.id, partition: result.partition, offset: result.offset, copies: result.copies };
}

/** A message of a request body. `payload` holds the bytes of its JSON text, or in a packed batch a list of payloads. */
export type IncomingMessage = Omit<OutgoingJson, 'payload'> & { readonly payload?: Uint8Array | Uint8Array[] };

/** The destination of a whole batch of messages, from the request's URL. Undefined if each message names its own. */
type BatchTarget = { readonly queue?: string; readonly topic?: string } | undefined;

interface BatchContext {
  readonly target: BatchTarget;
  readonly now: number;
  /** The trace headers of the request. They are added to messages that have no trace. */
  readonly trace?: Readonly<Partial<Record<TraceName, string | undefined>>>;
}

const restFieldNames = { payload: 'payloadBase64', dueAt: 'deliverAt' };

/** Converts and checks the messages of a request. Throws `InvalidFields` or `batch_too_large`. */
export function toOutgoing(incoming: readonly IncomingMessage[], context: BatchContext): readonly OutgoingMessage[] {
  const { target, now } = context;
  const trace = traceHeadersOf((name) => context.trace?.[name]);
  const batch = new MessageBatch(now, restFieldNames);
  for (const [index, json] of incoming.entries()) {
    if (batch.issues.length >= issuesMax) break;
    const message = toMessage(json, target ?? json, now);
    const fault = payloadFault(json, message) ?? combinationFault(json, target ?? json);
    if (fault !== undefined) batch.issues.push({ path: `messages/${index}/${fault[0]}`, message: fault[1] });
    batch.add(index, message, json.payload !== undefined || fault !== undefined);
    // Added after the check: the trace does not count towards the sender's header limits.
    if (trace.length > 0 && json.headers?.traceparent === undefined)
      message.headers.push(...trace.filter(({ name }) => json.headers?.[name] === undefined));
    if (Array.isArray(json.payload)) batch.addSimilar(index, message, json.payload.slice(1));
  }
  return batch.finish();
}

function toMessage(json: IncomingMessage, { queue = '', topic }: NonNullable<BatchTarget>, now: number) {
  const { payload, headers, path = '', key = '', partition, ttlMs, dedupId, sequence } = json;
  return {
    queue,
    payload: Array.isArray(payload) ? payload[0]! : (payload ?? Buffer.from(json.payloadBase64 ?? '', 'base64')),
    contentType: json.contentType ?? (payload === undefined ? 'application/octet-stream' : 'application/json'),
    headers: headers === undefined ? [] : Object.entries(headers).map(([name, value]) => ({ name, value })),
    key,
    dueAt: dueAtOf(json, now),
    ttlMs,
    dedupId,
    sequence,
    // The spreads come last, because V8 adds all later fields one by one.
    ...(topic !== undefined && { topic: { name: topic, path }, partition }),
    ...(json.retain && { retain: true }),
    ...(json.replace && { replace: true }),
    ...deliveryOptionsOf(json),
  };
}

/** A message's earliest delivery time in ms since 1970, or 0 for "now". */
function dueAtOf({ delayMs, deliverAt }: IncomingMessage, now: number): number {
  if (delayMs !== undefined) return delayMs === 0 ? 0 : now + delayMs;
  const at = deliverAt === undefined ? 0 : parseTime(deliverAt);
  return at <= now ? 0 : at;
}

/** An error in the JSON form of a published message, such as bad base64. Undefined if there is none. */
type FormFault = readonly [field: string, message: string] | undefined;

function payloadFault(json: IncomingMessage, { payload, contentType }: OutgoingMessage): FormFault {
  if ((json.payload === undefined) === (json.payloadBase64 === undefined))
    return ['payload', 'is needed, or payloadBase64, and not both'];
  if (json.payload === undefined) {
    // Only canonical base64 is accepted. Encoding it again reveals every other form.
    const isCanonical = (payload as Buffer).toString('base64') === json.payloadBase64;
    return isCanonical ? undefined : ['payloadBase64', 'is not padded base64'];
  }
  if (Array.isArray(json.payload) || isJsonContent(contentType) || contentTypeFault(contentType) !== undefined)
    return undefined;
  return ['contentType', 'does not go with payload, which is JSON; send other content as payloadBase64'];
}

function combinationFault(json: IncomingMessage, { queue, topic }: NonNullable<BatchTarget>): FormFault {
  if (json.deliverAt !== undefined && json.delayMs !== undefined) return ['deliverAt', 'does not go with delayMs'];
  if ((queue === undefined) === (topic === undefined)) return ['queue', 'is needed, or topic, and not both'];
  if (topic !== undefined || (json.path ?? json.partition) === undefined) return undefined;
  return [json.path === undefined ? 'partition' : 'path', 'goes with a topic'];
}
