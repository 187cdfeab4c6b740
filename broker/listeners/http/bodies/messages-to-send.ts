import type { OutgoingJson } from '../../../../proto/http/messages.ts';
import { deliveryOptionsOf } from '../../../../proto/options.ts';
import { isJsonContent } from '../../../../proto/shared/text/json/json-scan.ts';
import { parseTime } from '../../../../proto/shared/text/parse-time.ts';
import { type TraceName, traceHeadersOf } from '../../../../proto/shared/text/trace-headers.ts';
import { contentTypeProblem, issuesMax, MessageBatch } from '../../../router/input-checks.ts';
import type { MessageToSend } from '../../../router/messages/message-types.ts';

/**
 * A message of a request body. `payload` holds the bytes of its JSON text, or in a packed batch a
 * list of payloads.
 */
export type BodyMessage = Omit<OutgoingJson, 'payload'> & {
  readonly payload?: Uint8Array | Uint8Array[];
};

/**
 * The destination of a whole batch of messages, from the request's URL. Undefined if each message
 * names its own.
 */
export type BatchTarget = { readonly queue?: string; readonly topic?: string } | undefined;

export interface BatchContext {
  readonly target: BatchTarget;
  readonly now: number;
  /** The latest date that has certainly passed. Default: `now`. */
  readonly earliest?: number;
  /** The trace headers of the request. They are added to messages that have no trace. */
  readonly trace?: Readonly<Partial<Record<TraceName, string | undefined>>>;
}

const restFieldNames = { payload: 'payloadBase64', dueAt: 'deliverAt' };

/** Converts and checks the messages of a request. Throws `InvalidFields` or `batch_too_large`. */
export function toMessagesToSend(
  incoming: readonly BodyMessage[],
  context: BatchContext,
): readonly MessageToSend[] {
  const { target, now } = context;
  const trace = traceHeadersOf((name) => context.trace?.[name]);
  const batch = new MessageBatch(now, restFieldNames);

  for (const [index, json] of incoming.entries()) {
    if (batch.issues.length >= issuesMax) {
      break;
    }

    const message = toMessage(json, target ?? json, context);
    const problem = payloadProblem(json, message) ?? combinationProblem(json, target ?? json);
    if (problem !== undefined) {
      const [field, text] = problem;
      batch.issues.push({ path: `messages/${index}/${field}`, message: text });
    }
    batch.add(index, message, json.payload !== undefined || problem !== undefined);

    // Added after the check: the trace does not count towards the sender's header limits.
    if (trace.length > 0 && json.headers?.traceparent === undefined) {
      message.headers.push(...trace.filter(({ name }) => json.headers?.[name] === undefined));
    }
    if (Array.isArray(json.payload)) {
      batch.addSimilar(index, message, json.payload.slice(1));
    }
  }
  return batch.finish();
}

function toMessage(
  json: BodyMessage,
  { queue = '', topic }: NonNullable<BatchTarget>,
  context: BatchContext,
) {
  const { payload, headers, path = '', key = '', partition, ttlMs, dedupId, sequence } = json;
  return {
    queue,
    payload: Array.isArray(payload)
      ? payload[0]!
      : (payload ?? Buffer.from(json.payloadBase64 ?? '', 'base64')),
    contentType:
      json.contentType ?? (payload === undefined ? 'application/octet-stream' : 'application/json'),
    headers:
      headers === undefined
        ? []
        : Object.entries(headers).map(([name, value]) => ({ name, value })),
    key,
    dueAt: dueAtOf(json, context),
    ttlMs,
    dedupId,
    sequence,
    // The spreads come last, because V8 adds all later fields one by one.
    ...(topic !== undefined && { topic: { name: topic, path }, partition }),
    ...(json.retain && { retain: true }),
    ...(json.replace && { replace: true }),
    ...(json.maxDelayMs && { maxDelayMs: json.maxDelayMs }),
    ...deliveryOptionsOf(json),
  };
}

/** A message's earliest delivery time in ms since 1970, or 0 for "now". */
function dueAtOf(
  { delayMs, deliverAt }: BodyMessage,
  { now, earliest = now }: BatchContext,
): number {
  if (delayMs !== undefined) {
    return delayMs === 0 ? 0 : now + delayMs;
  }
  const at = deliverAt === undefined ? 0 : parseTime(deliverAt);
  return at <= earliest ? 0 : at;
}

/**
 * An error in the JSON form of a published message, such as bad base64. Undefined if there is none.
 */
type FormProblem = readonly [field: string, message: string] | undefined;

function payloadProblem(json: BodyMessage, { payload, contentType }: MessageToSend): FormProblem {
  if ((json.payload === undefined) === (json.payloadBase64 === undefined)) {
    return ['payload', 'is needed, or payloadBase64, and not both'];
  }

  if (json.payload === undefined) {
    // Only canonical base64 is accepted. Encoding it again reveals every other form.
    const isCanonical = (payload as Buffer).toString('base64') === json.payloadBase64;
    return isCanonical ? undefined : ['payloadBase64', 'is not padded base64'];
  }

  if (
    Array.isArray(json.payload) ||
    isJsonContent(contentType) ||
    contentTypeProblem(contentType) !== undefined
  ) {
    return undefined;
  }
  return [
    'contentType',
    'does not go with payload, which is JSON; send other content as payloadBase64',
  ];
}

function combinationProblem(
  json: BodyMessage,
  { queue, topic }: NonNullable<BatchTarget>,
): FormProblem {
  if (json.deliverAt !== undefined && json.delayMs !== undefined) {
    return ['deliverAt', 'does not go with delayMs'];
  }
  if ((queue === undefined) === (topic === undefined)) {
    return ['queue', 'is needed, or topic, and not both'];
  }
  if (topic !== undefined || (json.path ?? json.partition) === undefined) {
    return undefined;
  }
  return [json.path === undefined ? 'partition' : 'path', 'goes with a topic'];
}
