// The text of a search for messages: how it splits into terms, and how a term is written.
// Rules of postponement store their searches, so a term never changes its meaning. A new kind of
// term is a new field: `json.n:1..5` and `json.n:=5` have always meant those texts.
import { limits } from '../../../limits.ts';
import { decimalOf, decimalText } from '../decimal.ts';

/** One term of a search, as typed. */
export interface ParsedTerm {
  /** The term's position in the search text, from 0. */
  readonly at: number;
  /** The whole term. */
  readonly text: string;
  readonly isInverse: boolean;
  /** The part before the colon. Undefined for a word. */
  readonly field: string | undefined;
  /** Undefined if the value is missing, or its quotation marks are wrong. */
  readonly value: string | undefined;
  /** Whether the value was in quotation marks, so that no character in it is special. */
  readonly isQuoted: boolean;
}

const termPattern = /(!?)(?:([a-z]+(?:\.[^\s:"]*)?):)?(?:"((?:[^"\\]|\\.)*)"(?!\S)|([^\s"]\S*))?/iy;

/** Splits a search into its terms. The list ends at the first term without a value. */
export function termsOf(search: string): ParsedTerm[] {
  const terms: ParsedTerm[] = [];
  for (let at = search.search(/\S/); at >= 0;) {
    termPattern.lastIndex = at;
    const [text, negation, field, quoted, plain] = termPattern.exec(search)!;
    const value = quoted === undefined ? plain : unquote(quoted, field);
    terms.push({
      at,
      text,
      isInverse: negation === '!',
      field,
      value,
      isQuoted: quoted !== undefined,
    });
    const gap = value === undefined ? -1 : search.slice(at + text.length).search(/\S/);
    at = gap < 0 ? -1 : at + text.length + gap;
  }
  return terms;
}

/**
 * Whether `\n` and `\u001b` are escapes in a field's values. In words and in the oldest fields,
 * `\n` is an `n`.
 */
const hasJsonEscapes = (field: string | undefined): boolean =>
  !/^(?:key|address|header\..*)$/i.test(field ?? 'key');

function unquote(quoted: string, field: string | undefined): string | undefined {
  if (field === undefined && quoted === '') {
    return undefined;
  }
  if (!hasJsonEscapes(field)) {
    return quoted.replace(/\\(.)/g, '$1');
  }
  return quoted.replace(/\\(?:(u[\da-fA-F]{4}|[bfnrt])|(.))/g, (all, code, other) =>
    code ? JSON.parse(`"${all}"`) : other,
  );
}

/** The path of a field such as `json.customer.id`. Undefined for other fields. */
export function jsonPathOf(field: string | undefined): string[] | undefined {
  const [first = '', ...names] = field?.split('.') ?? [];
  return first.toLowerCase() === 'json' ? names.map(decodeName) : undefined;
}

function decodeName(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    // A name such as `load%` was typed as it is.
    return name;
  }
}

/**
 * Decodes a name after `exact.`, where `%uD83D` stands for half of a surrogate pair. A URL has no
 * way to write that.
 */
export function decodeExactName(name: string): string {
  const parts = name.split(/%u([\da-f]{4})/i);
  return parts
    .map((part, index) =>
      index % 2 ? String.fromCharCode(Number.parseInt(part, 16)) : decodeName(part),
    )
    .join('');
}

/** One step of a typed path: the field of an object and the items of a list that it leads to. */
export interface PathStep {
  readonly name?: string | undefined;
  readonly item?: number | 'any' | undefined;
}

/**
 * The steps of a field such as `json.items.*.sku`. After `exact.`, `*` is never a name, and `%2A`
 * and `%30` are only names.
 */
export function pathStepsOf(field: string, isExact: boolean): PathStep[] | undefined {
  const [first = '', ...parts] = field.split('.');
  if (first.toLowerCase() !== 'json') {
    return undefined;
  }
  return parts.map((part) => {
    if (!isExact) {
      return { name: decodeName(part), item: itemOf(decodeName(part)) };
    }
    return { name: part === '*' ? undefined : decodeExactName(part), item: itemOf(part) };
  });
}

function itemOf(step: string): PathStep['item'] {
  if (step === '*') {
    return 'any';
  }
  return isIndex(step) ? Number(step) : undefined;
}

const isIndex = (step: string): boolean => /^\d+$/.test(step);

/**
 * Characters that a terminal does not show as they are, or that the commands replace when they
 * print. The first 16 variation selectors are printed, because many emoji have one.
 */
const invisible = /[\p{C}\p{Zl}\p{Zp}[\p{Default_Ignorable_Code_Point}--[\ufe00-\ufe0f]]]/gv;

const hasInvisible = (text: string): boolean => text.search(invisible) >= 0;

/**
 * The step of a path that stands for every item of a list. The string `*` is a field of that name.
 */
export const anyItem = Symbol('any item');
export type JsonStep = string | typeof anyItem;

/**
 * The field for a path: `json.customer.id`. A name's dots, colons, quotation marks and spaces are
 * written as in a URL.
 */
export function jsonField(path: readonly JsonStep[]): string {
  return ['json', ...path.map((step) => (step === anyItem ? '*' : encodeName(step)))].join('.');
}

function exactField(path: readonly JsonStep[]): string {
  const steps = path.map((step) => {
    if (step === anyItem) {
      return '*';
    }
    return step === '*' || isIndex(step) ? `%${hexOf(step, 2)}${step.slice(1)}` : encodeName(step);
  });
  return ['exact.json', ...steps].join('.');
}

/** The code of a text's first UTF-16 unit. */
const hexOf = (text: string, digits: number): string =>
  text.charCodeAt(0).toString(16).padStart(digits, '0');

function encodeName(name: string): string {
  const encode = (odd: string) =>
    odd.isWellFormed() ? encodeURIComponent(odd) : `%u${hexOf(odd, 4)}`;
  return name
    .replace(/[%:"\s]/g, encode)
    .replace(invisible, encode)
    .replaceAll('.', '%2E');
}

export type SearchField =
  | 'name'
  | 'key'
  | 'dedup'
  | 'address'
  | 'sender'
  | 'consumer'
  | 'error'
  | 'cause'
  | { readonly header: string }
  | { readonly json: readonly string[] };

/** The longest term that is written. It leaves space for a second term. */
const termLengthMax = limits.searchLengthMax / 2 - 1;

const ifShort = (term: string): string | undefined =>
  term.length <= termLengthMax ? term : undefined;

/**
 * Writes the term that selects the messages with this value, or without the field if `value` is
 * undefined. The value of a JSON field is JSON text, such as `"JPY"` with its quotation marks.
 * Returns undefined if the term would be too long.
 */
export function searchTerm(field: SearchField, value: string | undefined): string | undefined {
  if (typeof field === 'string' || 'header' in field) {
    return ifShort(textTerm(field, value));
  }
  const name = field.json.every((step) => step.isWellFormed())
    ? jsonField(field.json)
    : exactField(field.json);
  if (value === undefined) {
    return ifShort(`!${name}:*`);
  }
  if (value.startsWith('"')) {
    return ifShort(`${name}:${stringValue(JSON.parse(value))}`);
  }
  return /\s/.test(value) || hasInvisible(value) ? undefined : ifShort(`${name}:${value}`);
}

function textTerm(field: string | { readonly header: string }, value: string | undefined): string {
  const name = textField(field, value ?? '');
  if (value !== undefined) {
    return `${name}:${isPlain(value) ? value : quote(value, name)}`;
  }
  if (field === 'address') {
    return '!address:#';
  }
  return field === 'name' || typeof field !== 'string' ? `!${name}:*` : `${name}:""`;
}

/**
 * The name of a field, after `exact.` if the plain field cannot express the header's name or the
 * value.
 */
function textField(field: string | { readonly header: string }, value: string): string {
  const needsEscapes = hasInvisible(value);
  if (typeof field !== 'string') {
    const isOdd = needsEscapes || /[\s:"]/.test(field.header) || hasInvisible(field.header);
    return isOdd ? `exact.header.${encodeName(field.header)}` : `header.${field.header}`;
  }
  if (field === 'address' && (needsEscapes || filterSyntax.test(value))) {
    return 'exact.address';
  }
  return field === 'key' && needsEscapes ? 'exact.key' : field;
}

/** The parts of an address that a filter would read in another way, or refuse. */
const filterSyntax = /[*#+$\\]|^\/|\/\/|\/$/;

// The next four functions write the traits of a JSON payload. They keep one promise: a term selects
// exactly the messages that have a value for which the same term is written. `json` is the text of
// a string, a number, `true`, `false` or `null`.

/** Writes the term for a field that is present, with any value. */
export function presenceTerm(path: readonly JsonStep[]): string | undefined {
  return ifShort(`${hasLooseField(path) ? jsonField(path) : exactField(path)}:*`);
}

/** Writes the term for exactly this type and value, at exactly this path. */
export function exactTerm(path: readonly JsonStep[], json: string): string | undefined {
  const value = json.startsWith('"') ? stringValue(JSON.parse(json)) : wordValue(json);
  return value === undefined ? undefined : ifShort(`${exactField(path)}:${value}`);
}

/**
 * Writes the plain terms for a value. `4711`, `"4711"` and `[4711]` share the term `json.id:4711`.
 */
export function looseTerms(path: readonly JsonStep[], json: string): string[] {
  const text: string | undefined = json.startsWith('"') ? JSON.parse(json) : undefined;
  const value =
    text === undefined || text === wordValue(text) ? wordValue(text ?? json) : stringValue(text);
  if (value === undefined || !hasLooseField(path)) {
    return [];
  }
  const paths = path.at(-1) === anyItem ? [path.slice(0, -1), path] : [path];
  return paths.flatMap((one) => ifShort(`${jsonField(one)}:${value}`) ?? []);
}

/**
 * Writes the term for the payloads of these sizes, or for these numbers in a field. Both ends are
 * included.
 */
export function rangeTerm(
  field: 'size' | readonly JsonStep[],
  { from, to }: { readonly from?: number | undefined; readonly to?: number | undefined },
): string | undefined {
  const name = field === 'size' ? field : exactField(field);
  if (from === undefined) {
    return to === undefined ? undefined : ifShort(`${name}:<=${to}`);
  }
  return ifShort(to === undefined ? `${name}:>=${from}` : `${name}:${from}..${to}`);
}

/** Whether `json.` can name a path. It would read the name `0` as the first item of a list, too. */
const hasLooseField = (path: readonly JsonStep[]): boolean =>
  path.every((step) => step === anyItem || (step.isWellFormed() && !isIndex(step)));

/**
 * Writes a number in its usual form, or `true`, `false` or `null`. Undefined for other text, and
 * for an absurd exponent.
 */
function wordValue(text: string): string | undefined {
  if (/^(?:true|false|null)$/.test(text)) {
    return text;
  }
  const number = decimalOf(text);
  return number !== undefined && Math.abs(number.exponent) < 1e15 ? decimalText(number) : undefined;
}

/** Writes a JSON string, in quotation marks if it could be read as another type or as a range. */
function stringValue(text: string): string {
  const looksLikeOtherType = /^(?:true|false|null|-?\d[\d.e+-]*)$|\.\./i.test(text);
  return isPlain(text) && !looksLikeOtherType ? text : quote(text, 'json');
}

const isPlain = (value: string): boolean =>
  /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(value) && !hasInvisible(value);

function quote(value: string, field: string): string {
  const quoted = `"${value.replace(/["\\]/g, '\\$&')}"`;
  const escapeUnit = (unit: string) => `\\u${hexOf(unit, 4)}`;
  return hasJsonEscapes(field)
    ? quoted.replace(invisible, (odd) => odd.split('').map(escapeUnit).join(''))
    : quoted;
}

const fieldLike =
  /^(!?)\{?"?([\p{L}_$][\p{L}\p{N}_$.-]*)"?(?:\s*:\s*|==?|(?=[<>]))((?:[<>]=?)?)("[^"]+"|[^\s",}]+)/u;

/**
 * The `json.` term that was probably meant by the start of `typed`: `id=42`, `id:42`, `"id": 42` or
 * `total>9`. Undefined if the text does not look like a field and a value.
 */
export function guessJsonTerm(typed: string): string | undefined {
  const [, negation, name = '', comparison, value] = fieldLike.exec(typed) ?? [];
  if (value === undefined || value.startsWith('//')) {
    return undefined;
  }
  return `${negation}json.${name.replace(/^(?:json|\$)\./i, '')}:${comparison}${value}`;
}

/** Writes the term that selects the messages which a negated term excludes. */
export function withoutNegation({ text, value = '' }: ParsedTerm): string {
  return text.startsWith('!!') ? quote(value, 'key') : text.slice(1);
}

/**
 * Joins two searches into one that needs both to hold. A first search that ends in an unfinished
 * term stays alone, so that it is refused: the second could close its quotation mark.
 */
export function joinSearches(first: string, second: string): string {
  const isUnfinished = termsOf(first).some(({ value }) => value === undefined);
  return isUnfinished ? first : `${first} ${second}`;
}

/** Whether a term is a word or a `json.` term. */
export const readsPayload = ({ field }: ParsedTerm): boolean =>
  field === undefined || jsonPathOf(field.replace(/^exact\./i, '')) !== undefined;
