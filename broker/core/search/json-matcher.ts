import { limits } from '../../../proto/limits.ts';
import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import type { Steps } from '../../../proto/shared/stepwise-work.ts';
import { mayBeBase64Json, unwrapInSteps } from '../../../proto/shared/text/json/json-in-base64.ts';
import {
  compactBeginning,
  isOpening,
  JsonReader,
  openListByte,
  quoteByte,
  stringText,
} from '../../../proto/shared/text/json/json-reader.ts';
import { isName } from '../../../proto/shared/text/json/json-scan.ts';
import type { PathStep } from '../../../proto/shared/text/search/search-term.ts';
import type { SearchInSteps } from './search-predicate-types.ts';
import {
  dateMatcher,
  numberMatcher,
  rangeMatcher,
  textMatcher,
  type WholeTerm,
} from './value-matchers.ts';

/**
 * A test of one JSON value, given as its bytes. The bytes of a list or object go on to the end of
 * the text.
 */
type ValueMatcher = (json: Uint8Array) => boolean;

interface WantedValue {
  readonly fits: ValueMatcher;
  /** Whether a list at the end of the path also fits by one of its items. */
  readonly opensLists: boolean;
}

/**
 * Builds the matcher of a `json.` or `exact.json.` term, or returns what is wrong with the term's
 * value. The matcher has no result for a payload that is not JSON. Only `json:*` has, because it
 * asks whether the payload is JSON.
 */
export function jsonMatcher(
  path: readonly PathStep[],
  term: WholeTerm,
  isExact: boolean,
): SearchInSteps | string {
  const fits = isExact ? exactValueTest(term) : looseValueTest(term);
  if (typeof fits === 'string') {
    return fits;
  }
  const wanted = { fits, opensLists: !isExact };
  const asksForJson = path.length === 0 && term.value === '*' && !term.isQuoted;
  return function* ({ message, payloadDeleted }) {
    if (payloadDeleted) {
      return undefined;
    }
    const payload = message.payload ?? new Uint8Array();
    const json = (yield* unwrapInSteps(payload, 'payload')) ?? payload;
    return (yield* hasValue(json, path, wanted)) ?? (asksForJson ? false : undefined);
  };
}

/**
 * Whether a text has a fitting value at the end of the path. Undefined if it is not valid JSON. It
 * reads the text once, and remembers only the parents on the path. It reads on after a find,
 * because the rest may be invalid or repeat a name.
 */
function* hasValue(
  json: Uint8Array,
  path: readonly PathStep[],
  wanted: WantedValue,
): Steps<boolean | undefined> {
  const reader = new JsonReader(json);
  const walk = new PathWalk(json, path, wanted);
  while (reader.next()) {
    if (reader.isYieldPoint) {
      yield;
    }
    if (reader.isYieldPoint || !walk.reaches(reader) || walk.isFound) {
      continue;
    }
    walk.examine(reader);
    const { depth, start, end } = reader;
    if (walk.isFound || depth > path.length || !mayBeBase64Json(json, start + 1)) {
      continue;
    }
    const inner = yield* unwrapInSteps(json.subarray(start, end), 'string');
    if (inner !== undefined) {
      walk.isFound = (yield* hasValue(inner, path.slice(depth), wanted)) === true;
    }
  }
  return reader.isValid ? walk.isFound : undefined;
}

const everyItem: PathStep = { item: 'any' };

/** Follows a path through the values that a `JsonReader` visits. */
class PathWalk {
  isFound = false;
  readonly #json: Uint8Array;
  readonly #path: readonly PathStep[];
  readonly #wanted: WantedValue;
  /** The lists and objects on the path whose children are being read, the outermost first. */
  readonly #parents: { readonly isList: boolean; itemsRead: number }[] = [];

  constructor(json: Uint8Array, path: readonly PathStep[], wanted: WantedValue) {
    this.#json = json;
    this.#path = path;
    this.#wanted = wanted;
  }

  /** Whether the path leads to the reader's value. Call it once for each value. */
  reaches({ depth, nameStart, nameEnd }: JsonReader): boolean {
    if (depth > this.#parents.length) {
      return false;
    }
    if (depth < this.#parents.length) {
      this.#parents.length = depth;
    }
    const parent = this.#parents.at(-1);
    if (parent === undefined) {
      return true;
    }
    const { item, name } = this.#path[depth - 1] ?? everyItem;
    if (parent.isList) {
      parent.itemsRead += 1;
      return item === 'any' || item === parent.itemsRead - 1;
    }
    if (name === undefined || !isName(this.#json, nameStart + 1, nameEnd - 1, name)) {
      return false;
    }
    // The last of several fields with one name counts, as in JSON.parse. No parent is opened after
    // a find, so any find so far came from an earlier field of this object.
    this.isFound = false;
    return true;
  }

  /** Tests a value at the end of the path, and opens a list or object in which the path goes on. */
  examine({ depth, start, end }: JsonReader): void {
    const first = this.#json[start];
    const stepsLeft = this.#path.length - depth;
    if (stepsLeft <= 0) {
      this.isFound = this.#wanted.fits(
        this.#json.subarray(start, isOpening(first) ? undefined : end),
      );
    }
    if (this.isFound || stepsLeft < 0) {
      return;
    }
    const goesOn =
      stepsLeft > 0 ? isOpening(first) : first === openListByte && this.#wanted.opensLists;
    if (goesOn) {
      this.#parents.push({ isList: first === openListByte, itemsRead: 0 });
    }
  }
}

/**
 * As much of a string as any term can test. A character takes at most the six bytes of an escape.
 */
const stringOf = (json: Uint8Array): string => stringText(json, 6 * (limits.searchLengthMax + 1));

/** The text of a string without its quotation marks, or a number or word as it is written. */
const scalarText = (json: Uint8Array): string =>
  json[0] === quoteByte ? stringOf(json) : decodeUtf8(json);

const isScalarWithoutQuotes = (json: Uint8Array): boolean =>
  json[0] !== quoteByte && !isOpening(json[0]);

function stringTest(term: WholeTerm): ValueMatcher {
  const fitsText = textMatcher(term);
  return (json) => json[0] === quoteByte && fitsText(stringOf(json));
}

/** Tests a whole list or object against a value such as `["a","b"]`. */
function nestedTest(term: WholeTerm): ValueMatcher {
  const fitsText = textMatcher(term);
  // One character more than the value decides the test, and a character has up to four bytes.
  const bytesMax = 4 * (term.value.length + 1);
  return (json) =>
    json[0] === term.value.charCodeAt(0) && fitsText(decodeUtf8(compactBeginning(json, bytesMax)));
}

/** The matcher of `json.`: without quotation marks, a value finds a number and a string alike. */
function looseValueTest(term: WholeTerm): ValueMatcher | string {
  const { value, isQuoted } = term;
  if (isQuoted) {
    return stringTest(term);
  }
  if (value === '*') {
    return () => true;
  }
  if (/^[<>]/.test(value)) {
    const fits = numberMatcher(value) ?? dateMatcher(value);
    if (fits !== undefined) {
      return (json) => !isOpening(json[0]) && fits(scalarText(json));
    }
    return `${value} does not compare with a number or a date. Put text that starts with < or > in quotation marks.`;
  }
  const fitsText = textMatcher(term);
  const fitsNumber = numberMatcher(value);
  const fitsNested = nestedTest(term);
  return (json) => {
    if (isOpening(json[0])) {
      return fitsNested(json);
    }
    const text = scalarText(json);
    return (
      fitsText(text) || (json[0] !== quoteByte && fitsNumber !== undefined && fitsNumber(text))
    );
  };
}

/** The test of `exact.json.`: the value's form decides which type it finds. */
function exactValueTest(term: WholeTerm): ValueMatcher | string {
  const { value, isQuoted } = term;
  if (isQuoted) {
    return stringTest(term);
  }
  if (value === '*') {
    return () => true;
  }
  if (/^[[{]/.test(value)) {
    return nestedTest(term);
  }
  const fits = /^(?:true|false|null)$/.test(value)
    ? textMatcher(term)
    : (rangeMatcher(value) ?? numberMatcher(value));
  if (fits !== undefined) {
    return (json) => isScalarWithoutQuotes(json) && fits(decodeUtf8(json));
  }
  if (!/^[<>]|\.\./.test(value)) {
    return stringTest(term);
  }
  return `${value} is not a comparison such as >100, or a range such as 100..200. Put text in quotation marks.`;
}
