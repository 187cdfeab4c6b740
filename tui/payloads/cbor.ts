import type { Tag } from 'cbor2';
import { cbor } from './decoder-libraries.ts';
import { decodingLimits, ValueCounter } from './decoding-limits.ts';
import { FloatSizes } from './shorten-float32.ts';
import { MapEntries, writeJson } from './write-json.ts';

const tags = { dateText: 0, epochSeconds: 1, bignum: 2, negativeBignum: 3, selfDescribed: 55799 };
/** The size of the longest bignum that is written in decimal. */
const bignumBytesMax = 128;
/** The sizes of floats, by their first byte. */
const floatBits: Readonly<Record<number, 32 | 64>> = { 250: 32, 251: 64 };

/** The library counts an array as two levels. `writeJson` applies the exact limit. */
const maxDepth = 3 * decodingLimits.depth;

/** Decodes one CBOR value to JSON text. */
export function cborToJson(bytes: Buffer): string {
  const floats = scan(bytes);
  const value = cbor().decode(bytes, {
    // The library's own tag decoders build objects such as regular expressions.
    ignoreGlobalTags: true,
    maxDepth,
    createObject: (pairs) => new MapEntries(pairs),
  });
  return writeJson(value, simplified, floats);
}

/** Finds the sizes of the floats. Throws for too many values, before any of them is built. */
function scan(bytes: Buffer): FloatSizes {
  const { SequenceEvents } = cbor();
  const floats = new FloatSizes();
  const values = new ValueCounter();
  for (const [, , value, at] of new SequenceEvents(bytes, { maxDepth })) {
    values.add();
    const bits = floatBits[bytes[at]!];
    if (bits !== undefined) {
      floats.add(value as number, bits);
    }
  }
  return floats;
}

function simplified(value: unknown): unknown {
  const { Simple, Tag } = cbor();
  if (value instanceof Simple) {
    return `simple(${value.value})`;
  }
  if (!(value instanceof Tag)) {
    return value;
  }
  if (value.tag === tags.selfDescribed || value.tag === tags.dateText) {
    return simplified(value.contents);
  }
  return (
    timeOf(value) ?? bignumOf(value) ?? new MapEntries([[`tag(${value.tag})`, value.contents]])
  );
}

/** The time in a tag. Null for another tag, or for a time that no date can hold. */
function timeOf({ tag, contents }: Tag): string | null {
  const isTime = tag === tags.epochSeconds && typeof contents === 'number';
  return isTime ? new Date(Math.round(contents * 1000)).toJSON() : null;
}

function bignumOf({ tag, contents }: Tag): bigint | undefined {
  const isBignum = tag === tags.bignum || tag === tags.negativeBignum;
  if (!isBignum || !(contents instanceof Uint8Array) || contents.length > bignumBytesMax) {
    return undefined;
  }
  const magnitude = BigInt(`0x0${Buffer.from(contents).toString('hex')}`);
  return tag === tags.bignum ? magnitude : -1n - magnitude;
}
