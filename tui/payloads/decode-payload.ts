// Decodes compressed and binary payloads for display. The message or the user names the format.
// No decoder is tried on its own: many byte strings are valid in several formats.
import { cborToJson } from './cbor.ts';
import {
  type BinaryFormat,
  compressionOf,
  declaredFormat,
  declaredMessageType,
  formatNames,
  type TypedPayload,
} from './declared-format.ts';
import { cbor, msgpack, protobuf, protojson } from './decoder-libraries.ts';
import type { DecodingBudget } from './decoding-budget.ts';
import { failureReasonOf, runWithTimeLimit } from './decoding-limits.ts';
import { isJsonDocument } from './detect-text.ts';
import { gunzip } from './gzip.ts';
import { msgpackToJson } from './msgpack.ts';
import { type ProtoSchema, typeName } from './proto-schema.ts';
import { decodeWithSchema } from './protobuf-with-schema.ts';
import { decodeWithoutSchema } from './protobuf-without-schema.ts';
import { writeJson } from './write-json.ts';

/** The user's choice for payloads that do not state their own format or message type. */
export interface DecodingChoice {
  readonly format?: BinaryFormat | undefined;
  readonly schema?: ProtoSchema | undefined;
  readonly messageType?: string | undefined;
  /** The budget of the list whose rows are decoded. */
  readonly budget?: DecodingBudget | undefined;
}

/** The result of decoding. It has either `content` or `failure`. */
export interface DecodedPayload {
  /** The formats, the outer one first: `gzip+CBOR`. */
  readonly label: string;
  /** The Protobuf message type, or a remark that there is none. */
  readonly detail?: string | undefined;
  /** The payload as JSON. After gzip alone, it may also be text or other bytes. */
  readonly content?: { readonly bytes: Buffer; readonly isJson: boolean };
  /** The reason why the payload cannot be decoded. */
  readonly failure?: string;
}

/** A decoder whose libraries are loaded. The time limit must not interrupt their loading. */
interface Decoder {
  readonly detail?: string;
  json(bytes: Buffer): string;
}

/** The size up to which decoding takes milliseconds at worst, and so needs no timer. */
const quickBytesMax = 8 * 1024;

/** Whether a payload has a compression or a format to decode. This loads no library. */
export function isEncoded(payload: TypedPayload, choice: DecodingChoice): boolean {
  // An empty payload clears a retained message, whatever its content type.
  const isEmpty = payload.bytes.length === 0;
  return !isEmpty && (compressionOf(payload) ?? formatOf(payload, choice)) !== undefined;
}

/** Decodes a payload. Undefined if there is nothing to decode. */
export function decodePayload(
  payload: TypedPayload,
  choice: DecodingChoice,
): DecodedPayload | undefined {
  if (!isEncoded(payload, choice)) {
    return undefined;
  }

  const compression = compressionOf(payload);
  if ((payload.size ?? 0) > payload.bytes.length) {
    const label = compression ?? formatNames[formatOf(payload, choice)!];
    return { label, failure: 'only its start is loaded' };
  }
  if (compression === undefined) {
    return decodeFormat(payload, choice);
  }
  return compression === 'gzip'
    ? decodeGzip(payload, choice)
    : { label: compression, failure: 'only gzip is supported' };
}

/** Describes a decoding: `gzip+Protobuf shop.Order`, or `cannot decode CBOR: it ends too early`. */
export function decodingText({ label, detail, failure }: DecodedPayload): string {
  const format = detail === undefined ? label : `${label} ${detail}`;
  return failure === undefined ? format : `cannot decode ${format}: ${failure}`;
}

function formatOf(payload: TypedPayload, { format }: DecodingChoice): BinaryFormat | undefined {
  const declared = declaredFormat(payload);
  if (declared !== undefined) {
    return declared === 'json' ? undefined : declared;
  }
  return format === undefined || isJsonDocument(payload.bytes) ? undefined : format;
}

function decodeGzip(payload: TypedPayload, choice: DecodingChoice): DecodedPayload {
  let bytes: Buffer;
  try {
    bytes = gunzip(payload.bytes);
  } catch (error) {
    return { label: 'gzip', failure: failureReasonOf(error) };
  }

  const inner = decodeFormat({ ...payload, bytes }, choice);
  return inner === undefined
    ? { label: 'gzip', content: { bytes, isJson: isJsonDocument(bytes) } }
    : { ...inner, label: `gzip+${inner.label}` };
}

function decodeFormat(payload: TypedPayload, choice: DecodingChoice): DecodedPayload | undefined {
  const format = formatOf(payload, choice);
  if (format === undefined) {
    return undefined;
  }

  const { bytes } = payload;
  const label = formatNames[format];
  const { detail, json } = decoders[format](payload, choice);
  try {
    const text = bytes.length <= quickBytesMax ? json(bytes) : runWithTimeLimit(() => json(bytes));
    return { label, detail, content: { bytes: Buffer.from(text), isJson: true } };
  } catch (error) {
    return { label, detail, failure: failureReasonOf(error) };
  }
}

const decoders: Record<BinaryFormat, (payload: TypedPayload, choice: DecodingChoice) => Decoder> = {
  msgpack() {
    msgpack();
    return { json: msgpackToJson };
  },

  cbor() {
    cbor();
    return { json: cborToJson };
  },

  protobuf(payload, { schema, messageType }) {
    protobuf();
    protojson();

    const name = declaredMessageType(payload) ?? messageType;
    const type = schema?.find(name);
    if (type !== undefined) {
      return { detail: typeName(type), json: (bytes) => writeJson(decodeWithSchema(type, bytes)) };
    }

    const why = name === undefined ? 'no message type is chosen' : `the .proto lacks ${name}`;
    const detail = schema === undefined ? 'by field number' : `by field number, as ${why}`;
    return { detail, json: (bytes) => writeJson(decodeWithoutSchema(bytes)) };
  },
};
