import protobuf from 'protobufjs/minimal.js';
import { BrokerError } from '../core/broker-error.ts';
import { Malformed, numberOf } from './decode-checks.ts';

/**
 * Encodes undefined, null, booleans, numbers, strings, bytes, arrays, objects, maps and sets, each
 * after a tag byte. Used for calls that are too rare to have their own protobuf messages.
 */
export function encodePlain(value: unknown): Uint8Array {
  const writer = protobuf.Writer.create();
  write(writer, value, 0);
  return writer.finish();
}

/**
 * Decodes the schemaless binary encoding used between nodes, or throws. Byte arrays share memory
 * with `bytes`.
 */
export function decodePlain(bytes: Uint8Array): unknown {
  const reader = protobuf.Reader.create(bytes);
  const value = read(reader, 0);
  if (reader.pos !== reader.len) {
    throw new Malformed('Plain data has trailing bytes.');
  }
  return value;
}

/** Nesting limit for values sent between nodes, far above any real call. */
const depthMax = 32;

const tag = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  natural: 4,
  number: 5,
  string: 6,
  bytes: 7,
  array: 8,
  object: 9,
  map: 10,
  set: 11,
} as const;

function write(writer: protobuf.Writer, value: unknown, depth: number): void {
  if (value === undefined) {
    writer.uint32(tag.undefined);
  } else if (value === null) {
    writer.uint32(tag.null);
  } else if (typeof value === 'boolean') {
    writer.uint32(value ? tag.true : tag.false);
  } else if (typeof value === 'string') {
    writer.uint32(tag.string).string(value);
  } else if (typeof value === 'object') {
    writeObject(writer, value, depth);
  } else if (typeof value !== 'number') {
    throw cannotTravel(`A ${typeof value}`);
  } else if (Number.isSafeInteger(value) && value >= 0 && !Object.is(value, -0)) {
    writer.uint32(tag.natural).uint64(value);
  } else {
    writer.uint32(tag.number).double(value);
  }
}

function writeObject(writer: protobuf.Writer, value: object, depth: number): void {
  if (depth >= depthMax) {
    throw cannotTravel('Data nested this deeply');
  }
  const within = depth + 1;
  if (value instanceof Uint8Array) {
    writer.uint32(tag.bytes).bytes(value);
  } else if (Array.isArray(value) || value instanceof Set) {
    const items = [...value];
    writer.uint32(value instanceof Set ? tag.set : tag.array).uint32(items.length);
    for (const item of items) {
      write(writer, item, within);
    }
  } else if (value instanceof Map) {
    writer.uint32(tag.map).uint32(value.size);
    for (const [key, held] of value) {
      write(writer, key, within);
      write(writer, held, within);
    }
  } else {
    writeRecord(writer, value, within);
  }
}

function writeRecord(writer: protobuf.Writer, value: object, within: number): void {
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw cannotTravel(`An object of the class ${value.constructor?.name}`);
  }
  const fields = Object.entries(value);
  writer.uint32(tag.object).uint32(fields.length);
  for (const [key, held] of fields) {
    writer.string(key);
    write(writer, held, within);
  }
}

/**
 * The error for a value that cannot be serialised for another node, which is a bug of the sender.
 */
function cannotTravel(what: string): BrokerError {
  return new BrokerError('internal', { detail: `${what} cannot travel between nodes.` });
}

function read(reader: protobuf.Reader, depth: number): unknown {
  if (depth > depthMax) {
    throw new Malformed('Plain data is nested too deeply.');
  }
  const item = () => read(reader, depth + 1);
  switch (reader.uint32()) {
    case tag.undefined:
      return undefined;
    case tag.null:
      return null;
    case tag.false:
      return false;
    case tag.true:
      return true;
    case tag.natural:
      return numberOf(Number(reader.uint64()));
    case tag.number:
      return reader.double();
    case tag.string:
      return reader.string();
    case tag.bytes:
      return reader.bytes();
    case tag.array:
      return readList(reader, item);
    case tag.object:
      return Object.fromEntries(readList(reader, () => [readName(reader), item()]));
    case tag.map:
      return new Map(readList(reader, () => [item(), item()] as const));
    case tag.set:
      return new Set(readList(reader, item));
    default:
      throw new Malformed('Unknown kind of plain data.');
  }
}

/** Decodes a length-prefixed list from another node, by calling `readItem` once for each item. */
function readList<T>(reader: protobuf.Reader, readItem: () => T): T[] {
  // The count comes from the peer, so no memory is allocated for it in advance.
  const items: T[] = [];
  for (let left = reader.uint32(); left > 0; left--) {
    items.push(readItem());
  }
  return items;
}

function readName(reader: protobuf.Reader): string {
  const name = reader.string();
  // Code that copies this field by assignment would set a prototype.
  if (name === '__proto__') {
    throw new Malformed('No field has the name __proto__.');
  }
  return name;
}
