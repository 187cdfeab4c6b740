// Counts each trait in two sets of messages: values and present fields, and also ranges, types and
// missing fields.
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { rangesOf } from './find-separating-ranges.ts';
import {
  countHaving,
  isFieldTerm,
  isJsonTerm,
  type MessageTerms,
  needsJson,
  rangeOf,
} from './trait-predicates.ts';

/** The counts by term. `limits` is set for a range: the number of limits that were tried. */
type TraitCounts = Map<string, { suspected: number; others: number; limits?: number }>;

/** A field is missed only if so many of the other messages have it. */
const presentMin = 5;
/**
 * Ranges are sought in so many fields. Senders who use ids as the names of fields make thousands.
 */
const numberFieldsMax = 100;

export function* countTraits(
  suspected: readonly MessageTerms[],
  others: readonly MessageTerms[],
): Steps<TraitCounts> {
  const counts = yield* countTerms(suspected, others);
  if (others.length === 0) {
    return counts;
  }
  const countOf = (term: string) => ({
    suspected: countHaving(suspected, term),
    others: countHaving(others, term),
  });
  const presences = [...counts.keys()].filter(isFieldTerm);
  const all = [...suspected, ...others];
  for (const field of numberFields(all)) {
    yield;
    for (const { term, tries } of rangesOf(field, suspected, others)) {
      counts.set(term, { ...countOf(term), limits: tries });
    }
    const isNumber = numberTypeTerm(field, all);
    if (isNumber === undefined) {
      continue;
    }
    counts.set(isNumber, countOf(isNumber));
    presences.push(isNumber);
  }
  const everyMessage = { suspected: suspected.length, others: others.length };
  for (const term of presences) {
    const count = counts.get(term)!;
    if (count.others < presentMin) {
      continue;
    }
    const total = (needsJson(`!${term}`) && counts.get(isJsonTerm)) || everyMessage;
    counts.set(`!${term}`, {
      suspected: total.suspected - count.suspected,
      others: total.others - count.others,
    });
  }
  return counts;
}

function* countTerms(
  suspected: readonly MessageTerms[],
  others: readonly MessageTerms[],
): Steps<TraitCounts> {
  const counts: TraitCounts = new Map();
  for (const [index, { terms }] of [...suspected, ...others].entries()) {
    if (index % 100 === 0) {
      yield;
    }
    const side = index < suspected.length ? 'suspected' : 'others';
    for (const term of terms) {
      counts.getOrInsert(term, { suspected: 0, others: 0 })[side] += 1;
    }
  }
  return counts;
}

/** The commonest fields that have numbers. */
function numberFields(messages: readonly MessageTerms[]): string[] {
  const counts = new Map<string, number>();
  for (const { numbers } of messages) {
    for (const field of numbers.keys()) {
      counts.set(field, (counts.get(field) ?? 0) + 1);
    }
  }
  return [...counts.keys()]
    .sort((a, b) => counts.get(b)! - counts.get(a)!)
    .slice(0, numberFieldsMax);
}

/**
 * The term that tells the numbers in a field from other types. A search has one only if no number
 * is negative.
 */
function numberTypeTerm(field: string, messages: readonly MessageTerms[]): string | undefined {
  const hasNegative = messages.some(({ numbers }) =>
    numbers.get(field)?.some((number) => number < 0),
  );
  return field === 'size' || hasNegative ? undefined : rangeOf(field, { from: 0 });
}
