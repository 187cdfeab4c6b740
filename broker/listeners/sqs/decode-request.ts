// Decodes the JSON and the Query protocol into one shape: that of JSON, except that a number may be
// a text.
import { isUtf8 } from 'node:buffer';
import { countParts, isNestedDeeper } from '../../../proto/shared/text/json/json-scan.ts';
import { invalid, SqsError } from './sqs-error.ts';

/**
 * The most fields of a request, and their deepest nesting. A full batch has about 400 fields, at a
 * depth of 6.
 */
const partsMax = 2_000;
const depthMax = 8;

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Parses JSON that should be an object. Returns undefined for anything else. */
export function parseObject(
  json: string | undefined,
): Readonly<Record<string, unknown>> | undefined {
  try {
    const value = json && JSON.parse(json);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Reads an integer that may be written as a text. Returns undefined if it is none, or is out of
 * range.
 */
export function integerIn(value: unknown, min: number, max: number): number | undefined {
  const number =
    typeof value === 'string' && /^-?\d{1,15}$/.test(value) ? Number(value) : (value as number);
  return Number.isInteger(number) && number >= min && number <= max ? number : undefined;
}

/**
 * The fields of a request, or of an object in it. Each method checks the type. Null counts as
 * absent.
 */
export class RequestFields {
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(values: unknown, name: string) {
    if (!isObject(values)) {
      throw invalid(`${name} must be an object.`);
    }
    this.#values = values;
  }

  text(name: string): string | undefined {
    const value = this.#values[name] ?? undefined;
    if (value === undefined || typeof value === 'string') {
      return value;
    }
    throw invalid(`${name} must be a text.`);
  }

  required(name: string): string {
    return this.text(name) || throwMissing(name);
  }

  integer(name: string, min: number, max: number): number | undefined {
    const value = this.#values[name] ?? undefined;
    const number = integerIn(value, min, max);
    if (value === undefined || number !== undefined) {
      return number;
    }
    throw invalid(`${name} must be an integer from ${min} to ${max}.`);
  }

  list(name: string): readonly unknown[] {
    // In a form, boto3 writes an empty list as an empty text.
    const value = this.#values[name] || [];
    if (Array.isArray(value) && value.length <= partsMax) {
      return value;
    }
    throw invalid(`${name} must be a list of at most ${partsMax} items.`);
  }

  texts(name: string): readonly string[] {
    const list = this.list(name);
    if (list.every((item) => typeof item === 'string')) {
      return list;
    }
    throw invalid(`${name} must be a list of texts.`);
  }

  map(name: string): [string, unknown][] {
    const value = this.#values[name] || {};
    // PHP writes an empty map as an empty list.
    if (isObject(value) || (Array.isArray(value) && value.length === 0)) {
      return Object.entries(value);
    }
    throw invalid(`${name} must be a map.`);
  }

  /** Reads a map of texts. Some clients leave numbers and booleans unquoted. */
  textMap(name: string): [string, string][] {
    return this.map(name).map(([key, value]) => {
      if (typeof value === 'object' && value !== null) {
        throw invalid(`The values of ${name} must be texts.`);
      }
      return [key, String(value ?? '')];
    });
  }
}

export function throwMissing(name: string): never {
  throw new SqsError('MissingParameter', `The request must contain the parameter ${name}.`);
}

/**
 * Decodes a request's body. `target` is the header `X-Amz-Target`, which only the JSON protocol
 * has.
 */
export function decodeRequest(
  body: Buffer,
  target: string | undefined,
): { operation: string; fields: RequestFields } {
  if (!isUtf8(body)) {
    throw invalid('The body is not UTF-8.');
  }
  if (target === undefined) {
    const fields = new RequestFields(fromForm(parseForm(body.toString())), 'The form');
    return { operation: fields.text('Action') ?? '', fields };
  }
  if (
    isNestedDeeper(body, depthMax) ||
    (body.length > 2 * partsMax && countParts(body) > partsMax)
  ) {
    throw tooComplex();
  }
  const fields = new RequestFields(parseObject(body.toString() || '{}'), 'The JSON body');
  return { operation: target.replace(/^AmazonSQS\./, ''), fields };
}

const tooComplex = () => invalid('The request has too many fields, or is nested too deeply.');

type Tree = Map<string, Tree | string>;

/** Parses a form into a tree, by the dots in its names. */
function parseForm(form: string): Tree {
  const root: Tree = new Map();
  const pairs = form.split('&', partsMax + 1);
  if (pairs.length > partsMax) {
    throw tooComplex();
  }
  for (const pair of pairs.filter(Boolean)) {
    const at = pair.includes('=') ? pair.indexOf('=') : pair.length;
    const steps = decodeFormText(pair.slice(0, at)).split('.', depthMax + 1);
    if (steps.length > depthMax) {
      throw tooComplex();
    }
    const parent = steps.slice(0, -1).reduce<Tree | string>((tree, step) => {
      if (typeof tree === 'string') {
        return tree;
      }
      return tree.getOrInsertComputed(step, () => new Map());
    }, root);
    if (typeof parent === 'string' || parent.has(steps.at(-1)!)) {
      throw invalid(`${steps.join('.')} is given twice.`);
    }
    parent.set(steps.at(-1)!, decodeFormText(pair.slice(at + 1)));
  }
  return root;
}

function decodeFormText(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    throw invalid('The form has a % that does not encode UTF-8.');
  }
}

const listNames = /^(?:(?:Message|MessageSystem)?AttributeName|TagKey)$/;
const mapNames = /^(?:(?:Message|MessageSystem)?Attribute|Tag)$/;

/**
 * Converts the numbered fields of a form to the lists and maps of JSON, whose names are in the
 * plural.
 */
function fromForm(tree: Tree | string | undefined): unknown {
  if (typeof tree !== 'object') {
    return tree;
  }
  const entries = Array.from(tree, ([name, value]) => {
    if (name.endsWith('BatchRequestEntry')) {
      return ['Entries', itemsOf(value).map(fromForm)];
    }
    if (listNames.test(name)) {
      return [`${name}s`, itemsOf(value)];
    }
    return mapNames.test(name)
      ? [`${name}s`, Object.fromEntries(itemsOf(value).map(toPair))]
      : [name, fromForm(value)];
  });
  return Object.fromEntries(entries);
}

/** The items of a numbered field, in order. A single item may come without a number. */
function itemsOf(value: Tree | string): (Tree | string)[] {
  if (typeof value === 'string') {
    return value === '' ? [] : [value];
  }
  if (![...value.keys()].every((key) => /^\d+$/.test(key))) {
    return [value];
  }
  return [...value].sort(([a], [b]) => Number(a) - Number(b)).map(([, item]) => item);
}

function toPair(item: Tree | string): [string, unknown] {
  const key = typeof item === 'string' ? undefined : (item.get('Name') ?? item.get('Key'));
  return typeof key === 'string'
    ? [key, fromForm((item as Tree).get('Value'))]
    : throwMissing('Name');
}
