import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { healthReport } from '../lists/partition-counts.ts';
import type { GroupPart, QueryOf } from '../queries/partition-query.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { countErrors } from './count-errors.ts';
import type { ErrorCounts } from './error-counts.ts';
import { recentErrors } from './failure-symptoms.ts';
import { isCalm, loadHealth } from './group-health.ts';

/** Whether a group needs a verdict. A webhook can have trouble without any message. */
export const isSuspect = (source: QuerySource, group: DeliveryGroup): boolean =>
  !isCalm(source, group) || group.definition.webhook !== undefined;

/**
 * Returns the counts, symptoms and errors of the requested groups. Those that are plainly healthy
 * are left out, unless the query wants them.
 */
export async function troubledGroups(
  source: QuerySource,
  { ids, withCalm }: QueryOf<'groups'>,
): Promise<GroupPart[]> {
  const groups = ids
    .map((id) => source.log.fold.groups.get(id))
    .filter((group) => group !== undefined)
    .filter((group) => withCalm || isSuspect(source, group));
  await loadHealth(source, groups);
  const errors = await source.unlessStoreHangs(() => countErrors(source, groups));
  return groups.map((group) =>
    Object.assign(healthReport(source, group), {
      errors: withRecentErrors(
        source,
        group,
        errors?.get(group.id) ?? { counts: [], isSampled: false },
      ),
    }),
  );
}

/** Adds the recent errors of a group to its counts. They count no message. */
function withRecentErrors(
  source: QuerySource,
  group: DeliveryGroup,
  { counts, isSampled }: ErrorCounts,
): ErrorCounts {
  const none = { retrying: 0, lastAttempt: 0, dead: 0 };
  const recent = recentErrors(source, group).map(({ id, error }) => ({ id, error, ...none }));
  return { counts: [...counts, ...recent], isSampled };
}
