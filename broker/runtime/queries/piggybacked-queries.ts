// Three queries that travel inside `totals` or `groups`. Nodes of 0.9.0 send and expect them in
// this form.
import type { QueryOf } from './partition-query-types.ts';

type Totals = QueryOf<'totals'>;

/** Asks for the data of one chart. It is in the result's `history`. */
export const chartQuery = (read: NonNullable<Totals['history']>): Totals => ({
  type: 'totals',
  history: read,
});

/** Asks for all chart data of a partition, for another replica. It is in the result's `copy`. */
export const chartCopyQuery: Totals = { type: 'totals', copy: true };

/** Asks for the health and the errors of those groups that may be in trouble. */
export function troubledGroupsQuery(ids: readonly number[]): QueryOf<'groups'> {
  return { type: 'groups', ids, symptoms: true, skipIdle: true, errors: true };
}
