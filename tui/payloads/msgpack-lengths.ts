// Checks the lengths in MessagePack before the library reads it. The library allocates each array
// by its stated length and has no depth limit, so a few damaged kilobytes could take all memory.
import { isUtf8 } from 'node:buffer';
import { decodingLimits, failureReasons, ValueCounter } from './decoding-limits.ts';

type Kind = 'bytes' | 'string' | 'extension' | 'array' | 'map';

/** The start of a value. Its length counts items for an array or a map, and otherwise bytes. */
interface Head {
  readonly kind: Kind;
  readonly length: number;
  /** The size of the length field after the first byte, if there is one. */
  readonly lengthBytes?: number;
}

/** The types that have a length field, by their first byte. */
const variableTypes: Readonly<Record<number, readonly [Kind, lengthBytes: number]>> = {
  196: ['bytes', 1],
  197: ['bytes', 2],
  198: ['bytes', 4],
  199: ['extension', 1],
  200: ['extension', 2],
  201: ['extension', 4],
  217: ['string', 1],
  218: ['string', 2],
  219: ['string', 4],
  220: ['array', 2],
  221: ['array', 4],
  222: ['map', 2],
  223: ['map', 4],
};

/** The sizes of the types 0xca to 0xd8: floats, integers and fixed extensions. */
const fixedSizes = [4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17];

/** Gets the position of each complete value that is no array and no map. */
type OnScalar = (at: number) => void;

/** Throws unless the bytes are exactly one complete value within the limits. */
export function checkLengths(bytes: Buffer, onScalar: OnScalar): void {
  if (endOfValue(bytes, 0, 0, { onScalar, values: new ValueCounter() }) < bytes.length) {
    throw new Error(failureReasons.wrongSize);
  }
}

interface Visitor {
  readonly onScalar: OnScalar;
  readonly values: ValueCounter;
}

function endOfValue(bytes: Buffer, at: number, depth: number, visitor: Visitor): number {
  visitor.values.add();
  if (depth > decodingLimits.depth) {
    throw new Error(failureReasons.tooDeep);
  }
  const { kind, length, lengthBytes = 0 } = headAt(bytes, at);
  const start = at + 1 + lengthBytes;

  if (kind === 'array' || kind === 'map') {
    let end = start;
    for (let left = kind === 'map' ? 2 * length : length; left > 0; left--) {
      end = endOfValue(bytes, end, depth + 1, visitor);
    }
    return end;
  }

  // An extension has one more byte, for its type.
  const end = start + length + (kind === 'extension' ? 1 : 0);
  mustReach(bytes, end);
  if (kind === 'string' && !isUtf8(bytes.subarray(start, end))) {
    throw new Error(failureReasons.invalidString);
  }
  visitor.onScalar(at);
  return end;
}

function headAt(bytes: Buffer, at: number): Head {
  mustReach(bytes, at + 1);
  const first = bytes[at]!;
  if (first >= 0x80 && first < 0xa0) {
    return { kind: first < 0x90 ? 'map' : 'array', length: first & 0x0f };
  }
  if (first >= 0xa0 && first < 0xc0) {
    return { kind: 'string', length: first & 0x1f };
  }

  const variable = variableTypes[first];
  if (variable === undefined) {
    return { kind: 'bytes', length: fixedSizes[first - 0xca] ?? 0 };
  }
  const [kind, lengthBytes] = variable;
  mustReach(bytes, at + 1 + lengthBytes);
  return { kind, lengthBytes, length: bytes.readUIntBE(at + 1, lengthBytes) };
}

function mustReach(bytes: Buffer, end: number): void {
  if (end > bytes.length) {
    throw new Error(failureReasons.cutShort);
  }
}
