import type { Reader } from 'protobufjs';
import { protobuf } from './decoder-libraries.ts';
import { ValueCounter } from './decoding-limits.ts';

const varintBytesMax = 10;

/** Reads a varint as an unsigned 64-bit integer. */
export function readVarint(reader: Reader): bigint {
  const start = reader.pos;
  reader.skip();
  if (reader.pos - start > varintBytesMax) {
    throw new Error('an integer has more than 64 bits');
  }
  const value = reader
    .raw(start, reader.pos)
    .reduceRight((high, byte) => (high << 7n) | BigInt(byte & 0x7f), 0n);
  return BigInt.asUintN(64, value);
}

export function readFixed64(reader: Reader): bigint {
  const low = BigInt(reader.fixed32());
  const high = BigInt(reader.fixed32());
  return (high << 32n) | low;
}

const fromZigzag = (value: bigint): bigint => (value >> 1n) ^ -(value & 1n);

/**
 * Creates a reader that keeps unknown fields, and returns 64-bit integers as bigints. The library's
 * own methods follow a global setting, with which a node in the same process makes them round.
 * It counts each field and each 64-bit varint, because these take much memory.
 */
export function createExactReader(bytes: Uint8Array, values = new ValueCounter()): Reader {
  const reader: Reader = protobuf().Reader.create(bytes);
  const counted =
    <T>(read: () => T) =>
    () => {
      values.add();
      return read();
    };
  return Object.assign(reader, {
    discardUnknown: false,
    tag: counted(reader.tag.bind(reader)),
    uint64: counted(() => readVarint(reader)),
    int64: counted(() => BigInt.asIntN(64, readVarint(reader))),
    sint64: counted(() => fromZigzag(readVarint(reader))),
    fixed64: () => readFixed64(reader),
    sfixed64: () => BigInt.asIntN(64, readFixed64(reader)),
  });
}
