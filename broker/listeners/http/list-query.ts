import type { ListPlace } from '../../../proto/http/shared.ts';
import type { ListSubscriptionsQuery } from '../../../proto/http/subscriptions.ts';
import type { ListNamesQuery } from '../../../proto/http/topics.ts';
import { limits } from '../../../proto/limits.ts';
import { nameMatcher } from '../../../proto/name-matcher.ts';
import type { Identity } from '../../auth/auth.ts';
import { invalidField } from '../../router/input-checks.ts';
import type { ListGroups, ListNames, ListPage } from '../../router/router.ts';

/** Converts the query string of a list call for the router. */
export function toListNames(query: ListNamesQuery, { user }: Identity): ListNames {
  const { owner, prefix, match, cursor } = query;
  checkMatch(match);
  return {
    limit: query.limit ?? limits.pageLimitDefault,
    ...(owner === undefined ? {} : { owner: owner === 'me' ? user : owner }),
    ...(prefix === undefined ? {} : { prefix }),
    ...(match === undefined ? {} : { match }),
    ...(cursor === undefined ? {} : { cursor }),
    ...partOf(query),
  };
}

/** Throws unless `match` is a valid name pattern. */
export function checkMatch(match: string | undefined): void {
  if (match !== undefined && nameMatcher(match) === undefined)
    throw invalidField('/query/match', 'has more than texts, ., .*, ^, $ and |');
}

/** Converts the query string of a queue or subscription list for the router. */
export function toListGroups({ oldest = false, ...query }: ListSubscriptionsQuery, identity: Identity): ListGroups {
  return { ...toListNames(query, identity), ...(oldest ? { oldest } : {}) };
}

function partOf({ around, cursor, part }: ListNamesQuery): Pick<ListNames, 'part'> {
  const given = [around, cursor, part].filter((each) => each !== undefined);
  if (given.length > 1) throw invalidField('/query/part', 'goes with neither a cursor nor around, nor these together');
  if (around !== undefined) return { part: { around } };
  return part === undefined ? {} : { part };
}

export function toListPlace({ cursor, place }: Pick<ListPage<unknown>, 'cursor' | 'place'>): ListPlace {
  return { ...(cursor === undefined ? {} : { cursor }), ...place };
}
