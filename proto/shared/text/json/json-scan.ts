import { decodeUtf8 } from '../../bytes.ts';

/** A range of bytes from `start` to `end` (exclusive). */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

const jsonType = /^application\/(?:json|[^;\s]+\+json)\s*(?:;|$)/i;

/**
 * Whether the content type is `application/json` or `application/…+json`. Only valid JSON in UTF-8
 * is stored under these types, so a listener can copy such a payload into a JSON response.
 */
export const isJsonContent = (type: string): boolean =>
  type === 'application/json' || jsonType.test(type);

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const openList = 0x5b;
const closeList = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;
const space = 0x20;

/** Up to this many bytes, a loop finds a JSON string's closing quote faster than `indexOf` does. */
const shortString = 24;

/**
 * The position of the closing quote of the string whose content begins at `start`, or the end of
 * the text.
 */
function endOfString(json: Uint8Array, start: number): number {
  // The bytes after an escape go through the loop again, because a call of `indexOf` for each
  // escaped quote is slow.
  for (let at = start; ;) {
    for (let far = at + shortString; at < far; at++) {
      if (json[at] === quote) {
        return at;
      }
      if (json[at] === backslash) {
        at += 1;
        far = at + shortString;
      }
    }
    const end = json.indexOf(quote, at);
    if (end < 0) {
      return json.length;
    }
    if (!isEscaped(json, at, end)) {
      return end;
    }
    at = end + 1;
  }
}

/** Whether an odd number of backslashes comes before `end`. Those before `start` do not count. */
function isEscaped(json: Uint8Array, start: number, end: number): boolean {
  let escapes = 0;
  while (end - escapes > start && json[end - escapes - 1] === backslash) {
    escapes += 1;
  }
  return escapes % 2 === 1;
}

/** The first position from `start` on that is not white space. */
export function afterSpace(json: Uint8Array, start: number): number {
  let at = start;
  while (json[at]! <= space) {
    at += 1;
  }
  return at;
}

/**
 * The end of the value that begins at `start`, or -1 if it is nested deeper than `depthMax`. Safe
 * for any input: invalid JSON gives a meaningless result, but no byte is read twice.
 */
function endOfValue(json: Uint8Array, start: number, depthMax: number): number {
  const first = json[start]!;
  if (first === quote) {
    return Math.min(endOfString(json, start + 1) + 1, json.length);
  }
  // `[` and `{` differ in one bit, as do `]` and `}`.
  if ((first & 0xdf) !== openList) {
    return endOfWord(json, start);
  }
  let depth = 0;
  for (let at = start; at < json.length; at++) {
    const byte = json[at]!;
    if (byte === quote) {
      at = endOfString(json, at + 1);
    } else if ((byte & 0xdf) === openList) {
      if (++depth > depthMax) {
        return -1;
      }
    } else if ((byte & 0xdf) === closeList && --depth === 0) {
      return at + 1;
    }
  }
  return json.length;
}

/** Where a number, `true`, `false` or `null` ends. */
function endOfWord(json: Uint8Array, start: number): number {
  let at = start;
  while (
    at < json.length &&
    json[at]! > space &&
    json[at] !== comma &&
    (json[at]! & 0xdf) !== closeList
  ) {
    at += 1;
  }
  return at;
}

/**
 * The parts of valid JSON text, without the white space between them: brackets, colons, commas, and
 * each string, number or word as a whole.
 */
export function* jsonTokensOf(json: Uint8Array): Generator<string, void, undefined> {
  for (let at = afterSpace(json, 0); at < json.length;) {
    const end = endOfToken(json, at);
    yield decodeUtf8(json, at, end);
    at = afterSpace(json, end);
  }
}

function endOfToken(json: Uint8Array, start: number): number {
  const first = json[start]!;
  if (first === quote) {
    return endOfString(json, start + 1) + 1;
  }
  const isPunctuation =
    first === comma ||
    first === colon ||
    (first & 0xdf) === openList ||
    (first & 0xdf) === closeList;
  return isPunctuation ? start + 1 : endOfWord(json, start);
}

/** JSON text without the white space around it. */
export function trimmedJson(json: Uint8Array): Uint8Array {
  let end = json.length;
  while (json[end - 1]! <= space) {
    end -= 1;
  }
  return json.subarray(afterSpace(json, 0), end);
}

/** Whether lists and objects are nested deeper than `depthMax`. */
export function isNestedDeeper(json: Uint8Array, depthMax: number): boolean {
  return json.length > depthMax && endOfValue(json, afterSpace(json, 0), depthMax) < 0;
}

/** The number of lists, objects and fields in JSON text. */
export function countParts(json: Uint8Array): number {
  let count = 0;
  for (let at = 0; at < json.length; at++) {
    if (json[at] === quote) {
      at = endOfString(json, at + 1);
    } else if (json[at] === colon || (json[at]! & 0xdf) === openList) {
      count += 1;
    }
  }
  return count;
}

/** Scans JSON text for the byte ranges of all values at one field path. */
class ValueFinder {
  readonly found: (ByteRange | undefined)[] = [];
  readonly #json: Uint8Array;
  readonly #path: readonly string[];
  readonly #depthMax: number;

  constructor(json: Uint8Array, path: readonly string[], depthMax: number) {
    this.#json = json;
    this.#path = path;
    this.#depthMax = depthMax;
  }

  /**
   * Reads the value at `start`, which is `level` steps down the path. Returns its end, or -1 if it
   * is nested too deeply.
   */
  read(start: number, level: number): number {
    const at = afterSpace(this.#json, start);
    const step = this.#path[level];
    if (step !== undefined) {
      if (step === '*' && this.#json[at] === openList) {
        return this.#readList(at + 1, level);
      }
      if (this.#json[at] === openObject) {
        return this.#readObject(at + 1, level, step);
      }
    }
    const end = endOfValue(this.#json, at, this.#depthMax - level);
    if (step === undefined) {
      this.found.push({ start: at, end });
    }
    return end;
  }

  #readList(start: number, level: number): number {
    const json = this.#json;
    let at = afterSpace(json, start);
    while (at < json.length && json[at] !== closeList) {
      const before = this.found.length;
      at = this.read(at, level + 1);
      if (at < 0) {
        return -1;
      }
      if (this.found.length === before) {
        this.found.push(undefined);
      }
      at = afterSpace(json, at);
      if (json[at] !== comma) {
        break;
      }
      at += 1;
    }
    return json[at] === closeList ? at + 1 : json.length;
  }

  #readObject(start: number, level: number, name: string): number {
    const json = this.#json;
    const before = this.found.length;
    let at = afterSpace(json, start);
    while (json[at] === quote) {
      const end = endOfString(json, at + 1);
      const isWanted = isName(json, at + 1, end, name);
      at = afterSpace(json, end + 1);
      if (json[at] !== colon) {
        return json.length;
      }
      if (isWanted) {
        // The last of several fields with one name counts, as in JSON.parse.
        this.found.length = before;
        at = this.read(at + 1, level + 1);
      } else {
        at = endOfValue(json, afterSpace(json, at + 1), this.#depthMax - level - 1);
      }
      if (at < 0) {
        return -1;
      }
      at = afterSpace(json, at);
      if (json[at] !== comma) {
        break;
      }
      at = afterSpace(json, at + 1);
    }
    return json[at] === closeObject ? at + 1 : json.length;
  }
}

/**
 * Whether a byte of a JSON string is a whole character, and not part of an escape or of a longer
 * UTF-8 sequence.
 */
const isPlainLetter = (byte: number): boolean => byte < 0x80 && byte !== backslash;

/** Whether the content of a JSON string, from `start` to `end`, is this name. */
export function isName(json: Uint8Array, start: number, end: number, name: string): boolean {
  const length = end - start;
  // A character takes at most the six bytes of an escape.
  if (length < name.length || length > 6 * name.length) {
    return false;
  }
  let at = 0;
  while (
    at < length &&
    isPlainLetter(json[start + at]!) &&
    json[start + at] === name.charCodeAt(at)
  ) {
    at += 1;
  }
  if (at === length) {
    return true;
  }
  if (isPlainLetter(json[start + at]!)) {
    return false;
  }
  try {
    return JSON.parse(decodeUtf8(json, start - 1, end + 1)) === name;
  } catch {
    return false;
  }
}

/**
 * Finds the byte ranges of the values at `path`. Payloads are passed on as these bytes and never
 * re-serialised, because JavaScript rounds long numbers and drops repeated names.
 *
 * `path` holds field names, and `*` for each array item. An item without the value yields
 * `undefined`, so indices stay aligned. Returns `undefined` if the text is nested deeper than
 * `depthMax`. Invalid JSON is safe, but gives a meaningless result.
 */
export function findValues(
  json: Uint8Array,
  path: readonly string[],
  depthMax = Number.POSITIVE_INFINITY,
): readonly (ByteRange | undefined)[] | undefined {
  const finder = new ValueFinder(json, path, depthMax);
  return finder.read(0, 0) < 0 ? undefined : finder.found;
}
