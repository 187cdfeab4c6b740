// The text of a search for messages: how it splits into terms, and how a term is written.
// Release 0.3.0 must refuse every term that it does not know. If it read `!json.id:42` as a word, it would select all
// messages. So the pattern of a term never changes, and a field's name is never in quotation marks.
import { limits } from '../limits.ts';

/** One term of a search, as typed. */
export interface Term {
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
export function termsOf(search: string): Term[] {
  const terms: Term[] = [];
  for (let at = search.search(/\S/); at >= 0; ) {
    termPattern.lastIndex = at;
    const [text, mark, field, quoted, plain] = termPattern.exec(search)!;
    const value = quoted === undefined ? plain : unquote(quoted, field);
    terms.push({ at, text, isInverse: mark === '!', field, value, isQuoted: quoted !== undefined });
    const gap = value === undefined ? -1 : search.slice(at + text.length).search(/\S/);
    at = gap < 0 ? -1 : at + text.length + gap;
  }
  return terms;
}

/** Whether `\n` and `\u001b` are escapes in a field's values. In words and in the oldest fields, `\n` is an `n`. */
const hasJsonEscapes = (field: string | undefined): boolean => !/^(?:key|address|header\..*)$/i.test(field ?? 'key');

function unquote(quoted: string, field: string | undefined): string | undefined {
  if (field === undefined && quoted === '') return undefined;
  if (!hasJsonEscapes(field)) return quoted.replace(/\\(.)/g, '$1');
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

/** Characters that a terminal does not show as they are. */
const invisible = /[\p{C}\p{Zl}\p{Zp}]/gu;

/** The field for a path: `json.customer.id`. A name's dots, colons, quotation marks and spaces are written as in a URL. */
export const jsonField = (path: readonly string[]): string => ['json', ...path.map(encodeName)].join('.');

const encodeName = (name: string): string =>
  name.replace(/[%:"\s\p{C}]/gu, (odd) => encodeURIComponent(odd.toWellFormed())).replaceAll('.', '%2E');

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

/** The longest term that is written. It leaves room for a second term. */
const termLengthMax = limits.searchLengthMax / 2 - 1;

/**
 * Writes the term that selects the messages with this value, or without the field if `value` is undefined. The value of
 * a JSON field is JSON text, such as `"JPY"` with its quotation marks. Returns undefined if no term can say it.
 */
export function searchTerm(field: SearchField, value: string | undefined): string | undefined {
  const term = typeof field === 'string' || 'header' in field ? textTerm(field, value) : jsonTerm(field.json, value);
  return term !== undefined && term.length <= termLengthMax && term.search(invisible) < 0 ? term : undefined;
}

function textTerm(field: string | { readonly header: string }, value: string | undefined): string | undefined {
  if (typeof field !== 'string' && !/^[^\s:"]+$/.test(field.header)) return undefined;
  const name = typeof field === 'string' ? field : `header.${field.header}`;
  if (value !== undefined) return `${name}:${isPlain(value) ? value : quote(value, name)}`;
  if (field === 'address') return '!address:#';
  return field === 'name' || typeof field !== 'string' ? `!${name}:*` : `${name}:""`;
}

function jsonTerm(path: readonly string[], json: string | undefined): string | undefined {
  if (!path.every((name) => name.isWellFormed())) return undefined;
  const field = jsonField(path);
  if (json === undefined) return `!${field}:*`;
  if (!json.startsWith('"')) return /\s/.test(json) ? undefined : `${field}:${json}`;
  const text: string = JSON.parse(json);
  const looksLikeOtherType = /^(?:true|false|null|-?\d[\d.e+-]*)$/i.test(text);
  return `${field}:${isPlain(text) && !looksLikeOtherType ? text : quote(text, field)}`;
}

const isPlain = (value: string): boolean => /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(value);

function quote(value: string, field: string): string {
  const quoted = `"${value.replace(/["\\]/g, '\\$&')}"`;
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return hasJsonEscapes(field) ? quoted.replace(invisible, (odd) => odd.split('').map(escapeUnit).join('')) : quoted;
}

const fieldLike = /^(!?)\{?"?([\p{L}_$][\p{L}\p{N}_$.-]*)"?(?:\s*:\s*|==?|(?=[<>]))((?:[<>]=?)?)("[^"]+"|[^\s",}]+)/u;

/**
 * The `json.` term that was probably meant by the start of `typed`: `id=42`, `id:42`, `"id": 42` or `total>9`.
 * Undefined if the text does not look like a field and a value.
 */
export function meantJsonTerm(typed: string): string | undefined {
  const [, mark, name = '', comparison, value] = fieldLike.exec(typed) ?? [];
  if (value === undefined || value.startsWith('//')) return undefined;
  return `${mark}json.${name.replace(/^(?:json|\$)\./i, '')}:${comparison}${value}`;
}
