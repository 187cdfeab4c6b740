// Puts a search term in words. A value keeps the term's escapes.
import { formatCount } from '../../../../proto/shared/diagnosis/format-text.ts';
import { fieldOf, isFieldTerm, isValueTerm, valueIn } from './trait-predicates.ts';

const fieldWords = new Map([
  ['name', 'the job name'],
  ['key', 'the key'],
  ['address', 'the address'],
  ['sender', 'the sender'],
  ['json', 'the payload'],
]);

/** The words for a term: `have` and `currency JPY`, or `lack` and `the header tenant`. */
export function describeTrait(term: string): {
  readonly verb: 'have' | 'lack';
  readonly object: string;
} {
  const field = fieldOf(term);
  const subject =
    fieldWords.get(field) ?? field.replace(/^header\./, 'the header ').replace(/^json\./, '');
  const words = isFieldTerm(term) ? presenceWords : isValueTerm(term) ? valueWords : rangeWords;
  return { verb: term.startsWith('!') ? 'lack' : 'have', object: words(subject, term) };
}

/** The words after a noun: `with currency JPY`, `without the header tenant`. */
export function withTraitPhrase(term: string): string {
  if (term === '!json:*') {
    return 'that are not JSON';
  }
  const { verb, object } = describeTrait(term);
  return `${verb === 'have' ? 'with' : 'without'} ${object}`;
}

function presenceWords(subject: string, term: string): string {
  const field = fieldOf(term);
  if (field === 'json') {
    return 'a JSON payload';
  }
  if (field === 'name') {
    return 'a job name';
  }
  return field.startsWith('json.') ? `the field ${subject}` : subject;
}

/** An exact term is chosen only if the plain one fits worse, so its words name the type. */
function valueWords(subject: string, term: string): string {
  const value = valueIn(term);
  const type = term.startsWith('exact.json') ? ` as ${typeOf(value)}` : '';
  return subject.endsWith('.*')
    ? `${value}${type} in the list ${subject.replace(/(\.\*)+$/, '')}`
    : `${subject} ${value}${type}`;
}

function typeOf(value: string): string {
  if (value === 'null') {
    return 'a JSON null';
  }
  if (value === 'true' || value === 'false') {
    return 'a boolean';
  }
  return /^-?\d[\d.e+-]*$/.test(value) ? 'a number' : 'a string';
}

function rangeWords(subject: string, term: string): string {
  const value = valueIn(term);
  const side = value.startsWith('>') ? 'more' : 'less';
  if (fieldOf(term) === 'size') {
    return `a payload of ${formatCount(Number(value.slice(2)))} bytes or ${side}`;
  }
  return value === '>=0'
    ? `a number of 0 or more in ${subject}`
    : `${subject} of ${value.slice(2)} or ${side}`;
}
