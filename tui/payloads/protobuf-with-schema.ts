// Reads Protobuf with a schema. The library's ProtoJSON would drop zeros and unknown fields. Then
// rows would not share their columns, and a wrong message type would hide data.
import type { Field, Type } from 'protobufjs';
import { protobuf, protojson } from './decoder-libraries.ts';
import { decodingLimits, failureReasons } from './decoding-limits.ts';
import { createExactReader } from './protobuf-bigint-reader.ts';
import { decodeWithoutSchema } from './protobuf-without-schema.ts';
import { shortestFloat } from './shorten-float32.ts';
import { MapEntries } from './write-json.ts';

type Message = Readonly<Record<string, unknown>> & { readonly $unknowns?: readonly Uint8Array[] };

/** Decodes a message to a value for `writeJson`. */
export function decodeWithSchema(type: Type, bytes: Uint8Array): unknown {
  return messageValue(type, type.decode(createExactReader(bytes)) as unknown as Message);
}

function messageValue(type: Type, message: Message): unknown {
  const [, wellKnown = ''] = /^\.google\.protobuf\.(\w+)$/.exec(type.fullName) ?? [];
  if (wellKnown === 'Timestamp' || wellKnown === 'Duration') {
    return timeValue(type, message);
  }
  if (wellKnown === 'Any') {
    return new MapEntries(anyPairs(type, message));
  }
  if (/^(Struct|(List|Double|Float|U?Int\d+|Bool|String|Bytes)?Value)$/.test(wellKnown)) {
    // Each of these types wraps one value.
    const [only] = pairsOf(type, message);
    return only?.[1] ?? null;
  }
  return new MapEntries(pairsOf(type, message));
}

/** The fields of a message. They are produced on demand, so the size limit can stop them. */
function* pairsOf(type: Type, message: Message): MapEntries['pairs'] {
  for (const field of type.fieldsArray) {
    const isMessage = field.resolvedType instanceof protobuf().Type;
    if (Object.hasOwn(message, field.name)) {
      yield [field.name, fieldValue(field, message[field.name])];
    } else if (!field.hasPresence && !isMessage) {
      yield [field.name, singleValue(field, field.typeDefault)];
    }
  }
  if (message.$unknowns !== undefined) {
    yield* decodeWithoutSchema(Buffer.concat(message.$unknowns)).pairs;
  }
}

function fieldValue(field: Field, value: unknown): unknown {
  if (field.map) {
    const pairs = Object.entries(value as object);
    return new MapEntries(pairs.map(([key, item]) => [key, singleValue(field, item)]));
  }
  // The reader does not count the items of a packed list of small numbers.
  if (field.repeated && (value as unknown[]).length > decodingLimits.values) {
    throw new Error(failureReasons.tooManyValues);
  }
  return field.repeated
    ? (value as unknown[]).map((item) => singleValue(field, item))
    : singleValue(field, value);
}

function singleValue({ type, resolvedType }: Field, value: unknown): unknown {
  const { Enum, Type, types } = protobuf();
  if (resolvedType instanceof Type) {
    return messageValue(resolvedType, value as Message);
  }
  if (resolvedType instanceof Enum) {
    const isNull = resolvedType.fullName === '.google.protobuf.NullValue';
    return isNull ? null : (resolvedType.valuesById[value as number] ?? value);
  }
  // The library's default for an integer may be a `Long`, and for bytes it is an array.
  if (type in types.long) {
    return BigInt(String(value));
  }
  if (type === 'bytes') {
    return Buffer.from(value as Uint8Array);
  }
  return type === 'float' ? shortestFloat(value as number) : value;
}

/** A timestamp or a duration as text. One that is out of range keeps its fields. */
function timeValue(type: Type, message: Message): unknown {
  try {
    return protojson().toJson(type, { seconds: Number(message.seconds), nanos: message.nanos });
  } catch {
    return new MapEntries(pairsOf(type, message));
  }
}

/** The type and the content of an `Any`. A type that the schema lacks gets field numbers. */
function* anyPairs({ root }: Type, message: Message): MapEntries['pairs'] {
  const { Type } = protobuf();
  const url = String(message.type_url);
  const bytes = Buffer.from(message.value as Uint8Array);
  const type = root.lookup(`.${url.split('/').at(-1)}`);

  yield ['@type', url];
  yield [
    'value',
    type instanceof Type ? decodeWithSchema(type, bytes) : decodeWithoutSchema(bytes),
  ];
}
