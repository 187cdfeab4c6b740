// What a partition's leader reports about the failed attempts of a group.

import { errorLine } from '../../../proto/diagnosis/error-pattern.ts';
import { dyingMs } from '../../../proto/diagnosis/failed-attempts.ts';
import type { Symptoms } from '../../../proto/diagnosis/health.ts';
import { limits } from '../../../proto/limits.ts';
import { FailureShare } from '../../core/diagnosis/failure-share.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { hasReadyRetry } from '../../core/groups/postponed-messages.ts';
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

export function failureSymptoms({ leader, now }: QuerySource, group: DeliveryGroup): Symptoms {
  const meters = leader?.activity.meters.get(group.id);
  const errors = (group.retrying.count > 0 && errorsCache.get(group)?.errors) || [];
  const failed = meters?.failed?.rate(now) ?? 0;
  const acked = meters?.out.rate(now) ?? 0;
  // A message without a retry delay is ready again at once.
  const isReturned = hasReadyRetry(group);
  const latest = errors.length === 0 ? [errorLine(meters?.lastError ?? '')] : errors;
  const share = meters?.share ?? new FailureShare(meters?.out.total ?? 0, acked, now);
  const recent = { failed: share.failed, acked: share.acked, lost: share.lost };
  const ever = { hasAcked: group.acked > 0, ackedEver: group.acked };
  const tries = { failed, acked, recent, ...ever, isReturned, errors: latest };
  return { tries: [tries] };
}

/** Whether a group needs a verdict although it may be empty: it has had losses or late acks. */
export function hasRecentFailures({ leader, now }: QuerySource, { id }: DeliveryGroup): boolean {
  const lostAt = leader?.activity.meters.get(id)?.lostAt ?? Number.NEGATIVE_INFINITY;
  return now - lostAt < dyingMs || leader?.attempts.lateAcksOf(id, now) !== undefined;
}
