import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { recentDeadMs } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { isOpen } from '../../core/groups/incident-records.ts';
import { chartsOf } from '../charts/read-charts.ts';
import { healthReport } from '../lists/partition-counts.ts';
import type { GroupPart, QueryOf } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { isPlainlyHealthy, loadHealth } from './collect-group-symptoms.ts';
import { countErrors } from './count-partition-errors.ts';
import type { ErrorCount, ErrorCounts } from './error-count-types.ts';
import { recentErrors } from './failure-symptoms.ts';
import { TroubleTracker } from './trouble-tracker.ts';

/** Whether a group needs a verdict. A webhook can have trouble without any message. */
export const isSuspect = (source: QuerySource, group: DeliveryGroup): boolean =>
  !isPlainlyHealthy(source, group) || group.definition.webhook !== undefined;

/**
 * Returns the counts, symptoms and errors of the requested groups. Those that are plainly healthy
 * are left out, unless the query wants them.
 */
export async function troubledGroups(
  source: QuerySource,
  { ids, withCalm }: QueryOf<'groups'>,
): Promise<GroupPart[]> {
  // A subscription's first partition knows the start of its trouble, even if that lies in another.
  const troubleOf = ({ id }: DeliveryGroup) => TroubleTracker.known(source.leader, id);
  const groups = ids
    .map((id) => source.log.state.groups.get(id))
    .filter((group) => group !== undefined)
    .filter((group) => withCalm || isSuspect(source, group) || troubleOf(group)?.causes.length);

  await loadHealth(source, groups);
  const errors = await source.unlessStoreHangs(() => countErrors(source, groups));
  return groups.map((group) =>
    Object.assign(healthReport(source, group), {
      endedFailure: endedFailureOf(source, group),
      effectStarts: troubleOf(group)?.starts,
      errors: withRecentErrors(
        source,
        group,
        errors?.get(group.id) ?? { counts: [], isSampled: false },
      ),
    }),
  );
}

/** The latest record of failures, if it has ended while its dead letters may still be trouble. */
function endedFailureOf({ now }: QuerySource, { incidents }: DeliveryGroup) {
  const latest = incidents.findLast(({ kind }) => kind === 'failing');
  return latest && !isOpen(latest) && now - latest.until < recentDeadMs ? latest : undefined;
}

/** Adds the recent errors of a group to its counts. They count no message. */
function withRecentErrors(
  source: QuerySource,
  group: DeliveryGroup,
  { counts, isSampled }: ErrorCounts,
): ErrorCounts {
  const none = { retrying: 0, lastAttempt: 0, dead: 0 };
  const recent = recentErrors(source, group).map(({ id, error }) => ({ id, error, ...none }));
  return { counts: withStarts(source, group, [...counts, ...recent]), isSampled };
}

/** Adds the date of its first failure to each error that the group's chart knows. */
function withStarts(
  { log }: QuerySource,
  { id }: DeliveryGroup,
  counts: ErrorCount[],
): ErrorCount[] {
  const charted = chartsOf(log.state)?.byId.get(id)?.causes ?? [];
  const starts = new Map(charted.map(({ error, firstAt }) => [causeIdOf(error), firstAt]));
  return counts.map((count) => ({ ...count, firstAt: starts.get(causeIdOf(count.error)) }));
}
