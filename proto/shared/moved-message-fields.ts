// The copy that `queue move` makes of a message.
import { deadHeaderPrefix } from '../options.ts';

/**
 * The dedup id of a copy. A message's id can repeat after a restore, so its time is added. A
 * message without a UUID keeps the form of release 0.2.0, which may have begun to move it.
 */
export const copyIdOf = (id: string, publishedAt: string, hasUuid: boolean): string =>
  hasUuid ? `moved-${id}-${publishedAt}` : `moved-${id}`;

/**
 * The headers of a copy for the queue `to`. A dead letter that returns to its own queue loses the
 * added ones.
 */
export function copyHeadersOf<Header extends { readonly name: string; readonly value: string }>(
  headers: readonly Header[],
  to: string,
): readonly Header[] {
  const source = headers.find(({ name }) => name === `${deadHeaderPrefix}queue`)?.value;
  return source === to ? headers.filter(({ name }) => !name.startsWith(deadHeaderPrefix)) : headers;
}
