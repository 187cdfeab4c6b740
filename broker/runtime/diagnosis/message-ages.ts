import { healthOf } from '../../../proto/diagnosis/health.ts';
import { lateness } from '../../../proto/diagnosis/waiting-messages.ts';
import { healthReport } from '../lists/partition-counts.ts';
import type { OldestMessage, QueryOf } from '../queries/partition-query.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { loadOldest } from './oldest-messages.ts';
import { loadWaits } from './waiting-times.ts';

/**
 * The age of the oldest message and the wait of the ready ones in each of these groups, except
 * empty ones.
 */
export async function messageAges(
  source: QuerySource,
  { ids }: QueryOf<'oldest'>,
): Promise<OldestMessage[]> {
  const groups = ids.flatMap((id) => source.log.fold.groups.get(id) ?? []);
  await source.unlessStoreHangs(async () => {
    await loadOldest(source, groups);
    await loadWaits(source, groups);
  });
  return groups.flatMap((group) => {
    const { id, definition, isSubscription, live } = group;
    if (live === 0) {
      return [];
    }
    const health = healthOf(
      { options: definition, isSubscription },
      [healthReport(source, group)],
      source.now,
    );
    const { oldestAt, symptoms } = health;
    if (oldestAt === undefined) {
      return [];
    }

    // One partition cannot tell that a subscription lacks workers: they may be busy in another.
    const isLate = lateness(isSubscription ? { ...health, runnable: 0 } : health) !== undefined;
    const wait = symptoms.waiting && { readySince: symptoms.waiting.since };
    return [{ id, publishedAt: oldestAt, isLate, ...wait }];
  });
}
