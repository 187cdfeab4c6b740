import { decodeUtf8 } from '../../../proto/bytes.ts';
import type { IMessage } from '../../../proto/log/log-messages.ts';
import { findValues, isJsonContent, tokensOf } from '../../../proto/text/json-text.ts';
import type { Search } from './searched-message.ts';
import { dateTest, numberTest, textTest, type WholeTerm } from './value-tests.ts';

/** A test of one JSON value, given as its bytes. */
type ValueTest = (json: Uint8Array) => boolean;

const quote = 0x22;
const openList = 0x5b;
const openObject = 0x7b;

/** Builds the test of a `json.` term, or returns what is wrong with the term's value. */
export function jsonTest(path: readonly string[], term: WholeTerm): Search | string {
  const fits = valueTest(term);
  if (fits === undefined)
    return `${term.value} does not compare with a number or a date. Put text that starts with < or > in quotation marks.`;
  const fitsItself = (json: Uint8Array) => fits(json) || (json[0] === openList && stepInto(json, '*').some(fits));
  return ({ message }) => {
    const payload = message.payload ?? new Uint8Array();
    const values = path.reduce((found, step) => found.flatMap((json) => stepInto(json, step)), find(payload, []));
    return values.some(fitsItself) && isValidJson(message);
  };
}

function find(json: Uint8Array, path: readonly string[]): Uint8Array[] {
  return (findValues(json, path) ?? []).flatMap((span) => (span ? [json.subarray(span.start, span.end)] : []));
}

/** The values that one step of a path leads to: an object's field, one item of a list, or all items for `*`. */
function stepInto(json: Uint8Array, step: string): Uint8Array[] {
  if (json[0] !== openList || !/^\d+$/.test(step)) return find(json, [step]);
  return find(json, ['*']).slice(Number(step), Number(step) + 1);
}

/** MQTT and SQS clients often send JSON without a content type. A payload with that type was checked at its send. */
export function isValidJson({ contentType, payload }: IMessage): boolean {
  return isJsonContent(contentType ?? '') || parsed(payload ?? new Uint8Array()) !== undefined;
}

function parsed(json: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(json, 0, json.length));
  } catch {
    return undefined;
  }
}

const isNested = (json: Uint8Array): boolean => json[0] === openList || json[0] === openObject;

/** The text of a string without its quotation marks, or a number or word as it is written. */
const scalarText = (json: Uint8Array): string =>
  json[0] === quote ? String(parsed(json)) : decodeUtf8(json, 0, json.length);

function valueTest(term: WholeTerm): ValueTest | undefined {
  const { value, isQuoted } = term;
  const fitsText = textTest(term);
  if (isQuoted) return (json) => json[0] === quote && fitsText(scalarText(json));
  if (value === '*') return () => true;
  if (/^[<>]/.test(value)) {
    const fits = numberTest(value) ?? dateTest(value);
    return fits && ((json) => !isNested(json) && fits(scalarText(json)));
  }
  const fitsNumber = numberTest(value);
  return (json) => {
    if (isNested(json)) return json[0] === value.charCodeAt(0) && fitsText([...tokensOf(json)].join(''));
    const text = scalarText(json);
    return fitsText(text) || (json[0] !== quote && fitsNumber !== undefined && fitsNumber(text));
  };
}
