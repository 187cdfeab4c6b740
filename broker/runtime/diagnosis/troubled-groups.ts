import { causeIdOf, errorLine } from '../../../proto/diagnosis/error-pattern.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { hasReadyRetry } from '../../core/groups/postponed-messages.ts';
import { healthReport } from '../lists/partition-counts.ts';
import type { GroupPart, QueryOf } from '../queries/partition-query.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { countErrors } from './count-errors.ts';
import type { ErrorCounts } from './error-counts.ts';
import { isCalm, loadHealth } from './group-health.ts';

/** Whether a group needs a verdict. A webhook can have trouble without any message. */
export const isSuspect = (source: QuerySource, group: DeliveryGroup): boolean =>
  !isCalm(source, group) || group.definition.webhook !== undefined;

/**
 * Returns the counts, symptoms and errors of the requested groups, except those that are plainly
 * healthy.
 */
export async function troubledGroups(
  source: QuerySource,
  { ids }: QueryOf<'groups'>,
): Promise<GroupPart[]> {
  const groups = ids
    .map((id) => source.log.fold.groups.get(id))
    .filter((group) => group !== undefined)
    .filter((group) => isSuspect(source, group));
  await loadHealth(source, groups);
  const errors = await source.unlessStoreHangs(() => countErrors(source, groups));
  return groups.map((group) =>
    Object.assign(healthReport(source, group), {
      errors: withLatestError(
        source,
        group,
        errors?.get(group.id) ?? { counts: [], isSampled: false },
      ),
    }),
  );
}

/**
 * Adds the group's latest error if failed messages are ready again. The errors of those messages
 * cannot be read.
 */
function withLatestError(
  { leader }: QuerySource,
  group: DeliveryGroup,
  errors: ErrorCounts,
): ErrorCounts {
  const lastError = leader?.activity.meters.get(group.id)?.lastError;
  const isReturned = hasReadyRetry(group);
  const { counts, isSampled } = errors;
  if (!lastError || !isReturned) {
    return { counts, isSampled };
  }
  const latest = {
    id: causeIdOf(lastError),
    error: errorLine(lastError),
    retrying: 0,
    lastAttempt: 0,
    dead: 0,
  };
  return { counts: [...counts, latest], isSampled };
}
