import { filtersOf } from '../../../../proto/shared/text/topics/subscription-filters.ts';
import type { Subscription } from '../../../client/client.ts';

/** A subscription's filters in a table. Their number comes first, so that no cut hides it. */
export function filtersCell(subscription: Subscription): string {
  const { length } = filtersOf(subscription);
  return length === 1 ? subscription.filter : `${length}: ${subscription.filter}, …`;
}
