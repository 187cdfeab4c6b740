// Checks the syntax of JSON text (RFC 8259) in one pass over its bytes. `JSON.parse` would build
// every value only to discard it, which takes several times as long for a document of small values.
// `JsonReader` shares the rules of the tokens. It can pause and report values, but is slower.
//
// Each `after…` function takes the position at which a token begins, and returns the position that
// follows it. After a syntax error, that is a position beyond the end, which ends the main loop.

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const openList = 0x5b;
const closeList = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;
const space = 0x20;
const zero = 0x30;
const minus = 0x2d;
const plus = 0x2b;
const point = 0x2e;
/** The bit that turns an ASCII letter into lower case. */
const lowerCase = 0x20;

// The kinds of tokens that may come next, as bits.
const valueToken = 1;
const nameToken = 2;
const colonToken = 4;
const commaToken = 8;
const closerToken = 16;

/** Reads a byte, or 0 beyond the end. A read outside the array would slow down all later reads. */
const byteAt = (json: Uint8Array, at: number): number => (at < json.length ? json[at]! : 0);
const beyondEnd = (json: Uint8Array): number => json.length + 1;
export const isSpace = (byte: number): boolean =>
  byte === space || byte === 0x0a || byte === 0x0d || byte === 0x09;
const isDigit = (byte: number): boolean => byte >= zero && byte <= zero + 9;

/**
 * Finds the first problem of a JSON text. Returns undefined if `JSON.parse` accepts the text, and no
 * list or object is nested deeper than `depthMax`. The caller must check that the text is UTF-8.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split up, it takes 50 % longer
export function jsonProblem(json: Uint8Array, depthMax: number): 'syntax' | 'depth' | undefined {
  const view = new DataView(json.buffer, json.byteOffset, json.length);
  /** The closing brackets of the lists and objects around the innermost one. */
  const outer: number[] = [];
  /** The closing bracket of the innermost list or object, or 0 outside of all. */
  let closer = 0;
  let allowed = valueToken;

  let at = 0;
  while (at < json.length) {
    const byte = json[at]!;
    if (byte === quote && allowed & (valueToken | nameToken)) {
      at = afterString(json, view, at);
      allowed = allowed & nameToken ? colonToken : commaToken | closerToken;
    } else if (byte === colon && allowed === colonToken) {
      at += 1;
      allowed = valueToken;
    } else if (byte === comma && allowed & commaToken && closer !== 0) {
      at += 1;
      allowed = closer === closeObject ? nameToken : valueToken;
    } else if (byte <= space) {
      at = isSpace(byte) ? at + 1 : beyondEnd(json);
    } else if (byte === closer && allowed & closerToken) {
      at += 1;
      closer = outer.pop()!;
      allowed = commaToken | closerToken;
    } else if (!(allowed & valueToken)) {
      return 'syntax';
    } else if (byte === openList || byte === openObject) {
      if (outer.push(closer) > depthMax) {
        return 'depth';
      }
      at += 1;
      closer = byte === openList ? closeList : closeObject;
      allowed = (byte === openList ? valueToken : nameToken) | closerToken;
    } else {
      at = afterWord(json, at);
      allowed = commaToken | closerToken;
    }
  }
  return at === json.length && closer === 0 && allowed !== valueToken ? undefined : 'syntax';
}

function afterString(json: Uint8Array, view: DataView, start: number): number {
  for (let at = start + 1; ;) {
    at = afterPlainBytes(view, at, json.length - 4);

    const byte = byteAt(json, at);
    if (byte === quote) {
      return at + 1;
    }
    if (byte < space) {
      return beyondEnd(json);
    }
    at = byte === backslash ? afterEscape(json, at) : at + 1;
  }
}

/**
 * Finds the next special byte, in groups of four that begin up to `last`. Inside `afterString`, V8
 * would compile this loop to code that is half as fast.
 */
function afterPlainBytes(view: DataView, start: number, last: number): number {
  let at = start;
  for (; at <= last; at += 4) {
    const special = specialBytesOf(view.getInt32(at, true));
    if (special !== 0) {
      return at + ((31 - Math.clz32(special & -special)) >> 3);
    }
  }
  return at;
}

/**
 * Tests four bytes at once for a quote, a backslash or a control character. The result's lowest bit
 * lies in the first such byte: only there does a subtraction begin to wrap around zero. Flipping
 * the second bit swaps the quote with the space, which puts it right after the control characters.
 */
const specialBytesOf = (four: number): number =>
  (((four ^ 0x02020202) - 0x21212121) | ((four ^ 0x5c5c5c5c) - 0x01010101)) & ~four & 0x80808080;

/** The length of each escape, by the byte after its backslash. 0 if there is no such escape. */
const escapeLengths = Uint8Array.from({ length: 256 }, (_, byte) => {
  const letter = String.fromCharCode(byte);
  return letter === 'u' ? 6 : 2 * Number('"\\/bfnrt'.includes(letter));
});

export function afterEscape(json: Uint8Array, start: number): number {
  const end = start + escapeLengths[byteAt(json, start + 1)]!;
  for (let at = start + 2; at < end; at++) {
    const byte = byteAt(json, at);
    const letter = byte | lowerCase;
    if (!isDigit(byte) && (letter < 0x61 || letter > 0x66)) {
      return beyondEnd(json);
    }
  }
  return end > start ? end : beyondEnd(json);
}

/** Reads `true`, `false`, `null` or a number. */
export function afterWord(json: Uint8Array, start: number): number {
  switch (byteAt(json, start)) {
    case 0x74:
      return afterLetters(json, start, 'true');
    case 0x66:
      return afterLetters(json, start, 'false');
    case 0x6e:
      return afterLetters(json, start, 'null');
    default:
      return afterNumber(json, start);
  }
}

function afterLetters(json: Uint8Array, start: number, word: string): number {
  for (let index = 1; index < word.length; index++) {
    if (byteAt(json, start + index) !== word.charCodeAt(index)) {
      return beyondEnd(json);
    }
  }
  return start + word.length;
}

function afterNumber(json: Uint8Array, start: number): number {
  let at = byteAt(json, start) === minus ? start + 1 : start;
  at = byteAt(json, at) === zero ? at + 1 : afterDigits(json, at);
  if (byteAt(json, at) === point) {
    at = afterDigits(json, at + 1);
  }

  const hasExponent = (byteAt(json, at) | lowerCase) === 0x65;
  if (!hasExponent) {
    return at;
  }
  const sign = byteAt(json, at + 1);
  return afterDigits(json, sign === plus || sign === minus ? at + 2 : at + 1);
}

/** Reads one digit or more. */
function afterDigits(json: Uint8Array, start: number): number {
  let at = start;
  while (isDigit(byteAt(json, at))) {
    at += 1;
  }
  return at > start ? at : beyondEnd(json);
}
