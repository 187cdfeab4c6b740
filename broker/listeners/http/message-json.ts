import { isUtf8 } from 'node:buffer';
import { isJsonContent } from '../../router/input-checks.ts';
import type {
  BrowsedMessage,
  Delivery,
  FeedMessage,
  FeedView,
  MessageStatus,
  SearchedPage,
  StoredMessage,
  TopicMessage,
} from '../../router/router.ts';
import { instantFormatter, toInstant } from './instant.ts';

/*
 * Answers that carry messages are written by hand. Stored payloads of JSON content are valid JSON text, so their bytes go into
 * the answer as they are: parsing and writing them again costs eight times as much (500 messages of 256 bytes, measured).
 * Tests hold what is written here against the schemas of the OpenAPI document.
 */

const publishedInstant = instantFormatter();
const leaseInstant = instantFormatter();
const plainText = /^[\w .:/@+;=-]*$/;

/** A JSON string. Most keys, names and tokens need no escaping, and finding that out is cheaper than `JSON.stringify`. */
const quote = (text: string): string => (plainText.test(text) ? `"${text}"` : JSON.stringify(text));

/** Collects text and stored bytes, and joins them once. */
class JsonChunks {
  readonly #chunks: Uint8Array[] = [];
  #text = '';

  write(text: string): void {
    this.#text += text;
  }

  writeBytes(bytes: Uint8Array): void {
    this.#chunks.push(Buffer.from(this.#text), bytes);
    this.#text = '';
  }

  join(): Buffer {
    this.#chunks.push(Buffer.from(this.#text));
    return Buffer.concat(this.#chunks);
  }
}

function headersJson(headers: StoredMessage['headers']): string {
  let text = '';
  for (const { name, value } of headers) text += `${text === '' ? '' : ','}${quote(name)}:${quote(value)}`;
  return `{${text}}`;
}

const asBase64 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');

/** Whether text goes out as `payloadText`: what the request has asked for. */
type AsText = boolean | undefined;

/** The fields of `MessageFields`, without the braces. */
function writeMessageFields(out: JsonChunks, message: StoredMessage, asText: AsText): void {
  out.write(
    `"id":${quote(message.id)},"publishedAt":"${publishedInstant(message.publishedAt)}","publishedBy":${quote(message.publishedBy)},"contentType":${quote(message.contentType)}`,
  );
  if (message.key !== '') out.write(`,"key":${quote(message.key)}`);
  if (message.address !== undefined) out.write(`,"address":${quote(message.address)}`);
  if (message.headers.length > 0) out.write(`,"headers":${headersJson(message.headers)}`);
  if (isJsonContent(message.contentType)) {
    out.write(',"payload":');
    out.writeBytes(message.payload);
  } else if (asText && isUtf8(message.payload)) {
    out.write(`,"payloadText":${JSON.stringify(Buffer.from(message.payload).toString('utf8'))}`);
  } else {
    out.write(`,"payloadBase64":"${asBase64(message.payload)}"`);
  }
}

/** Fields that may be absent, each with a comma before it. */
function optionalFields(fields: Readonly<Record<string, string | number | undefined>>): string {
  let text = '';
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined) text += `,"${name}":${typeof value === 'number' ? value : quote(value)}`;
  }
  return text;
}

const optionalInstant = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : toInstant(ms));

function writeDelivery(out: JsonChunks, delivery: Delivery, asText: AsText): void {
  out.write('{');
  writeMessageFields(out, delivery, asText);
  out.write(
    `,"lease":${quote(delivery.lease)},"attempt":${delivery.attempt},"leaseUntil":"${leaseInstant(delivery.leaseUntil)}"`,
  );
  out.write(delivery.isAlone ? ',"alone":true}' : '}');
}

/** `{messages: Delivery[]}` */
export function deliveriesJson(deliveries: readonly Delivery[], asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write('{"messages":[');
  for (const [index, delivery] of deliveries.entries()) {
    if (index > 0) out.write(',');
    writeDelivery(out, delivery, asText);
  }
  out.write(']}');
  return out.join();
}

/** A `Delivery` as an event of a stream: on one line, which a line break in a stored payload would end. */
export function deliveryEvent(delivery: Delivery, asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write(`id: ${delivery.id}\ndata: `);
  writeDelivery(out, { ...delivery, payload: withoutLineBreaks(delivery) }, asText);
  out.write('\n\n');
  return out.join();
}

/** In JSON text a line break stands between tokens only, where a space does as well. */
function withoutLineBreaks({ contentType, payload }: Delivery): Uint8Array {
  if (!isJsonContent(contentType) || !(payload.includes(lineFeed) || payload.includes(carriageReturn))) return payload;
  return payload.map((byte) => (byte === lineFeed || byte === carriageReturn ? space : byte));
}

const lineFeed = 10;
const carriageReturn = 13;
const space = 32;

/** `{messages: BrowsedMessage[], looked?, cursor?}` */
export function browsePageJson({ items, looked, cursor }: SearchedPage<BrowsedMessage>, asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write('{"messages":[');
  for (const [index, message] of items.entries()) {
    out.write(index === 0 ? '{' : ',{');
    writeMessageFields(out, message, asText);
    const { consumer, reason, error } = message;
    const instants = { dueAt: optionalInstant(message.dueAt), leaseUntil: optionalInstant(message.leaseUntil) };
    out.write(`,"state":"${message.state}","attempts":${message.attempts}`);
    out.write(`${optionalFields({ ...instants, consumer, reason, error })}}`);
  }
  out.write(`]${optionalFields({ looked, cursor })}}`);
  return out.join();
}

/** `{messages: TopicMessage[], looked?, cursor?}` */
export function topicMessagesJson({ items, looked, cursor }: SearchedPage<TopicMessage>, asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write('{"messages":[');
  for (const [index, message] of items.entries()) {
    out.write(index === 0 ? '{' : ',{');
    writeMessageFields(out, message, asText);
    out.write(`,"offset":${message.offset}}`);
  }
  out.write(`]${optionalFields({ looked, cursor })}}`);
  return out.join();
}

function writeFeedMessage(out: JsonChunks, message: FeedMessage, asText: AsText): void {
  out.write('{');
  writeMessageFields(out, message, asText);
  const { queue, dueAt } = message;
  out.write(`${optionalFields({ queue, dueAt: optionalInstant(dueAt) })}}`);
}

/** `FeedPage` */
export function feedPageJson({ messages, cursor, dropped, gap }: FeedView, asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write('{"messages":[');
  for (const [index, message] of messages.entries()) {
    if (index > 0) out.write(',');
    writeFeedMessage(out, message, asText);
  }
  out.write(`],"cursor":${quote(cursor)},"dropped":${dropped}${gap ? ',"gap":true' : ''}}`);
  return out.join();
}

function placeJson({ dueAt, events, expiresAt, leaseUntil, ...place }: MessageStatus['groups'][number]) {
  return {
    ...place,
    dueAt: optionalInstant(dueAt),
    expiresAt: optionalInstant(expiresAt),
    leaseUntil: optionalInstant(leaseUntil),
    events: events?.map((event) => ({ ...event, at: toInstant(event.at), dueAt: optionalInstant(event.dueAt) })),
  };
}

/** `MessageStatus` */
export function messageStatusJson(status: MessageStatus, asText?: AsText): Buffer {
  const out = new JsonChunks();
  out.write('{');
  writeMessageFields(out, status, asText);
  out.write(`,"groups":${JSON.stringify(status.groups.map(placeJson))}}`);
  return out.join();
}
