import { decodeUtf8 } from '../../bytes.ts';
import type { Steps } from '../../stepwise-work.ts';
import { afterSpace } from './json-scan.ts';
import { afterEscape, afterWord, isSpace } from './json-syntax.ts';

/** The bytes of a payload that one step of a search reads. */
export const stepBytes = 16 * 1024;

export const quoteByte = 0x22;
export const openListByte = 0x5b;
const closeList = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const space = 0x20;

export const isOpening = (byte: number | undefined): boolean =>
  byte === openListByte || byte === openObject;
const isClosing = (byte: number): boolean => byte === closeList || byte === closeObject;

/** The part of the grammar that comes next. `nothing` follows a syntax error. */
type Expected = 'value' | 'restOfValue' | 'name' | 'restOfName' | 'colon' | 'comma' | 'nothing';

/**
 * Visits the values of a JSON text in their order, and checks the text as `JSON.parse` would. It
 * builds no values, so a list of two million items takes no more memory than a short one. It stops
 * at a yield point after every `stepBytes`, even inside a string.
 */
export class JsonReader {
  /** Whether the reader has stopped at a yield point, and not at a value. */
  isYieldPoint = false;
  /** The number of lists and objects around the current value. */
  depth = 0;
  start = 0;
  /** The end of the current value. For a list or object, the end of its opening bracket. */
  end = 0;
  /**
   * The range of the current field's name, with its quotation marks. It means nothing for an item
   * of a list.
   */
  nameStart = 0;
  nameEnd = 0;
  readonly #json: Uint8Array;
  #at = 0;
  #yieldAt = stepBytes;
  #expected: Expected = 'value';
  /** Whether a value or an opening bracket came last, so that a closing bracket may follow. */
  #mayClose = false;
  /** The closing bracket that each open list or object waits for. */
  #closers = new Uint8Array(32);
  #openCount = 0;

  constructor(json: Uint8Array) {
    this.#json = json;
  }

  /** Whether the text is valid JSON. It is known once `next` has returned false. */
  get isValid(): boolean {
    return this.#expected === 'comma' && this.#openCount === 0;
  }

  /**
   * Moves to the next value or yield point. Returns false at the end of the text, or at its first
   * syntax error.
   */
  next(): boolean {
    while (this.#at < this.#json.length && this.#expected !== 'nothing') {
      this.isYieldPoint = this.#at >= this.#yieldAt;
      if (this.isYieldPoint) {
        this.#yieldAt = this.#at + stepBytes;
      }
      if (this.isYieldPoint || this.#read()) {
        return true;
      }
    }
    return false;
  }

  /** Reads a little further. Returns true if that led to a value. */
  #read(): boolean {
    const expected = this.#expected;
    if (expected === 'restOfValue' || expected === 'restOfName') {
      return this.#readInString();
    }
    const byte = this.#json[this.#at++]!;
    if (isSpace(byte)) {
      return false;
    }
    if (isClosing(byte)) {
      this.#close(byte);
    } else if (expected === 'value') {
      return this.#beginValue(byte);
    } else {
      this.#passPunctuation(byte);
    }
    return false;
  }

  #beginValue(byte: number): boolean {
    this.depth = this.#openCount;
    this.start = this.#at - 1;
    this.#mayClose = true;
    if (byte === quoteByte) {
      this.#expected = 'restOfValue';
      return false;
    }
    if (isOpening(byte)) {
      this.#open(byte);
    } else {
      this.#at = afterWord(this.#json, this.start);
      this.#expected = this.#at > this.#json.length ? 'nothing' : 'comma';
    }
    this.end = this.#at;
    return this.#expected !== 'nothing';
  }

  /**
   * Reads on to the closing quotation mark, or to the next yield point. Returns true at the end of
   * a value.
   */
  #readInString(): boolean {
    const until = Math.min(this.#json.length, this.#yieldAt);
    const at = endOfCharacters(this.#json, this.#at, until);
    this.#at = at;
    if (at >= until) {
      return false;
    }
    this.#at += 1;
    if (this.#json[at] !== quoteByte) {
      this.#expected = 'nothing';
    } else if (this.#expected === 'restOfName') {
      this.nameEnd = this.#at;
      this.#expected = 'colon';
    } else {
      this.end = this.#at;
      this.#expected = 'comma';
    }
    return this.#expected === 'comma';
  }

  /** Passes a comma, a colon, or the quotation mark that begins a name. */
  #passPunctuation(byte: number): void {
    const expected = this.#expected;
    this.#mayClose = false;
    if (expected === 'colon' && byte === colon) {
      this.#expected = 'value';
    } else if (expected === 'comma' && byte === comma && this.#openCount > 0) {
      this.#expectChild();
    } else if (expected === 'name' && byte === quoteByte) {
      this.nameStart = this.#at - 1;
      this.#expected = 'restOfName';
    } else {
      this.#expected = 'nothing';
    }
  }

  #open(bracket: number): void {
    if (this.#openCount === this.#closers.length) {
      const longer = new Uint8Array(2 * this.#openCount);
      longer.set(this.#closers);
      this.#closers = longer;
    }
    this.#closers[this.#openCount++] = bracket === openListByte ? closeList : closeObject;
    this.#expectChild();
  }

  #expectChild(): void {
    this.#expected = this.#closers[this.#openCount - 1] === closeObject ? 'name' : 'value';
  }

  #close(bracket: number): void {
    const isMatching = this.#mayClose && this.#closers[--this.#openCount] === bracket;
    this.#expected = isMatching ? 'comma' : 'nothing';
  }
}

/** Whether these bytes are valid JSON. */
export function* isJsonInSteps(json: Uint8Array): Steps<boolean> {
  const reader = new JsonReader(json);
  while (reader.next()) {
    if (reader.isYieldPoint) {
      yield;
    }
  }
  return reader.isValid;
}

/**
 * The first `bytesMax` bytes of the list or object at the start of `json`, without the white space
 * between its parts.
 */
export function compactBeginning(json: Uint8Array, bytesMax: number): Uint8Array {
  const kept: number[] = [];
  let depth = 0;
  for (let at = 0; at < json.length && kept.length < bytesMax;) {
    const byte = json[at]!;
    const until = Math.min(json.length, at + bytesMax - kept.length);
    const end = byte === quoteByte ? endOfCharacters(json, at + 1, until) + 1 : at + 1;
    kept.push(...json.subarray(at, end));
    depth += Number(isOpening(byte)) - Number(isClosing(byte));
    if (depth === 0) {
      break;
    }
    at = afterSpace(json, end);
  }
  return Uint8Array.from(kept);
}

/**
 * The text of a valid JSON string. One with escapes is cut after about `bytesMax` bytes, because
 * they are slow to read.
 */
export function stringText(json: Uint8Array, bytesMax = json.length): string {
  if (!json.includes(backslash)) {
    return decodeUtf8(json, 1, json.length - 1);
  }
  if (json.length <= bytesMax) {
    return JSON.parse(decodeUtf8(json));
  }
  return JSON.parse(`${decodeUtf8(json, 0, endOfCharacters(json, 1, bytesMax))}…"`);
}

/**
 * Passes the characters of a string, until its closing quotation mark, a syntax error, or the first
 * character from `until` on.
 */
function endOfCharacters(json: Uint8Array, start: number, until: number): number {
  let at = start;
  while (at < until) {
    const byte = json[at]!;
    if (byte === quoteByte || byte < space) {
      break;
    }
    const next = byte === backslash ? afterEscape(json, at) : at + 1;
    if (next > json.length) {
      break;
    }
    at = next;
  }
  return at;
}
