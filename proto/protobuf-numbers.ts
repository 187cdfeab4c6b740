// Offsets and instants are safe integers: with `Long` switched off protobufjs decodes 64-bit fields to plain numbers.
import protobuf from 'protobufjs/minimal.js';

protobuf.util.Long = null as never;
protobuf.configure();

const readAny: () => unknown = protobuf.Reader.prototype.uint64;
const writeAny = protobuf.Writer.prototype.uint64;
const writeMany = protobuf.Writer.prototype.uint64s;
/** The longest varint, in bytes, that is always a safe integer. Longer ones are decoded by protobufjs. */
const groupsMax = 7;

// These replacements avoid the object that protobufjs allocates for the two halves of each 64-bit number.

function readNumber(this: protobuf.Reader): number {
  const { buf, pos } = this;
  const end = Math.min(pos + groupsMax, this.len);
  let value = 0;
  let unit = 1;
  for (let at = pos; at < end; at++) {
    const byte = buf[at]!;
    value += (byte & 127) * unit;
    if (byte < 128) {
      this.pos = at + 1;
      return value;
    }
    unit *= 128;
  }
  return readAny.call(this) as number;
}

function writeNumber(this: protobuf.Writer, value: number): protobuf.Writer {
  if (isShort(value)) return this.uint32(value);
  if (!(value > 0 && value <= Number.MAX_SAFE_INTEGER)) return writeAny.call(this, value);
  const a = value & 0x7f;
  const b = value & 0x3f80;
  const c = value & 0x1fc000;
  const d = value & 0xfe00000;
  // Writes the first four varint bytes at once, each with its continuation bit.
  return this.fixed32(a | (b << 1) | (c << 2) | (d << 3) | 0x80808080).uint32(value / 2 ** 28);
}

function writeNumbers(this: protobuf.Writer, values: readonly number[]): protobuf.Writer {
  return (values.every(isShort) ? this.uint32s : writeMany).call(this, values as number[]);
}

/** Whether the value is an unsigned 32-bit integer. */
function isShort(value: number): boolean {
  return value >>> 0 === value;
}

Object.assign(protobuf.Reader.prototype, { uint64: readNumber });
Object.assign(protobuf.Writer.prototype, { uint64: writeNumber, uint64s: writeNumbers });
