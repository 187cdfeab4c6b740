// Reads Protobuf without a schema. The bytes have only the number and the wire type of each field.
import type { Reader } from 'protobufjs';
import { utf8Of } from '../text/payload-text.ts';
import { decodingLimits, failureReasons, ValueCounter } from './decoding-limits.ts';
import { createExactReader, readFixed64, readVarint } from './protobuf-bigint-reader.ts';
import { MapEntries } from './write-json.ts';

const wireTypes = { varint: 0, fixed64: 1, delimited: 2, groupStart: 3, groupEnd: 4, fixed32: 5 };

/** The fields of a message by their numbers. A number that repeats has a list. */
export const decodeWithoutSchema = (bytes: Uint8Array): MapEntries =>
  readMessage(bytes, { depth: 0, values: new ValueCounter() });

/** The level of a message, and the values of the whole payload so far. */
interface Nesting {
  readonly depth: number;
  readonly values: ValueCounter;
}

const deeper = ({ depth, values }: Nesting): Nesting => ({ depth: depth + 1, values });

const readMessage = (bytes: Uint8Array, nesting: Nesting): MapEntries =>
  readFields(createExactReader(bytes, nesting.values), nesting);

/** Reads fields up to the end of the bytes, or of the group with the number `group`. */
function readFields(reader: Reader, nesting: Nesting, group?: number): MapEntries {
  if (nesting.depth === decodingLimits.depth) {
    throw new Error(failureReasons.tooDeep);
  }

  const fields = new Map<number, unknown[]>();
  while (reader.pos < reader.len || group !== undefined) {
    const tag = reader.tag();
    const number = tag >>> 3;
    const wireType = tag & 7;
    if (number === group && wireType === wireTypes.groupEnd) {
      break;
    }
    if (number === 0) {
      throw new Error('a field has the number 0');
    }
    fields.getOrInsert(number, []).push(readValue(reader, number, wireType, nesting));
  }

  return new MapEntries(
    Array.from(fields, ([number, values]) => [number, values.length === 1 ? values[0] : values]),
  );
}

function readValue(reader: Reader, number: number, wireType: number, nesting: Nesting): unknown {
  switch (wireType) {
    case wireTypes.varint:
      return readVarint(reader);
    case wireTypes.fixed32:
      return `0x${reader.fixed32().toString(16).padStart(8, '0')}`;
    case wireTypes.fixed64:
      return `0x${readFixed64(reader).toString(16).padStart(16, '0')}`;
    case wireTypes.delimited:
      return delimitedValue(reader.bytes(), nesting);
    case wireTypes.groupStart:
      return readFields(reader, deeper(nesting), number);
    default:
      throw new Error(`field ${number} has the invalid wire type ${wireType}`);
  }
}

/** A length-delimited value as the first that fits: a line of text, a message, lines, or bytes. */
function delimitedValue(bytes: Uint8Array, nesting: Nesting): unknown {
  const text = utf8Of(bytes);
  if (text !== undefined && !/\p{Cc}/u.test(text)) {
    return text;
  }
  try {
    return readMessage(bytes, deeper(nesting));
  } catch {
    return text === undefined || /[^\P{Cc}\t\n\r]/u.test(text) ? bytes : text;
  }
}
