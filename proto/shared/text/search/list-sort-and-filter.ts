import { type GroupHealth, hasConsumers } from '../../diagnosis/groups/health-facts.ts';
import { nameMatcher } from './name-matcher.ts';

/** The values by which queues and subscriptions can be sorted. */
export const groupSorts = [
  ...(['name', 'depth', 'bytes', 'ready', 'leased', 'scheduled', 'dead'] as const),
  ...(['consumers', 'rate', 'in', 'out', 'trouble', 'oldest', 'severity'] as const),
] as const;
export const topicSorts = ['name', 'kept', 'bytes', 'in', 'accepted'] as const;
export type GroupSort = (typeof groupSorts)[number];
export type ListSort = GroupSort | (typeof topicSorts)[number];

/**
 * A sort value that is larger for an older message, and 0 without one. Unlike an age, it does not
 * change with time.
 */
export const oldestScore = (publishedAt: number | undefined): number =>
  publishedAt === undefined ? 0 : 2 ** 48 - publishedAt;

/** The most seconds of traffic that a list can add to its items. */
export const trafficSecondsMax = 120;

const stateTests = new Map<string, (health: GroupHealth) => boolean>([
  ['is:dead', ({ counts }) => counts.dead > 0],
  ['is:paused', ({ paused }) => paused],
  ['is:full', ({ symptoms }) => (symptoms.full ?? symptoms.diskFull) !== undefined],
  ['no:consumers', (health) => !hasConsumers(health)],
]);

export const listSearchHelp = `Words that must all be in the name; ! negates one. For queues and subscriptions also ${[...stateTests.keys()].join(' ')}`;

const termsMax = 10;

/** A parsed search in a list of queues, subscriptions or topics. */
export interface ListSearch {
  /** The terms that a name must match, without the negated ones. */
  readonly words: readonly string[];
  /** The terms such as `is:dead`. */
  readonly states: readonly string[];
  /** Why the search is invalid. It then matches no name. */
  readonly problem?: string | undefined;
  matches(name: string): boolean;
  hasStates(health: GroupHealth): boolean;
}

/**
 * Parses terms that must all match. A word may be an expression of `nameMatcher`, such as `^eu`.
 */
export function parseListSearch(text = ''): ListSearch {
  const terms = text.toLowerCase().split(/\s+/).filter(Boolean);
  const testOf = (term: string) => stateTests.get(term.replace(/^!/, ''));
  const states = terms.filter(testOf);
  const words = terms.filter((term) => !testOf(term));
  const tests = states.map((term) => ({ test: testOf(term)!, wanted: !term.startsWith('!') }));
  const matchers = words.map(nameMatcher);
  const wrong = words[matchers.indexOf(undefined)];
  const problem =
    terms.length > termsMax
      ? `Use at most ${termsMax} words.`
      : wrong &&
        `"${wrong}" is neither part of a name nor one of ${[...stateTests.keys()].join(', ')}.`;
  return {
    words: words.filter((word) => !word.startsWith('!')),
    states,
    problem,
    matches: (name) => problem === undefined && matchers.every((fits) => fits!(name)),
    hasStates: (health) => tests.every(({ test, wanted }) => test(health) === wanted),
  };
}
