// Lists the traits that one set of messages has more often than another. Failed, waiting and
// running messages all begin here, and each question then applies its own test.
// docs/internals/diagnosis.md explains the whole.
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { countTraits } from './count-traits.ts';
import { isMonotonicField } from './monotonic-fields.ts';
import { falseAlarmChance, pValueOfTable } from './significance.ts';
import {
  countHaving,
  fieldOf,
  hasTrait,
  isFieldTerm,
  isValueTerm,
  type MessageTerms,
  mayMatchUnread,
  shareHaving,
  valueIn,
} from './trait-predicates.ts';

export interface SuspectTrait {
  readonly term: string;
  /** The shares of the suspected messages and of the others that have the trait, from 0 to 1. */
  readonly share: number;
  readonly otherShare: number;
  /** The number of chances for a false alarm that the search for this trait has taken. */
  readonly tries: number;
}

export interface SuspectCriteria {
  /** The fewest suspected messages that must have the trait. */
  readonly countMin: number;
  isStrong(share: number, otherShare: number): boolean;
}

/** The most traits that one comparison names. */
export const findingsMax = 3;
/** A trait must cover this share of all that no earlier finding covers. */
export const coverageMin = 0.2;
const suspectsMax = 8;
/**
 * The limit of a range is fitted to the sample, so a range must lead by this much more than a
 * value.
 */
const rangeHandicap = 0.1;
/** A range is not named if one value has this share of it. */
const oneValueShare = 0.9;

/**
 * The strongest traits of `suspected`, by their lead over `others`. Each was read in every message
 * of both sets.
 */
export function* findSuspectTraits(
  suspected: readonly MessageTerms[],
  others: readonly MessageTerms[],
  { countMin, isStrong }: SuspectCriteria,
): Steps<SuspectTrait[]> {
  const counts = yield* countTraits(suspected, others);
  // Each trait that is common enough to be named is another chance for a false alarm.
  const common = [...counts].filter(([, count]) => count.suspected + count.others >= countMin);
  const ranked = common
    .filter(([, count]) => count.suspected >= countMin)
    .map(([term, count]) => {
      const share = count.suspected / suspected.length;
      const otherShare = count.others / Math.max(1, others.length);
      const lead = share - otherShare - (count.limits ? rangeHandicap : 0);
      return { term, share, otherShare, lead, tries: common.length * (count.limits ?? 1) };
    })
    .filter(({ share, otherShare }) => isStrong(share, otherShare))
    .sort((a, b) => b.lead - a.lead || termRankOf(a.term) - termRankOf(b.term));
  const all = [...others, ...suspected];
  const growing = new Map<string, boolean>();
  const suspects: SuspectTrait[] = [];
  for (const suspect of ranked) {
    if (suspects.length === suspectsMax) {
      break;
    }
    yield;
    const { term } = suspect;
    const field = fieldOf(term);
    const isRange = counts.get(term)!.limits !== undefined;
    const hasValue = isValueTerm(term) || isRange;
    if (hasValue && !growing.has(field)) {
      growing.set(field, isMonotonicField(field, all));
    }
    if (hasValue && growing.get(field)) {
      continue;
    }
    if (isRange && takesInBystanders(term, ranked, { suspected, others }, isStrong)) {
      continue;
    }
    if (!all.some((message) => mayMatchUnread(message, term))) {
      suspects.push(suspect);
    }
  }
  return suspects;
}

/**
 * Whether a range is strong only because of some values in it, and has other values too. Three
 * customers with large numbers make such a range. To name it would accuse every customer with a
 * large number.
 */
function takesInBystanders(
  range: string,
  strong: readonly SuspectTrait[],
  sets: { readonly suspected: readonly MessageTerms[]; readonly others: readonly MessageTerms[] },
  isStrong: SuspectCriteria['isStrong'],
): boolean {
  if (isMostlyOneValue(range, sets.suspected)) {
    return true;
  }

  const values = strong
    .map(({ term }) => term)
    .filter((term) => isValueTerm(term) && fieldOf(term) === fieldOf(range));
  const lacksValues = ({ terms }: MessageTerms) => !values.some((value) => terms.has(value));
  const share = shareHaving(sets.suspected.filter(lacksValues), range);
  const otherShare = shareHaving(sets.others.filter(lacksValues), range);
  // A range that has only a few values would still accuse each customer who comes later.
  const hasOnlyValues = share === 0 && new Set(values.map(valueIn)).size <= findingsMax;
  return hasOnlyValues || (otherShare > 0 && !isStrong(share, otherShare));
}

/**
 * Whether one value makes nearly all of a range, which has others too. If that value is just too
 * weak to be named, the range may pass by chance.
 */
function isMostlyOneValue(range: string, suspected: readonly MessageTerms[]): boolean {
  const field = range.slice(0, range.indexOf(':'));
  const having = suspected.filter(hasTrait(range));
  const byValue = Map.groupBy(having, ({ numbers }) => numbers.get(field)?.join());
  const most = Math.max(...Array.from(byValue.values(), ({ length }) => length));
  return field !== 'size' && most < having.length && most >= oneValueShare * having.length;
}

/**
 * Whether chance would not explain a suspect's lead, if the two sets were drawn from the same
 * messages.
 */
export function isBeyondChance(
  { term, tries }: SuspectTrait,
  suspected: readonly MessageTerms[],
  others: readonly MessageTerms[],
) {
  const failedSuspects = countHaving(suspected, term);
  const suspects = failedSuspects + countHaving(others, term);
  const table = {
    outcomes: suspected.length + others.length,
    failures: suspected.length,
    suspects,
    failedSuspects,
  };
  return pValueOfTable(table) <= falseAlarmChance / tries;
}

const fieldOrder = ['name', 'address', 'json', 'header', 'sender', 'key', 'size'];
/** The JSON fields in which job libraries put the kind of a job. Celery uses `headers.task`. */
const kindField = /^json.*\.(?:task|job|class|type|name|event)$/;

/**
 * Orders traits that fit equally well: a value before a missing field, a present one and a range.
 * Then a plain term comes before an exact one, the kind of a job before other fields, and outer
 * fields before inner ones.
 */
function termRankOf(term: string): number {
  const field = fieldOf(term);
  const path = field.split('.');
  const form = isValueTerm(term) ? 0 : !isFieldTerm(term) ? 3 : term.startsWith('!') ? 1 : 2;
  const fieldRank = kindField.test(field) ? 1 : fieldOrder.indexOf(path[0]!);
  return 1_000 * form + 100 * Number(term.includes('exact.json')) + 10 * fieldRank + path.length;
}

/**
 * Two traits are twins if nearly all messages with the first have the second, and the others hardly
 * have it more often.
 */
const twins = { shareMin: 0.95, otherShareGapMax: 0.1, max: 2 };

/**
 * The values of other fields that select about the same messages as `first`. They help a person to
 * recognise those.
 */
export function correlatedTermsOf(
  first: SuspectTrait,
  suspects: readonly SuspectTrait[],
  having: readonly MessageTerms[],
): string[] {
  const terms = suspects
    .filter(
      ({ term, otherShare }) =>
        isValueTerm(term) && otherShare <= first.otherShare + twins.otherShareGapMax,
    )
    .map(({ term }) => term)
    .filter((term) => countHaving(having, term) >= twins.shareMin * having.length);
  const isNew = (term: string, index: number, all: string[]) =>
    all.findIndex((other) => isSameField(other, term)) === index;
  return [first.term, ...terms].filter(isNew).slice(1, 1 + twins.max);
}

/** Whether two terms have one field. A search finds the items of a list with and without `*`. */
const isSameField = (one: string, other: string): boolean =>
  fieldOf(one).replaceAll('.*', '') === fieldOf(other).replaceAll('.*', '');

/** Fewer messages have nothing in common that is worth a mention. */
const sharingMin = 5;

/**
 * The values that most failed messages have, for the case that none succeeded. The first one is
 * the most telling: a value that some messages lack comes before one that all have, which may be a
 * constant of the sender.
 */
export function* commonTraits(messages: readonly MessageTerms[]): Steps<string[]> {
  const suspects = yield* findSuspectTraits(messages, [], {
    countMin: sharingMin,
    isStrong: (share) => share < 1 && share > 0.5,
  });
  const constants = yield* findSuspectTraits(messages, [], {
    countMin: sharingMin,
    isStrong: (share) => share === 1,
  });
  const values = [
    ...suspects,
    ...constants.filter(({ term }) => fieldOf(term) !== 'sender'),
  ].filter(({ term }) => isValueTerm(term));
  const [first] = values;
  if (first === undefined) {
    return [];
  }
  return [first.term, ...correlatedTermsOf(first, values, messages.filter(hasTrait(first.term)))];
}
