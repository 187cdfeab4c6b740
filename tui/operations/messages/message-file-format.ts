// The format of a file of saved messages: one JSON object per line, with the field names of the
// REST API. The terminal UI, `browse` and `read` write such a file, and `--saved` sends it.
import { limits } from '../../../proto/limits.ts';
import { deliveryOptions } from '../../../proto/options.ts';
import { escapeForTerminal } from '../../../proto/shared/text/json/escape-for-terminal.ts';
import { findValues, isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import type { OutgoingJson } from '../../client/client.ts';
import { encodeMessage, isMapping } from '../../client/internal.ts';
import { bytesText } from '../../text/number-text.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { safeJson } from '../../text/safe-text.ts';

/** The longest line. It has space for the largest payload in each of its forms. */
export const savedLineBytesMax = 4 * limits.payloadBytesMax;

/** The fields that describe the original message. A copy does not inherit them. */
const originFields = [
  'id',
  'publishedAt',
  'publishedBy',
  'queue',
  'address',
  'retain',
  'dedupId',
  'state',
  'attempts',
  'reason',
  'error',
  'dueAt',
  'postponed',
];
/** The further fields that `browse` and `read` write. */
const listedFields = [
  'client',
  'offset',
  'consumer',
  'leaseUntil',
  'blocks',
  'blockedBy',
  'idHeldBy',
  'idKeptBy',
  'endedAt',
  'result',
  'resultBase64',
  'resultContentType',
];
const sentFields = ['contentType', 'key', 'headers', ...Object.keys(deliveryOptions)];
const payloadFields = ['payload', 'payloadText', 'payloadBase64'];
const knownFields = new Set([...originFields, ...listedFields, ...sentFields, ...payloadFields]);

type Fields = Readonly<Record<string, unknown>>;

interface Content {
  readonly contentType: string;
  readonly bytes: Buffer;
}

/** A message that was read from a file. */
export interface SavedMessage {
  /** The address of the original, if it was published to a topic. */
  readonly address: string | undefined;
  /** The copy to send, without a destination. */
  readonly outgoing: OutgoingJson;
}

const pick = (from: object, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(from).filter(([name]) => names.includes(name)));

/** Encodes a message as one line, with its line feed. The line is safe to print in a terminal. */
export function encodeSavedLine(message: Content): string {
  const fields = safeJson(pick(message, [...originFields, ...sentFields]));
  return `${fields.slice(0, -1)},${payloadField(message)}}\n`;
}

/** Encodes a payload in the most readable form that keeps its exact bytes. */
function payloadField({ contentType, bytes }: Content): string {
  const text = utf8Of(bytes);
  if (text === undefined || /[\p{Cc}--[\t\n\r]]/v.test(text)) {
    return `"payloadBase64":"${bytes.toString('base64')}"`;
  }

  const fitsInLine = !/[\t\n\r]/.test(text) && text === escapeForTerminal(text.trim());
  return isJsonContent(contentType) && fitsInLine
    ? `"payload":${text}`
    : `"payloadText":${safeJson(text)}`;
}

/** Decodes and validates one line. @throws Error that says what is wrong with the line */
export function parseSavedLine(line: Uint8Array): SavedMessage {
  const fields = fieldsOf(line);
  const payload = payloadOf(fields, line);
  const { address, contentType } = fields;

  const unknown = Object.keys(fields).find((name) => !knownFields.has(name));
  if (unknown !== undefined) {
    throw new Error(
      `A saved message has no field ${safeJson(unknown.slice(0, 40))}. Correct or remove it.`,
    );
  }
  if (address !== undefined && typeof address !== 'string') {
    throw new Error('address is not text.');
  }
  if (typeof contentType !== 'string') {
    throw new Error('contentType must be a media type, such as "application/json".');
  }
  if ('payload' in fields && !isJsonContent(contentType) && !hasTextInPayload(fields)) {
    throw new Error('payload needs a JSON contentType. Use payloadText or payloadBase64.');
  }
  if (isJsonContent(contentType) && !isJson(utf8Of(payload) ?? '')) {
    throw new Error('The payload is not valid JSON. Correct it, or change contentType.');
  }

  const sent = { ...pick(fields, sentFields), ...remainingDelayOf(fields) };
  // The SDK's encoder checks the type and the limit of each field.
  encodeMessage('', { ...sent, payload });
  return { address, outgoing: { ...sent, payloadBase64: payload.toString('base64') } };
}

/** The rest of a sender's delay. The copy of a retrying or postponed message is ready at once. */
function remainingDelayOf({ dueAt, attempts, postponed }: Fields): { delayMs?: number } {
  if (dueAt === undefined || attempts || postponed) {
    return {};
  }
  const delayMs = typeof dueAt === 'string' ? Date.parse(dueAt) - Date.now() : Number.NaN;
  if (Number.isNaN(delayMs)) {
    throw new Error('dueAt must be a time, such as "2030-01-31T12:00:00Z".');
  }
  return delayMs > 0 ? { delayMs } : {};
}

/** Whether a line has a text as its `payload`, as the commands write it. */
const hasTextInPayload = ({ contentType, payload }: Fields): boolean =>
  typeof payload === 'string' &&
  /^text\//i.test(String(contentType)) &&
  !isJsonContent(String(contentType));

function fieldsOf(line: Uint8Array): Fields {
  if (line.length > savedLineBytesMax) {
    throw new Error(
      `The line exceeds ${bytesText(savedLineBytesMax)}. Write one message per line.`,
    );
  }
  const text = utf8Of(line);
  if (text === undefined) {
    throw new Error('The line is not valid UTF-8. Save the file as UTF-8.');
  }

  const fields: unknown = isJson(text) ? JSON.parse(text) : undefined;
  if (!isMapping(fields)) {
    throw new Error('The line is not a valid JSON object. Write one whole message per line.');
  }
  return fields;
}

function payloadOf(fields: Fields, line: Uint8Array): Buffer {
  const [name, second] = payloadFields.filter((each) => each in fields);
  if (name === undefined) {
    throw new Error(
      'The line has no payload, payloadText or payloadBase64. For a file of bare payloads, use --lines -f FILE.',
    );
  }
  if (second !== undefined) {
    throw new Error(`The line has both ${name} and ${second}. Remove one.`);
  }

  // The parsed value has lost long numbers and white space, so the bytes come from the line.
  if (name === 'payload' && !hasTextInPayload(fields)) {
    const { start, end } = findValues(line, [name])![0]!;
    return Buffer.from(line.subarray(start, end));
  }

  const value = fields[name];
  if (typeof value !== 'string') {
    throw new Error(`${name} is not text.`);
  }
  const encoding = name === 'payloadBase64' ? 'base64' : 'utf8';
  const bytes = Buffer.from(value, encoding);
  if (bytes.toString(encoding) !== value) {
    throw new Error(`${name} is not valid ${encoding === 'utf8' ? 'Unicode' : 'padded base64'}.`);
  }
  return bytes;
}
