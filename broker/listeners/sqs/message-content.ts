// Converts between the body and attributes of an SQS message and the payload and headers of a
// Chasqui message.

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { limits } from '../../../proto/limits.ts';
import { deadHeaderPrefix } from '../../../proto/options.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { payloadProblem } from '../../router/input-checks.ts';
import type { MessageContent, StoredMessage } from '../../router/messages/message-types.ts';
import { isObject, parseObject, RequestFields } from './decode-request.ts';
import { forbiddenCharacter } from './encode-response.ts';
import { invalid, SqsError } from './sqs-error.ts';

/** A message attribute. A binary value is in base64. */
export interface MessageAttribute {
  readonly name: string;
  readonly type: string;
  readonly value: string;
}

export interface SqsContent {
  readonly body: string;
  readonly attributes: readonly MessageAttribute[];
  readonly dedupId?: string | undefined;
  /** The system attribute `AWSTraceHeader`. */
  readonly trace?: string | undefined;
}

/**
 * The header with the facts that other headers cannot hold, as JSON: `types`, `dedupId` and
 * `trace`.
 */
const factsHeader = 'aws.sqs';
/** The type of a payload that holds `body` and `headers`, because the headers are too large. */
const envelopeType = 'application/vnd.chasqui.sqs+json';
/** The rest of the limit stays free for the headers that a dead letter gets. */
const headerBytesMax = limits.headerBytesMax - 2 * limits.reasonBytesMax;
const attributesMax = 10;

const nameForm = /^(?!aws\.|amazon\.|\.|.*\.\.|.*\.$)[\p{L}\p{M}\p{N}_.-]+$/iu;
const typeForm = /^(?:String|Number|Binary)(?:\.[^\p{C}]{1,249})?$/u;
const numberForm = /^[+-]?(?:\d{1,200}(?:\.\d{0,200})?|\.\d{1,200})(?:e[+-]?\d{1,3})?$/i;

export const isBinary = ({ type }: MessageAttribute): boolean => type.startsWith('Binary');
const bytesOf = (attribute: MessageAttribute) =>
  Buffer.from(attribute.value, isBinary(attribute) ? 'base64' : 'utf8');

/** Says which rule of SQS an attribute breaks. Undefined if it is valid. */
function attributeProblem(attribute: MessageAttribute): string | undefined {
  const { name, type, value } = attribute;
  if (name.length > 256 || !nameForm.test(name)) {
    return 'needs a name of up to 256 letters, digits, _, - and single inner dots, without AWS. or Amazon. in front';
  }
  if (!typeForm.test(type)) {
    return 'needs the type String, Number or Binary, with an optional .suffix';
  }
  if (value === '') {
    return `needs a ${isBinary(attribute) ? 'BinaryValue' : 'StringValue'} that is not empty`;
  }
  if (isBinary(attribute)) {
    return bytesOf(attribute).toString('base64') === value ? undefined : 'is not base64';
  }
  if (type.startsWith('Number') && !numberForm.test(value)) {
    return 'is not a number';
  }
  return forbiddenCharacter.test(value) ? 'has a character that SQS forbids' : undefined;
}

function readAttributes(fields: RequestFields, field: string): MessageAttribute[] {
  const given = fields.map(field);
  if (given.length > attributesMax) {
    throw invalid(`A message has at most ${attributesMax} attributes.`);
  }
  return given.map(([name, content]) => {
    const parts = new RequestFields(content, `The attribute ${name}`);
    const type = parts.text('DataType') ?? '';
    const attribute = {
      name,
      type,
      value: parts.text(type.startsWith('Binary') ? 'BinaryValue' : 'StringValue') ?? '',
    };
    const problem = name.startsWith(deadHeaderPrefix)
      ? 'has a reserved name'
      : attributeProblem(attribute);
    if (problem !== undefined) {
      throw invalid(`The message attribute '${name.slice(0, 256)}' ${problem}.`);
    }
    return attribute;
  });
}

/** Reads and checks the body and the attributes of a message to send. */
export function readContent(fields: RequestFields): SqsContent {
  const body = fields.required('MessageBody');
  if (forbiddenCharacter.test(body)) {
    throw new SqsError(
      'InvalidMessageContents',
      'The body has a character that SQS forbids. Send it in base64.',
    );
  }
  const system = readAttributes(fields, 'MessageSystemAttributes');
  if (system.some(({ name, type }) => name !== 'AWSTraceHeader' || type !== 'String')) {
    throw invalid('The only system attribute is AWSTraceHeader, of the type String.');
  }
  return { body, attributes: readAttributes(fields, 'MessageAttributes'), trace: system[0]?.value };
}

/** The size by which SQS limits a message. */
export function sizeOf({ body, attributes }: SqsContent): number {
  const sizes = attributes.map(
    (one) => Buffer.byteLength(one.name + one.type) + bytesOf(one).length,
  );
  return Buffer.byteLength(body) + sumOf(sizes);
}

/** The MD5 digest by which SDKs check attributes. Without attributes there must be none. */
export function digestOf(attributes: readonly MessageAttribute[]): string | undefined {
  if (attributes.length === 0) {
    return undefined;
  }
  const digest = createHash('md5');
  const add = (bytes: Buffer) => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    digest.update(length).update(bytes);
  };
  for (const attribute of attributes.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    add(Buffer.from(attribute.name));
    add(Buffer.from(attribute.type));
    digest.update(Buffer.of(isBinary(attribute) ? 2 : 1));
    add(bytesOf(attribute));
  }
  return digest.digest('hex');
}

export function toStored({
  body,
  attributes,
  dedupId,
  trace,
}: SqsContent): Omit<MessageContent, 'key'> {
  const headers = attributes.map(({ name, value }) => ({ name, value }));
  const typed = attributes
    .filter(({ type }) => type !== 'String')
    .map(({ name, type }) => [name, type]);
  const facts = JSON.stringify({ types: typed[0] && Object.fromEntries(typed), dedupId, trace });
  if (facts !== '{}') {
    headers.push({ name: factsHeader, value: facts });
  }
  if (sumOf(headers, ({ name, value }) => Buffer.byteLength(name + value)) > headerBytesMax) {
    const envelope = {
      body,
      headers: Object.fromEntries(headers.map(({ name, value }) => [name, value])),
    };
    return {
      payload: Buffer.from(JSON.stringify(envelope)),
      contentType: envelopeType,
      headers: [],
    };
  }
  const payload = Buffer.from(body);
  const isJson = /^\s*[[{]/.test(body) && payloadProblem(payload, 'application/json') === undefined;
  return { payload, contentType: isJson ? 'application/json' : 'text/plain', headers };
}

const textOrNothing = (value: unknown) => (typeof value === 'string' ? value : undefined);

/**
 * Converts a stored message. Any producer may have written it, so headers that SQS does not allow
 * are left out.
 */
export function fromStored({
  payload,
  contentType,
  headers: outer,
  address,
}: StoredMessage): SqsContent {
  const stored = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const envelope = contentType === envelopeType ? parseObject(stored.toString()) : undefined;
  const bytes = typeof envelope?.body === 'string' ? Buffer.from(envelope.body) : stored;
  const headers = new Map(isObject(envelope?.headers) ? Object.entries(envelope.headers) : []);
  for (const { name, value } of outer) {
    headers.set(name, value);
  }
  if (address !== undefined) {
    headers.set('chasqui.address', address);
  }
  const text = bytes.toString();
  const isText = isUtf8(bytes) && !forbiddenCharacter.test(text);
  if (!isText) {
    headers.set('chasqui.encoding', 'base64');
  }
  const { types, dedupId, trace } = parseObject(textOrNothing(headers.get(factsHeader))) ?? {};
  const attributes = Array.from(headers, ([name, value]) => {
    return {
      name,
      type: textOrNothing(Object(types)[name]) ?? 'String',
      value: textOrNothing(value) ?? '',
    };
  });
  return {
    body: isText ? text : bytes.toString('base64'),
    attributes: attributes.filter((attribute) => attributeProblem(attribute) === undefined),
    dedupId: textOrNothing(dedupId),
    trace: textOrNothing(trace),
  };
}
