// A leader's query results about incidents: which groups may have one now, and which ones are
// stored.
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { isSuspect } from './troubled-groups.ts';

/** The number of groups that are checked in one step. */
const sliceSize = 1_000;

/** The ids of the groups that `chasqui why` would judge. It reads nothing from the store. */
export async function suspectGroups(
  source: QuerySource,
  { onlySubscriptions }: QueryOf<'suspects'>,
): Promise<number[]> {
  const ids: number[] = [];
  let checked = 0;
  for (const group of source.log.state.groups.values()) {
    if ((group.isSubscription || !onlySubscriptions) && isSuspect(source, group)) {
      ids.push(group.id);
    }
    checked += 1;
    if (checked % sliceSize === 0) {
      await source.timeSlicer.giveWay();
    }
  }
  return ids;
}

/** The stored incidents of one group, or of all groups that have any. */
export function storedIncidents(
  { log: { state } }: QuerySource,
  { group }: QueryOf<'incidents'>,
): QueryResults['incidents'] {
  const groups =
    group === undefined ? [...state.incidents.groups] : [state.groups.get(group) ?? []].flat();
  return groups.map(({ id, incidents }) => ({ id, incidents }));
}
