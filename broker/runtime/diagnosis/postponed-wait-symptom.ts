// How long the postponed messages of a group have lacked only a worker.

import type { Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';
import { healthReadsMax } from './oldest-message-cache.ts';

/** Caches each group's oldest runnable message, and the time when it was first due. */
const oldestCache = new WeakMap<DeliveryGroup, { offset: number; dueAt: number }>();

const oldestRunnable = ({ leader, now }: QuerySource, group: DeliveryGroup): number | undefined =>
  leader?.runnablePostponed(group, now).oldest;

/** Reads and caches the oldest runnable message of each group. */
export async function loadOldestRunnable(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  const unread = groups.flatMap((group) => {
    const offset = oldestRunnable(source, group);
    return offset === undefined || offset === oldestCache.get(group)?.offset
      ? []
      : { group, offset };
  });
  const byOffset = Map.groupBy(unread.slice(0, healthReadsMax), ({ offset }) => offset);

  for await (const { offset, entry } of readEntries(source, byOffset.keys())) {
    const dueAt = Math.max(entry.timestamp ?? 0, entry.message?.dueAt ?? 0);
    for (const { group } of byOffset.get(offset)!) {
      oldestCache.set(group, { offset, dueAt });
    }
  }
}

/** The time since which a group's oldest runnable message could run, if that message was read. */
export function postponedWaitSymptom(source: QuerySource, group: DeliveryGroup): Symptoms {
  const oldest = oldestCache.get(group);
  if (oldest === undefined || oldest.offset !== oldestRunnable(source, group)) {
    return {};
  }

  // An earlier rule may have postponed the message.
  return { oldestRunnable: { since: Math.max(oldest.dueAt, group.postponeRule?.since ?? 0) } };
}
