// The rules for the filters of a subscription. They are a set, but keep the order in which they
// were given, so that `filter` can show the first.

import { limits } from '../../../limits.ts';
import { firstLevel } from './mqtt-names.ts';

/** A subscription's filters, as a request, a response or a definition gives them. */
export interface FilterFields {
  readonly filter?: string | undefined;
  readonly filters?: readonly string[] | undefined;
}

/** All filters of a subscription. Empty for a queue. */
export const filtersOf = ({ filter, filters }: FilterFields): readonly string[] =>
  filters ?? (filter ? [filter] : []);

/** The shortest way to give these filters. Every release reads `filter`. */
export const toFilterFields = (filters: readonly string[]) =>
  filters.length === 1 ? { filter: filters[0]! } : { filters: [...filters] };

/** Whether two lists have the same canonical filters, in any order. */
export const areSameFilters = (a: readonly string[], b: readonly string[]): boolean =>
  new Set(a).symmetricDifference(new Set(b)).size === 0;

/** Names up to `max` filters, and counts the others: `shop/a, shop/b and 98 more`. */
export function filtersText(filters: readonly string[], max = 3): string {
  const named = filters.slice(0, max).join(', ');
  return filters.length > max ? `${named} and ${filters.length - max} more` : named;
}

const beginsWithWildcard = (filter: string) => /^[*#]/.test(filter);

/** Says why the canonical filters of a request or definition cannot be those of a subscription. */
export function filtersProblem(given: FilterFields): string | undefined {
  const filters = [...new Set(filtersOf(given))];
  const [first] = filters;
  if (first === undefined) {
    return 'A subscription needs a filter, or a list of filters.';
  }
  if (given.filter !== undefined && !filters.includes(given.filter)) {
    return `The filter ${given.filter} is not among the filters. Give only filters.`;
  }
  if (filters.length > limits.subscriptionFiltersMax) {
    return `A subscription has at most ${limits.subscriptionFiltersMax} filters, not ${filters.length}. Combine some with a wildcard.`;
  }
  const wildcard = filters.find(beginsWithWildcard);
  if (wildcard !== undefined && filters.length > 1) {
    return `${wildcard} begins with a wildcard, so it must be the only filter. Begin each filter with the topic's name.`;
  }
  const stranger = filters.find((filter) => firstLevel(filter) !== firstLevel(first));
  return (
    stranger &&
    `${first} and ${stranger} begin with different topics. Create a subscription for each topic.`
  );
}

/** Says why a subscription's filters cannot change to another valid set. */
export function filterChangeProblem(
  before: readonly string[],
  after: FilterFields,
): string | undefined {
  const old = before[0]!;
  const first = filtersOf(after)[0]!;
  if (beginsWithWildcard(old)) {
    return `The filter ${old} begins with a wildcard, so it cannot be changed. Create another subscription.`;
  }
  if (firstLevel(first) !== firstLevel(old)) {
    return `The filters must stay in the topic ${firstLevel(old)}. Create another subscription for ${first}.`;
  }
  // A client that knows only `filter` sees the first one. Sending it back must not drop the others.
  if (after.filters === undefined && before.length > 1) {
    return `The subscription has ${before.length} filters, and filter names only one. To drop the others, give filters: ${JSON.stringify([first])}.`;
  }
  return undefined;
}

/** Says why a subscription with these filters cannot be created again with others. */
export function otherFiltersText(filters: readonly string[]): string {
  const wayOut = beginsWithWildcard(filters[0]!)
    ? 'A filter that begins with a wildcard cannot be changed.'
    : 'To change them, use update. In a shell: chasqui sub update NAME --filter FILTER';
  return `It already exists with the filters ${filtersText(filters)}. ${wayOut}`;
}
