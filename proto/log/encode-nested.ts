// Encodes protobuf messages around large bytes with a single copy. protobufjs learns the length of
// a nested message only after writing it, and then moves all its bytes, once for each level.
import { sumOf } from '../shared/sum.ts';

/** A protobuf field of bytes or of a nested message. */
interface Field {
  readonly tag: number;
  readonly content: readonly Content[];
  readonly contentLength: number;
  /** The size of the encoded field. */
  readonly length: number;
}

/** A field, or bytes that are taken as they are. */
type Content = Field | Uint8Array;

const lengthDelimited = 2;

/** Describes the field with this number, without copying its content. */
export function protobufField(number: number, content: readonly Content[]): Field {
  const tag = (number << 3) | lengthDelimited;
  const contentLength = lengthOf(content);
  const length = varintLength(tag) + varintLength(contentLength) + contentLength;
  return { tag, content, contentLength, length };
}

/** Encodes the fields of a message into one new buffer. */
export function encodeFields(
  fields: readonly Content[],
  allocate: (size: number) => Buffer = Buffer.allocUnsafe,
): Buffer {
  const target = allocate(lengthOf(fields));
  writeAll(fields, target, 0);
  return target;
}

function lengthOf(content: readonly Content[]): number {
  return sumOf(content, ({ length }) => length);
}

function writeAll(content: readonly Content[], target: Buffer, start: number): number {
  return content.reduce((position, item) => write(item, target, position), start);
}

/** Writes content at `start`, and returns the position after it. */
function write(content: Content, target: Buffer, start: number): number {
  if (content instanceof Uint8Array) {
    target.set(content, start);
    return start + content.length;
  }

  const afterTag = writeVarint(content.tag, target, start);
  const afterLength = writeVarint(content.contentLength, target, afterTag);
  return writeAll(content.content, target, afterLength);
}

function varintLength(value: number): number {
  return value < 0x80 ? 1 : 1 + varintLength(value >>> 7);
}

function writeVarint(value: number, target: Buffer, position: number): number {
  if (value < 0x80) {
    target[position] = value;
    return position + 1;
  }

  target[position] = (value & 0x7f) | 0x80;
  return writeVarint(value >>> 7, target, position + 1);
}
