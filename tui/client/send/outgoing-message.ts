import { limits } from '../../../proto/limits.ts';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import {
  type MessageOptions,
  mapOptions,
  messageOptions,
  queueMessageOptions,
  topicMessageOptions,
} from '../../../proto/options.ts';
import {
  encodeUtf8,
  isAnyArrayBuffer,
  joinBytes,
  utf8Length,
} from '../../../proto/shared/bytes.ts';
import { jobNameHeader } from '../../../proto/shared/text/job-name-header.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { parseTime } from '../../../proto/shared/text/parse-time.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { TraceHeaders } from '../tracing.ts';
import { encodeJson, invalidFieldError } from './encode-json.ts';
import { roundUpDelay } from './round-up-delay.ts';

/** A message to send. docs/commands.md#options explains its options. */
export interface OutgoingMessage<Payload = unknown> extends MessageOptions {
  /**
   * A JSON value, bytes (ArrayBuffer, typed array or Blob), or text with a `contentType` that is
   * not JSON. To send JSON text unchanged, pass its bytes with the content type `application/json`.
   * A bigint is sent as an integer. NaN, Infinity and invalid dates are refused.
   * A Blob is read first, so later messages may overtake it.
   */
  readonly payload: Payload;
  /**
   * The name of the job, by which `work({ resize, mail })` chooses a handler. It is the header
   * `chasqui-name`.
   */
  readonly name?: string | undefined;
  /**
   * Deliver the message at this time or later. Text is ISO 8601 with a zone. Use either this or
   * `delayMs`.
   */
  readonly deliverAt?: Date | string | undefined;
  /**
   * For a topic: keep the message as the latest of its address, beyond the retention. A payload of
   * zero bytes clears the address. A retained message cannot have a key or a delay.
   */
  readonly retain?: boolean | undefined;
  /**
   * For a queue with `dedupUntil: 'end'`: replace the waiting message with this `dedupId`. If that
   * message is leased, this one runs after it.
   */
  readonly replace?: boolean | undefined;
  /**
   * The longest time for which sends with `replace` may put the job off, in ms from the first of
   * them.
   */
  readonly maxDelayMs?: number | undefined;

  // The fields below are inherited. They are repeated only so that editors show their
  // documentation.
  /**
   * Identifies what the message is about, such as `order-42`. A topic keeps messages of one key in
   * order.
   */
  readonly key?: MessageOptions['key'];
  /** Deliver the message only after this many milliseconds. */
  readonly delayMs?: MessageOptions['delayMs'];
  /** The message's time to live (TTL), in milliseconds. */
  readonly ttlMs?: MessageOptions['ttlMs'];
  /** The message's headers: names with text values. */
  readonly headers?: MessageOptions['headers'];
  /**
   * The payload's media type. Default: `application/json`, or `application/octet-stream` for bytes.
   */
  readonly contentType?: MessageOptions['contentType'];
  /**
   * A second message with this id is not stored and gets the first one's receipt. See the queue's
   * `dedupUntil`.
   */
  readonly dedupId?: MessageOptions['dedupId'];
  /** From 0, the default, to 9. Messages with a higher priority are delivered first. */
  readonly priority?: MessageOptions['priority'];
  /**
   * The number of attempts before this message becomes a dead letter. Default: the limit of its
   * queue.
   */
  readonly maxAttempts?: MessageOptions['maxAttempts'];
  /** The retry delay, in milliseconds. It overrides the queue's retry delay, maximum and jitter. */
  readonly retryDelayMs?: MessageOptions['retryDelayMs'];
  /**
   * Exponential backoff: the retry delay doubles after each failure, up to this many milliseconds.
   * Default: it does not grow.
   */
  readonly retryMaxDelayMs?: MessageOptions['retryMaxDelayMs'];
  /** Shortens each retry delay at random, by up to this percentage. */
  readonly retryJitter?: MessageOptions['retryJitter'];
}

/** A message that is encoded once for all retries. */
export interface EncodedMessage {
  /** The JSON of all fields but the payload, without the closing brace. */
  readonly fields: string;
  /** JSON text, or bytes. */
  readonly payload: string | Uint8Array;
  /** The size of the payload in bytes. */
  readonly size: number;
}

/**
 * Encodes a message. Its fields begin with `start`, such as `{"queue":"orders"`. `trace` holds the
 * headers of the active trace.
 * @throws ChasquiError `invalid_request` naming the field that is wrong, `payload_too_large`.
 */
export function encodeMessage(
  start: string,
  message: OutgoingMessage,
  trace?: TraceHeaders,
): EncodedMessage {
  if (message.name !== undefined) {
    return encodeMessage(start, withNameHeader(message), trace);
  }

  const payload = encodePayload(message);
  const size = typeof payload === 'string' ? utf8Length(payload) : payload.length;
  // The client checks the size, because the node would refuse the whole request for a payload that
  // is far too large.
  if (size > limits.payloadBytesMax) {
    throw new ChasquiError('payload_too_large', { detail: `The payload has ${size} bytes.` });
  }

  const isUntyped = typeof payload !== 'string' && message.contentType === undefined;
  let fields = isUntyped ? `${start},"contentType":"application/octet-stream"` : start;
  // Every field is checked, so a misspelt or unsupported option is refused and not ignored.
  for (const name in message) {
    const value = (message as unknown as Record<string, unknown>)[name];
    const isWrittenLater = name === 'payload' || (name === 'headers' && trace !== undefined);
    if (isWrittenLater || value === undefined) {
      continue;
    }
    const encode = Object.hasOwn(encoders, name) ? encoders[name]! : unknownField;
    fields += `,"${name}":${encode(value, name)}`;
  }
  if (trace !== undefined) {
    fields += `,"headers":${encodeTraced(message.headers, trace)}`;
  }

  return { fields, payload, size };
}

function withNameHeader({ name, headers = {}, ...fields }: OutgoingMessage): OutgoingMessage {
  if (typeof name !== 'string' || name === '') {
    throw invalidFieldError('/name', 'must be a text that is not empty');
  }
  // The copy below would hide that the headers are no plain object.
  encodeHeaders(headers);
  return { ...fields, headers: { ...headers, [jobNameHeader]: name } };
}

/**
 * Encodes a message's headers with those of a trace, as far as they fit. A message with a trace of
 * its own keeps it.
 */
function encodeTraced(own: TraceHeaders = {}, trace: TraceHeaders): string {
  let json = encodeHeaders(own);
  let headers = own;
  try {
    const added = own.traceparent === undefined ? Object.entries(trace) : [];
    for (const [name, value] of added) {
      headers = { [name]: value, ...headers };
      json = encodeHeaders(headers);
    }
  } catch {
    // A trace must not get a valid message refused.
  }
  return json;
}

/**
 * Encodes a message's path within its topic as a JSON field with a leading comma. An empty path
 * gives no field.
 */
export function encodePath(path: string): string {
  return path === '' ? '' : `,"path":${text(path, 'path', limits.addressBytesMax)}`;
}

type Encoder = (value: unknown, name: string) => string;

const encoders: Readonly<Record<string, Encoder>> = {
  ...mapOptions({ ...messageOptions, ...queueMessageOptions, ...topicMessageOptions }, encoderOf),
  delayMs: (value, name) => integer(roundUpDelay(value as number), name, 0, limits.delayMsMax),
  deliverAt: encodeInstant,
};

export const isMessageField = (name: string): boolean =>
  name === 'name' || Object.hasOwn(encoders, name);

function encoderOf(spec: OptionSpec): Encoder {
  if (spec.type === 'headers') {
    return encodeHeaders;
  }
  if (spec.type === 'text') {
    return (value, name) => text(value, name, spec.max);
  }
  if ('max' in spec) {
    return (value, name) => integer(value, name, spec.min, spec.max);
  }
  return (value) => JSON.stringify(value);
}

/**
 * Returns a payload as JSON text or as bytes. Bytes are copied, because the program may reuse its
 * buffer.
 */
function encodePayload({ payload, contentType }: OutgoingMessage): string | Uint8Array {
  if (ArrayBuffer.isView(payload)) {
    return joinBytes([new Uint8Array(payload.buffer, payload.byteOffset, payload.byteLength)]);
  }
  if (isAnyArrayBuffer(payload)) {
    return joinBytes([new Uint8Array(payload)]);
  }
  if (typeof payload === 'string' && contentType !== undefined && !isJsonContent(contentType)) {
    return encodeUtf8(payload);
  }

  if (payload === undefined) {
    throw invalidFieldError('/payload', 'is missing: write send({ payload: … })');
  }
  if (contentType !== undefined && !isJsonContent(contentType)) {
    throw invalidFieldError('/contentType', 'is not JSON, so the payload must be text or bytes');
  }
  return encodeJson(payload, '/payload');
}

function text(value: unknown, name: string, bytesMax: number): string {
  if (typeof value !== 'string') {
    throw invalidFieldError(`/${name}`, 'is not text');
  }
  if (!value.isWellFormed()) {
    throw invalidFieldError(`/${name}`, 'has half of a surrogate pair');
  }
  if (utf8Length(value) > bytesMax) {
    throw invalidFieldError(`/${name}`, `is longer than ${bytesMax} bytes`);
  }
  return JSON.stringify(value);
}

function encodeHeaders(value: unknown): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalidFieldError('/headers', 'is not an object');
  }
  if (Symbol.iterator in value) {
    throw invalidFieldError('/headers', 'is not a plain object: use Object.fromEntries(headers)');
  }

  const entries = Object.entries(value);
  if (entries.length > limits.headersMax) {
    throw invalidFieldError('/headers', `has more than ${limits.headersMax} fields`);
  }

  let bytes = 0;
  for (const [name, one] of entries) {
    if (typeof one !== 'string') {
      throw invalidFieldError(`/headers/${name}`, 'is not text');
    }
    bytes += utf8Length(name) + utf8Length(one);
  }
  if (bytes > limits.headerBytesMax) {
    throw invalidFieldError('/headers', `is larger than ${limits.headerBytesMax} bytes`);
  }

  return JSON.stringify(value);
}

function integer(value: unknown, name: string, min: number, max: number): string {
  if (!Number.isInteger(value) || (value as number) < min || (value as number) > max) {
    throw invalidFieldError(`/${name}`, `is not an integer from ${min} to ${max}`);
  }
  return String(value);
}

function encodeInstant(value: unknown): string {
  const ms = instantMsOf(value);
  if (Number.isNaN(ms)) {
    throw invalidFieldError(
      '/deliverAt',
      'is no valid time: pass a Date, or write it with a zone, as in 2030-01-31T12:00:00Z',
    );
  }
  return JSON.stringify(new Date(ms).toISOString());
}

/** The date of a `deliverAt` value, in ms since 1970. NaN if the value is no valid time. */
function instantMsOf(value: unknown): number {
  if (value instanceof Date) {
    return value.getTime();
  }
  if (typeof value !== 'string') {
    return Number.NaN;
  }

  // The texts that a Date writes itself are not ISO 8601, but have only one meaning.
  const date = new Date(value);
  const isTextOfDate = value === date.toUTCString() || value === date.toString();
  return isTextOfDate ? date.getTime() : parseTime(value);
}

function unknownField(_value: unknown, name: string): never {
  throw invalidFieldError(`/${name}`, 'is not a field of a message');
}
