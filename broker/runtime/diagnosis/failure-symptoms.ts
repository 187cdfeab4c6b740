// The symptoms of a group's failed attempts, as its partition's leader reports them.

import { limits } from '../../../proto/limits.ts';
import { listedCausesMax } from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { causeIdOf, errorLine } from '../../../proto/shared/diagnosis/error-pattern.ts';
import type { AttemptStats } from '../../../proto/shared/diagnosis/groups/attempt-stats-types.ts';
import { failuresQuietMs } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { FailureRatio } from '../../core/diagnosis/attempts/failure-ratio.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { openIncident } from '../../core/groups/incident-records.ts';
import { hasReadyRetry } from '../../core/postpone/postponed-state-lookups.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';

/** Caches some errors of each group's retrying messages, until these messages change. */
const errorsCache = new WeakMap<DeliveryGroup, { version: string; errors: string[] }>();
/** The commonest error is taken from this many retrying messages, spread over all of them. */
const errorsSampled = 20;

/**
 * Reads and caches a sample of each group's errors. The samples are smaller if very many groups
 * fail.
 */
export async function loadErrors(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  const failing = groups.filter(({ retrying }) => retrying.count > 0);
  const share = Math.ceil(limits.errorsCountedMax / failing.length);
  const read = new Map<DeliveryGroup, { version: string; errors: string[] }>();
  const wanted: { at: number; offset: number; errors: string[] }[] = [];
  for (const group of failing) {
    const { retrying } = group;
    const length = Math.min(retrying.count, errorsSampled, share);
    const version = `${retrying.count} ${source.leader?.activity.of(group.id).failed?.total}`;
    const known = errorsCache.get(group);
    if (known?.version === version && known.errors.length >= length) {
      continue;
    }
    const errors: string[] = [];
    read.set(group, { version, errors });
    for (let i = 0; i < length; i++) {
      const offset = retrying.offsetAt(Math.floor((i * retrying.count) / length));
      wanted.push({ at: retrying.get(offset)!.at, offset, errors });
    }
  }
  const byEntry = Map.groupBy(wanted, ({ at }) => at);
  for await (const { offset: at, entry } of readEntries(source, byEntry.keys())) {
    for (const { offset, errors } of byEntry.get(at)!) {
      const failure = entry.returned?.messages?.find((message) => message.offset === offset);
      if (failure) {
        errors.push(errorLine(failure.error || failure.reason || ''));
      }
    }
  }
  for (const [group, sample] of read) {
    errorsCache.set(group, sample);
  }
}

export function failureSymptoms(source: QuerySource, group: DeliveryGroup): Symptoms {
  const { leader, now } = source;
  const meters = leader?.activity.meters.get(group.id);
  const failed = meters?.failed?.rate(now) ?? 0;
  const acked = meters?.out.rate(now) ?? 0;
  const share = meters?.share ?? new FailureRatio(meters?.out.total ?? 0, acked, now);
  const sampled = (group.retrying.count > 0 && errorsCache.get(group)?.errors) || [];
  const lateAcks = leader?.attempts.lateAcksOf(group.id, now);

  const tries: AttemptStats = {
    failed,
    acked,
    recent: { failed: share.failed, acked: share.acked, lost: share.lost },
    hasAcked: group.acked > 0,
    ackedEver: group.acked,
    isReturned: isReturned(source, group),
    ...(hasInheritedFailure(source, group) && { wasFailing: true }),
    ...(lateAcks && { lateAckAt: lateAcks.lastAt }),
    errors: sampled.length > 0 ? sampled : [errorLine(meters?.lastRetry?.error ?? '')],
  };
  return { tries: [tries] };
}

/** Whether a time lies within the last minute. The clock may have been set back since. */
const isRecent = (at: number | undefined, now: number): boolean =>
  at !== undefined && Math.abs(now - at) < failuresQuietMs;

/** Whether a failed message is ready again, or one was returned for a retry within a minute. */
function isReturned({ leader, now }: QuerySource, group: DeliveryGroup): boolean {
  const lastRetry = leader?.activity.meters.get(group.id)?.lastRetry;
  return isRecent(lastRetry?.at, now) || hasReadyRetry(group);
}

function hasInheritedFailure({ leader }: QuerySource, { incidents }: DeliveryGroup): boolean {
  const incident = openIncident(incidents, 'failing');
  return incident !== undefined && incident.since < (leader?.activity.since ?? 0);
}

/**
 * The errors of the last minute, for the failed messages that are ready again or acked. Their own
 * errors cannot be read any more.
 */
export function recentErrors(source: QuerySource, group: DeliveryGroup) {
  const { leader, now } = source;
  const lastRetry = leader?.activity.meters.get(group.id)?.lastRetry;
  if (!leader || !lastRetry || !isReturned(source, group)) {
    return [];
  }

  // The record of attempts forgets a group when it lacks capacity.
  const latest = { id: causeIdOf(lastRetry.error), error: errorLine(lastRetry.error) };
  const others = leader.attempts
    .causesOf(group.id)
    .filter(({ id, lastAt }) => id !== latest.id && isRecent(lastAt, now));
  return [...others, latest].slice(-listedCausesMax);
}

/** Whether a group needs a verdict even if it is empty: it had retries, losses or late acks. */
export function hasRecentFailures(source: QuerySource, group: DeliveryGroup): boolean {
  const { leader, now } = source;
  const lostAt = leader?.activity.meters.get(group.id)?.lostAt;
  const hasLateAcks = leader?.attempts.lateAcksOf(group.id, now) !== undefined;
  return isReturned(source, group) || isRecent(lostAt, now) || hasLateAcks;
}
