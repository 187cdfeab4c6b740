// `JSON.parse` rounds long integers, and `JSON.stringify` writes null for NaN. A reviver or a
// replacer prevents that, but is five times slower. So cheap checks pick the few values that need
// one.

import { decodeUtf8 } from '../../bytes.ts';

/** The digits of the shortest integer that a number can round. */
const roundedDigitsMin = 16;
/** Making a bigint of the longest payload would block the process for seconds. */
const bigintDigitsMax = 100_000;
/** Searching this many bytes of text costs at least as much as visiting four values. */
const bytesPerVisit = 256;

const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };

/**
 * Parses JSON. An integer becomes a bigint if a number would print other digits, so a number that
 * JavaScript has written stays a number.
 * @throws SyntaxError
 */
export function parseExactJson(bytes: Uint8Array, text = decodeUtf8(bytes)): unknown {
  const value: unknown = JSON.parse(text);
  const isExact =
    isSmallAndOrdinary(value, bytes.length) || !hasLongDigitRun(bytes) || isOrdinary(value);
  return isExact ? value : JSON.parse(text, reviveRounded);
}

/** Works like `parseExactJson`, for JSON that exists only as text. */
export function parseExactText(text: string): unknown {
  const value: unknown = JSON.parse(text);
  return isOrdinary(value) ? value : JSON.parse(text, reviveRounded);
}

/** Works like `JSON.stringify`, but writes a bigint as an integer. */
export function stringifyExactJson(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    return JSON.stringify(value, (_name, each) => bigintAsRawJson(each));
  }
}

/** Turns a bigint into an object that `JSON.stringify` writes as its digits. */
export const bigintAsRawJson = (value: unknown): unknown =>
  typeof value === 'bigint' ? rawJSON(String(value)) : value;

/**
 * Whether a value holds only text, booleans, null, safe numbers and valid dates, in arrays and in
 * objects that show their content. The value must have no cycle.
 */
export const isOrdinary = (value: unknown): boolean => visit(value, 1e9) >= 0;

/**
 * Works like `isOrdinary`, but returns false as soon as searching the value's JSON text would be
 * cheaper. `size` is the length of that text.
 */
export const isSmallAndOrdinary = (value: unknown, size: number): boolean =>
  size >= bytesPerVisit && visit(value, 4 + Math.floor(size / bytesPerVisit)) >= 0;

function reviveRounded(_name: string, value: unknown, context?: { source?: string }): unknown {
  if (typeof value !== 'number' || isSafeNumber(value)) {
    return value;
  }

  const source = context?.source ?? '';
  if (source === String(value) || !/^-?\d+$/.test(source)) {
    return value;
  }
  return source.length > bigintDigitsMax ? rawJSON(source) : BigInt(source);
}

const isSafeNumber = (value: number): boolean => Math.abs(value) <= Number.MAX_SAFE_INTEGER;
const isFraction = (value: unknown): boolean => typeof value === 'number' && value % 1 !== 0;
const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39;

/** Whether a text has 16 digits in a row. It skips most bytes. */
function hasLongDigitRun(bytes: Uint8Array): boolean {
  for (let end = roundedDigitsMin - 1; end < bytes.length; end += roundedDigitsMin) {
    const first = end - roundedDigitsMin + 1;
    while (isDigit(bytes[end]!)) {
      if (end === first) {
        return true;
      }
      end -= 1;
    }
  }
  return false;
}

/** Returns the visits that are left. Negative if they are used up, or a value is not ordinary. */
function visit(value: unknown, visits: number): number {
  if (typeof value === 'object' && value !== null) {
    return visitObject(value, visits - 1);
  }
  const isSafe = typeof value === 'number' ? isSafeNumber(value) : typeof value !== 'bigint';
  return isSafe ? visits - 1 : -1;
}

function visitObject(object: object, visits: number): number {
  if (typeof (object as Date).toJSON === 'function') {
    return object instanceof Date && !Number.isNaN(object.getTime()) ? visits : -1;
  }
  if (Array.isArray(object)) {
    return isFraction(object.at(0)) ? visitFractions(object, visits) : visitList(object, visits);
  }

  let left = visits;
  for (const name in object) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form from the loop
    if (Object.prototype.hasOwnProperty.call(object, name)) {
      left = visit(object[name as keyof object], left);
    }
    if (left < 0) {
      return left;
    }
  }
  // A Map or an Error has no own fields.
  return left === visits && object.constructor !== Object ? -1 : left;
}

function visitList(list: readonly unknown[], visits: number): number {
  let left = visits;
  for (let index = 0; index < list.length && left >= 0; index++) {
    left = visit(list[index], left);
  }
  return left;
}

/** V8 runs a loop ten times faster if it sees only lists of fractions, such as embeddings. */
function visitFractions(list: readonly unknown[], visits: number): number {
  if (list.length > visits) {
    return -1;
  }
  for (let index = 0; index < list.length; index++) {
    const each = list[index];
    if (typeof each !== 'number' || !isSafeNumber(each)) {
      return visitList(list, visits);
    }
  }
  return visits - list.length;
}
