// Writes decoded values as JSON text. `JSON.stringify` would lose long integers, NaN, bytes and
// keys that are no strings, and has no limits.
import { decodingLimits, failureReasons } from './decoding-limits.ts';
import type { FloatSizes } from './shorten-float32.ts';

/** The entries of a map in their order. A key may be any value, and may repeat. */
export class MapEntries {
  readonly pairs: Iterable<readonly [key: unknown, value: unknown, ...unknown[]]>;

  constructor(pairs: MapEntries['pairs']) {
    this.pairs = pairs;
  }
}

/** Replaces a value of a library's own class with a scalar, bytes, an array or `MapEntries`. */
type Simplify = (value: unknown) => unknown;

/** The JSON text of a value. Throws as soon as it is too large or too deep. */
export function writeJson(
  value: unknown,
  simplify: Simplify = (same) => same,
  floats?: FloatSizes,
): string {
  const write = (given: unknown, depth: number): string => {
    const simple = simplify(given);
    if (typeof simple === 'number' && floats) {
      return scalarJson(floats.shorten(simple));
    }
    if (!Array.isArray(simple) && !(simple instanceof MapEntries)) {
      return withinSize(scalarJson(simple));
    }
    if (depth === decodingLimits.depth) {
      throw new Error(failureReasons.tooDeep);
    }

    const inner = (item: unknown) => write(item, depth + 1);
    return Array.isArray(simple)
      ? `[${joined(simple, inner)}]`
      : `{${joined(simple.pairs, ([key, item]) => `${quoted(inner(key))}:${inner(item)}`)}}`;
  };
  return write(value, 0);
}

const quoted = (json: string): string => (json.startsWith('"') ? json : JSON.stringify(json));

function joined<Item>(items: Iterable<Item>, write: (item: Item) => string): string {
  let text = '';
  for (const item of items) {
    const separator = text === '' ? '' : ',';
    text = withinSize(text + separator + write(item));
  }
  return text;
}

function withinSize(json: string): string {
  if (json.length > decodingLimits.bytes) {
    throw new Error(failureReasons.tooLarge);
  }
  return json;
}

function scalarJson(value: unknown): string {
  if (value instanceof Uint8Array) {
    return `"hex:${Buffer.from(value).toString('hex')}"`;
  }
  if (typeof value === 'bigint') {
    return String(value);
  }
  const isMissingInJson =
    value === undefined || (typeof value === 'number' && !Number.isFinite(value));
  return JSON.stringify(isMissingInJson ? String(value) : value);
}
