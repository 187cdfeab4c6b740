import { filtersOf, filtersText } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { Subscription } from '../../client/client.ts';
import { usageError } from '../command-error.ts';
import { normalizeAddress } from '../messages/send-options.ts';
import { type FormHints, repeated } from '../option.ts';

export const filterFormHints: FormHints = {
  hint: 'Such as orders/#, one in each line; * is one level, # any number',
  onePerLine: true,
};

function parseFilter(typed: string): string {
  if (typed === '') {
    throw usageError('A subscription needs at least one filter.');
  }
  return normalizeAddress(typed);
}

/** The flag `--filter` of `sub update`. */
export const filterSetting = {
  noun: 'filters',
  flags: {
    filter: {
      ...repeated('filter', 'Replace all filters. Give it once for each'),
      ...filterFormHints,
      parse: parseFilter,
    },
  },

  read({ filter }: Readonly<Record<string, unknown>>) {
    const filters = filter as readonly string[];
    return filters.length > 0 ? { filters } : {};
  },

  typed: (view: Subscription) => ({ filter: filtersOf(view).join('\n') }),

  changeText(before: Subscription, after: Subscription): string {
    const from = new Set(filtersOf(before));
    const to = new Set(filtersOf(after));
    const added = filtersText([...to.difference(from)]);
    const removed = filtersText([...from.difference(to)]);
    const sentences = [
      added && `Added: ${added}.`,
      removed && `Removed: ${removed}. The backlog stays.`,
    ];
    return sentences.filter(Boolean).join(' ') || 'The filters are unchanged.';
  },
};
