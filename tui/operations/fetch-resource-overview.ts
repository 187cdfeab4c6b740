import type { PartialPagePosition } from '../../proto/http/common-schemas.ts';
import type { Reason } from '../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import type { ListSort } from '../../proto/shared/text/search/list-sort-and-filter.ts';
import type {
  CallOptions,
  Chasqui,
  Queue,
  Stats,
  Subscription,
  Topic,
  Traffic,
} from '../client/client.ts';
import type { HiddenCount } from '../text/no-access-count-text.ts';
import { omitUndefined } from './omit-undefined.ts';

export interface ListedByNoun {
  readonly queue: Queue & { readonly why: Reason[] };
  readonly sub: Subscription & { readonly why: Reason[] };
  readonly topic: Topic;
}

export interface WindowQuery {
  readonly search?: string | undefined;
  readonly sort?: ListSort | undefined;
  readonly order?: 'asc' | 'desc' | undefined;
  readonly limit: number;
  readonly at?: 'first' | 'last' | { readonly around: string } | undefined;
  /**
   * Adds per-second message counts for this many past seconds to each listed queue, topic or
   * subscription.
   */
  readonly seconds?: number | undefined;
}

export interface ListWindow<Item> {
  readonly items: readonly Item[];
  /** The index of this page's first item in the whole list of search results. */
  readonly start: number;
  readonly total: number;
  /**
   * The items that the user may not see, whatever the search. Undefined if the list hides nothing.
   */
  readonly hidden?: HiddenCount | undefined;
}

/** Converts a node's page of a list to a window. */
export function windowOf<Item>(
  items: readonly Item[],
  page: PartialPagePosition,
): ListWindow<Item> {
  return {
    items,
    start: page.start ?? 0,
    total: page.total ?? 0,
    hidden: page.hidden ?? 'unknown',
  };
}

const plurals = { queue: 'queues', sub: 'subscriptions', topic: 'topics' } as const;

/**
 * Fetches a searched and sorted page of queues, topics or subscriptions. Rejects with
 * `invalid_search`.
 */
export async function fetchListWindow<Noun extends keyof ListedByNoun>(
  client: Chasqui,
  noun: Noun,
  { at = 'first', search = '', ...query }: WindowQuery,
  call: CallOptions = {},
): Promise<ListWindow<ListedByNoun[Noun]>> {
  const plural = plurals[noun];
  const position = typeof at === 'string' ? { part: at } : at;
  const fields: Record<string, unknown> = omitUndefined({ ...query, search });
  const page = await client[plural].list({ ...position, ...fields }, call);
  const items: ListedByNoun[Noun][] = page[plural as never];
  return windowOf(items.map(withChartedRates), page);
}

/** Fetches the totals of the broker, its traffic in the last `seconds`, and the node's time. */
export async function fetchTotals(
  client: Chasqui,
  seconds: number,
  call: CallOptions = {},
): Promise<Stats['node'] & { readonly at: string }> {
  const { node, at } = await client.stats({ scope: 'names', seconds }, call);
  return { ...withChartedRates(node), at };
}

const rateSeconds = 5;

/**
 * Recomputes an item's message rates from its last seconds of traffic. The node's averages lag long
 * after a burst.
 */
function withChartedRates<Item extends { readonly traffic?: Traffic }>(item: Item): Item {
  const recent = (side: 'in' | 'out') =>
    item.traffic?.[side].slice(-rateSeconds).filter((count) => count !== null) ?? [];
  const { length } = recent('in');
  if (length === 0) {
    return item;
  }
  const mean = (side: 'in' | 'out') => sumOf(recent(side)) / length;
  const rates = { inPerSecond: mean('in'), outPerSecond: mean('out') };
  return { ...item, ...('rates' in item ? { rates } : rates) };
}
