import { isUtf8 } from 'node:buffer';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { isJsonContent } from '../../../../proto/shared/text/json/json-scan.ts';
import { parseKeepingNumbers } from '../../../../proto/shared/text/json/parse-keeping-numbers.ts';
import type { FeedMessage, FeedView } from '../../../router/feed/feed-types.ts';
import type { SearchedPage } from '../../../router/lists/list-types.ts';
import type {
  BrowsedMessage,
  Delivery,
  MessageStatus,
  StoredMessage,
} from '../../../router/messages/message-types.ts';
import type { FinishedMessage, FinishedPage } from '../../../router/messages/read-finished.ts';
import type { TopicMessage } from '../../../router/topics/topic-types.ts';
import { joinSmallParts, largePayloadBytes } from '../../zero-copy-payloads.ts';
import { instantFormatter, withInstants } from './timestamps.ts';

// Responses with messages are serialised by hand. A stored JSON payload is valid JSON, so its bytes
// are copied into the response. Parsing and serialising it again measured eight times as slow (500
// messages of 256 bytes). Tests check the output against the OpenAPI schemas. Message ids and
// leases are made by the node, and need no escaping.

const publishedInstant = instantFormatter();
const leaseInstant = instantFormatter();
const plainText = /^[\w .:/@+;=-]*$/;

/**
 * Quotes a JSON string. Most need no escaping, and testing for that is cheaper than
 * `JSON.stringify`.
 */
const quote = (text: string): string => (plainText.test(text) ? `"${text}"` : JSON.stringify(text));

/** The size of a payload in a response, if it is not asked for as text. */
const payloadJsonBytes = ({ payload, contentType }: StoredMessage): number =>
  payload.length < largePayloadBytes || isJsonContent(contentType)
    ? payload.length
    : Math.ceil(payload.length / 3) * 4;

/** Builds a JSON response from text and stored payload bytes in one buffer. */
class JsonChunks {
  #buffer: Buffer;
  #length = 0;
  #text = '';

  /** `messages` are used to estimate the size of the response. */
  constructor(messages: readonly StoredMessage[]) {
    const expectedBytes = sumOf(messages, (message) => payloadJsonBytes(message) + 300);
    this.#buffer = Buffer.allocUnsafe(expectedBytes + 1024);
  }

  write(text: string): void {
    this.#text += text;
  }

  writeBytes(bytes: Uint8Array): void {
    this.#flush(bytes.length);
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  writeBase64(bytes: Uint8Array): void {
    const text = asBase64(bytes);
    if (bytes.length < largePayloadBytes) {
      this.write(text);
      return;
    }
    this.#flush(text.length);
    this.#length += this.#buffer.write(text, this.#length, 'latin1');
  }

  join(): Buffer {
    this.#flush(0);
    return this.#buffer.subarray(0, this.#length);
  }

  /** Writes the collected text, and leaves space for `more` bytes. */
  #flush(more: number): void {
    // A UTF-16 unit takes at most three bytes.
    const needed = this.#length + this.#text.length * 3 + more;
    if (needed > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2));
      this.#buffer.copy(larger, 0, 0, this.#length);
      this.#buffer = larger;
    }
    this.#length += this.#buffer.write(this.#text, this.#length);
    this.#text = '';
  }
}

/**
 * Wraps a function of one value, so that it is not computed again while the value stays the same.
 */
function keepingLast<T>(compute: (value: T) => string): (value: T) => string {
  let last: T | undefined;
  let result = '';
  return (value) => {
    if (value !== last) {
      result = flat(compute(value));
    }
    last = value;
    return result;
  };
}

/**
 * Returns the text in one piece. V8 keeps a concatenation as a tree, and would walk that tree at
 * each use.
 */
const flat = (text: string): string => Buffer.from(text).toString();

// The messages of a response mostly share these fields.
const publishedAtField = keepingLast((ms: number) => `","publishedAt":"${publishedInstant(ms)}"`);
const publishedByField = keepingLast((user: string) => `,"publishedBy":${quote(user)}`);
const contentTypeField = keepingLast((type: string) => `,"contentType":${quote(type)}`);
const leaseUntilField = keepingLast((ms: number) => `,"leaseUntil":"${leaseInstant(ms)}"`);

function headersJson(headers: StoredMessage['headers']): string {
  let text = '';
  for (const { name, value } of headers) {
    text += `${text === '' ? '' : ','}${quote(name)}:${quote(value)}`;
  }
  return `{${text}}`;
}

const asBase64 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');

/** Whether a response returns UTF-8 payloads that are not JSON as text instead of base64. */
type AsText = boolean | undefined;

/** The start of a message's JSON object: all fields before the payload. */
function storedFields(message: StoredMessage): string {
  const { id, publishedAt, publishedBy, contentType } = message;
  let text = `{"id":"${id}${publishedAtField(publishedAt)}${publishedByField(publishedBy)}${contentTypeField(contentType)}`;
  if (message.key !== '') {
    text += `,"key":${quote(message.key)}`;
  }
  if (message.address !== undefined) {
    text += `,"address":${quote(message.address)}`;
  }
  if (message.dedupId !== undefined) {
    text += `,"dedupId":${quote(message.dedupId)}`;
  }
  if (message.options) {
    text += optionalFields(message.options);
  }
  if (message.payloadDeleted) {
    text += ',"payloadDeleted":true';
  }
  if (message.retain) {
    text += ',"retain":true';
  }
  if (message.client !== undefined) {
    text += `,"client":${quote(message.client)}`;
  }
  if (message.headers.length > 0) {
    text += `,"headers":${headersJson(message.headers)}`;
  }
  return text;
}

/** Writes one message as a JSON object. `more` holds further fields, each with a leading comma. */
function writeMessage(out: JsonChunks, message: StoredMessage, asText: AsText, more: string): void {
  out.write(storedFields(message));
  if (isJsonContent(message.contentType)) {
    out.write(',"payload":');
    out.writeBytes(message.payload);
  } else if (asText && isUtf8(message.payload)) {
    out.write(`,"payloadText":${JSON.stringify(Buffer.from(message.payload).toString('utf8'))}`);
  } else {
    out.write(',"payloadBase64":"');
    out.writeBase64(message.payload);
    out.write('"');
  }
  out.write(`${more}}`);
}

/**
 * Serialises fields for appending to a JSON object, each with a leading comma. Skips undefined
 * values.
 */
function optionalFields(fields: Readonly<Record<string, string | number | undefined>>): string {
  let text = '';
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined) {
      text += `,"${name}":${typeof value === 'number' ? value : quote(value)}`;
    }
  }
  return text;
}

/**
 * Serialises `{ messages: […] }`. `fieldsOf` adds fields to each message, and `pageFields` to the
 * page.
 */
function pageJson<M extends StoredMessage>(
  messages: readonly M[],
  asText: AsText,
  fieldsOf: (message: M) => string,
  pageFields = '',
): Buffer {
  const out = new JsonChunks(messages);
  out.write('{"messages":[');
  for (const [index, message] of messages.entries()) {
    if (index > 0) {
      out.write(',');
    }
    writeMessage(out, message, asText, fieldsOf(message));
  }
  out.write(`]${pageFields}}`);
  return out.join();
}

function deliveryFields(delivery: Delivery): string {
  const { lease, attempt, leaseUntil, isAlone, isLastAttempt, retryPauseMs, takenBack } = delivery;
  const taken = takenBack ? `,"takenBack":${takenBack}` : '';
  const last = isLastAttempt ? ',"lastAttempt":true' : '';
  const alone = isAlone ? ',"alone":true' : '';
  const retryDelay = retryPauseMs ? `,"retryPauseMs":${retryPauseMs}` : '';
  return `,"lease":"${lease}","attempt":${attempt}${leaseUntilField(leaseUntil)}${last}${alone}${retryDelay}${taken}`;
}

export function deliveriesJson(deliveries: readonly Delivery[], asText?: AsText): Buffer {
  return pageJson(deliveries, asText, deliveryFields);
}

/**
 * Serialises deliveries as `ResponseReader` reads them: a line of JSON, and then the payloads as
 * they are stored.
 */
export function packDeliveries(deliveries: readonly Delivery[]): Uint8Array[] {
  const messages = deliveries.map(
    (one) => `${storedFields(one)},"payload":${one.payload.length}${deliveryFields(one)}}`,
  );
  const line = Buffer.from(`{"messages":[${messages.join()}]}\n`);
  return joinSmallParts([line, ...deliveries.map(({ payload }) => payload)]);
}

export function deliveryEvent(delivery: Delivery, asText?: AsText): Buffer {
  return messageEvent(delivery.id, delivery, asText, deliveryFields(delivery));
}

export function feedEvent(id: string, message: FeedMessage, asText?: AsText): Buffer {
  return messageEvent(id, message, asText, feedFields(message));
}

/** Serialises a message as a server-sent event. Its data must stay on one line. */
function messageEvent(id: string, message: StoredMessage, asText: AsText, more: string): Buffer {
  const out = new JsonChunks([message]);
  out.write(`id: ${id}\ndata: `);
  writeMessage(out, { ...message, payload: withoutLineBreaks(message) }, asText, more);
  out.write('\n\n');
  return out.join();
}

/**
 * Replaces line breaks in a JSON payload by spaces. That is safe, because JSON has them only
 * between tokens.
 */
function withoutLineBreaks({ contentType, payload }: StoredMessage): Uint8Array {
  if (
    !isJsonContent(contentType) ||
    !(payload.includes(lineFeed) || payload.includes(carriageReturn))
  ) {
    return payload;
  }
  return payload.map((byte) => (byte === lineFeed || byte === carriageReturn ? space : byte));
}

const lineFeed = 10;
const carriageReturn = 13;
const space = 32;

export function browsePageJson(
  { items, looked, cursor }: SearchedPage<BrowsedMessage>,
  asText?: AsText,
) {
  const fieldsOf = (message: BrowsedMessage) => {
    const {
      state,
      attempts,
      dueAt,
      leaseUntil,
      consumer,
      reason,
      error,
      blocks,
      blockedBy,
      idHeldBy,
      idKeptBy,
      postponed,
    } = message;
    const delivery = withInstants({ state, attempts, dueAt, leaseUntil, consumer, reason, error });
    return (
      optionalFields({ ...delivery, blocks, blockedBy, idHeldBy, idKeptBy }) +
      (postponed ? ',"postponed":true' : '')
    );
  };
  return pageJson(items, asText, fieldsOf, optionalFields({ looked, cursor }));
}

export function finishedPageJson({ items, looked, cursor, since }: FinishedPage, asText?: AsText) {
  const fieldsOf = ({ state, reason, endedAt, result }: FinishedMessage) =>
    optionalFields({
      state,
      reason,
      endedAt: endedAt && new Date(endedAt).toISOString(),
      resultContentType: result?.contentType,
      resultBase64: result && Buffer.from(result.payload).toString('base64'),
    });
  return pageJson(
    items,
    asText,
    fieldsOf,
    optionalFields({ looked, cursor, since: new Date(since).toISOString() }),
  );
}

export function topicMessagesJson(
  { items, looked, cursor, hint }: SearchedPage<TopicMessage> & { hint?: string | undefined },
  asText?: AsText,
) {
  return pageJson(
    items,
    asText,
    ({ offset }) => `,"offset":${offset}`,
    optionalFields({ looked, cursor, hint }),
  );
}

const feedFields = ({ queue, dueAt }: FeedMessage): string =>
  optionalFields(withInstants({ queue, dueAt }));

export function feedPageJson(
  { messages, cursor, dropped, gap }: FeedView,
  asText?: AsText,
): Buffer {
  return pageJson(
    messages,
    asText,
    feedFields,
    `${optionalFields({ cursor, dropped })}${gap ? ',"gap":true' : ''}`,
  );
}

export function latestMessagesJson(messages: readonly FeedMessage[], asText?: AsText): Buffer {
  return pageJson(messages, asText, feedFields, '');
}

export function messageStatusJson(status: MessageStatus, asText?: AsText): Buffer {
  const groups = status.groups.map((group) => ({
    ...withInstants(group),
    progress: group.progress && parseKeepingNumbers(group.progress),
    events: group.events?.map(withInstants),
  }));
  const out = new JsonChunks([status]);
  const { uuid, hiddenSubscriptions } = status;
  const fields = optionalFields({ uuid, hiddenSubscriptions });
  writeMessage(out, status, asText, `${fields},"groups":${JSON.stringify(groups)}`);
  return out.join();
}
