import { decodeBase64, encodeUtf8 } from '../../../proto/shared/bytes.ts';
import {
  bigintAsRawJson,
  isOrdinary,
  stringifyExactJson,
} from '../../../proto/shared/text/json/exact-json.ts';
import { type ByteRange, findValues } from '../../../proto/shared/text/json/json-scan.ts';

/** The payload fields of a message in the REST API. */
export interface PayloadJson {
  readonly payload?: unknown;
  readonly payloadBase64?: string | undefined;
  readonly payloadText?: string | undefined;
}

/**
 * Whether a payload is the stored bytes, as in a delivery from the socket. Parsed JSON is never a
 * view of bytes.
 */
export const isRawPayload = (payload: unknown): payload is Uint8Array =>
  ArrayBuffer.isView(payload);

/**
 * Locates the payloads in the bytes of a response. The search is lazy, because most programs only
 * need parsed values.
 */
class ResponsePayloads {
  readonly #json: Uint8Array;
  readonly #path: readonly string[];
  #spans: readonly (ByteRange | undefined)[] | undefined;

  constructor(json: Uint8Array, path: readonly string[]) {
    this.#json = json;
    this.#path = path;
  }

  at(index: number): Uint8Array | undefined {
    this.#spans ??= findValues(this.#json, this.#path) ?? [];
    const span = this.#spans[index];
    return span && withSpaceAround(this.#json, span);
  }
}

/**
 * Cuts a payload out of a JSON response, with the white space around it. A node adds none, so that
 * space belongs to the payload.
 */
function withSpaceAround(json: Uint8Array, { start, end }: ByteRange): Uint8Array {
  let from = start;
  let to = end;
  while (json[from - 1]! <= 0x20) {
    from -= 1;
  }
  while (json[to]! <= 0x20) {
    to += 1;
  }
  return json.subarray(from, to);
}

/**
 * A base class whose constructor returns its argument. A subclass thereby adds private fields to an
 * existing object.
 */
class SameObject {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is what the class is for
    return object;
  }
}

/**
 * Remembers, on a parsed message, where its payload's original text is in the response. It uses
 * private fields, which `JSON.stringify`, comparisons and `console.log` ignore. A WeakMap would add
 * a quarter to the parsing time.
 */
class PayloadOrigin extends SameObject {
  readonly #payloads: ResponsePayloads;
  readonly #index: number;

  constructor(message: object, payloads: ResponsePayloads, index: number) {
    super(message);
    this.#payloads = payloads;
    this.#index = index;
  }

  static copy(from: object, to: object): void {
    if (#index in from) {
      new PayloadOrigin(to, from.#payloads, from.#index);
    }
  }

  static textOf(message: object): Uint8Array | undefined {
    return #index in message ? message.#payloads.at(message.#index) : undefined;
  }
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * Links each message of the parsed response `body` to its payload's original text in `json`,
 * because parsing loses long decimals, spaces and repeated names.
 */
export function keepPayloadText(json: Uint8Array, body: unknown): void {
  if (!isObject(body)) {
    return;
  }
  const { messages, message, schedules } = body as Readonly<Record<string, unknown>>;
  if (Array.isArray(messages)) {
    const payloads = new ResponsePayloads(json, ['messages', '*', 'payload']);
    for (const [index, message] of messages.entries()) {
      if (isObject(message) && 'payload' in message) {
        new PayloadOrigin(message, payloads, index);
      }
    }
  } else if ('payload' in body) {
    new PayloadOrigin(body, new ResponsePayloads(json, ['payload']), 0);
  } else if (isObject(message)) {
    new PayloadOrigin(message, new ResponsePayloads(json, ['message', 'payload']), 0);
  } else if (Array.isArray(schedules)) {
    const payloads = new ResponsePayloads(json, ['schedules', '*', 'message', 'payload']);
    for (const [index, schedule] of schedules.entries()) {
      new PayloadOrigin(schedule.message, payloads, index);
    }
  }
}

/**
 * Returns a payload's bytes as they were sent, or encodes its value again if the message object is
 * not from a response. Do not modify the bytes: they may share memory with the response.
 */
export function payloadBytes(message: PayloadJson): Uint8Array {
  const { payload, payloadBase64, payloadText } = message;
  if (isRawPayload(payload)) {
    return payload;
  }
  if (payloadBase64 !== undefined) {
    return decodeBase64(payloadBase64);
  }
  if (payloadText !== undefined) {
    return encodeUtf8(payloadText);
  }
  return PayloadOrigin.textOf(message) ?? encodeUtf8(stringifyExactJson(payload));
}

/** Returns a message that `JSON.stringify` can write, although its payload may hold a bigint. */
export function withoutBigints<Message extends PayloadJson>(message: Message): Message {
  if (isOrdinary(message.payload)) {
    return message;
  }
  const copy = { ...message, payload: withRawIntegers(message.payload) };
  PayloadOrigin.copy(message, copy);
  return copy;
}

function withRawIntegers(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.map(withRawIntegers);
  }
  if (!isObject(value) || Object.getPrototypeOf(value) === null) {
    return bigintAsRawJson(value);
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => [name, withRawIntegers(one)]),
  );
}
