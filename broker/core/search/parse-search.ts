import { limits } from '../../../proto/limits.ts';
import type { IMessage } from '../../../proto/log-messages.ts';
import { timeOf } from '../../../proto/typed-time.ts';
import { BrokerError } from '../broker-error.ts';
import { addressTest } from '../routing/address-test.ts';
import { withoutMark } from '../routing/filter.ts';

export interface SearchedMessage {
  readonly id: string;
  /** The publish date, in ms. */
  readonly timestamp: number;
  readonly message: IMessage;
  /** A dead letter's reason and its last consumer's error text. */
  readonly cause: string;
}

export type Search = (searched: SearchedMessage) => boolean;

/** One term of a search, as typed. */
interface Term {
  /** The term's position in the search text, from 0. */
  readonly at: number;
  readonly isInverse: boolean;
  readonly field: string | undefined;
  readonly value: string;
  /** Whether the search term's value was in quotes, so that no character in it is special. */
  readonly isQuoted: boolean;
}

const term = /(!?)(?:([a-z]+(?:\.[^\s:"]*)?):)?(?:"((?:[^"\\]|\\.)+)"(?!\S)|([^\s"]\S*))?/iy;

/**
 * Compiles a search. A message must match every term, and `!` negates a term. Terms: `text` or `"two words"` (anywhere,
 * ignoring case), `key:order-42`, `key:order-*`, `address:orders/#`, `header.type:invoice`, `after:2h`,
 * `before:2030-01-31T12:00Z`.
 *
 * @throws BrokerError `invalid_search`, with the position
 */
export function parseSearch(text: string, now: number): Search {
  const terms = termsOf(text);
  const words = terms
    .filter(({ field }) => field === undefined)
    .map((each) => ({ ...each, value: each.value.toLowerCase() }));
  const fields = terms.flatMap((each) => {
    if (each.field === undefined) return [];
    const fits = fieldTest(each, each.field, now);
    return each.isInverse ? (searched: SearchedMessage) => !fits(searched) : fits;
  });
  return (searched) => {
    if (!fields.every((fits) => fits(searched))) return false;
    if (words.length === 0) return true;
    const all = textOf(searched);
    return words.every(({ isInverse, value }) => all.includes(value) !== isInverse);
  };
}

const decoder = new TextDecoder();

/** The searchable text of a message, in lower case. */
function textOf({ cause, id, message }: SearchedMessage): string {
  const { address, headers, key, payload } = message;
  const named = (headers ?? []).flatMap(({ name, value }) => [name, value]);
  const parts = [id, key, withoutMark(address ?? ''), cause, ...named, decoder.decode(payload ?? undefined)];
  return parts.join('\n').toLowerCase();
}

function termsOf(text: string): Term[] {
  const terms: Term[] = [];
  for (let at = text.search(/\S/); at >= 0 && at < text.length; ) {
    term.lastIndex = at;
    const [all, mark, field, quoted, plain] = term.exec(text)!;
    const value = quoted?.replace(/\\(.)/g, '$1') ?? plain;
    if (value === undefined) throw wrong(at + all.length, whatIsMissing(text[at + all.length]));
    terms.push({ at, isInverse: mark === '!', field: field?.toLowerCase(), value, isQuoted: quoted !== undefined });
    if (terms.length > limits.searchTermsMax) throw wrong(at, `a search has at most ${limits.searchTermsMax} terms.`);
    const rest = text.slice(at + all.length).search(/\S/);
    at = rest < 0 ? text.length : at + all.length + rest;
  }
  return terms;
}

function whatIsMissing(next: string | undefined): string {
  return next === '"'
    ? 'a quotation mark is not closed, the quoted text is empty, or no space follows it.'
    : 'something to look for is missing.';
}

/** Builds the error for an invalid search. The position `at` counts from 0, and the error text counts from 1. */
function wrong(at: number, what: string): BrokerError {
  return new BrokerError('invalid_search', { detail: `At character ${at + 1}: ${what}` });
}

function fieldTest(each: Term, field: string, now: number): Search {
  const fits = valueTest(each);
  if (field === 'key') return ({ message }) => fits(message.key ?? '');
  if (field === 'address') return addressed(each);
  if (field === 'after' || field === 'before') {
    const time = timeIn(each, now);
    return ({ timestamp }) => (field === 'after' ? timestamp >= time : timestamp < time);
  }
  const header = /^header\.(.+)/.exec(field)?.[1];
  if (header === undefined) {
    const known = 'key, address, header.NAME, after and before';
    throw wrong(each.at, `there is no ${field}, only ${known}. Put text with a colon in quotation marks.`);
  }
  // Header names ignore case, as in HTTP.
  return ({ message }) =>
    (message.headers ?? []).some(({ name, value }) => name?.toLowerCase() === header && fits(value ?? ''));
}

/** Builds a predicate for a search term's value: an exact match, or a prefix match if it ends in an unquoted `*`. */
function valueTest({ isQuoted, value }: Term): (text: string) => boolean {
  const beginning = value.slice(0, -1);
  return !isQuoted && value.endsWith('*') ? (text) => text.startsWith(beginning) : (text) => text === value;
}

function addressed({ at, value }: Term): Search {
  const fits = addressTest(value);
  if (fits === undefined) throw wrong(at, `${value} is not an address filter such as orders/*/created.`);
  return ({ message: { address } }) => Boolean(address) && fits(address!);
}

function timeIn({ at, value }: Term, now: number): number {
  const time = timeOf(value, now);
  if (time !== undefined) return time;
  throw wrong(at, `${value} is not a time. Write 2030-01-31T12:00:00Z, 2030-01-31, or 2h for two hours ago.`);
}
