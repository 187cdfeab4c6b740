// Lists, totals and verdicts from a node of any release. An older node knows no verdicts, searches
// or traffic.

import type { PartialPagePosition } from '../../proto/http/common-schemas.ts';
import { limits } from '../../proto/limits.ts';
import {
  type GroupHealth,
  healthOf,
  reachedSizeLimitOf,
} from '../../proto/shared/diagnosis/groups/health-facts.ts';
import { type Reason, verdictOf } from '../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import {
  type ListSort,
  parseListSearch,
} from '../../proto/shared/text/search/list-sort-and-filter.ts';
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
import { hasErrorCode } from './has-error-code.ts';
import { omitUndefined } from './omit-undefined.ts';
import { type GroupDescription, unsettledCount } from './unsettled-count.ts';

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
  const list = async (fields: Record<string, unknown>): Promise<ListWindow<ListedByNoun[Noun]>> => {
    const page = await client[plural].list(
      { ...(typeof at === 'string' ? { part: at } : at), ...omitUndefined(fields) },
      call,
    );
    return windowOf(page[plural as never], page);
  };
  try {
    const page = await list({ ...query, search });
    return { ...page, items: page.items.map(withChartedRates) };
  } catch (error) {
    if (!hasErrorCode(error, 'invalid_request')) {
      throw error;
    }
  }
  // Releases before 0.5.0 cannot sort by severity.
  if (query.sort === 'severity') {
    return await fetchListWindow(client, noun, { ...query, at, search, sort: 'trouble' }, call);
  }
  // An older node searches for one word. Further terms are applied here, to one large page.
  const { words, states, matches, hasStates } = parseListSearch(search);
  const isSimple = states.length === 0 && search.trim().toLowerCase() === (words[0] ?? '');
  const { sort, order, limit } = query;
  const page = await list({
    match: words[0],
    limit: isSimple ? limit : limits.pageLimitMax,
    ...(noun !== 'topic' && { oldest: true }),
    ...(noun === 'queue' && {
      sort: sort === 'trouble' || sort === 'oldest' ? 'depth' : sort,
      order,
    }),
  });
  const items = page.items.flatMap((item) => {
    if (!matches(item.name)) {
      return [];
    }
    if (noun === 'topic') {
      return [item];
    }
    const health = healthFromCounts(item as GroupDescription);
    return hasStates(health) ? [{ ...item, why: verdictOf(health, false) }] : [];
  });
  return isSimple ? { ...page, items } : { ...page, items, start: 0, total: items.length };
}

/** Fetches the totals of the broker, its traffic in the last `seconds`, and the node's time. */
export async function fetchTotals(
  client: Chasqui,
  seconds: number,
  call: CallOptions = {},
): Promise<Stats['node'] & { readonly at: string }> {
  const { node, at } = await client
    .stats({ scope: 'names', seconds }, call)
    .catch((error: unknown) => {
      if (!hasErrorCode(error, 'invalid_request')) {
        throw error;
      }
      return client.stats({ scope: 'names' }, call);
    });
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

/**
 * Estimates the facts for diagnosing a stuck queue or subscription from its counts, for nodes too
 * old to report them.
 */
export function healthFromCounts(view: GroupDescription): GroupHealth {
  // Limits apply to each partition.
  const shares = 'partitions' in view ? view.partitions.length : 1;
  const full = reachedSizeLimitOf(
    view.options,
    Math.ceil(unsettledCount(view) / shares),
    Math.ceil(view.bytes / shares),
  );
  const now = Date.now();
  const symptoms = {
    ...(full && { full }),
    ...(view.rates.outPerSecond >= 0.1 && { lastAck: { since: now } }),
  };
  const options = {
    ...view.options,
    paused: view.paused,
    dropOldest: view.options.overflow === 'drop-oldest',
  };
  const consumers = Array.from({ length: view.consumers }, (_, index) => String(index));
  const oldestAt = view.oldestAt === undefined ? undefined : Date.parse(view.oldestAt);
  const report = { ...view, ...view.rates, consumers, oldestAt, symptoms };
  return healthOf({ options, isSubscription: 'partitions' in view }, [report], now);
}
