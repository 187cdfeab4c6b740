import { decodeUtf8 } from '../../proto/shared/bytes.ts';
import { msgpack } from './decoder-libraries.ts';
import { checkLengths } from './msgpack-lengths.ts';
import { FloatSizes } from './shorten-float32.ts';
import { MapEntries, writeJson } from './write-json.ts';

/** Reads a string key with a space before it, because the library refuses the key `__proto__`. */
const paddedKeys = {
  canBeCached: () => true,
  decode: (bytes: Uint8Array, start: number, length: number) =>
    ` ${decodeUtf8(bytes, start, start + length)}`,
};

const firstBytes = { float32: 0xca, float64: 0xcb };

/** Decodes one MessagePack value to JSON text. */
export function msgpackToJson(bytes: Buffer): string {
  const floats = new FloatSizes();
  checkLengths(bytes, (at) => {
    if (bytes[at] === firstBytes.float32) {
      floats.add(bytes.readFloatBE(at + 1), 32);
    } else if (bytes[at] === firstBytes.float64) {
      floats.add(bytes.readDoubleBE(at + 1), 64);
    }
  });

  // The library turns a map into an object. Each key is replaced with its index in this list, so
  // that it keeps its type and its position.
  const keys: unknown[] = [];
  const value = msgpack().decode(bytes, {
    useBigInt64: true,
    keyDecoder: paddedKeys,
    mapKeyConverter: (key) => keys.push(typeof key === 'string' ? key.slice(1) : key) - 1,
  });

  return writeJson(value, (part) => simplified(part, keys), floats);
}

function simplified(value: unknown, keys: readonly unknown[]): unknown {
  if (value instanceof Date) {
    return value.toJSON() ?? String(value);
  }
  if (value instanceof msgpack().ExtData) {
    return new MapEntries([[`ext(${value.type})`, value.data]]);
  }
  if (value?.constructor === Object) {
    return new MapEntries(
      Object.entries(value).map(([index, item]) => [keys[Number(index)], item]),
    );
  }
  return value;
}
