import type { OutgoingJson } from '../../../proto/http/messages.ts';
import { contentTypeFault, isJsonContent, issuesMax, MessageBatch } from '../../router/input-checks.ts';
import type { OutgoingMessage } from '../../router/router.ts';

/** A message of a request body. `payload` holds the bytes of its JSON text. */
export type IncomingMessage = Omit<OutgoingJson, 'payload'> & { readonly payload?: Uint8Array };

/** The queue or topic that the URL names. Undefined if each message names its own. */
export type BatchTarget = { readonly queue?: string; readonly topic?: string } | undefined;

interface BatchContext {
  readonly target: BatchTarget;
  readonly now: number;
  /** The trace header of the request. It is added to messages that have none. */
  readonly traceparent?: string | undefined;
}

/** W3C Trace Context, version 0. A header of any other form is ignored. */
const traceForm = /^00-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}$/;
const restFieldNames = { payload: 'payloadBase64', dueAt: 'deliverAt' };

/** Converts and checks the messages of a request. Throws `InvalidFields` or `batch_too_large`. */
export function toOutgoing(incoming: readonly IncomingMessage[], context: BatchContext): readonly OutgoingMessage[] {
  const { target, now, traceparent = '' } = context;
  const trace = traceForm.test(traceparent) ? { name: 'traceparent', value: traceparent } : undefined;
  const batch = new MessageBatch(now, restFieldNames);
  for (const [index, json] of incoming.entries()) {
    if (batch.issues.length >= issuesMax) break;
    const message = toMessage(json, target ?? json, now);
    const fault = payloadFault(json, message) ?? combinationFault(json, target ?? json);
    if (fault !== undefined) batch.issues.push({ path: `messages/${index}/${fault[0]}`, message: fault[1] });
    batch.add(index, message, json.payload !== undefined || fault !== undefined);
    // Added after the check: the trace does not count towards the sender's header limits.
    if (trace !== undefined && json.headers?.traceparent === undefined) message.headers.push(trace);
  }
  return batch.finish();
}

function toMessage(json: IncomingMessage, { queue = '', topic }: NonNullable<BatchTarget>, now: number) {
  const { payload, headers, path = '', key = '', partition, ttlMs, dedupId, sequence } = json;
  return {
    queue,
    ...(topic !== undefined && { topic: { name: topic, path }, partition }),
    payload: payload ?? Buffer.from(json.payloadBase64 ?? '', 'base64'),
    contentType: json.contentType ?? (payload === undefined ? 'application/octet-stream' : 'application/json'),
    headers: headers === undefined ? [] : Object.entries(headers).map(([name, value]) => ({ name, value })),
    key,
    dueAt: dueAtOf(json, now),
    ttlMs,
    dedupId,
    sequence,
  };
}

/** The due time in ms since 1970, or 0 for "now". */
function dueAtOf({ delayMs, deliverAt }: IncomingMessage, now: number): number {
  if (delayMs !== undefined) return delayMs === 0 ? 0 : now + delayMs;
  const at = deliverAt === undefined ? 0 : Date.parse(deliverAt);
  return at <= now ? 0 : at;
}

/** A fault that only the JSON form of a message can have. The router's checks find all others. */
type FormFault = readonly [field: string, message: string] | undefined;

function payloadFault(json: IncomingMessage, { payload, contentType }: OutgoingMessage): FormFault {
  if ((json.payload === undefined) === (json.payloadBase64 === undefined))
    return ['payload', 'is needed, or payloadBase64, and not both'];
  if (json.payload === undefined) {
    // Only canonical base64 is accepted. Encoding it again reveals every other form.
    const isCanonical = (payload as Buffer).toString('base64') === json.payloadBase64;
    return isCanonical ? undefined : ['payloadBase64', 'is not padded base64'];
  }
  if (isJsonContent(contentType) || contentTypeFault(contentType) !== undefined) return undefined;
  return ['contentType', 'does not go with payload, which is JSON; send other content as payloadBase64'];
}

function combinationFault(json: IncomingMessage, { queue, topic }: NonNullable<BatchTarget>): FormFault {
  if (json.deliverAt !== undefined && json.delayMs !== undefined) return ['deliverAt', 'does not go with delayMs'];
  if ((queue === undefined) === (topic === undefined)) return ['queue', 'is needed, or topic, and not both'];
  if (topic !== undefined || (json.path ?? json.partition) === undefined) return undefined;
  return [json.path === undefined ? 'partition' : 'path', 'goes with a topic'];
}
