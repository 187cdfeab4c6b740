import type { ListSubscriptionsQuery } from '../../../proto/http/subscriptions.ts';
import { limits } from '../../../proto/limits.ts';
import { nameMatcher } from '../../../proto/shared/text/search/name-matcher.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import { invalidField } from '../../router/input-checks.ts';
import type { ListPage, ListRequest } from '../../router/lists/list-types.ts';
import { withInstants } from './bodies/timestamps.ts';

/**
 * Converts the query string of a REST list request into filter and paging options. `owner=me` means
 * the caller.
 */
export function toListQuery(
  { owner, around, ...rest }: Omit<ListSubscriptionsQuery, 'sort'>,
  { user }: Identity,
): ListRequest {
  checkMatch(rest.match);
  const positions = { part: rest.part, around, cursor: rest.cursor };
  const [first, second] = Object.entries(positions).flatMap(([name, given]) =>
    given === undefined ? [] : name,
  );
  if (second !== undefined) {
    throw invalidField(
      `/query/${first}`,
      `cannot be combined with ${second}: leave one of them out`,
    );
  }
  return {
    limit: limits.pageLimitDefault,
    ...rest,
    ...(owner !== undefined && { owner: owner === 'me' ? user : owner }),
    ...(around !== undefined && { part: { around } }),
  };
}

/** Throws unless `match` is a valid name pattern. */
export function checkMatch(match: string | undefined): void {
  if (match !== undefined && nameMatcher(match) === undefined) {
    throw invalidField(
      '/query/match',
      'is not a supported pattern: use part of a name, or an expression such as "^orders.*eu$|^bills"',
    );
  }
}

/** Builds the JSON response for a page of a list: its items and the cursor of the next page. */
export function toListJson<T extends object>(
  field: string,
  page: ListPage<T>,
  toJson: (item: T) => object = withInstants,
) {
  return {
    [field]: page.items.map(toJson),
    cursor: page.cursor,
    ...page.place,
    hidden: page.hidden,
  };
}

/** Caps the number of messages per page in responses that carry payloads. */
export const messageLimit = (limit = Number.POSITIVE_INFINITY): number =>
  Math.min(limit, limits.browsePayloadsMax);
