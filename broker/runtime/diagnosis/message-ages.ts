import type { OldestMessage, QueryOf } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { cachedOldest, loadOldest } from './oldest-message-cache.ts';
import { loadWaits, timingSymptoms } from './timing-symptoms.ts';

/**
 * The age of the oldest message and the wait of the ready ones in each of these groups, except
 * empty ones.
 */
export async function messageAges(
  source: QuerySource,
  { ids }: QueryOf<'oldest'>,
): Promise<OldestMessage[]> {
  const groups = ids.flatMap((id) => source.log.state.groups.get(id) ?? []);
  await source.unlessStoreHangs(async () => {
    await loadOldest(source, groups);
    await loadWaits(source, groups);
  });
  return groups.flatMap((group) => {
    const publishedAt = cachedOldest(group);
    if (publishedAt === undefined) {
      return [];
    }

    const { waiting } = timingSymptoms(source, group);
    return [{ id: group.id, publishedAt, ...(waiting && { readySince: waiting.since }) }];
  });
}
