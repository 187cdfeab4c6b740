// A message as a comparison sees it: the search terms that it matches.
import {
  anyItem,
  type JsonStep,
  pathStepsOf,
  rangeTerm,
} from '../../../../proto/shared/text/search/search-term.ts';
import type { Traits } from './message-traits.ts';

export interface MessageTerms {
  /** The publish date, in ms. */
  readonly sentAt: number;
  readonly priority?: number;
  readonly terms: ReadonlySet<string>;
  /** The numbers in each field, and the payload's `size`. A field in a list may have several. */
  readonly numbers: ReadonlyMap<string, readonly number[]>;
  readonly unread: readonly string[];
}

const numberTerm = /^(size|exact\.json[^:]*):(-?\d+(?:\.\d+)?(?:e[+-]?\d+)?)$/;
const rangePattern = /^([^:]*):([<>])=(.*)$/;
const priorityPattern = /^priority:0(?:\.\.(\d))?$/;

export const priorityOf = ({ priority = 0 }: Pick<MessageTerms, 'priority'>): number => priority;

/** Unpacks the traits of a sampled message, and keeps its other fields. */
export function unpackTraits<Sampled extends Traits & { readonly sentAt: number }>(
  sampled: Sampled,
) {
  const terms = new Set(sampled.terms.split('\n').filter(Boolean));
  const numbers = new Map<string, number[]>();
  for (const term of terms) {
    const [, field, number] = numberTerm.exec(term) ?? [];
    if (field === undefined) {
      continue;
    }
    numbers.getOrInsert(field, []).push(Number(number));
    // One exact size says nothing about a message.
    if (field === 'size') {
      terms.delete(term);
    }
  }
  return { ...(sampled as Omit<Sampled, 'terms'>), terms, numbers };
}

/**
 * The predicate for a term: a value, a field that is present, a range of numbers, a `priorityTerm`,
 * or after `!` the opposite.
 */
export function hasTrait(term: string): (message: MessageTerms) => boolean {
  if (term.startsWith('!')) {
    const lacks = lacksTrait(term.slice(1));
    return needsJson(term) ? (message) => message.terms.has(isJsonTerm) && lacks(message) : lacks;
  }
  const [isPriority, priorityMax = 0] = priorityPattern.exec(term) ?? [];
  if (isPriority) {
    return (message) => priorityOf(message) <= Number(priorityMax);
  }
  const [, field, sign, operand] = rangePattern.exec(term) ?? [];
  if (field === undefined) {
    return ({ terms }) => terms.has(term);
  }
  const bound = Number(operand);
  return ({ numbers }) =>
    numbers.get(field)?.some((one) => (sign === '<' ? one <= bound : one >= bound)) ?? false;
}

export const isJsonTerm = 'json:*';

/** Whether a negated term matches only messages whose payload is JSON. */
export const needsJson = (term: string): boolean =>
  fieldOf(term).startsWith('json') && term !== `!${isJsonTerm}`;

export function lacksTrait(term: string): (message: MessageTerms) => boolean {
  const has = hasTrait(term);
  return (message) => !has(message);
}

export const countHaving = (messages: readonly MessageTerms[], term: string): number =>
  messages.filter(hasTrait(term)).length;

/** The part of the messages that have a trait, from 0 to 1. */
export const shareHaving = (messages: readonly MessageTerms[], term: string): number =>
  countHaving(messages, term) / Math.max(1, messages.length);

/** Whether a term asks only for the presence or the absence of a field. */
export const isFieldTerm = (term: string): boolean =>
  term.indexOf(':') === term.length - 2 && term.endsWith('*');

/** Whether a term asks for one value. */
export const isValueTerm = (term: string): boolean =>
  !isFieldTerm(term) && !rangePattern.test(term);

/** The field of a term, without `!` and `exact.` before it. */
export const fieldOf = (term: string): string =>
  term.slice(0, term.indexOf(':')).replace(/^!?(?:exact\.)?/, '');

export const valueIn = (term: string): string => term.slice(term.indexOf(':') + 1);

/** Writes the term for a range of one of the fields in `numbers`. */
export function rangeOf(field: string, range: Parameters<typeof rangeTerm>[1]): string | undefined {
  const steps = pathStepsOf(field.replace(/^exact\./, ''), true);
  return rangeTerm(steps?.map(({ name }): JsonStep => name ?? anyItem) ?? 'size', range);
}

/** Whether the unread part of a message may match the term. */
export function mayMatchUnread(message: MessageTerms, term: string): boolean {
  const { terms, unread } = message;
  if (unread.length === 0 || hasTrait(term.replace(/^!/, ''))(message)) {
    return false;
  }
  const field = fieldOf(term);
  const isRead = terms.has(`${field}:*`) && !field.includes('*') && !unread.includes(field);
  return !isRead && unread.some((outer) => `${field}.`.startsWith(`${outer}.`));
}
