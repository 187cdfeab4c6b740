import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { waitingInOrder } from './find-matches.ts';
import type { AnswerOf, OldestMessage, QueryOf } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { readEntries } from './read-entries.ts';

interface CachedOldest {
  readonly key: string;
  readonly publishedAt: number;
}

/** Caches each group's oldest message, so that a backlog without consumers costs only one read. */
const oldestCache = new WeakMap<DeliveryGroup, CachedOldest>();

/** The publish time of the oldest unsettled message in each of these groups. Empty groups are left out. */
export async function oldestMessages(
  source: QuerySource,
  { ids }: QueryOf<'oldest'>,
): Promise<AnswerOf<QueryOf<'oldest'>>> {
  const groups = ids.flatMap((id) => source.log.fold.groups.get(id) ?? []).filter(({ live }) => live > 0);
  const sought = groups.filter((group) => oldestCache.get(group)?.key !== cacheKey(group));
  const found = await Promise.all(
    sought.map(async (group) => ({ group, key: cacheKey(group), offset: await oldestOffset(source, group) })),
  );
  const offsets = found.flatMap(({ offset }) => offset ?? []);
  const times = new Map<number, number>();
  for await (const { offset, entry } of readEntries(source, offsets)) times.set(offset, entry.timestamp ?? 0);
  for (const { group, key, offset } of found) {
    const publishedAt = times.get(offset ?? -1);
    if (publishedAt === undefined) oldestCache.delete(group);
    else oldestCache.set(group, { key, publishedAt });
  }
  return groups.flatMap((group): OldestMessage[] => {
    const known = oldestCache.get(group);
    return known === undefined ? [] : [{ id: group.id, publishedAt: known.publishedAt }];
  });
}

/** A cache key that changes whenever the group's oldest message may have changed. */
function cacheKey({ cursor, movedAt, nextMatchFrom, returned, scheduled }: DeliveryGroup): string {
  return [cursor, cursor < nextMatchFrom, returned.firstOffset(), scheduled.firstOffset(), movedAt].join(' ');
}

async function oldestOffset(source: QuerySource, group: DeliveryGroup): Promise<number | undefined> {
  const inOrder = await waitingInOrder(source, group, group.cursor, 1, () => true);
  const candidates = [group.returned.firstOffset(), group.scheduled.firstOffset(), inOrder[0]];
  const offsets = candidates.filter((offset) => offset !== undefined);
  return offsets.length === 0 ? undefined : Math.min(...offsets);
}
