// The router checks all input that it stores or passes to a partition, so every protocol has the
// same rules. Types are checked too: a plugin may be plain JavaScript, and a value that cannot be
// encoded would stop the node.

import { isUtf8 } from 'node:buffer';
import { Check, Compile, Errors, type Validator, type XSchema } from 'typebox/schema';
import { QueueName } from '../../proto/http/common-schemas.ts';
import { ReceiveRequest, SettleRequest } from '../../proto/http/messages.ts';
import { limits } from '../../proto/limits.ts';
import { type DeliveryOptions, deliveryOptions, deliveryOptionsOf } from '../../proto/options.ts';
import { isJsonContent } from '../../proto/shared/text/json/json-scan.ts';
import { jsonProblem } from '../../proto/shared/text/json/json-syntax.ts';
import { BrokerError } from '../core/broker-error.ts';
import type * as api from './messages/message-types.ts';

/** One invalid field, for example `messages/0/key` and "has more than 256 bytes". */
export interface ValidationIssue {
  readonly path: string;
  readonly message: string;
}

/** A validation error lists about this many invalid fields at most. */
export const issuesMax = 20;

/** An `invalid_request` error that lists the invalid fields. Its detail names the first one. */
export class InvalidFields extends BrokerError {
  readonly issues: readonly ValidationIssue[];

  constructor(issues: readonly ValidationIssue[]) {
    super('invalid_request', { detail: `${issues[0]?.path} ${issues[0]?.message}.` });
    this.issues = issues;
  }
}

export const invalidField = (path: string, message: string): InvalidFields =>
  new InvalidFields([{ path, message }]);

/** Checks the name for a new queue, topic or subscription. */
export function checkName(name: string): void {
  if (!Check(QueueName, name)) {
    throw new BrokerError('invalid_name');
  }
}

/**
 * Compiled schemas. Interpreting a schema would add about 30 µs to every receive and settle call.
 */
const validators = new Map<XSchema, Validator>();

function fitsSchema(schema: XSchema, value: object): boolean {
  return validators.getOrInsertComputed(schema, () => Compile(schema)).Check(value);
}

/**
 * Checks `fields` against a schema of the REST API. Returns a copy without undefined fields, which
 * would override defaults when merged.
 */
export function checkFields<T extends object>(schema: XSchema, fields: T): T {
  const given: Record<string, unknown> = {};
  for (const [path, value] of Object.entries(fields ?? {})) {
    const problem =
      path === '__proto__' ? 'is not a known field' : isString(value) && textProblem(value);
    if (problem) {
      throw invalidField(path, problem);
    }
    if (value !== undefined) {
      given[path] = value;
    }
  }
  if (fitsSchema(schema, given)) {
    return given as T;
  }
  const { instancePath, keyword, message } = Errors(schema, given)[1][0]!;
  throw invalidField(instancePath.slice(1), schemaProblems[keyword] ?? message);
}

const schemaProblems: Readonly<Record<string, string>> = {
  boolean: 'is not a known field',
  const: 'is not one of the values that /openapi.json lists',
};

/**
 * Validates a consumer's request for messages, fills in defaults and caps the number of messages.
 * `user` is the default consumer name.
 */
export function checkReceive(request: api.ReceiveRequest, user: string): api.ReceiveRequest {
  // Other protocols may wait longer than a REST call, or ask for more messages.
  const { max = 1, waitMs = 0, leaseMs, consumer, hiddenRoutes, process, retries } = request ?? {};
  if (typeof waitMs !== 'number' || !(waitMs >= 0)) {
    throw invalidField('waitMs', 'is not a number of 0 or more');
  }
  const name = isString(consumer) ? consumer.toWellFormed() : consumer;
  const checked = { max: Math.min(max, limits.receiveMax), leaseMs, consumer: name || user };
  if (!fitsSchema(ReceiveRequest, checked)) {
    checkFields(ReceiveRequest, checked);
  }
  return {
    ...checked,
    waitMs,
    ...(isString(process) &&
      process !== '' && { process: process.slice(0, limits.consumerLengthMax).toWellFormed() }),
    ...(isString(hiddenRoutes) && { hiddenRoutes }),
    ...((retries === 'last' || retries === 'never') && { retries }),
    ...(request?.readyOnly === true && { readyOnly: true }),
    ...(request?.outlivesNode === true && { outlivesNode: true }),
    ...(request?.ignoresMaxAttempts === true && { ignoresMaxAttempts: true }),
  };
}

/**
 * Validates a request to ack, nack, reject, extend or release leased messages, and fills in its
 * defaults.
 */
export function checkSettle(
  request: SettleRequest | Partial<api.SettleRequest>,
): api.SettleRequest {
  const {
    ack = [],
    nack = [],
    reject = [],
    extend = [],
    release = [],
    ackWithResult,
    late,
  } = request ?? {};
  // Acks are the hot path, so they skip the schema. A string that is not a lease gets the result
  // `stale_lease`.
  checkLeases('ack', ack);
  checkLeases('release', release);
  if (
    isEmptyList(nack) &&
    isEmptyList(reject) &&
    isEmptyList(extend) &&
    (ackWithResult ?? late) === undefined
  ) {
    return { ack, nack, reject, extend, release };
  }
  checkFields(SettleRequest, { nack, reject, extend, late });
  const issues: ValidationIssue[] = [];
  const checkReason = (path: string, text = '') => {
    const message = textProblem(text, limits.reasonBytesMax);
    if (message !== undefined) {
      issues.push({ path, message });
    }
    return text;
  };
  const nacks = nack.map(({ lease, delayMs = 0, error, temporary, hold }, index) => {
    if (hold && !temporary) {
      issues.push({ path: `nack/${index}/hold`, message: 'needs temporary' });
    }
    return {
      lease,
      delayMs,
      error: checkReason(`nack/${index}/error`, error),
      ...(temporary && { temporary }),
      ...(hold && { hold }),
    };
  });
  const rejects = reject.map(({ lease, reason }, index) => {
    return { lease, reason: checkReason(`reject/${index}/reason`, reason) };
  });
  issues.push(...extend.flatMap(extensionIssues));
  if (issues.length > 0) {
    throw new InvalidFields(issues.slice(0, issuesMax));
  }
  const optional = { ...(ackWithResult && { ackWithResult }), ...(late && { late }) };
  return { ack, nack: nacks, reject: rejects, extend, release, ...optional };
}

const isEmptyList = (list: unknown): list is readonly [] =>
  Array.isArray(list) && list.length === 0;

function checkLeases(path: string, leases: readonly string[]): void {
  if (!Array.isArray(leases) || !leases.every(isString)) {
    throw invalidField(path, 'is not a list of leases');
  }
}

/**
 * Validates the fields that deduplicate a retried publish: producer id, sequence numbers and
 * idempotency key.
 */
export function checkSendIdentity(
  { producerId, idempotencyKey, decidedBelow }: api.SendIdentity,
  messages: readonly { readonly sequence?: number | undefined }[],
): void {
  const issues: ValidationIssue[] = [];
  const isNumbered = producerId !== undefined;
  const problem = idProblem(producerId, limits.producerIdLengthMax);
  if (problem !== undefined) {
    issues.push({ path: 'producerId', message: problem });
  }
  if (idempotencyKey !== undefined && (isNumbered || !isIdempotencyKey(idempotencyKey))) {
    const message = isNumbered
      ? 'does not go with producerId'
      : 'is not 1 to 128 printable ASCII characters';
    issues.push({ path: 'idempotencyKey', message });
  }
  const undecided =
    decidedBelow === undefined ? undefined : decidedProblem(decidedBelow, isNumbered);
  if (undecided !== undefined) {
    issues.push({ path: 'decidedBelow', message: undecided });
  }
  const message = isNumbered ? 'is needed with producerId' : 'needs producerId';
  for (const [index, { sequence }] of messages.entries()) {
    if ((sequence !== undefined) !== isNumbered) {
      issues.push({ path: `messages/${index}/sequence`, message });
    }
  }
  if (issues.length > 0) {
    throw new InvalidFields(issues.slice(0, issuesMax));
  }
}

const sequenceProblem = (value: number | undefined): Problem =>
  integerProblem(value, 0, Number.MAX_SAFE_INTEGER);

function decidedProblem(
  decidedBelow: Readonly<Record<number, number>>,
  hasProducer: boolean,
): Problem {
  if (!hasProducer) {
    return 'needs producerId';
  }
  return Object.values(decidedBelow ?? [-1]).some(sequenceProblem)
    ? 'is not a sequence number for each partition'
    : undefined;
}

type Message = api.MessageToSend;

/** Marks a list of messages that is validated. */
const isChecked = Symbol();

/**
 * Collects and validates the messages of one publish request, so that one error can list all
 * invalid fields. A finished batch is not validated again when it is sent, so no payload is parsed
 * twice.
 */
export class MessageBatch {
  readonly issues: ValidationIssue[] = [];
  readonly #messages: Message[] & { [isChecked]?: true } = [];
  readonly #now: number;
  readonly #fieldNames: Readonly<Record<string, string>>;
  #bytes = 0;

  /**
   * Starts an empty batch of messages to validate. `fieldNames` gives the protocol's own field
   * names, for errors.
   */
  constructor(now: number, fieldNames: Readonly<Record<string, string>> = {}) {
    this.#now = now;
    this.#fieldNames = fieldNames;
  }

  /**
   * Validates message number `index` of a publish request, and adds it to the batch if it is valid.
   * `isParsed` skips the payload check, for a caller that has done it.
   */
  add(index: number, message: Message, isParsed = false): void {
    const { contentType, payload } = message;
    const before = this.issues.length;
    this.#report(index, 'contentType', contentTypeProblem(contentType));
    this.#report(index, 'key', textProblem(message.key, limits.keyBytesMax));
    this.#report(index, 'dedupId', idProblem(message.dedupId, limits.dedupIdLengthMax));
    this.#report(index, 'headers', headersProblem(message.headers));
    this.#report(index, 'dueAt', dueProblem(message.dueAt, this.#now));
    this.#report(index, 'ttlMs', integerProblem(message.ttlMs, 1, limits.ttlMsMax));
    this.#report(index, 'sequence', sequenceProblem(message.sequence));
    this.#report(index, 'partition', integerProblem(message.partition, 1, limits.partitionsMax));
    this.#report(index, 'queue', destinationProblem(message));
    if (deliveryOptionsOf(message) !== undefined) {
      this.#checkDeliveryOptions(index, message);
    }
    if (message.replace !== undefined) {
      this.#report(index, 'replace', replaceProblem(message));
    }
    if (message.maxDelayMs !== undefined) {
      this.#report(index, 'maxDelayMs', maxDelayProblem(message));
    }
    if (message.retain !== undefined) {
      this.#report(index, 'retain', retainProblem(message));
    }
    if (this.issues.length === before && !isParsed) {
      this.#report(index, 'payload', payloadProblem(payload, contentType));
    }
    if (this.issues.length === before) {
      this.#keep(message);
    }
  }

  /**
   * Adds messages that differ from `first` only by their checked payloads, and by the next sequence
   * numbers.
   */
  addSimilar(index: number, first: Message, payloads: readonly Uint8Array[]): void {
    let { sequence } = first;
    for (const payload of payloads) {
      if (sequence !== undefined) {
        sequence += 1;
      }
      this.#keep({ ...first, payload, sequence });
    }
    this.#report(index, 'sequence', sequenceProblem(sequence));
  }

  #keep(message: Message): void {
    const { payload } = message;
    // The partition refuses an oversized message on its own, because that message must use up its
    // sequence number.
    if (payload.length <= limits.payloadBytesMax) {
      this.#bytes += payload.length;
    }
    if (this.#bytes > limits.batchBytesMax) {
      throw new BrokerError('batch_too_large');
    }
    this.#messages.push(message);
  }

  /**
   * Returns the validated messages of a publish request. Throws if any was invalid, because leaving
   * it out would make a gap in the producer's sequence numbers.
   */
  finish(): readonly Message[] {
    if (this.issues.length > 0) {
      throw new InvalidFields(this.issues);
    }
    this.#messages[isChecked] = true;
    return this.#messages;
  }

  #checkDeliveryOptions(index: number, options: DeliveryOptions): void {
    for (const [name, { min, max }] of Object.entries(deliveryOptions)) {
      this.#report(index, name, integerProblem(options[name as keyof DeliveryOptions], min, max));
    }
  }

  #report(index: number, field: string, message: Problem): void {
    if (message === undefined) {
      return;
    }
    this.issues.push({ path: `messages/${index}/${this.#fieldNames[field] ?? field}`, message });
  }
}

/**
 * Validates the messages and deduplication ids of a publish request. Returns the messages to store.
 */
export function checkSend(
  messages: readonly Message[],
  identity: api.SendIdentity,
  now: number,
): readonly Message[] {
  if (!Array.isArray(messages)) {
    throw invalidField('messages', 'is not a list');
  }
  if (isChecked in messages) {
    return messages;
  }
  if (messages.length > limits.batchMessagesMax) {
    throw new BrokerError('batch_too_large');
  }
  const copies = Array.from(messages, (message) => copyWithDefaults(message ?? {}));
  checkSendIdentity(identity, copies);
  const batch = new MessageBatch(now);
  for (const [index, message] of copies.entries()) {
    if (batch.issues.length < issuesMax) {
      batch.add(index, message);
    }
  }
  return batch.finish();
}

/**
 * Copies a message and fills in its defaults. A plugin that sent it may reuse its buffers after
 * validation.
 */
function copyWithDefaults({
  queue = '',
  key = '',
  dueAt = 0,
  headers = [],
  payload,
  topic,
  ...rest
}: Message): Message {
  return {
    ...rest,
    queue,
    key,
    dueAt,
    topic: topic && { name: topic.name, path: topic.path ?? '' },
    ttlMs: rest.ttlMs === 0 ? undefined : rest.ttlMs,
    dedupId: rest.dedupId === '' ? undefined : rest.dedupId,
    contentType: rest.contentType || 'application/octet-stream',
    headers: Array.isArray(headers) ? Array.from(headers, (header) => ({ ...header })) : headers,
    payload: payload instanceof Uint8Array ? Buffer.from(payload) : payload,
  };
}

/** The reason why a value is invalid, or undefined if it is valid. */
type Problem = string | undefined;

const isString = (value: unknown): value is string => typeof value === 'string';

function textProblem(text: string, bytesMax = Number.POSITIVE_INFINITY): Problem {
  if (!isString(text)) {
    return 'is not text';
  }
  // A UTF-16 unit takes at most three bytes, so short texts need no counting.
  if (text.length * 3 > bytesMax && Buffer.byteLength(text) > bytesMax) {
    return `has more than ${bytesMax} bytes`;
  }
  // Encoding would silently replace a lone surrogate.
  return text.isWellFormed() ? undefined : 'has half of a surrogate pair, which has no UTF-8';
}

/**
 * Returns why an optional id is invalid, or undefined. `lengthMax` counts code points, as JSON
 * Schema does.
 */
function idProblem(id: string | undefined, lengthMax: number): Problem {
  if (id === undefined) {
    return undefined;
  }
  const fits = isString(id) && id !== '' && (id.length <= lengthMax || [...id].length <= lengthMax);
  return fits ? textProblem(id) : `is not text of 1 to ${lengthMax} characters`;
}

const isIdempotencyKey = (key: string): boolean =>
  idProblem(key, limits.idempotencyKeyLengthMax) === undefined && /^[\x20-\x7e]*$/.test(key);

function integerProblem(value: number | undefined, min: number, max: number): Problem {
  const fits = value === undefined || (Number.isInteger(value) && value >= min && value <= max);
  return fits ? undefined : `is not an integer from ${min} to ${max}`;
}

function extensionIssues(
  { progress }: api.SettleRequest['extend'][number],
  index: number,
): ValidationIssue[] {
  const message = progress !== undefined && progressProblem(progress);
  return message ? [{ path: `extend/${index}/progress`, message }] : [];
}

function progressProblem(progress: unknown): Problem {
  try {
    const json = JSON.stringify(progress);
    return json === undefined ? 'is not a JSON value' : textProblem(json, limits.progressBytesMax);
  } catch {
    return 'is not a JSON value';
  }
}

function dueProblem(dueAt: number, now: number): Problem {
  return (
    integerProblem(dueAt, 0, now + limits.delayMsMax) && 'is no instant within the next 366 days'
  );
}

function replaceProblem({ replace, topic, dedupId }: Message): Problem {
  if (typeof replace !== 'boolean') {
    return 'is not true or false';
  }
  if (replace && topic !== undefined) {
    return 'goes with a queue';
  }
  return replace && dedupId === undefined ? 'needs a dedupId' : undefined;
}

function maxDelayProblem({ replace, maxDelayMs }: Message): Problem {
  return replace
    ? integerProblem(maxDelayMs!, 1, limits.delayMsMax)
    : 'needs replace and a dedupId';
}

function retainProblem({ retain, topic, key, dueAt }: Message): Problem {
  if (typeof retain !== 'boolean') {
    return 'is not true or false';
  }
  if (retain && topic === undefined) {
    return 'goes with a topic';
  }
  // A key would choose the partition, and the address would have a retained message in each.
  if (retain && key !== '') {
    return 'does not go with a key';
  }
  return retain && dueAt > 0 ? 'does not go with a delay' : undefined;
}

/**
 * Describes the first invalid field of a single message, for a protocol that refuses messages one
 * by one.
 */
export function contentProblem(
  message: Pick<Message, 'payload' | 'contentType' | 'headers' | 'dedupId'>,
): Problem {
  const named = (field: string, problem: Problem) => problem && `${field} ${problem}.`;
  return (
    named('contentType', contentTypeProblem(message.contentType)) ??
    named('headers', headersProblem(message.headers)) ??
    named('dedupId', idProblem(message.dedupId, limits.dedupIdLengthMax)) ??
    named('payload', payloadProblem(message.payload, message.contentType))
  );
}

function destinationProblem({ queue, topic }: Message): Problem {
  const fits =
    topic === undefined ? isString(queue) : isString(topic?.name) && isString(topic.path);
  return fits ? undefined : 'must be a name, or topic must be { name, path }';
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: finding control characters is its purpose
const controlCharacter = /[\0-\x1f\x7f]/;
const headerNameLengthMax = 256;

function headerProblem(name: string, value: string): Problem {
  if (!isString(name) || name === '' || name.length > headerNameLengthMax) {
    return `has a name that is not 1 to ${headerNameLengthMax} characters long`;
  }
  if (controlCharacter.test(name)) {
    return 'has a control character in a name';
  }
  if (!isString(value)) {
    return `has a value that is not text (${name})`;
  }
  return textProblem(name) ?? textProblem(value);
}

export function headersProblem(headers: Message['headers']): Problem {
  if (!Array.isArray(headers)) {
    return 'is not a list of { name, value }';
  }
  if (headers.length > limits.headersMax) {
    return `has more than ${limits.headersMax} entries`;
  }
  let bytes = 0;
  for (const header of headers) {
    const problem = headerProblem(header.name, header.value);
    if (problem !== undefined) {
      return problem;
    }
    if (headers.find(({ name }) => name === header.name) !== header) {
      return `has the name ${header.name} twice`;
    }
    bytes += Buffer.byteLength(header.name) + Buffer.byteLength(header.value);
  }
  return bytes > limits.headerBytesMax
    ? `have more than ${limits.headerBytesMax} bytes together`
    : undefined;
}

const mediaType = /^[\w!#$&^.+-]+\/[\w!#$&^.+-]+(?:\s*;[\x20-\x7e]*)?$/;

export function contentTypeProblem(type: string): Problem {
  if (type === 'application/json') {
    return undefined;
  }
  const fits = isString(type) && type.length <= limits.contentTypeLengthMax && mediaType.test(type);
  return fits ? undefined : 'is not a media type such as text/plain';
}

/** Returns why a payload does not fit its content type, or undefined. */
export function payloadProblem(payload: Uint8Array, contentType: string): Problem {
  if (!Buffer.isBuffer(payload)) {
    return 'is not a Uint8Array or a Buffer';
  }
  if (!isJsonContent(contentType)) {
    return undefined;
  }
  const problem = jsonProblem(payload, limits.jsonDepthMax);
  if (problem === 'depth') {
    return 'is nested too deeply';
  }
  const isJson = problem === undefined && isUtf8(payload);
  return isJson ? undefined : `is not JSON, which ${contentType} says`;
}
