/** A simple filter match. It is the reference for the broker's trie. */
export function matchesNaively(filter: string, address: string): boolean {
  return fits(filter.split('/'), address.split('/'));
}

function fits(filter: readonly string[], levels: readonly string[]): boolean {
  const [first, ...others] = filter;
  if (first === undefined) {
    return levels.length === 0;
  }
  if (first === '#') {
    return fits(others, levels) || (levels.length > 0 && fits(filter, levels.slice(1)));
  }
  const isMatch = first === '*' || first === '+' || first === levels[0];
  return levels.length > 0 && isMatch && fits(others, levels.slice(1));
}

/** Whether a subscription gets a message. A private topic reaches only filters that name it. */
export function reachesNaively(
  filter: string,
  { address, isPrivate }: { readonly address: string; readonly isPrivate: boolean },
): boolean {
  return !(isPrivate && /^[*+#]/.test(filter)) && matchesNaively(filter, address);
}

/** A subscription's filters from the log entry at `offset` on. */
export interface NaiveFilterSet {
  readonly offset: number;
  readonly filters: readonly string[];
}

/** All filters that an entry gives a subscription. Empty for a queue. */
export function filtersIn(defined: { filter?: string | null; filters?: string[] | null }) {
  return defined.filters?.length ? defined.filters : defined.filter ? [defined.filter] : [];
}

/** Whether one of the filters that a subscription had at the offset `at` reaches a message. */
export function reachesAt(
  { filterSets }: { readonly filterSets: readonly NaiveFilterSet[] },
  at: number,
  message: Parameters<typeof reachesNaively>[1],
): boolean {
  const { filters } = filterSets.findLast(({ offset }) => offset <= at)!;
  return filters.some((filter) => reachesNaively(filter, message));
}

/** Whether one of a subscription's present filters reaches a message. */
export const reachesToday = (
  subscription: Parameters<typeof reachesAt>[0],
  message: Parameters<typeof reachesNaively>[1],
): boolean => reachesAt(subscription, Number.POSITIVE_INFINITY, message);

/** The offset of the last entry that gave a subscription a filter that it did not have, or 0. */
export function lastWidening(sets: readonly NaiveFilterSet[]): number {
  const isWider = ({ filters }: NaiveFilterSet, index: number) =>
    index > 0 && filters.some((filter) => !sets[index - 1]!.filters.includes(filter));
  return sets.findLast(isWider)?.offset ?? 0;
}
